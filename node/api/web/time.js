// Times as people read them. The pages that a node renders use the same phrases.

const [minute, hour, day] = [60, 3600, 86_400];

/**
 * Returns the seconds until a time, which are negative after it.
 * @param {bigint} time is in unix seconds.
 */
export const secondsUntil = (time) => Math.ceil(Number(time) - Date.now() / 1000);

/**
 * Returns a phrase such as "ends in 3 h". It changes at most once a minute, because a changed row loses its focus.
 * @param {bigint} time is in unix seconds.
 */
export function endsIn(time) {
  const left = secondsUntil(time);
  if (left <= 0) return "has ended";
  if (left < minute) return "ends in under a minute";
  if (left < 2 * hour) return `ends in ${Math.floor(left / minute)} min`;
  return left < 2 * day ? `ends in ${Math.round(left / hour)} h` : `ends in ${Math.round(left / day)} days`;
}
