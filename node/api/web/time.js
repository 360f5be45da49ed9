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

/** The parts of a date. The pages are in English, so only the time zone is the reader's. */
const dateParts = new Intl.DateTimeFormat("en-US", {
  year: "numeric", month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short",
});

/**
 * @param {bigint | number} time is in unix seconds.
 * @returns {Record<string, string>}
 */
const partsOf = (time) =>
  Object.fromEntries(dateParts.formatToParts(Number(time) * 1000).map(({ type, value }) => [type, value]));

/**
 * Returns a day, such as "9 Feb 2027".
 * @param {bigint | number} time is in unix seconds.
 */
export function dayOf(time) {
  const parts = partsOf(time);
  return `${parts.day} ${parts.month} ${parts.year}`;
}

/**
 * Returns a day and a time, such as "9 Feb 2027, 15:04 UTC".
 * @param {bigint | number} time is in unix seconds.
 */
export function dateOf(time) {
  const parts = partsOf(time);
  return `${dayOf(time)}, ${parts.hour}:${parts.minute} ${parts.timeZoneName}`;
}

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
