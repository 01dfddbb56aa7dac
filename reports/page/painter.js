// Draws the timeline: the overview of the whole run, the ruler, and the lanes.
//
// Marks that fall on the same pixel are drawn once, and a label only where there is room.
/* exported Painter */
'use strict';

class Painter {
  /** @param {Timeline} timeline @param {HTMLCanvasElement} canvas */
  constructor(timeline, canvas) {
    const [width, height] = [canvas.clientWidth, canvas.clientHeight];
    canvas.width = Math.round(width * devicePixelRatio);
    canvas.height = Math.round(height * devicePixelRatio);
    this.timeline = timeline;
    this.place = timeline.place;
    this.run = timeline.place.run;
    this.height = height;
    this.style = getComputedStyle(canvas);
    this.pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    this.pen.font = '11px system-ui, sans-serif';
    this.pen.textBaseline = 'middle';
    /** @type {Box[]} */
    this.labels = [];
  }

  // ---- strokes

  /** @param {string} name A colour of colours.css. */
  use(name) {
    this.pen.fillStyle = this.pen.strokeStyle = this.style.getPropertyValue(`--${name}`);
    return this.pen;
  }

  /** @param {string} colour @param {number[][]} lines Each x, y, x, y. @param {number[]} dashes */
  stroke(colour, lines, width = 1, dashes = []) {
    const pen = this.use(colour);
    pen.lineWidth = width;
    pen.setLineDash(dashes);
    for (const [x0, y0, x1, y1] of lines) {
      pen.beginPath();
      pen.moveTo(x0, y0);
      pen.lineTo(x1, y1);
      pen.stroke();
    }
    pen.setLineDash([]);
    pen.lineWidth = 1;
  }

  /** @param {string} colour @param {Box} box */
  fill(colour, box) {
    this.use(colour).fillRect(box.left, box.top, box.right - box.left, box.height);
  }

  /**
   * Cut to `room`, and left out if it would cover another label.
   * @param {string} colour @param {string} text @param {number} x @param {number} y
   */
  label(colour, text, x, y, room = 260, hasHalo = false) {
    const most = Math.min(room, this.timeline.width - x - 2);
    const isFree = (/** @type {number} */ right) => !this.labels.some(
      (box) => x < box.right + 6 && right > box.left - 6 && Math.abs(box.top - y) < box.height);
    if (most < 8 || x < 0 || !isFree(x + 8)) return;
    const whole = this.pen.measureText(text).width;
    const fitting = Math.floor(text.length * most / whole) - 2;
    if (whole > most && fitting < 5) return;
    const shown = whole <= most ? text : `${text.slice(0, fitting)}…`;
    if (!isFree(x + Math.min(whole, most))) return;
    this.labels.push({left: x, right: x + Math.min(whole, most), top: y, height: 12});
    if (hasHalo) {
      Object.assign(this.use('paper'), {lineWidth: 3, lineJoin: 'round'}).strokeText(shown, x, y);
      this.pen.lineWidth = 1;
    }
    this.use(colour).fillText(shown, x, y);
  }

  /** @param {string} colour @param {number} x @param {number[]} dashes */
  upright(colour, x, width = 1, dashes = []) {
    const sharp = Math.round(x) + 0.5;
    this.stroke(colour, [[sharp, 0, sharp, this.height]], width, dashes);
  }

  /** Round times in the window, about 110 pixels apart. */
  ticks() {
    const wanted = (this.place.to - this.place.from) * 110 / this.timeline.width;
    const unit = 10 ** Math.floor(Math.log10(Math.max(wanted, 1)));
    const step = unit * ([1, 2, 5].find((times) => times * unit >= wanted) || 10);
    const ticks = [];
    const first = Math.max(Math.ceil(this.place.from / step), 0) * step;
    for (let at = first; at <= this.place.to; at += step) ticks.push(at);
    return ticks;
  }

  // ---- the three canvases

