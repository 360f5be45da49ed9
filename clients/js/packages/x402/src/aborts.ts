// Upstream's wrapper of fetch sends the payment with a clone of the caller's request. In Node.js, a clone stops following the caller's
// signal at the next garbage collection. The first request, which meets the offer, is no clone.
import { AsyncLocalStorage } from 'node:async_hooks';

/** Aborts finds the signal of the caller for a request with a payment. */
export class Aborts {
  private readonly first = new AsyncLocalStorage<Request>();
  /** The signal of a request follows another only while that request is alive. */
  private readonly alive = new WeakMap<AbortSignal, readonly Request[]>();

  /** Notes a request without a payment, for the rest of the function that has sent it. Call it before any `await`. */
  note(request: Request): void {
    this.first.enterWith(request);
  }

  signalOf(request: Request): AbortSignal {
    const first = this.first.getStore();
    const fromUpstream = request.headers.has('access-control-expose-headers') && first?.url === request.url && first.method === request.method;
    const sources = fromUpstream ? [request, first] : [request];

    const stop = new AbortController();
    this.alive.set(stop.signal, sources);
    for (const { signal } of sources) {
      if (signal.aborted) {
        stop.abort(signal.reason);
      }
      signal.addEventListener('abort', () => stop.abort(signal.reason));
    }
    return stop.signal;
  }
}
