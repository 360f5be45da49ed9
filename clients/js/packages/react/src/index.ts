export { ParadoxProvider, useParadoxClient } from './context.js';
export { useAction } from './action.js';
export type { Action } from './action.js';
export { useIntent, usePay, useWallet } from './hooks.js';
export type { Live } from './hooks.js';
