// The reader's place in the run: view, window, cursor, selection and filters. The address keeps it.
/* exported Place */
'use strict';

/**
 * The filter for each type of event that has one.
 * @type {Record<string, string>}
 */
const filterOfType = {
  send: 'messages', receive: 'messages', loss: 'messages', delivery: 'messages',
  store: 'disks', sync: 'disks', note: 'notes', state: 'notes',
};

class Place {
  /** @param {Run} run @param {() => void} changed */
  constructor(run, changed) {
    this.run = run;
    this.changed = changed;
    this.view = 'story';
    this.from = run.from;
    this.to = run.to;
    this.cursor = run.from;
    /** @type {RunEvent | undefined} */
    this.selected = undefined;
    /**
     * The way of the selected request.
     * @type {RunEvent[]}
     */
    this.path = [];
    /**
     * Names of filters, and numbers of lanes.
     * @type {Set<string>}
     */
    this.hidden = new Set(['folded']);
    this.search = '';
    /**
     * The events that pass filters and search.
     * @type {RunEvent[]}
     */
    this.listed = [];
  }

  /** @param {string} view */
  hasView(view) {
    if (view === 'logs') return this.run.log.some((event) => event.isLogged);
    return view === 'timeline' || document.getElementById(`${view}-diagram`) !== null;
  }

  /** @param {string} view 'story', 'steps', 'timeline' or 'logs'. */
  turnTo(view) {
    this.view = this.hasView(view) ? view : 'story';
    this.changed();
  }

  /** @param {RunEvent} event */
  shows(event) {
    return !(event.isFolded && this.hidden.has('folded')) &&
      !this.hidden.has(filterOfType[event.type]) && !this.hidden.has(String(event.lane));
  }

  /** @param {RunEvent} event */
  matches(event) {
    return !this.search || this.isFoundIn(`${whoOf(this.run, event)}: ${event.words}`) ||
      this.isFoundIn(event.label);
  }

  /** @param {string} text */
  isFoundIn(text) {
    return text.toLowerCase().includes(this.search.toLowerCase());
  }

  /** @param {string} search */
  find(search) {
    this.search = search;
    this.listed = this.run.events.filter(
      (event) => this.shows(event) && !isToldAgain(event) && this.matches(event));
    this.changed();
  }

  /** @param {string} filter */
  toggle(filter) {
    if (!this.hidden.delete(filter)) this.hidden.add(filter);
    this.find(this.search);
  }

  /**
   * The window may reach a little beyond the run.
   * @param {number} from @param {number} to
   */
  show(from, to) {
    const leastWidth = 4;
    const margin = (this.run.to - this.run.from) / 40;
    const least = this.run.from - margin;
    const most = Math.max(this.run.to + margin, least + leastWidth);
    const width = Math.min(Math.max(to - from, leastWidth), most - least);
    this.from = Math.min(Math.max((from + to - width) / 2, least), most - width);
    this.to = this.from + width;
    this.changed();
  }

  /** @param {number} factor Of the window's width. @param {number} [at] Stays where it is. */
  zoom(factor, at) {
    const isInSight = this.cursor >= this.from && this.cursor <= this.to;
    const fixed = at !== undefined ? at : isInSight ? this.cursor : (this.from + this.to) / 2;
    this.show(fixed - (fixed - this.from) * factor, fixed + (this.to - fixed) * factor);
  }

  /** @param {number} by Microseconds. */
  pan(by) {
    this.show(this.from + by, this.to + by);
  }

  /** @param {number} at */
  moveCursor(at) {
    this.cursor = Math.round(Math.min(Math.max(at, this.run.from), this.run.to));
    this.selected = undefined;
    this.path = [];
    this.changed();
  }

  /** The number of the last event up to the cursor. */
  lastNumber() {
    if (this.selected) return this.selected.number;
    return this.run.head.first - 1 + countUpTo(this.run.events, 'at', this.cursor);
  }

  /**
   * Within a request's path, the path stays.
   * @param {RunEvent | undefined} event
   */
  select(event) {
    if (!event) return;
    const request = this.run.requests.get(event.request);
    if (request) this.path = pathOf(this.run, request);
    else if (!this.path.includes(event)) this.path = [];
    this.selected = event;
    this.cursor = event.at;
    if (event.at < this.from || event.at > this.to) this.pan(event.at - (this.from + this.to) / 2);
    this.changed();
  }

