import { useCallback, useEffect, useRef, useState } from 'react';

/** An asynchronous function as a component sees it. */
export interface Action<Args extends readonly unknown[], Result> {
  readonly status: 'idle' | 'running' | 'success' | 'error';
  /** The result of the last success; it stays while the next call runs. */
  readonly data: Result | undefined;
  /** The error of the last failure, until a success. */
  readonly error: unknown;
  /** Starts a call, and aborts the signal of one that runs. That one may have paid, which a call with the same reference finds out. */
  readonly dispatch: (...args: Args) => Promise<Result>;
  /** Aborts what runs, and forgets results. */
  readonly reset: () => void;
}

type State<Result> = Pick<Action<never, Result>, 'status' | 'data' | 'error'>;

/** The latest call of an action. */
interface Call {
  readonly stop: AbortController;
  readonly reference: string | undefined;
}

const idle = { status: 'idle', data: undefined, error: undefined } as const;

/** Makes an asynchronous function an action. The latest function is called; `dispatch` and `reset` are stable. */
export function useAction<Args extends readonly unknown[], Result>(run: (signal: AbortSignal, ...args: Args) => Promise<Result>): Action<Args, Result> {
  return useNamedAction(run, () => undefined);
}

/** Implements {@link useAction}. Calls with one reference share a signal, so a double click does not ask the wallet again. */
export function useNamedAction<Args extends readonly unknown[], Result>(
  run: (signal: AbortSignal, ...args: Args) => Promise<Result>,
  referenceOf: (...args: Args) => string | undefined,
): Action<Args, Result> {
  const [state, setState] = useState<State<Result>>(idle);
  const call = useRef<Call | undefined>(undefined);
  const latest = useRef({ run, referenceOf });
  useEffect(() => {
    latest.current = { run, referenceOf };
  });

  const abort = useCallback(() => {
    call.current?.stop.abort();
    call.current = undefined;
  }, []);
  // A component that is gone waits for nothing.
  useEffect(() => abort, [abort]);

  const dispatch = useCallback(async (...args: Args) => {
    const reference = latest.current.referenceOf(...args);
    if (reference === undefined || reference !== call.current?.reference) {
      abort();
    }

    const own = { stop: call.current?.stop ?? new AbortController(), reference };
    const show = (change: (state: State<Result>) => State<Result>): void => {
      if (call.current === own) {
        setState(change);
      }
    };
    call.current = own;
    show((last) => ({ ...last, status: 'running' }));

    try {
      const data = await latest.current.run(own.stop.signal, ...args);
      show(() => ({ status: 'success', data, error: undefined }));
      return data;
    } catch (error) {
      show((last) => ({ ...last, status: 'error', error }));
      throw error;
    }
  }, [abort]);

  const reset = useCallback(() => {
    abort();
    setState(idle);
  }, [abort]);
  return { ...state, dispatch, reset };
}
