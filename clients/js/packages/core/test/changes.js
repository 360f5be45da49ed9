// Edits a proof's JSON as a person with a text editor would.

/** Matches the paths of the fields that are copies for readers. */
export const copyPath = /^(height|slice|time|outcome_root|header\..*|.*\.members\[.*)$/;

/**
 * Replaces each string and number in turn, and yields its path while it is changed. It skips `size`, because another
 * size can lead to the same root.
 * @param {any} holder
 * @returns {Generator<string>}
 */
export function* changes(holder, path = '') {
  for (const [key, value] of Object.entries(holder)) {
    const place = Array.isArray(holder) ? `${path}[${key}]` : `${path && `${path}.`}${key}`;
    if (typeof value === 'object') {
      yield* changes(value, place);
    } else if (place !== 'size') {
      holder[key] = typeof value === 'number' ? value + 1 : value.slice(0, -1) + (value.endsWith('2') ? '3' : '2');
      yield place;
      holder[key] = value;
    }
  }
}
