// A scripted model behind the Responses API, which is all that Codex needs of a provider.
import { json } from 'node:stream/consumers';

import { listen } from '../shop.js';

/** Returns the text of a tool's output, as the model reads it. */
const textOf = ({ output }) => (typeof output === 'string' ? output : output.map(({ text = '' }) => text).join('\n'));

/** Returns the call that the wallet asks for in an output, if there is one. */
function requestedIn (output) {
  const [, ticket, part] = /wallet_result with the ticket \W+(\w+)\W+(?:and the part (\d+))?/.exec(output) ?? [];
  return ticket && ['wallet_result', { ticket, ...(part && { part: Number(part) }) }];
}

/** The two ways in which the models that Codex knows call a tool, by a model of each kind. */
export const callers = {
  'gpt-5.5': (name, args) => ({ type: 'function_call', namespace: 'mcp__wallet', name, arguments: JSON.stringify(args) }),

  // It writes a script. The first line keeps Codex from returning before the script has ended.
  'gpt-6.3-astra': (name, args) => ({
    type: 'custom_tool_call', name: 'exec',
    input: `// @exec: {"yield_time_ms": 120000}\ntext(await tools.mcp__wallet__${name}(${JSON.stringify(args)}));`,
  }),
};

/**
 * Serves a model that makes one call, and then follows the wallet's instructions. `outputs` has what the model has
 * read, and `onOutput` is called for each of those.
 */
export async function startModel (firstCall, onOutput) {
  const outputs = [];

  function nextItem ({ model, input }) {
    const result = input.findLast(({ type }) => type?.endsWith('_call_output'));
    if (result !== undefined) {
      outputs.push(textOf(result));
      onOutput?.();
    }

    const call = result === undefined ? firstCall : requestedIn(outputs.at(-1));
    return call === undefined
      ? { type: 'message', role: 'assistant', content: [{ type: 'output_text', text: 'Done.' }] }
      : { ...callers[model](...call), call_id: `call-${outputs.length}` };
  }

  const server = await listen(async (request, response) => {
    if (request.method !== 'POST') return response.writeHead(404).end();

    const events = [
      { type: 'response.created', response: { id: 'response' } },
      { type: 'response.output_item.done', item: nextItem(await json(request)) },
      { type: 'response.completed', response: { id: 'response' } },
    ];
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.end(events.map((event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`).join(''));
  });
  return { url: new URL('/v1', server.url).href, close: server.close, outputs };
}
