// The picture of a validation's tests is one tab stop. The arrow keys follow what is on the screen, because a phone turns the grid.
const cells = [...document.querySelectorAll('.coverage a')];
const cellMoves = {
  ArrowLeft: cell => lineOf(cell).findLast(other => middleOf(other).x < middleOf(cell).x),
  ArrowRight: cell => lineOf(cell).find(other => middleOf(other).x > middleOf(cell).x),
  ArrowUp: cell => nearestInNextLine(cell, -1),
  ArrowDown: cell => nearestInNextLine(cell, 1),
  Home: cell => lineOf(cell).at(0),
  End: cell => lineOf(cell).at(-1),
};

function middleOf(cell) {
  const box = cell.getBoundingClientRect();
  return { x: box.left + box.width / 2, y: Math.round(box.top + box.height / 2) };
}

function lineOf(cell) {
  return cells.filter(other => middleOf(other).y === middleOf(cell).y);
}

function nearestInNextLine(cell, direction) {
  const from = middleOf(cell);
  const places = cells.map(other => ({ other, ahead: (middleOf(other).y - from.y) * direction, aside: middleOf(other).x - from.x }));
  return places.filter(place => place.ahead > 0).sort((a, b) => a.ahead - b.ahead || Math.abs(a.aside) - Math.abs(b.aside))[0]?.other;
}

function makeTabStop(cell) {
  for (const other of cells) other.tabIndex = other === cell ? 0 : -1;
}

makeTabStop(cells[0]);
for (const cell of cells) {
  cell.addEventListener('focus', () => {
    makeTabStop(cell);
    document.getElementById('cell-text').textContent = cell.title;
  });
  cell.addEventListener('keydown', event => {
    if (event.ctrlKey || event.metaKey || event.altKey || !cellMoves[event.key]) return;
    event.preventDefault();
    cellMoves[event.key](cell)?.focus();
  });
}
