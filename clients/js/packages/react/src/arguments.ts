// Tells a repeated click from the next purchase, although both may make an equal payment.

/** Returns a text that is equal for equal arguments. It leaves out events, functions and other instances, which differ with each click. */
export function describe(args: readonly unknown[]): string {
  try {
    return describeValue(args, new Set());
  } catch {
    return ''; // A getter has thrown, or the value is nested too deeply.
  }
}

function describeValue(value: unknown, seen: Set<unknown>): string {
  if (Object(value) !== value) {
    return JSON.stringify([typeof value, String(value)]);
  }

  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = Array.isArray(value) || (Object.getPrototypeOf(prototype ?? Object.prototype) === null && !('nativeEvent' in (value as object)));
  if (!isPlain || seen.has(value)) {
    return '';
  }

  seen.add(value);
  const members = Object.entries(value as object).sort(([a], [b]) => (a < b ? -1 : 1));
  return `{${members.map(([name, member]) => `${name}:${describeValue(member, seen)}`).join()}}`;
}
