// Draws a cycle of transactions: a box for each, an arrow with its reason to the next one, and a
// line from the last arrow back to the first box. The lines are borders; page.css has them.
/* exported cycleFigure */
'use strict';

/**
 * A box leads to its request, if that is among the page's events.
 * @param {Run} run @param {CycleStep} step
 */
function transactionBox(run, step) {
  const request = run.requests.get(step.operation + 1);
  const box = element(request ? 'button' : 'div', 'transaction', element('strong', '', step.name),
    ' ', element('small', '', step.origin), element('span', 'words', step.words));
  if (request) box.dataset.event = String(request.first.number);
  return box;
}

/** @param {Run} run */
function cycleFigure(run) {
  return element('ol', '', ...run.head.cycle.map((step) =>
    element('li', '', transactionBox(run, step),
      element('p', 'arrow', element('span', 'edge', step.edge),
        element('span', 'reason', step.reason)))));
}