  overview() {
    const {run, place} = this;
    const scale = (this.timeline.width - 2) / (run.to - run.from);
    const x = (/** @type {number} */ at) => (at - run.from) * scale;
    const box = (/** @type {number} */ from, /** @type {number} */ to, top = 0, height = 24) =>
      ({left: x(from), right: Math.max(x(to), x(from) + 2), top, height});
    this.fill('shade', box(run.from, run.to));
    this.fill('accent-wash', box(place.from, place.to));
    const counts = new Uint32Array(Math.ceil(this.timeline.width / 2) + 1);
    for (const event of place.listed) ++counts[Math.floor(x(event.at) / 2)];
    const most = Math.max(...counts, 1);
    const pen = this.use('message');
    counts.forEach((count, i) => pen.fillRect(2 * i, 23, 1.5, -16 * Math.sqrt(count / most)));
    for (const fault of run.faults) this.fill('fault', box(fault.first.at, fault.to, 2, 3));
    const violatedAt = run.head.violated_at_us;
    if (violatedAt !== null) this.upright('bad', x(violatedAt), 2);
    const seen = box(Math.max(place.from, run.from), Math.min(place.to, run.to));
    this.use('accent').strokeRect(seen.left + 0.5, 0.5, seen.right - seen.left, 23);
  }

  ruler() {
    const {timeline, run} = this;
    const unit = run.head.has_clock ? ' ms' : '';
    const x = timeline.x(this.place.cursor);
    if (x >= 0 && x <= timeline.width) {
      const text = timeText(run, this.place.cursor) + unit;
      const width = this.pen.measureText(text).width + 12;
      const left = Math.min(Math.max(x - width / 2, 0), timeline.width - width);
      this.fill('accent', {left, right: left + width, top: 4, height: 17});
      this.stroke('accent', [[x, 20, x, 24]], 2);
      this.label('paper', text, left + 6, 13);
    }
    for (const at of this.ticks()) {
      this.stroke('faint', [[timeline.x(at), 19, timeline.x(at), 24]]);
      this.label('faint', timeText(run, at).replace(/\.000$/, '') + unit, timeline.x(at) + 3, 13);
    }
  }

  lanes() {
    const {timeline, run} = this;
    for (const row of [timeline.chance, timeline.faults, timeline.lanes[run.head.nodes]]) {
      if (row) this.stroke('line', [[0, row.top + 0.5, timeline.width, row.top + 0.5]]);
    }
    for (const at of this.ticks()) this.upright('shade', timeline.x(at));
    const faults = run.faults.filter((span) => timeline.isInSight(span));
    for (const span of faults) this.shade(span);
    for (const span of run.roles) if (timeline.isInSight(span)) this.role(span);
    this.stroke('line', timeline.lanes.map((row) => [0, row.middle, timeline.width, row.middle]));
    if (run.head.why) this.chance(run.head.why);
    for (const span of faults) {
      this.fault(span, faults.find(
        (next) => next.level === span.level && next.first.at > span.first.at));
    }
    const messages = timeline.messages();
    const events = timeline.inSight(this.place.listed);
    this.messages('message', messages, 1);
    this.requests();
    this.marks(events);
    this.selection();
    this.captions(events, messages);
  }

  // ---- the parts of the lanes

  /** @param {Span} fault */
  shade(fault) {
    const box = this.timeline.boxOf(fault);
    this.timeline.lanes.slice(0, this.run.head.nodes).forEach(({top, height}, lane) => {
      if (affects(fault.first, lane)) this.fill('fault-veil', {...box, top, height});
    });
  }

  /**
   * A leader's band is narrow, so that the shade of a fault shows beside it.
   * @param {Span} span
   */
  role(span) {
    const {timeline} = this;
    const row = timeline.lanes[span.first.lane];
    const left = Math.max(timeline.x(span.first.at), 0);
    const right = Math.min(Math.max(timeline.x(span.to), left + 2), timeline.width);
    const isDown = span.first.type === 'down';
    const box = {left, right, top: row.top + 3, height: isDown ? row.height - 6 : 15};
    this.fill(isDown ? 'shade' : 'good-wash', box);
    const hatches = [];
    for (let x = left; isDown && x + 8 <= right; x += 8) {
      hatches.push([x, box.top + box.height, x + 8, box.top]);
    }
    this.stroke('line', hatches);
    const words = isDown ? 'down' : span.first.words;
    this.label(isDown ? 'faint' : 'good', words, left + 4, box.top + 8, right - left - 4);
  }

