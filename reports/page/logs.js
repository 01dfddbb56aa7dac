// The nodes' logs side by side: a column for each node, and a row for each line or fault.
/* exported Logs */
'use strict';

class Logs {
  /** @param {Place} place */
  constructor(place) {
    this.place = place;
    this.run = place.run;
    this.names = this.run.head.lanes.slice(0, this.run.head.nodes);
    /**
     * The search for which the rows were last made.
     * @type {string | undefined}
     */
    this.search = undefined;
    const arrival = this.run.wrongAnswer?.cause;
    /** The sending of the wrong answer. */
    this.wrongReply = arrival?.type === 'receive' ? arrival.cause : undefined;
    byId('log-names').append(element('th', 'time', 'ms'),
      ...this.names.map((name) => element('th', '', name)));
    byId('logs').style.setProperty('--nodes', String(this.names.length));
  }

  /** Makes the next update() return to the cursor. */
  forget() {
    this.search = undefined;
  }

  /** A search hides only printed lines, so the faults stay as landmarks. */
  update() {
    const {place} = this;
    if (this.search === place.search) return;
    this.search = /** @type {HTMLInputElement} */ (byId('search')).value = place.search;
    const events = this.run.log.filter((event) => !event.isLogged || place.matches(event));
    byId('no-lines').hidden = events.some((event) => event.isLogged);
    byId('no-lines').textContent = `No printed line contains "${place.search}".`;
    this.fill(events, Math.max(countUpTo(events, 'number', place.lastNumber()) - 1, 0));
  }

  /**
   * Shows the rows around one of the events, and scrolls to it.
   * @param {RunEvent[]} events @param {number} middle Its index.
   */
  fill(events, middle) {
    const rowsEachWay = 500;  // a browser needs seconds to lay out a table of many thousands
    const from = Math.max(middle - rowsEachWay, 0);
    const to = Math.min(middle + rowsEachWay, events.length);
    const rows = events.slice(from, to).map((event) => this.row(event));
    const cursor = countUpTo(events, 'number', this.place.lastNumber()) - 1;
    rows[cursor - from]?.classList.add('is-before-cursor');
    byId('log-rows').replaceChildren(...rows);
    Object.assign(byId('earlier'), {hidden: from === 0, onclick: () => this.fill(events, from)});
    Object.assign(byId('later'),
      {hidden: to === events.length, onclick: () => this.fill(events, to)});
    if (rows.length > 0) rows[middle - from].scrollIntoView({block: 'center'});
  }

  /** @param {RunEvent} event */
  row(event) {
    const time = element('button', '', event.beforeStart > 0 ?
      `-${millisecondsText(event.beforeStart)}` : millisecondsText(event.at));
    time.dataset.event = String(event.number);
    const row = element('tr', '', element('th', 'time', time));
    const style = event.isAlarming ? 'alarming' : event.type;
    if (event === this.run.wrongAnswer || (event.lane < 0 && event.affected === 0)) {
      const cell = event.lane < 0 ? element('td', style, event.words) :
        element('td', 'violation', `WRONG ANSWER at ${whoOf(this.run, event)}: ${event.words}`);
      row.append(Object.assign(cell, {colSpan: this.names.length}));
      return row;
    }
    const isOfWrongReply = event.isLogged && event.lane === this.wrongReply?.lane &&
      event.step === this.wrongReply.step;
    const faults = this.run.faults.filter(
      (span) => span.first.number <= event.number && event.at < span.to);
    const outages = this.run.roles.filter(({first, last}) => first.type === 'down' &&
      first.number <= event.number && (!last || event.number < last.number));
    row.append(...this.names.map((_, lane) => {
      const isOwn = event.lane === lane || affects(event, lane);
      const cell = isOwn ? element('td', style, event.words) : element('td', '');
      if (event.lane === lane) cell.dataset.node = this.names[lane];
      if (event.lane === lane && isOfWrongReply) {
        cell.append(element('strong', 'with-wrong-reply', 'as it sends the wrong answer'));
      }
      cell.classList.toggle('is-affected', faults.some((span) => affects(span.first, lane)));
      cell.classList.toggle('is-down', outages.some((span) => span.first.lane === lane));
      return cell;
    }));
    return row;
  }
}
