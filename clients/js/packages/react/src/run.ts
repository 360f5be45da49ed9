// One run of an action's function. An abort cannot take back a signature, so the run keeps track of its wishes:
//
// - A wish that is not signed yet ends with the run.
// - A signed wish goes on until a node answers.
// - A later run that makes an equal wish takes that over, and signs nothing. With other arguments, it is the next
//   purchase once a node's answer is a second old.
// - A run counts as aborted only if it is left with no signed wish.
import type { SentIntent } from '@phantom-paradox/client';
import type { Escort } from '@phantom-paradox/client/internal';

/** The error of an action that was ended after it had sent intents. They can settle. */
export class InterruptedError extends Error {
  override readonly name = 'InterruptedError';

  constructor(readonly sent: readonly SentIntent[], options?: { readonly cause?: unknown }) {
    super(`the action was ended after it had sent ${sent.map(({ id }) => id).join(', ')}, which can settle`, options);
  }
}

/** Returns the error of an abort. React Native has no DOMException, and its signals have no reason. */
export function abortError(): Error {
  const stop = new AbortController();
  stop.abort();
  return (stop.signal.reason as Error | undefined) ?? Object.assign(new Error('the call was aborted'), { name: 'AbortError' });
}

function stopIfAborted(signal: AbortSignal): void {
  if (signal.aborted) {
    throw signal.reason ?? abortError();
  }
}

// How long after a node's answer a call with other arguments can still be a double click, in milliseconds.
const doubleClick = 1_000;

interface Submission {
  readonly key: string;
  readonly sent: Promise<SentIntent>;
  readonly isSigned: () => boolean;
  /** The run that reports it. */
  owner: Run;
  /** When a node first answered, also for an earlier run. */
  answeredAt: number | undefined;
}

export class Run {
  /** Set once the run has ended by its signal, with nothing to report. */
  isAborted = false;
  private readonly stop = new AbortController();
  private readonly submissions: Submission[] = [];
  /** The wishes of the runs that this one has replaced. */
  private readonly inherited: Submission[];
  private successor: Run | undefined;
  private diverge!: (after?: Promise<void>) => void;
  /** Resolves once the run no longer repeats the wishes of earlier ones. */
  private readonly diverged = new Promise<void>((resolve) => { this.diverge = resolve; });

  /** `args` describes the arguments of the call. */
  constructor(replaced: readonly Run[], private readonly args: string) {
    const isRecent = ({ answeredAt = Infinity }: Submission): boolean => answeredAt > Date.now() - doubleClick;
    this.inherited = replaced.flatMap((run) => run.own().filter((s) => run.args === args || isRecent(s)));
    for (const run of replaced) {
      run.successor ??= this;
      run.abort();
    }
  }

  abort(): void {
    this.stop.abort();
  }

  /** Calls the function. With `pays`, its result is a payment even if a wrapper of the client has hidden the wish. */
  async perform<Result>(task: (signal: AbortSignal) => Promise<Result>, pays: boolean): Promise<Result> {
    const signal = Object.assign(this.stop.signal, { [Symbol.for('phantom-paradox.escort')]: this.escort });
    const result = (async () => task(signal))();
    const [{ status }] = await Promise.allSettled([result]);
    this.diverge(this.successor?.diverged);
    if (!signal.aborted || (pays && status === 'fulfilled' && this.submissions.length === 0)) {
      return result;
    }

    const signed = await this.leftSigned();
    if (signed.length === 0) {
      this.isAborted = true;
      await result;
      stopIfAborted(signal);
    }

    return result.catch(async (cause: unknown) => {
      const sent = (await Promise.all(signed.map((s) => s.sent.catch(() => [])))).flat();
      if (sent.length === 0) {
        await signed.at(-1)!.sent; // It throws the refusal, or the error that names an uncertain intent.
      }
      throw new InterruptedError(sent, { cause });
    });
  }

  private readonly escort: Escort = async (key, submit) => {
    const { signal } = this.stop;
    stopIfAborted(signal);
    const earlier = this.takeOver(key);

    let isSigned = earlier?.isSigned() ?? false;
    const unlessSigned = new AbortController();
    const abort = (): void => (isSigned ? undefined : unlessSigned.abort(signal.reason));
    const start = (): Promise<SentIntent> => submit(unlessSigned.signal, () => {
      stopIfAborted(unlessSigned.signal);
      isSigned = true;
    });
    signal.addEventListener('abort', abort);

    // The outbox takes an equal wish for another payment until the aborted call has ended.
    const sent = earlier === undefined ? start() : earlier.sent.then((result) => ({ ...result, resumed: true }), isSigned ? undefined : start);
    const submission: Submission = { key, sent, isSigned: () => isSigned, owner: this, answeredAt: earlier?.answeredAt };
    this.submissions.push(submission);
    try {
      const result = await sent;
      isSigned = true; // A repeat can succeed without sending.
      submission.answeredAt ??= Date.now();
      return result;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  };

  private takeOver(key: string): Submission | undefined {
    const earlier = this.inherited.find((s) => s.key === key && s.owner !== this);
    if (earlier !== undefined) {
      earlier.owner = this;
    }
    if (earlier === undefined || this.inherited.every((s) => s.owner === this)) {
      this.diverge();
    }
    return earlier;
  }

  /** Returns the signed wishes that no later run has taken over. */
  private async leftSigned(): Promise<Submission[]> {
    const signed = (): Submission[] => this.own().filter((s) => s.isSigned());
    if (signed().length > 0) {
      await this.successor?.diverged;
    }
    return signed();
  }

  private own(): Submission[] {
    return this.submissions.filter((s) => s.owner === this);
  }
}
