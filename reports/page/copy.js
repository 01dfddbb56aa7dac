// Gives each command on a page a button that copies it.
/* exported addCopyButton */
'use strict';

/**
 * Copies the selection, since navigator.clipboard is missing on pages from a plain HTTP server. If
 * the browser refuses, the command stays selected for the user to copy.
 * @param {Element} command It has the command as its <code>.
 */
function addCopyButton(command) {
  const button = Object.assign(document.createElement('button'), {textContent: 'Copy'});
  button.title = 'Copy the command';
  button.setAttribute('aria-live', 'polite');
  button.onclick = () => {
    getSelection()?.selectAllChildren(/** @type {Element} */ (command.querySelector('code')));
    button.textContent = document.execCommand('copy') ? 'Copied' : 'Selected';
  };
  button.onblur = () => button.replaceChildren('Copy');
  command.append(button);
}

document.querySelectorAll('.command').forEach(addCopyButton);
