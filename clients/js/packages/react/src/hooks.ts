import type { IntentStatus, NamedWish, SentIntent, WalletOptions, WalletState } from '@phantom-paradox/client';
import type { PayInput } from '@phantom-paradox/core';
import { useEffect, useState } from 'react';

import { useNamedAction } from './action.js';
import type { Action } from './action.js';
import { useClientFor } from './context.js';

/** What is followed: the newest that is known, and the error of the last attempt. */
export interface Live<T> {
  readonly data: T | undefined;
  readonly error: unknown;
}

const nothing = { data: undefined, error: undefined } as const;

/** Runs a task while its inputs stay the same, and keeps what it shows. */
function useLive<T>(key: string, task: (show: (data: T) => void, fail: (error: unknown) => void, signal: AbortSignal) => Promise<void>, inputs: readonly unknown[]): Live<T> {
  const [state, setState] = useState<{ key: string; live: Live<T> }>({ key, live: nothing });
  useEffect(() => {
    const stop = new AbortController();
    const put = (change: (live: Live<T>) => Live<T>): void => {
      if (!stop.signal.aborted) {
        setState((s) => ({ key, live: change(s.key === key ? s.live : nothing) }));
      }
    };
    const fail = (error: unknown): void => put((live) => ({ ...live, error }));
    task((data) => put(() => ({ data, error: undefined })), fail, stop.signal).catch(fail);
    return () => stop.abort();
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [key, ...inputs]);
  return state.key === key ? state.live : nothing; // what belongs to other inputs is not shown for a moment
}

/** Follows an intent until it is settled or dropped; accepted and settled are proven. Give undefined while there is none. */
export function useIntent(id: string | undefined): Live<IntentStatus> {
  const client = useClientFor('useIntent');
  return useLive<IntentStatus>(
    id ?? '',
    async (show, _fail, signal) => {
      if (id === undefined) {
        return;
      }
      for await (const status of client.follow(id, { signal })) {
        show(status);
      }
    },
    [client],
  );
}

/** A wallet's balances and items, looked at again whenever a height is settled. Give undefined while there is none. */
export function useWallet(key: string | undefined, options: Pick<WalletOptions, 'agreement'> = {}): Live<WalletState> {
  const client = useClientFor('useWallet');
  const { agreement } = options;
  return useLive<WalletState>(
    key ?? '',
    async (show, fail, signal) => {
      if (key === undefined) {
        return;
      }
      // A look that fails is shown, and the next event brings another.
      const look = (): Promise<void> => client.wallet(key, { signal, ...(agreement === undefined ? {} : { agreement }) }).then(show, fail);
      await look();
      // A window confirms ten times a second, so the look waits for the pool's event, which follows within a second.
      let confirmed = false;
      for await (const { type } of client.events({ signal })) {
        confirmed ||= type === 'confirmed';
        if (type === 'settled' || type === 'gap' || type === 'voided' || (type === 'pool' && confirmed)) {
          confirmed = false;
          await look();
        }
      }
    },
    [client, agreement],
  );
}

/**
 * Pays once for each reference, so make that when the order is shown, and not in the handler of the click.
 * The result is an intent that a node has: follow it with {@link useIntent}.
 */
export function usePay(): Action<readonly [NamedWish<PayInput>], SentIntent> {
  const client = useClientFor('usePay');
  return useNamedAction((signal, wish: NamedWish<PayInput>) => client.pay(wish, { signal }), (wish) => wish?.reference);
}
