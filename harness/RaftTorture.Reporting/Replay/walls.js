// Where walls are drawn. If the nodes are split into two groups that are neighbours on the ring, one wall separates them. Otherwise each cut link has a
// short wall. If it is cut in one direction only, the wall is nearer to the sender.
function wallsFor(stage, cut) {
  const nodes = stage.recording.nodes;
  const sides = sidesOf(nodes, cut);
  const borders = nodes.filter((node, n) => sides.get(node) !== sides.get(nodes[(n + 1) % nodes.length]));
  const isWhole = cut.size > 0 && [...cut].length === 2 * countPairs(nodes, (a, b) => sides.get(a) !== sides.get(b));
  if (isWhole && borders.length === 2) {
    const size = nodes.filter(node => sides.get(node) === sides.get(nodes[0])).length;
    return [borders.map(node => edgeAfter(stage, nodes, node, Math.min(size, nodes.length - size)))];
  }
  return [...cut].filter(link => !isTwin(link, cut)).map(link => barrier(stage, link, cut));
}

// Groups of nodes that still reach each other in at least one direction.
function sidesOf(nodes, cut) {
  const sides = new Map(nodes.map(node => [node, node]));
  for (const a of nodes)
    for (const b of nodes)
      if (a !== b && !(cut.has(`${a}>${b}`) && cut.has(`${b}>${a}`))) join(sides, sides.get(a), sides.get(b));
  return sides;
}

function join(sides, one, other) {
  for (const [node, side] of sides) if (side === other) sides.set(node, one);
}

function countPairs(nodes, fits) {
  let pairs = 0;
  for (const a of nodes) for (const b of nodes) if (a < b && fits(a, b)) pairs++;
  return pairs;
}

// A point between a node and the next one. It is outside the ring, unless the wall would then pass behind the smaller side.
function edgeAfter(stage, nodes, node, smallerSide) {
  const half = Math.PI / nodes.length;
  const angle = stage.angles.get(node) + half;
  const room = ringRadius * Math.cos(half * (smallerSide - 1)) - nodeRadius - 12;
  const radius = Math.min(ringRadius + 85, Math.abs(room / Math.cos(half * smallerSide)));
  return { x: middle.x + radius * Math.cos(angle), y: middle.y + radius * Math.sin(angle) };
}

// If a link is cut in both directions, only one of them draws the wall.
function isTwin(link, cut) {
  const [from, to] = link.split('>').map(Number);
  return from > to && cut.has(`${to}>${from}`);
}

function barrier(stage, link, cut) {
  const [from, to] = link.split('>').map(Number);
  const [a, b] = [stage.place(from), stage.place(to)];
  const part = cut.has(`${to}>${from}`) ? 0.5 : 0.36;
  const length = Math.hypot(b.x - a.x, b.y - a.y);
  const [x, y] = [a.x + (b.x - a.x) * part, a.y + (b.y - a.y) * part];
  const [dx, dy] = [-(b.y - a.y) / length * 20, (b.x - a.x) / length * 20];
  return [{ x: x - dx, y: y - dy }, { x: x + dx, y: y + dy }];
}

// How far a lost message gets: to the first wall, or half-way.
function endOfLost(path, barriers) {
  const [start, end] = [path(0), path(1)];
  const parts = barriers.map(([from, to]) => crossing(start, end, from, to)).filter(part => part > 0 && part < 1);
  return parts.length > 0 ? Math.min(...parts) : 0.5;
}

// The part of the way at which one line crosses another; NaN if it does not.
function crossing(a, b, c, d) {
  const cross = (ux, uy, vx, vy) => ux * vy - uy * vx;
  const area = cross(b.x - a.x, b.y - a.y, d.x - c.x, d.y - c.y);
  const along = cross(c.x - a.x, c.y - a.y, b.x - a.x, b.y - a.y) / area;
  return along >= 0 && along <= 1 ? cross(c.x - a.x, c.y - a.y, d.x - c.x, d.y - c.y) / area : NaN;
}
