// A function for workerd. It shares no connection and no client between requests, since workerd ties both to one.
import { createParadoxClient } from '@phantom-paradox/client';
import { createPostgresStore } from '@phantom-paradox/client/postgres';
import { createKeypairSigner } from '@phantom-paradox/core';
import postgres from 'postgres';

export default {
  async fetch (request, { config: { nodes, network, database, secret, to } }) {
    const sql = postgres(database);
    const client = createParadoxClient({ nodes, network, store: createPostgresStore(sql) });
    const signer = createKeypairSigner(new Uint8Array(secret));
    try {
      const sent = await client.pay({ signer, to, mint: 'TUSD', amount: '1', reference: request.url });
      return new Response((await client.waitFor(sent, 'settled')).state);
    } catch (error) {
      return new Response(String(error), { status: 500 });
    } finally {
      await sql.end();
    }
  },
};
