// The run that the page shows: the data of reports/page/page.cc as linked events and spans of time.
/* exported loadRun, countUpTo, endOfTurn, standingAt, timeText, millisecondsText, grouped, whoOf,
   affects */
'use strict';

/**
 * @typedef {{at_us: number, failed: number, event: number, words: string, rises: boolean,
 *   sudden: boolean}} Chance
 * @typedef {{at_us: number, event: number, words: string, failed_with: number,
 *   failed_without: number, runs: number, needed: boolean, unclear: boolean,
 *   group: number | null}} FaultNeed
 * @typedef {{runs: number, chances: Chance[], faults: FaultNeed[], groups: {words: string}[],
 *   fails_without_faults: boolean, cut_short: boolean}} Why
 * @typedef {{operation: number, name: string, origin: string, words: string, edge: string,
 *   reason: string}} CycleStep
 * @typedef {{verdict: string, has_failed: boolean, title: string, sentence: string,
 *   facts: string[], command: string, debugger: string, lanes: string[], nodes: number,
 *   has_clock: boolean, first: number, is_cut_short: boolean, violated_at_us: number | null,
 *   focus: number, story: number[], stack: string[], waits: Clue[], trail: Clue[],
 *   holds: Clue[], followed: string, standings: string[], cycle: CycleStep[],
 *   is_stall: boolean, why: Why | null}} Head
 * @typedef {{words: string, event: number, at_us?: number, stack: string[]}} Clue
 */

/**
 * @typedef {object} RunEvent As in sim/harness/run/run_event.h. Times are microseconds;
 *   lane -1 is none.
 * @property {number} number
 * @property {string} type
 * @property {number} at
 * @property {number} beforeStart For a line that was printed in the warm-up.
 * @property {number} lane
 * @property {number} peer
 * @property {string} words
 * @property {string} label
 * @property {string} lesson
 * @property {number} step
 * @property {number} lasts
 * @property {number} affected The lanes that a fault affects, as bits.
 * @property {number} term It is 0 unless the node is known to lead.
 * @property {number} request
 * @property {string} outcome
 * @property {boolean} isDamaged
 * @property {boolean} isLogged
 * @property {boolean} isAlarming
 * @property {boolean} isFolded A heartbeat, or a try that was only sent elsewhere.
 * @property {RunEvent | undefined} cause
 * @property {RunEvent[]} effects
 */

/**
 * @typedef {object} Span A time in which a node leads or is down, a request is open, or a fault is
 *   in force.
 * @property {RunEvent} first
 * @property {RunEvent | undefined} last The event that ends it.
 * @property {number} to
 * @property {number} level Spans that overlap in one lane have different ones, from 0.
 */

/**
 * @typedef {object} Run
 * @property {Head} head
 * @property {RunEvent[]} events
 * @property {(number: number) => RunEvent | undefined} event
 * @property {number} from
 * @property {number} to
 * @property {RunEvent[]} sends
 * @property {Span[]} roles
 * @property {Span[]} faults
 * @property {Map<number, Span>} requests
 * @property {RunEvent[][]} ofNode For each node, the events that tell where it stands.
 * @property {RunEvent | undefined} wrongAnswer
 * @property {RunEvent[]} log What nodes print, their outages, the faults, the violations and
 *   the wrong answer.
 */

/** @param {string} json @returns {Run} */
function loadRun(json) {
  const data = JSON.parse(json);
  /** @type {Head} */
  const head = data.head;
  const events = linkedEvents(data.events, head.first);
  const from = events.length > 0 ? events[0].at : 0;
  const lastAt = events.length > 0 ? events[events.length - 1].at : 0;
  const to = Math.max(from + 1, lastAt, head.is_cut_short ? 0 : head.violated_at_us || 0);
  foldRedirects(events);
  const telling = new Set(['up', 'down', 'lead', 'state']);
  const landmarks = new Set(['up', 'down', 'fault', 'violation']);
  const focus = events[head.focus - head.first];
  const wrongAnswer = focus?.type === 'answer' && focus.outcome === 'ok' && !head.is_stall &&
    focus.at === head.violated_at_us ? focus : undefined;
  return {
    head, events, from, to,
    event: (number) => events[number - head.first],
    sends: events.filter((event) => event.type === 'send'),
    roles: roleSpans(events, to),
    faults: stacked(events.filter((event) => event.type === 'fault').map(
      (first) => ({first, last: undefined, to: first.at + first.lasts, level: 0}))),
    requests: requestSpans(events, to),
    ofNode: head.lanes.slice(0, head.nodes).map(
      (_, lane) => events.filter(
        (event) => event.lane === lane && (telling.has(event.type) || event.isLogged))),
    wrongAnswer,
    log: events.filter((event) => event === wrongAnswer || (event.lane < head.nodes &&
      (event.isLogged || landmarks.has(event.type)) && !(event.type === 'up' && event.step === 0))),
  };
}

/**
 * @param {Record<string, number[]> & {texts: string[]}} columns
 * @param {number} first
 * @returns {RunEvent[]}
 */
