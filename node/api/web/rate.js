// The rate of intents, from the heights of /api/activity.

/**
 * Returns the intents per second between the times of some heights, and over all of them. It returns nothing if they
 * span no time. Times are whole seconds, so several heights can share one.
 * @param {{ time: number, intents: number }[]} heights are the oldest first.
 */
export function ratesOf(heights) {
  /** @type {Map<number, number>} */
  const byTime = new Map();
  for (const { time, intents } of heights) byTime.set(time, (byTime.get(time) ?? 0) + intents);

  // The first second only marks the start. The last is not over yet, which matters if a second has several heights.
  const seconds = [...byTime].sort(([a], [b]) => a - b);
  if (seconds.length > 2 && seconds.length < heights.length) seconds.pop();
  if (seconds.length < 2) return undefined;

  const [[start], ...counted] = seconds;
  const [until] = counted[counted.length - 1];
  return {
    series: counted.map(([time, intents], i) => intents / (time - seconds[i][0])),
    mean: counted.reduce((sum, [, intents]) => sum + intents, 0) / (until - start),
    until,
  };
}
