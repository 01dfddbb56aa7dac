// The page's text: verdict, story, list of events, and what is at the cursor.
//
// Every text of the run goes into the document as a text node, never as markup.
/* exported Panels, byId, element */
'use strict';

/** @param {string} id */
function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/** @param {string} tag @param {string} classes @param {(Node | string)[]} children */
function element(tag, classes, ...children) {
  const made = document.createElement(tag);
  made.className = classes;
  made.append(...children);
  return made;
}

/**
 * Sets the words between backticks as code.
 * @param {string} text
 */
function prose(text) {
  return text.split(/`([^`]+)`/).map((part, i) => i % 2 === 1 ? element('code', '', part) : part);
}

/** @param {string} title */
function heading(title, remark = '') {
  return element('h2', '', `${title} `, element('small', '', remark));
}

/** @param {Why['faults'][number]} fault */
function evidenceFor(fault) {
  if (fault.runs === 0) return '';
  if (fault.unclear) {
    return ' (without it, this very run does not fail in this way)';
  }
  return ` (of ${fault.runs} similar runs, ${fault.failed_with} failed with it` +
    ` and ${fault.failed_without} without)`;
}

/**
 * The text of a diagram as a row has it, where no arrow shows the receiver.
 * @param {Run} run @param {RunEvent} event @param {string} text
 */
function labelOf(run, event, text) {
  if (event.lane < 0) return event.type === 'fault' ? text.replace(/^FAULT: /, '') : event.words;
  return event.type === 'send' ? `sends to ${run.head.lanes[event.peer]}: ${text}` : text;
}

class Panels {
  /** @param {Timeline} timeline */
  constructor(timeline) {
    this.place = timeline.place;
    this.run = timeline.place.run;
    /**
     * What the panels were last made for.
     * @type {{listed?: RunEvent[], cursor?: string, request?: RunEvent}}
     */
    this.shown = {};
    this.fillHeader();
    this.fillNames(timeline);
    this.fillStory();
    this.fillStoryRows();
    byId('list').addEventListener('scroll', () => this.fillList());
  }

  /** @param {RunEvent} event @param {HTMLElement} [first] In place of its time. */
  row(event, first, tag = 'button') {
    const time = first || element('span', 'time', timeText(this.run, event.at));
    const row = element(tag, `row ${event.type}`, time,
      element('span', 'who', whoOf(this.run, event)), element('span', 'words', event.words));
    const {head} = this.run;
    if (tag === 'div' && !this.place.isFoundIn(event.words) && this.place.isFoundIn(event.label)) {
      row.lastElementChild?.replaceChildren(labelOf(this.run, event, event.label));
    }
    row.classList.toggle('is-focus', event.number === head.focus && !head.is_stall);
    row.classList.toggle('is-selected', event === this.place.selected);
    row.dataset.event = String(event.number);
    return row;
  }

  // ---- what stays

  fillHeader() {
    const {head, events} = this.run;
    document.title = `${head.verdict}: ${head.title}`;
    byId('verdict').classList.toggle('failed', head.has_failed);
    for (const id of /** @type {const} */ (['verdict', 'title', 'command'])) {
      byId(id).textContent = head[id];
    }
    // The sentence of a violation may quote a program, whose backticks stay as they are.
    byId('sentence').append(...head.has_failed ? [head.sentence] : prose(head.sentence));
    const facts = [...head.facts];
    if (head.first > 1 || head.is_cut_short) {
      const last = head.first + events.length - 1;
      facts.push(`a part: events ${grouped(head.first)} to ${grouped(last)}`);
    }
    byId('facts').append(...facts.map((fact) => element('li', '', ...prose(fact))));
    const folded = events.filter((event) => event.isFolded).length;
    byId('folded-label').textContent = `heartbeats and redirects (${grouped(folded)})`;
    byId('kinds').hidden = head.nodes === 0;
    byId('to-focus').hidden = byId('focus-key').hidden = !this.run.event(head.focus);
  }

  /** @param {Timeline} timeline */
  fillNames(timeline) {
    const add = (/** @type {HTMLElement} */ name, /** @type {Row} */ row) => {
      name.style.height = `${row.height}px`;
      if (row.height > 0) byId('names').append(name);
    };
    add(element('span', '', 'chance'), timeline.chance);
    add(element('span', '', 'faults'), timeline.faults);
    this.run.head.lanes.forEach((name, lane) => {
      const button = element('button', lane < this.run.head.nodes ? 'node' : '', name);
      button.title = `Hide or show ${name}`;
      button.dataset.lane = String(lane);
      add(button, timeline.lanes[lane]);
    });
    const longest = Math.max(...this.run.head.lanes.map((name) => name.length));
    document.body.style.setProperty('--longest-name', `${longest}ch`);
    byId('lanes').style.height = `${timeline.height}px`;
  }

  fillStory() {
    const {head, event} = this.run;
    if (head.cycle.length > 0) {
      byId('cycle').append(heading('The cycle', 'each transaction must come before the next'),
        cycleFigure(this.run));
    }
    if (head.why) this.fillWhy(head.why);
    if (head.stack.length > 0) {
      byId('stack').append(heading('The stack'),
        ...head.stack.map((frame) => element('p', '', element('code', '', frame))));
    }
    this.fillClues('The holds of threads that matter', head.holds);
    this.fillClues('What the threads wait for', head.waits);
    this.fillClues(`${head.followed || 'The missing value'} on the disks`, head.trail);
    const rows = head.story.map(event).flatMap((one) => one ? [this.row(one)] : []);
    if (rows.length > 0) {
      byId('story').append(heading('What led to it', head.has_clock ? 'times in ms' : ''), ...rows);
    }
    if (head.standings.length > 0) {
      byId('ending').append(heading('The nodes at the violation'),
        ...head.standings.map((words) => element('p', 'row', words)));
    }
  }

  /** The first diagram as text, for a screen that is too narrow for its lanes. */
  fillStoryRows() {
    /** @type {Map<RunEvent, string[]>} */
    const lines = new Map();
    for (const text of byId('story-diagram').querySelectorAll('text')) {
      const event = this.run.event(Number(text.dataset.event));
      if (event) lines.set(event, [...lines.get(event) || [], (text.textContent || '').trim()]);
    }
    for (const [event, parts] of lines) {
      const row = this.row(event);
      row.lastElementChild?.replaceChildren(labelOf(this.run, event, parts.join(' ')));
      byId('story-rows').append(row);
    }
  }

  /** @param {string} title @param {Clue[]} clues */
  fillClues(title, clues) {
    if (clues.length > 0) byId('clues').append(heading(title));
    for (const clue of clues) {
      const time = clue.at_us === undefined ? [] :
        [element('span', 'time', `${millisecondsText(clue.at_us)} ms`)];
      const frames = clue.stack.map((frame) => element('code', 'frame', frame));
      const row = element(clue.event ? 'button' : 'div', 'row', ...time,
        element('span', 'words', clue.words, ...frames));
      if (clue.event) row.dataset.event = String(clue.event);
      byId('clues').append(row);
    }
  }

  /** @param {Why} why */
  fillWhy(why) {
    const percent = (/** @type {number} */ failed) => Math.round(100 * failed / why.runs);
    const line = (/** @type {number} */ event, /** @type {HTMLElement[]} */ ...cells) => {
      const row = element('button', 'row', ...cells);
      row.dataset.event = String(event);
      return row;
    };
    const time = (/** @type {number} */ at) =>
      element('span', 'time', at < 0 ? 'the start' : `${millisecondsText(at)} ms`);
    if (why.chances.length > 0) {
      byId('why').append(heading('The chance of this failure',
        `in ${why.runs} runs that go on from there with new random choices`));
    }
    for (const chance of why.chances.filter((one) => one.at_us < 0 || one.rises)) {
      const bar = element('span', 'chance', `${percent(chance.failed)} %`);
      bar.style.setProperty('--share', `${percent(chance.failed)}%`);
      const words = (chance.rises && !chance.sudden ? 'by the time of ' : '') + chance.words;
      const event = chance.at_us < 0 ? this.run.head.first : chance.event;
      byId('why').append(line(event, time(chance.at_us), bar, element('span', 'words', words)));
    }
    if (why.faults.length > 0) byId('why').append(heading('The faults'));
    for (const fault of why.faults) {
      const other = fault.unclear ? 'unclear' : 'not needed';
      const need = fault.needed ? 'needed' : fault.group ? 'replaceable' : other;
      byId('why').append(line(fault.event, time(fault.at_us),
        element(fault.needed || fault.group ? 'strong' : 'span', 'who', need),
        element('span', 'words', fault.words, element('small', '', evidenceFor(fault)))));
    }
    for (const group of why.groups) byId('why').append(element('p', 'caption', group.words));
    if (why.fails_without_faults) {
      byId('why').append(
        element('p', 'caption', 'It needs no fault: it also fails without all of them.'));
    }
    if (why.cut_short) byId('why').append(element('p', 'caption', 'The search was cut short.'));
  }

  // ---- what follows the place

  /** Makes the next update() fill all panels, since a hidden list loses its size. */
  forget() {
    this.shown = {};
  }

  update() {
    const {place, shown} = this;
    const cursor = `${place.cursor} ${place.selected ? place.selected.number : ''}`;
    if (shown.listed === place.listed && shown.cursor === cursor) return;
    this.shown = {listed: place.listed, cursor, request: place.path[0]};
    this.showFilters();
    this.fillStandings();
    this.fillSelected();
    if (place.path.length > 0) this.scrollToPath(shown.request !== this.shown.request);
    else if (shown.request) byId('cursor-panel').scrollTop = 0;
    this.scrollList();
    this.fillList();
    for (const row of byId('story-panel').querySelectorAll('button')) {
      const event = this.run.event(Number(row.dataset.event));
      row.classList.toggle('is-selected', event !== undefined && event === place.selected);
    }
  }

  showFilters() {
    const {hidden, listed, search} = this.place;
    for (const box of byId('kinds').querySelectorAll('input')) box.checked = !hidden.has(box.value);
    for (const name of byId('names').querySelectorAll('button')) {
      name.setAttribute('aria-pressed', String(!hidden.has(name.dataset.lane || '')));
    }
    /** @type {HTMLInputElement} */ (byId('search')).value = search;
    byId('count').textContent = `${grouped(listed.length)} of ${grouped(this.run.events.length)}`;
  }

  scrollList() {
    const list = byId('list');
    byId('rows').style.height = `${this.place.listed.length * Panels.rowHeight}px`;
    const end = countUpTo(this.place.listed, 'number', this.place.lastNumber()) * Panels.rowHeight;
    if (end - Panels.rowHeight < list.scrollTop || end > list.scrollTop + list.clientHeight) {
      list.scrollTop = end - list.clientHeight * 0.7;
    }
  }

  /** Only the rows in sight exist. */
  fillList() {
    const list = byId('list');
    const first = Math.floor(list.scrollTop / Panels.rowHeight);
    const events = this.place.listed.slice(first, first + list.clientHeight / Panels.rowHeight + 2);
    byId('rows').replaceChildren(...events.map((event, i) => {
      const row = this.row(event, undefined, 'div');
      row.style.top = `${(first + i) * Panels.rowHeight}px`;
      row.title = event.words;
      row.setAttribute('role', 'option');
      row.setAttribute('aria-selected', String(event === this.place.selected));
      return row;
    }));
  }

  fillStandings() {
    const {run, place} = this;
    const unit = run.head.has_clock ? ' ms' : '';
    byId('cursor-time').textContent = timeText(run, place.cursor) + unit;
    byId('standings').replaceChildren(...run.ofNode.flatMap((_, lane) => {
      const {isDown, term, words} = standingAt(run, lane, endOfTurn(run, place.lastNumber()));
      const role = isDown ? element('span', 'role down', 'down') :
        term > 0 ? element('span', 'role leads', 'leads') : '';
      return [element('dt', '', run.head.lanes[lane]), element('dd', '', role, words)];
    }));
  }

  fillSelected() {
    const mostEffects = 8;
    const {selected, path} = this.place;
    const panel = byId('selected');
    const hadFocus = panel.contains(document.activeElement);
    panel.replaceChildren();
    if (!selected) return;
    panel.append(heading(`Event ${selected.number}`, whoOf(this.run, selected)),
      element('p', '', selected.words));
    if (selected.lesson) panel.append(element('p', 'lesson', selected.lesson));
    const cause = toldCause(selected);
    if (!cause && this.run.head.nodes > 0) {
      panel.append(element('p', 'caption', 'No earlier event on this page is known to cause it.'));
    }
    if (path.length > 0) {
      this.fillPath(panel);
    } else {
      if (cause) panel.append(element('div', 'caption', 'because of'), this.row(cause));
      const effects = selected.effects.flatMap((one) => isToldAgain(one) ? one.effects : [one]);
      if (effects.length > 0) panel.append(element('div', 'caption', 'leads to'));
      panel.append(...effects.slice(0, mostEffects).map((effect) => this.row(effect)));
    }
    const command = this.run.head.debugger;
    if (command) {
      addCopyButton(panel.appendChild(
        element('p', 'command', element('code', '', command + selected.number))));
    }
    const next = panel.querySelector('.is-selected') || panel.querySelector('.row');
    if (hadFocus && next instanceof HTMLElement) next.focus();
  }

  /**
   * Brings the selected step into sight, and for a new request as much of its way as fits.
   * @param {boolean} isNew
   */
  scrollToPath(isNew) {
    const panel = byId('cursor-panel');
    const {top, bottom} = panel.getBoundingClientRect();
    const belowHeading = top + (panel.firstElementChild?.clientHeight || 0);
    if (isNew) panel.scrollTop += byId('selected').getBoundingClientRect().top - top;
    const row = byId('selected').querySelector('.is-selected')?.getBoundingClientRect();
    if (!row) return;
    panel.scrollTop += Math.max(row.bottom - bottom, 0) + Math.min(row.top - belowHeading, 0);
  }

  /** @param {HTMLElement} panel */
  fillPath(panel) {
    const {run, place} = this;
    if (!run.head.has_clock) return panel.append(...place.path.map((event) => this.row(event)));
    const since = (/** @type {RunEvent} */ event) => timeText(run, event.at - place.path[0].at);
    const steps = place.path.filter((event) => !event.isFolded || !place.hidden.has('folded'));
    return panel.append(heading('The way of this request', 'ms since its start'),
      ...steps.map((event) => this.row(event, element('span', 'time', `+${since(event)}`))));
  }
}

Panels.rowHeight = 21;  // as in page.css
