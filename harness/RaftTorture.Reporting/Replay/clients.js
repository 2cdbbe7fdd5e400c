// The clients, in the middle of the ring, with their requests and answers.
class Clients {
  constructor(svg, stage) {
    [this.stage, this.recording] = [stage, stage.recording];
    if (this.recording.requests.at.length === 0) return;
    const client = draw(svg, 'g', { class: 'client', transform: `translate(${middle.x} ${middle.y})` });
    draw(client, 'rect', { x: -31, y: -15, width: 62, height: 30, rx: 15 });
    draw(client, 'text', {}, 'client');
    this.words = draw(svg, 'g', { class: 'requests' });
  }

  show(time) {
    this.words?.replaceChildren(...this.recording.requestsAt(time).map(request => this.drawRequest(request)));
  }

  drawRequest({ node, kind, text, part }) {
    const words = text + ({ done: ' ✓', wrong: ' ✗' }[kind] ?? '');
    const width = Math.max(58, 16 + 8 * words.length);
    const server = this.stage.place(node, ringRadius - nodeRadius - 20 - (width - 58) / 2);
    const way = 0.2 + 0.8 * (kind === 'asked' ? part : 1 - part);
    const [x, y] = [middle.x + (server.x - middle.x) * way, middle.y + (server.y - middle.y) * way];
    const group = draw(this.words, 'g', { class: `request ${kind}`, transform: `translate(${x.toFixed(1)} ${y.toFixed(1)})` });
    draw(group, 'rect', { x: -width / 2, y: -13, width, height: 26, rx: 5 });
    draw(group, 'text', {}, words);
    return group;
  }
}
