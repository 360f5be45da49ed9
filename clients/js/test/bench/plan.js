// The subscriptions of .ci/bench-backends.mjs. Python's subscriptions_bench_driver.py has the same.
export const secret = 'x'.repeat(32);
export const plan = { id: 'news', mint: 'TUSD', amount: '0.01', per: 'hour' };
export const referencesOf = (/** @type {string} */ count) => Array.from({ length: Number(count) }, (_, k) => `customer ${k}`);
