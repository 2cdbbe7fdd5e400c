// The operations of a run, up to a million: columns of numbers, which become text only when they are shown.
const outcomes = ['ok', 'fail', 'info', 'open'];

class Operations {
  constructor({ texts, columns }) {
    [[this.end, this.workers], this.event, this.span, this.worker, this.process, this.start, this.length, this.outcome,
      this.f, this.key, this.argument, this.result, this.error, this.node] = columns;
    const [kinds, names, starts, ends, leaders, marked, impossible] = columns.slice(-7);
    this.faults = Array.from(kinds, (kind, n) => ({ kind: texts[kind], name: texts[names[n]], from: starts[n], to: ends[n] }));
    this.marks = Array.from(marked, (n, row) => ({ n, isImpossible: impossible[row] === 1 }));
    this.leaders = leaders;
    this.texts = texts;
    this.count = this.event.length;
  }

  text(column, n) {
    return column[n] < 0 ? null : this.texts[column[n]];
  }

  // One operation with its texts.
  at(n) {
    const words = Object.fromEntries(['f', 'key', 'argument', 'result', 'error', 'node'].map(name => [name, this.text(this[name], n)]));
    return { ...words, event: this.event[n], process: this.process[n], start: this.start[n], length: this.length[n], outcome: outcomes[this.outcome[n]] };
  }

  endOf(n) {
    return this.length[n] < 0 ? this.end : this.start[n] + this.length[n];
  }

  faultsBetween(start, end) {
    return this.faults.filter(fault => fault.from <= end && fault.to >= start);
  }

  keys() {
    return [...new Set(this.key)].filter(key => key >= 0).map(key => this.texts[key]);
  }

  // Operations by client, in the order of their start: all, and those that were not ok, which must stay visible among many others.
  rows(key, outcomes) {
    const wanted = this.texts.indexOf(key);
    const rows = Array.from({ length: this.workers }, () => ({ all: [], bad: [] }));
    for (let n = 0; n < this.count; n++) {
      if ((key !== '' && this.key[n] !== wanted) || !outcomes.has(this.outcome[n])) continue;
      const row = rows[this.worker[n]];
      row.all.push(n);
      if (this.outcome[n] !== 0) row.bad.push(n);
    }
    return rows;
  }

  // The index of the first operation in a row that starts after a time.
  after(row, time) {
    return upTo(row, time, n => this.start[n]);
  }

  // The operation that an event of the history started or ended; −1 if there is none.
  find(event) {
    return this.event.findIndex((invoked, n) => invoked === event || (this.span[n] > 0 && invoked + this.span[n] === event));
  }
}
