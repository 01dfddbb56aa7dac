// The timeline's geometry: where a lane, a time and a span are, and which event is at a point.
/* exported Timeline */
'use strict';

/**
 * @typedef {{top: number, height: number, middle: number}} Row In pixels of the lanes' canvas.
 * @typedef {{left: number, right: number, top: number, height: number}} Box
 */

class Timeline {
  /** @param {Place} place */
  constructor(place) {
    const mostClientPixels = 6000;
    const run = place.run;
    const clients = run.head.lanes.length - run.head.nodes;
    this.place = place;
    this.width = 1;
    this.height = 0;
    /** @type {Map<number, number>} By lane: the levels of its spans. */
    this.levels = new Map();
    for (const span of [...run.faults, ...run.requests.values()]) {
      const lane = span.first.lane;
      this.levels.set(lane, Math.min(Math.max(this.levels.get(lane) || 1, span.level + 1), 4));
    }
    this.chance = this.addRow(run.head.why && run.head.why.chances.length > 0 ? 46 : 0);
    this.faults = this.addRow(run.faults.length > 0 ? 6 + 17 * (this.levels.get(-1) || 1) : 0);
    const clientHeight = clients <= 4 ? 28 : Math.min(22, mostClientPixels / clients);
    const nodeHeight = run.head.nodes <= 3 ? 54 : Math.min(42, Math.floor(300 / run.head.nodes));
    this.lanes = run.head.lanes.map(
      (_, lane) => this.addRow(lane < run.head.nodes ? nodeHeight : clientHeight));
  }

  /** @param {number} height @returns {Row} */
  addRow(height) {
    const top = this.height;
    this.height += height;
    return {top, height, middle: top + height / 2};
  }

  /**
   * Far outside the window it is only roughly right.
   * @param {number} at
   */
  x(at) {
    const x = (at - this.place.from) / (this.place.to - this.place.from) * this.width;
    return Math.min(Math.max(x, -1e6), 1e6);
  }

  /** @param {number} x */
  timeAt(x) {
    return this.place.from + x / this.width * (this.place.to - this.place.from);
  }

  /** @param {RunEvent} event */
  y(event) {
    return (this.lanes[event.lane] || this.faults).middle;
  }

  /**
   * Of a fault or a request.
   * @param {Span} span @returns {Box}
   */
  boxOf(span) {
    const row = this.lanes[span.first.lane] || this.faults;
    const levels = this.levels.get(span.first.lane) || 1;
    const height = Math.min(Math.max(row.height - 6, 2) / levels, 17);
    const left = Math.max(this.x(span.first.at), -4);
    return {
      left,
      right: Math.min(Math.max(this.x(span.to), left + 3), this.width + 4),
      top: row.middle + height * (span.level % levels - levels / 2),
      height: height - 1,
    };
  }

  /** @param {Span} span */
  isInSight(span) {
    return span.first.at <= this.place.to && span.to >= this.place.from;
  }

  /**
   * The events in the window, as a part of that list.
   * @param {RunEvent[]} events
   */
  inSight(events) {
    const first = countUpTo(events, 'at', Math.ceil(this.place.from) - 1);
    return events.slice(first, countUpTo(events, 'at', this.place.to));
  }

  /** The sends that the filters show, and whose messages cross the window. */
  messages() {
    const {run, from, to} = this.place;
    return run.sends.filter((send) => send.at <= to && this.endOf(send) >= from &&
      this.place.shows(send) && !this.place.hidden.has(String(send.peer)));
  }

  /**
   * When its message arrives; if it never does, when it is sent.
   * @param {RunEvent} send
   */
  endOf(send) {
    const end = send.effects[0];
    return end && end.type === 'receive' ? end.at : send.at;
  }

  /** @param {RunEvent} send @returns {[number, number, number, number]} x and y of both ends. */
  lineOf(send) {
    const [x, y, peerY] = [this.x(send.at), this.y(send), this.lanes[send.peer].middle];
    const end = send.effects[0];
    if (end && end.type === 'receive') return [x, y, this.x(end.at), peerY];
    return [x, y, x + 8, y + Math.sign(peerY - y) * 17];
  }

  /**
   * A span's first event, a mark on a lane, or the send of a message.
   * @param {number} x @param {number} y
   * @returns {RunEvent | undefined}
   */
  eventAt(x, y) {
    const run = this.place.run;
    for (const span of [...run.faults, ...run.requests.values()]) {
      if (!this.isInSight(span)) continue;
      const box = this.boxOf(span);
      const isBeside = x < box.left - 3 || x > box.right + 3;
      if (!isBeside && y >= box.top && y <= box.top + box.height) return span.first;
    }
    let nearest;
    let least = 7;
    for (const event of this.inSight(this.place.listed)) {
      const distance = Math.hypot(this.x(event.at) - x, this.y(event) - y);
      if (distance < least) [nearest, least] = [event, distance];
    }
    if (nearest) return nearest;
    for (const send of this.messages()) {
      const [x0, y0, x1, y1] = this.lineOf(send);
      const [dx, dy] = [x1 - x0, y1 - y0];
      const share = Math.min(Math.max(((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy), 0), 1);
      const distance = Math.hypot(x0 + share * dx - x, y0 + share * dy - y);
      if (distance < least) [nearest, least] = [send, distance];
    }
    return nearest;
  }
}
