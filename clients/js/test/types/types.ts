// What the types promise, checked by the compiler alone.
import { expectTypeOf } from 'expect-type';

import {
  PARADOX_ERROR__CLIENT__CLOCK_SKEW, PARADOX_ERROR__INTENT__INVALID, createBuyIntent, createPayIntent, decodeIntent, isParadoxError, parseKey, signIntent, verifyReceipt,
} from '@phantom-paradox/core';
import type { BuyIntent, Header, Intent, IntentId, Key, Network, NetworkFile, PayIntent, Receipt, RefusalCode, SignedIntent, Signer } from '@phantom-paradox/core';
import { createMemoryStore, createParadoxClient } from '@phantom-paradox/client';
import type { IntentStatus, ParadoxClient, SentIntent } from '@phantom-paradox/client';
import type { Gossip, Published } from '@phantom-paradox/gossip';
import { useAction, useIntent, usePay } from '@phantom-paradox/react';

declare const network: Network;
declare const file: NetworkFile;
declare const signer: Signer;
declare const client: ParadoxClient;
declare const gossip: Gossip;
declare const signed: SignedIntent;
declare const receipt: Receipt;
declare const error: unknown;
declare const status: IntentStatus;

// A key is not any string.
expectTypeOf(parseKey('x')).toEqualTypeOf<Key>();
expectTypeOf<string>().not.toExtend<Key>();
expectTypeOf<Key>().toExtend<string>();
expectTypeOf<Key>().not.toExtend<IntentId>();

// Each builder gives its kind, and signing keeps it.
const frame = { from: 'x', nonce: 1n, created: 1n };
const pay = createPayIntent(network, { ...frame, to: 'y', mint: 'USDC', amount: '1.5' });
expectTypeOf(pay).toEqualTypeOf<PayIntent>();
expectTypeOf(createBuyIntent(network, { ...frame, ask: 'bafkrei', mint: 'USDC', amount: 5n })).toEqualTypeOf<BuyIntent>();
expectTypeOf(signIntent(network, signer, pay)).resolves.toEqualTypeOf<SignedIntent<PayIntent>>();
// @ts-expect-error an amount is a bigint or a string: a number rounds
createPayIntent(network, { ...frame, to: 'y', mint: 'USDC', amount: 1.5 });

// The kind narrows the fields.
const read: Intent = decodeIntent(new Uint8Array());
if (read.kind === 'session') {
  expectTypeOf(read.maxVolume).toEqualTypeOf<bigint>();
}
// @ts-expect-error a cancel has no amount
expectTypeOf<Extract<Intent, { kind: 'cancel' }>['amount']>();

// The number narrows the context.
if (isParadoxError(error, PARADOX_ERROR__INTENT__INVALID)) {
  expectTypeOf(error.context.code).toEqualTypeOf<RefusalCode>();
}
if (isParadoxError(error, PARADOX_ERROR__CLIENT__CLOCK_SKEW)) {
  expectTypeOf(error.context.seconds).toEqualTypeOf<number>();
  // @ts-expect-error of another error
  void error.context.code;
}

expectTypeOf(verifyReceipt(file, receipt)).toEqualTypeOf<Header>();

// The state narrows what is known; a wait gives only what was waited for.
if (status.state === 'settled') {
  expectTypeOf(status.settled.slot).toEqualTypeOf<number>();
}
// @ts-expect-error a pending intent has no decision
void (status.state === 'pending' && status.accepted);
expectTypeOf(client.waitFor('id', 'settled')).resolves.toHaveProperty('settled');
expectTypeOf(client.follow('id')).toEqualTypeOf<AsyncIterable<IntentStatus>>();

// A wish has neither nonce nor times, and needs a signer.
const tip = { to: 'y', mint: 'USDC', amount: 1n };
void client.pay({ ...tip, signer, reference: 'r' }, { signal: new AbortController().signal });
// @ts-expect-error without a signer
void client.pay({ ...tip, reference: 'r' });
// @ts-expect-error the nonce is the client's affair
void client.pay({ ...tip, signer, reference: 'r', nonce: 1n });

// A payment and an ask need a reference and a store.
// @ts-expect-error without a reference
void client.pay({ ...tip, signer });
// @ts-expect-error without a reference
void client.ask({ signer, item: 'axe', mint: 'USDC', amount: 1n });
// @ts-expect-error without a reference
void usePay().dispatch({ ...tip, signer });

const config = { nodes: ['x'], network: file };
const reader = createParadoxClient(config);
expectTypeOf(reader).toExtend<ParadoxClient>();
void reader.issue({ signer, item: 'axe' });
// @ts-expect-error without a store
void reader.pay({ ...tip, signer, reference: 'r' });
void createParadoxClient({ ...config, store: createMemoryStore() }).pay({ ...tip, signer, reference: 'r' });

expectTypeOf(useIntent('id').data).toEqualTypeOf<IntentStatus | undefined>();
expectTypeOf(usePay().data).toEqualTypeOf<SentIntent | undefined>();
expectTypeOf(useAction(async (_signal, n: number) => `${n}`).dispatch).toEqualTypeOf<(n: number) => Promise<string>>();

expectTypeOf(gossip.publish([signed], { signal: new AbortController().signal })).resolves.toEqualTypeOf<Published>();
// @ts-expect-error an intent must be signed
void gossip.publish([pay]);