  /**
   * Selects the event. If it belongs to a request, moves and widens the window to have all of that.
   * @param {RunEvent | undefined} event
   */
  reveal(event) {
    this.select(event);
    const request = event && this.run.requests.get(event.request);
    if (!request || (request.first.at >= this.from && request.to <= this.to)) return;
    const margin = (request.to - request.first.at) / 10;
    const width = Math.max(this.to - this.from, request.to - request.first.at + 2 * margin);
    const from = Math.min(Math.max(this.from, request.to + margin - width),
      request.first.at - margin);
    this.show(from, from + width);
  }

  /**
   * To the next or the previous event of the list. A search goes on at the other end.
   * @param {1 | -1} direction
   */
  step(direction) {
    const upTo = countUpTo(this.listed, 'number', this.lastNumber());
    const isOnListed = this.selected !== undefined && this.listed[upTo - 1] === this.selected;
    const next = direction > 0 ? upTo : upTo - (isOnListed ? 2 : 1);
    this.select(this.listed[this.search ? (next + this.listed.length) % this.listed.length : next]);
  }

  /** Where things went wrong, with the last part of the story. Of a sound run, its beginning. */
  open() {
    const storyEvents = 12;
    const firstEvents = 1500;
    const {head, event, events} = this.run;
    const focus = event(head.focus);
    if (!focus) {
      const to = events.length > firstEvents ? events[firstEvents].at : this.run.to;
      const margin = (to - this.run.from) / 40;
      return this.show(this.run.from - margin, to + margin);
    }
    if (head.is_stall) return this.showStall(focus);
    const nth = head.story.indexOf(head.focus);
    const first = event(head.story[Math.max(nth - storyEvents, 0)]) || events[0];
    const span = Math.min(focus.at - first.at, this.legibleWidth(focus));
    const width = Math.max(span, head.has_clock ? 1000 : 10);
    this.show(focus.at - width * 1.05, focus.at + width * 0.2);
    return this.reveal(focus);
  }

  /**
   * Shows the time without progress and the fault before it, with the cursor at the violation.
   * @param {RunEvent} lastProgress
   */
  showStall(lastProgress) {
    const fault = this.run.faults.filter((span) => span.first.at <= lastProgress.at).pop();
    const from = (fault ? fault.first : lastProgress).at;
    this.moveCursor(this.run.head.violated_at_us || this.run.to);
    const margin = (this.cursor - from) / 40;
    this.show(from - margin, this.cursor + margin);
  }

  /**
   * The widest window in which the last messages before that event slant enough to be told apart.
   * @param {RunEvent} event
   */
  legibleWidth(event) {
    const [lastSends, flightsInSight] = [100, 60];
    const end = countUpTo(this.run.sends, 'number', event.number);
    const flights = this.run.sends.slice(Math.max(end - lastSends, 0), end)
      .flatMap((send) => send.effects.slice(0, 1).map((came) => came.at - send.at))
      .sort((one, other) => one - other);
    return flights.length > 0 ? flightsInSight * flights[flights.length >> 1] : Infinity;
  }

  /** "view=timeline&from=1000&to=2000&event=17&request=2&hide=folded" */
  toAddress() {
    return new URLSearchParams({
      view: this.view,
      from: String(Math.floor(this.from)),
      to: String(Math.ceil(this.to)),
      ...(this.selected ? {event: String(this.selected.number)} : {cursor: String(this.cursor)}),
      ...(this.path.length > 0 ? {request: String(this.path[0].request)} : {}),
      hide: [...this.hidden].join('.'),
      ...(this.search ? {find: this.search} : {}),
    }).toString();
  }

  /**
   * What the address lacks or garbles is as when the page opens.
   * @param {string} address
   */
  fromAddress(address) {
    const keys = new URLSearchParams(address);
    const number = (/** @type {string} */ key) => parseInt(keys.get(key) || '', 10);
    const hidden = keys.has('hide') ? keys.get('hide') || '' : 'folded';
    this.hidden = new Set(hidden.split('.').filter((filter) => filter !== ''));
    this.turnTo(keys.get('view') || (address ? 'timeline' : 'story'));
    this.find(keys.get('find') || '');
    this.open();
    if (Number.isFinite(number('cursor'))) this.moveCursor(number('cursor'));
    this.path = keys.has('event') ? [] : this.path;
    this.select(this.run.requests.get(number('request'))?.first);
    this.reveal(this.run.event(number('event')));
    if (Number.isFinite(number('to') - number('from'))) this.show(number('from'), number('to'));
  }
}
