// Draws the timeline. The time for a frame depends on the number of pixels, not on the number of operations. The colours are Jepsen's.
const colours = ['#6DB6FE', '#FEB5DA', '#FFAA26', '#cfcfcf'];
const outlines = ['#6DB6FE', '#FF1E90', '#FFAA26', '#9a9a9a'];
const namesHeight = 16;
const axisHeight = 20 + namesHeight;

class Painter {
  constructor(canvas, operations, view) {
    [this.canvas, this.operations, this.view, this.paint] = [canvas, operations, view, canvas.getContext('2d')];
    this.height = canvas.clientHeight;
    this.rowHeight = (this.height - axisHeight - 4) / operations.workers;
  }

  y(worker) {
    return axisHeight + worker * this.rowHeight;
  }

  draw(rows, selected, shown) {
    const { canvas, paint } = this;
    const scale = window.devicePixelRatio || 1;
    canvas.width = Math.round(canvas.clientWidth * scale);
    canvas.height = Math.round(this.height * scale);
    paint.scale(scale, scale);
    this.style = getComputedStyle(document.documentElement);
    paint.font = '11px system-ui, sans-serif';
    paint.textBaseline = 'middle';
    this.clipped(() => this.drawBands());
    this.drawAxis(rows);
    this.clipped(() => {
      this.drawLeaders();
      for (const { all, bad } of rows) {
        this.drawRow(all);
        this.drawRow(bad);
      }
      if (selected >= 0) this.drawSelected(selected);
      this.drawMarks(rows);
      for (const n of shown.filter(n => isIn(this.operations, rows, n))) this.drawCallout(n);
    });
  }

  ink(name) {
    return this.style.getPropertyValue(name).trim();
  }

  clipped(drawing) {
    this.paint.save();
    this.paint.beginPath();
    this.paint.rect(gutter, 0, this.view.width, this.height);
    this.paint.clip();
    drawing();
    this.paint.restore();
  }

  // A band has the name of its fault, or else its family, if that fits before the next band.
  drawBands() {
    const { paint, view } = this;
    const faults = this.operations.faultsBetween(view.from, view.to);
    paint.globalAlpha = Number(this.ink('--shade')) * 0.75;
    for (const { kind, from, to } of faults) {
      paint.fillStyle = this.ink(`--${kind}`);
      paint.fillRect(view.x(from), axisHeight - namesHeight, Math.max(1, view.x(to) - view.x(from)), this.height);
    }
    paint.globalAlpha = 1;
    paint.fillStyle = this.ink('--ink');
    paint.textAlign = 'left';
    faults.forEach(({ name, from }, n) => {
      const left = Math.max(gutter, view.x(from)) + 3;
      const room = view.x(faults[n + 1]?.from ?? view.to) - left;
      const text = [name, name.split(' ')[0]].find(each => paint.measureText(each).width <= room);
      if (text) paint.fillText(text, left, axisHeight - namesHeight / 2);
    });
  }

  drawAxis(rows) {
    const { paint, view, operations } = this;
    const step = roundStep(view.span / Math.max(2, view.width / 110));
    paint.strokeStyle = this.ink('--rule');
    paint.fillStyle = this.ink('--muted');
    paint.textAlign = 'center';
    for (let time = Math.ceil(view.from / step) * step; time <= view.to; time += step) {
      this.line(view.x(time), axisHeight - 4);
      if (view.x(time) < this.canvas.clientWidth - 20) paint.fillText(momentText(time, step), view.x(time), 9);
    }
    paint.textAlign = 'right';
    for (let worker = 0; worker < operations.workers; worker += Math.ceil(14 / this.rowHeight))
      paint.fillText(this.processOf(rows[worker].all), gutter - 8, this.y(worker) + this.rowHeight / 2);
  }

  // After an unknown result a client goes on as another process, so the label depends on the visible part.
  processOf(row) {
    const { operations, view } = this;
    const first = row[Math.max(0, operations.after(row, view.from) - 1)];
    const last = row[Math.max(0, operations.after(row, view.to) - 1)];
    return first === undefined ? '' : `${operations.process[first]}${operations.process[first] === operations.process[last] ? '' : ' …'}`;
  }

  // The operations that contradict each other have a frame. Impossible ones also have a sign on the axis, which is visible from afar.
  drawMarks(rows) {
    const { paint, operations, view } = this;
    for (const { n, isImpossible } of operations.marks) {
      const [left, right] = [view.x(operations.start[n]), view.x(operations.endOf(n))];
      if (right < gutter || left > this.canvas.clientWidth || !isIn(operations, rows, n)) continue;
      paint.strokeStyle = paint.fillStyle = this.ink(isImpossible ? '--invalid' : '--ink');
      paint.lineWidth = 2;
      paint.strokeRect(left, this.y(operations.worker[n]) + 0.5, Math.max(2, right - left), this.rowHeight - 1);
      if (!isImpossible) continue;
      paint.beginPath();
      paint.moveTo(right - 5, axisHeight - 8);
      paint.lineTo(right + 5, axisHeight - 8);
      paint.lineTo(right, axisHeight);
      paint.fill();
    }
  }

