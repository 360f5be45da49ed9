// Keeps the page's figures up to date, and says so beside each one that is not.
import { isParadoxError } from '@phantom-paradox/core';

import { show } from './dom.js';

// A request can hang until its timeout, so its figures count as old well before that.
const slowMs = 5000;

/**
 * Why each source is not live.
 * @type {Map<string, string>}
 */
const failures = new Map();

/**
 * Updates the notes of class `stale`, each of which lists its sources in `data-sources`.
 * @param {string} source
 * @param {string} failure is empty if the source has answered
 */
function note(source, failure) {
  failures.set(source, failure);

  for (const { id, dataset } of document.querySelectorAll('p')) {
    if (!dataset.sources) continue;

    const reasons = dataset.sources.split(' ').map((name) => failures.get(name));
    const reason = reasons.find(Boolean);
    show(id, reason ? `Not live. ${reason}` : '');
  }
}

/**
 * Returns why a read has failed. The page's own errors are sentences already.
 * @param {Error} error
 */
function reasonFor(error) {
  const isOwn = error.name === 'Error' && !isParadoxError(error) && error.message;
  return isOwn ? error.message : 'The network does not answer.';
}

/**
 * Calls `refresh` for as long as the page is open.
 * @param {string} source
 * @param {() => Promise<void>} refresh
 * @param {number} pauseMs
 * @param {number} [retryMs] the pause after a failure
 */
export async function follow(source, refresh, pauseMs, retryMs = pauseMs) {
  const slow = setTimeout(note, slowMs, source, 'Waiting for an answer…');
  const failure = await refresh().then(() => '', reasonFor);
  clearTimeout(slow);

  note(source, failure);
  setTimeout(follow, failure ? retryMs : pauseMs, source, refresh, pauseMs, retryMs);
}
