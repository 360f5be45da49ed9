import { useCallback, useEffect, useRef, useState } from 'react';

import { describe } from './arguments.js';
import { Dispatcher } from './dispatcher.js';
import type { State, Terms } from './dispatcher.js';

/** An asynchronous function as a component sees it. */
export interface Action<Args extends readonly unknown[], Result> {
  readonly status: 'idle' | 'running' | 'success' | 'error';
  /** The result of the last success; it stays while the next call runs. */
  readonly data: Result | undefined;
  /** The error of the last failure, until a success. */
  readonly error: unknown;
  /**
   * Starts a call. One that runs is ended by its signal, and its promise rejects. If that one has signed an intent, the new call continues
   * it by making an equal wish, whose result is then `resumed`. With other arguments, that holds only until a second after the node's answer.
   * Otherwise the old promise reports the intent, in its result or in an error other than the abort.
   */
  readonly dispatch: (...args: Args) => Promise<Result>;
  /** Ends what runs and forgets results. The outcome of an intent that is signed already is still shown. */
  readonly reset: () => void;
}

const idle = { status: 'idle', data: undefined, error: undefined } as const;

/** Makes an asynchronous function an action. The latest function is called; `dispatch` and `reset` are stable. */
export function useAction<Args extends readonly unknown[], Result>(run: (signal: AbortSignal, ...args: Args) => Promise<Result>): Action<Args, Result> {
  return useDispatcher(run);
}

/** Implements {@link useAction}. A function that only makes one payment also passes `termsOf`. */
export function useDispatcher<Args extends readonly unknown[], Result>(
  run: (signal: AbortSignal, ...args: Args) => Promise<Result>,
  termsOf?: (...args: Args) => Terms,
): Action<Args, Result> {
  const [state, setState] = useState<State<Result>>(idle);
  const [dispatcher] = useState(() => new Dispatcher<Result>(setState));
  const latest = useRef({ run, termsOf });
  useEffect(() => {
    latest.current = { run, termsOf };
  });
  // A component that is gone waits for nothing.
  useEffect(() => () => dispatcher.abort(), [dispatcher]);

  const dispatch = useCallback(
    (...args: Args) => dispatcher.dispatch((signal) => latest.current.run(signal, ...args), describe(args), latest.current.termsOf?.(...args)),
    [dispatcher],
  );
  const reset = useCallback(() => {
    dispatcher.abort();
    setState(idle);
  }, [dispatcher]);
  return { ...state, dispatch, reset };
}