  /** @param {Why} why */
  chance(why) {
    const {timeline} = this;
    const bottom = timeline.chance.top + timeline.chance.height - 3;
    const points = why.chances.map((chance) => ({
      chance,
      x: timeline.x(Math.max(chance.at_us, 0)),
      y: bottom - (timeline.chance.height - 9) * chance.failed / why.runs,
    }));
    if (points.length === 0) return;
    points.push({...points[points.length - 1], x: timeline.x(this.run.to)});
    const curve = new Path2D();
    points.forEach((point, i) => {
      if (point.chance.sudden) curve.lineTo(point.x, points[i - 1].y);
      curve.lineTo(point.x, point.y);
    });
    const area = new Path2D(curve);
    area.lineTo(points[points.length - 1].x, bottom);
    area.lineTo(points[0].x, bottom);
    this.use('bad-wash').fill(area);
    this.use('bad').stroke(curve);
    const told = points.slice(0, -1).filter((point, i) => i === 0 || point.chance.rises);
    told.sort((one, other) => Number(other.chance.sudden) - Number(one.chance.sudden));
    const before = points.filter((point) => point.x < 0).pop();
    for (const {chance, x, y} of before ? [...told, {...before, x: 0}] : told) {
      const text = `${Math.round(100 * chance.failed / why.runs)} %`;
      this.label('bad', text, x + 4, y > timeline.chance.middle ? y - 8 : y + 9);
    }
  }

  /** @param {Span} span @param {Span | undefined} next On its level. */
  fault(span, next) {
    const {timeline} = this;
    const box = timeline.boxOf(span);
    this.fill('fault-wash', box);
    this.fill('fault', {...box, right: box.left + 2});
    const x = Math.max(box.left, 0) + 6;
    const room = next ? timeline.x(next.first.at) - x - 2 : Infinity;
    this.label('fault', span.first.words, x, box.top + box.height / 2, room);
  }

  /** @param {string} colour @param {RunEvent[]} sends @param {number} width */
  messages(colour, sends, width) {
    const hasHeads = sends.length < 600;
    const pixelsPerLine = sends.length < 4000 ? 1 : 4;
    const drawn = new Set();
    const whole = [];
    const broken = [];
    for (const send of sends) {
      const line = this.timeline.lineOf(send);
      const [x0, y0, x1, y1] = line;
      const pixel = (Math.round(x0 / pixelsPerLine) * 128 + send.lane) * 128 + send.peer;
      if (drawn.has(pixel) && !hasHeads) continue;
      drawn.add(pixel);
      const isLost = send.effects.length > 0 && send.effects[0].type === 'loss';
      if (isLost || send.isDamaged) broken.push(line);
      else whole.push(line);
      if (isLost) broken.push([x1 - 3, y1 - 3, x1 + 3, y1 + 3], [x1 - 3, y1 + 3, x1 + 3, y1 - 3]);
      if (isLost || !hasHeads) continue;
      for (const turn of [-0.4, 0.4]) {
        const angle = Math.atan2(y0 - y1, x0 - x1) + turn;
        whole.push([x1, y1, x1 + 8 * Math.cos(angle), y1 + 8 * Math.sin(angle)]);
      }
    }
    this.pen.globalAlpha = sends.length < 150 ? 1 : 0.45;
    this.stroke(colour, whole, width);
    this.pen.globalAlpha = 1;
    this.stroke('bad', broken, width, [9, 2]);
  }

