// The way of one request through the cluster: append, ships, acks, quorum and answer.
/* exported pathOf, isToldAgain, toldCause */
'use strict';

/**
 * Whether it is the arrival of a message whose delivery is an event, too.
 * @param {RunEvent} event
 */
function isToldAgain(event) {
  return event.type === 'receive' && event.effects.some((effect) => effect.type === 'delivery');
}

/** @param {RunEvent} event */
function toldCause(event) {
  return event.cause && isToldAgain(event.cause) ? event.cause.cause : event.cause;
}

/**
 * A sync names only the last of the appends that it makes durable.
 * @param {RunEvent[]} events Those that may be that sync.
 * @param {RunEvent} store
 */
function syncOf(events, store) {
  return events.find((event) => event.type === 'sync' && event.lane === store.lane &&
    event.cause !== undefined && event.cause.number >= store.number);
}

/**
 * All that follows from the request until its answer, and all that the answer follows from.
 * @param {Run} run
 * @param {Span} request
 * @returns {RunEvent[]} In their order.
 */
function pathOf(run, request) {
  const mostEvents = 400;
  const first = request.first;
  const end = request.last ? request.last.number : Infinity;
  const during = run.events.slice(first.number - run.head.first, end - run.head.first + 1);
  const path = new Set(during.filter((event) => event.request === first.request));
  for (const event of path) {
    const sync = event.type === 'store' ? syncOf(during, event) : undefined;
    for (const effect of sync ? [sync] : event.effects) {
      const isOfOther = effect.request !== 0 && effect.request !== first.request;
      if (effect.number <= end && !isOfOther && path.size < mostEvents) path.add(effect);
    }
  }
  for (let event = request.last; event && event.number > first.number; event = event.cause) {
    path.add(event);
  }
  return [...path].filter((event) => !isToldAgain(event))
    .sort((one, other) => one.number - other.number);
}
