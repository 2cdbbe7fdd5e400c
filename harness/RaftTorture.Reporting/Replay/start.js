// The replay page: one recording, or lessons to choose from. `#film=2&t=0.5` is a moment of one of them, in seconds. Lessons start by themselves.
const player = new Player(document.getElementById('replay'));
const choices = [...document.querySelectorAll('[data-recording]')];
async function open(id) {
  const recording = await recordingOf(id);
  player.open(recording, Pace.of(recording));
  player.root.focus({ preventScroll: true });
  for (const choice of choices) {
    choice.setAttribute('aria-pressed', choice.dataset.recording === id);
    choice.classList.remove('next');
  }
}

async function goTo(hash) {
  const place = new URLSearchParams(hash.slice(1));
  await open(`recording-${place.get('film') ?? 0}`);
  const moment = place.has('t') ? Number(place.get('t')) * 1e6 : document.querySelector('main').dataset.moment;
  if (moment !== undefined) player.seek(Number(moment));
  else if (choices.length > 0 && !matchMedia('(prefers-reduced-motion: reduce)').matches) player.toggle(true);
}

player.ended = () => choices[choices.findIndex(choice => choice.getAttribute('aria-pressed') === 'true') + 1]?.classList.add('next');
for (const choice of choices)
  choice.addEventListener('click', () => open(choice.dataset.recording).then(() => player.toggle(true)));
window.addEventListener('hashchange', () => goTo(location.hash));
goTo(location.hash);
