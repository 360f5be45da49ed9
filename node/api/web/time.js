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

/**
 * Returns a date and a time of day.
 * @param {bigint | number} time is in unix seconds.
 */
export const dateOf = (time) =>
  new Date(Number(time) * 1000).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });

/**
 * Returns a duration exactly, such as "7 days" or "90 min".
 * @param {number} seconds
 */
function describeDuration(seconds) {
  if (seconds % day === 0) return seconds === day ? "1 day" : `${seconds / day} days`;
  if (seconds % hour === 0) return `${seconds / hour} h`;
  return seconds % minute === 0 ? `${seconds / minute} min` : `${seconds} s`;
}

/**
 * Returns the options for how long an offer or a session lasts.
 * @param {number} longest is the network's limit, in seconds.
 * @param {number} days is the choice, which is the default of the clients.
 */
export function lifetimeOptions(longest, days = 1) {
  const usual = [hour, 6 * hour, day, 3 * day, 7 * day, 14 * day, 30 * day, 90 * day];
  return [...usual.filter((seconds) => seconds < longest), longest].map((seconds) => {
    const isChosen = seconds === Math.min(days * day, longest);
    return new Option(describeDuration(seconds), `${seconds}`, isChosen, isChosen);
  });
}
