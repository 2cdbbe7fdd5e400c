// The visible part of the timeline, the selected operation, and the ways to move from it to others.
class Timeline {
  constructor(operations) {
    this.canvas = document.getElementById('timeline-canvas');
    this.detail = document.getElementById('timeline-detail');
    this.keyInput = document.getElementById('timeline-key');
    this.operations = operations;
    this.view = new TimeWindow(this.canvas, operations.start[0] ?? 0, operations.end);
    this.painter = new Painter(this.canvas, operations, this.view);
    [this.selected, this.frame, this.shown] = [-1, 0, []];
    this.arrange();
    new ResizeObserver(() => this.redraw()).observe(this.canvas.parentElement);
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.redraw());
  }

  // Selects the operations to show. An unknown key shows all.
  arrange() {
    const key = this.operations.texts.includes(this.keyInput.value) ? this.keyInput.value : '';
    this.rows = this.operations.rows(key, outcomesShown());
    this.redraw();
  }

  redraw() {
    if (this.frame === 0)
      this.frame = requestAnimationFrame(() => {
        this.frame = 0;
        this.painter.draw(this.rows, this.selected, this.shown);
      });
  }

  look(from, length) {
    this.view.look(from, length);
    this.redraw();
  }

  // Zooms around a pixel. Without one, it zooms around the selected operation if that is in view, and else around the middle.
  zoom(factor, pixel = this.selectedPixel()) {
    this.view.zoom(factor, pixel);
    this.redraw();
  }

  selectedPixel() {
    const { operations, view, selected } = this;
    if (selected < 0) return undefined;
    const [start, end] = [Math.max(view.from, operations.start[selected]), Math.min(view.to, operations.endOf(selected))];
    return start <= end ? view.x((start + end) / 2) : undefined;
  }

  // Moves the view by a share of its width.
  pan(share) {
    this.look(this.view.from + share * this.view.span, this.view.span);
  }

  // Names the faults at a pixel, if there are any. The narrowest band can be hit too.
  readFaults(pixel) {
    const faults = this.operations.faultsBetween(this.view.timeAt(pixel - 2), this.view.timeAt(pixel + 2));
    if (faults.length > 0) this.detail.textContent = faults.map(describeFault).join('\n');
  }

  describe(n) {
    const faults = this.operations.faultsBetween(this.operations.start[n], this.operations.endOf(n));
    return describeOperation(this.operations.at(n)) + (faults.length > 0 ? `\nduring ${faults.map(describeFault).join('; ')}` : '');
  }

  read(n) {
    if (n !== this.selected) this.redraw();
    this.selected = n;
    this.detail.textContent = this.describe(n);
  }

  select(n) {
    if (n === undefined) return;
    this.view.reveal(this.operations.start[n], this.operations.endOf(n));
    this.read(n);
  }

  // The operation at a pixel; undefined if there is none.
  under(pixelX, pixelY) {
    const row = this.rows[Math.floor((pixelY - axisHeight) / this.painter.rowHeight)]?.all ?? [];
    const next = this.operations.after(row, this.view.timeAt(pixelX));
    return [row[next - 1], row[next]].find(n => n !== undefined
      && pixelX >= this.view.x(this.operations.start[n]) - 3 && pixelX <= this.view.x(this.operations.endOf(n)) + 4);
  }

  step(by) {
    if (this.selected < 0) return this.select(this.rows.flatMap(({ all }) => all.slice(this.operations.after(all, this.view.from)).slice(0, 1))[0]);
    const row = this.rows[this.operations.worker[this.selected]].all;
    this.select(row[this.operations.after(row, this.operations.start[this.selected]) - 1 + by]);
  }

  stepRow(by) {
    if (this.selected < 0) return this.step(0);
    for (let worker = this.operations.worker[this.selected] + by; this.rows[worker]; worker += by) {
      const row = this.rows[worker].all;
      if (row.length > 0) return this.select(row[Math.max(0, this.operations.after(row, this.operations.start[this.selected]) - 1)]);
    }
  }

  // Zooms to the operations that events of the history belong to, and selects the first. Several on one key hide the other keys.
  show(events) {
    const { operations } = this;
    this.shown = [...new Set(events.map(event => operations.find(event)))].filter(n => n >= 0);
    if (this.shown.length === 0) return;
    const keys = new Set(this.shown.map(n => operations.text(operations.key, n) ?? ''));
    this.keyInput.value = this.shown.length > 1 && keys.size === 1 ? [...keys][0] : '';
    for (const box of document.querySelectorAll('[data-outcome]')) box.checked = true;
    this.arrange();
    const start = Math.min(...this.shown.map(n => operations.start[n]));
    const end = Math.max(...this.shown.map(n => operations.start[n] + Math.max(0, operations.length[n])));
    const length = Math.max(end - start, 1000) * (this.shown.length === 1 ? 12 : 1.4);
    this.look((start + end) / 2 - length / 2, length);
    this.read(this.shown[0]);
    this.detail.textContent = this.shown.toSorted((a, b) => a - b).map(n => this.describe(n)).join('\n');
  }
}

function describeFault({ name, from, to }) {
  return `${name}, ${momentText(from, 1000)} to ${momentText(to, 1000)}`;
}

function describeOperation({ f, key, argument, result, error, node, outcome, event, process, start, length }) {
  const asked = [f, key, argument].filter(part => part !== null).join(' ');
  const got = [result, error].filter(part => part !== null).join(', ');
  const took = length < 0 ? 'never ended' : `${(length / 1000).toFixed(3)} ms`;
  return `${asked} → ${outcome}${got ? ' ' + got : ''}\nevent ${event}, process ${process}${node ? ' at ' + node : ''}, ${momentText(start, 1)} + ${took}`;
}
