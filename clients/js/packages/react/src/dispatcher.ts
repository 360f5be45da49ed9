// Starts the runs of one action, and decides which caller and which state get their outcomes.
import { Run, abortError } from './run.js';

export interface State<Result> {
  readonly status: 'idle' | 'running' | 'success' | 'error';
  readonly data: Result | undefined;
  readonly error: unknown;
}

/** The values that make two payments equal, compared by identity. */
export type Terms = readonly unknown[];

interface Call<Result> {
  readonly run: Run;
  /** Unset once the call can no longer be joined. */
  terms: Terms | undefined;
  resolve: (data: Result) => void;
  reject: (error: unknown) => void;
}

const areEqual = (a: Terms | undefined, b: Terms | undefined): boolean =>
  a !== undefined && a.length === b?.length && a.every((value, k) => Object.is(value, b[k]));

export class Dispatcher<Result> {
  /** The runs whose outcome is not reported yet. */
  private readonly runs = new Set<Run>();
  private latest: Call<Result> | undefined;

  constructor(private readonly update: (change: (state: State<Result>) => State<Result>) => void) {}

  /** Replaces the running call. One with equal terms only changes its caller, so that the wallet is not asked again. */
  dispatch(task: (signal: AbortSignal) => Promise<Result>, args: string, terms?: Terms): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.latest !== undefined && areEqual(this.latest.terms, terms)) {
        this.latest.reject(abortError());
        Object.assign(this.latest, { resolve, reject });
        return;
      }

      this.latest = { run: new Run([...this.runs], args), terms, resolve, reject };
      void this.perform(this.latest, task);
    });
  }

  abort(): void {
    this.runs.forEach((run) => run.abort());
    this.latest = undefined;
  }

  private async perform(call: Call<Result>, task: (signal: AbortSignal) => Promise<Result>): Promise<void> {
    const isReplaced = (): boolean => this.latest !== undefined && this.latest !== call;
    this.runs.add(call.run);
    this.update((state) => ({ ...state, status: 'running' }));

    try {
      const data = await call.run.perform(task, call.terms !== undefined);
      this.update(isReplaced()
        ? (state) => (state.status === 'success' ? state : { ...state, data })
        : () => ({ status: 'success', data, error: undefined }));
      call.resolve(data);
    } catch (error) {
      if (!call.run.isAborted && !isReplaced()) {
        this.update((state) => ({ ...state, status: 'error', error }));
      }
      call.reject(error);
    } finally {
      call.terms = undefined;
      this.runs.delete(call.run);
    }
  }
}