function linkedEvents(columns, first) {
  const texts = columns.texts;
  /** @type {RunEvent[]} */
  const events = [];
  for (let i = 0; i < columns.at.length; ++i) {
    const cause = columns.cause[i] >= first ? events[columns.cause[i] - first] : undefined;
    events.push({
      number: first + i, type: texts[columns.type[i]], at: columns.at[i], lane: columns.lane[i],
      peer: columns.peer[i], words: texts[columns.words[i]], label: texts[columns.label[i]],
      lesson: texts[columns.lesson[i]], step: columns.step[i], lasts: columns.lasts[i],
      affected: columns.affected[i], term: columns.term[i], beforeStart: columns.before_start[i],
      request: columns.request[i], outcome: texts[columns.outcome[i]],
      isLogged: columns.logged[i] === 1, isAlarming: columns.alarming[i] === 1,
      isDamaged: columns.damaged[i] === 1, isFolded: columns.routine[i] === 1, cause, effects: [],
    });
    if (cause) cause.effects.push(events[i]);
  }
  return events;
}

/**
 * Folds each try that was made again, if all that came of it was a reply.
 * @param {RunEvent[]} events
 */
function foldRedirects(events) {
  /** @type {Map<number, RunEvent>} */
  const lastTries = new Map();
  for (const event of events) {
    if (event.type !== 'request' || event.peer < 0) continue;
    const before = lastTries.get(event.request);
    lastTries.set(event.request, event);
    if (!before) continue;
    const exchange = [before];
    for (const part of exchange) exchange.push(...part.effects.filter((one) => !one.request));
    const ends = [before.lane, before.peer];
    const isBetweenThem = (/** @type {RunEvent} */ part) => ends.includes(part.peer);
    if (exchange.every(isBetweenThem)) for (const part of exchange) part.isFolded = true;
  }
}

/** @param {RunEvent[]} events @param {number} end @returns {Span[]} */
function roleSpans(events, end) {
  /** @type {Span[]} */
  const spans = [];
  /** @type {Map<number, Span>} */
  const open = new Map();
  for (const event of events) {
    if (event.type !== 'lead' && event.type !== 'up' && event.type !== 'down') continue;
    const before = open.get(event.lane);
    if (before) Object.assign(before, {last: event, to: event.at});
    open.delete(event.lane);
    if (event.type !== 'down' && event.term === 0) continue;
    spans.push({first: event, last: undefined, to: end, level: 0});
    open.set(event.lane, spans[spans.length - 1]);
  }
  return spans;
}

/** @param {RunEvent[]} events @param {number} end @returns {Map<number, Span>} */
function requestSpans(events, end) {
  /** @type {Map<number, Span>} */
  const spans = new Map();
  for (const event of events) {
    if (event.request === 0) continue;
    const span = spans.get(event.request) || {first: event, last: undefined, to: end, level: 0};
    if (event.type === 'answer') Object.assign(span, {last: event, to: event.at});
    spans.set(event.request, span);
  }
  stacked([...spans.values()]);
  return spans;
}

/**
 * Gives each span the lowest level that is free in its lane.
 * @param {Span[]} spans
 */
function stacked(spans) {
  /** @type {Map<number, number[]>} */
  const endsByLane = new Map();
  for (const span of spans) {
    const ends = endsByLane.get(span.first.lane) || [];
    const free = ends.findIndex((end) => end <= span.first.at);
    span.level = free < 0 ? ends.length : free;
    ends[span.level] = Math.max(span.to, span.first.at + 1);
    endsByLane.set(span.first.lane, ends);
  }
  return spans;
}

/**
 * How many of the events have a `key` of at most `value`. Requires that they are sorted by it.
 * @param {RunEvent[]} events @param {'at' | 'number' | 'step'} key @param {number} value
 */
function countUpTo(events, key, value) {
  let low = 0;
  let high = events.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (events[middle][key] <= value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * The number of the last event of that one's turn: nodes tell their states only there.
 * @param {Run} run @param {number} number
 */
function endOfTurn(run, number) {
  const event = run.event(number);
  return event ? run.head.first - 1 + countUpTo(run.events, 'step', event.step) : number;
}

/**
 * Where a node stands after the event with that number. A node without states has the last line
 * that it has printed.
 * @param {Run} run @param {number} lane @param {number} number
 * @returns {{isDown: boolean, term: number, words: string}}
 */
function standingAt(run, lane, number) {
  const events = run.ofNode[lane];
  /** @type {Record<string, RunEvent | undefined>} */
  const last = {};
  for (let i = countUpTo(events, 'number', number) - 1; i >= 0 && !last.up; --i) {
    last[events[i].type] = last[events[i].type] || events[i];
  }
  const told = last.state || last.note;
  return {
    isDown: last.down !== undefined,
    term: last.lead && !last.down ? last.lead.term : 0,
    words: told ? told.words : '',
  };
}

/** @param {Run} run @param {RunEvent} event */
function whoOf(run, event) {
  if (event.lane >= 0) return run.head.lanes[event.lane];
  return event.type === 'fault' ? 'FAULT' : 'BROKEN';
}

/** @param {RunEvent} fault @param {number} lane The lane of a node. */
function affects(fault, lane) {
  return (fault.affected >> lane & 1) === 1;
}

/** @param {number} count */
function grouped(count) {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/**
 * Milliseconds without their unit: "1,204.500".
 * @param {number} us
 */
function millisecondsText(us) {
  const whole = Math.round(us);
  return `${grouped(Math.floor(whole / 1000))}.${String(whole % 1000).padStart(3, '0')}`;
}

/** @param {Run} run @param {number} at */
function timeText(run, at) {
  return run.head.has_clock ? millisecondsText(at) : grouped(Math.round(at));
}
