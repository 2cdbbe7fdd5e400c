// The recording. It computes the state at any moment directly, so that a jump costs no more than a step.
const slowNetworkUs = 5_000;
const mostDrawn = 200;
const mostFlightsSeen = 1_000;
const requestKinds = ['asked', 'done', 'refused', 'wrong'];

class Recording {
  constructor({ texts, columns }) {
    this.texts = texts;
    let taken = 0;
    const table = (...names) => {
      const rows = Object.fromEntries(names.map((name, n) => [name, columns[taken + n]]));
      taken += names.length;
      return rows;
    };
    this.nodes = [...table('node').node];
    this.moments = table('at', 'node', 'name', 'term', 'vote', 'commit', 'role', 'log', 'start', 'leader', 'votes');
    this.entries = table('at', 'node', 'index', 'term', 'kind');
    this.timers = table('at', 'node', 'due');
    this.flights = table('at', 'took', 'from', 'to', 'type', 'term', 'index', 'logTerm', 'entries', 'commit', 'reject');
    this.troubles = table('at', 'until', 'kind', 'node', 'to');
    this.captions = table('at', 'text');
    this.requests = table('at', 'node', 'kind', 'text');
    this.byNode = new Map(this.nodes.map(node => [node, {
      moments: rowsOf(this.moments, node), entries: rowsOf(this.entries, node), timers: rowsOf(this.timers, node),
    }]));
    this.measure();
  }

  // The latest arrival of each message and all before it, so that the search for messages on their way can stop early.
  measure() {
    const { at, took } = this.flights;
    this.usualFlight = median(took.filter(us => us >= 0)) || 1000;
    this.landings = new Float64Array(at.length);
    let last = 0;
    for (let row = 0; row < at.length; row++) this.landings[row] = last = Math.max(last, at[row] + this.flightOf(row));
    const ends = [this.moments, this.flights, this.captions].map(rows => rows.at.length > 0 ? rows.at[rows.at.length - 1] : 0);
    this.isSlow = this.usualFlight >= slowNetworkUs;
    this.start = (this.isSlow ? this.captions.at[0] : null) ?? this.moments.at[0] ?? 0;
    this.end = Math.max(...ends, this.start + 1);
  }

  // A lost message is shown for as long as a usual one takes.
  flightOf(row) {
    return this.flights.took[row] < 0 ? this.usualFlight : Math.max(1, this.flights.took[row]);
  }

  nodeAt(node, time) {
    const rows = this.byNode.get(node);
    const row = rows.moments[lastAt(rows.moments, this.moments.at, time)];
    const outage = this.outageAt(node, time);
    if (row === undefined) return { node, role: 'absent', term: 0, commit: 0, log: 0, start: 0, leader: 0, timer: null, outage };
    const { term, vote, commit, role, log, start, leader, votes } = this.moments;
    return {
      node, outage, role: ['follower', 'pre-candidate', 'candidate', 'leader'][role[row]], term: term[row], vote: vote[row], commit: commit[row],
      log: log[row], start: start[row], leader: leader[row], isVoter: votes[row] === 1, timer: this.timerAt(rows.timers, time),
    };
  }

  // Troubles of nodes and links, as rows. Kinds: 0 a node is down, 1 it is paused, 2 it cannot reach another node.
  troublesAt(time, kinds) {
    const { at, until, kind } = this.troubles;
    const found = [];
    for (let row = 0; row < at.length && at[row] <= time; row++)
      if (kinds.includes(kind[row]) && (until[row] < 0 || time < until[row])) found.push(row);
    return found;
  }

  outageAt(node, time) {
    const row = this.troublesAt(time, [0, 1]).find(trouble => this.troubles.node[trouble] === node);
    return row === undefined ? null : ['down', 'paused'][this.troubles.kind[row]];
  }

  // The remaining part of the election timeout: 1 when it was drawn, 0 when it expires.
  timerAt(rows, time) {
    const row = rows[lastAt(rows, this.timers.at, time)];
    if (row === undefined) return null;
    const length = this.timers.due[row] * 1000;
    return { left: Math.max(0, 1 - (time - this.timers.at[row]) / length), length };
  }

  // The entries of a log from one index to another, as [index, term, kind]. Unknown entries are omitted.
  logAt({ node, log, start }, time, from) {
    const rows = this.byNode.get(node).entries;
    const { index, term, kind, at } = this.entries;
    const found = [];
    let wanted = log;
    for (let n = lastAt(rows, at, time); n >= 0 && wanted >= from && wanted > start; n--) {
      if (index[rows[n]] > wanted) continue; // Overwritten later.
      wanted = index[rows[n]];
      found.push([wanted, term[rows[n]], kind[rows[n]]]);
      wanted--;
    }
    return found.reverse();
  }

  // Messages on their way, as rows.
  flightsAt(time) {
    const { at } = this.flights;
    const found = [];
    for (let row = upTo(at, time) - 1; row >= 0 && this.landings[row] > time && found.length < mostDrawn; row--)
      if (at[row] + this.flightOf(row) > time) found.push(row);
    return found;
  }

  // A request is shown before the server has it, and an answer after the server has sent it.
  requestsAt(time) {
    const { at, node, kind, text } = this.requests;
    const found = [];
    for (let row = 0; row < at.length; row++) {
      const part = (time - at[row]) / this.usualFlight + (requestKinds[kind[row]] === 'asked' ? 1 : 0);
      if (part >= 0 && part < 1) found.push({ node: node[row], kind: requestKinds[kind[row]], text: this.texts[text[row]], part });
    }
    return found;
  }

  // Cut links, as "1>2".
  cutsAt(time) {
    return new Set(this.troublesAt(time, [2]).map(row => `${this.troubles.node[row]}>${this.troubles.to[row]}`));
  }

  captionAt(time) {
    const row = upTo(this.captions.at, time + 0.5) - 1;
    return row < 0 ? '' : this.texts[this.captions.text[row]];
  }

  // The votes that have reached a candidate, including its own.
  votesFor({ node, term }, time) {
    const { at, took, to, type, term: terms, reject } = this.flights;
    const sent = upTo(at, time);
    let votes = 1;
    for (let row = Math.max(0, sent - mostFlightsSeen); row < sent; row++) {
      const isVote = to[row] === node && terms[row] === term && this.texts[type[row]] === 'MsgVoteResp' && !reject[row];
      if (isVote && took[row] >= 0 && at[row] + took[row] <= time) votes++;
    }
    return votes;
  }
}

function rowsOf(rows, node) {
  const own = [];
  for (let row = 0; row < rows.node.length; row++) if (rows.node[row] === node) own.push(row);
  return own;
}

// The index of the last row that is not after a moment; −1 if there is none.
function lastAt(rows, times, moment) {
  return upTo(rows, moment, row => times[row]) - 1;
}

function median(numbers) {
  return numbers.sort()[numbers.length >> 1];
}
