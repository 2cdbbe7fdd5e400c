// Mouse, touch and wheel on the timeline.
function handle(timeline) {
  const { canvas, view } = timeline;
  const pointers = new Map();
  const left = () => canvas.getBoundingClientRect().left;
  const under = event => timeline.under(event.clientX - left(), event.clientY - canvas.getBoundingClientRect().top);
  const spread = () => Math.max(...pointers.values()) - Math.min(...pointers.values());
  const middle = () => (Math.max(...pointers.values()) + Math.min(...pointers.values())) / 2 - left();

  canvas.addEventListener('pointerdown', event => {
    pointers.set(event.pointerId, event.clientX);
    canvas.setPointerCapture(event.pointerId);
    const n = under(event);
    if (n === undefined) timeline.readFaults(event.clientX - left());
    else timeline.select(n);
  });

  canvas.addEventListener('pointermove', event => {
    if (!pointers.has(event.pointerId)) {
      const n = under(event);
      if (n === undefined) timeline.readFaults(event.clientX - left());
      else timeline.read(n);
      return;
    }
    const before = spread();
    const movedBy = event.clientX - pointers.get(event.pointerId);
    pointers.set(event.pointerId, event.clientX);
    if (pointers.size === 1) timeline.pan(-movedBy / view.width);
    else if (spread() > 10) timeline.zoom(before / spread(), middle());
  });

  for (const end of ['pointerup', 'pointercancel'])
    canvas.addEventListener(end, event => pointers.delete(event.pointerId));

  canvas.addEventListener('wheel', event => {
    if (!event.ctrlKey && Math.abs(event.deltaX) <= Math.abs(event.deltaY)) return;
    event.preventDefault();
    if (event.ctrlKey) timeline.zoom(Math.exp(event.deltaY / 200), event.clientX - left());
    else timeline.pan(event.deltaX / view.width);
  }, { passive: false });
}
