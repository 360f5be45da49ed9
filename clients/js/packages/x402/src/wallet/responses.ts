// Reads what a seller sends, up to a bound.
import { PaymentError } from '../wire.js';

/** Returns a response whose body is in memory. It throws `answer_too_large` beyond `maxBytes`, which is a number of whole MiB. */
export async function readBounded(response: Response, maxBytes: number): Promise<Response> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of response.body ?? []) {
    size += part.length;
    if (size > maxBytes) {
      throw new PaymentError('answer_too_large', `the seller's response has more than ${maxBytes >> 20} MiB`);
    }
    parts.push(part);
  }
  return new Response(size > 0 ? Buffer.concat(parts) : null, { status: response.status, headers: response.headers });
}

export const isRedirect = ({ status }: Response): boolean => status >= 300 && status < 400;

export const redirectError = (): Error => new Error('the seller redirects to another URL, and the wallet uses only the listed one');
