// The script of the report. Large data is unpacked only when the reader scrolls near it, or follows a link into it.
function once(make) {
  let made = null;
  return () => made ??= make();
}

const openTimeline = once(async () => {
  const timeline = new Timeline(new Operations(await unpack('timeline-data')));
  handle(timeline);
  suggestKeys(timeline.operations.keys());
  return timeline;
});

const replay = document.getElementById('replay');
const player = replay && new Player(replay);
const openReplay = once(async () => {
  const recording = await recordingOf('recording-0');
  player.open(recording, Pace.of(recording));
  return player;
});

function whenNear(id, open) {
  const section = document.getElementById(id);
  if (section === null) return;
  new IntersectionObserver((seen, observer) => {
    if (!seen.some(entry => entry.isIntersecting)) return;
    observer.disconnect();
    open();
  }, { rootMargin: '600px' }).observe(section);
}

// A link gives the focus to its section, which passes it on to the part that has the keys.
function passFocus(id, part) {
  document.getElementById(id)?.addEventListener('focus', () => part.focus({ preventScroll: true }));
}

passFocus('timeline', document.getElementById('timeline-canvas'));
passFocus('watch', replay);
walk(openTimeline);
control(openTimeline);
whenNear('timeline', openTimeline);
whenNear('watch', openReplay);
for (const link of document.querySelectorAll('[data-event]'))
  link.addEventListener('click', () => openTimeline().then(timeline => timeline.show(link.dataset.event.split(' ').map(Number))));
for (const link of document.querySelectorAll('[data-moment]'))
  link.addEventListener('click', () => openReplay().then(player => player.seek(Number(link.dataset.moment))));
