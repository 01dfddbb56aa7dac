// Switches between the sequence diagrams, which come ready drawn, the timeline and the logs.
/* exported prepareViews, showView */
'use strict';

/**
 * Offers only the views that this page has, and keeps the names of the lanes in sight.
 * @param {Place} place
 */
function prepareViews(place) {
  for (const button of byId('views').querySelectorAll('button')) {
    button.hidden = !place.hasView(button.dataset.view || '');
  }
  for (const figure of document.querySelectorAll('figure')) {
    const heads = /** @type {Element} */ (figure.querySelector('.heads'));
    const svg = /** @type {SVGSVGElement} */ (figure.firstElementChild);
    figure.onscroll = () => heads.setAttribute('transform',
      `translate(0 ${figure.scrollTop * svg.viewBox.baseVal.width / (svg.clientWidth || 1)})`);
  }
}

/**
 * Shrinks a diagram as far as it stays legible, so that all of it, or else all its lanes, are in
 * sight. If the panel beside it leaves too little room for that, the panel moves below.
 * @param {HTMLElement} figure
 */
function fitDiagram(figure) {
  const leastScale = 0.75;
  const svg = /** @type {SVGSVGElement} */ (figure.firstElementChild);
  const {width, height} = svg.viewBox.baseVal;
  svg.style.height = svg.style.width = '';
  if (figure.clientWidth - 1 < leastScale * width && !byId('story-panel').hidden) {
    document.body.classList.add('is-stacked');
  }
  const [across, down] = [(figure.offsetWidth - 1) / width, (figure.offsetHeight - 1) / height];
  const scale = Math.min(across, down) >= leastScale ? Math.min(across, down) :
    Math.max((figure.clientWidth - 1) / width, leastScale);
  if (scale >= 1) return;
  svg.style.width = `${width * scale}px`;
  svg.style.height = `${height * scale}px`;
}

/** @param {string} view */
function showView(view) {
  for (const button of byId('views').querySelectorAll('button')) {
    button.setAttribute('aria-pressed', String(button.dataset.view === view));
  }
  const showsDiagram = view === 'story' || view === 'steps';
  const headings = `:scope > :not(${showsDiagram ? '#story' : '#ending'}) h2`;
  const hasPanel = byId('story-panel').querySelector(headings) !== null;
  byId('story-panel').hidden = !hasPanel;
  document.body.classList.toggle('has-panel', hasPanel);
  document.body.classList.toggle('shows-diagram', showsDiagram);
  document.body.classList.toggle('shows-logs', view === 'logs');
  document.body.classList.remove('is-stacked');
  byId('story-rows').hidden = view !== 'story';
  byId('logs').hidden = view !== 'logs';
  for (const figure of document.querySelectorAll('figure')) {
    const wasHidden = figure.hidden;
    figure.hidden = figure.id !== `${view}-diagram`;
    if (figure.hidden) continue;
    fitDiagram(figure);
    const wrong = figure.querySelector('.wrong');
    if (wasHidden && view === 'steps' && wrong) {
      const [at, within] = [wrong, figure].map((one) => one.getBoundingClientRect());
      figure.scrollBy(at.x + at.width / 2 - within.x - within.width / 2,
        at.y - within.y - within.height / 2);
    }
  }
}
