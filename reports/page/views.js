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
    figure.onscroll = () => heads.setAttribute('transform', `translate(0 ${figure.scrollTop})`);
  }
}

/**
 * Shrinks a diagram that is a little too large, so that all of it is in sight.
 * @param {HTMLElement} figure
 */
function fitDiagram(figure) {
  const leastScale = 0.75;
  const svg = /** @type {SVGSVGElement} */ (figure.firstElementChild);
  const {width, height} = svg.viewBox.baseVal;
  svg.style.height = svg.style.width = '';
  const scale = Math.min((figure.offsetWidth - 1) / width, (figure.offsetHeight - 1) / height);
  if (scale >= 1 || scale < leastScale) return;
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
  byId('logs').hidden = view !== 'logs';
  for (const figure of document.querySelectorAll('figure')) {
    const wasHidden = figure.hidden;
    figure.hidden = figure.id !== `${view}-diagram`;
    if (figure.hidden) continue;
    fitDiagram(figure);
    const wrong = figure.querySelector('.wrong');
    if (wasHidden && view === 'steps' && wrong) wrong.scrollIntoView({block: 'center'});
  }
}
