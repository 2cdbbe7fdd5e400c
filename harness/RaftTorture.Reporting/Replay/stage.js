// The ring: nodes with their roles, terms and election timers, messages between them, and walls where links are cut.
const svgNames = 'http://www.w3.org/2000/svg';
const middle = { x: 360, y: 300 };
const ringRadius = 205;
const nodeRadius = 46;

function draw(parent, kind, attributes = {}, text = null) {
  const element = document.createElementNS(svgNames, kind);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  if (text !== null) element.textContent = text;
  parent.append(element);
  return element;
}

// A colour for each term. Neighbouring terms differ as much as possible.
function hueOf(term) {
  return Math.round(term * 137.5 + 120) % 360;
}

class Stage {
  constructor(svg, recording) {
    this.recording = recording;
    this.angles = new Map(recording.nodes.map((node, n) => [node, (n / recording.nodes.length - 0.25) * 2 * Math.PI]));
    this.links = draw(svg, 'g', { class: 'links' });
    this.walls = draw(svg, 'g', { class: 'walls' });
    this.messages = draw(svg, 'g', { class: 'messages' });
    this.nodes = new Map(recording.nodes.map(node => [node, this.makeNode(svg, node)]));
    this.clients = new Clients(svg, this);
    this.shown = new Map();
    [this.wallsShown, this.barriers] = ['', []];
    for (const a of recording.nodes) for (const b of recording.nodes) if (a < b) this.drawLink(a, b);
  }

  place(node, radius = ringRadius) {
    const angle = this.angles.get(node);
    return { x: middle.x + radius * Math.cos(angle), y: middle.y + radius * Math.sin(angle) };
  }

  drawLink(a, b) {
    const [from, to] = [this.place(a), this.place(b)];
    draw(this.links, 'line', { x1: from.x, y1: from.y, x2: to.x, y2: to.y });
  }

  makeNode(svg, node) {
    const { x, y } = this.place(node);
    const group = draw(svg, 'g', { transform: `translate(${x} ${y})` });
    draw(group, 'circle', { class: 'halo', r: nodeRadius + 15 });
    draw(group, 'circle', { class: 'track', r: nodeRadius + 8 });
    const timer = draw(group, 'circle', { class: 'timer', r: nodeRadius + 8, pathLength: 1, transform: 'rotate(-90)' });
    draw(group, 'circle', { class: 'body', r: nodeRadius });
    draw(group, 'text', { class: 'name', y: -4 }, `n${node}`);
    const term = draw(group, 'text', { class: 'term', y: 19 });
    const role = draw(group, 'text', { class: 'role', y: y < middle.y - 20 ? -nodeRadius - 21 : nodeRadius + 31 });
    return { group, timer, term, role };
  }

  show(time) {
    for (const node of this.recording.nodes) this.showNode(this.recording.nodeAt(node, time), time);
    this.showWalls(this.recording.cutsAt(time));
    this.clients.show(time);
    this.showMessages(time);
  }

  showNode(state, time) {
    const { group, timer, term, role } = this.nodes.get(state.node);
    const standing = state.outage ?? state.role;
    group.setAttribute('class', `node ${standing}${state.isVoter === false ? ' guest' : ''}`);
    group.style.setProperty('--hue', hueOf(state.term));
    const ticks = state.timer !== null && state.outage === null && state.role !== 'leader';
    timer.setAttribute('stroke-dasharray', `${ticks ? state.timer.left.toFixed(4) : 0} 2`);
    setText(term, state.role === 'absent' ? '' : `term ${state.term}`);
    setText(role, standing.endsWith('candidate') && state.outage === null && state.role === 'candidate'
      ? `candidate, ${count(this.recording.votesFor(state, time), 'vote', 'votes')}`
      : standing);
  }

  // Requests and answers use different sides of a link, like cars on a road.
  pathOf(row) {
    const { from, to } = this.recording.flights;
    const [a, b] = [this.place(from[row]), this.place(to[row])];
    const length = Math.hypot(b.x - a.x, b.y - a.y);
    const [ux, uy] = [(b.x - a.x) / length, (b.y - a.y) / length];
    const edge = nodeRadius + 6;
    const side = 9;
    return part => {
      const along = edge + part * (length - 2 * edge);
      return { x: a.x + ux * along - uy * side, y: a.y + uy * along + ux * side };
    };
  }

  showMessages(time) {
    const rows = new Set(this.recording.flightsAt(time));
    for (const [row, { group }] of this.shown) {
      if (rows.has(row)) continue;
      group.remove();
      this.shown.delete(row);
    }
    for (const row of rows) {
      if (!this.shown.has(row)) this.shown.set(row, this.makeMessage(row));
      this.moveMessage(this.shown.get(row), row, time);
    }
  }

  moveMessage({ group, path }, row, time) {
    const part = (time - this.recording.flights.at[row]) / this.recording.flightOf(row);
    const isLost = this.recording.flights.took[row] < 0;
    const { x, y } = path(isLost ? part * endOfLost(path, this.barriers) : part);
    group.setAttribute('transform', `translate(${x.toFixed(1)} ${y.toFixed(1)})`);
    group.setAttribute('opacity', isLost ? (1 - part * part).toFixed(2) : 1);
  }

  makeMessage(row) {
    const { type, term, entries, reject } = this.recording.flights;
    const name = this.recording.texts[type[row]];
    const [kind, sign] = faceOf(name, entries[row], reject[row] === 1);
    const group = draw(this.messages, 'g', { class: `message ${kind}` });
    group.style.setProperty('--hue', hueOf(term[row]));
    draw(group, 'title', {}, messageOf(this.recording, row));
    if (kind === 'entries' || kind === 'snapshot') draw(group, 'rect', { x: -11, y: -11, width: 22, height: 22, rx: 4 });
    else draw(group, 'circle', { r: kind === 'vote' ? 12 : 6 });
    if (sign) draw(group, 'text', {}, sign);
    return { group, path: this.pathOf(row) };
  }

  showWalls(cut) {
    const key = [...cut].join();
    if (key === this.wallsShown) return;
    this.wallsShown = key;
    this.walls.replaceChildren();
    this.barriers = wallsFor(this, cut);
    for (const [from, to] of this.barriers) this.drawWall(from, to);
  }

  // Two rows of bricks.
  drawWall(from, to) {
    const length = Math.hypot(to.x - from.x, to.y - from.y);
    const angle = Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI;
    const wall = draw(this.walls, 'g', { class: 'wall', transform: `translate(${from.x} ${from.y}) rotate(${angle})` });
    draw(wall, 'line', { x2: length, y1: -4, y2: -4 });
    draw(wall, 'line', { x2: length, y1: 4, y2: 4, 'stroke-dashoffset': 11 });
  }
}

function faceOf(type, entries, isRefusal) {
  if (type === 'MsgVote' || type === 'MsgPreVote') return ['vote', '?'];
  if (type === 'MsgVoteResp' || type === 'MsgPreVoteResp') return isRefusal ? ['vote no', '✕'] : ['vote yes', '✓'];
  if (type === 'MsgApp') return entries > 0 ? ['entries', entries > 1 ? String(entries) : ''] : ['heartbeat', ''];
  if (type === 'MsgSnap') return ['snapshot', 'S'];
  return [isRefusal ? 'answer no' : 'answer', ''];
}

function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}
