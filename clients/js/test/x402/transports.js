// Gives HTTP and MCP one form, so that each row of sales.js runs over both.
//
// `buy` has a payer make a call, and returns its `goods` and `outcome`, or the `code` and `id` of its error. The others work at the gateway:
// `repaid` and `another` return the changes that give a request another payment or another question, and `outcomeOf` and `withOutcome` read
// and change a reply. `withOffer` changes the offer of a reply that has one.
export const decode = (header) => JSON.parse(atob(header ?? 'e30='));
const encode = (value) => btoa(JSON.stringify(value));

/** Returns a message with another JSON body. */
function withBody ({ headers, ...message }, change) {
  const json = JSON.parse(message.body);
  change(json);
  return { ...message, headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !/^(content-length|transfer-encoding)$/.test(name))), body: JSON.stringify(json) };
}

export const http = {
  name: 'HTTP',
  paths: { exact: '/json', upto: '/upto', split: '/split' },

  async buy (stage, { scheme = 'upto', question = 'why', reference, role } = {}) {
    const headers = reference === undefined ? {} : { 'paradox-reference': reference };
    const got = await stage.order('call', { url: `${stage.url}${http.paths[scheme]}?${question}`, headers }, role);
    return { ...got, goods: got.status === 200 ? JSON.parse(got.body) : undefined, outcome: decode(got.headers?.['payment-response']), text: JSON.stringify([got.headers, `${got.body}`]) };
  },

  repaid: (request, payment, scheme = 'upto') => ({
    url: request.url.replace('/upto', http.paths[scheme]),
    headers: { ...request.headers, 'payment-signature': encode(payment), 'accept-encoding': 'identity' }, // Next would compress the reply.
  }),
  another: (request) => ({ url: `${request.url}not` }),
  outcomeOf: (reply) => ({ errorReason: reply.status === 400 ? JSON.parse(reply.body).error : decode(reply.headers['payment-required']).error, ...decode(reply.headers['payment-response']) }),
  withOutcome: (reply, changes) => ({ ...reply, headers: { ...reply.headers, 'payment-response': encode({ ...decode(reply.headers['payment-response']), ...changes }) } }),
  withOffer (reply, change) {
    const required = decode(reply.headers['payment-required']);
    const headers = { ...reply.headers, 'payment-required': encode({ ...required, accepts: required.accepts?.map(change) }) };
    return reply.status === 402 ? { ...reply, headers } : reply;
  },
  refusal: (request, outcome) => ({ status: 402, headers: { 'payment-response': encode({ success: false, ...outcome }) } }),
};

export const mcp = {
  name: 'MCP',

  async buy (stage, { scheme = 'upto', question = 'why', reference, role, server = { url: `${stage.url}/mcp` } } = {}) {
    const { result, ...got } = await stage.order('tool', { ...server, name: scheme, arguments: { question }, reference }, role);
    const goods = result?.isError ? undefined : result?.structuredContent?.goods;
    return { ...got, result, goods, outcome: result?._meta?.['x402/payment-response'] ?? {}, text: JSON.stringify(result ?? null) };
  },

  // The revision of MCP that Python's SDK speaks with itself repeats a tool's name in a header, and gives each result a type.
  repaid: (request, payment, scheme = 'upto') => withBody(
    { ...request, headers: { ...request.headers, 'mcp-name': scheme } },
    ({ params }) => Object.assign(params, { name: scheme, _meta: { ...params._meta, 'x402/payment': payment } }),
  ),
  another: (request) => withBody(request, ({ params }) => { params.arguments.question += 'not'; }),
  outcomeOf: (reply) => JSON.parse(reply.body).result._meta['x402/payment-response'],
  withOutcome: (reply, changes) => withBody(reply, ({ result }) => Object.assign(result._meta['x402/payment-response'], changes)),
  withOffer: (reply, change) => !`${reply.body}`.includes('"accepts"') ? reply : withBody(reply, ({ result }) => {
    result.structuredContent.accepts = result.structuredContent.accepts.map(change);
    result.content[0].text = JSON.stringify(result.structuredContent);
  }),
  refusal: (request, outcome) => {
    const offer = { x402Version: 2, error: outcome.errorReason, accepts: [] };
    const result = { resultType: 'complete', isError: true, structuredContent: offer, content: [{ type: 'text', text: JSON.stringify(offer) }], _meta: { 'x402/payment-response': { success: false, ...outcome } } };
    return { status: 200, headers: { 'content-type': 'application/json' }, body: JSON.stringify({ jsonrpc: '2.0', id: JSON.parse(request.body).id, result }) };
  },
};
