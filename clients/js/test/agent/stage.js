// A real network, a shop, and hosts that start the command paradox-agent-wallet. With WALLET_SDK=oldest, the wallet runs on that SDK.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import { Client as Client1 } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport as StdioClientTransport1 } from '@modelcontextprotocol/sdk/client/stdio.js';
import { createParadoxClient } from '@phantom-paradox/client';
import { readKeypairFile } from '@phantom-paradox/client/node';

import { deadline, startNetwork } from '../network.js';
import { Shop } from './shop.js';

export const command = fileURLToPath(new URL('../../packages/x402/dist/wallet/main.js', import.meta.url));
const preload = process.env.WALLET_SDK === 'oldest' ? ['--import', new URL('oldest.js', import.meta.url).href] : [];

export const words = (result) => result.content.map(({ text }) => text).join('\n');

/** Returns the ticket that an error tells the agent to use. */
export const ticketIn = (result) => (result.isError ? /wallet_result with the ticket "([^"]+)"/.exec(words(result))?.[1] : undefined);

export function goodsOf (result) {
  assert.ok(!result.isError, `got the error "${words(result)}", want an answer`);
  return result.structuredContent?.goods ?? JSON.parse(result.content[0].text).goods;
}

export function assertFails (result, pattern) {
  assert.equal(result.isError, true, `got "${words(result)}", want an error`);
  assert.match(words(result), pattern);
}

/** A Stage has an owner, a till that the shop is paid at, and the session key `key`. */
export class Stage {
  stops = [];

  async open () {
    this.net = await startNetwork(['--members', '1', '--observers', '0', '--window', '2s', '--prompt-sessions']);
    const config = { network: this.net.file, nodes: this.net.nodes, pollInterval: 20 };
    this.client = createParadoxClient(config);

    [this.owner, this.till] = await Promise.all([this.net.fundedWallet('owner', 50), this.net.fundedWallet('till', 1)]);
    for (const { signer } of [this.owner, this.till]) await this.until(async () => (await this.client.wallet(signer.address)).entries[0]?.spendable > 0n);
    this.key = await this.openSession('ample', '20');

    this.shop = await Shop.open(config, this.till.signer.address);
    this.shop.otherMint = this.net.file.mints.find(({ symbol }) => symbol !== 'TUSD').mint;
    this.stops.push(this.shop.close, this.shop.seller.close);
  }

  async close () {
    await Promise.all(this.stops.map((stop) => stop()));
    await this.net?.stop();
  }

  /** Polls between requests to a node, each of which takes a round trip. */
  async until (holds) {
    while (!await holds()) await this.client.clocks();
  }

  async newKey (name) {
    const file = join(this.net.directory, `${name}.json`);
    await this.net.paradox('wallet', 'new', '--key', file);
    return { file, address: (await readKeypairFile(file)).address };
  }

  async openSession (name, maxVolume) {
    const key = await this.newKey(name);
    const terms = { signer: this.owner.signer, key: key.address, mint: 'TUSD', maxVolume, actions: ['pay', 'cancel'], lifetime: 7200 };
    await this.client.waitForSession((await this.client.openSession(terms)).id);
    return key;
  }

  /** Returns what a key has taken from its session, in base units. */
  async used (key = this.key) {
    return (await this.client.sessions(this.owner.signer.address)).find((session) => session.key === key.address).used;
  }

  /** Returns the value of `--seller` or `--api` for a path of the shop. */
  listing (name, path, payee = this.till.signer.address) {
    return `${name},${new URL(path, this.shop.url)},${payee}`;
  }

  /** Returns the wallet's command line. The seller `shop` speaks only the revision of 2025, and `current` only that of 2026. */
  flags (changes = {}) {
    const values = {
      network: join(this.net.home, 'network.json'), node: this.net.nodes[0], wallet: this.owner.signer.address, key: this.key.file,
      'max-price': '0.01 TUSD', wait: '170', seller: [this.listing('shop', '/mcp'), this.listing('current', '/current')], api: this.listing('web', '/v1'),
      ...changes,
    };
    return Object.entries(values).flatMap(([flag, value]) => [value ?? []].flat().flatMap((one) => [`--${flag}`, one]));
  }

  /** Starts a copy of the wallet under a host that speaks only one revision of MCP. */
  start (changes, revision = 2025) {
    return this.connect({ command: process.execPath, args: [...preload, command, ...this.flags(changes)] }, revision);
  }

  async connect (entry, revision = 2025) {
    const identity = { name: 'host', version: '1' };
    const transport = new (revision === 2025 ? StdioClientTransport1 : StdioClientTransport)({ ...entry, stderr: 'ignore' });
    const host = revision === 2025 ? new Client1(identity) : new Client(identity, { versionNegotiation: { mode: { pin: '2026-07-28' } } });
    await host.connect(transport, { timeout: deadline });

    const closed = new Promise((resolve) => { host.onclose = resolve; });
    const kill = () => {
      if (transport.pid !== null) process.kill(transport.pid, 'SIGKILL');
      return closed;
    };
    this.stops.push(kill);

    const call = (name, args, options) => host.callTool({ name, arguments: args }, ...revision === 2025 ? [undefined] : [], { timeout: deadline, ...options });
    const books = async () => (await call('wallet_purchases')).structuredContent;
    return { host, pid: transport.pid, kill, call, books, result: (ticket, part) => call('wallet_result', { ticket, part }) };
  }
}
