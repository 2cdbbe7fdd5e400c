// The keyboard on the timeline. Requests wait until the timeline is unpacked.
const timelineKeys = {
  ArrowLeft: timeline => timeline.step(-1),
  ArrowRight: timeline => timeline.step(1),
  ArrowUp: timeline => timeline.stepRow(-1),
  ArrowDown: timeline => timeline.stepRow(1),
  '+': timeline => timeline.zoom(0.5),
  '=': timeline => timeline.zoom(0.5),
  '-': timeline => timeline.zoom(2),
  '0': timeline => timeline.look(0, timeline.view.end),
};

const shiftedTimelineKeys = {
  ArrowLeft: timeline => timeline.pan(-0.25),
  ArrowRight: timeline => timeline.pan(0.25),
};

function walk(open) {
  document.getElementById('timeline-canvas').addEventListener('keydown', event => {
    const action = (event.shiftKey && shiftedTimelineKeys[event.key]) || timelineKeys[event.key];
    if (event.ctrlKey || event.metaKey || event.altKey || !action) return;
    event.preventDefault();
    open().then(action);
  });
}