  /** An answered request is a full bar, a refused one is crossed out, an unknown one is dashed. */
  requests() {
    const story = new Set(this.run.head.story);
    const selected = this.place.path.length > 0 ? this.place.path[0].request : 0;
    /** @type {Map<number, number>} */
    const drawnUpTo = new Map();
    for (const span of this.run.requests.values()) {
      if (!this.timeline.isInSight(span)) continue;
      const box = this.timeline.boxOf(span);
      const isTold = span.last !== undefined && story.has(span.last.number);
      const isSelected = span.first.request === selected;
      if (!isTold && !isSelected && box.right < (drawnUpTo.get(box.top) || -9) + 1) continue;
      drawnUpTo.set(box.top, box.right);
      const outcome = span.last ? span.last.outcome : 'unknown';
      const colour = isSelected ? 'accent' : outcome === 'ok' ? 'message' : 'fault';
      this.fill(outcome !== 'ok' ? 'paper' : isSelected ? 'accent-wash' : 'line', box);
      this.pen.setLineDash(outcome === 'unknown' ? [3, 2] : []);
      this.use(colour).strokeRect(box.left, box.top, box.right - box.left, box.height);
      this.pen.setLineDash([]);
      const bottom = box.top + box.height;
      const slash = [box.right - 3, bottom, box.right + 3, box.top];
      if (outcome === 'refused') this.stroke(colour, [slash]);
      const left = Math.max(box.left, 0) + 4;
      const room = isTold || isSelected ? Math.max(box.right - left, 260) : box.right - left;
      const event = span.last || span.first;
      const words = event.label || event.words;
      const x = room > box.right - left && box.right - left < 90 ? box.right + 5 : left;
      if (box.height >= 11) this.label('ink', words, x, box.top + box.height / 2, room, x !== left);
    }
  }

  /**
   * A dot for what a node does, a square for its disk.
   * @param {RunEvent[]} events
   */
  marks(events) {
    const {timeline} = this;
    const drawnUpTo = timeline.lanes.map(() => -9);
    const pen = this.use(this.place.search ? 'accent' : 'ink');
    for (const event of events) {
      const x = timeline.x(event.at);
      const isOfNode = event.lane >= 0 && event.lane < this.run.head.nodes;
      if (!(isOfNode || (this.place.search && event.lane >= 0))) continue;
      if (x < drawnUpTo[event.lane] + 3) continue;
      drawnUpTo[event.lane] = x;
      const y = timeline.y(event);
      if (event.type === 'store' || event.type === 'sync') {
        pen.fillRect(x - 2.5, y - 2.5, 5, 5);
      } else {
        pen.beginPath();
        pen.arc(x, y, 2.2, 0, 2 * Math.PI);
        pen.fill();
      }
    }
  }

  selection() {
    const {timeline, place} = this;
    const events = [...place.path];
    const selected = place.selected;
    const step = selected ? selected.step : -1;
    for (let event = selected; event && event.step === step; event = event.cause) {
      events.push(event, ...(event.type === 'receive' && event.cause ? [event.cause] : []));
    }
    this.messages('accent', events.filter((event) => event.type === 'send'), 2);
    const violatedAt = this.run.head.violated_at_us;
    if (violatedAt !== null) this.upright('bad', timeline.x(violatedAt), 3, [5, 4]);
    this.upright('accent', timeline.x(place.cursor));
    if (!selected) return;
    const pen = Object.assign(this.use('accent'), {lineWidth: 2});
    pen.beginPath();
    pen.arc(timeline.x(selected.at), timeline.y(selected), 6, 0, 2 * Math.PI);
    pen.stroke();
  }

  /**
   * The story's words get their room first.
   * @param {RunEvent[]} events @param {RunEvent[]} sends
   */
  captions(events, sends) {
    const {timeline} = this;
    const story = new Set(this.run.head.story);
    const isSparse = events.length < timeline.width / 5;
    const spoken = events.filter((event) => ['note', 'state', 'store'].includes(event.type));
    for (const isStory of isSparse ? [true, false] : [true]) {
      for (const event of spoken.filter((one) => story.has(one.number) === isStory)) {
        const [x, y] = [timeline.x(event.at) + 3, timeline.y(event) + 10];
        this.label(isStory ? 'ink' : 'faint', event.words, x, y, 220, true);
      }
    }
    for (const send of isSparse ? sends : []) {
      const [x0, y0, x1, y1] = timeline.lineOf(send);
      if (x1 - x0 < 8) continue;
      const share = Math.min(26 / Math.abs(y1 - y0), 1);
      const [x, y] = [x0 + (x1 - x0) * share + 4, y0 + (y1 - y0) * share];
      this.label('faint', send.label, x, y, 150, true);
    }
  }
}
