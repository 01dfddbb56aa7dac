// Starts the page, and turns clicks, drags and keys into changes of the place.
'use strict';

/**
 * Calls `moved` while the pointer is dragged, and `clicked` if it is let go where it was pressed.
 * `pressed` makes both. All get pixels within the canvas.
 * @param {HTMLElement} canvas
 * @param {(x: number, y: number) => {moved: (x: number) => void, clicked: () => void}} pressed
 */
function onDrag(canvas, pressed) {
  const leastDrag = 4;
  canvas.addEventListener('pointerdown', (down) => {
    if (down.button !== 0) return;
    const drag = pressed(down.offsetX, down.offsetY);
    let hasMoved = false;
    canvas.setPointerCapture(down.pointerId);
    canvas.onpointermove = (move) => {
      hasMoved = hasMoved || Math.abs(move.offsetX - down.offsetX) >= leastDrag;
      if (hasMoved) drag.moved(move.offsetX);
    };
    canvas.onpointerup = canvas.onpointercancel = (end) => {
      canvas.onpointermove = canvas.onpointerup = canvas.onpointercancel = null;
      if (!hasMoved && end.type === 'pointerup') drag.clicked();
    };
  });
}

/** @param {Timeline} timeline */
function listenToPointer(timeline) {
  const place = timeline.place;
  const run = place.run;
  const moveCursor = (/** @type {number} */ x) => place.moveCursor(timeline.timeAt(x));
  const inRun = (/** @type {number} */ x) => run.from + x / timeline.width * (run.to - run.from);
  onDrag(byId('overview'), (start) => ({
    moved: (x) => place.show(inRun(Math.min(start, x)), inRun(Math.max(start, x))),
    clicked: () => place.pan(inRun(start) - (place.from + place.to) / 2),
  }));
  onDrag(byId('ruler'), (start) => ({moved: moveCursor, clicked: () => moveCursor(start)}));
  onDrag(byId('lanes'), (start, y) => {
    const held = timeline.timeAt(start);
    const holdsCursor = Math.abs(timeline.x(place.cursor) - start) < 5;
    return {
      moved: holdsCursor ? moveCursor : (x) => place.pan(held - timeline.timeAt(x)),
      clicked: () => {
        const event = timeline.eventAt(start, y);
        if (event) place.reveal(event);
        else moveCursor(start);
      },
    };
  });
  byId('lanes').addEventListener('wheel', (wheel) => {
    wheel.preventDefault();
    const pixels = wheel.deltaMode === WheelEvent.DOM_DELTA_PIXEL ? 1 : 30;
    place.pan(timeline.timeAt(wheel.deltaX * pixels) - place.from);
    place.zoom(Math.exp(wheel.deltaY * pixels / 300), timeline.timeAt(wheel.offsetX));
  }, {passive: false});
}

/** @param {Place} place */
function listenToControls(place) {
  const showAll = () => place.show(-Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
  const search = /** @type {HTMLInputElement} */ (byId('search'));
  byId('zoom-in').onclick = () => place.zoom(0.5);
  byId('zoom-out').onclick = () => place.zoom(2);
  byId('whole').onclick = showAll;
  byId('to-focus').onclick = () => place.open();
  search.oninput = () => place.find(search.value);
  for (const box of byId('kinds').querySelectorAll('input')) {
    box.onchange = () => place.toggle(box.value);
  }
  document.addEventListener('click', (click) => {
    const target =
      /** @type {Element} */ (click.target).closest('[data-event], [data-lane], [data-view]');
    if (!(target instanceof HTMLElement || target instanceof SVGElement)) return;
    const {event, lane, view = 'timeline'} = target.dataset;
    if (view !== place.view) history.pushState(null, '');  // so that Back returns to this view
    place.turnTo(view);
    if (lane) place.toggle(lane);
    if (event) place.reveal(place.run.event(Number(event)));
  });

  /** @type {(direction: 1 | -1) => (key: KeyboardEvent) => void} */
  const move = (direction) => (key) =>
    key.shiftKey ? place.pan(direction * (place.to - place.from) / 4) : place.step(direction);
  // The focus leaves the search box, which would take the next key for a part of its text.
  const goToMatch = (/** @type {KeyboardEvent} */ key) => {
    if (place.view === 'timeline') place.step(key.shiftKey ? -1 : 1);
    byId(place.view === 'logs' ? 'logs' : 'list').focus({preventScroll: true});
  };
  /** @type {Record<string, (key: KeyboardEvent) => void>} */
  const keys = {
    'ArrowLeft': move(-1),
    'ArrowRight': move(1),
    '+': () => place.zoom(0.5),
    '=': () => place.zoom(0.5),
    '-': () => place.zoom(2),
    '0': showAll,
    'v': () => place.open(),
    'c': () => place.select(place.selected && toldCause(place.selected)),
    '/': () => {
      search.focus();
      search.select();
    },
  };
  /** @type {Map<EventTarget | null, typeof keys>} */
  const keysWithin = new Map();
  keysWithin.set(search, {Enter: goToMatch, Escape: () => search.blur()});
  keysWithin.set(byId('list'),
    {...keys, ArrowUp: move(-1), ArrowDown: move(1), Enter: goToMatch});
  document.addEventListener('keydown', (key) => {
    const act = (keysWithin.get(key.target) || keys)[key.key];
    const applies = place.view === 'timeline' ||
      (place.view === 'logs' && (key.key === '/' || key.target === search));
    if (!act || !applies || key.ctrlKey || key.metaKey || key.altKey) return;
    key.preventDefault();
    act(key);
  });
}

function start() {
  const addressDelayMs = 150;  // browsers limit how often the address may change
  let frame = 0;
  let addressTimer = 0;
  const keepAddress = () => history.replaceState(null, '', `#${place.toAddress()}`);
  const drawTimeline = () => {
    timeline.width = byId('lanes').clientWidth;
    for (const id of /** @type {const} */ (['overview', 'ruler', 'lanes'])) {
      new Painter(timeline, /** @type {HTMLCanvasElement} */ (byId(id)))[id]();
    }
    panels.update();
  };
  const draw = () => {
    frame = 0;
    showView(place.view);
    if (place.view === 'timeline') drawTimeline();
    else panels.forget();
    if (place.view === 'logs') logs.update();
    else logs.forget();
    clearTimeout(addressTimer);
    addressTimer = setTimeout(keepAddress, addressDelayMs);
  };
  const changed = () => {
    frame = frame || requestAnimationFrame(draw);
  };
  const place = new Place(loadRun(byId('data').textContent || ''), changed);
  const timeline = new Timeline(place);
  const panels = new Panels(timeline);
  const logs = new Logs(place);
  prepareViews(place);
  listenToPointer(timeline);
  listenToControls(place);
  addEventListener('hashchange', () => place.fromAddress(location.hash.slice(1)));
  addEventListener('resize', () => {
    changed();
    panels.fillList();
  });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', changed);
  place.fromAddress(location.hash.slice(1));
}

start();
