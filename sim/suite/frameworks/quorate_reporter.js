// quorate's reporter for node:test. It writes the events of adapter_events.h.
//
// A test is one that is inside of nothing but suites. Those of one file that have the same name
// count as one. Its selector is a pattern for those that have run, with the names of their suites.
'use strict';

const fs = require('fs');
const path = require('path');

/**
 * @typedef {{name: string, nesting: number, file?: string, line?: number,
 *            skip?: string | boolean, todo?: string | boolean,
 *            details?: {type?: string, duration_ms?: number}}} Data
 * @typedef {{event: string, test: string, reason: string, waited?: string, full?: string}} End
 */

const GRAVITY = ['skipped', 'passed', 'running', 'failed'];
const NOT_SELECTED = ['test name does not match pattern', '\'only\' option not set'];
const EVENTS = path.join(__dirname, 'events');
// A test that only computes takes less simulated time than this.
const LEAST_WAIT_MS = 0.5;
const FOLDER = process.cwd();
const HAS_PATTERN = process.execArgv.some((word) => word.startsWith('--test-name-pattern'));
const MATCHES_FULL_NAMES = parseInt(process.versions.node) >= 22;

/** @type {Set<string | undefined>} The files that `node --test` has started. */
const started = new Set();
/** @type {End[][]} By depth: the tests whose parent has not ended yet. */
const ended = [];
/** @type {Map<string, Data>} The tests that have begun and not ended, by their places. */
const running = new Map();
/** @type {Map<string, End>} The gravest end of each test. */
const told = new Map();
/** @type {Map<string, Set<string>>} The patterns of each test's full names. */
const patterns = new Map();

/**
 * Node reports a whole file as a test if it fails outside of its tests, or if none has run.
 * @param {Data} data
 */
function isFile(data) {
  return path.resolve(data.name) === data.file;
}

/** @param {End} end */
function tell({ full, ...end }) {
  const own = patterns.get(end.test) ?? new Set();
  if (full !== undefined && MATCHES_FULL_NAMES)
    own.add('^' + full.trim().replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&') + '$');
  patterns.set(end.test, own);
  const earlier = told.get(end.test) ?? end;
  const gravest = GRAVITY.indexOf(end.event) < GRAVITY.indexOf(earlier.event) ? earlier : end;
  told.set(end.test, gravest);
  fs.appendFileSync(EVENTS, JSON.stringify({ ...gravest, selector: [...own].join('|') }) + '\n');
}

/**
 * @param {Data} data
 * @param {boolean} hasPassed
 * @returns {End}
 */
function endOf(data, hasPassed) {
  const file = started.has(data.file) ? path.relative(FOLDER, data.file ?? '') + '::' : '';
  const skip = data.skip ?? data.todo ?? false;
  return {
    event: skip !== false ? 'skipped' : hasPassed ? 'passed' : 'failed',
    test: isFile(data) ? file : file + data.name,
    reason: typeof skip === 'string' ? skip : data.todo === true ? 'todo' : '',
    waited: (data.details?.duration_ms ?? 0) >= LEAST_WAIT_MS ? 'yes' : 'no',
  };
}

/**
 * @param {Data} data
 * @param {boolean} hasPassed
 */
function add(data, hasPassed) {
  const parts = ended.splice(data.nesting + 1).flat();
  let own = endOf(data, hasPassed);
  if (own.event === 'passed' && parts.length > 0 && parts.every((one) => one.event === 'skipped'))
    own = { ...parts[0], test: own.test };
  if (own.event === 'passed' && isFile(data) && fs.readFileSync(data.name).includes('node:test'))
    own = { ...own, event: 'skipped', reason: 'it has reported no test; it may have exited early' };
  const isSuite = data.details?.type === 'suite';
  const isEmpty = hasPassed && (isFile(data) ? HAS_PATTERN : isSuite && own.event === 'passed');
  const ownEnds = isEmpty || NOT_SELECTED.includes(own.reason) ? [] : [{ ...own, full: data.name }];
  const ends = isSuite && parts.length > 0
    ? parts.map((one) => ({ ...one, full: `${data.name} ${one.full}` }))
    : ownEnds;
  if (data.nesting === 0) ends.forEach(tell);
  else ended[data.nesting] = [...(ended[data.nesting] ?? []), ...ends];
}

/** @param {AsyncIterable<{type: string, data: Data}>} source */
module.exports = async function* (source) {
  for await (const { type, data } of source) {
    if (type === 'test:enqueue' && isFile(data)) started.add(data.file);
    const place = `${data.file}:${data.line}:${data.name}`;
    if (type === 'test:dequeue' && !isFile(data)) running.set(place, data);
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    running.delete(place);
    add(data, type === 'test:pass');
  }
  for (const data of running.values()) tell({ ...endOf(data, true), event: 'running' });
  tell({ event: 'done', test: '', reason: '' });
  yield '';
};
