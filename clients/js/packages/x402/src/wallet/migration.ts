// Takes over the purchases of 0.11.0, whose references become their tickets (docs/spec/agent-wallet.md).
//
// That release named a purchase DIGEST.NUMBER. One with a result has the directory `answers/DIGEST.NUMBER`, with the file `answer` until a
// host has received it, and with an empty file for each response that has carried it, whose extension says what became of that response.
import { existsSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

import type { CallToolResult } from '@modelcontextprotocol/server';

import type { Payer } from '../payer.js';
import type { Books } from './books.js';
import type { Database } from './database.js';
import type { Journal } from './journal.js';

const referenceForm = /^[0-9a-f]{64}\.\d+$/;

// The sentence on the charge, which 0.11.0 stored as the last block of a seller's result.
const chargeForm = /^(The wallet has paid|The network has not decided|Nothing was charged)/;

/** What 0.11.0 has left of a purchase's result. */
interface Answer {
  readonly isReceived: boolean;
  readonly kept?: { readonly result: CallToolResult; readonly time: number; readonly isFree: boolean };
}

/** Imports what the database lacks. It runs once, and again if a copy of 0.11.0 has stored an answer since. */
export async function migrate(answers: string, payer: Pick<Payer, 'purchases'>, database: Database, journal: Journal, books: Books): Promise<void> {
  const stamp = `${statSync(answers, { throwIfNoEntry: false })?.mtimeMs ?? 0}`;
  if (database.get('SELECT 1 FROM imports WHERE stamp = ?', stamp) !== undefined) {
    return;
  }

  const purchases = new Map((await payer.purchases()).map((purchase) => [purchase.reference, purchase]));
  const references = new Set([...purchases.keys(), ...(existsSync(answers) ? readdirSync(answers) : [])].filter((name) => referenceForm.test(name)));
  const found = [...references].map((ticket) => ({ ticket, purchase: purchases.get(ticket), ...readAnswer(join(answers, ticket)) }))
    .filter(({ purchase, kept }) => purchase !== undefined || kept?.isFree); // Any other is of another wallet or network.

  database.transaction(() => {
    for (const { ticket, purchase, isReceived, kept } of found) {
      // A copy of 0.11.0 can have ended a purchase that was imported without a result, and that no call has continued.
      const isStale = (isReceived || kept !== undefined) && database.run('DELETE FROM contents WHERE ticket = ? AND arguments IS NULL AND ending IS NULL', ticket);
      if (isStale) {
        database.run('DELETE FROM calls WHERE ticket = ?', ticket);
      } else if (database.get('SELECT 1 FROM calls WHERE ticket = ? UNION SELECT 1 FROM payments WHERE ticket = ?', ticket, ticket) !== undefined) {
        continue;
      }

      const tool = purchase?.url.replace('mcp://', '').replace('/', '__') ?? '';
      const entry = { ticket, digest: ticket.split('.')[0]!, tool, time: purchase === undefined ? kept!.time : purchase.time * 1000 };
      if (purchase?.state === 'paid') {
        books.addPayment(entry, purchase);
      }

      // A received call is needed only while its payment is open.
      if (purchase?.state === 'open' || (!isReceived && (kept !== undefined || purchase?.state === 'paid'))) {
        journal.add(entry, { arguments: undefined, ending: kept?.result ?? (isReceived ? 'The result was received, and is deleted.' : undefined) });
        if (isReceived) {
          journal.claim(ticket);
        }
      }
    }
    database.run('REPLACE INTO imports VALUES (?)', stamp);
  });

  found.filter(({ kept }) => kept !== undefined).forEach(({ ticket }) => rmSync(join(answers, ticket, 'answer'), { force: true }));
}

function readAnswer(directory: string): Answer {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const count = (state: string): number => names.filter((name) => name.endsWith(`.${state}`)).length;
  const isReceived = count('received') + count('written') > 0 || count('cancelled') > 1;
  if (!names.includes('answer')) {
    return { isReceived };
  }

  const text = readFileSync(join(directory, 'answer'), 'utf8');
  try {
    const { result, time } = JSON.parse(text) as { result: CallToolResult; time: number };
    const last = result.content.at(-1);
    const charge = last?.type === 'text' && chargeForm.test(last.text) ? last.text : undefined;
    const content = charge === undefined ? result.content : result.content.slice(0, -1);
    return { isReceived, kept: { result: { ...result, content }, time, isFree: charge === 'Nothing was charged.' } };
  } catch {
    return { isReceived }; // The answer is damaged. An equal call asks the seller again, without a charge.
  }
}