  // Names an operation beside its bar, if that is too short for a label: the operations of a contradiction may be far apart.
  drawCallout(n) {
    const { paint, operations, view } = this;
    const [left, right] = [view.x(operations.start[n]), view.x(operations.endOf(n))];
    if (right - left > 200 || right < gutter || left > this.canvas.clientWidth) return;
    const { f, argument, result } = operations.at(n);
    const text = `${f} ${argument ?? result ?? ''}`.replace(/^(.{28}).+/s, '$1…');
    const width = paint.measureText(text).width + 8;
    const [x, y] = [right + 6 + width < this.canvas.clientWidth ? right + 6 : left - 4 - width, this.y(operations.worker[n])];
    paint.fillStyle = this.ink('--ink');
    paint.fillRect(x, y + this.rowHeight / 2 - 8, width, 16);
    paint.fillStyle = this.ink('--paper');
    paint.textAlign = 'left';
    paint.fillText(text, x + 4, y + this.rowHeight / 2);
  }

  drawLeaders() {
    this.paint.strokeStyle = this.ink('--muted');
    this.paint.setLineDash([2, 3]);
    for (const time of this.operations.leaders.subarray(1)) this.line(this.view.x(time), axisHeight);
    this.paint.setLineDash([]);
  }

  line(x, top) {
    this.paint.beginPath();
    this.paint.moveTo(Math.round(x) + 0.5, top);
    this.paint.lineTo(Math.round(x) + 0.5, this.height);
    this.paint.stroke();
  }

  // If several operations share a pixel, only the first is drawn, and a binary search finds the next one to draw.
  drawRow(row) {
    const { operations, view } = this;
    for (let n = Math.max(0, operations.after(row, view.from) - 1); n < row.length && operations.start[row[n]] <= view.to;) {
      const left = view.x(operations.start[row[n]]);
      const right = Math.max(left + 1, view.x(operations.endOf(row[n])));
      this.drawBar(row[n], left, right - left);
      n = Math.max(n + 1, operations.after(row, view.timeAt(right)) - 1);
    }
  }

  drawBar(n, left, length) {
    const { paint, operations } = this;
    const outcome = operations.outcome[n];
    const [top, height] = [this.y(operations.worker[n]) + 1.5, this.rowHeight - 3];
    const isOutlined = length > 4 && outcome === 1;
    paint.fillStyle = isOutlined ? this.ink('--panel') : length > 4 && outcome > 1 ? this.fade(colours[outcome], left, length) : outlines[outcome];
    paint.fillRect(left, top, length, height);
    if (isOutlined) {
      paint.strokeStyle = outlines[outcome];
      paint.strokeRect(left + 0.5, top + 0.5, length - 1, height - 1);
    }
    if (length > 46) this.label(n, left, top, length, height);
  }

  fade(colour, left, length) {
    const fade = this.paint.createLinearGradient(left, 0, left + length, 0);
    fade.addColorStop(0, colour);
    fade.addColorStop(1, colour + '33');
    return fade;
  }

  label(n, left, top, length, height) {
    const { f, key, argument, result, outcome } = this.operations.at(n);
    const { paint } = this;
    paint.save();
    paint.beginPath();
    paint.rect(left, top, length - 3, height);
    paint.clip();
    paint.fillStyle = outcome === 'fail' ? outlines[1] : '#10131a';
    paint.textAlign = 'left';
    paint.fillText(`${f} ${key ?? ''} ${argument ?? result ?? ''}`, Math.max(left, gutter) + 4, top + height / 2);
    paint.restore();
  }

  drawSelected(n) {
    const { paint, operations, view } = this;
    const left = view.x(operations.start[n]);
    paint.strokeStyle = this.ink('--ink');
    paint.lineWidth = 2;
    paint.strokeRect(left - 1, this.y(operations.worker[n]), Math.max(3, view.x(operations.endOf(n)) - left) + 2, this.rowHeight);
  }
}

// Whether the filters show an operation.
function isIn(operations, rows, n) {
  const { all } = rows[operations.worker[n]];
  return all[operations.after(all, operations.start[n]) - 1] === n;
}

function roundStep(atLeast) {
  const power = 10 ** Math.floor(Math.log10(atLeast));
  return [1, 2, 5, 10].find(n => n * power >= atLeast) * power;
}

// With as many digits as the step needs.
function momentText(us, step) {
  return (us / 1e6).toFixed(Math.max(0, Math.min(6, 6 - Math.floor(Math.log10(step))))) + ' s';
}
