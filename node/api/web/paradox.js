// Made by clients/js/scripts/page.mjs of @phantom-paradox/core and client, @noble/curves, @noble/hashes, @scure/base and uqr (their licences: at the end). Do not edit.

// packages/core/dist/codes.js
var PARADOX_ERROR__ENCODING__INVALID_KEY = 1e3;
var PARADOX_ERROR__ENCODING__INVALID_HASH = 1001;
var PARADOX_ERROR__ENCODING__INVALID_ID = 1002;
var PARADOX_ERROR__ENCODING__INVALID_SIGNATURE = 1003;
var PARADOX_ERROR__ENCODING__INVALID_HEX = 1004;
var PARADOX_ERROR__ENCODING__INVALID_JSON = 1005;
var PARADOX_ERROR__ENCODING__INVALID_CBOR = 1006;
var PARADOX_ERROR__ENCODING__INVALID_CID = 1007;
var PARADOX_ERROR__NETWORK__INVALID_FILE = 1100;
var PARADOX_ERROR__NETWORK__UNKNOWN_MINT = 1101;
var PARADOX_ERROR__INTENT__INVALID = 1200;
var PARADOX_ERROR__INTENT__INVALID_AMOUNT = 1201;
var PARADOX_ERROR__INTENT__INVALID_LIFETIME = 1202;
var PARADOX_ERROR__INTENT__MALFORMED_TEXT = 1203;
var PARADOX_ERROR__CERTIFICATE__INVALID = 1300;
var PARADOX_ERROR__RECEIPT__INVALID_PROOF = 1301;
var PARADOX_ERROR__PROOF__UNREADABLE = 1302;
var PARADOX_ERROR__PROOF__INVALID = 1303;
var PARADOX_ERROR__SIGNER__WRONG_KEY = 1400;
var PARADOX_ERROR__SIGNER__WRONG_SIGNATURE = 1401;
var PARADOX_ERROR__SIGNER__INVALID_SECRET = 1402;
var PARADOX_ERROR__SIGNER__FEATURE_MISSING = 1403;
var PARADOX_ERROR__SIGNER__ALTERED_MESSAGE = 1404;
var PARADOX_ERROR__SIGNER__REFUSED = 1405;
var PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT = 1406;
var PARADOX_ERROR__SIGNER__NOT_SPONSORED = 1407;
var PARADOX_ERROR__CLIENT__INVALID_CONFIG = 2e3;
var PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED = 2001;
var PARADOX_ERROR__CLIENT__NODE_LIED = 2002;
var PARADOX_ERROR__CLIENT__WRONG_NETWORK = 2003;
var PARADOX_ERROR__CLIENT__NODE_PROBLEM = 2004;
var PARADOX_ERROR__CLIENT__MALFORMED_ANSWER = 2005;
var PARADOX_ERROR__CLIENT__CLOCK_SKEW = 2006;
var PARADOX_ERROR__CLIENT__REFUSED = 2007;
var PARADOX_ERROR__CLIENT__UNCERTAIN = 2008;
var PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT = 2009;
var PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED = 2010;
var PARADOX_ERROR__CLIENT__NODES_DISAGREE = 2011;
var PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL = 2012;
var PARADOX_ERROR__CLIENT__DROPPED = 2013;
var PARADOX_ERROR__CLIENT__TRANSACTION_FAILED = 2014;
var PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN = 2015;
var PARADOX_ERROR__CLIENT__UNFINISHED = 2016;
var PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS = 2017;
var PARADOX_ERROR__CLIENT__INVALID_REQUEST = 2020;
var PARADOX_ERROR__CLIENT__INVALID_WEBHOOK = 2021;
var PARADOX_ERROR__CLIENT__NOT_REFUNDABLE = 2022;
var PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE = 2030;
var PARADOX_ERROR__CLIENT__UNREADABLE = 2031;
var PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED = 2040;
var PARADOX_ERROR__CLIENT__BID = 2050;
var PARADOX_ERROR__CLIENT__CANNOT_PAY = 2060;

// packages/core/dist/errors.js
var messages = {
  1e3: '"{text}" is not a key; base58 of 32 bytes is wanted',
  1001: '"{text}" is not a digest; base58 of 32 bytes is wanted',
  1002: '"{text}" is not an intent id; a CIDv1 (raw, sha2-256) in base32 is wanted, bafkrei…',
  1003: '"{text}" is not a signature; base58 or padded base64 of 64 bytes is wanted',
  1004: '"{text}" is not lower-case hexadecimal of the wanted length',
  1005: "reading {what}: it is not the JSON that is wanted: {detail}",
  1006: "reading {what}: it is not canonical dag-cbor of the wanted shape: {detail}",
  1007: '"{text}" is not the CID of a batch or bundle; CIDv1, dag-cbor, sha2-256 in base32 is wanted',
  1100: "network file: {field} {problem}; {remedy}",
  1101: '"{mint}" is not a mint of {network}; it has {known}; `paradox network update` gets added mints',
  1200: "the intent is invalid: {code}: {field}: {detail}",
  1201: '"{amount}" is not an amount: {detail}',
  1202: "the {kind} cannot live {seconds} s; 1 to {longest} s are allowed",
  1203: "line {line} of the text is not that of an intent: {detail}",
  1300: "the certificate does not hold: {detail}",
  1301: "the proof of {id} does not hold: {detail}",
  1302: "bad input: {detail}; choose another file",
  1303: "check failed: {detail}",
  1400: "the signer is {actual}, but the intent must be signed by {expected}",
  1401: "the signature that {signer} returned does not hold over the text; do not use this wallet until it is repaired",
  1402: "the secret is unusable: {detail}",
  1403: "{wallet} cannot sign this: it lacks {feature}; connect another wallet",
  1404: "{wallet} signed other bytes than the text that it was given; nothing was sent",
  1405: "{signer} did not sign; nothing was sent",
  1406: "the account {account} of {wallet} belongs to a program (a multisig, a passkey wallet) and cannot sign a text; let it delegate to a key that can: paradox wallet delegate",
  1407: "the sponsor {sponsor} does not pay for the transaction: {detail}",
  2e3: "client configuration: {field}: {detail}",
  2001: "no node answered: {attempts}; check the connection or name other nodes",
  2002: "the node {node} lied about {claim}: {detail}; it is not used again by this client",
  2003: "the node {node} is of another network: its {field} is {actual}, the network file has {expected}",
  2004: "the node {node} answered {status} {code}: {field} {detail} {remedy}",
  2005: "the answer of {node} to {path} is malformed: {detail}",
  2006: "this clock and that of {node} differ by {seconds} s, {tolerated} s are tolerated; set the clock of this machine",
  2007: "the node {node} refused {id}: {code}: {field} {detail}",
  2008: "the intent {id} is signed, and whether a node has it is unknown: {attempts}; call again with reference {reference}",
  2009: "the reference {reference} belongs to another intent, {id}: {detail}",
  2010: "the intent {id} of reference {reference} expired at {expires}; a minute later, the same call with renew: true signs it anew, and at most one of the two can settle",
  2011: "nodes disagree about {what}: {answers}",
  2012: "all nonces of {signer} for {wallet} are in use; wait until one of its intents is settled",
  2013: "the intent {id} was dropped: {code}: {detail}; that is a node's word, so to try again repeat the same call, with renew: 'unpaid'",
  2014: "the transaction {signature} failed: {detail}; nothing was moved",
  2015: "the transaction {signature} may have been sent, and the chain does not show it yet; look at the balance in two minutes, before you try again",
  2016: 'the store has the equal intent {id}, which was made without a reference and may settle or have settled, so nothing is signed; to continue it, call pay or ask with its terms and reference: "{reference}"; to make this one in addition, first call forget("{reference}")',
  2017: "the key {signer} {detail}, and the outbox {outbox} is new to that key, so it could pay a job again and signs nothing; use the outbox that has paid, or {remedy}",
  2020: "the payment request is not valid: {detail}",
  2021: "the webhook call is not valid: {detail}",
  2022: "the payment {id} cannot be refunded: {detail}",
  2030: "the node {node} lacks heights before {first}: {detail}",
  2031: "the node {node} shows the intent {id} in {detail}",
  2040: "the transaction {signature} expired before it landed, and nothing was moved; try again, and sign within 30 seconds",
  2050: "the bid or the lot cannot be used: {detail}",
  2060: "the wallet {wallet} cannot pay: {detail}",
  3e3: "{hook} is used outside of ParadoxProvider; wrap the tree in <ParadoxProvider client={client}>",
  4e3: "gossip configuration: {field}: {detail}",
  4001: "no node takes gossip: {attempts}; name other addresses, or send over HTTP",
  4002: "the connection to the gossip is closed; connect again"
};
var longestValue = 400;
function show(value) {
  if (Array.isArray(value)) {
    return value.map(show).join(", ");
  }
  if (typeof value === "object" && value !== null) {
    return Object.values(value).map(show).filter((part) => part !== "").join(": ");
  }
  const text3 = String(value);
  return text3.length > longestValue ? `${text3.slice(0, longestValue)}…` : text3;
}
function getErrorMessage(code, context) {
  const values = context;
  return messages[code].replace(/\{(\w+)\}/g, (_, name) => show(values[name] ?? ""));
}
var ParadoxError = class extends Error {
  code;
  context;
  constructor(code, context, options) {
    super(`${getErrorMessage(code, context)} (Paradox error ${code})`, options);
    this.name = "ParadoxError";
    this.code = code;
    this.context = Object.freeze({ ...context });
  }
};
function isParadoxError(error, code) {
  const named = error instanceof Error && error.name === "ParadoxError" && typeof error.code === "number";
  return named && (code === void 0 || error.code === code);
}

// node_modules/@scure/base/index.js
/*! scure-base - MIT License (c) 2022 Paul Miller (paulmillr.com) */
var freeze = (fn) => Object.freeze(fn());
function isBytes(a) {
  return a instanceof Uint8Array || ArrayBuffer.isView(a) && a.constructor.name === "Uint8Array" && "BYTES_PER_ELEMENT" in a && a.BYTES_PER_ELEMENT === 1;
}
function abytes(b) {
  if (!isBytes(b))
    throw new TypeError("Uint8Array expected");
}
function afn(input) {
  if (typeof input !== "function")
    throw new TypeError("function expected");
  return true;
}
function astr(label, input) {
  if (typeof input !== "string")
    throw new TypeError(`${label}: string expected`);
  return true;
}
function anumber(n, title = "number") {
  if (typeof n !== "number")
    throw new TypeError(`${title}: expected number, got ${typeof n}`);
  if (!Number.isSafeInteger(n))
    throw new RangeError(`${title}: expected safe integer, got ${n}`);
}
function chain(...args) {
  const id = (a) => a;
  const wrap = (a, b) => (c) => a(b(c));
  const encode2 = args.map((x) => x.encode).reduceRight(wrap, id);
  const decode3 = args.map((x) => x.decode).reduce(wrap, id);
  return { encode: encode2, decode: decode3 };
}
function bytesChain(...args) {
  const res = chain(...args);
  return res;
}
function normalize(fn) {
  afn(fn);
  return { encode: (from) => from, decode: (to) => fn(to) };
}
var powers = /* @__PURE__ */ (() => {
  let res = [];
  for (let i = 0; i < 40; i++)
    res.push(2 ** i);
  return res;
})();
var asciiDecoder = /* @__PURE__ */ (() => {
  try {
    const decoder2 = new TextDecoder();
    return decoder2.decode(Uint8Array.of(65, 48, 43, 127)) === "A0+" ? decoder2 : void 0;
  } catch (e) {
    return void 0;
  }
})();
var B2S_CHUNK = 8192;
function charcodesToString(codes) {
  const len = codes.length;
  if (asciiDecoder !== void 0 && len >= 12)
    return asciiDecoder.decode(codes);
  if (len <= B2S_CHUNK)
    return String.fromCharCode.apply(null, codes);
  let res = "";
  for (let i = 0; i < len; i += B2S_CHUNK)
    res += String.fromCharCode.apply(null, codes.subarray(i, i + B2S_CHUNK));
  return res;
}
function radix2(bits) {
  anumber(bits);
  if (bits <= 0 || bits > 8)
    throw new RangeError("radix2: bits should be in (0..8]");
  const mask = powers[bits] - 1;
  return {
    encode: (bytes) => {
      abytes(bytes);
      const len = bytes.length;
      const res = new Uint8Array(Math.ceil(len * 8 / bits));
      let carry = 0;
      let pos = 0;
      let j = 0;
      for (let i = 0; i < len; ) {
        if (i + 2 < len) {
          carry = carry << 24 | bytes[i] << 16 | bytes[i + 1] << 8 | bytes[i + 2];
          pos += 24;
          i += 3;
        } else {
          carry = (carry << 8 | bytes[i]) & 65535;
          pos += 8;
          i++;
        }
        for (; ; ) {
          pos -= bits;
          res[j++] = carry >> pos & mask;
          if (pos < bits)
            break;
        }
      }
      if (pos > 0)
        res[j] = carry << bits - pos & mask;
      return res;
    },
    decode: (digits) => {
      const len = digits.length;
      const res = new Uint8Array(Math.floor(len * bits / 8));
      let carry = 0;
      let pos = 0;
      let j = 0;
      for (let i = 0; i < len; i++) {
        carry = (carry << bits | digits[i]) & 65535;
        pos += bits;
        for (; pos >= 8; pos -= 8)
          res[j++] = carry >> pos - 8 & 255;
      }
      carry = carry << 8 - pos & 255;
      if (pos >= bits)
        throw new Error("Excess padding");
      if (carry > 0)
        throw new Error(`Non-zero padding: ${carry}`);
      return res;
    }
  };
}
function alphabet(letters, aliases) {
  const len = letters.length;
  if (len > 128)
    throw new Error("alphabet: max 128 letters");
  const encTable = new Uint8Array(len);
  const decTable = new Int8Array(128).fill(-1);
  for (let i = 0; i < len; i++) {
    const code = letters.charCodeAt(i);
    if (letters.codePointAt(i) !== code || code > 127)
      throw new Error("alphabet: single-char ASCII letters only");
    encTable[i] = code;
    decTable[code] = i;
  }
  if (aliases !== void 0) {
    for (const alias of Object.keys(aliases)) {
      const code = alias.charCodeAt(0);
      const target = decTable[aliases[alias].charCodeAt(0)];
      if (alias.length !== 1 || code > 127 || target === void 0 || target === -1)
        throw new Error(`alphabet: invalid alias ${alias}`);
      decTable[code] = target;
    }
  }
  return {
    encode: (digits) => {
      const codes = new Uint8Array(digits.length);
      for (let i = 0; i < digits.length; i++) {
        const d = digits[i];
        const code = encTable[d];
        if (code === void 0)
          throw new Error(`alphabet.encode: invalid digit ${d}`);
        codes[i] = code;
      }
      return charcodesToString(codes);
    },
    decode: (input) => {
      astr("decode", input);
      const slen = input.length;
      const digits = new Uint8Array(slen);
      for (let i = 0; i < slen; i++) {
        const code = input.charCodeAt(i);
        const digit = code < 128 ? decTable[code] : -1;
        if (digit === -1)
          throw new Error(`Unknown letter "${input[i]}". Allowed: ${letters}`);
        digits[i] = digit;
      }
      return digits;
    }
  };
}
var base32nopad = /* @__PURE__ */ freeze(() => bytesChain(radix2(5), alphabet("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")));
var B58_GROUP = 656356768;
var RADIX_BASE_N_MAX_LENGTH = 65536;
var BASE_N_MAX_BYTES = 2048;
var BASE_N_MAX_CHARS = 4096;
var radixBaseN = (BASE, GROUP) => ({
  encode: (bytes) => {
    abytes(bytes);
    const blen = bytes.length;
    if (blen === 0)
      return new Uint8Array(0);
    if (blen >= RADIX_BASE_N_MAX_LENGTH)
      throw new Error("invalid length");
    let zeros = 0;
    while (zeros < blen - 1 && bytes[zeros] === 0)
      zeros++;
    const nlimbs = Math.ceil(blen / 2);
    const limbs = new Uint16Array(nlimbs);
    const odd = blen & 1;
    if (odd)
      limbs[0] = bytes[0];
    for (let i = odd, j2 = odd; i < blen; i += 2, j2++)
      limbs[j2] = bytes[i] << 8 | bytes[i + 1];
    const groups = [];
    let pos = 0;
    while (pos < nlimbs) {
      let carry = 0;
      for (let i = pos; i < nlimbs; i++) {
        const cur = carry * 65536 + limbs[i];
        const q = Math.floor(cur / GROUP);
        carry = cur - q * GROUP;
        limbs[i] = q;
        if (q === 0 && i === pos)
          pos++;
      }
      groups.push(carry);
    }
    const top = groups.length - 1;
    let sig = top * 5;
    for (let v = groups[top]; ; v = Math.floor(v / BASE)) {
      sig++;
      if (v < BASE)
        break;
    }
    const res = new Uint8Array(zeros + sig);
    let j = res.length - 1;
    for (let g = 0; g < top; g++) {
      let v = groups[g];
      for (let k = 0; k < 5; k++) {
        res[j--] = v % BASE;
        v = Math.floor(v / BASE);
      }
    }
    for (let v = groups[top]; j >= zeros; v = Math.floor(v / BASE))
      res[j--] = v % BASE;
    return res;
  },
  decode: (digits) => {
    abytes(digits);
    const dlen = digits.length;
    if (dlen === 0)
      return new Uint8Array(0);
    if (dlen >= RADIX_BASE_N_MAX_LENGTH)
      throw new Error("invalid length");
    let zeros = 0;
    while (zeros < dlen - 1 && digits[zeros] === 0)
      zeros++;
    const limbs = new Uint16Array(Math.ceil(dlen * 6 / 16) + 1);
    let used = 0;
    let i = 0;
    let group = dlen % 5 || 5;
    while (i < dlen) {
      let gval = 0;
      let factor = 1;
      for (const end = i + group; i < end; i++) {
        const d = digits[i];
        if (d >= BASE)
          throw new Error(`invalid integer: ${d}`);
        gval = gval * BASE + d;
        factor *= BASE;
      }
      group = 5;
      let carry = gval;
      for (let k = 0; k < used; k++) {
        const cur = limbs[k] * factor + carry;
        carry = Math.floor(cur / 65536);
        limbs[k] = cur - carry * 65536;
      }
      for (; carry > 0; carry = Math.floor(carry / 65536))
        limbs[used++] = carry % 65536;
    }
    const valueBytes = used === 0 ? 1 : used * 2 - (limbs[used - 1] < 256 ? 1 : 0);
    const res = new Uint8Array(zeros + valueBytes);
    let j = res.length - 1;
    for (let k = 0; k < used; k++) {
      const limb = limbs[k];
      res[j--] = limb & 255;
      if (j >= zeros)
        res[j--] = limb >> 8;
    }
    return res;
  }
});
var genBaseN = (radix, abc) => {
  const letters = alphabet(abc);
  return {
    encode(bytes) {
      abytes(bytes);
      if (bytes.length > BASE_N_MAX_BYTES)
        throw new Error("invalid length");
      return letters.encode(radix.encode(bytes));
    },
    decode(str) {
      astr("baseN.decode", str);
      if (str.length > BASE_N_MAX_CHARS)
        throw new Error("invalid length");
      return radix.decode(letters.decode(str));
    }
  };
};
var radix58 = /* @__PURE__ */ radixBaseN(58, B58_GROUP);
var genBase58 = (abc) => genBaseN(radix58, abc);
var base58 = /* @__PURE__ */ freeze(() => genBase58("123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"));
var hexFallback = /* @__PURE__ */ freeze(() => bytesChain(
  radix2(4),
  // Case-insensitive decode via table aliases instead of a toLowerCase pass.
  alphabet("0123456789abcdef", { A: "a", B: "b", C: "c", D: "d", E: "e", F: "f" }),
  normalize((s) => {
    astr("hex", s);
    if (s.length % 2 !== 0)
      throw new TypeError(`hex.decode: odd-length string (${s.length})`);
    return s;
  })
));
var hasHexBuiltin = /* @__PURE__ */ (() => (
  // Require both directions before enabling the native hex path so encode/decode stay symmetric.
  typeof Uint8Array.from([]).toHex === "function" && typeof Uint8Array.fromHex === "function"
))();
var hexBuiltin = {
  // Keep local type guards so the native path preserves library-level input errors.
  // Native toHex emits lowercase hex, matching the fallback alphabet and Node's hex strings.
  encode(data) {
    abytes(data);
    return data.toHex();
  },
  // Native fromHex accepts either hex case and rejects odd-length / non-hex syntax.
  decode(s) {
    astr("hex", s);
    return Uint8Array.fromHex(s);
  }
};
var hex = /* @__PURE__ */ freeze(() => hasHexBuiltin ? hexBuiltin : hexFallback);

// packages/core/dist/bytes.js
var longestKeyText = 44;
var longestSignatureText = 88;
function concatBytes(...parts) {
  const out = new Uint8Array(parts.reduce((sum, p) => sum + p.length, 0));
  let at = 0;
  for (const p of parts) {
    out.set(p, at);
    at += p.length;
  }
  return out;
}
function compareBytes(a, b) {
  for (let k = 0; k < a.length && k < b.length; k++) {
    const d = a[k] - b[k];
    if (d !== 0) {
      return d;
    }
  }
  return a.length - b.length;
}
var encoder;
function utf8Bytes(text3) {
  return (encoder ??= new TextEncoder()).encode(text3);
}
function littleEndian(value, size) {
  const out = new Uint8Array(size);
  let rest = BigInt(value);
  for (let k = 0; k < size; k++) {
    out[k] = Number(rest & 255n);
    rest >>= 8n;
  }
  return out;
}
function readLittleEndian(bytes, at, size) {
  let value = 0n;
  for (let k = size - 1; k >= 0; k--) {
    value = value << 8n | BigInt(bytes[at + k]);
  }
  return value;
}
function encodeHex(bytes) {
  return hex.encode(bytes);
}
function decodeHex(text3, size) {
  if (typeof text3 !== "string" || text3.length % 2 !== 0 || !/^[0-9a-f]*$/.test(text3) || size !== void 0 && text3.length !== 2 * size) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_HEX, { text: String(text3) });
  }
  return hex.decode(text3);
}
function encodeBase58(bytes) {
  return base58.encode(bytes);
}
function decodeBase58(text3, size) {
  if (typeof text3 !== "string" || text3.length > (size === 32 ? longestKeyText : longestSignatureText)) {
    return void 0;
  }
  try {
    const bytes = base58.decode(text3);
    return bytes.length === size ? bytes : void 0;
  } catch {
    return void 0;
  }
}
function encodeBase32(bytes) {
  return base32nopad.encode(bytes).toLowerCase();
}
function decodeBase32(text3) {
  try {
    return /^[a-z2-7]*$/.test(text3) ? base32nopad.decode(text3.toUpperCase()) : void 0;
  } catch {
    return void 0;
  }
}
function parseKey(text3) {
  keyBytes(text3);
  return text3;
}
function keyBytes(key) {
  const bytes = decodeBase58(key, 32);
  if (bytes === void 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_KEY, { text: String(key).replace(/^[^]{49,}/, "(not shown: it may be a secret)") });
  }
  return bytes;
}
function keyFromBytes(bytes) {
  if (bytes.length !== 32) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_KEY, { text: encodeHex(bytes) });
  }
  return encodeBase58(bytes);
}
function parseHash(text3) {
  hashBytes(text3);
  return text3;
}
function hashBytes(hash) {
  const bytes = decodeBase58(hash, 32);
  if (bytes === void 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_HASH, { text: String(hash) });
  }
  return bytes;
}
function hashFromBytes(bytes) {
  return encodeBase58(bytes);
}
function parseSignature(text3) {
  let bytes = decodeBase58(text3, 64);
  if (bytes === void 0 && typeof text3 === "string" && /^[A-Za-z0-9+/]{85}[AQgw]==$/.test(text3)) {
    bytes = Uint8Array.from(atob(text3), (c) => c.charCodeAt(0));
  }
  if (bytes === void 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: String(text3) });
  }
  return encodeBase58(bytes);
}
function signatureBytes(signature) {
  const bytes = decodeBase58(signature, 64);
  if (bytes === void 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: String(signature) });
  }
  return bytes;
}
function signatureFromBytes(bytes) {
  if (bytes.length !== 64) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_SIGNATURE, { text: encodeHex(bytes) });
  }
  return encodeBase58(bytes);
}
var idPrefix = Uint8Array.of(1, 85, 18, 32);
function idFromDigest(digest) {
  return `b${encodeBase32(concatBytes(idPrefix, digest))}`;
}
function parseIntentId(text3) {
  idDigest(text3);
  return text3;
}
function idDigest(id) {
  const bytes = typeof id === "string" && id.length === 59 && id[0] === "b" ? decodeBase32(id.slice(1)) : void 0;
  if (bytes === void 0 || compareBytes(bytes.subarray(0, 4), idPrefix) !== 0) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_ID, { text: String(id) });
  }
  return bytes.slice(4);
}

// node_modules/@noble/hashes/_u64.js
var fromNumH = (n) => n / 2 ** 32 | 0;
var fromNumL = (n) => n >>> 0;
function setU64FromNum(view, byteOffset, n, isLE) {
  const h = fromNumH(n);
  const l = fromNumL(n);
  view.setUint32(byteOffset, isLE ? l : h, isLE);
  view.setUint32(byteOffset + 4, isLE ? h : l, isLE);
}

// node_modules/@noble/hashes/utils.js
function isBytes2(a) {
  return a instanceof Uint8Array || ArrayBuffer.isView(a) && a.constructor.name === "Uint8Array" && "BYTES_PER_ELEMENT" in a && a.BYTES_PER_ELEMENT === 1;
}
var atitle = (title) => title ? `"${title}" ` : "";
function anumber2(n, title = "") {
  if (typeof n !== "number")
    throw new TypeError(atitle(title) + "expected number, got " + typeof n);
  if (!Number.isSafeInteger(n) || n < 0)
    throw new RangeError(atitle(title) + "expected integer >= 0, got " + n);
  return n;
}
function abool(value, title = "") {
  if (typeof value !== "boolean")
    throw new TypeError(atitle(title) + "expected boolean, got type=" + typeof value);
  return value;
}
function abytes2(value, length, title = "") {
  if (isBytes2(value) && (length === void 0 || value.length === length))
    return value;
  if (length !== void 0)
    anumber2(length, "length");
  const bytes = isBytes2(value);
  const ofLen = length !== void 0 ? ` of length ${length}` : "";
  const got = bytes ? `length=${value.length}` : `type=${typeof value}`;
  const message = atitle(title) + "expected Uint8Array" + ofLen + ", got " + got;
  if (!bytes)
    throw new TypeError(message);
  throw new RangeError(message);
}
function aexists(instance, checkFinished = true) {
  if (checkFinished !== true && checkFinished !== false)
    throw new TypeError('"checkFinished" expected boolean, got type=' + typeof checkFinished);
  if (instance.destroyed)
    throw new Error("hash was destroyed");
  if (checkFinished && instance.finished)
    throw new Error("digest() was already called");
}
function aoutput(out, instance) {
  abytes2(out, void 0, "output");
  const min = instance.outputLen;
  if (!(out.length >= min)) {
    throw new RangeError('"output" expected length >= ' + min);
  }
}
function clean(...arrays) {
  for (let i = 0; i < arrays.length; i++) {
    arrays[i].fill(0);
  }
}
function createView(arr) {
  return new DataView(arr.buffer, arr.byteOffset, arr.byteLength);
}
var hasHexBuiltin2 = /* @__PURE__ */ (() => (
  // @ts-ignore
  typeof Uint8Array.from([]).toHex === "function" && typeof Uint8Array.fromHex === "function"
))();
var hexes = /* @__PURE__ */ Array.from({ length: 256 }, (_, i) => i.toString(16).padStart(2, "0"));
function bytesToHex(bytes) {
  abytes2(bytes);
  if (hasHexBuiltin2)
    return bytes.toHex();
  const batch = [];
  let hex3 = "";
  for (const byte of bytes) {
    batch.push(hexes[byte]);
    if (batch.length === 4096) {
      hex3 += batch.join("");
      batch.length = 0;
    }
  }
  return hex3 + batch.join("");
}
function asciiToBase16(ch) {
  return ch >= 48 && ch <= 57 ? ch - 48 : ch >= 65 && ch <= 70 ? ch - (65 - 10) : ch >= 97 && ch <= 102 ? ch - (97 - 10) : void 0;
}
function hexToBytes(hex3) {
  if (typeof hex3 !== "string")
    throw new TypeError("hex string expected, got " + typeof hex3);
  if (hasHexBuiltin2) {
    try {
      return Uint8Array.fromHex(hex3);
    } catch (error) {
      if (error instanceof SyntaxError)
        throw new RangeError(error.message);
      throw error;
    }
  }
  const hl = hex3.length;
  const al = hl / 2;
  if (hl % 2)
    throw new RangeError("hex string expected, got unpadded hex of length " + hl);
  const array = new Uint8Array(al);
  for (let ai = 0, hi = 0; ai < al; ai++, hi += 2) {
    const n1 = asciiToBase16(hex3.charCodeAt(hi));
    const n2 = asciiToBase16(hex3.charCodeAt(hi + 1));
    if (n1 === void 0 || n2 === void 0) {
      const char = hex3[hi] + hex3[hi + 1];
      throw new RangeError('hex string expected, got non-hex character "' + char + '" at index ' + hi);
    }
    array[ai] = n1 * 16 + n2;
  }
  return array;
}
function concatBytes2(...arrays) {
  let sum = 0;
  for (let i = 0; i < arrays.length; i++) {
    const a = arrays[i];
    abytes2(a);
    sum += a.length;
  }
  const res = new Uint8Array(sum);
  for (let i = 0, pad = 0; i < arrays.length; i++) {
    const a = arrays[i];
    res.set(a, pad);
    pad += a.length;
  }
  return res;
}
function _wrapShortHash(stateful, maxLen, direct, onlyDefaultOpts = false) {
  const U8_PROTOTYPE = Uint8Array.prototype;
  const GET_PROTOTYPE = Object.getPrototypeOf;
  const IS_VIEW = ArrayBuffer.isView;
  const HAS_OWN = Object.prototype.hasOwnProperty;
  const GET_TAG = Object.getOwnPropertyDescriptor(GET_PROTOTYPE(U8_PROTOTYPE), Symbol.toStringTag).get;
  const oneShot = (msg, opts) => (
    // These intrinsic checks cannot invoke input-controlled code: Proxies fail isView before
    // getPrototypeOf, while subclasses, Buffer, cross-realm views, and forged metadata stay on the
    // stateful path. Passing all checks guarantees a plain Uint8Array, so abytes(msg) is skipped.
    onlyDefaultOpts && opts !== void 0 || !IS_VIEW(msg) || GET_PROTOTYPE(msg) !== U8_PROTOTYPE || GET_TAG.call(msg) !== "Uint8Array" || HAS_OWN.call(msg, "length") || HAS_OWN.call(msg, "buffer") || HAS_OWN.call(msg, "byteOffset") || HAS_OWN.call(msg, "byteLength") || msg.length > maxLen ? stateful(msg, opts) : direct(msg, msg.length)
  );
  return Object.freeze(Object.assign(oneShot, stateful));
}
function _initHasher(hashC, hashCons, info) {
  const tmp = hashCons(void 0);
  hashC.outputLen = tmp.outputLen;
  hashC.blockLen = tmp.blockLen;
  hashC.canXOF = tmp.canXOF;
  hashC.create = (opts) => hashCons(opts);
  if (info)
    Object.assign(hashC, info);
  return Object.freeze(hashC);
}
function _createHasher(hashCons, info) {
  const hashC = (msg, opts) => {
    const h = hashCons(opts);
    try {
      return h.update(msg).digest();
    } catch (error) {
      h.destroy();
      throw error;
    }
  };
  return _initHasher(hashC, hashCons, info);
}
function randomBytes(bytesLength = 32) {
  anumber2(bytesLength, "bytesLength");
  const cr = typeof globalThis === "object" ? globalThis.crypto : null;
  if (typeof cr?.getRandomValues !== "function")
    throw new Error("crypto.getRandomValues must be defined");
  if (bytesLength > 65536)
    throw new RangeError(`"bytesLength" expected <= 65536, got ${bytesLength}`);
  return cr.getRandomValues(new Uint8Array(bytesLength));
}
var oidNist = (suffix) => ({
  // Current NIST hashAlgs suffixes used here fit in one DER subidentifier octet.
  // Larger suffix values would need base-128 OID encoding and a different length byte.
  oid: Uint8Array.from([6, 9, 96, 134, 72, 1, 101, 3, 4, 2, suffix])
});

// node_modules/@noble/hashes/_md.js
var HashMD = class {
  blockLen;
  outputLen;
  canXOF = false;
  padOffset;
  isLE;
  // For partial updates less than block size
  buffer;
  view;
  finished = false;
  length = 0;
  pos = 0;
  destroyed = false;
  constructor(blockLen, outputLen, padOffset, isLE) {
    anumber2(blockLen, "blockLen");
    anumber2(outputLen, "outputLen");
    anumber2(padOffset, "padOffset");
    abool(isLE, "isLE");
    this.blockLen = blockLen;
    this.outputLen = outputLen;
    this.padOffset = padOffset;
    this.isLE = isLE;
    this.buffer = new Uint8Array(blockLen);
    this.view = createView(this.buffer);
  }
  update(data) {
    aexists(this);
    abytes2(data);
    const { view, buffer, blockLen } = this;
    const len = data.length;
    let processed = false;
    for (let pos = 0; pos < len; ) {
      const take = Math.min(blockLen - this.pos, len - pos);
      if (take === blockLen) {
        if (len - pos < 2 * blockLen && data.byteLength - pos >= blockLen) {
          buffer.set(len === blockLen ? data : data.subarray(pos, pos + blockLen));
          this.process(view, 0);
          buffer.fill(0);
          pos += blockLen;
          processed = true;
          continue;
        }
        const dataView = createView(data);
        for (; blockLen <= len - pos; pos += blockLen)
          this.process(dataView, pos);
        processed = true;
        continue;
      }
      buffer.set(pos === 0 && take === len ? data : data.subarray(pos, pos + take), this.pos);
      this.pos += take;
      pos += take;
      if (this.pos === blockLen) {
        this.process(view, 0);
        this.pos = 0;
        processed = true;
      }
    }
    this.length += data.length;
    if (processed)
      this.roundClean();
    return this;
  }
  digestInto(out) {
    aexists(this);
    aoutput(out, this);
    this.finished = true;
    const { buffer, view, blockLen, isLE } = this;
    let { pos } = this;
    buffer[pos++] = 128;
    buffer.fill(0, pos);
    if (this.padOffset > blockLen - pos) {
      this.process(view, 0);
      buffer.fill(0);
    }
    setU64FromNum(view, blockLen - 8, this.length * 8, isLE);
    this.process(view, 0);
    this.roundClean();
    const len = this.outputLen;
    const outLen = len / 4;
    const state = this.get();
    if (len % 4 || outLen > state.length)
      throw new Error("invalid outputLen");
    for (let i = 0, p = 0; i < outLen; i++, p += 4) {
      const w = state[i];
      if (isLE) {
        out[p] = w;
        out[p + 1] = w >>> 8;
        out[p + 2] = w >>> 16;
        out[p + 3] = w >>> 24;
      } else {
        out[p] = w >>> 24;
        out[p + 1] = w >>> 16;
        out[p + 2] = w >>> 8;
        out[p + 3] = w;
      }
    }
  }
  digest() {
    const { buffer, outputLen } = this;
    this.digestInto(buffer);
    const res = buffer.slice(0, outputLen);
    this.destroy();
    return res;
  }
  _cloneIntoMeta(to) {
    const { buffer, length, finished, destroyed, pos } = this;
    to.destroyed = destroyed;
    to.finished = finished;
    to.length = length;
    to.pos = pos;
    if (pos)
      to.buffer.set(buffer);
    return to;
  }
  clone() {
    return this._cloneInto();
  }
};
function _primeRoots(out, fn, check2) {
  let h = 0;
  for (let p = 2, i = 0; i < out.length; p++) {
    let d = 2;
    while (p % d)
      d++;
    if (d === p) {
      const w = fn(p) % 1 * 2 ** 32 | 0;
      out[i++] = w;
      h = (h << 5) - h + w | 0;
    }
  }
  if (h !== check2)
    throw new Error("invalid SHA2 constants");
  return out;
}
var SHA256_IV = /* @__PURE__ */ _primeRoots(
  /* @__PURE__ */ new Uint32Array(8),
  Math.sqrt,
  -1516613119
);
var SHA512_IV = /* @__PURE__ */ Uint32Array.from([
  1779033703,
  4089235720,
  3144134277,
  2227873595,
  1013904242,
  4271175723,
  2773480762,
  1595750129,
  1359893119,
  2917565137,
  2600822924,
  725511199,
  528734635,
  4215389547,
  1541459225,
  327033209
]);

// node_modules/@noble/hashes/sha2.js
var SHA256_K = /* @__PURE__ */ _primeRoots(
  /* @__PURE__ */ new Int32Array(64),
  Math.cbrt,
  -366505483
);
var SHA256_W = /* @__PURE__ */ new Int32Array(/* @__PURE__ */ new ArrayBuffer(64));
var sha256OneShotBusy = false;
function setBig32(out, pos, word) {
  out[pos] = word >>> 24;
  out[pos + 1] = word >>> 16;
  out[pos + 2] = word >>> 8;
  out[pos + 3] = word;
}
var SHA256_S = /* @__PURE__ */ new Int32Array(8);
function sha256Compress(S, W) {
  let A = S[0], B = S[1], C = S[2], D = S[3], E = S[4], F = S[5], G = S[6], H = S[7];
  let T1 = 0, T2 = 0;
  for (let i = 0; i < 64; i += 2) {
    const j = i & 15;
    let w0 = W[j];
    if (i >= 16) {
      const W15 = W[j + 1 & 15], W2 = W[j + 14 & 15];
      w0 = (w0 + ((W15 >>> 7 | W15 << 25) ^ (W15 >>> 18 | W15 << 14) ^ W15 >>> 3) | 0) + (W[j + 9 & 15] + ((W2 >>> 17 | W2 << 15) ^ (W2 >>> 19 | W2 << 13) ^ W2 >>> 10) | 0) | 0;
      W[j] = w0;
    }
    T1 = ((H + SHA256_K[i] | 0) + w0 | 0) + (G ^ E & (F ^ G)) | 0;
    T1 = T1 + ((E >>> 6 | E << 26) ^ (E >>> 11 | E << 21) ^ (E >>> 25 | E << 7)) | 0;
    T2 = ((A >>> 2 | A << 30) ^ (A >>> 13 | A << 19) ^ (A >>> 22 | A << 10)) + (A & B ^ C & (A ^ B)) | 0;
    H = G;
    G = F;
    F = E;
    E = D + T1 | 0;
    D = C;
    C = B;
    B = A;
    A = T1 + T2 | 0;
    const j1 = i + 1 & 15;
    let w1 = W[j1];
    if (i >= 16) {
      const W15 = W[j1 + 1 & 15], W2 = W[j1 + 14 & 15];
      w1 = (w1 + ((W15 >>> 7 | W15 << 25) ^ (W15 >>> 18 | W15 << 14) ^ W15 >>> 3) | 0) + (W[j1 + 9 & 15] + ((W2 >>> 17 | W2 << 15) ^ (W2 >>> 19 | W2 << 13) ^ W2 >>> 10) | 0) | 0;
      W[j1] = w1;
    }
    T1 = ((H + SHA256_K[i + 1] | 0) + w1 | 0) + (G ^ E & (F ^ G)) | 0;
    T1 = T1 + ((E >>> 6 | E << 26) ^ (E >>> 11 | E << 21) ^ (E >>> 25 | E << 7)) | 0;
    T2 = ((A >>> 2 | A << 30) ^ (A >>> 13 | A << 19) ^ (A >>> 22 | A << 10)) + (A & B ^ C & (A ^ B)) | 0;
    H = G;
    G = F;
    F = E;
    E = D + T1 | 0;
    D = C;
    C = B;
    B = A;
    A = T1 + T2 | 0;
  }
  S[0] = A + S[0] | 0;
  S[1] = B + S[1] | 0;
  S[2] = C + S[2] | 0;
  S[3] = D + S[3] | 0;
  S[4] = E + S[4] | 0;
  S[5] = F + S[5] | 0;
  S[6] = G + S[6] | 0;
  S[7] = H + S[7] | 0;
}
function sha256OneShotCore(input, len, IV, outputLen, W, S) {
  S.set(IV);
  for (let start = 0; ; start += 64) {
    const blockLen = Math.min(64, Math.max(0, len - start));
    let pos = 0;
    for (; pos + 4 <= blockLen; pos += 4) {
      const offset = start + pos;
      W[pos >>> 2] = input[offset] << 24 | input[offset + 1] << 16 | input[offset + 2] << 8 | input[offset + 3];
    }
    for (let i = pos >>> 2; i < 16; i++)
      W[i] = 0;
    let word = 0;
    let shift = 24;
    for (; pos < blockLen; pos++, shift -= 8)
      word |= input[start + pos] << shift;
    if (len >= start && blockLen < 64)
      W[pos >>> 2] = word | 128 << shift;
    const last = len - start < 56;
    if (last)
      W[15] = len * 8;
    sha256Compress(S, W);
    if (last)
      break;
  }
  const out = new Uint8Array(outputLen);
  for (let pos = 0; pos < outputLen; pos += 4)
    setBig32(out, pos, S[pos >>> 2]);
  return out;
}
function sha256HashOneShot(input, len, IV, outputLen) {
  const shared = !sha256OneShotBusy;
  const W = shared ? SHA256_W : new Int32Array(16);
  const S = shared ? SHA256_S : new Int32Array(8);
  if (shared)
    sha256OneShotBusy = true;
  try {
    return sha256OneShotCore(input, len, IV, outputLen, W, S);
  } finally {
    for (let i = 0; i < 16; i++)
      W[i] = 0;
    for (let i = 0; i < 8; i++)
      S[i] = 0;
    if (shared)
      sha256OneShotBusy = false;
  }
}
function sha256Wrap(stateful, IV) {
  const outputLen = stateful.outputLen;
  return _wrapShortHash(stateful, 119, (input, len) => sha256HashOneShot(input, len, IV, outputLen));
}
var SHA2_32B = class extends HashMD {
  // Chaining value in one Int32Array(8), updated in place by the shared sha256Compress().
  S;
  constructor(outputLen, IV) {
    super(64, outputLen, 8, false);
    const S = new Int32Array(8);
    S.set(IV);
    this.S = S;
  }
  get() {
    return this.S;
  }
  _cloneInto(to) {
    (to ||= new this.constructor()).S.set(this.S);
    return this._cloneIntoMeta(to);
  }
  process(view, offset) {
    for (let i = 0; i < 16; i++, offset += 4)
      SHA256_W[i] = view.getInt32(offset, false);
    sha256Compress(this.S, SHA256_W);
  }
  roundClean() {
    for (let i = 0; i < 16; i++)
      SHA256_W[i] = 0;
  }
  destroy() {
    this.destroyed = true;
    this.buffer.fill(0);
    for (let i = 0; i < 8; i++)
      this.S[i] = 0;
  }
};
var _SHA256 = class extends SHA2_32B {
  constructor() {
    super(32, SHA256_IV);
  }
};
var SHA512_K = /* @__PURE__ */ (() => {
  const K = new Uint32Array(160);
  const big = BigInt;
  const _2n4 = big(2);
  const _3n2 = big(3);
  const _2_32n = big(2 ** 32);
  for (let p = 2, i = 0; i < 160; p++) {
    let d = 2;
    while (p % d)
      d++;
    if (d < p)
      continue;
    const n = big(p) << big(192);
    let y = big(Math.ceil(Math.cbrt(p) * 2 ** 40)) << big(24);
    let x;
    do {
      x = y;
      y = (_2n4 * x + n / (x * x)) / _3n2;
    } while (y < x);
    K[i++] = Number(x / _2_32n);
    K[i++] = Number(x % _2_32n);
  }
  return K;
})();
var SHA512_W_H = /* @__PURE__ */ new Uint32Array(16);
var SHA512_W_L = /* @__PURE__ */ new Uint32Array(16);
var SHA512_S = /* @__PURE__ */ new Int32Array(16);
var sha512OneShotBusy = false;
function sha512Compress(S, Wh, Wl) {
  let Ah = S[0] | 0;
  let Al = S[1] | 0;
  let Bh = S[2] | 0;
  let Bl = S[3] | 0;
  let Ch = S[4] | 0;
  let Cl = S[5] | 0;
  let Dh = S[6] | 0;
  let Dl = S[7] | 0;
  let Eh = S[8] | 0;
  let El = S[9] | 0;
  let Fh = S[10] | 0;
  let Fl = S[11] | 0;
  let Gh = S[12] | 0;
  let Gl = S[13] | 0;
  let Hh = S[14] | 0;
  let Hl = S[15] | 0;
  for (let i = 0; i < 80; i++) {
    const j = i & 15;
    if (i >= 16) {
      const xh = Wh[j + 1 & 15];
      const xl = Wl[j + 1 & 15];
      const yh = Wh[j + 14 & 15];
      const yl = Wl[j + 14 & 15];
      const s0h = xh >>> 1 ^ xl << 31 ^ xh >>> 8 ^ xl << 24 ^ xh >>> 7;
      const s0l = xh << 31 ^ xl >>> 1 ^ xh << 24 ^ xl >>> 8 ^ xh << 25 ^ xl >>> 7;
      const s1h = yh >>> 19 ^ yl << 13 ^ yh << 3 ^ yl >>> 29 ^ yh >>> 6;
      const s1l = yh << 13 ^ yl >>> 19 ^ yh >>> 29 ^ yl << 3 ^ yh << 26 ^ yl >>> 6;
      const lo = Wl[j + 9 & 15] + Wl[j] + (s0l >>> 0) + (s1l >>> 0);
      Wh[j] = Wh[j + 9 & 15] + Wh[j] + s0h + s1h + (lo / 2 ** 32 | 0);
      Wl[j] = lo;
    }
    const S1h = Eh >>> 14 ^ El << 18 ^ Eh >>> 18 ^ El << 14 ^ Eh << 23 ^ El >>> 9;
    const S1l = Eh << 18 ^ El >>> 14 ^ Eh << 14 ^ El >>> 18 ^ Eh >>> 9 ^ El << 23;
    const t1l = (Hl >>> 0) + SHA512_K[2 * i + 1] + Wl[j] + ((Gl ^ El & (Fl ^ Gl)) >>> 0) + (S1l >>> 0);
    const T1h = Hh + SHA512_K[2 * i] + Wh[j] + (Gh ^ Eh & (Fh ^ Gh)) + S1h;
    const S0h = Ah >>> 28 ^ Al << 4 ^ Ah << 30 ^ Al >>> 2 ^ Ah << 25 ^ Al >>> 7;
    const S0l = Ah << 4 ^ Al >>> 28 ^ Ah >>> 2 ^ Al << 30 ^ Ah >>> 7 ^ Al << 25;
    const MAJh = Ah & Bh ^ Ch & (Ah ^ Bh);
    const MAJl = Al & Bl ^ Cl & (Al ^ Bl);
    Hh = Gh;
    Hl = Gl;
    Gh = Fh;
    Gl = Fl;
    Fh = Eh;
    Fl = El;
    const el = (Dl >>> 0) + t1l;
    Eh = Dh + T1h + (el / 2 ** 32 | 0) | 0;
    El = el | 0;
    Dh = Ch;
    Dl = Cl;
    Ch = Bh;
    Cl = Bl;
    Bh = Ah;
    Bl = Al;
    const al = t1l + (S0l >>> 0) + (MAJl >>> 0);
    Ah = T1h + S0h + MAJh + (al / 2 ** 32 | 0) | 0;
    Al = al | 0;
  }
  let l = (S[1] >>> 0) + (Al >>> 0);
  S[0] += Ah + (l / 2 ** 32 | 0);
  S[1] = l;
  l = (S[3] >>> 0) + (Bl >>> 0);
  S[2] += Bh + (l / 2 ** 32 | 0);
  S[3] = l;
  l = (S[5] >>> 0) + (Cl >>> 0);
  S[4] += Ch + (l / 2 ** 32 | 0);
  S[5] = l;
  l = (S[7] >>> 0) + (Dl >>> 0);
  S[6] += Dh + (l / 2 ** 32 | 0);
  S[7] = l;
  l = (S[9] >>> 0) + (El >>> 0);
  S[8] += Eh + (l / 2 ** 32 | 0);
  S[9] = l;
  l = (S[11] >>> 0) + (Fl >>> 0);
  S[10] += Fh + (l / 2 ** 32 | 0);
  S[11] = l;
  l = (S[13] >>> 0) + (Gl >>> 0);
  S[12] += Gh + (l / 2 ** 32 | 0);
  S[13] = l;
  l = (S[15] >>> 0) + (Hl >>> 0);
  S[14] += Hh + (l / 2 ** 32 | 0);
  S[15] = l;
}
function sha512PaddedWord(input, len, pos) {
  if (pos + 4 <= len)
    return input[pos] << 24 | input[pos + 1] << 16 | input[pos + 2] << 8 | input[pos + 3];
  let word = 0;
  for (let k = 0; k < 4 && pos + k <= len; k++)
    word |= (pos + k < len ? input[pos + k] : 128) << 24 - 8 * k;
  return word;
}
function sha512OneShotCore(input, len, IV, outputLen, S, Wh, Wl) {
  S.set(IV);
  const end = len < 112 ? 128 : 256;
  for (let block = 0; block < end; block += 128) {
    for (let i = 0; i < 16; i++) {
      Wh[i] = sha512PaddedWord(input, len, block + i * 8);
      Wl[i] = sha512PaddedWord(input, len, block + i * 8 + 4);
    }
    if (block + 128 === end)
      Wl[15] = len * 8;
    sha512Compress(S, Wh, Wl);
  }
  const out = new Uint8Array(outputLen);
  for (let pos = 0; pos < outputLen; pos += 4)
    setBig32(out, pos, S[pos >>> 2]);
  return out;
}
function sha512HashOneShot(input, len, IV, outputLen) {
  const shared = !sha512OneShotBusy;
  const S = shared ? SHA512_S : new Int32Array(16);
  const Wh = shared ? SHA512_W_H : new Uint32Array(16);
  const Wl = shared ? SHA512_W_L : new Uint32Array(16);
  if (shared)
    sha512OneShotBusy = true;
  try {
    return sha512OneShotCore(input, len, IV, outputLen, S, Wh, Wl);
  } finally {
    clean(S, Wh, Wl);
    if (shared)
      sha512OneShotBusy = false;
  }
}
function sha512Wrap(stateful, IV) {
  const outputLen = stateful.outputLen;
  return _wrapShortHash(stateful, 239, (input, len) => sha512HashOneShot(input, len, IV, outputLen));
}
var SHA2_64B = class extends HashMD {
  // Chaining value as sixteen high/low u32 halves: Ah, Al, Bh, Bl, ..., Hh, Hl. The shared
  // compressor updates it in place, so `process()` copies no state in or out. Int32Array matches
  // the compressor's other callers (one element type at every call site).
  S;
  constructor(outputLen, IV) {
    super(128, outputLen, 16, false);
    this.S = new Int32Array(IV);
  }
  get() {
    return this.S;
  }
  _cloneInto(to) {
    (to ||= new this.constructor()).S.set(this.S);
    return this._cloneIntoMeta(to);
  }
  process(view, offset) {
    for (let i = 0; i < 16; i++, offset += 8) {
      SHA512_W_H[i] = view.getUint32(offset);
      SHA512_W_L[i] = view.getUint32(offset + 4);
    }
    sha512Compress(this.S, SHA512_W_H, SHA512_W_L);
  }
  roundClean() {
    clean(SHA512_W_H, SHA512_W_L);
  }
  destroy() {
    this.destroyed = true;
    clean(this.buffer, this.S);
  }
};
var _SHA512 = class extends SHA2_64B {
  constructor() {
    super(64, SHA512_IV);
  }
};
var sha256 = /* @__PURE__ */ sha256Wrap(
  /* @__PURE__ */ _createHasher(() => new _SHA256(), /* @__PURE__ */ oidNist(1)),
  SHA256_IV
);
var sha512 = /* @__PURE__ */ sha512Wrap(
  /* @__PURE__ */ _createHasher(() => new _SHA512(), /* @__PURE__ */ oidNist(3)),
  SHA512_IV
);

// node_modules/@noble/curves/utils.js
/*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) */
function aarray(item, title, inner = () => {
}) {
  if (!Array.isArray(item))
    throw new TypeError(`"${title}" expected array, got type=${typeof item}`);
  for (let i = 0; i < item.length; i++)
    inner(item[i], `${title}[${i}]`);
  return item;
}
var abytes3 = (value, length, title) => abytes2(value, length, title);
var anumber3 = anumber2;
function aobject(value, title = "object") {
  if (value === null || typeof value !== "object" || Array.isArray(value) || ArrayBuffer.isView(value) || Object.prototype.toString.call(value) !== "[object Object]")
    throw new TypeError(title === "object" ? "expected valid options object" : `"${title}" expected object, got type=${typeof value}`);
  return value;
}
var hasOwn = (o, k) => Object.prototype.hasOwnProperty.call(o, k);
function _getOwnOption(options, key) {
  const o = options;
  if (hasOwn(o, key))
    return options[key];
  if (!(key in o))
    return void 0;
  for (let p = Object.getPrototypeOf(o); p !== null; p = Object.getPrototypeOf(p)) {
    if (!hasOwn(p, key))
      continue;
    if (p === Object.prototype)
      return void 0;
    throw new TypeError(`param "${String(key)}" is invalid: expected own property`);
  }
  return void 0;
}
function afunction(value, title) {
  if (typeof value !== "function")
    throw new TypeError(`"${title}" is invalid: expected function, got ${typeof value}`);
  return value;
}
var bytesToHex2 = bytesToHex;
var concatBytes3 = (...arrays) => concatBytes2(...arrays);
var hexToBytes2 = (hex3) => hexToBytes(hex3);
var isBytes3 = isBytes2;
var randomBytes2 = (bytesLength) => randomBytes(bytesLength);
var _0n = /* @__PURE__ */ BigInt(0);
var _1n = /* @__PURE__ */ BigInt(1);
var atitle2 = (title) => title ? `"${title}" ` : "";
function abool2(value, title = "") {
  if (typeof value !== "boolean")
    throw new TypeError(atitle2(title) + "expected boolean, got type=" + typeof value);
  return value;
}
function abignumber(n) {
  if (typeof n === "bigint") {
    if (!isPosBig(n))
      throw new RangeError("positive bigint expected, got " + n);
  } else
    anumber3(n);
  return n;
}
function asafenumber(value, title = "") {
  if (typeof value !== "number") {
    const prefix2 = title && `"${title}" `;
    throw new TypeError(prefix2 + "expected number, got type=" + typeof value);
  }
  if (!Number.isSafeInteger(value)) {
    const prefix2 = title && `"${title}" `;
    throw new RangeError(prefix2 + "expected safe integer, got " + value);
  }
}
function hexToNumber(hex3) {
  if (typeof hex3 !== "string")
    throw new TypeError("hex string expected, got " + typeof hex3);
  return hex3 === "" ? _0n : BigInt("0x" + hex3);
}
function bytesToNumberBE(bytes) {
  return hexToNumber(bytesToHex(bytes));
}
function bytesToNumberLE(bytes) {
  return hexToNumber(bytesToHex(copyBytes(abytes2(bytes)).reverse()));
}
function numberToBytesBE(n, len) {
  anumber2(len);
  if (len === 0)
    throw new Error("zero output length is invalid");
  n = abignumber(n);
  const expectedLen = len * 2;
  const hex3 = n.toString(16);
  if (hex3.length > expectedLen)
    throw new RangeError("number is too large");
  return hexToBytes(hex3.padStart(expectedLen, "0"));
}
function numberToBytesLE(n, len) {
  return numberToBytesBE(n, len).reverse();
}
function copyBytes(bytes) {
  return Uint8Array.from(abytes3(bytes));
}
function isPosBig(n) {
  return typeof n === "bigint" && _0n <= n;
}
function inRange(n, min, max) {
  return isPosBig(n) && isPosBig(min) && isPosBig(max) && min <= n && n < max;
}
function aInRange(title, n, min, max) {
  if (!inRange(n, min, max))
    throw new RangeError("expected valid " + title + ": " + min + " <= n < " + max + ", got " + n);
}
function bitLen(n) {
  if (n < _0n)
    throw new Error("expected non-negative bigint, got " + n);
  return n === _0n ? 0 : n.toString(2).length;
}
var bitMask = (n) => {
  anumber3(n, "n");
  return (_1n << BigInt(n)) - _1n;
};
function validateObject(object2, fields = {}, optFields = {}, title = "object") {
  aobject(object2, title);
  aobject(fields, "fields");
  aobject(optFields, "optFields");
  function checkField(fieldName, expectedType, isOpt) {
    const label = title === "object" ? `param "${String(fieldName)}"` : `"${title}.${String(fieldName)}"`;
    let val;
    if (!isOpt && expectedType === "function") {
      val = object2[fieldName];
    } else {
      try {
        val = _getOwnOption(object2, fieldName);
      } catch {
        throw new TypeError(`${label} is invalid: expected own property`);
      }
    }
    if (isOpt && val === void 0)
      return;
    const current = typeof val;
    if (current !== expectedType || val === null)
      throw new TypeError(`${label} is invalid: expected ${expectedType}, got ${current}`);
  }
  const iter = (f, isOpt) => Object.entries(f).forEach(([k, v]) => checkField(k, v, isOpt));
  iter(fields, false);
  iter(optFields, true);
}

// node_modules/@noble/curves/abstract/modular.js
/*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) */
var _0n2 = /* @__PURE__ */ BigInt(0);
var _1n2 = /* @__PURE__ */ BigInt(1);
var _2n = /* @__PURE__ */ BigInt(2);
var _3n = /* @__PURE__ */ BigInt(3);
var _4n = /* @__PURE__ */ BigInt(4);
var _5n = /* @__PURE__ */ BigInt(5);
var _7n = /* @__PURE__ */ BigInt(7);
var _8n = /* @__PURE__ */ BigInt(8);
var _9n = /* @__PURE__ */ BigInt(9);
var _15n = /* @__PURE__ */ BigInt(15);
var _16n = /* @__PURE__ */ BigInt(16);
var POW_WINDOWED_MIN = /* @__PURE__ */ BigInt("0x10000000000000000");
function mod(a, b) {
  if (b <= _0n2)
    throw new Error("mod: expected positive modulus, got " + b);
  const result = a % b;
  return result >= _0n2 ? result : b + result;
}
function pow(num, power, modulo) {
  if (modulo <= _1n2)
    throw new Error("pow: expected modulus > 1, got " + modulo);
  if (typeof power !== "bigint")
    throw new TypeError("invalid exponent: expected bigint, got " + typeof power);
  if (power < _0n2)
    throw new Error("invalid exponent, negatives unsupported");
  if (power === _0n2)
    return _1n2;
  if (power === _1n2)
    return num;
  let d = num % modulo;
  if (d < _0n2)
    d += modulo;
  if (power < POW_WINDOWED_MIN) {
    let p2 = _1n2;
    while (power > _0n2) {
      if (power & _1n2)
        p2 = p2 * d % modulo;
      d = d * d % modulo;
      power >>= _1n2;
    }
    return p2;
  }
  const digits = [];
  while (power > _0n2) {
    digits.push(Number(power & _15n));
    power >>= _4n;
  }
  const table = new Array(16);
  table[0] = _1n2;
  table[1] = d;
  for (let i = 2; i < 16; i++)
    table[i] = table[i - 1] * d % modulo;
  let p = table[digits[digits.length - 1]];
  for (let w = digits.length - 2; w >= 0; w--) {
    p = p * p % modulo;
    p = p * p % modulo;
    p = p * p % modulo;
    p = p * p % modulo;
    const digit = digits[w];
    if (digit !== 0)
      p = p * table[digit] % modulo;
  }
  return p;
}
function pow2(x, power, modulo) {
  if (modulo <= _1n2)
    throw new Error("pow2: expected modulus > 1, got " + modulo);
  if (power < _0n2)
    throw new Error("pow2: expected non-negative exponent, got " + power);
  let res = x;
  while (power-- > _0n2) {
    res *= res;
    res %= modulo;
  }
  return res;
}
function invert(number, modulo) {
  if (number === _0n2)
    throw new Error("invert: expected non-zero number");
  if (modulo <= _1n2)
    throw new Error("invert: expected modulus > 1, got " + modulo);
  let a = mod(number, modulo);
  let b = modulo;
  let x = _0n2, u = _1n2;
  while (a !== _0n2) {
    const q = b / a;
    const r = b - a * q;
    const m = x - u * q;
    b = a, a = r, x = u, u = m;
  }
  const gcd = b;
  if (gcd !== _1n2)
    throw new Error("invert: does not exist");
  return mod(x, modulo);
}
function assertIsSquare(Fp2, root, n) {
  const F = Fp2;
  if (!F.eql(F.sqr(root), n))
    throw new Error("Cannot find square root");
}
function aoddModulus(order3, fnName) {
  if ((order3 & _1n2) === _0n2)
    throw new Error(fnName + ": expected odd modulus, got " + order3);
}
function sqrt3mod4(Fp2, n) {
  const F = Fp2;
  const p1div4 = (F.ORDER + _1n2) / _4n;
  const root = F.pow(n, p1div4);
  assertIsSquare(F, root, n);
  return root;
}
function sqrt5mod8(Fp2, n) {
  const F = Fp2;
  const p5div8 = (F.ORDER - _5n) / _8n;
  const n2 = F.mul(n, _2n);
  const v = F.pow(n2, p5div8);
  const nv = F.mul(n, v);
  const i = F.mul(F.mul(nv, _2n), v);
  const root = F.mul(nv, F.sub(i, F.ONE));
  assertIsSquare(F, root, n);
  return root;
}
function sqrt9mod16(P) {
  const Fp_ = Field(P);
  const tn = tonelliShanks(P);
  const c1 = tn(Fp_, Fp_.neg(Fp_.ONE));
  const c2 = tn(Fp_, c1);
  const c3 = tn(Fp_, Fp_.neg(c1));
  const c4 = (P + _7n) / _16n;
  return ((Fp2, n) => {
    const F = Fp2;
    let tv1 = F.pow(n, c4);
    let tv2 = F.mul(tv1, c1);
    const tv3 = F.mul(tv1, c2);
    const tv4 = F.mul(tv1, c3);
    const e1 = F.eql(F.sqr(tv2), n);
    const e2 = F.eql(F.sqr(tv3), n);
    tv1 = F.cmov(tv1, tv2, e1);
    tv2 = F.cmov(tv4, tv3, e2);
    const e3 = F.eql(F.sqr(tv2), n);
    const root = F.cmov(tv1, tv2, e3);
    assertIsSquare(F, root, n);
    return root;
  });
}
function tonelliShanks(P) {
  if (P < _3n)
    throw new Error("sqrt is not defined for small field");
  aoddModulus(P, "tonelliShanks");
  let Q = P - _1n2;
  let S = 0;
  while (Q % _2n === _0n2) {
    Q /= _2n;
    S++;
  }
  let Z = _2n;
  const _Fp = Field(P);
  while (FpLegendre(_Fp, Z) === 1) {
    if (Z++ > 1e3)
      throw new Error("Cannot find square root: probably non-prime P");
  }
  if (S === 1)
    return sqrt3mod4;
  let cc = _Fp.pow(Z, Q);
  const Q1div2 = (Q + _1n2) / _2n;
  return function tonelliSlow(Fp2, n) {
    const F = Fp2;
    if (F.is0(n))
      return n;
    if (FpLegendre(F, n) !== 1)
      throw new Error("Cannot find square root");
    let M = S;
    let c = F.mul(F.ONE, cc);
    let t = F.pow(n, Q);
    let R = F.pow(n, Q1div2);
    while (!F.eql(t, F.ONE)) {
      if (F.is0(t))
        throw new Error("Cannot find square root: probably non-prime P");
      let i = 1;
      let t_tmp = F.sqr(t);
      while (!F.eql(t_tmp, F.ONE)) {
        i++;
        t_tmp = F.sqr(t_tmp);
        if (i === M)
          throw new Error("Cannot find square root");
      }
      const exponent = _1n2 << BigInt(M - i - 1);
      const b = F.pow(c, exponent);
      M = i;
      c = F.sqr(b);
      t = F.mul(t, c);
      R = F.mul(R, b);
    }
    return R;
  };
}
function FpSqrt(P) {
  aoddModulus(P, "Fp.sqrt");
  if (P % _4n === _3n)
    return sqrt3mod4;
  if (P % _8n === _5n)
    return sqrt5mod8;
  if (P % _16n === _9n)
    return sqrt9mod16(P);
  return tonelliShanks(P);
}
var isNegativeLE = (num, modulo) => (mod(num, modulo) & _1n2) === _1n2;
var FIELD_FIELDS = [
  "create",
  "isValid",
  "is0",
  "neg",
  "inv",
  "sqrt",
  "sqr",
  "eql",
  "add",
  "sub",
  "mul",
  "pow",
  "div",
  "addN",
  "subN",
  "mulN",
  "sqrN"
];
function validateField(field2) {
  aobject(field2, "field");
  if (typeof field2.ORDER !== "bigint")
    throw new TypeError('param "ORDER" is invalid: expected bigint, got ' + typeof field2.ORDER);
  asafenumber(field2.BYTES, "BYTES");
  asafenumber(field2.BITS, "BITS");
  for (const name of FIELD_FIELDS)
    afunction(field2[name], "field." + name);
  if (field2.BYTES < 1 || field2.BITS < 1)
    throw new Error("invalid field: expected BYTES/BITS > 0");
  if (field2.ORDER <= _1n2)
    throw new Error("invalid field: expected ORDER > 1, got " + field2.ORDER);
  return field2;
}
function FpInvertBatch(Fp2, nums, passZero = false) {
  validateField(Fp2);
  aarray(nums, "nums");
  abool2(passZero, "passZero");
  const F = Fp2;
  const inverted = new Array(nums.length).fill(passZero ? F.ZERO : void 0);
  const multipliedAcc = nums.reduce((acc, num, i) => {
    if (F.is0(num))
      return acc;
    inverted[i] = acc;
    return F.mul(acc, num);
  }, F.ONE);
  const invertedAcc = F.inv(multipliedAcc);
  nums.reduceRight((acc, num, i) => {
    if (F.is0(num))
      return acc;
    inverted[i] = F.mul(acc, inverted[i]);
    return F.mul(acc, num);
  }, invertedAcc);
  return inverted;
}
function FpLegendre(Fp2, n) {
  validateField(Fp2);
  const F = Fp2;
  aoddModulus(F.ORDER, "FpLegendre");
  const p1mod2 = (F.ORDER - _1n2) / _2n;
  const powered = F.pow(n, p1mod2);
  const yes = F.eql(powered, F.ONE);
  const zero = F.eql(powered, F.ZERO);
  const no = F.eql(powered, F.neg(F.ONE));
  if (!yes && !zero && !no)
    throw new Error("invalid Legendre symbol result");
  return yes ? 1 : zero ? 0 : -1;
}
function FpIsSquare(Fp2, n) {
  const l = FpLegendre(Fp2, n);
  return l !== -1;
}
function nLength(n, nBitLength) {
  if (nBitLength !== void 0)
    anumber3(nBitLength);
  if (n <= _0n2)
    throw new Error("invalid n length: expected positive n, got " + n);
  if (nBitLength !== void 0 && nBitLength < 1)
    throw new Error("invalid n length: expected positive bit length, got " + nBitLength);
  const bits = bitLen(n);
  if (nBitLength !== void 0 && nBitLength < bits)
    throw new Error(`invalid n length: expected nBitLength (${nBitLength}) >= bitLen(n) (${bits})`);
  const _nBitLength = nBitLength !== void 0 ? nBitLength : bits;
  const nByteLength = Math.ceil(_nBitLength / 8);
  return { nBitLength: _nBitLength, nByteLength };
}
var FIELD_SQRT = /* @__PURE__ */ new WeakMap();
var _Field = class {
  ORDER;
  BITS;
  BYTES;
  isLE;
  ZERO = _0n2;
  ONE = _1n2;
  _lengths;
  _mod;
  constructor(ORDER, opts = {}) {
    if (ORDER <= _1n2)
      throw new Error("invalid field: expected ORDER > 1, got " + ORDER);
    let _nbitLength = void 0;
    this.isLE = false;
    validateObject(opts, {}, {
      BITS: "number",
      sqrt: "function",
      isLE: "boolean",
      allowedLengths: "object",
      modFromBytes: "boolean"
    });
    const BITS = _getOwnOption(opts, "BITS");
    const sqrt = _getOwnOption(opts, "sqrt");
    const isLE = _getOwnOption(opts, "isLE");
    const allowedLengths = _getOwnOption(opts, "allowedLengths");
    const modFromBytes = _getOwnOption(opts, "modFromBytes");
    if (typeof BITS === "number")
      _nbitLength = BITS;
    if (typeof sqrt === "function")
      Object.defineProperty(this, "sqrt", { value: sqrt, enumerable: true });
    if (typeof isLE === "boolean")
      this.isLE = isLE;
    if (allowedLengths)
      this._lengths = Object.freeze(allowedLengths.slice());
    if (typeof modFromBytes === "boolean")
      this._mod = modFromBytes;
    const { nBitLength, nByteLength } = nLength(ORDER, _nbitLength);
    if (nByteLength > 2048)
      throw new Error("invalid field: expected ORDER of <= 2048 bytes");
    this.ORDER = ORDER;
    this.BITS = nBitLength;
    this.BYTES = nByteLength;
    Object.freeze(this);
  }
  create(num) {
    return mod(num, this.ORDER);
  }
  isValid(num) {
    if (typeof num !== "bigint")
      throw new TypeError("invalid field element: expected bigint, got " + typeof num);
    return _0n2 <= num && num < this.ORDER;
  }
  is0(num) {
    return num === _0n2;
  }
  // is valid and invertible
  isValidNot0(num) {
    return !this.is0(num) && this.isValid(num);
  }
  isOdd(num) {
    return (num & _1n2) === _1n2;
  }
  neg(num) {
    return mod(-num, this.ORDER);
  }
  eql(lhs, rhs) {
    return lhs === rhs;
  }
  sqr(num) {
    return mod(num * num, this.ORDER);
  }
  add(lhs, rhs) {
    return mod(lhs + rhs, this.ORDER);
  }
  sub(lhs, rhs) {
    return mod(lhs - rhs, this.ORDER);
  }
  mul(lhs, rhs) {
    return mod(lhs * rhs, this.ORDER);
  }
  pow(num, power) {
    return pow(num, power, this.ORDER);
  }
  div(lhs, rhs) {
    return mod(lhs * invert(rhs, this.ORDER), this.ORDER);
  }
  // Same as above, but doesn't normalize
  sqrN(num) {
    return num * num;
  }
  addN(lhs, rhs) {
    return lhs + rhs;
  }
  subN(lhs, rhs) {
    return lhs - rhs;
  }
  mulN(lhs, rhs) {
    return lhs * rhs;
  }
  inv(num) {
    return invert(num, this.ORDER);
  }
  sqrt(num) {
    let sqrt = FIELD_SQRT.get(this);
    if (!sqrt)
      FIELD_SQRT.set(this, sqrt = FpSqrt(this.ORDER));
    return sqrt(this, num);
  }
  toBytes(num) {
    return this.isLE ? numberToBytesLE(num, this.BYTES) : numberToBytesBE(num, this.BYTES);
  }
  fromBytes(bytes, skipValidation = false) {
    abytes3(bytes);
    abool2(skipValidation, "skipValidation");
    const { _lengths: allowedLengths, BYTES, isLE, ORDER, _mod: modFromBytes } = this;
    if (allowedLengths) {
      if (bytes.length < 1 || !allowedLengths.includes(bytes.length) || bytes.length > BYTES) {
        throw new Error("Field.fromBytes: expected " + allowedLengths + " bytes, got " + bytes.length);
      }
      const padded = new Uint8Array(BYTES);
      padded.set(bytes, isLE ? 0 : padded.length - bytes.length);
      bytes = padded;
    }
    if (bytes.length !== BYTES)
      throw new Error("Field.fromBytes: expected " + BYTES + " bytes, got " + bytes.length);
    let scalar = isLE ? bytesToNumberLE(bytes) : bytesToNumberBE(bytes);
    if (modFromBytes)
      scalar = mod(scalar, ORDER);
    if (!skipValidation) {
      if (!this.isValid(scalar))
        throw new Error("invalid field element: outside of range 0..ORDER");
    }
    return scalar;
  }
  // TODO: we don't need it here, move out to separate fn
  invertBatch(lst) {
    return FpInvertBatch(this, lst, true);
  }
  // We can't move this out because Fp6, Fp12 implement it
  // and it's unclear what to return in there.
  cmov(a, b, condition) {
    abool2(condition, "condition");
    return condition ? b : a;
  }
};
function Field(ORDER, opts = {}) {
  Object.freeze(_Field.prototype);
  return new _Field(ORDER, opts);
}

// node_modules/@noble/curves/abstract/curve.js
/*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) */
var _0n3 = /* @__PURE__ */ BigInt(0);
var _1n3 = /* @__PURE__ */ BigInt(1);
var _4n2 = /* @__PURE__ */ BigInt(4);
var BLIND_BYTES = 16;
var BLIND_BITS = 128;
var FW_WINDOW = 5;
var TABLE_BYTES_MAX = /* @__PURE__ */ (() => 2 ** 31)();
function validatePointCons(Point) {
  const pc = Point;
  if (typeof pc !== "function")
    throw new TypeError('"Point" expected constructor, got type=' + typeof Point);
  afunction(pc.fromAffine, "Point.fromAffine");
  afunction(pc.fromBytes, "Point.fromBytes");
  afunction(pc.fromHex, "Point.fromHex");
  aobject(pc.BASE, "Point.BASE");
  aobject(pc.ZERO, "Point.ZERO");
  validateField(pc.Fp);
  validateField(pc.Fn);
}
function normalizeZ(c, points) {
  validatePointCons(c);
  validateMSMPoints(points, c);
  const invertedZs = FpInvertBatch(c.Fp, points.map((p) => p.Z));
  return points.map((p, i) => c.fromAffine(p.toAffine(invertedZs[i])));
}
function validateW(W, bits, min = 1) {
  anumber3(W, "windowSize");
  if (W < min || W > bits)
    throw new RangeError("invalid window size, expected [" + min + ".." + bits + "], got W=" + W);
}
function validateTableBytes(numPoints, fpBytes) {
  const bytes = numPoints * (4 * fpBytes + 128);
  if (bytes > TABLE_BYTES_MAX)
    throw new RangeError("invalid window size: table would need ~" + Math.ceil(bytes / 2 ** 20) + " MiB, max " + TABLE_BYTES_MAX / 2 ** 20 + " MiB");
}
function probeRandomBytes(randomBytes3, length) {
  if (randomBytes3 === void 0)
    return void 0;
  afunction(randomBytes3, "randomBytes");
  try {
    const probe = randomBytes3(length);
    if (!isBytes3(probe) || probe.length !== length)
      return void 0;
  } catch {
    return void 0;
  }
  return randomBytes3;
}
function validateMSMPoints(points, c) {
  aarray(points, "points");
  points.forEach((p, i) => {
    if (!(p instanceof c))
      throw new Error("invalid point at index " + i);
  });
}
function validateMSMScalars(scalars, field2, maxScalar) {
  if (!Array.isArray(scalars))
    throw new Error("array of scalars expected");
  scalars.forEach((s, i) => {
    const ok = maxScalar === void 0 ? field2.isValid(s) : isPosBig(s) && s < maxScalar;
    if (!ok)
      throw new Error("invalid scalar at index " + i);
  });
}
var pointWindowSizes = /* @__PURE__ */ new WeakMap();
function getWindowSize(P) {
  return pointWindowSizes.get(P) || 1;
}
function oddMultiples(p, size) {
  const dbl = p.double();
  const t = [p];
  for (let j = 1; j < size; j++)
    t.push(t[j - 1].add(dbl));
  return t;
}
function wnafDigits(n, W) {
  const size = 2 ** W;
  const half = size / 2;
  const mask = BigInt(size - 1);
  const d = [];
  while (n > _0n3) {
    let w = 0;
    if (n & _1n3) {
      w = Number(n & mask);
      if (w >= half)
        w -= size;
      n -= BigInt(w);
    }
    d.push(w);
    n >>= _1n3;
  }
  return d;
}
function signedWindowDigits(n, W, windows) {
  const size = 2 ** W;
  const half = size / 2;
  const mask = BigInt(size - 1);
  const shiftBy = BigInt(W);
  const d = [];
  for (let w = 0; w < windows; w++) {
    let v = Number(n & mask);
    n >>= shiftBy;
    if (v > half) {
      v -= size;
      n += _1n3;
    }
    d.push(v);
  }
  if (n !== _0n3)
    throw new Error("invalid wnaf");
  return d;
}
function wnafWalk(zero, tables, digits) {
  let max = 0;
  for (const d of digits)
    max = Math.max(max, d.length);
  let acc = zero;
  for (let bit = max - 1; bit >= 0; bit--) {
    if (bit !== max - 1)
      acc = acc.double();
    for (let i = 0; i < digits.length; i++) {
      const w = digits[i][bit];
      if (w) {
        const item = tables[i][Math.abs(w) - 1 >> 1];
        acc = acc.add(w < 0 ? item.negate() : item);
      }
    }
  }
  return acc;
}
var ScalarMultiplier = class {
  Point;
  BASE;
  ZERO;
  randomBytes;
  wnafPrecomputes = /* @__PURE__ */ new WeakMap();
  baseCanBeBlinded;
  bits;
  // Parametrized with a given Point class (not individual point)
  constructor(Point, randomBytes3) {
    validatePointCons(Point);
    this.randomBytes = probeRandomBytes(randomBytes3, BLIND_BYTES);
    this.Point = Point;
    this.BASE = Point.BASE;
    this.ZERO = Point.ZERO;
    this.bits = Point.Fn.BITS;
  }
  /**
   * Creates a signed fixed-window wNAF precomputation table: for every window w, the
   * multiples `[1..2^(W−1)]⋅2^(w⋅W)⋅P`, flattened. All doublings are baked into the table,
   * so cached multiplication is additions-only. `windows = ceil(bits/W) + 1`: the extra
   * window absorbs the final carry of signed-digit recoding.
   * For a 256-bit curve and W=6, the table is 44⋅32 = 1408 points.
   * @param point - Point instance
   * @param W - window size
   * @param bits - scalar bitlength the table must cover
   */
  buildWnafTable(point, W, bits) {
    const windows = Math.ceil(bits / W) + 1;
    const half = 2 ** (W - 1);
    const comp = [];
    let base = point;
    for (let w = 0; w < windows; w++) {
      let acc = base;
      for (let i = 0; i < half; i++) {
        comp.push(acc);
        acc = acc.add(base);
      }
      base = comp[comp.length - 1].double();
    }
    return { W, bits, windows, comp };
  }
  /**
   * Implements ec multiplication using precomputed signed fixed-window wNAF tables.
   * Constant-time: fixed window count with one table addition per window — zero digits feed
   * the fake accumulator — and no doublings; the lookup scans the whole window slice.
   * Scalar bounds are validated by the public entry points ({@link ScalarMultiplier.mulCT},
   * {@link ScalarMultiplier.mulCTBlinded}, {@link ScalarMultiplier.mulUnsafe});
   * signedWindowDigits throws if `n` exceeds the table.
   * @returns real and fake (for const-time) points
   */
  wnafCachedCT(precomputes, n) {
    const { W, windows, comp } = precomputes;
    const half = 2 ** (W - 1);
    const digits = signedWindowDigits(n, W, windows);
    let p = this.ZERO;
    let f = this.BASE;
    for (let w = 0; w < windows; w++) {
      const digit = digits[w];
      const start = w * half;
      const idx = Math.abs(digit) - 1;
      let sel = comp[start];
      for (let i = 1; i < half; i++)
        sel = i === idx ? comp[start + i] : sel;
      const neg = sel.negate();
      if (digit === 0)
        f = f.add(comp[start]);
      else
        p = p.add(digit < 0 ? neg : sel);
    }
    return { p, f };
  }
  // Cache key is point identity plus (W, bits); at most two entries exist per point (public-width
  // `Fn.BITS` and blinded `Fn.BITS + BLIND_BITS`). Callers must not reuse the same point with
  // incompatible `transform(...)` layouts and expect a separate cache entry.
  getWnafPrecomputes(W, point, bits, transform) {
    let entries = this.wnafPrecomputes.get(point);
    let comp = entries?.find((entry) => entry.W === W && entry.bits === bits);
    if (!comp) {
      comp = this.buildWnafTable(point, W, bits);
      if (typeof transform === "function")
        comp = { ...comp, comp: transform(comp.comp) };
      if (!entries) {
        entries = [];
        this.wnafPrecomputes.set(point, entries);
      }
      entries.push(comp);
    }
    return comp;
  }
  assertPoint(point) {
    if (!(point instanceof this.Point))
      throw new TypeError('"point" expected Point instance, got type=' + typeof point);
  }
  // Shared prologue of the constant-time entry points. Rejects scalar 0: in key/signature-style
  // callers a zero scalar means broken upstream plumbing, and concrete Points already reject it.
  // Uses inRange instead of Fn.isValidNot0: validateField() only certifies the arithmetic subset.
  validateMulInput(point, scalar) {
    this.assertPoint(point);
    if (!inRange(scalar, _1n3, this.Point.Fn.ORDER))
      throw new Error("invalid scalar");
  }
  // Constant-time dispatch shared by mulCT / mulCTBlinded. Un-precomputed points (W===1, e.g.
  // ECDH peer keys) skip building a throwaway cached table in favor of a small fixed-window
  // multiply. `n` must be < 2^bits.
  runCT(point, n, bits, transform) {
    const W = getWindowSize(point);
    if (W === 1)
      return this.fixedWindowCT(point, n, bits);
    return this.wnafCachedCT(this.getWnafPrecomputes(W, point, bits, transform), n);
  }
  mulCT(point, scalar, transform) {
    this.validateMulInput(point, scalar);
    return this.runCT(point, scalar, this.bits, transform);
  }
  mulCTBlinded(point, scalar, transform) {
    this.validateMulInput(point, scalar);
    if (this.randomBytes === void 0)
      throw new Error("randomBytes is required for scalar blinding");
    const bits = this.Point.Fn.BITS + BLIND_BITS;
    const blind = this.randomBytes(BLIND_BYTES);
    if (!isBytes3(blind) || blind.length !== BLIND_BYTES)
      throw new Error("randomBytes returned invalid byte array");
    blind[0] = blind[0] & 63 | 128;
    const n = scalar + bytesToNumberBE(blind) * this.Point.Fn.ORDER;
    return this.runCT(point, n, bits, transform);
  }
  /**
   * Constant-time multiplication `n*point` for an un-precomputed point, via a small fixed window.
   * A cached wNAF table only pays off when reused; a flat 2^FW_WINDOW table (`size-1` adds) is
   * far cheaper to build for a single use. The point-operation sequence is independent of `n`:
   * build the table, then per window exactly FW_WINDOW doublings, a data-oblivious scan over
   * every table entry, and one addition (adds the identity when the window digit is 0 — never
   * skipped).
   *
   * `n` must be `< 2^bits`. Assumes complete addition (adding the identity costs the same as any
   * add), which holds for the Weierstrass/Edwards point types used here. The table is left in
   * projective form (no normalizeZ): normalizing this small a table costs more than the
   * mixed-add savings it would buy for a single multiply.
   * @returns real point `p`; `f` duplicates it only to match {@link wnafCachedCT}'s return shape
   * (this path needs no fake accumulator — its op-count is already scalar-independent).
   */
  fixedWindowCT(point, n, bits) {
    const W = FW_WINDOW;
    const size = 1 << W;
    const mask = bitMask(W);
    const table = new Array(size);
    table[0] = this.ZERO;
    for (let i = 1; i < size; i++)
      table[i] = table[i - 1].add(point);
    const windows = Math.ceil(bits / W);
    let acc = this.ZERO;
    for (let window = windows - 1; window >= 0; window--) {
      if (window !== windows - 1)
        for (let d = 0; d < W; d++)
          acc = acc.double();
      const digit = Number(n >> BigInt(window * W) & mask);
      let sel = table[0];
      for (let i = 1; i < size; i++)
        sel = i === digit ? table[i] : sel;
      acc = acc.add(sel);
    }
    return { p: acc, f: acc };
  }
  shouldBlind(point, cofactor) {
    if (this.randomBytes === void 0)
      return false;
    if (cofactor === _1n3)
      return true;
    if (point !== this.BASE)
      return false;
    if (this.baseCanBeBlinded === void 0)
      this.baseCanBeBlinded = this.mulUnsafe(this.BASE, this.Point.Fn.ORDER).is0();
    return this.baseCanBeBlinded;
  }
  mulSecret(point, scalar, cofactor, transform) {
    return this.shouldBlind(point, cofactor) ? this.mulCTBlinded(point, scalar, transform) : this.mulCT(point, scalar, transform);
  }
  mulUnsafe(point, scalar, transform) {
    this.assertPoint(point);
    if (!isPosBig(scalar))
      throw new Error("invalid scalar");
    const W = getWindowSize(point);
    if (W === 1 || scalar >= this.Point.Fn.ORDER)
      return mulAddUnsafe(this.Point, [point], [scalar], true);
    const precomputes = this.getWnafPrecomputes(W, point, this.bits, transform);
    return this.wnafCachedCT(precomputes, scalar).p;
  }
  // Remembers the window size used for precomputed wNAF multiplication of the given point
  // and drops any previously built tables. Usually only the base point is precomputed.
  // W=1 resets the point to the un-precomputed (table-less) paths.
  // W is additionally capped so tables stay under ~2 GiB ({@link TABLE_BYTES_MAX}).
  setWindowSize(point, W) {
    this.assertPoint(point);
    validateW(W, this.bits);
    const windows = Math.ceil((this.bits + BLIND_BITS) / W) + 1;
    validateTableBytes(windows * 2 ** (W - 1), this.Point.Fp.BYTES);
    pointWindowSizes.set(point, W);
    this.wnafPrecomputes.delete(point);
  }
  // True when a window size is set: tables themselves are built lazily on first multiply.
  hasWindowSize(point) {
    return getWindowSize(point) !== 1;
  }
};
function mulAddUnsafe(c, points, scalars, allowOversized = false) {
  validatePointCons(c);
  validateMSMPoints(points, c);
  abool2(allowOversized, "allowOversized");
  validateMSMScalars(scalars, c.Fn, allowOversized ? c.Fn.ORDER ** _4n2 : void 0);
  if (points.length !== scalars.length)
    throw new Error("arrays of points and scalars must have equal length");
  const tables = points.map((p) => oddMultiples(p, 4));
  const digits = scalars.map((n) => wnafDigits(n, 4));
  return wnafWalk(c.ZERO, tables, digits);
}
function createField(order3, field2, isLE) {
  if (field2) {
    if (field2.ORDER !== order3)
      throw new Error("Field.ORDER must match order: Fp == p, Fn == n");
    validateField(field2);
    return field2;
  } else {
    return Field(order3, { isLE });
  }
}
function createCurveFields(type, CURVE, curveOpts = {}, FpFnLE) {
  if (type !== "weierstrass" && type !== "edwards")
    throw new Error('expected curve type "weierstrass" or "edwards"');
  if (FpFnLE === void 0)
    FpFnLE = type === "edwards";
  if (!CURVE || typeof CURVE !== "object")
    throw new Error(`expected valid ${type} CURVE object`);
  validateObject(curveOpts);
  const _b = type === "weierstrass" ? "b" : "d";
  const own = {};
  for (const p of ["p", "n", "h", "Gx", "Gy", "a", _b]) {
    const val = _getOwnOption(CURVE, p);
    if (val !== void 0)
      own[p] = val;
  }
  for (const p of ["p", "n", "h"]) {
    const val = own[p];
    if (!(isPosBig(val) && val !== _0n3))
      throw new Error(`CURVE.${p} must be positive bigint`);
  }
  const Fp2 = createField(own.p, _getOwnOption(curveOpts, "Fp"), FpFnLE);
  const Fn = createField(own.n, _getOwnOption(curveOpts, "Fn"), FpFnLE);
  for (const p of ["Gx", "Gy", "a", _b]) {
    if (!Fp2.isValid(own[p]))
      throw new Error(`CURVE.${p} must be valid field element of CURVE.Fp`);
  }
  CURVE = Object.freeze({ ...CURVE, ...own });
  return { CURVE, Fp: Fp2, Fn };
}
function createKeygen(randomSecretKey, getPublicKey) {
  return function keygen(seed) {
    const secretKey = randomSecretKey(seed);
    return { secretKey, publicKey: getPublicKey(secretKey) };
  };
}

// node_modules/@noble/curves/abstract/edwards.js
/*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) */
var _0n4 = /* @__PURE__ */ BigInt(0);
var _1n4 = /* @__PURE__ */ BigInt(1);
var _2n2 = /* @__PURE__ */ BigInt(2);
var _4n3 = /* @__PURE__ */ BigInt(4);
var _8n2 = /* @__PURE__ */ BigInt(8);
function isEdValidXY(Fp2, CURVE, x, y) {
  const x2 = Fp2.sqr(x);
  const y2 = Fp2.sqr(y);
  const left = Fp2.add(Fp2.mul(CURVE.a, x2), y2);
  const right = Fp2.add(Fp2.ONE, Fp2.mul(CURVE.d, Fp2.mul(x2, y2)));
  return Fp2.eql(left, right);
}
function edwards(params, extraOpts = {}) {
  validateObject(extraOpts, {}, { FpFnLE: "boolean" }, "extraOpts");
  const opts = extraOpts;
  const validated = createCurveFields("edwards", params, opts, _getOwnOption(opts, "FpFnLE"));
  const { Fp: Fp2, Fn } = validated;
  let CURVE = validated.CURVE;
  const { h: cofactor } = CURVE;
  if (FpLegendre(Fp2, CURVE.a) !== 1)
    throw new Error("edwards: CURVE.a must be a square in Fp for complete addition formulas");
  if (FpLegendre(Fp2, CURVE.d) !== -1)
    throw new Error("edwards: CURVE.d must be a non-square in Fp for complete addition formulas");
  validateObject(opts, {}, { uvRatio: "function", randomBytes: "function" });
  const randomBytes3 = _getOwnOption(opts, "randomBytes") ?? randomBytes2;
  const uvRatioOpt = _getOwnOption(opts, "uvRatio");
  const MASK = _2n2 << BigInt(Fp2.BYTES * 8) - _1n4;
  if (!Fp2.isLE)
    throw new RangeError("edwards: Fp must be little-endian");
  if (Fp2.ORDER >= MASK >> _1n4)
    throw new RangeError("edwards: Fp needs a spare top bit for the sign of x, use wider Fp");
  function isOdd(n) {
    if (!Fp2.isOdd)
      throw new Error("Field does not have .isOdd()");
    return Fp2.isOdd(n);
  }
  const uvRatio2 = uvRatioOpt === void 0 ? (u, v) => {
    try {
      return { isValid: true, value: Fp2.sqrt(Fp2.div(u, v)) };
    } catch (e) {
      return { isValid: false, value: _0n4 };
    }
  } : uvRatioOpt;
  if (!isEdValidXY(Fp2, CURVE, CURVE.Gx, CURVE.Gy))
    throw new Error("bad curve params: generator point");
  const mulA = Fp2.eql(CURVE.a, Fp2.neg(Fp2.ONE)) ? (x) => Fp2.neg(x) : Fp2.eql(CURVE.a, Fp2.ONE) ? (x) => x : (x) => Fp2.mul(CURVE.a, x);
  function acoord(title, n, banZero = false) {
    const min = banZero ? _1n4 : _0n4;
    aInRange("coordinate " + title, n, min, Fp2.ORDER);
    return n;
  }
  function aedpoint(other) {
    if (!(other instanceof Point))
      throw new Error("EdwardsPoint expected");
  }
  class Point {
    static BASE = new Point(CURVE.Gx, CURVE.Gy, Fp2.ONE, Fp2.mul(CURVE.Gx, CURVE.Gy));
    static ZERO = new Point(Fp2.ZERO, Fp2.ONE, Fp2.ONE, Fp2.ZERO);
    static Fp = Fp2;
    static Fn = Fn;
    X;
    Y;
    Z;
    T;
    constructor(X, Y, Z, T) {
      this.X = acoord("x", X);
      this.Y = acoord("y", Y);
      this.Z = acoord("z", Z, true);
      this.T = acoord("t", T);
      Object.freeze(this);
    }
    static CURVE() {
      return CURVE;
    }
    /**
     * Create one extended Edwards point from affine coordinates.
     * Does NOT validate that the point is on-curve or torsion-free.
     * Use `.assertValidity()` on adversarial inputs.
     */
    static fromAffine(p) {
      if (p instanceof Point)
        throw new Error("extended point not allowed");
      const { x, y } = p || {};
      acoord("x", x);
      acoord("y", y);
      return new Point(x, y, Fp2.ONE, Fp2.mul(x, y));
    }
    // Uses algo from RFC8032 5.1.3.
    static fromBytes(bytes, zip215 = false) {
      const len = Fp2.BYTES;
      const { a, d } = CURVE;
      bytes = copyBytes(abytes3(bytes, len, "point"));
      abool2(zip215, "zip215");
      const normed = copyBytes(bytes);
      const lastByte = bytes[len - 1];
      normed[len - 1] = lastByte & ~128;
      const y = bytesToNumberLE(normed);
      const max = zip215 ? MASK : Fp2.ORDER;
      aInRange("point.y", y, _0n4, max);
      const y2 = Fp2.sqr(y);
      const u = Fp2.sub(y2, Fp2.ONE);
      const v = Fp2.sub(Fp2.mulN(d, y2), a);
      let { isValid, value: x } = uvRatio2(u, v);
      if (!isValid)
        throw new RangeError("bad point: invalid y coordinate");
      const isXOdd = isOdd(x);
      const isLastByteOdd = (lastByte & 128) !== 0;
      if (!zip215 && Fp2.is0(x) && isLastByteOdd)
        throw new RangeError("bad point: x=0 and x_0=1");
      if (isLastByteOdd !== isXOdd)
        x = Fp2.neg(x);
      return Point.fromAffine({ x, y: zip215 ? Fp2.create(y) : y });
    }
    static fromHex(hex3, zip215 = false) {
      return Point.fromBytes(hexToBytes2(hex3), zip215);
    }
    get x() {
      return this.toAffine().x;
    }
    get y() {
      return this.toAffine().y;
    }
    precompute(windowSize = 6, isLazy = true) {
      abool2(isLazy, "isLazy");
      wnaf.setWindowSize(this, windowSize);
      if (!isLazy)
        this.multiply(_2n2);
      return this;
    }
    // Useful in fromAffine() - not for fromBytes(), which always created valid points.
    assertValidity() {
      const p = this;
      const { a, d } = CURVE;
      if (p.is0())
        throw new RangeError("bad point: ZERO");
      const { X, Y, Z, T } = p;
      const X2 = Fp2.sqr(X);
      const Y2 = Fp2.sqr(Y);
      const Z2 = Fp2.sqr(Z);
      const Z4 = Fp2.sqr(Z2);
      const aX2 = Fp2.mul(X2, a);
      const left = Fp2.mul(Fp2.add(aX2, Y2), Z2);
      const right = Fp2.add(Z4, Fp2.mul(d, Fp2.mul(X2, Y2)));
      if (!Fp2.eql(left, right))
        throw new RangeError("bad point: equation left != right (1)");
      const XY = Fp2.mul(X, Y);
      const ZT = Fp2.mul(Z, T);
      if (!Fp2.eql(XY, ZT))
        throw new RangeError("bad point: equation left != right (2)");
    }
    // Compare one point to another.
    equals(other) {
      aedpoint(other);
      const { X: X1, Y: Y1, Z: Z1 } = this;
      const { X: X2, Y: Y2, Z: Z2 } = other;
      const X1Z2 = Fp2.mul(X1, Z2);
      const X2Z1 = Fp2.mul(X2, Z1);
      const Y1Z2 = Fp2.mul(Y1, Z2);
      const Y2Z1 = Fp2.mul(Y2, Z1);
      return Fp2.eql(X1Z2, X2Z1) && Fp2.eql(Y1Z2, Y2Z1);
    }
    is0() {
      return this.equals(Point.ZERO);
    }
    negate() {
      return new Point(Fp2.neg(this.X), this.Y, this.Z, Fp2.neg(this.T));
    }
    // Fast algo for doubling Extended Point.
    // https://hyperelliptic.org/EFD/g1p/auto-twisted-extended.html#doubling-dbl-2008-hwcd
    // Cost: 4M + 4S + 1*a + 6add + 1*2.
    double() {
      const { X: X1, Y: Y1, Z: Z1 } = this;
      const A = Fp2.sqr(X1);
      const B = Fp2.sqr(Y1);
      const C = Fp2.mul(Fp2.sqr(Z1), _2n2);
      const D = mulA(A);
      const x1y1 = Fp2.addN(X1, Y1);
      const E = Fp2.sub(Fp2.subN(Fp2.sqr(x1y1), A), B);
      const G = Fp2.addN(D, B);
      const F = Fp2.subN(G, C);
      const H = Fp2.subN(D, B);
      const X3 = Fp2.mul(E, F);
      const Y3 = Fp2.mul(G, H);
      const T3 = Fp2.mul(E, H);
      const Z3 = Fp2.mul(F, G);
      return new Point(X3, Y3, Z3, T3);
    }
    // Fast algo for adding 2 Extended Points.
    // https://hyperelliptic.org/EFD/g1p/auto-twisted-extended.html#addition-add-2008-hwcd
    // Cost: 9M + 1*a + 1*d + 7add.
    add(other) {
      aedpoint(other);
      const { d } = CURVE;
      const { X: X1, Y: Y1, Z: Z1, T: T1 } = this;
      const { X: X2, Y: Y2, Z: Z2, T: T2 } = other;
      const A = Fp2.mul(X1, X2);
      const B = Fp2.mul(Y1, Y2);
      const C = Fp2.mul(Fp2.mulN(T1, d), T2);
      const D = Fp2.mul(Z1, Z2);
      const E = Fp2.sub(Fp2.subN(Fp2.mulN(Fp2.addN(X1, Y1), Fp2.addN(X2, Y2)), A), B);
      const F = Fp2.subN(D, C);
      const G = Fp2.addN(D, C);
      const H = Fp2.sub(B, mulA(A));
      const X3 = Fp2.mul(E, F);
      const Y3 = Fp2.mul(G, H);
      const T3 = Fp2.mul(E, H);
      const Z3 = Fp2.mul(F, G);
      return new Point(X3, Y3, Z3, T3);
    }
    subtract(other) {
      aedpoint(other);
      return this.add(other.negate());
    }
    // Constant-time multiplication.
    multiply(scalar) {
      if (!Fn.isValidNot0(scalar))
        throw new RangeError("invalid scalar: expected 1 <= sc < curve.n");
      const { p, f } = wnaf.mulSecret(this, scalar, cofactor, normalize2);
      return normalize2([p, f])[0];
    }
    // Non-constant-time multiplication. Uses double-and-add algorithm.
    // It's faster, but should only be used when you don't care about
    // an exposed private key e.g. sig verification.
    // Keeps the same subgroup-scalar contract: 0 is allowed for public-scalar callers, but
    // n and larger values are rejected instead of being reduced mod n to the identity point.
    multiplyUnsafe(scalar) {
      if (!Fn.isValid(scalar))
        throw new RangeError("invalid scalar: expected 0 <= sc < curve.n");
      if (scalar === _0n4)
        return Point.ZERO;
      if (this.is0() || scalar === _1n4)
        return this;
      return wnaf.mulUnsafe(this, scalar, normalize2);
    }
    // Checks if point is of small order.
    // If you add something to small order point, you will have "dirty"
    // point with torsion component.
    // Clears cofactor and checks if the result is 0.
    isSmallOrder() {
      return this.clearCofactor().is0();
    }
    // Multiplies point by curve order and checks if the result is 0.
    // Returns `false` is the point is dirty.
    isTorsionFree() {
      return wnaf.mulUnsafe(this, CURVE.n).is0();
    }
    // Converts Extended point to default (x, y) coordinates.
    // Can accept precomputed Z^-1 - for example, from invertBatch.
    toAffine(invertedZ) {
      const p = this;
      let iz = invertedZ;
      if (iz != null && typeof iz !== "bigint")
        throw new TypeError('"invertedZ" expected bigint, got type=' + typeof iz);
      const { X, Y, Z } = p;
      const is0 = p.is0();
      if (iz == null)
        iz = is0 ? Fp2.create(_8n2) : Fp2.inv(Z);
      const x = Fp2.mul(X, iz);
      const y = Fp2.mul(Y, iz);
      const zz = Fp2.mul(Z, iz);
      if (is0)
        return { x: Fp2.ZERO, y: Fp2.ONE };
      if (!Fp2.eql(zz, Fp2.ONE))
        throw new Error("invZ was invalid");
      return { x, y };
    }
    clearCofactor() {
      if (cofactor === _1n4)
        return this;
      if (cofactor === _2n2)
        return this.double();
      if (cofactor === _4n3)
        return this.double().double();
      if (cofactor === _8n2)
        return this.double().double().double();
      return this.multiplyUnsafe(cofactor);
    }
    toBytes() {
      const { x, y } = this.toAffine();
      const bytes = Fp2.toBytes(y);
      bytes[bytes.length - 1] |= isOdd(x) ? 128 : 0;
      return bytes;
    }
    toHex() {
      return bytesToHex2(this.toBytes());
    }
    toString() {
      return `<Point ${this.is0() ? "ZERO" : this.toHex()}>`;
    }
  }
  const normalize2 = (points) => normalizeZ(Point, points);
  const wnaf = new ScalarMultiplier(Point, randomBytes3);
  if (wnaf.bits >= 6)
    Point.BASE.precompute(6);
  Object.freeze(Point.prototype);
  Object.freeze(Point);
  return Point;
}
function eddsa(Point, cHash, eddsaOpts = {}) {
  validatePointCons(Point);
  if (typeof cHash !== "function")
    throw new Error('"hash" function param is required');
  const hash = cHash;
  const opts = eddsaOpts;
  validateObject(opts, {}, {
    adjustScalarBytes: "function",
    randomBytes: "function",
    domain: "function",
    prehash: "function",
    zip215: "boolean",
    mapToCurve: "function",
    toMontgomery: "function",
    toMontgomerySecret: "function"
  });
  const prehash = _getOwnOption(opts, "prehash");
  const { BASE, Fp: Fp2, Fn } = Point;
  if (!Fn.isLE)
    throw new RangeError("eddsa: Fn must be little-endian");
  const outputLen = hash.outputLen;
  const expectedLen = 2 * Fp2.BYTES;
  if (outputLen !== void 0) {
    asafenumber(outputLen, "hash.outputLen");
    if (outputLen !== expectedLen)
      throw new Error(`hash.outputLen must be ${expectedLen}, got ${outputLen}`);
  }
  const randomBytes3 = _getOwnOption(opts, "randomBytes") ?? randomBytes2;
  const toMontgomery2 = _getOwnOption(opts, "toMontgomery");
  const toMontgomerySecret2 = _getOwnOption(opts, "toMontgomerySecret");
  const adjustScalarBytesOpt = _getOwnOption(opts, "adjustScalarBytes");
  const adjustScalarBytes2 = adjustScalarBytesOpt === void 0 ? (bytes) => bytes : adjustScalarBytesOpt;
  const domainOpt = _getOwnOption(opts, "domain");
  const domain = domainOpt === void 0 ? (data, ctx, phflag) => {
    abool2(phflag, "phflag");
    if (ctx.length || phflag)
      throw new Error("Contexts/pre-hash are not supported");
    return data;
  } : domainOpt;
  function modN_LE(hash2) {
    return Fn.create(bytesToNumberLE(hash2));
  }
  function getPrivateScalar(key) {
    const len = lengths2.secretKey;
    abytes3(key, lengths2.secretKey, "secretKey");
    const hashed = abytes3(hash(key), 2 * len, "hashedSecretKey");
    const head = adjustScalarBytes2(hashed.slice(0, len));
    const prefix2 = hashed.slice(len, 2 * len);
    const scalar = modN_LE(head);
    return { head, prefix: prefix2, scalar };
  }
  function getExtendedPublicKey(secretKey) {
    const { head, prefix: prefix2, scalar } = getPrivateScalar(secretKey);
    const point = BASE.multiply(scalar);
    const pointBytes = point.toBytes();
    return { head, prefix: prefix2, scalar, point, pointBytes };
  }
  function getPublicKey(secretKey) {
    return getExtendedPublicKey(secretKey).pointBytes;
  }
  function hashDomainToScalar(context = Uint8Array.of(), ...msgs) {
    const msg = concatBytes3(...msgs);
    return modN_LE(hash(domain(msg, abytes3(context, void 0, "context"), !!prehash)));
  }
  function sign(msg, secretKey, options = {}) {
    validateObject(options, {}, {}, "options");
    msg = copyBytes(abytes3(msg, void 0, "message"));
    let context = _getOwnOption(options, "context");
    if (context !== void 0)
      context = copyBytes(abytes3(context, void 0, "context"));
    if (prehash)
      msg = prehash(msg);
    const { prefix: prefix2, scalar, pointBytes } = getExtendedPublicKey(secretKey);
    const r = hashDomainToScalar(context, prefix2, msg);
    const R = BASE.multiply(r).toBytes();
    const k = hashDomainToScalar(context, R, pointBytes, msg);
    const s = Fn.create(r + k * scalar);
    if (!Fn.isValid(s))
      throw new Error("sign failed: invalid s");
    const rs = concatBytes3(R, Fn.toBytes(s));
    return abytes3(rs, lengths2.signature, "result");
  }
  const verifyOpts = {
    zip215: _getOwnOption(opts, "zip215")
  };
  function verify(sig, msg, publicKey, options = verifyOpts) {
    validateObject(options);
    const context = _getOwnOption(options, "context");
    const zip215Option = _getOwnOption(options, "zip215");
    const zip215 = zip215Option === void 0 ? !!verifyOpts.zip215 : zip215Option;
    const len = lengths2.signature;
    sig = copyBytes(abytes3(sig, len, "signature"));
    msg = abytes3(msg, void 0, "message");
    publicKey = copyBytes(abytes3(publicKey, lengths2.publicKey, "publicKey"));
    if (zip215 !== void 0)
      abool2(zip215, "zip215");
    domain(Uint8Array.of(), context === void 0 ? Uint8Array.of() : abytes3(context, void 0, "context"), !!prehash);
    if (prehash)
      msg = prehash(msg);
    const mid = len / 2;
    const r = sig.subarray(0, mid);
    const s = bytesToNumberLE(sig.subarray(mid, len));
    let A, R, SB;
    try {
      A = Point.fromBytes(publicKey, zip215);
      R = Point.fromBytes(r, zip215);
      SB = BASE.multiplyUnsafe(s);
    } catch (error) {
      return false;
    }
    if (!zip215 && A.isSmallOrder())
      return false;
    const k = hashDomainToScalar(context, r, publicKey, msg);
    const RkA = R.add(A.multiplyUnsafe(k));
    return RkA.subtract(SB).clearCofactor().is0();
  }
  const _size = Fp2.BYTES;
  const lengths2 = {
    secretKey: _size,
    publicKey: _size,
    signature: 2 * _size,
    seed: _size
  };
  function randomSecretKey(seed) {
    seed = seed === void 0 ? randomBytes3(lengths2.seed) : seed;
    return abytes3(seed, lengths2.seed, "seed");
  }
  function isValidSecretKey(key) {
    return isBytes3(key) && key.length === lengths2.secretKey;
  }
  function isValidPublicKey(key, zip215) {
    if (zip215 !== void 0)
      abool2(zip215, "zip215");
    try {
      return !!Point.fromBytes(key, zip215 === void 0 ? verifyOpts.zip215 : zip215);
    } catch (error) {
      return false;
    }
  }
  const utils = {
    getExtendedPublicKey,
    randomSecretKey,
    isValidSecretKey,
    isValidPublicKey,
    /** Converts an Edwards public key to a companion Montgomery public key. */
    toMontgomery(publicKey) {
      if (toMontgomery2 === void 0)
        throw new Error("Montgomery conversion is not supported for this curve");
      return toMontgomery2(Point.fromBytes(publicKey));
    },
    toMontgomerySecret(secretKey) {
      if (toMontgomerySecret2 === void 0)
        throw new Error("Montgomery conversion is not supported for this curve");
      return toMontgomerySecret2(secretKey);
    }
  };
  Object.freeze(lengths2);
  Object.freeze(utils);
  return Object.freeze({
    keygen: createKeygen(randomSecretKey, getPublicKey),
    getPublicKey,
    sign,
    verify,
    utils,
    Point,
    lengths: lengths2
  });
}

// node_modules/@noble/curves/ed25519.js
/*! noble-curves - MIT License (c) 2022 Paul Miller (paulmillr.com) */
var _1n5 = /* @__PURE__ */ BigInt(1);
var _2n3 = /* @__PURE__ */ BigInt(2);
var _5n2 = /* @__PURE__ */ BigInt(5);
var _8n3 = /* @__PURE__ */ BigInt(8);
var ed25519_CURVE_p = /* @__PURE__ */ BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffed");
var ed25519_CURVE = /* @__PURE__ */ (() => ({
  p: ed25519_CURVE_p,
  n: BigInt("0x1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed"),
  h: _8n3,
  a: BigInt("0x7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffec"),
  d: BigInt("0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3"),
  Gx: BigInt("0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a"),
  Gy: BigInt("0x6666666666666666666666666666666666666666666666666666666666666658")
}))();
function ed25519_pow_2_252_3(x) {
  const _10n = BigInt(10), _20n = BigInt(20), _40n = BigInt(40), _80n = BigInt(80);
  const P = ed25519_CURVE_p;
  const x2 = x * x % P;
  const b2 = x2 * x % P;
  const b4 = pow2(b2, _2n3, P) * b2 % P;
  const b5 = pow2(b4, _1n5, P) * x % P;
  const b10 = pow2(b5, _5n2, P) * b5 % P;
  const b20 = pow2(b10, _10n, P) * b10 % P;
  const b40 = pow2(b20, _20n, P) * b20 % P;
  const b80 = pow2(b40, _40n, P) * b40 % P;
  const b160 = pow2(b80, _80n, P) * b80 % P;
  const b240 = pow2(b160, _80n, P) * b80 % P;
  const b250 = pow2(b240, _10n, P) * b10 % P;
  const pow_p_5_8 = pow2(b250, _2n3, P) * x % P;
  return { pow_p_5_8, b2 };
}
function adjustScalarBytes(bytes) {
  bytes[0] &= 248;
  bytes[31] &= 127;
  bytes[31] |= 64;
  return bytes;
}
var ED25519_SQRT_M1 = /* @__PURE__ */ BigInt("19681161376707505956807079304988542015446066515923890162744021073123829784752");
function uvRatio(u, v) {
  const P = ed25519_CURVE_p;
  const v3 = mod(v * v * v, P);
  const v7 = mod(v3 * v3 * v, P);
  const pow3 = ed25519_pow_2_252_3(u * v7).pow_p_5_8;
  let x = mod(u * v3 * pow3, P);
  const vx2 = mod(v * x * x, P);
  const root1 = x;
  const root2 = mod(x * ED25519_SQRT_M1, P);
  const useRoot1 = vx2 === u;
  const useRoot2 = vx2 === mod(-u, P);
  const noRoot = vx2 === mod(-u * ED25519_SQRT_M1, P);
  if (useRoot1)
    x = root1;
  if (useRoot2 || noRoot)
    x = root2;
  if (isNegativeLE(x, P))
    x = mod(-x, P);
  return { isValid: useRoot1 || useRoot2, value: x };
}
var ed25519_Point = /* @__PURE__ */ edwards(ed25519_CURVE, { uvRatio });
var Fp = /* @__PURE__ */ (() => ed25519_Point.Fp)();
function toMontgomery(point) {
  const { y } = point;
  return Fp.toBytes(Fp.div(_1n5 + y, _1n5 - y));
}
function toMontgomerySecret(secretKey) {
  const size = ed25519_Point.Fp.BYTES;
  abytes2(secretKey, size);
  return adjustScalarBytes(sha512(secretKey.subarray(0, size))).slice(0, size);
}
function ed(opts) {
  return eddsa(ed25519_Point, sha512, Object.assign({ adjustScalarBytes, toMontgomery, toMontgomerySecret, zip215: true }, opts));
}
var ed25519 = /* @__PURE__ */ ed({});

// packages/core/dist/platform.js
var field = 2n ** 255n - 19n;
var order = 2n ** 252n + 27742317777372353535851937790883648493n;
var ofOrder8 = ["26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"];
var pkcs8 = "302e020100300506032b657004220420";
function isPlainPoint(point) {
  const bytes = Uint8Array.from(point.subarray(0, 32));
  bytes[31] &= 127;
  const y = readLittleEndian(bytes, 0, 32);
  return y > 1n && y < field - 1n && !ofOrder8.includes(encodeHex(bytes));
}
var isPlain = (key, signature) => signature.length === 64 && isPlainPoint(key) && isPlainPoint(signature) && readLittleEndian(signature, 32, 32) < order;
var checkCrafted = (check2) => check2(decodeHex("cdb267ce40c5cd45306fa5d2f29731459387dbf9eb933b7bd5aed9a765b88d4d"), decodeHex("e47d62c63f830dc7a6851a0b1f33ae4bb2f507fb6cffec4011eaccd55b53f56c"), decodeHex("160a1cb0dc9c0258cd0a7d23e94d8fa878bcb1925f2c64246b2dee1796bed5125ec6bc982a269b723e0668e540911a9a6a58921d6925e434ab10aa7940551a09"));
function nodeCrypto() {
  const { process: process2 } = globalThis;
  return process2?.getBuiltinModule?.("node:crypto");
}
var hashing;
function sha2562(data) {
  try {
    const digest = (hashing ??= nodeCrypto() ?? {}).hash?.("sha256", data, "buffer");
    return digest === void 0 ? sha256(data) : new Uint8Array(digest);
  } catch {
    hashing = {};
    return sha256(data);
  }
}
var checkInNode = (key, message, signature) => {
  const x = btoa(String.fromCharCode(...key)).replaceAll("+", "-").replaceAll("/", "_").replace("=", "");
  return nodeCrypto().verify(null, message, { key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" }, signature);
};
var checkInWebCrypto = async (key, message, signature) => crypto.subtle.verify("Ed25519", await crypto.subtle.importKey("raw", key.slice(), "Ed25519", false, ["verify"]), signature.slice(), message.slice());
var isNodeStrict;
var isWebCryptoStrict;
function holdsInNode(key, message, signature) {
  try {
    isNodeStrict ??= nodeCrypto() !== void 0 && !checkCrafted(checkInNode);
    return isNodeStrict && isPlain(key, signature) && checkInNode(key, message, signature);
  } catch {
    return false;
  }
}
async function holdsInWebCrypto(key, message, signature) {
  if (nodeCrypto() !== void 0 || !isPlain(key, signature)) {
    return false;
  }
  isWebCryptoStrict ??= checkCrafted(checkInWebCrypto).then((holds2) => !holds2, () => false);
  return await isWebCryptoStrict && checkInWebCrypto(key, message, signature).catch(() => false);
}
function signerInNode(seed) {
  try {
    const node = nodeCrypto();
    const key = node.createPrivateKey({ key: concatBytes(decodeHex(pkcs8), seed), format: "der", type: "pkcs8" });
    const sign = (message) => new Uint8Array(node.sign(null, message, key));
    sign(Uint8Array.of(0));
    return sign;
  } catch {
    return void 0;
  }
}

// packages/core/dist/signature.js
var order2 = ed25519.Point.Fn.ORDER;
var maxRemembered = 1024;
var remembered = /* @__PURE__ */ new Map();
var nameOf = (key, signature) => key + String.fromCharCode(32, ...signature);
function remember(key, message, signature) {
  remembered.set(nameOf(key, signature), new Uint8Array(message));
  if (remembered.size > maxRemembered) {
    remembered.delete(remembered.keys().next().value);
  }
  return true;
}
function decodePoint(bytes) {
  try {
    return ed25519.Point.fromBytes(bytes, true);
  } catch {
    return void 0;
  }
}
function verifySignature(key, message, signature) {
  if (signature.length !== 64) {
    return false;
  }
  const known = remembered.get(nameOf(key, signature));
  if (known !== void 0 && compareBytes(known, message) === 0) {
    return true;
  }
  const publicKey = keyBytes(key);
  return (holdsInNode(publicKey, message, signature) || holdsStrictly(publicKey, message, signature)) && remember(key, message, signature);
}
function holdsStrictly(publicKey, message, signature) {
  const a = decodePoint(publicKey);
  const s = readLittleEndian(signature, 32, 32);
  if (a === void 0 || s >= order2 || a.isSmallOrder()) {
    return false;
  }
  const r = signature.subarray(0, 32);
  const k = readLittleEndian(sha512(concatBytes(r, publicKey, message)), 0, 64) % order2;
  const expected = ed25519.Point.BASE.multiplyUnsafe(s).subtract(a.multiplyUnsafe(k));
  return compareBytes(expected.toBytes(), r) === 0 && !expected.isSmallOrder();
}
function verifyIntentSignature(key, message, signature) {
  if (verifySignature(key, message, signature)) {
    return true;
  }
  if (signature.length !== 64 || decodePoint(signature.subarray(0, 32))?.isSmallOrder()) {
    return false;
  }
  return ed25519.verify(signature, message, keyBytes(key), { zip215: false });
}
async function verifyAnswer(key, message, signature) {
  return await holdsInWebCrypto(keyBytes(key), message, signature) ? remember(key, message, signature) : verifySignature(key, message, signature);
}
function isOnCurve(key) {
  return decodePoint(keyBytes(key)) !== void 0;
}
function isSmallOrder(key) {
  return decodePoint(keyBytes(key))?.isSmallOrder() ?? false;
}

// packages/core/dist/cbor.js
var cborMajor = { uint: 0, negative: 1, bytes: 2, text: 3, list: 4, map: 5, tag: 6, simple: 7 };
var CborFault = class extends Error {
};
var maxUint64 = (1n << 64n) - 1n;
function cborHead(major, argument) {
  const n = BigInt(argument);
  const [size, info] = n < 24n ? [0, Number(n)] : n < 1n << 8n ? [1, 24] : n < 1n << 16n ? [2, 25] : n < 1n << 32n ? [4, 26] : [8, 27];
  const out = new Uint8Array(1 + size);
  out[0] = major << 5 | info;
  let rest = n;
  for (let k = size; k > 0; k--) {
    out[k] = Number(rest & 255n);
    rest >>= 8n;
  }
  return out;
}
var Link = class {
  cid;
  constructor(cid) {
    this.cid = cid;
  }
};
function encodeCbor(value) {
  if (value === null) {
    return Uint8Array.of(246);
  }
  if (typeof value === "bigint" || typeof value === "number") {
    if (BigInt(value) < 0n || BigInt(value) > maxUint64) {
      throw new RangeError(`no format of Paradox has the integer ${value}`);
    }
    return cborHead(cborMajor.uint, value);
  }
  if (typeof value === "string") {
    const bytes = utf8Bytes(value);
    return concatBytes(cborHead(cborMajor.text, bytes.length), bytes);
  }
  if (value instanceof Uint8Array) {
    return concatBytes(cborHead(cborMajor.bytes, value.length), value);
  }
  if (value instanceof Link) {
    return concatBytes(cborHead(cborMajor.tag, 42), cborHead(cborMajor.bytes, value.cid.length + 1), Uint8Array.of(0), value.cid);
  }
  if (Array.isArray(value)) {
    return concatBytes(cborHead(cborMajor.list, value.length), ...value.map((v) => encodeCbor(v)));
  }
  const entries = Object.entries(value).filter((e) => e[1] !== void 0).map(([name, v]) => [utf8Bytes(name), encodeCbor(v)]).sort(([a], [b]) => a.length - b.length || compareBytes(a, b));
  return concatBytes(cborHead(cborMajor.map, entries.length), ...entries.flatMap(([name, v]) => [cborHead(cborMajor.text, name.length), name, v]));
}
var deepest = 8;
var CborReader = class {
  bytes;
  at = 0;
  constructor(bytes) {
    this.bytes = bytes;
  }
  /** Reports whether all bytes are taken. */
  get done() {
    return this.at === this.bytes.length;
  }
  /** Takes a major type and its argument. */
  head() {
    const first = this.take(1)[0];
    const major = first >> 5;
    const info = first & 31;
    if (info < 24) {
      return { major, n: BigInt(info) };
    }
    if (info > 27) {
      throw new CborFault("has an indefinite or reserved length, which dag-cbor does not have");
    }
    const size = 1 << info - 24;
    let n = 0n;
    for (const b of this.take(size)) {
      n = n << 8n | BigInt(b);
    }
    if (n < (size === 1 ? 24n : 1n << BigInt(4 * size))) {
      throw new CborFault("has a number or length that is not in the fewest bytes");
    }
    return { major, n };
  }
  /** Takes the head of one major type. */
  expect(major, what) {
    const head = this.head();
    if (head.major !== major) {
      throw new CborFault(`must be ${what}`);
    }
    return head.n;
  }
  /** Takes so many bytes; they lie in the input. */
  take(n) {
    if (BigInt(n) > BigInt(this.bytes.length - this.at)) {
      throw new CborFault("ends too early");
    }
    const from = this.at;
    this.at += Number(n);
    return this.bytes.subarray(from, this.at);
  }
  /** Takes a byte or text string of at most `longest` bytes. */
  string(major, what, longest) {
    const n = this.expect(major, what);
    if (n > BigInt(longest)) {
      throw new CborFault(`is longer than ${longest} bytes`);
    }
    return this.take(n);
  }
  /** Takes one item of any kind that the formats have. */
  value(depth = deepest) {
    if (depth === 0) {
      throw new CborFault("is nested too deep");
    }
    const { major, n } = this.head();
    switch (major) {
      case cborMajor.uint:
        return n;
      case cborMajor.bytes:
        return this.take(n).slice();
      case cborMajor.text:
        return decodeUtf8(this.take(n));
      case cborMajor.list:
        return this.list(n, depth);
      case cborMajor.map:
        return this.map(n, depth);
      case cborMajor.tag:
        return this.link(n);
      case cborMajor.simple:
        if (n === 22n && this.bytes[this.at - 1] === 246) {
          return null;
        }
        if ((n === 20n || n === 21n) && this.bytes[this.at - 1] === 224 + Number(n)) {
          return n === 21n;
        }
        throw new CborFault("has a float or simple value");
      default:
        throw new CborFault("has a negative integer");
    }
  }
  list(n, depth) {
    const out = [];
    for (let k = 0n; k < n; k++) {
      out.push(this.value(depth - 1));
    }
    return out;
  }
  map(n, depth) {
    const out = /* @__PURE__ */ new Map();
    let last;
    for (let k = 0n; k < n; k++) {
      const name = this.take(this.expect(cborMajor.text, "a map with names of text"));
      if (last !== void 0 && (last.length - name.length || compareBytes(last, name)) >= 0) {
        throw new CborFault("has a name that stands twice or out of order");
      }
      last = name;
      out.set(decodeUtf8(name), this.value(depth - 1));
    }
    return out;
  }
  link(tag) {
    if (tag !== 42n) {
      throw new CborFault("has a tag that is not a link");
    }
    const bytes = this.take(this.expect(cborMajor.bytes, "a link"));
    if (bytes[0] !== 0) {
      throw new CborFault("has a link without its prefix");
    }
    return new Link(bytes.slice(1));
  }
};
var decoder;
function decodeUtf8(bytes) {
  try {
    return (decoder ??= new TextDecoder("utf-8", { fatal: true, ignoreBOM: true })).decode(bytes);
  } catch {
    throw new CborFault("has a text that is not UTF-8");
  }
}

// packages/core/dist/networkfile.js
var newestVersion = 5;
var paramBounds = {
  min_intents: [1, 1e5],
  max_intents: [1, 1e5],
  max_batch_bytes: [4 << 10, 32 << 20],
  tick_ms: [1, 36e5],
  max_wait_ms: [1, 36e5],
  bundle_age_ms: [0, 36e5],
  view_timeout_ms: [1, 36e5],
  view_timeout_max_ms: [1, 36e5],
  takeover_delay_ms: [1, 36e5],
  cut_margin_slots: [0, 1e3],
  max_wallets: [2, 6e4],
  max_items: [1, 1 << 20]
};
var amendedLimits = ["max_intents", "max_batch_bytes", "max_wallets", "max_items", "settler_bps"];

// packages/core/dist/intent/fields.js
var wireFields = [
  "v",
  "to",
  "ask",
  "fee",
  "sig",
  "ends",
  "from",
  "item",
  "kind",
  "memo",
  "mint",
  "nonce",
  "amount",
  "payees",
  "period",
  "shares",
  "signer",
  "actions",
  "created",
  "expires",
  "network",
  "royalty",
  "quantity",
  "replaces",
  "max_volume"
];
var textFields = [
  "network",
  "kind",
  "from",
  "signer",
  "to",
  "mint",
  "amount",
  "shares",
  "fee",
  "item",
  "royalty",
  "quantity",
  "ask",
  "max_volume",
  "period",
  "payees",
  "ends",
  "replaces",
  "actions",
  "nonce",
  "created",
  "expires",
  "memo"
];
var standingFields = ["ends", "payees", "period", "replaces"];
var maxInteger = (1n << 63n) - 1n;
var maxUint642 = (1n << 64n) - 1n;
function refused(code, field2, detail) {
  return new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code, field: field2, detail });
}
function malformed(field2, detail) {
  return refused("bad_encoding", field2, detail);
}
var common = ["v", "sig", "from", "kind", "nonce", "created", "expires", "network"];
var kinds = {
  pay: { must: ["to", "mint", "amount"], may: ["signer", "fee", "memo", "shares"] },
  ask: { must: ["mint", "amount", "item"], may: ["to", "quantity", "memo", "shares"] },
  buy: { must: ["mint", "amount", "ask"], may: ["signer", "fee"] },
  cancel: { must: [], may: ["signer"] },
  session: { must: ["to", "mint", "max_volume", "actions"], may: standingFields },
  revoke: { must: ["to"], may: [] },
  issue: { must: ["to", "item"], may: ["royalty"] }
};
function isFungible(item) {
  return item !== void 0 && item !== "" && !item.includes("/");
}
function presentFields(i) {
  const have = new Set(common);
  for (const f of kindFields(i.kind)?.must ?? []) {
    if (f === "amount" || f === "max_volume") {
      have.add(f);
    }
  }
  const put = (f, value) => {
    if (value !== void 0 && value !== "" && value !== 0n) {
      have.add(f);
    }
  };
  put("to", i.to);
  put("ask", i.ask);
  put("fee", i.fee);
  put("item", i.item);
  put("memo", i.memo);
  put("mint", i.mint);
  put("amount", i.amount);
  put("signer", i.signer);
  put("actions", i.actions?.length ? i.actions : void 0);
  put("quantity", i.quantity);
  put("max_volume", i.maxVolume);
  put("ends", i.ends);
  put("period", i.period);
  put("payees", i.payees?.length ? i.payees : void 0);
  put("replaces", i.replaces);
  put("shares", i.shares?.length ? i.shares : void 0);
  put("royalty", i.royalty);
  if (i.kind === "ask" && isFungible(i.item)) {
    have.add("quantity");
  }
  return have;
}
function kindFields(kind) {
  return Object.hasOwn(kinds, kind) ? kinds[kind] : void 0;
}
function checkFields(kind, have, item) {
  const of = kindFields(kind);
  if (of === void 0) {
    throw malformed("kind", "is none of pay, ask, buy, cancel, session, revoke, issue");
  }
  const must = /* @__PURE__ */ new Set([...common, ...of.must]);
  const missing = wireFields.find((f) => must.has(f) && !have.has(f));
  if (missing !== void 0) {
    throw malformed(missing, `is missing; every ${kind} must have it`);
  }
  const foreign = wireFields.find((f) => have.has(f) && !must.has(f) && !of.may.includes(f));
  if (foreign !== void 0) {
    throw malformed(foreign, `is not a field of any ${kind}; leave it out`);
  }
  if (kind !== "ask") {
    return;
  }
  if (isFungible(item) && !have.has("quantity")) {
    throw malformed("quantity", "is missing; an ask for a mint must have it");
  }
  if (!isFungible(item) && have.has("quantity")) {
    throw malformed("quantity", "is not a field of an ask for an item; leave it out");
  }
}

// packages/core/dist/record.js
var RecordReader = class _RecordReader {
  fields;
  constructor(value) {
    if (!(value instanceof Map)) {
      throw new CborFault("must be a map");
    }
    this.fields = new Map(value);
  }
  optional(name) {
    const value = this.fields.get(name);
    this.fields.delete(name);
    return value;
  }
  take(name) {
    const value = this.optional(name);
    if (value === void 0) {
      throw new CborFault(`${name} is missing`);
    }
    return value;
  }
  uint(name, most) {
    const value = this.take(name);
    if (typeof value !== "bigint" || value > BigInt(most)) {
      throw new CborFault(`${name} must be an integer of at most ${most}`);
    }
    return Number(value);
  }
  u32(name) {
    return this.uint(name, 4294967295);
  }
  /** Takes an integer of at most 2^63−1. */
  integer(name) {
    const value = this.take(name);
    if (typeof value !== "bigint" || value > maxInteger) {
      throw new CborFault(`${name} must be an integer of at most 2^63-1`);
    }
    return value;
  }
  positive(name) {
    const value = this.integer(name);
    if (value === 0n) {
      throw new CborFault(`${name} must be at least 1`);
    }
    return value;
  }
  bytesUpTo(name, most) {
    const value = this.take(name);
    if (!(value instanceof Uint8Array) || value.length > most) {
      throw new CborFault(`${name} must be at most ${most} bytes`);
    }
    return value;
  }
  bytes(name, size) {
    const value = this.bytesUpTo(name, size);
    if (value.length !== size) {
      throw new CborFault(`${name} must be ${size} bytes`);
    }
    return value;
  }
  text(name, longest) {
    const value = this.take(name);
    if (typeof value !== "string" || utf8Bytes(value).length > longest) {
      throw new CborFault(`${name} must be text of at most ${longest} bytes`);
    }
    return value;
  }
  list(name) {
    const value = this.take(name);
    if (!Array.isArray(value)) {
      throw new CborFault(`${name} must be a list`);
    }
    return value;
  }
  nested(name, value) {
    if (!(value instanceof Map)) {
      throw new CborFault(`${name} must hold maps`);
    }
    return new _RecordReader(value);
  }
  version() {
    if (this.take("v") !== 1n) {
      throw new CborFault("v must be 1");
    }
  }
  end() {
    const [unknown] = this.fields.keys();
    if (unknown !== void 0) {
      throw new CborFault(`${unknown} is not a field`);
    }
  }
};
function readRecord(what, bytes, longest, read) {
  try {
    if (bytes.length > longest) {
      throw new CborFault(`it has ${bytes.length} bytes, at most ${longest} are allowed`);
    }
    const reader = new CborReader(bytes);
    const record = new RecordReader(reader.value());
    if (!reader.done) {
      throw new CborFault("bytes follow it");
    }
    const out = read(record);
    record.end();
    return out;
  } catch (error) {
    throw error instanceof CborFault ? new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_CBOR, { what, detail: error.message }) : error;
  }
}

// packages/core/dist/amendment.js
var numbers = ["version", "notice", ...amendedLimits];
function mintFields({ mint, symbol, decimals, token2022, accepts }) {
  return { mint: keyBytes(mint), symbol, decimals, token_2022: token2022 && 1, accepts };
}
function amendmentFields({ mint, ...rest }) {
  return { ...rest, mint: mint && mintFields(mint) };
}
function isLaterAmendment(value) {
  if (!(value instanceof Map)) {
    return false;
  }
  const known = ["mint", "fee_bps", ...numbers];
  return [...value.keys()].some((key) => !known.includes(key)) || Number(value.get("version")) > newestVersion;
}
function decodeAmendment(value) {
  if (isLaterAmendment(value)) {
    throw new CborFault("the network has adopted rules of a later release; upgrade the client");
  }
  const r = new RecordReader(value);
  const present = numbers.filter((name) => value.has(name));
  const mint = r.optional("mint");
  const hasFee = value.has("fee_bps");
  if (mint === void 0 && !hasFee && present.length === 0) {
    throw new CborFault("the amendment changes nothing");
  }
  const raised = Object.fromEntries(present.map((name) => [name, Number(r.positive(name))]));
  return { ...raised, ...hasFee && { fee_bps: r.uint("fee_bps", 1e4) }, ...mint !== void 0 && { mint: decodeMint(r.nested("mint", mint)) } };
}
function decodeMint(r) {
  const mint = keyFromBytes(r.bytes("mint", 32));
  const symbol = r.text("symbol", 10);
  const decimals = r.uint("decimals", 255);
  const program = r.optional("token_2022");
  const accepts = r.optional("accepts");
  r.end();
  if (program !== void 0 && program !== 1n) {
    throw new CborFault("token_2022 must be 1");
  }
  if (accepts !== void 0 && !isNames(accepts)) {
    throw new CborFault("accepts must be a list of names");
  }
  return { mint, symbol, decimals, ...program && { token2022: true }, ...accepts && { accepts } };
}
var isNames = (value) => Array.isArray(value) && value.length > 0 && value.every((name) => typeof name === "string");

// packages/core/dist/founding.js
function foundingMarks(f) {
  const mints = f.mints.map(({ mint, symbol, decimals, token2022, accepts }) => ({ mint, symbol, decimals, token_2022: token2022, accepts }));
  const fields = [
    f.version,
    f.name,
    f.programId,
    f.codeHash,
    f.cluster,
    f.members,
    f.withdrawDelay,
    f.dropTime,
    f.gap,
    f.feeOwner,
    f.feeBps,
    mints,
    f.maxAge,
    f.time,
    f.params
  ];
  return concatBytes(...fields.map((value) => sha256(utf8Bytes(JSON.stringify(value))).subarray(0, 8)));
}
function foundingMessage(hash, marks2) {
  return concatBytes(utf8Bytes("paradox/founding/2"), hashBytes(hash), marks2);
}
function foundingFault(file, hash, signatures) {
  const marks2 = foundingMarks(file);
  const message = foundingMessage(hash, marks2);
  const signed = /* @__PURE__ */ new Set();
  for (const s of signatures) {
    const name = file.members.find((m) => m.key === s.key)?.name;
    if (name === void 0 || signed.has(name)) {
      return `has one of ${s.key}, who is not a member, or signed twice`;
    }
    if (s.network !== hash || s.marks !== encodeHex(marks2) || !verifySignature(s.key, message, signatureBytes(s.sig))) {
      return `has one of ${name} that is not of this file`;
    }
    signed.add(name);
  }
  const missing = file.members.filter((m) => !signed.has(m.name)).map((m) => m.name);
  return signatures.length > 0 && missing.length > 0 ? `lacks that of ${missing.join(", ")}` : void 0;
}

// packages/core/dist/json.js
var JsonNumber = class {
  text;
  constructor(text3) {
    this.text = text3;
  }
};
var JsonObject = class {
  members;
  constructor(members) {
    this.members = members;
  }
};
var deepest2 = 32;
var mostValues = 2e5;
var JsonFault = class extends Error {
};
function readJson(text3) {
  const reader = new JsonReader(text3);
  const value = reader.value(deepest2);
  reader.end();
  return value;
}
var JsonReader = class {
  text;
  at = 0;
  values = 0;
  constructor(text3) {
    this.text = text3;
  }
  value(depth) {
    if (depth === 0) {
      throw this.fault("it is nested too deep");
    }
    if (this.values++ > mostValues) {
      throw this.fault("there are too many values");
    }
    this.space();
    switch (this.text[this.at]) {
      case "{":
        return this.object(depth);
      case "[":
        return this.array(depth);
      case '"':
        return this.string();
      default:
        return this.word();
    }
  }
  end() {
    this.space();
    if (this.at < this.text.length) {
      throw this.fault("something follows the JSON value");
    }
  }
  fault(problem2) {
    const lines = this.text.slice(0, this.at).split("\n");
    return new JsonFault(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem2}`);
  }
  space() {
    while (" 	\n\r".includes(this.text[this.at] ?? "x")) {
      this.at++;
    }
  }
  /** Takes one of the characters, after white space. */
  mark(of) {
    this.space();
    const c = this.text[this.at] ?? "";
    if (c === "" || !of.includes(c)) {
      throw this.fault(`one of ${of} is wanted`);
    }
    this.at++;
    return c;
  }
  object(depth) {
    const members = [];
    this.mark("{");
    this.space();
    if (this.text[this.at] === "}") {
      this.at++;
      return new JsonObject(members);
    }
    do {
      this.space();
      if (this.text[this.at] !== '"') {
        throw this.fault("a name is wanted");
      }
      const name = this.string();
      this.mark(":");
      members.push([name, this.value(depth - 1)]);
    } while (this.mark(",}") === ",");
    return new JsonObject(members);
  }
  array(depth) {
    const items = [];
    this.mark("[");
    this.space();
    if (this.text[this.at] === "]") {
      this.at++;
      return items;
    }
    do {
      items.push(this.value(depth - 1));
    } while (this.mark(",]") === ",");
    return items;
  }
  string() {
    const match = sticky(/"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4}))*"/y, this.text, this.at);
    if (match === void 0) {
      throw this.fault("a string that is not JSON");
    }
    this.at += match.length;
    return JSON.parse(match);
  }
  word() {
    const match = sticky(/true|false|null|-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y, this.text, this.at);
    if (match === void 0) {
      throw this.fault("a value is wanted");
    }
    this.at += match.length;
    return match === "true" ? true : match === "false" ? false : match === "null" ? null : new JsonNumber(match);
  }
};
function sticky(pattern, text3, at) {
  pattern.lastIndex = at;
  return pattern.exec(text3)?.[0];
}

// packages/core/dist/filetext.js
var token = /"(?:[^"\\\n]+|\\.)*("?)|```|~~~|[\0\x1b“”„]|(?! )[\p{Cf}\p{Zs}]/gu;
var causes = [
  [/^(```|~~~)/, "this line is a code fence; remove it"],
  [/[“”„]/, 'a typographic quote stands where JSON needs a plain one; write "'],
  [/\0/, "a zero byte: this is not UTF-8 or UTF-16 text with a byte order mark; save it as UTF-8"],
  // eslint-disable-next-line no-control-regex -- A colour code begins with the escape character.
  [/^\x1b/, "this is a terminal's colour code; save the file as plain UTF-8"],
  [/^[^"]/, "this is a no-break space or another invisible character; replace it by a plain space"]
];
function faultAt(text3, index, problem2) {
  const lines = text3.slice(0, index).split(/\r\n?|\n/);
  return new JsonFault(`line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${problem2}`);
}
function decode(bytes) {
  const encoding = { "255,254": "utf-16le", "254,255": "utf-16be" }[bytes.subarray(0, 2).join()] ?? "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const text3 = new TextDecoder(encoding).decode(bytes);
    throw faultAt(text3, text3.indexOf("�"), "this is not UTF-8 text; save the file as UTF-8");
  }
}
function jsonText(source) {
  const text3 = (typeof source === "string" ? source.replace(/^\ufeff/, "") : decode(source)).replace(/\r\n?/g, "\n");
  for (const { 0: found, 1: closingQuote, index } of text3.matchAll(token)) {
    const cause = closingQuote ? void 0 : causes.find(([pattern]) => pattern.test(found));
    if (cause !== void 0) {
      throw faultAt(text3, index, cause[1]);
    }
  }
  return text3;
}
function mayBeJson(bytes) {
  const cborMap = 162;
  return !bytes.subarray(1, 3).includes(cborMap) && bytes.includes("{".charCodeAt(0));
}

// packages/core/dist/intent/periods.js
var periods = ["minute", "hour", "day", "week", "month"];
var maxStandingLife = 366 * 86400;
var lengths = { minute: 60, hour: 3600, day: 86400, week: 604800 };
function boundary(period, start, index) {
  if (period !== "month") {
    return start + index * lengths[period];
  }
  const first = new Date(start * 1e3);
  const year = first.getUTCFullYear();
  const month = first.getUTCMonth() + index;
  const lastDay = Date.UTC(year, month + 1, 0);
  return Math.min(Date.UTC(year, month, first.getUTCDate()), lastDay) / 1e3 + start % lengths.day;
}
function monthOf(time) {
  const date = new Date(time * 1e3);
  return date.getUTCFullYear() * 12 + date.getUTCMonth();
}
function periodAt(period, start, time) {
  const now = Math.max(time, start);
  const guess = period === "month" ? monthOf(now) - monthOf(start) : Math.floor((now - start) / lengths[period]);
  const index = boundary(period, start, guess) > now ? guess - 1 : guess;
  return { index, start: boundary(period, start, index), end: boundary(period, start, index + 1) };
}

// packages/core/dist/intent/standing.js
var maxPayees = 8;
var lastDate = 253402300799n;
function sortPayees(keys) {
  const hex3 = (key) => encodeHex(keyBytes(key));
  return [...new Set(keys)].sort((a, b) => hex3(a) < hex3(b) ? -1 : 1);
}
function checkStanding({ ends: ends2, period, payees: payees2, replaces, actions: actions2 = [], nonce, expires }) {
  if (ends2 === void 0) {
    if (period !== void 0 || payees2 !== void 0 || replaces !== void 0) {
      throw malformed("ends", "is missing; a session with period, payees or replaces must have it");
    }
    return;
  }
  if (ends2 < expires || ends2 > lastDate) {
    throw malformed("ends", "must be from expires to the year 9999, in unix seconds");
  }
  if (period !== void 0 && !periods.includes(period)) {
    throw malformed("period", "must be minute, hour, day, week or month");
  }
  if (replaces !== void 0 && (replaces < 1n || replaces > maxInteger || replaces === nonce)) {
    throw malformed("replaces", "must be the nonce of another session");
  }
  if (actions2.includes("cancel")) {
    throw malformed("actions", "has cancel, which a standing session always permits; leave it out");
  }
  if (payees2 === void 0) {
    return;
  }
  if (actions2.includes("buy")) {
    throw malformed("actions", "has buy, which pays any seller; a session with payees can only pay");
  }
  if (payees2.length < 1 || payees2.length > maxPayees) {
    throw malformed("payees", `must be 1 to ${maxPayees} keys`);
  }
  if (sortPayees(payees2).join() !== payees2.join()) {
    throw malformed("payees", "must be sorted as bytes, each once");
  }
}
var dateOf = (time) => `(${new Date(Number(time) * 1e3).toISOString().slice(0, 16).replace("T", " ")} UTC)`;
function standingLines(i, field2, line, limit) {
  const each = i.period === void 0 ? "in all" : `each ${i.period}`;
  const whom = i.payees === void 0 ? "anyone" : "only the payees below";
  switch (field2) {
    case "kind":
      return [line, `summary: the key in "to" may spend up to ${limit} ${each} from your wallet without asking you again, and can pay ${whom}`];
    case "max_volume":
      return [`${line} ${each}, fees included`, ...(i.payees ?? ["anyone"]).map((payee) => `payee: ${payee}`)];
    case "period":
    case "payees":
      return [];
    case "ends":
      return [`${line} ${dateOf(i.ends)}, or when you revoke the key`];
    case "replaces":
      return [`${line}, your earlier terms for this key; what it has spent still counts`];
    case "created":
      return [`${line} ${dateOf(i.created)}`];
    case "expires":
      return [`${line} ${dateOf(i.expires)}, the deadline to submit this approval`];
    default:
      return [line];
  }
}

// packages/core/dist/intent/shares.js
var maxShares = 3;
var maxRoyalty = 2500n;
var sharesVersion = 5;
var sharesRule = "must be a list of 1 to 3 shares, sorted by their keys as bytes, each key once";
var isSplit = ({ shares: shares2, royalty }) => (shares2?.length ?? 0) > 0 || (royalty ?? 0n) !== 0n;
var sumOf = (shares2 = []) => shares2.reduce((sum, { amount }) => sum + amount, 0n);
var totalOf = ({ kind, amount = 0n, shares: shares2 }) => kind === "ask" ? amount : amount + sumOf(shares2);
var proceedsOf = (intent) => totalOf(intent) - sumOf(intent.shares);
var shareOf = ({ shares: shares2 }, wallet2) => shares2?.find(({ to }) => to === wallet2)?.amount ?? 0n;
var issuerOf = (item) => /^([^/]*)\//.exec(item ?? "")?.[1];
function checkSplit({ kind, to, shares: shares2 = [], royalty = 0n }) {
  if (royalty < 0n || royalty > maxRoyalty) {
    throw malformed("royalty", `must be 1 to ${maxRoyalty} hundredths of a percent`);
  }
  const keys = shares2.map((share) => share.to);
  if (keys.length > maxShares || sortPayees(keys).join() !== keys.join()) {
    throw malformed("shares", sharesRule);
  }
  if (kind === "pay" && keys.includes(to)) {
    throw malformed("shares", "names the wallet in to, whose whole part must be in amount");
  }
}
function checkShareAmounts(i) {
  if (i.shares?.some(({ amount }) => amount < 1n)) {
    throw refused("bad_amount", "shares", "has a share of 0");
  }
  if (totalOf(i) > maxInteger) {
    throw refused("bad_amount", "shares", "must be at most 2^63-1 base units together with the amount");
  }
  if (i.kind === "ask" && proceedsOf(i) < 1n) {
    throw refused("bad_amount", "shares", "must add up to less than the price");
  }
}

// packages/core/dist/intent/fee.js
var highestRate = (founders) => founders > 100n ? founders : 100n;
var feeAt = (bps, amount) => amount * bps / 10000n;
var feeOf = (network, amount) => feeAt(network.feeBps, amount);
var ratesOf = (network) => network.rates ?? [{ bps: network.feeBps }];
var highestFeeOf = (network, amount) => feeAt(highestRate(ratesOf(network)[0].bps), amount);
function fittingRates(network, intent) {
  const { fee = 0n, expires } = intent;
  return ratesOf(network).filter(({ bps }) => feeAt(bps, totalOf(intent)) === fee).map(({ bps, ends: ends2 = expires }) => ({ bps, valid: ends2 >= expires })).sort((a, b) => Number(b.valid) - Number(a.valid));
}
function withFee(intent, fee) {
  const changed = { ...intent };
  delete changed.fee;
  return fee ? { ...changed, fee } : changed;
}
function checkFee(network, i) {
  const [rate] = fittingRates(network, i);
  const due = feeOf(network, totalOf(i));
  if (rate === void 0) {
    throw refused("bad_fee", "fee", due === 0n ? "none is due; leave it out" : `must be exactly ${due}`);
  }
  if (!rate.valid) {
    throw refused("fee_raised", "fee", `must be ${due}, because the network has raised it; get the new file with \`paradox network update\``);
  }
}

// packages/core/dist/network.js
var maxNetworkFileBytes = 256 << 10;
var maxMembers = 21;
var maxMints = 64;
var maxAmendments = 255;
var maxAmendmentBytes = 340;
var longestLife = 90 * 24 * 3600;
var noticeMargin = 60;
var maxTime = 253402300799;
var refetch = "fetch the file again from a node";
function invalid(field2, problem2, remedy) {
  return new ParadoxError(PARADOX_ERROR__NETWORK__INVALID_FILE, { field: field2, problem: problem2, remedy });
}
var Section = class {
  path;
  members;
  constructor(value, path2) {
    this.path = path2;
    if (!(value instanceof JsonObject)) {
      throw invalid(path2 || "file", "is not an object", "compare it with docs/spec/network.md");
    }
    this.members = new Map(value.members);
    if (this.members.size !== value.members.length) {
      throw invalid(path2 || "file", "names a member twice", "keep one of them");
    }
  }
  name(member) {
    return this.path === "" ? member : `${this.path}.${member}`;
  }
  has(member) {
    return this.members.has(member);
  }
  take(member) {
    const value = this.members.get(member);
    this.members.delete(member);
    return value;
  }
  /** Takes a whole number. As in a node, one that may be 0 may be left out. */
  integer(member, least, most) {
    const value = this.take(member);
    if (least === 0 && (value === void 0 || value instanceof JsonNumber && value.text === "-0")) {
      return 0;
    }
    const n = value instanceof JsonNumber && /^(0|-?[1-9][0-9]{0,15})$/.test(value.text) ? Number(value.text) : NaN;
    if (!(n >= least && n <= most)) {
      throw invalid(this.name(member), value instanceof JsonNumber ? `is ${value.text}` : "is not a number", `set it to ${least} to ${most}`);
    }
    return n;
  }
  text(member, pattern, remedy) {
    const value = this.take(member);
    if (typeof value !== "string" || !pattern.test(value)) {
      throw invalid(this.name(member), `is ${typeof value === "string" ? `"${value.slice(0, 100)}"` : "no text"}`, remedy);
    }
    return value;
  }
  /** Takes base58 of 32 bytes that are not all zero. */
  digest(member) {
    const value = this.take(member);
    const bytes = typeof value === "string" ? decodeBase58(value, 32) : void 0;
    if (bytes === void 0 || bytes.every((b) => b === 0)) {
      throw invalid(this.name(member), "is missing or no base58 of 32 bytes", "set it to the value that the founders agreed on");
    }
    return value;
  }
  list(member, least, most) {
    const value = this.take(member);
    const items = Array.isArray(value) ? value : void 0;
    if (items === void 0 || items.length < least || items.length > most) {
      throw invalid(this.name(member), items === void 0 ? "is not a list" : `has ${items.length}`, `name ${least} to ${most}`);
    }
    return items;
  }
  end() {
    const [unknown] = this.members.keys();
    if (unknown !== void 0) {
      throw invalid(this.name(unknown), "is not a member of a network file", "remove it, or use a newer release");
    }
  }
};
function parseNetworkFile(source) {
  if (source.length > maxNetworkFileBytes) {
    throw invalid("file", "is too long", "is this the right file?");
  }
  let value;
  try {
    value = readJson(jsonText(source));
  } catch (error) {
    throw error instanceof JsonFault ? new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_JSON, { what: "network file", detail: error.message }) : error;
  }
  return readFile(new Section(value, ""));
}
function readFile(s) {
  for (const mark of ["template", "draft"]) {
    if (s.has(mark) && s.take(mark) !== "") {
      throw invalid(mark, "is there: this file founds no network yet", "use the file that the founders signed");
    }
  }
  const version = s.integer("version", 1, Number.MAX_SAFE_INTEGER);
  if (version !== 2 && version !== 3 && version !== 4 && version !== newestVersion) {
    throw invalid("version", `is ${version}`, "this release reads versions 2 to 5; use the release that made the file");
  }
  const file = {
    version,
    name: s.text("name", /^[a-z0-9-]{3,32}$/, "use 3-32 of a-z 0-9 -"),
    programId: s.digest("program_id"),
    codeHash: s.digest("code_hash"),
    cluster: s.digest("cluster"),
    feeOwner: s.digest("fee_owner"),
    members: readMembers(s.list("members", 1, maxMembers)),
    withdrawDelay: s.integer("withdraw_delay", 1, 2592e3),
    dropTime: s.integer("drop_time", 1, 2592e3),
    gap: s.integer("gap", 1, 1e3),
    feeBps: s.integer("fee_bps", 0, 1e4),
    maxAge: readMaxAge(new Section(s.take("max_age"), "max_age")),
    time: s.integer("time", 1, maxTime),
    mints: readMints(s.list("mints", 1, maxMints)),
    params: readParams(new Section(s.take("params"), "params")),
    bootstrap: readAddresses(s, "bootstrap", /^(?=\/[\x21-\x7e]*$)(.*\/p2p\/|\/dnsaddr\/[^/]+$)/),
    rpc: readAddresses(s, "rpc", /^https?:\/\/[\x21-\x7e]*$/)
  };
  checkWindow(file);
  if (s.has("signatures")) {
    const fault = foundingFault(file, networkHash(file), readSignatures(s.list("signatures", 0, maxMembers)));
    if (fault !== void 0) {
      throw invalid("signatures", fault, "use the file that all founders signed");
    }
  }
  const amendments = s.has("amendments") ? s.list("amendments", 1, maxAmendments) : [];
  s.end();
  return amendments.reduce(adopt, file);
}
function readSignatures(list2) {
  return list2.map((value, k) => {
    const s = new Section(value, `signatures[${k}]`);
    const signature = {
      network: s.digest("network"),
      key: s.digest("key"),
      marks: s.text("marks", /^[0-9a-f]{240}$/, "use 240 lower-case hexadecimal digits"),
      sig: s.text("sig", /^[1-9A-HJ-NP-Za-km-z]{64,88}$/, "use the base58 of 64 bytes")
    };
    s.end();
    if (decodeBase58(signature.sig, 64) === void 0) {
      throw invalid(s.name("sig"), "is not a signature", "use the base58 of 64 bytes");
    }
    return signature;
  });
}
function readMaxAge(s) {
  const age = { default: s.integer("default", 1, longestLife), ask: s.integer("ask", 1, longestLife), session: s.integer("session", 1, longestLife) };
  s.end();
  return age;
}
function readMembers(list2) {
  const members = [];
  list2.forEach((value, k) => {
    const s = new Section(value, `members[${k}]`);
    const member = {
      name: s.text("name", /^[A-Za-z0-9\-_.]{1,32}$/, "use 1-32 of a-z A-Z 0-9 - _ ."),
      key: s.digest("key"),
      vrf: s.text("vrf", /^[0-9a-f]{66}$/, "use 66 lower-case hexadecimal digits"),
      weight: s.integer("weight", 1, 65535)
    };
    s.end();
    if (!isOnCurve(member.key) || isSmallOrder(member.key)) {
      throw invalid(s.name("key"), "is not an Ed25519 key, or of small order", "ask the member for its key: `paradox keys`");
    }
    if (!isVrfKey(member.vrf)) {
      throw invalid(s.name("vrf"), "is not a point of P-256", "ask the member for its VRF key: `paradox keys`");
    }
    for (const [j, other] of members.entries()) {
      const same = ["name", "key", "vrf"].find((f) => other[f] === member[f]);
      if (same !== void 0) {
        throw invalid(s.name(same), `is also that of members[${j}]`, "give each member its own");
      }
    }
    members.push(member);
  });
  return members;
}
function isVrfKey(text3) {
  const field2 = Field((1n << 256n) - (1n << 224n) + (1n << 192n) + (1n << 96n) - 1n);
  const b = 0x5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604bn;
  const x = BigInt(`0x${text3.slice(2)}`);
  if (!/^0[23]/.test(text3) || !field2.isValid(x)) {
    return false;
  }
  const y2 = field2.add(field2.sub(field2.mul(field2.sqr(x), x), field2.mul(3n, x)), b);
  return FpIsSquare(field2, y2);
}
function readProgram(s) {
  const token2022 = s.has("token_2022") ? s.take("token_2022") : false;
  if (typeof token2022 !== "boolean") {
    throw invalid(s.name("token_2022"), "is neither true nor false", "set it to true for a mint of Token-2022");
  }
  const accepts = s.has("accepts") ? s.list("accepts", 0, 32) : [];
  if (!accepts.every((name) => typeof name === "string") || accepts.length > 0 && !token2022) {
    throw invalid(s.name("accepts"), "is not a list of extensions of a mint of Token-2022", "compare it with docs/spec/network.md");
  }
  return { ...token2022 && { token2022 }, ...accepts.length > 0 && { accepts } };
}
function withMint(mints, s) {
  const mint = {
    mint: s.digest("mint"),
    symbol: s.text("symbol", /^[A-Za-z0-9]{1,10}$/, "use 1-10 of A-Z a-z 0-9"),
    decimals: s.integer("decimals", 0, 18),
    ...readProgram(s)
  };
  s.end();
  for (const [j, other] of mints.entries()) {
    const same = ["mint", "symbol"].find((f) => other[f] === mint[f]);
    if (same !== void 0) {
      throw invalid(s.name(same), `is also that of mints[${j}]`, "name each mint once");
    }
  }
  return [...mints, mint];
}
function readMints(list2) {
  return list2.reduce((mints, value, k) => withMint(mints, new Section(value, `mints[${k}]`)), []);
}
function adopt(file, value, k) {
  const at = `amendments[${k}]`;
  const s = new Section(value, at);
  const { amendments = [], founding = { version: file.version, mints: file.mints, params: file.params, feeBps: file.feeBps } } = file;
  const last = amendments.at(-1) ?? { height: 0, time: file.time };
  const height = s.integer("height", last.height + 1, Number.MAX_SAFE_INTEGER);
  const time = s.integer("time", last.time, maxTime);
  const raised = (name, now, most) => {
    const next = s.integer(name, 0, most);
    if (next !== 0 && next <= now) {
      throw invalid(s.name(name), `is ${next}, and the network has ${now}`, refetch);
    }
    return next === 0 ? [] : [[name, next]];
  };
  const bounds = { ...paramBounds, settler_bps: [0, 1e4] };
  const limits = Object.fromEntries(amendedLimits.flatMap((p) => raised(p, file.params[p] ?? 0, bounds[p][1])));
  const version = Object.fromEntries(raised("version", file.version, newestVersion));
  const added = s.has("mint") ? withMint(file.mints, new Section(s.take("mint"), s.name("mint"))) : void 0;
  const fee = readFee(s, file, founding.feeBps);
  s.end();
  const amendment = { ...version, ...limits, ...fee, ...added && { mint: added.at(-1) } };
  const mints = added ?? file.mints;
  if (Object.keys(amendment).length === 0) {
    throw invalid(at, "changes nothing", refetch);
  }
  if (mints.length > maxMints || encodeCbor(amendmentFields(amendment)).length > maxAmendmentBytes) {
    throw invalid(at, `exceeds ${maxMints} mints or ${maxAmendmentBytes} bytes`, refetch);
  }
  const params = { ...file.params, ...limits };
  return { ...file, ...version, feeBps: fee.fee_bps ?? file.feeBps, mints, params, founding, amendments: [...amendments, { height, time, ...amendment }] };
}
function readFee(s, file, founders) {
  const bps = s.has("fee_bps") ? s.integer("fee_bps", 0, Number(highestRate(BigInt(founders)))) : void 0;
  if (bps === file.feeBps) {
    throw invalid(s.name("fee_bps"), `is ${bps}, which the network has already`, refetch);
  }
  if (bps === void 0 || bps < file.feeBps) {
    s.integer("notice", 0, 0);
    return bps === void 0 ? {} : { fee_bps: bps };
  }
  const least = file.withdrawDelay + file.maxAge.default + noticeMargin;
  return { fee_bps: bps, notice: s.integer("notice", least, least + longestLife) };
}
function ratesAfter(founders, amendments) {
  let rates = [{ bps: founders }];
  for (const { fee_bps: next, time, notice = 0 } of amendments) {
    if (next !== void 0) {
      const earlier = rates.map(({ bps, ends: ends2 = BigInt(time + notice) }) => bps >= next ? { bps } : { bps, ends: ends2 });
      rates = [...earlier, { bps: BigInt(next) }];
    }
  }
  return rates;
}
function readParams(s) {
  const params = Object.fromEntries(Object.entries(paramBounds).map(([name, [least, most]]) => [name, s.integer(name, least, most)]));
  const settlers = s.integer("settler_bps", 0, 1e4);
  const slice = s.integer("slice_ms", 0, params.max_wait_ms);
  const prompt = s.integer("prompt_sessions", 0, Math.min(slice, 1));
  s.end();
  const atLeast = [["max_intents", "min_intents"], ["max_wait_ms", "tick_ms"], ["view_timeout_max_ms", "view_timeout_ms"]];
  for (const [larger, smaller] of atLeast) {
    if (params[larger] < params[smaller]) {
      throw invalid(s.name(larger), `is ${params[larger]}`, `set it to at least ${smaller}, ${params[smaller]}`);
    }
  }
  return { ...params, ...settlers > 0 && { settler_bps: settlers }, ...slice > 0 && { slice_ms: slice }, ...prompt > 0 && { prompt_sessions: prompt } };
}
function checkWindow({ params, withdrawDelay, dropTime, maxAge }) {
  if (params.slice_ms === void 0) {
    return;
  }
  const longest = 200 * Math.min(withdrawDelay, dropTime, ...Object.values(maxAge));
  if (params.max_wait_ms < 1e3 || params.max_wait_ms > longest) {
    throw invalid("params.max_wait_ms", `is ${params.max_wait_ms}`, `set the window to 1000 to ${longest}`);
  }
  if (params.slice_ms < 100) {
    throw invalid("params.slice_ms", `is ${params.slice_ms}`, "set it to at least 100");
  }
}
function readAddresses(s, member, pattern) {
  if (!s.has(member)) {
    return [];
  }
  return s.list(member, 0, 64).map((value, k) => {
    if (typeof value !== "string" || value.length > 512 || !pattern.test(value)) {
      throw invalid(`${member}[${k}]`, "is not an address", "compare it with docs/spec/network.md");
    }
    return value;
  });
}
function totalWeight(members) {
  return members.reduce((sum, m) => sum + m.weight, 0);
}
function quorumThreshold(members) {
  return Math.floor(2 * totalWeight(members) / 3);
}
function networkRest(file) {
  const { version, mints, params, feeBps } = file.founding ?? file;
  return encodeCbor({
    v: version,
    name: file.name,
    time: file.time,
    mints: mints.map(mintFields),
    params,
    cluster: keyBytes(file.cluster),
    fee_bps: feeBps,
    max_age: file.maxAge,
    members: file.members.map((m) => ({ vrf: decodeHex(m.vrf), name: m.name })),
    code_hash: keyBytes(file.codeHash)
  });
}
function networkHash(file) {
  return hashFromBytes(sha256(concatBytes(utf8Bytes("paradox/network/2"), keyBytes(file.programId), Uint8Array.of(file.members.length), ...file.members.flatMap((m) => [keyBytes(m.key), littleEndian(m.weight, 2)]), littleEndian(quorumThreshold(file.members), 4), littleEndian(file.withdrawDelay, 8), littleEndian(file.dropTime, 8), littleEndian(file.gap, 4), keyBytes(file.feeOwner), sha256(networkRest(file)))));
}
function networkOf(file) {
  const rates = ratesAfter(BigInt((file.founding ?? file).feeBps), file.amendments ?? []);
  return {
    name: file.name,
    hash: networkHash(file),
    mints: file.mints,
    feeBps: BigInt(file.feeBps),
    ...rates.length > 1 && { rates },
    maxAge: { default: BigInt(file.maxAge.default), ask: BigInt(file.maxAge.ask), session: BigInt(file.maxAge.session) },
    // A payment should outlast the delays after which the vault can void its confirmation.
    ...file.params.slice_ms !== void 0 && { lifetime: Math.min(Math.max(file.dropTime, file.withdrawDelay) + 1800, file.maxAge.default) }
  };
}

// packages/core/dist/intent/check.js
var actionNames = ["buy", "cancel", "pay"];
function isAction(text3) {
  return actionNames.includes(text3);
}
function splitItem(item) {
  const at = item.indexOf("/");
  const issuer = item.slice(0, at);
  const name = item.slice(at + 1);
  return at >= 0 && /^[A-Za-z0-9\-_.]{1,64}$/.test(name) && isKey(issuer) ? { issuer, name } : void 0;
}
var maxKnownKeys = 1024;
var knownKeys = /* @__PURE__ */ new Set();
function isKey(text3) {
  if (!knownKeys.has(text3) && typeof text3 === "string" && decodeBase58(text3, 32) !== void 0) {
    if (knownKeys.size === maxKnownKeys) {
      knownKeys.clear();
    }
    knownKeys.add(text3);
  }
  return knownKeys.has(text3);
}
function checkShape(i) {
  checkFields(i.kind, presentFields(i), i.item);
  checkTypes(i);
  if (i.signer !== void 0 && i.signer === i.from) {
    throw malformed("signer", "is the same key as from; leave it out when from signs itself");
  }
  if ((i.kind === "session" || i.kind === "revoke") && i.to === i.from) {
    throw malformed("to", "is the wallet's own key; a session needs a key of its own");
  }
  checkItem(i);
  checkActions(i.actions ?? []);
  if (i.nonce < 1n || i.nonce > maxInteger) {
    throw malformed("nonce", "must be 1 to 2^63-1");
  }
  if (i.created < 1n || i.created > maxInteger) {
    throw malformed("created", "must be 1 to 2^63-1, in unix seconds");
  }
  if (i.expires <= i.created || i.expires > maxInteger) {
    throw malformed("expires", "must be after created, at most 2^63-1");
  }
  checkStanding(i);
  checkSplit(i);
  checkMemo(i.memo);
}
var isShare = (share) => isKey(share?.to) && typeof share?.amount === "bigint";
function checkTypes(i) {
  const keys = [["network", i.network], ["from", i.from], ["signer", i.signer], ["to", i.to], ["mint", i.mint]];
  for (const [field2, value] of keys) {
    if (value !== void 0 && !isKey(value)) {
      throw malformed(field2, "must be base58 of 32 bytes");
    }
  }
  if (i.payees !== void 0 && !(Array.isArray(i.payees) && i.payees.every(isKey))) {
    throw malformed("payees", "must be a list of keys");
  }
  if (i.shares !== void 0 && !(Array.isArray(i.shares) && i.shares.every(isShare))) {
    throw malformed("shares", "must be a list of objects with a key in to and a bigint in amount");
  }
  const numbers2 = [
    ["amount", i.amount ?? 0n],
    ["fee", i.fee ?? 0n],
    ["quantity", i.quantity ?? 0n],
    ["max_volume", i.maxVolume ?? 0n],
    ["nonce", i.nonce],
    ["created", i.created],
    ["expires", i.expires],
    ["ends", i.ends ?? 0n],
    ["replaces", i.replaces ?? 0n],
    ["royalty", i.royalty ?? 0n]
  ];
  for (const [field2, value] of numbers2) {
    if (typeof value !== "bigint") {
      throw malformed(field2, "must be a bigint");
    }
  }
}
function checkItem(i) {
  if (i.item === void 0 || i.item === "") {
    return;
  }
  if (i.kind === "ask" && isFungible(i.item)) {
    if (!isKey(i.item)) {
      throw malformed("item", "must be <issuer key>/<name> or a mint in base58");
    }
    if (i.item === i.mint) {
      throw malformed("item", "is the mint of the price; it must be another");
    }
    return;
  }
  if (splitItem(i.item) === void 0) {
    const fault = isKey(i.item.split("/")[0]) ? "must have a name without spaces," : "must be <issuer key>/<name>, the name";
    throw malformed("item", `${fault} 1-64 of a-z A-Z 0-9 - _ .`);
  }
}
function checkActions(actions2) {
  actions2.forEach((a, n) => {
    if (!isAction(a)) {
      throw malformed("actions", "must be of buy, cancel, pay");
    }
    if (n > 0 && actions2[n - 1] >= a) {
      throw malformed("actions", "must be sorted, each once");
    }
  });
}
function checkMemo(memo) {
  if (memo === void 0 || memo === "") {
    return;
  }
  if (memo.length > 64) {
    throw malformed("memo", "must be at most 64 characters");
  }
  if (!/^[\x20-\x7e]+$/.test(memo)) {
    throw malformed("memo", "must be of the ASCII characters 0x20 to 0x7e");
  }
  if (memo.startsWith(" ") || memo.endsWith(" ")) {
    throw malformed("memo", "must not begin or end with a space");
  }
}
function findMint(network, text3) {
  return network.mints.find((m) => m.mint === text3 || m.symbol === text3);
}
function intentMints(network, i) {
  if (i.network !== network.hash) {
    throw refused("wrong_network", "network", `is ${i.network}; this network is ${network.name} ${network.hash}`);
  }
  const known = (key, field2) => {
    const mint2 = network.mints.find((m) => m.mint === key);
    if (mint2 === void 0) {
      throw refused("unknown_mint", field2, `${key} is not in the network file; \`paradox network update\` gets added mints`);
    }
    return mint2;
  };
  const mint = i.mint === void 0 ? void 0 : known(i.mint, "mint");
  const unit = i.kind === "ask" && isFungible(i.item) ? known(i.item, "item") : void 0;
  return { mint, unit };
}
function checkIntent(network, intent) {
  check(network, intent, true);
}
function checkIntentAtAnyRate(network, intent) {
  check(network, intent, false);
}
function check(network, i, checksRate) {
  checkShape(i);
  intentMints(network, i);
  const age = i.kind === "ask" ? network.maxAge.ask : i.kind === "session" && i.ends === void 0 ? network.maxAge.session : network.maxAge.default;
  if (i.expires - i.created > age) {
    throw refused("too_long_lived", "expires", `must be at most ${age} s after created`);
  }
  if (i.ends !== void 0 && i.ends - i.created > maxStandingLife) {
    throw refused("too_long_lived", "ends", "must be at most 366 days after created");
  }
  if ((i.kind === "pay" || i.kind === "ask") && i.to === i.from) {
    throw refused("self_trade", "to", "is the wallet itself");
  }
  if (i.shares?.some(({ to }) => to === i.from)) {
    throw refused("self_trade", "shares", "names the wallet itself");
  }
  checkAmounts(network, i, checksRate);
  if (i.kind === "issue" && splitItem(i.item).issuer !== i.from) {
    throw refused("not_the_owner", "item", "must begin with from: an issuer creates items in its own namespace only");
  }
}
function checkAmounts(network, i, checksRate) {
  const have = presentFields(i);
  const amounts = [["amount", i.amount ?? 0n], ["quantity", i.quantity ?? 0n], ["max_volume", i.maxVolume ?? 0n]];
  for (const [field2, value] of amounts) {
    if (have.has(field2) && (value < 1n || value > maxInteger)) {
      throw refused("bad_amount", field2, "must be 1 to 2^63-1 base units");
    }
  }
  checkShareAmounts(i);
  if (i.kind !== "pay" && i.kind !== "buy") {
    return;
  }
  if (checksRate) {
    checkFee(network, i);
  } else if ((i.fee ?? 0n) < 0n || (i.fee ?? 0n) > totalOf(i)) {
    throw refused("bad_fee", "fee", "must be at most the amount");
  }
}

// packages/core/dist/intent/text.js
var firstLine = "Paradox intent v1";
function formatAmount(base, mint) {
  return `${base} (${formatDecimal(base, mint.decimals)} ${mint.symbol})`;
}
function formatDecimal(base, decimals) {
  const scale = 10n ** BigInt(decimals);
  const rest = (base % scale).toString().padStart(decimals, "0").replace(/0+$/, "");
  return rest === "" ? `${base / scale}` : `${base / scale}.${rest}`;
}
var formatPercentage = (rate) => `${formatDecimal(rate, 2)}%`;
var formatRoyalty = (rate) => `${rate} (${formatPercentage(rate)})`;
function intentText(network, intent) {
  const i = intent;
  checkShape(i);
  const { mint, unit } = intentMints(network, i);
  const have = presentFields(i);
  const lines = [firstLine];
  const limit = i.ends === void 0 ? void 0 : `${formatDecimal(i.maxVolume ?? 0n, mint.decimals)} ${mint.symbol}`;
  for (const field2 of textFields) {
    if (field2 === "shares") {
      lines.push(...shareLines(i, mint));
    } else if (have.has(field2)) {
      const line = `${field2}: ${valueOf(network, i, field2, mint, unit)}`;
      lines.push(...limit === void 0 ? [line] : standingLines(i, field2, line, limit));
    }
    if (field2 === "kind" && isSplit(i)) {
      lines.push(`summary: ${splitSummary(i, mint)}`);
    }
  }
  return lines.join("\n");
}
function splitSummary(i, mint) {
  const money2 = (base) => `${formatDecimal(base, mint.decimals)} ${mint.symbol}`;
  const clamp = (base) => base < 0n ? 0n : base > maxUint642 ? maxUint642 : base;
  if (i.kind === "pay") {
    return `you pay ${money2(clamp(totalOf(i) + (i.fee ?? 0n)))} in all: the amount, each share and any fee below`;
  }
  if (i.kind === "ask") {
    const part = `${money2(clamp(proceedsOf(i)))} of the price of ${money2(totalOf(i))}`;
    return `you receive ${part}, and the rest goes to the wallets below`;
  }
  return `whoever resells this item pays you ${formatPercentage(i.royalty)} of the price, and nobody can change that`;
}
function shareLines({ shares: shares2 = [], item }, mint) {
  return shares2.map(({ to, amount }) => `${to === issuerOf(item) ? "royalty" : "share"}: ${formatAmount(amount, mint)} to ${to}`);
}
function valueOf(network, i, field2, mint, unit) {
  switch (field2) {
    case "network":
      return `${network.name} ${i.network}`;
    case "amount":
    case "fee":
      return formatAmount(i[field2] ?? 0n, mint);
    case "max_volume":
      return formatAmount(i.maxVolume ?? 0n, mint);
    case "royalty":
      return formatRoyalty(i.royalty);
    case "quantity":
      return formatAmount(i.quantity ?? 0n, unit);
    case "actions":
    case "payees":
      return i[field2].join(" ");
    default:
      return `${i[field2]}`;
  }
}
function intentTextBytes(network, intent) {
  return utf8Bytes(intentText(network, intent));
}
function intentId(network, intent) {
  return textId(intentTextBytes(network, intent));
}
function textId(text3) {
  return idFromDigest(sha2562(text3));
}
function parseIntentText(network, text3) {
  const lines = text3.split("\n");
  const wrong3 = (line, detail) => new ParadoxError(PARADOX_ERROR__INTENT__MALFORMED_TEXT, { line, detail });
  if (lines[0] !== firstLine) {
    throw wrong3(1, `"${firstLine}" is wanted`);
  }
  const found = /* @__PURE__ */ new Map();
  const payees2 = [];
  const shares2 = [];
  for (let k = 1; k < lines.length; k++) {
    const [, name = "", value = ""] = /^([a-z_]+): (.+)$/.exec(lines[k]) ?? [];
    if (name === "payee") {
      payees2.push(...value === "anyone" ? [] : [value]);
      continue;
    }
    const [, amount, to] = /^(?:share|royalty): ([0-9]{1,20}) \(.+\) to (\w+)$/.exec(lines[k]) ?? [];
    if (amount !== void 0) {
      shares2.push({ to, amount: BigInt(amount) });
      continue;
    }
    if (name !== "summary" && !textFields.includes(name) || found.has(name)) {
      throw wrong3(k + 1, "a field that intents have, once, and its value are wanted");
    }
    found.set(name, value);
  }
  const intent = fromLines(found, payees2, shares2);
  const again = intentText(network, intent).split("\n");
  const at = Array.from({ length: Math.max(lines.length, again.length) }, (_, k) => k).find((k) => lines[k] !== again[k]);
  if (at !== void 0) {
    throw wrong3(at + 1, `it renders as "${again[at] ?? ""}"`);
  }
  return intent;
}
function fromLines(found, payees2, shares2) {
  const number = (name) => {
    const digits = /^(0|[1-9][0-9]{0,19})(?:[ ,]|$)/.exec(found.get(name) ?? "")?.[1];
    return digits === void 0 ? void 0 : BigInt(digits);
  };
  const fields = {
    network: found.get("network")?.split(" ")[1] ?? "",
    kind: found.get("kind") ?? "",
    from: found.get("from") ?? "",
    signer: found.get("signer"),
    to: found.get("to"),
    mint: found.get("mint"),
    amount: number("amount"),
    shares: shares2.length === 0 ? void 0 : shares2,
    fee: number("fee"),
    item: found.get("item"),
    royalty: number("royalty"),
    quantity: number("quantity"),
    ask: found.get("ask"),
    maxVolume: number("max_volume"),
    actions: found.get("actions")?.split(" "),
    ends: number("ends"),
    period: / each (\w+),/.exec(found.get("max_volume") ?? "")?.[1],
    payees: payees2.length === 0 ? void 0 : payees2,
    replaces: number("replaces"),
    nonce: number("nonce") ?? 0n,
    created: number("created") ?? 0n,
    expires: number("expires") ?? 0n,
    memo: found.get("memo")
  };
  return compact(fields);
}
function compact(fields) {
  return Object.fromEntries(Object.entries(fields).filter(([, v]) => v !== void 0));
}

// packages/core/dist/intent/amounts.js
function mintOf(network, text3) {
  const mint = findMint(network, text3);
  if (mint === void 0) {
    throw new ParadoxError(PARADOX_ERROR__NETWORK__UNKNOWN_MINT, { mint: text3, network: network.name, known: network.mints.map((m) => m.symbol) });
  }
  return mint;
}
function parseAmount(amount, mint) {
  const wrong3 = (detail) => new ParadoxError(PARADOX_ERROR__INTENT__INVALID_AMOUNT, { amount: String(amount), detail });
  let base;
  if (typeof amount === "bigint") {
    base = amount;
  } else {
    const [, whole2, fraction = ""] = /^([0-9]{1,40})(?:\.([0-9]{1,40}))?$/.exec(amount) ?? [];
    if (whole2 === void 0) {
      throw wrong3(`write it in ${mint.symbol} with digits and at most one point, such as 1.5, or give base units as a bigint`);
    }
    const digits = fraction.replace(/0+$/, "");
    if (digits.length > mint.decimals) {
      throw wrong3(`${mint.symbol} has ${mint.decimals} decimals`);
    }
    base = BigInt(whole2 + digits.padEnd(mint.decimals, "0"));
  }
  if (base < 1n) {
    throw wrong3("an amount of zero moves nothing");
  }
  if (base > maxInteger) {
    throw wrong3(`an intent holds at most ${formatAmount(maxInteger, mint)}`);
  }
  return base;
}

// packages/core/dist/intent/divide.js
function parsePercentage(field2, text3) {
  const [, whole2, fraction = ""] = /^([0-9]{1,3})(?:\.([0-9]{1,2}))?%$/.exec(text3) ?? [];
  const rate = whole2 === void 0 ? void 0 : BigInt(whole2 + fraction.padEnd(2, "0"));
  if (rate === void 0 || rate > 10000n) {
    const shown = JSON.stringify(String(text3).slice(0, 40));
    throw refused("bad_amount", field2, `${shown} is not a percentage up to 100 with at most two decimals, like "2.5%"`);
  }
  return rate;
}
function parseRoyalty(royalty) {
  const rate = typeof royalty === "bigint" ? royalty : parsePercentage("royalty", royalty ?? "0%");
  if (rate < 0n || rate > maxRoyalty) {
    throw malformed("royalty", `must be between 0% and ${formatDecimal(maxRoyalty, 2)}%`);
  }
  return rate;
}
function pairsOf(shares2) {
  const isRecord = Object.prototype.toString.call(shares2) === "[object Object]";
  const pairs = isRecord ? Object.entries(shares2) : shares2;
  if (!Array.isArray(pairs) || !pairs.every((pair) => Array.isArray(pair) && pair.length === 2)) {
    throw malformed("shares", "must map each wallet to its part of the price, as in { [platform]: '10%' }");
  }
  return pairs;
}
function parsePart(part, price, mint) {
  if (String(part).includes("%")) {
    return feeAt(parsePercentage("shares", String(part)), price);
  }
  return /^0+(\.0+)?$/.test(String(part)) ? 0n : parseAmount(part, mint);
}
function readParts(network, input) {
  const mint = mintOf(network, input.mint);
  const price = parseAmount(input.amount, mint);
  const parts = /* @__PURE__ */ new Map();
  for (const [wallet2, part] of pairsOf(input.shares ?? [])) {
    const [key, amount] = [parseKey(wallet2), parsePart(part, price, mint)];
    if (amount > 0n) {
      parts.set(key, (parts.get(key) ?? 0n) + amount);
    }
  }
  return { price, parts };
}
function divide(price, parts, payee) {
  const others = [...parts.keys()].filter((key) => key !== payee);
  if (others.length > maxShares) {
    throw malformed("shares", `names ${others.length} wallets, counting any royalty, and ${maxShares} are the most`);
  }
  const shares2 = sortPayees(others).map((to) => ({ to, amount: parts.get(to) }));
  const rest = price - sumOf(shares2);
  if (rest < (parts.get(payee) ?? 1n)) {
    throw refused("bad_amount", "shares", rest === 0n ? "leave nothing of the price" : "add up to more than the price");
  }
  return { price, rest, shares: shares2 };
}
function dividePrice(network, payment) {
  const { price, parts } = readParts(network, payment);
  if (payment.from !== payment.to && parts.has(payment.from)) {
    throw refused("self_trade", "shares", "names the wallet that pays");
  }
  return divide(price, parts, parseKey(payment.to));
}
function divideSale(network, sale) {
  const { price, parts } = readParts(network, sale);
  const [seller, issuer] = [parseKey(sale.from), issuerOf(sale.item)];
  if (issuer === void 0 || issuer === seller) {
    return divide(price, parts, seller);
  }
  if (parts.has(issuer)) {
    const cause = "names the item's issuer, whose share must be exactly the royalty";
    throw refused("ask_mismatch", "shares", `${cause}. Pay its commission to a second wallet`);
  }
  const royalty = feeAt(parseRoyalty(sale.royalty), price);
  return divide(price, royalty > 0n ? parts.set(parseKey(issuer), royalty) : parts, seller);
}
function scaleShares(shares2, oldPrice, price) {
  return Object.fromEntries(shares2.map(({ to, amount }) => [to, amount * price / oldPrice]));
}

// packages/core/dist/intent/create.js
var shortLife = 30 * 60;
var askLife = 24 * 3600;
var sessionLife = 7 * 24 * 3600;
function lifetimeOf(network, kind, wanted, isStanding) {
  const [usual, longest] = kind === "ask" ? [askLife, Number(network.maxAge.ask)] : kind === "session" && !isStanding ? [sessionLife, Number(network.maxAge.session)] : [network.lifetime ?? shortLife, Number(network.maxAge.default)];
  const seconds4 = wanted ?? Math.min(usual, longest);
  if (!Number.isInteger(seconds4) || seconds4 < 1 || seconds4 > longest) {
    throw new ParadoxError(PARADOX_ERROR__INTENT__INVALID_LIFETIME, { kind, seconds: seconds4, longest });
  }
  return BigInt(seconds4);
}
function finish(network, frame, wish) {
  const intent = compact({
    ...wish,
    network: network.hash,
    from: parseKey(frame.from),
    nonce: frame.nonce,
    created: frame.created,
    expires: frame.created + lifetimeOf(network, wish.kind, frame.lifetime, wish.ends !== void 0)
  });
  checkIntent(network, intent);
  return intent;
}
function feeField(network, amount) {
  const fee = feeOf(network, amount);
  return fee === 0n ? void 0 : fee;
}
function signerField(from, signer) {
  return signer === void 0 || signer === from ? void 0 : parseKey(signer);
}
function createPayIntent(network, input) {
  const mint = mintOf(network, input.mint);
  const { price, rest, shares: shares2 } = dividePrice(network, input);
  return finish(network, input, {
    kind: "pay",
    signer: signerField(input.from, input.signer),
    to: parseKey(input.to),
    mint: mint.mint,
    amount: rest,
    shares: shares2.length > 0 ? shares2 : void 0,
    fee: feeField(network, price),
    memo: input.memo
  });
}
function itemOf(issuer, name) {
  return name.includes("/") ? name : `${issuer}/${name}`;
}
function createAskIntent(network, input) {
  const mint = mintOf(network, input.mint);
  const goods = input.quantity === void 0 ? void 0 : mintOf(network, input.item);
  const item = goods === void 0 ? itemOf(input.from, input.item) : goods.mint;
  const { price, shares: shares2 } = divideSale(network, { ...input, item });
  return finish(network, input, {
    kind: "ask",
    to: input.to === void 0 ? void 0 : parseKey(input.to),
    mint: mint.mint,
    amount: price,
    shares: shares2.length > 0 ? shares2 : void 0,
    item,
    quantity: goods === void 0 ? void 0 : parseAmount(input.quantity, goods),
    memo: input.memo
  });
}
function createBuyIntent(network, input) {
  const mint = mintOf(network, input.mint);
  const amount = parseAmount(input.amount, mint);
  return finish(network, input, {
    kind: "buy",
    signer: signerField(input.from, input.signer),
    ask: parseIntentId(input.ask),
    mint: mint.mint,
    amount,
    fee: feeField(network, amount)
  });
}
function createCancelIntent(network, input) {
  return finish(network, input, { kind: "cancel", signer: signerField(input.from, input.signer) });
}
function createSessionIntent(network, input) {
  const term = standingFields.find((name) => input[name] !== void 0);
  if (term !== void 0) {
    throw malformed(term, "is a term of a standing session, and this one would not have it; use setBudget");
  }
  const mint = mintOf(network, input.mint);
  return finish(network, input, {
    kind: "session",
    to: parseKey(input.key),
    mint: mint.mint,
    maxVolume: parseAmount(input.maxVolume, mint),
    actions: [...new Set(input.actions)].sort()
  });
}
function createBudgetIntent(network, input) {
  const { payees: payees2, period, ends: ends2, replaces } = input;
  if (payees2 !== "anyone" && !Array.isArray(payees2)) {
    throw malformed("payees", "must be a list of 1 to 8 wallets, or 'anyone'");
  }
  if (ends2 === void 0) {
    throw malformed("ends", "is missing; a standing session must have it");
  }
  const mint = mintOf(network, input.mint);
  return finish(network, input, {
    kind: "session",
    to: parseKey(input.key),
    mint: mint.mint,
    maxVolume: parseAmount(input.maxVolume, mint),
    actions: [...new Set(input.actions)].filter((action) => action !== "cancel").sort(),
    payees: payees2 === "anyone" ? void 0 : sortPayees(payees2.map((payee) => parseKey(payee))),
    period,
    ends: ends2,
    replaces
  });
}
function createRevokeIntent(network, input) {
  return finish(network, input, { kind: "revoke", to: parseKey(input.key) });
}
function createIssueIntent(network, input) {
  return finish(network, input, {
    kind: "issue",
    to: parseKey(input.to ?? input.from),
    item: itemOf(input.from, input.item),
    royalty: parseRoyalty(input.royalty) || void 0
  });
}

// packages/core/dist/intent/form.js
var preamble = Uint8Array.from([255, ...Array.from("solana offchain", (c) => c.charCodeAt(0)), 1, 1]);
function messageToSign(key, text3, form) {
  return form === "offchain" ? concatBytes(preamble, keyBytes(key), text3) : text3;
}
var newestIntentVersion = 7;
function versionOf(intent) {
  const unsplit = intent.ends === void 0 ? [1, 3] : [4, 5];
  const [plain, offchain] = isSplit(intent) ? [6, 7] : unsplit;
  return intent.form === "offchain" ? offchain : plain;
}

// packages/core/dist/intent/draft.js
var numberFields = { amount: "amount", quantity: "quantity", max_volume: "maxVolume", fee: "fee", nonce: "nonce", replaces: "replaces", royalty: "royalty" };
var numberCodes = { amount: "bad_amount", shares: "bad_amount", quantity: "bad_amount", max_volume: "bad_amount", fee: "bad_fee", nonce: "bad_encoding" };
var Draft = class {
  have = /* @__PURE__ */ new Set();
  network = "";
  kind = "";
  from = "";
  signer;
  to;
  mint;
  amount;
  shares;
  fee;
  item;
  royalty;
  quantity;
  ask;
  maxVolume;
  actions;
  ends;
  period;
  payees;
  replaces;
  nonce = 0n;
  created = 0n;
  expires = 0n;
  memo;
  sig = "";
  form;
  // A number that no field can hold; it counts only when the rest is well-formed.
  late;
  // JSON can leave it out.
  v;
  /** Reads the wire version, which determines the bytes that the signature covers. */
  version(text3) {
    if (!["1", "3", "4", "5", "6", "7"].includes(text3)) {
      throw malformed("v", "must be the number 1, or 3 to 7");
    }
    this.v = Number(text3);
    if (text3 === "3" || text3 === "5" || text3 === "7") {
      this.form = "offchain";
    }
  }
  /** Takes a number; undefined stands for one that is negative or too large for any field. */
  number(field2, value) {
    this[numberFields[field2]] = this.held(field2, value);
  }
  /** Returns a share. Its amount is given as to `number`. */
  share(to, amount) {
    return { to, amount: this.held("shares", amount) };
  }
  held(field2, value) {
    if (value === void 0) {
      this.late ??= refused(numberCodes[field2] ?? "bad_encoding", field2, "must be 1 to 2^63-1");
    }
    return value ?? 1n;
  }
  /** Checks what was read as a whole. */
  finish() {
    checkFields(this.kind, this.have, this.item);
    if (this.have.has("memo") && this.memo === "") {
      throw malformed("memo", "is empty; leave it out");
    }
    if (this.have.has("actions") && this.actions?.length === 0) {
      throw malformed("actions", "is empty; a session may do at least one of buy, cancel, pay");
    }
    const empty = [...standingFields, "shares", "royalty"].find((field2) => this.have.has(field2) && !presentFields(this).has(field2));
    if (empty !== void 0) {
      throw malformed(empty, "is empty or zero; leave it out");
    }
    checkShape(this);
    if (this.v !== void 0 && this.v !== versionOf(this)) {
      const rule = "must be 4 or 5 in a session with ends, 6 or 7 with shares or a royalty, and otherwise 1 or 3";
      throw malformed("v", rule);
    }
    if (this.late !== void 0) {
      throw this.late;
    }
    if (this.have.has("fee") && this.fee === 0n) {
      throw refused("bad_fee", "fee", "is zero; leave it out");
    }
    const { have, late, v, sig, ...fields } = this;
    return { ...compact(fields), sig };
  }
};

// packages/core/dist/intent/wire.js
var maxIntentBytes = 1024;
var maxListLength = 256;
var maxListBytes = 288 << 10;
function encodeIntent(signed) {
  const i = signed;
  const map = {};
  for (const f of presentFields(i)) {
    map[f] = wireValue(i, f, signed);
  }
  return encodeCbor(map);
}
function wireValue(i, field2, signed) {
  switch (field2) {
    case "v":
      return versionOf(signed);
    case "sig":
      return signatureBytes(signed.sig);
    case "ask":
      return idDigest(i.ask);
    case "from":
    case "signer":
    case "to":
    case "mint":
    case "network":
      return keyBytes(i[field2]);
    case "payees":
      return i.payees.map(keyBytes);
    case "shares":
      return i.shares.map(({ to, amount }) => [keyBytes(to), amount]);
    case "max_volume":
      return i.maxVolume ?? 0n;
    case "amount":
    case "quantity":
      return i[field2] ?? 0n;
    default:
      return i[field2];
  }
}
function encodeIntentList(list2) {
  return concatBytes(cborHead(cborMajor.list, list2.length), ...list2.map(encodeIntent));
}
function decodeIntentList(bytes) {
  if (bytes.length > maxListBytes) {
    throw refused("too_large", "", `is ${bytes.length} bytes; a list has at most 288 KiB`);
  }
  const reader = new CborReader(bytes);
  const count = guarded("", () => reader.expect(cborMajor.list, "a list of intents"));
  if (count > BigInt(maxListLength)) {
    throw refused("too_large", "", `has more than ${maxListLength} intents`);
  }
  const list2 = [];
  for (let k = 0; k < Number(count); k++) {
    list2.push(readListed(reader, k));
  }
  if (!reader.done) {
    throw malformed("", "bytes follow the list");
  }
  return list2;
}
function readListed(reader, place2) {
  const from = reader.at;
  try {
    const intent = readIntent(reader);
    if (reader.at - from > maxIntentBytes) {
      throw refused("too_large", "", `has more than ${maxIntentBytes} bytes`);
    }
    return intent;
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__INTENT__INVALID)) {
      throw refused(error.context.code, error.context.field, `intent ${place2} of the list: ${error.context.detail}`);
    }
    throw error;
  }
}
function guarded(field2, step) {
  try {
    return step();
  } catch (error) {
    throw error instanceof CborFault ? malformed(field2, error.message) : error;
  }
}
function readIntent(reader) {
  const count = guarded("", () => reader.expect(cborMajor.map, "a map"));
  if (count > BigInt(wireFields.length)) {
    throw malformed("", "has more fields than any kind");
  }
  const draft = new Draft();
  let next = 0;
  for (let k = 0n; k < count; k++) {
    const bytes = guarded("", () => reader.string(cborMajor.text, "a field's name", 10));
    const at = wireFields.indexOf(String.fromCharCode(...bytes));
    const field2 = wireFields[at];
    if (field2 === void 0) {
      throw malformed("", `0x${encodeHex(bytes)} is not a field of an intent`);
    }
    if (at < next) {
      throw malformed(field2, "stands twice or out of order; shorter names first, then as bytes");
    }
    next = at + 1;
    draft.have.add(field2);
    guarded(field2, () => readField(reader, draft, field2));
  }
  return draft.finish();
}
function readField(reader, draft, field2) {
  switch (field2) {
    case "from":
    case "signer":
    case "to":
    case "mint":
      draft[field2] = keyFromBytes(fixed(reader, 32));
      return;
    case "network":
      draft.network = hashFromBytes(fixed(reader, 32));
      return;
    case "ask":
      draft.ask = idFromDigest(fixed(reader, 32));
      return;
    case "sig":
      draft.sig = signatureFromBytes(fixed(reader, 64));
      return;
    case "v":
      draft.version(reader.expect(cborMajor.uint, "an unsigned integer").toString());
      return;
    case "created":
    case "expires":
    case "ends":
      draft[field2] = seconds(reader);
      return;
    case "period":
      draft.period = text(reader, 6);
      return;
    case "payees":
      draft.payees = payees(reader);
      return;
    case "shares":
      draft.shares = shares(reader, draft);
      return;
    case "kind":
      draft.kind = text(reader, 7);
      return;
    case "item":
      draft.item = text(reader, 44 + 1 + 64);
      if (draft.item === "") {
        throw new CborFault("is empty");
      }
      return;
    case "memo":
      draft.memo = text(reader, 64);
      return;
    case "actions":
      draft.actions = actions(reader);
      return;
    default:
      draft.number(field2, integer(reader));
  }
}
function fixed(reader, size) {
  const bytes = reader.string(cborMajor.bytes, "a byte string", size);
  if (bytes.length !== size) {
    throw new CborFault(`must be ${size} bytes`);
  }
  return bytes;
}
function text(reader, longest) {
  return decodeUtf8(reader.string(cborMajor.text, "text", longest));
}
function integer(reader) {
  const { major, n } = reader.head();
  if (major !== cborMajor.uint && major !== cborMajor.negative) {
    throw new CborFault("must be an integer");
  }
  return major === cborMajor.uint ? n : void 0;
}
function seconds(reader) {
  const n = reader.expect(cborMajor.uint, "an unsigned integer");
  if (n > maxInteger) {
    throw new CborFault("must be 1 to 2^63-1, in unix seconds");
  }
  return n;
}
function payees(reader) {
  const n = reader.expect(cborMajor.list, "a list");
  if (n > maxPayees) {
    throw new CborFault(`must be 1 to ${maxPayees} keys`);
  }
  return Array.from({ length: Number(n) }, () => keyFromBytes(fixed(reader, 32)));
}
function shares(reader, draft) {
  const n = reader.expect(cborMajor.list, "a list");
  if (n > maxShares) {
    throw new CborFault(sharesRule);
  }
  return Array.from({ length: Number(n) }, () => {
    if (reader.expect(cborMajor.list, "a list") !== 2n) {
      throw new CborFault("must have lists of a key and an amount");
    }
    return draft.share(keyFromBytes(fixed(reader, 32)), integer(reader));
  });
}
function actions(reader) {
  const n = reader.expect(cborMajor.list, "a list");
  if (n > 3n) {
    throw new CborFault("must be of buy, cancel, pay, each once");
  }
  return Array.from({ length: Number(n) }, () => text(reader, 6));
}

// packages/core/dist/intent/json.js
var maxIntentJsonBytes = 8 << 10;
function intentFromJson(network, text3) {
  if (utf8Bytes(text3).length > maxIntentJsonBytes) {
    throw refused("too_large", "", "the JSON of an intent has at most 8192 bytes");
  }
  let value;
  try {
    value = readJson(text3);
  } catch (error) {
    throw error instanceof JsonFault ? malformed("", `is not JSON: ${error.message}`) : error;
  }
  return intentFromJsonValue(network, value);
}
function intentFromJsonValue(network, value) {
  if (!(value instanceof JsonObject)) {
    throw malformed("", "must be a JSON object");
  }
  const draft = new Draft();
  let name = "";
  for (const [member, v] of value.members) {
    const field2 = wireFields.find((f) => f === member);
    if (field2 === void 0) {
      throw malformed("", `${JSON.stringify(member.slice(0, 100))} is not a field of an intent`);
    }
    if (draft.have.has(field2)) {
      throw malformed(field2, "stands twice");
    }
    draft.have.add(field2);
    name = readField2(draft, field2, v) ?? name;
  }
  draft.have.add("v");
  const signed = draft.finish();
  if (signed.network !== network.hash || name !== network.name) {
    throw refused("wrong_network", "network", `is not this network, which is ${network.name} ${network.hash}`);
  }
  return signed;
}
function readField2(draft, field2, value) {
  switch (field2) {
    case "v":
      draft.version(value instanceof JsonNumber ? value.text : "");
      return void 0;
    case "created":
    case "expires":
    case "ends":
      draft[field2] = seconds2(field2, value);
      return void 0;
    case "payees":
      if (!Array.isArray(value) || !value.every(isKey)) {
        throw malformed(field2, "must be a list of keys");
      }
      draft.payees = value;
      return void 0;
    case "shares":
      draft.shares = readShares(draft, value);
      return void 0;
    case "actions":
      draft.actions = readActions(value);
      return void 0;
    default:
      if (typeof value !== "string") {
        throw malformed(field2, "must be a string");
      }
      return readText(draft, field2, value);
  }
}
function readText(draft, field2, text3) {
  switch (field2) {
    case "from":
    case "signer":
    case "to":
    case "mint":
      if (!isKey(text3)) {
        throw malformed(field2, "must be a key: base58 of 32 bytes");
      }
      draft[field2] = text3;
      return void 0;
    case "ask":
      draft.ask = parsed(field2, () => parseIntentId(text3));
      return void 0;
    case "sig":
      draft.sig = parsed(field2, () => parseSignature(text3));
      return void 0;
    case "network": {
      const at = text3.indexOf(" ");
      if (at < 0) {
        throw malformed(field2, "must be the network's name, one space, and the base58 of its hash");
      }
      draft.network = parsed(field2, () => parseHash(text3.slice(at + 1)));
      return text3.slice(0, at);
    }
    case "kind":
    case "memo":
      draft[field2] = text3;
      return void 0;
    case "period":
      draft.period = text3;
      return void 0;
    case "item":
      if (text3 === "") {
        throw malformed(field2, "is empty; leave it out");
      }
      draft.item = text3;
      return void 0;
    default:
      draft.number(field2, decimal(field2, text3));
      return void 0;
  }
}
function parsed(field2, parse) {
  try {
    return parse();
  } catch (error) {
    throw isParadoxError(error) ? malformed(field2, error.message) : error;
  }
}
function decimal(field2, text3) {
  if (!/^-?(0|[1-9][0-9]*)$/.test(text3)) {
    throw malformed(field2, "must be a plain decimal string without leading zeros");
  }
  const value = BigInt(text3);
  return text3.startsWith("-") || value > maxUint642 ? void 0 : value;
}
function seconds2(field2, value) {
  if (!(value instanceof JsonNumber) || !/^(0|[1-9][0-9]*)$/.test(value.text)) {
    throw malformed(field2, "must be a plain whole number of unix seconds");
  }
  const n = BigInt(value.text);
  if (n > maxInteger) {
    throw malformed(field2, "must be 1 to 2^63-1, in unix seconds");
  }
  return n;
}
function readShares(draft, value) {
  if (!Array.isArray(value) || value.length > maxShares) {
    throw malformed("shares", sharesRule);
  }
  return value.map((share) => {
    const members = share instanceof JsonObject ? share.members : [];
    const [to, amount] = ["to", "amount"].map((wanted) => members.find(([name]) => name === wanted)?.[1]);
    if (members.length !== 2 || !isKey(to) || typeof amount !== "string") {
      throw malformed("shares", "must have objects with exactly a key in to and a decimal string in amount");
    }
    return draft.share(to, decimal("shares", amount));
  });
}
function readActions(value) {
  if (!Array.isArray(value)) {
    throw malformed("actions", "must be a list of strings");
  }
  const list2 = [];
  for (const a of value) {
    if (typeof a !== "string" || !isAction(a) || list2.length === 3) {
      throw malformed("actions", "must be of buy, cancel, pay, sorted, each once");
    }
    list2.push(a);
  }
  return list2;
}

// packages/core/dist/intent/verify.js
function signingKey(intent) {
  return ("signer" in intent ? intent.signer : void 0) ?? intent.from;
}
function verifyIntent(network, signed) {
  checkIntentAtAnyRate(network, signed);
  const text3 = intentTextBytes(network, signed);
  const key = signingKey(signed);
  if (!verifyIntentSignature(key, messageToSign(key, text3, signed.form), signatureBytes(signed.sig))) {
    throw refused("bad_signature", "sig", `is not ${key}'s over the ${signed.form === "offchain" ? "off-chain message (v 3) that holds the " : ""}text of this intent`);
  }
  return textId(text3);
}

// packages/core/dist/transaction.js
var computeBudget = "ComputeBudget111111111111111111111111111111";
var setUnitLimit = 2;
var setUnitPrice = 3;
var maxUnits = 1400000n;
var tokenProgram = "TokenkegQfeZyiNwAJbNbGKPFXCWuBvf9Ss623VQ5DA";
var token2022Program = "TokenzQdBNbLqP5VEhdkAS6EPFLC1PHnBqCXEpPxuEb";
var associatedProgram = "ATokenGPvbdGVxr1b2hvZbsiqW5xWH25efTNsLJA8knL";
var systemProgram = "11111111111111111111111111111111";
var memoProgram = "MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr";
var assertions = "L2TExMFKdjpN9kozasaurPirfHy9P8sbXoAN1qA3S95";
function programAddress(program, ...seeds) {
  for (let bump = 255; ; bump--) {
    const key = keyFromBytes(sha256(concatBytes(...seeds, Uint8Array.of(bump), keyBytes(program), utf8Bytes("ProgramDerivedAddress"))));
    if (!isOnCurve(key)) {
      return key;
    }
  }
}
function associatedTokenAccount(wallet2, mint, token2022 = false) {
  return programAddress(associatedProgram, keyBytes(wallet2), keyBytes(token2022 ? token2022Program : tokenProgram), keyBytes(mint));
}
function parseTransaction(bytes) {
  let at = 0;
  const take = (n) => {
    if (at + n > bytes.length) {
      throw new Error("it ends too early");
    }
    return bytes.subarray(at, at += n);
  };
  const count = () => {
    const low = take(1)[0];
    return low < 128 ? low : low & 127 | take(1)[0] << 7;
  };
  const signatures = Array.from({ length: count() }, () => take(64));
  const message = bytes.subarray(at);
  const versioned = bytes[at] >= 128;
  if (versioned && take(1)[0] !== 128) {
    throw new Error("its version is unknown");
  }
  const required = take(3)[0];
  const keys = Array.from({ length: count() }, () => keyFromBytes(take(32)));
  const key = (index) => {
    if (keys[index] === void 0) {
      throw new Error("an account is missing");
    }
    return keys[index];
  };
  const blockhash = take(32);
  const begin = at;
  const instructions = Array.from({ length: count() }, () => {
    const places2 = [take(1)[0], ...take(count())];
    return { program: key(places2[0]), accounts: places2.slice(1).map(key), data: take(count()), places: places2 };
  });
  const span = [begin, at];
  if (versioned && count() !== 0 || at !== bytes.length) {
    throw new Error("something follows its instructions");
  }
  const signers = Array.from({ length: required }, (_, index) => key(index));
  return { keys, signers, signatures, message, blockhash, instructions, span };
}
var sets = (tag, size) => (i) => i.program === computeBudget && i.data[0] === tag && i.data.length === 1 + size;
function priorityFeeOf(transaction) {
  const { instructions } = parseTransaction(transaction);
  const highest = (tag, size) => instructions.filter(sets(tag, size)).map((i) => readLittleEndian(i.data, 1, size)).reduce((a, b) => a > b ? a : b, 0n);
  return ((highest(setUnitLimit, 4) || maxUnits) * highest(setUnitPrice, 8) + 999999n) / 1000000n;
}

// packages/core/dist/signer.js
async function signIntent(network, signer, intent, options = {}) {
  checkIntent(network, intent);
  const expected = signingKey(intent);
  if (signer.address !== expected) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__WRONG_KEY, { expected, actual: signer.address });
  }
  return { ...intent, ...await signText(signer, intentText(network, intent), options) };
}
function throwIfAborted({ signal }) {
  if (signal?.aborted) {
    throw signal.reason ?? Object.assign(new Error("the call was aborted"), { name: "AbortError" });
  }
}
async function signText(signer, text3, options = {}) {
  const expected = signer.address;
  const request = (form2) => ({ message: messageToSign(expected, utf8Bytes(text3), form2), text: text3, signal: options.signal });
  throwIfAborted(options);
  let { form } = signer;
  let signature;
  try {
    ({ signature, form } = await signer.signInAnyForm?.(request) ?? { signature: await signer.sign(request(form)), form });
  } catch (cause) {
    throwIfAborted(options);
    throw cause instanceof ParadoxError ? cause : new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: signer.address }, { cause });
  }
  throwIfAborted(options);
  const answer = signature instanceof Uint8Array && signature.length === 64 ? Uint8Array.from(signature) : void 0;
  if (answer === void 0 || !await (options.verify ?? verifyAnswer)(expected, request(form).message, answer)) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__WRONG_SIGNATURE, { signer: expected });
  }
  return { sig: signatureFromBytes(answer), ...form && { form } };
}
async function addSignature(transaction, address2, sign) {
  const signed = Uint8Array.from(transaction);
  const parsed3 = parseTransaction(signed);
  const slot = parsed3.signatures[parsed3.signers.indexOf(address2)];
  if (slot === void 0) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: address2 });
  }
  const signature = await sign(parsed3);
  if (!verifySignature(address2, parsed3.message, signature)) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__WRONG_SIGNATURE, { signer: address2 });
  }
  slot.set(signature);
  return signed;
}
var keypairSigners = /* @__PURE__ */ new WeakSet();
function isKeypairSigner(signer) {
  return keypairSigners.has(signer);
}
function createKeypairSigner(secret) {
  const bytes = Uint8Array.from(secret);
  if (bytes.length !== 32 && bytes.length !== 64) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__INVALID_SECRET, { detail: `it has ${bytes.length} bytes; 32 or 64 are wanted` });
  }
  const seed = bytes.slice(0, 32);
  const address2 = keyFromBytes(ed25519.getPublicKey(seed));
  if (bytes.length === 64 && keyFromBytes(bytes.slice(32)) !== address2) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__INVALID_SECRET, { detail: "its public half does not belong to its secret half" });
  }
  const sign = signerInNode(seed) ?? ((message) => ed25519.sign(message, seed));
  const signer = Object.freeze({
    address: address2,
    sign: async ({ message }) => sign(message),
    signTransaction: async (transaction) => {
      if (transaction[0] !== 2) {
        return concatBytes(Uint8Array.of(1), sign(transaction.subarray(65)), transaction.subarray(65));
      }
      return addSignature(transaction, address2, async ({ message }) => sign(message));
    }
  });
  keypairSigners.add(signer);
  return signer;
}

// packages/core/dist/cid.js
var prefix = Uint8Array.of(1, 113, 18, 32);
function isCid(bytes) {
  return bytes.length === 36 && compareBytes(bytes.subarray(0, 4), prefix) === 0;
}
function cidFromHash(hash) {
  return `b${encodeBase32(concatBytes(prefix, hash))}`;
}
function parseCid(text3) {
  const bytes = text3.startsWith("b") && text3.length === 59 ? decodeBase32(text3.slice(1)) : void 0;
  if (bytes === void 0 || !isCid(bytes)) {
    throw new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_CID, { text: text3 });
  }
  return bytes;
}
function cidText(bytes) {
  return isCid(bytes) ? `b${encodeBase32(bytes)}` : void 0;
}
function linkCid(value) {
  if (!(value instanceof Link) || !isCid(value.cid)) {
    throw new CborFault("must be a link to a dag-cbor block by its SHA-256");
  }
  return `b${encodeBase32(value.cid)}`;
}

// packages/core/dist/header.js
var maxHeaderBytes = 8 << 10;
function decodeHeader(body) {
  return readRecord("header", body, maxHeaderBytes, (r) => {
    r.version();
    const header2 = {
      network: hashFromBytes(r.bytes("network", 32)),
      epoch: r.u32("epoch"),
      height: r.positive("height"),
      generation: r.u32("generation"),
      time: r.integer("time"),
      view: r.u32("view"),
      leader: keyFromBytes(r.bytes("leader", 32)),
      vrfOutput: encodeHex(r.bytes("vrf_output", 32)),
      vrfProof: encodeHex(r.bytesUpTo("vrf_proof", 128)),
      previous: encodeHex(r.bytes("previous", 32)),
      batch: linkCid(r.take("batch")),
      count: r.integer("count"),
      bytes: r.integer("bytes"),
      outcomeRoot: encodeHex(r.bytes("outcome_root", 32)),
      stateDigest: encodeHex(r.bytes("state_digest", 32)),
      cutNumber: r.integer("cut_number"),
      cutHash: encodeHex(r.bytes("cut_hash", 32)),
      settlementHead: encodeHex(r.bytes("settlement_head", 32))
    };
    const members = r.optional("members");
    return members === void 0 ? header2 : { ...header2, members: readMembers2(r, members) };
  });
}
function readMembers2(r, value) {
  if (!Array.isArray(value) || value.length < 1 || value.length > maxMembers) {
    throw new CborFault(`members must be a list of 1 to ${maxMembers}`);
  }
  return value.map((v) => {
    const m = r.nested("members", v);
    const member = { name: m.text("name", 64), key: keyFromBytes(m.bytes("key", 32)), vrf: encodeHex(m.bytes("vrf", 33)), weight: m.uint("weight", 65535) };
    m.end();
    return member;
  });
}
function headerDigest(body) {
  return digestOf(decodeHeader(body), body);
}
function digestOf(h, body) {
  return sha2562(concatBytes(utf8Bytes("paradox/header/1"), sha2562(body), littleEndian(h.epoch, 4), littleEndian(h.height, 8), littleEndian(h.generation, 4), littleEndian(h.cutNumber, 8), decodeHex(h.settlementHead, 32)));
}
function voteMessage(domain, network, i, view, digest) {
  return concatBytes(utf8Bytes(domain), keyBytes(network), littleEndian(i.epoch, 4), littleEndian(i.height, 8), littleEndian(i.generation, 4), littleEndian(view, 4), digest);
}
function commitMessage(network, instance, view, digest) {
  return voteMessage("paradox/commit/1", network, instance, view, digest);
}
function blockCid(block) {
  return cidFromHash(sha2562(block));
}

// packages/core/dist/certificate.js
var maxCertificateBytes = maxHeaderBytes + (4 << 10);
function decodeCertificate(bytes) {
  return readRecord("certificate", bytes, maxCertificateBytes, (r) => {
    r.version();
    const body = r.bytesUpTo("body", maxHeaderBytes);
    decodeHeader(body);
    const list2 = r.list("signatures");
    if (list2.length > maxMembers) {
      throw new CborFault(`signatures must be at most ${maxMembers}`);
    }
    const signatures = list2.map((v) => {
      const s = r.nested("signatures", v);
      const signature = { member: keyFromBytes(s.bytes("member", 32)), sig: signatureFromBytes(s.bytes("sig", 64)) };
      s.end();
      return signature;
    });
    return { body, view: r.u32("view"), signatures };
  });
}
function invalid2(detail) {
  return new ParadoxError(PARADOX_ERROR__CERTIFICATE__INVALID, { detail });
}
function verifyCertificate(network, members, certificate, verify = verifySignature) {
  const header2 = decodeHeader(certificate.body);
  if (header2.network !== network) {
    throw invalid2(`it is of network ${header2.network}`);
  }
  checkCommits(members, certificate, header2.view, commitMessage(network, header2, certificate.view, digestOf(header2, certificate.body)), verify);
  return header2;
}
function checkCommits(members, certificate, proposed, message, verify = verifySignature) {
  if (certificate.view < proposed) {
    throw invalid2(`committed at view ${certificate.view}, first proposed at ${proposed}`);
  }
  let weight = 0;
  let last = -1;
  for (const s of certificate.signatures) {
    const at = members.findIndex((m) => m.key === s.member);
    if (at <= last) {
      throw invalid2(`${s.member} is not a member, or not in the members' order, or signed twice`);
    }
    if (!verify(s.member, message, signatureBytes(s.sig))) {
      throw invalid2(`the signature of ${s.member} is wrong`);
    }
    last = at;
    weight += members[at].weight;
  }
  if (weight <= quorumThreshold(members)) {
    throw invalid2(`weight ${weight} of ${totalWeight(members)} is not a quorum`);
  }
}
function verifyDecision(file, epochs, certificate, { members, epoch } = verifyEpochs(file, epochs), network = networkHash(file)) {
  const header2 = verifyCertificate(network, members, certificate);
  if (header2.epoch !== epoch) {
    throw invalid2(`its header is of epoch ${header2.epoch}, the members known are of ${epoch}`);
  }
  return { header: header2, members };
}
function checkLeast(file, epochs, least = { epoch: 0 }) {
  const change = epochs[least.epoch - 1];
  if (change === void 0 && least.epoch !== 0) {
    throw invalid2(`it is signed by a past committee: it is of epoch ${epochs.length}, and the network has reached epoch ${least.epoch}`);
  }
  const seats = (members = []) => members.map((m) => `${m.key} ${m.weight}`).join();
  if (least.members?.length && seats(least.members) !== seats(change ? decodeHeader(change.body).members : file.members)) {
    throw invalid2(`it is signed by a past committee: its members of epoch ${least.epoch} are not the network's`);
  }
}
function verifyEpochs(file, epochs, verify = verifySignature, network = networkHash(file)) {
  return followEpochs(file, epochs, 0, verify, network);
}
function followEpochs(file, epochs, verified3, verify, network) {
  const last = verified3 > 0 ? decodeHeader(epochs[verified3 - 1].body) : void 0;
  let members = last?.members ?? file.members;
  let epoch = verified3;
  let height = last?.height ?? 0n;
  for (const certificate of epochs.slice(verified3)) {
    const header2 = verifyCertificate(network, members, certificate, verify);
    if (header2.members === void 0) {
      throw invalid2(`epoch ${epoch + 1}: its header does not change members`);
    }
    if (header2.epoch !== epoch || header2.height <= height) {
      throw invalid2(`epoch ${epoch + 1}: its header is of epoch ${header2.epoch}, height ${header2.height}`);
    }
    [members, epoch, height] = [header2.members, epoch + 1, header2.height];
  }
  return { members, epoch };
}

// packages/core/dist/epochs.js
function createEpochVerifier(file, verify = verifySignature, network = networkHash(file)) {
  let chains2 = [];
  return (epochs) => {
    const verified3 = Math.max(0, ...chains2.map((known) => commonLength(known, epochs)));
    const committee = followEpochs(file, epochs, verified3, verify, network);
    if (verified3 < epochs.length) {
      const others = chains2.filter((known) => commonLength(known, epochs) < known.length);
      chains2 = [...others, [...epochs]].slice(-maxMembers);
    }
    return committee;
  };
}
function commonLength(a, b) {
  const first = a.findIndex((certificate, k) => certificate !== b[k] && !isEqual(certificate, b[k]));
  return first < 0 ? a.length : first;
}
function isEqual(a, b) {
  return a.view === b?.view && compareBytes(a.body, b.body) === 0 && JSON.stringify(a.signatures) === JSON.stringify(b.signatures);
}

// packages/core/dist/copies.js
var maxNames = 8;
var maxNameLength = 40;
var isObject = (value) => typeof value === "object" && !Array.isArray(value);
var isEmpty = (value) => value === null || Array.isArray(value) && value.length === 0;
function compareCopies(value, signed) {
  const differing = [];
  const extra = [];
  function compare(path2, given, want) {
    if (given === null || given === void 0 || want === null) {
      return;
    }
    if (Array.isArray(want) && Array.isArray(given) && given.length === want.length) {
      given.forEach((item, k) => compare(`${path2}[${k}]`, item, want[k]));
    } else if (isObject(want) && isObject(given)) {
      const prefix2 = path2 && `${path2}.`;
      for (const [name, item] of Object.entries(given)) {
        if (Object.hasOwn(want, name)) {
          compare(prefix2 + name, item, want[name]);
        } else if (!isEmpty(item)) {
          extra.push(prefix2 + name.replace(/[^\w-]/gu, "?").slice(0, maxNameLength));
        }
      }
    } else if (given !== want) {
      differing.push(path2);
    }
  }
  compare("", value, signed);
  return { differing: differing.sort(), extra: [...new Set(extra)].sort() };
}
function fieldPhrase(paths) {
  const more = paths.length > maxNames ? ` and ${paths.length - maxNames} more` : "";
  return `the field${paths.length === 1 ? "" : "s"} ${paths.slice(0, maxNames).join(", ")}${more}`;
}
function headerCopies(body) {
  const h = decodeHeader(body);
  const header2 = {
    network: h.network,
    epoch: h.epoch,
    height: Number(h.height),
    generation: h.generation,
    time: Number(h.time),
    view: h.view,
    leader: h.leader,
    vrf_output: h.vrfOutput,
    vrf_proof: h.vrfProof,
    previous: h.previous,
    batch: h.batch,
    count: Number(h.count),
    bytes: Number(h.bytes),
    outcome_root: h.outcomeRoot,
    state_digest: h.stateDigest,
    cut_number: String(h.cutNumber),
    cut_hash: h.cutHash,
    settlement_head: h.settlementHead,
    members: h.members ?? [],
    digest: encodeHex(digestOf(h, body))
  };
  return { height: header2.height, outcome_root: h.outcomeRoot, header: header2, header_body: null, leaf: null };
}
function sharedFields(proof) {
  const fieldsOf = ({ signatures }) => ({
    view: null,
    signatures: signatures.map(() => ({ member: null, sig: null }))
  });
  const epochs = proof.epochs.map((change) => ({
    members: decodeHeader(change.body).members ?? null,
    header_body: null,
    certificate: fieldsOf(change)
  }));
  return { id: null, index: null, size: null, path: null, certificate: fieldsOf(proof.certificate), epochs };
}

// packages/core/dist/receipt.js
var longestPath = 53;
var mostEpochs = 4096;
var longestLeaf = 256;
function leafHash(leaf) {
  return sha2562(concatBytes(Uint8Array.of(0), leaf));
}
function nodeHash(left, right) {
  return sha2562(concatBytes(Uint8Array.of(1), left, right));
}
function acceptedLeaf(id) {
  return concatBytes(Uint8Array.of(1), idDigest(id));
}
function proofFault(proof, root) {
  const hash = rootOf(proof);
  if (typeof hash === "string") {
    return hash;
  }
  return compareBytes(hash, root) === 0 ? void 0 : `it leads to ${encodeHex(hash)}, not ${encodeHex(root)}`;
}
function rootOf(proof) {
  if (proof.index < 0 || proof.index >= proof.size) {
    return `leaf ${proof.index} of ${proof.size}`;
  }
  let hash = leafHash(proof.leaf);
  let used = 0;
  for (let at = proof.index, last = proof.size - 1; last > 0; at = Math.floor(at / 2), last = Math.floor(last / 2)) {
    if (at % 2 === 0 && at === last) {
      continue;
    }
    const sibling = proof.path[used++];
    if (sibling === void 0) {
      return "the path is too short";
    }
    hash = at % 2 === 1 ? nodeHash(sibling, hash) : nodeHash(hash, sibling);
  }
  return used < proof.path.length ? "the path is too long" : hash;
}
function verifyReceipt(file, receipt, { least, epochVerifier, hash } = {}) {
  const { header: header2 } = verifyDecision(file, receipt.epochs, receipt.certificate, epochVerifier?.(receipt.epochs), hash);
  checkLeast(file, receipt.epochs, least);
  const fault = compareBytes(receipt.proof.leaf, acceptedLeaf(receipt.id)) === 0 ? proofFault(receipt.proof, decodeHex(header2.outcomeRoot, 32)) : "its leaf is not that of the intent";
  if (fault !== void 0) {
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id: receipt.id, detail: fault });
  }
  return header2;
}
function wrong(detail) {
  return new ParadoxError(PARADOX_ERROR__ENCODING__INVALID_JSON, { what: "receipt", detail });
}
function object(value, name) {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw wrong(`${name} must be an object`);
  }
  return value;
}
function text2(value, name) {
  if (typeof value !== "string") {
    throw wrong(`${name} must be a string`);
  }
  return value;
}
function hex2(value, name, longest) {
  const digits = text2(value, name);
  if (digits.length > 2 * longest) {
    throw wrong(`${name} must have at most ${longest} bytes`);
  }
  return decodeHex(digits);
}
function whole(value, name, most = Number.MAX_SAFE_INTEGER) {
  if (typeof value !== "number" || !Number.isSafeInteger(value) || value < 0 || value > most) {
    throw wrong(`${name} must be a whole number`);
  }
  return value;
}
function list(value, name, most) {
  if (!Array.isArray(value) || value.length > most) {
    throw wrong(`${name} must be a list of at most ${most}`);
  }
  return value;
}
function parseCertificate(holder, body) {
  const c = object(holder["certificate"], "certificate");
  return {
    body: hex2(holder[body], body, maxHeaderBytes),
    view: whole(c["view"], "view", 4294967295),
    signatures: list(c["signatures"], "signatures", maxMembers).map((v) => {
      const s = object(v, "signature");
      const sig = parseSignature(text2(s["sig"], "sig"));
      if (sig !== s["sig"]) {
        throw wrong("sig must be base58");
      }
      return { member: parseKey(text2(s["member"], "member")), sig };
    })
  };
}
function parseReceipt(value) {
  return parseProof(value, "header_body", headerCopies);
}
function parseOwnPart(r, hasLeaf) {
  const id = parseIntentId(text2(r["id"], "id"));
  const proof = {
    leaf: hasLeaf ? hex2(r["leaf"], "leaf", longestLeaf) : acceptedLeaf(id),
    index: whole(r["index"], "index"),
    size: whole(r["size"], "size"),
    path: list(r["path"], "path", longestPath).map((p) => decodeHex(text2(p, "path"), 32))
  };
  return { id, proof };
}
function createSiblingReader(known, kind) {
  const root = rootOf(known.proof);
  return (value) => {
    const { id, proof } = parseOwnPart(object(value, "receipt"), kind === "receipt");
    const holds2 = typeof root !== "string" && compareBytes(proof.leaf, acceptedLeaf(id)) === 0 && proofFault(proof, root) === void 0;
    return holds2 ? { ...known, id, proof } : void 0;
  };
}
function parseProof(value, body, copiesOf) {
  const r = object(value, "receipt");
  const proof = {
    ...parseOwnPart(r, body === "header_body"),
    certificate: parseCertificate(r, body),
    epochs: parseEpochs(r["epochs"] ?? [])
  };
  let signed;
  try {
    signed = { ...sharedFields(proof), ...copiesOf(proof.certificate.body) };
  } catch {
    return proof;
  }
  const { differing } = compareCopies(r, signed);
  if (differing.length > 0) {
    const detail = `it has been altered: what was signed differs from ${fieldPhrase(differing)}`;
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id: proof.id, detail });
  }
  return proof;
}
function parseEpochs(value) {
  return list(value, "epochs", mostEpochs).map((v) => parseCertificate(object(v, "epoch"), "header_body"));
}

// packages/core/dist/confirmation.js
var maxSliceBytes = 8 << 10;
var clockTolerance = 30n;
function parseConfirmation(value) {
  return parseProof(value, "slice_body", sliceCopies);
}
function sliceCopies(body) {
  const { height, number, time } = decodeSlice(body);
  return { height: Number(height), slice: number, time: Number(time), slice_body: null };
}
function verifyConfirmation(file, { id, proof, certificate, epochs }, options = {}) {
  const { least, now, verify, hash = networkHash(file) } = options;
  const invalid6 = (detail2) => new ParadoxError(PARADOX_ERROR__CERTIFICATE__INVALID, { detail: detail2 });
  if (file.params.slice_ms === void 0) {
    throw invalid6("the network has no window, so it confirms nothing");
  }
  const { members, epoch } = options.epochVerifier?.(epochs) ?? verifyEpochs(file, epochs, verify, hash);
  checkLeast(file, epochs, least);
  const body = decodeSlice(certificate.body);
  if (body.network !== hash || body.epoch !== epoch) {
    throw invalid6(`its slice is of network ${body.network} and epoch ${body.epoch}`);
  }
  const domain = sha256(concatBytes(utf8Bytes("paradox/slice/1"), keyBytes(body.network), littleEndian(body.number, 4)));
  const digest = sha256(concatBytes(utf8Bytes("paradox/slice-body/1"), certificate.body));
  checkCommits(members, certificate, body.view, commitMessage(hashFromBytes(domain), body, certificate.view, digest), verify);
  const detail = proofFault({ ...proof, leaf: acceptedLeaf(id) }, body.root);
  if (detail !== void 0) {
    throw new ParadoxError(PARADOX_ERROR__RECEIPT__INVALID_PROOF, { id, detail });
  }
  const { height, generation, number, time } = body;
  const slice = { epoch, height, generation, number, time, until: time + BigInt(file.params.max_wait_ms) / 1000n, digest: encodeHex(digest) };
  if (now !== void 0 && isAhead(slice, now)) {
    throw invalid6(`its time is ${time - now} s ahead of this machine's clock`);
  }
  return slice;
}
function isAhead({ time, until }, now) {
  return time > now + (until - time) + clockTolerance;
}
function decodeSlice(body) {
  return readRecord("slice", body, maxSliceBytes, (r) => {
    r.version();
    ["leader", "previous", "cut_hash"].forEach((name) => r.bytes(name, 32));
    ["cut_number", "bytes"].forEach((name) => r.integer(name));
    r.list("bundles");
    const number = r.u32("slice");
    if (typeof r.take("last") !== "boolean" || number === 0) {
      throw new CborFault("last must be true or false, and slice at least 1");
    }
    return {
      network: hashFromBytes(r.bytes("network", 32)),
      epoch: r.u32("epoch"),
      height: r.positive("height"),
      generation: r.u32("generation"),
      number,
      view: r.u32("view"),
      time: r.integer("time"),
      root: r.bytes("root", 32)
    };
  });
}

// packages/core/dist/squads.js
function isSquadsVault(vault, settings) {
  const [own, smart] = [keyBytes(settings), utf8Bytes("smart_account")];
  return [
    programAddress("SQDS4ep65T869zMMBKyuUq6aD6EgTu8psMjkvj52pCf", utf8Bytes("multisig"), own, utf8Bytes("vault"), Uint8Array.of(0)),
    programAddress("SMPLecH534NA9acpos4G6x7uf3LWbCAwZQE9e8ZekMu", utf8Bytes("squad"), own, Uint8Array.of(1, 0, 0, 0), utf8Bytes("authority")),
    programAddress("SMRTzfY6DfH5ik3TKiyLFfXexV8uSG3d2UksSCYdunG", smart, own, smart, Uint8Array.of(0))
  ].includes(vault);
}

// packages/core/dist/vault.js
var wrappedSol = "So11111111111111111111111111111111111111112";
var tags = { open: 2, deposit: 3, request: 4, cancel: 5, withdraw: 6, close: 17 };
var itemTags = { deposit: 13, request: 14, cancel: 15, withdraw: 16 };
var maxTopUp = 890880n;
var maxItemRent = 4043760n;
var openingMemo = "Paradox entry";
var withdrawalMemo = "Paradox withdrawal";
var depositSize = 13;
var namedDepositSize = 45;
var vaultAddress = (file) => programAddress(file.programId, utf8Bytes("vault"), hashBytes(networkHash(file)));
function requestOf(call, amount) {
  const data = Uint8Array.of(tags.request, ...call.data.subarray(1, 5), ...new Uint8Array(8));
  new DataView(data.buffer).setBigUint64(data.length - 8, amount, true);
  return data;
}
function addRenewal(transaction, amount) {
  const { instructions, span: [begin, end] } = parseTransaction(transaction);
  const call = instructions.find((i) => i.program !== computeBudget && i.data[0] === tags.withdraw);
  const [program, ...accounts] = call.places;
  const data = requestOf(call, amount);
  const request = Uint8Array.of(program, 4, ...accounts.slice(0, 4), data.length, ...data);
  const completed = concatBytes(transaction.subarray(0, end), request, transaction.subarray(end));
  completed[begin] = instructions.length + 1;
  return completed;
}
function vaultTransactionFault(file, transaction, expected, signed = false) {
  let parsed3;
  try {
    parsed3 = parseTransaction(transaction);
  } catch (error) {
    return `it is not a transaction: ${error.message}`;
  }
  const { feePayer } = expected;
  const signers = feePayer === void 0 ? [expected.wallet] : [feePayer, expected.wallet];
  if (parsed3.signers.join() !== signers.join() || transaction[0] !== signers.length) {
    return feePayer === void 0 ? "the wallet is not its only signer" : "its signers are not the fee payer and the wallet";
  }
  const cap = signed ? void 0 : expected.maxPriorityFee;
  if (cap !== void 0 && priorityFeeOf(transaction) > cap) {
    return `its priority fee is above ${cap} lamports`;
  }
  const harmless = (i) => signed ? i.program === computeBudget || i.program === assertions : sets(setUnitLimit, 4)(i) || cap !== void 0 && sets(setUnitPrice, 8)(i);
  const others = parsed3.instructions.filter((i) => !harmless(i));
  const renewal = expected.renew === void 0 ? void 0 : others.pop();
  const at = others.map((i) => i.program).lastIndexOf(file.programId);
  const call = others[at];
  if (call === void 0) {
    return "it does not call the vault program";
  }
  const { wallet: wallet2, mint, item, renew } = expected;
  if (feePayer !== void 0 && call.accounts[0] !== (expected.move === "open" ? feePayer : wallet2)) {
    return "the wallet and the fee payer have changed places";
  }
  if (renew !== void 0 && !instruction(call.program, requestOf(call, renew), wallet2, ...call.accounts.slice(1, 4))(renewal)) {
    return "it does not end with the new request";
  }
  const listed = file.mints.find((m) => m.mint === mint);
  const programs = item || !listed && expected.move === "withdraw" ? [false, true] : [listed?.token2022];
  const own = programs.map((token2022) => associatedTokenAccount(wallet2, mint, token2022));
  const [before, after] = [others.slice(0, at), others.slice(at + 1)];
  const fits2 = ([first, last]) => wrappings(expected).some(([wraps, unwraps]) => matches(before, [...wraps, ...first]) && matches(after, [...last, ...unwraps]));
  if (!surroundings(call, expected, own).some(fits2)) {
    return "it does more than was asked for";
  }
  const vault = vaultAddress(file);
  const fault = item ? itemFault(file, vault, call, expected) : moveFault(file, vault, call, expected);
  const tokens = call.accounts[{ deposit: item ? 5 : 4, withdraw: item ? 4 : 5 }[expected.move] ?? -1];
  if (fault !== void 0 || tokens !== void 0 && !own.includes(tokens)) {
    return fault ?? "the tokens are not those of the wallet's own account";
  }
  const alone = others.filter((i) => i.program === file.programId).length === 1;
  const unchecked = expected.move === "deposit" && !item && alone && call.data.length === depositSize;
  return expected.extended && unchecked ? "it does not have the chain check the entry's owner" : void 0;
}
var matches = (list2, pattern) => list2.length === pattern.length && pattern.every((fits2, k) => fits2(list2[k]));
var instruction = (program, data, ...accounts) => (i) => i.program === program && compareBytes(i.data, Uint8Array.from(data)) === 0 && accounts.every((a, k) => a !== void 0 && i.accounts[k] === a);
function surroundings(call, { move, wallet: wallet2, item, feePayer }, own) {
  const nothing = [[], []];
  if (feePayer !== void 0 && move === "open") {
    return [[[], [instruction(memoProgram, utf8Bytes(openingMemo), wallet2)]]];
  }
  if (feePayer !== void 0 && move === "deposit" && item) {
    return [nothing, [[transfers(maxItemRent, feePayer, wallet2)], []]];
  }
  if (move === "deposit" && !item) {
    const data = concatBytes(Uint8Array.of(12), call.data.subarray(1, 5), keyBytes(wallet2), new Uint8Array(17));
    return [nothing, [[instruction(call.program, data, wallet2, ...call.accounts.slice(1, 4))], []]];
  }
  if (move === "withdraw") {
    const destination = call.accounts[item ? 4 : 5];
    const creates = createsOneOf(own);
    const [requires, waives] = [0, 1].map((k) => instruction(token2022Program, [30, k], destination, wallet2));
    const memo = instruction(memoProgram, utf8Bytes(withdrawalMemo));
    return [nothing, [[creates], []], [[creates, waives, memo], [requires]]];
  }
  if (move === "close") {
    return [nothing, [[transfers(maxTopUp, feePayer ?? wallet2, call.accounts[4])], []]];
  }
  return [nothing];
}
var createsOneOf = (accounts) => (i) => instruction(associatedProgram, [1])(i) && accounts.includes(i.accounts[1]);
var transfers = (most, from, to) => (i) => i.data.length === 12 && readLittleEndian(i.data, 4, 8) <= most && instruction(systemProgram, [2, 0, 0, 0, ...i.data.subarray(4)], from, to)(i);
function wrappings({ move, wallet: wallet2, mint, item, amount = 0n, wrap }) {
  if (!wrap || item || mint !== wrappedSol || move !== "deposit" && move !== "withdraw") {
    return [[[], []]];
  }
  const own = associatedTokenAccount(wallet2, mint);
  const wraps = move === "deposit" ? [createsOneOf([own]), transfers(amount, wallet2, own), instruction(tokenProgram, [17], own)] : [];
  const closes = [instruction(tokenProgram, [9], own, wallet2, wallet2)];
  return [[[], []], [wraps, []], [wraps, closes]];
}
function itemFault(file, vault, { accounts, data }, { move, wallet: wallet2, mint }) {
  if (data[0] !== itemTags[move]) {
    return `it is not the requested ${move} of an item`;
  }
  const item = programAddress(file.programId, utf8Bytes("item"), keyBytes(vault), keyBytes(mint));
  if (accounts[1] !== vault || accounts[move === "deposit" ? 3 : 2] !== item) {
    return "it is with another vault, or of another item";
  }
  return move === "deposit" && keyFromBytes(data.slice(1, 33)) !== wallet2 ? "it deposits the item for another wallet" : void 0;
}
function moveFault(file, vault, { accounts, data }, { move, wallet: wallet2, mint, owner, amount, entry }) {
  const purse = programAddress(file.programId, utf8Bytes("purse"), keyBytes(vault), keyBytes(mint));
  const arguments_ = data.subarray(1);
  if (data[0] !== tags[move]) {
    return `it is not the requested ${move}`;
  }
  if (accounts[1] !== vault || accounts[2] !== purse) {
    return "it is with another vault, or of another mint";
  }
  if (move === "open") {
    return keyFromBytes(arguments_.slice(0, 32)) === (owner ?? wallet2) ? void 0 : "it opens the entry of another wallet";
  }
  if (entry !== void 0 && readLittleEndian(arguments_, 0, 4) !== BigInt(entry)) {
    return "it is of an entry that is not the wallet's";
  }
  const named = data.length === namedDepositSize && keyFromBytes(data.slice(depositSize)) === wallet2;
  if (move === "deposit" && data.length !== depositSize && !named) {
    return "it deposits for another wallet";
  }
  if (amount !== void 0 && readLittleEndian(arguments_, 4, 8) !== amount) {
    return "it is of another amount";
  }
  return void 0;
}

// packages/client/dist/names.js
var nameLength = 12;
var referenceLength = 32;
var random = (digits) => encodeHex(crypto.getRandomValues(new Uint8Array(digits / 2)));
var digestOf2 = (text3) => encodeHex(idDigest(textId(new TextEncoder().encode(text3))));
function isExactReference(value) {
  if (typeof value !== "object" || value === null) {
    return value === void 0 || value === null || typeof value === "string" || typeof value === "bigint" || Number.isSafeInteger(value);
  }
  const plainText = Object.prototype.toString.call(value);
  return plainText === "[object Object]" && String(value) !== plainText && typeof value.valueOf() !== "number";
}
var randomReference = () => random(referenceLength);
var contentReference = (kind, wish) => `${kind} ${digestOf2(wish).slice(0, referenceLength)}`;
var secretName = () => random(nameLength);
var plainName = (reference) => reference && digestOf2(reference).slice(0, nameLength);
var nameOf2 = ({ name, reference }) => name ?? plainName(reference);

// packages/client/dist/exchange.js
var behindHeader = "paradox-behind";
function problem(node, response, value) {
  const p = typeof value === "object" && value !== null ? value : {};
  const text3 = (name) => typeof p[name] === "string" ? p[name] : "";
  const retryAfter = Number(response.retryAfter ?? 0);
  return new ParadoxError(PARADOX_ERROR__CLIENT__NODE_PROBLEM, {
    node,
    status: response.status,
    code: text3("code"),
    ...text3("reason") && { reason: text3("reason") },
    field: text3("field"),
    detail: text3("detail") || text3("title"),
    remedy: text3("remedy"),
    retryAfter: Number.isFinite(retryAfter) ? retryAfter : 0
  });
}

// packages/client/dist/behind.js
function behindError(node) {
  const detail = "the node lacks the latest settled heights, so newer payments may be missing.";
  return problem(node, { status: 503, retryAfter: null }, { code: "not_ready", detail, remedy: "Wait, or ask another node." });
}
async function fresher(nodes, page, question, passed) {
  const unmarked = (other) => {
    if (other.isBehind) {
      passed.add(other.node);
      throw behindError(other.node);
    }
    return other;
  };
  const fresh = page.isBehind && !question.only ? await nodes.secondOpinion({ ...question, first: page.node }, unmarked) : void 0;
  if (fresh?.has("first")) {
    passed.add(page.node);
  } else if (fresh !== void 0) {
    nodes.failed(page.node, behindError(page.node));
  }
  return fresh ?? page;
}
var lagQuestion = { path: "/api/status", accept: [403, 404] };
var lagsAt = (time) => (a) => {
  const reached = a.has("chain") ? a.object("chain").raw("time") : void 0;
  return typeof reached === "number" && reached > 0 && reached < time;
};
function askLags(nodes, time, signal) {
  return nodes.askAll({ ...lagQuestion, signal }, lagsAt(time));
}

// packages/client/dist/incomplete.js
function readIncomplete(a) {
  const archives = a.texts("archives").filter((url) => /^https?:\/\/[!-~]+$/.test(url)).slice(0, 8);
  const missing = a.objects("missing").map((gap) => ({ first: gap.number("first"), last: gap.number("last") }));
  return { ...a.has("first") && { first: a.number("first") }, ...missing.length > 0 && { missing }, ...archives.length > 0 && { archives } };
}
function incompleteError(node, { first = 0, archives = [] }, doubt2) {
  const where = archives.length > 0 ? ` Peers that claim to be archives (unverified): ${archives.slice(0, 3).join(" ")}` : "";
  return new ParadoxError(PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE, { node, first, archives, detail: doubt2 + where });
}

// packages/client/dist/pages.js
var mostPages = 50;
function historyPages(nodes, wallet2, filter, signal, reading3) {
  const query = new URLSearchParams([...filter, ["v", `${newestIntentVersion}`]]);
  return pages(nodes, `/api/wallets/${wallet2}/history`, query, signal, reading3);
}
async function* pages(nodes, path2, query, signal, { most = mostPages, first = "", only = "", passed } = {}) {
  query.set("limit", "200");
  for (let k = 0; k < most; k++) {
    const question = { path: `${path2}?${query}`, first, only, signal };
    const told = await nodes.ask(question, (a) => a);
    const page = passed ? await fresher(nodes, told, question, passed) : told;
    yield page;
    const next = page.textOr("next", "");
    if (next === "") {
      return;
    }
    query.set("after", next);
  }
}

// packages/client/dist/recent.js
var usualCapacity = 4096;
var Recent = class extends Map {
  capacity;
  constructor(capacity = usualCapacity) {
    super();
    this.capacity = capacity;
  }
  set(key, value) {
    super.set(key, value);
    if (this.size > this.capacity) {
      this.delete(this.keys().next().value);
    }
    return this;
  }
};

// packages/client/dist/certificates.js
var maxCertificates = 64;
var maxSharedLength = 64 << 10;
var Certificates = class {
  kind;
  known = new Recent(maxCertificates);
  constructor(kind) {
    this.kind = kind;
  }
  /** Verifies a proof's JSON. If all but its intent's own part equals that of a verified one, it checks only that part. */
  verify(value, inFull) {
    const shared = JSON.stringify({ ...value, id: 0, leaf: 0, index: 0, path: 0 });
    const known = this.known.get(shared);
    const proof = known?.read(value);
    if (known !== void 0 && proof !== void 0) {
      return { proof, body: known.body };
    }
    const verified3 = inFull();
    if (shared.length <= maxSharedLength) {
      this.known.set(shared, { read: createSiblingReader(verified3.proof, this.kind), body: verified3.body });
    }
    return verified3;
  }
};

// packages/client/dist/committees.js
var createdAhead = 30n;
var hasProofs = /^\/api\/(intents[/?]|statuses|rounds\/\d+\/proof\/)/;
var copy = (c) => ({ ...c, body: c.body.slice(), signatures: c.signatures.map((s) => ({ ...s })) });
function detached(whole2) {
  const proof = { ...whole2.proof, leaf: whole2.proof.leaf.slice(), path: whole2.proof.path.map((hash) => hash.slice()) };
  return { ...whole2, proof, certificate: copy(whole2.certificate), epochs: whole2.epochs.map(copy) };
}
var Committees = class {
  settings;
  /** The longest verified chain. It only grows. */
  changes = [];
  /** Set for good once a node's chain contradicts `changes`, because either may be the true one. */
  fork;
  verifier;
  receipts = new Certificates("receipt");
  confirmations = new Certificates("confirmation");
  constructor(settings) {
    this.settings = settings;
    this.verifier = createEpochVerifier(settings.file, settings.verify, settings.network.hash);
  }
  /** Returns a path that asks the node to leave the known changes out of its proofs. */
  omitting(path2) {
    const count = this.changes.length;
    return count > 0 && hasProofs.test(path2) ? `${path2}${path2.includes("?") ? "&" : "?"}known_epochs=${count}` : path2;
  }
  /** Parses a receipt or a confirmation, and puts back the changes that its node has left out. */
  complete(value, parse) {
    const proof = parse(value);
    const omitted = value.epochs_omitted ?? 0;
    if (typeof omitted !== "number" || omitted !== 0 && this.changes[omitted - 1] === void 0) {
      throw new Error(`epochs_omitted must be a whole number of at most ${this.changes.length}`);
    }
    return { ...proof, epochs: [...this.changes.slice(0, omitted), ...proof.epochs] };
  }
  /** Takes in an answer of /api/network. One that is malformed or does not verify is ignored. */
  hear(a) {
    const { file, least } = this.settings;
    let epochs;
    try {
      epochs = parseEpochs(a.raw("epochs"));
      this.verifier(epochs);
      checkLeast(file, epochs, least);
    } catch {
      return;
    }
    try {
      this.learn(epochs);
    } catch (cause) {
      const what = "the committee; keep only nodes whose members are those of `paradox vault status`";
      const answers = [{ node: a.node, answer: cause.message }];
      this.fork = new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what, answers });
    }
  }
  /** Throws if nodes have proved different members for one epoch. */
  checkAgreed() {
    if (this.fork !== void 0) {
      throw this.fork;
    }
  }
  newest() {
    return this.verifier(this.changes);
  }
  /** Reports whether an epoch is known to have ended. */
  hasEnded(epoch) {
    return epoch < this.changes.length;
  }
  /** Reports whether a proof is of an ended epoch before `least`. It is refused, but honest nodes have such proofs. */
  isOutdated(proof) {
    if (proof === void 0) {
      return false;
    }
    const epoch = proof.epochs.length;
    return this.hasEnded(epoch) && epoch < (this.settings.least?.epoch ?? 0);
  }
  /** Takes in a verified receipt. It throws for one that lies after the end of its epoch, or is of an ended one and older than its intent. */
  admitReceipt(epochs, header2, created = 0n) {
    const end = this.admit(epochs, header2.height);
    if (end !== void 0 && header2.time > end.time) {
      throw new Error(`it is signed by a past committee: its time is after the end of epoch ${end.epoch}`);
    }
    if (end !== void 0 && created > header2.time + createdAhead) {
      throw new Error("it is signed by a past committee: the intent is newer than its receipt");
    }
  }
  /** Takes in a verified confirmation, and reports whether its committee may still confirm. */
  admitConfirmation(epochs, height) {
    return this.admit(epochs, height) === void 0;
  }
  /** Returns the header that ended the epoch of a proof, if one has. It throws for a height after that one. */
  admit(epochs, height) {
    this.learn(epochs);
    const change = this.changes[epochs.length];
    const end = change && decodeHeader(change.body);
    if (end !== void 0 && height > end.height) {
      throw new Error(`it is signed by a past committee: it is of height ${height}, and epoch ${end.epoch} ended with height ${end.height}`);
    }
    return end;
  }
  /** Keeps a verified chain if it continues the known one, and throws if it departs from it. */
  learn(epochs) {
    const at = epochs.findIndex((c, k) => c !== this.changes[k] && encodeHex(c.body) !== encodeHex((this.changes[k] ?? c).body));
    if (at >= 0) {
      throw new Error(`its change to epoch ${at + 1} is not the one that was verified before`);
    }
    if (epochs.length > this.changes.length) {
      this.changes = epochs;
    }
  }
};

// packages/client/dist/confirmed.js
function readVoid(a) {
  if (!a.has("voided")) {
    return {};
  }
  const v = a.object("voided");
  return { void: { height: v.number("height"), generation: v.number("generation"), cause: v.text("cause") }, voided: true };
}
async function readConfirmed(settings, nodes, a, id, signal) {
  if (!a.has("confirmed")) {
    return {};
  }
  const committees = await nodes.committees(signal);
  const now = settings.clock.now() / 1e3;
  let confirmation2;
  try {
    const value = a.raw("confirmed");
    const { proof, body: slice } = committees.confirmations.verify(value, () => {
      confirmation2 = committees.complete(value, parseConfirmation);
      const options = { least: settings.least, verify: settings.verify, hash: settings.network.hash, epochVerifier: committees.verifier };
      return { proof: confirmation2, body: verifyConfirmation(settings.file, confirmation2, options) };
    });
    confirmation2 = proof;
    if (confirmation2.id !== id) {
      throw new Error(`its proof is that of ${confirmation2.id}`);
    }
    if (isAhead(slice, BigInt(Math.floor(now + nodes.clockOffset)))) {
      settings.onNotice({ node: a.node, error: a.wrong(`the confirmation of ${id} is too far ahead of this machine's clock`) });
      return {};
    }
    const counts = committees.admitConfirmation(confirmation2.epochs, slice.height) && now < Number(slice.until);
    return counts ? { confirmed: { ...slice, confirmation: detached(confirmation2) } } : {};
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    if (committees.isOutdated(confirmation2)) {
      throw a.wrong(`the confirmation of ${id}: ${detail}`);
    }
    throw new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `the confirmation of ${id}`, detail }, { cause });
  }
}

// packages/client/dist/json.js
var decimal2 = /^(0|[1-9][0-9]{0,19})$/;
var Answer = class _Answer {
  node;
  path;
  isBehind;
  members;
  constructor(node, path2, value, isBehind = false) {
    this.node = node;
    this.path = path2;
    this.isBehind = isBehind;
    if (typeof value !== "object" || value === null || Array.isArray(value)) {
      throw this.wrong("an object is wanted");
    }
    this.members = value;
  }
  wrong(detail) {
    return new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node: this.node, path: this.path, detail });
  }
  raw(name) {
    return this.members[name];
  }
  has(name) {
    return this.members[name] !== void 0 && this.members[name] !== null;
  }
  text(name) {
    const value = this.members[name];
    if (typeof value !== "string") {
      throw this.wrong(`${name} must be a string`);
    }
    return value;
  }
  textOr(name, otherwise) {
    return this.has(name) ? this.text(name) : otherwise;
  }
  /** Takes a whole number of JSON. */
  number(name) {
    const value = this.members[name];
    if (typeof value !== "number" || !Number.isSafeInteger(value)) {
      throw this.wrong(`${name} must be a whole number`);
    }
    return value;
  }
  /** Takes an amount or nonce: a decimal string. */
  amount(name) {
    const value = this.text(name);
    if (!decimal2.test(value)) {
      throw this.wrong(`${name} must be a decimal string`);
    }
    return BigInt(value);
  }
  key(name) {
    return this.parsed(name, parseKey);
  }
  id(name) {
    return this.parsed(name, parseIntentId);
  }
  object(name) {
    return new _Answer(this.node, this.path, this.members[name]);
  }
  list(name) {
    const value = this.members[name] ?? [];
    if (!Array.isArray(value)) {
      throw this.wrong(`${name} must be a list`);
    }
    return value;
  }
  objects(name) {
    return this.list(name).map((v) => new _Answer(this.node, this.path, v));
  }
  texts(name) {
    return this.list(name).map((v) => {
      if (typeof v !== "string") {
        throw this.wrong(`${name} must be a list of strings`);
      }
      return v;
    });
  }
  parsed(name, parse) {
    const text3 = this.text(name);
    try {
      return parse(text3);
    } catch (error) {
      throw isParadoxError(error) ? this.wrong(`${name}: ${error.message}`) : error;
    }
  }
};

// packages/client/dist/progress.js
var numberOr = (a, name) => a.has(name) ? a.number(name) : void 0;
function readProgress(status) {
  if (!status.has("progress")) {
    return void 0;
  }
  const a = status.object("progress");
  const funds = a.has("funds") ? a.object("funds") : void 0;
  const members = a.has("members") ? a.object("members") : void 0;
  return {
    step: a.text("step"),
    next: a.has("next") ? a.text("next") : void 0,
    height: numberOr(a, "height"),
    expires: numberOr(a, "expires"),
    funds: funds && { mint: funds.key("mint"), needs: funds.amount("needs"), has: funds.amount("has") },
    chunks: numberOr(a, "chunks") ?? 0,
    applied: numberOr(a, "applied") ?? 0,
    members: members && { held: members.number("held"), answered: members.number("answered") }
  };
}
function describeWait(progress, network) {
  const mint = network && progress?.funds && findMint(network, progress.funds.mint);
  if (mint && progress.funds) {
    const [needs, has] = [progress.funds.needs, progress.funds.has].map((n) => formatDecimal(n, mint.decimals));
    return `The funds are not there yet: it needs ${needs} ${mint.symbol}, and the wallet can spend ${has}. It waits for a payment or a deposit until it expires.`;
  }
  switch (progress?.next) {
    case "decision":
      return `The committee votes on it in height ${progress.height}.`;
    case "buyer":
      return "It is open: it waits for a buyer until it expires.";
    default:
      return void 0;
  }
}

// packages/client/dist/signals.js
var namedError = (name, message) => Object.assign(new Error(message), { name });
var reasonOf = ({ reason = namedError("AbortError", "the call was aborted") }) => reason;
function throwIfAborted2(signal) {
  if (signal?.aborted) {
    throw reasonOf(signal);
  }
}
function timeoutSignal(milliseconds2) {
  if (typeof AbortSignal.timeout === "function") {
    return AbortSignal.timeout(milliseconds2);
  }
  const late = new AbortController();
  setTimeout(() => late.abort(namedError("TimeoutError", `no answer within ${milliseconds2} ms`)), milliseconds2);
  return late.signal;
}
function anySignal(...signals) {
  const sources = signals.filter((signal) => !!signal);
  if (sources.length < 2) {
    return sources[0] ?? new AbortController().signal;
  }
  if (typeof AbortSignal.any === "function") {
    return AbortSignal.any(sources);
  }
  const joined = new AbortController();
  const follow = () => {
    const first = sources.find(({ aborted }) => aborted);
    if (first !== void 0) {
      sources.forEach((source) => source.removeEventListener("abort", follow));
      joined.abort(reasonOf(first));
    }
  };
  sources.forEach((source) => source.addEventListener("abort", follow));
  follow();
  return joined.signal;
}
var listening = /* @__PURE__ */ new WeakMap();
function abortable(promise, signal) {
  if (signal === void 0) {
    return promise;
  }
  throwIfAborted2(signal);
  const { stops, onAbort } = listening.get(signal) ?? { stops: /* @__PURE__ */ new Set(), onAbort: () => stops.forEach((stop) => stop()) };
  listening.set(signal, { stops, onAbort });
  return new Promise((resolve, reject) => {
    const stop = () => reject(reasonOf(signal));
    if (stops.add(stop).size === 1) {
      signal.addEventListener("abort", onAbort, { once: true });
    }
    promise.then(resolve, reject).finally(() => stops.delete(stop) && stops.size === 0 && signal.removeEventListener("abort", onAbort));
  });
}

// packages/client/dist/unreadable.js
var isUnreadable = (error) => isParadoxError(error, PARADOX_ERROR__CLIENT__UNREADABLE);
function lacksMint(network, value) {
  const isAddress = typeof value === "string" && /^[1-9A-HJ-NP-Za-km-z]{32,44}$/.test(value);
  return isAddress && !network.mints.some(({ mint }) => mint === value);
}
function unreadableIn(network, a, id) {
  const shown = Object(a.raw("intent"));
  const { v: version = 1 } = shown;
  if (typeof version !== "number" || !Number.isInteger(version)) {
    return void 0;
  }
  const context = { node: a.node, id, version };
  if (version > newestIntentVersion) {
    const detail2 = `version ${version}, which this client cannot read; upgrade the client`;
    return new ParadoxError(PARADOX_ERROR__CLIENT__UNREADABLE, { ...context, detail: detail2 });
  }
  const mint = [shown.mint, shown.item].find((value) => lacksMint(network, value));
  if (typeof mint !== "string" || shown.network !== `${network.name} ${network.hash}`) {
    return void 0;
  }
  const detail = `the mint ${mint}, which is not in the network file; get a newer file with \`paradox network update\``;
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNREADABLE, { ...context, mint, detail });
}
function keepUnreadable(error) {
  if (!isUnreadable(error)) {
    throw error;
  }
  return error;
}

// packages/client/dist/status.js
var isStalled = (s) => s.state === "pending" && s.why?.stalled === true;
function lie(a, claim, detail, cause) {
  return new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim, detail }, { cause });
}
var outvoting = 3;
async function fetchStatus(settings, nodes, id, signal, options = {}) {
  const { wait, members } = options;
  const query = wait ? "?wait=confirmed" : members ? "?members=true" : "";
  const listed = query === "" && { statusOf: id, isPatient: options.isPatient === true && nodes.crowd.isCrowded };
  const question = { path: `/api/intents/${id}${query}`, signal, accept: [404], ...listed };
  let unreadable3;
  const read = async (a) => {
    unreadable3 ??= unreadableIn(settings.network, a, id);
    const told = await readStatus(settings, nodes, a, id, signal);
    options.heard?.push(told);
    return told;
  };
  const status = await bestStatus(settings, nodes, question, read, options).catch((error) => {
    throwIfAborted2(signal);
    throw unreadable3 ?? error;
  });
  if (unreadable3 !== void 0 && status.intent === void 0) {
    throw unreadable3;
  }
  const given = nodes.given.get(id);
  if (given !== void 0 && (status.state === "settled" || status.state === "dropped")) {
    given.since = void 0;
  }
  return status;
}
async function bestStatus({ clock }, nodes, question, read, options) {
  const first = await nodes.ask(question, read);
  const given = nodes.given.get(first.id);
  const isOverdue = given !== void 0 && first.confirmed === void 0 && nodes.isOverdue(first.id);
  const hasExpired = (s) => (s.intent?.expires ?? options.expires ?? Infinity) < clock.now() / 1e3 + nodes.clockOffset;
  const justWaits = first.state === "pending" && !isStalled(first) && !hasExpired(first) && !options.all && options.share === void 0;
  const suffices = (isProven(first) || justWaits) && !options.final && !isOverdue;
  if (first.state === "settled" || suffices || nodes.order().every((node) => node === first.node)) {
    return first;
  }
  if (isOverdue) {
    given.since = clock.now();
  }
  const askAll = async () => {
    const ended = new AbortController();
    const asked = question.isPatient ? { ...question, signal: anySignal(question.signal, ended.signal) } : question;
    const answers = await nodes.askAll(asked, read, (s) => s.state === "settled").catch(() => []);
    ended.abort();
    throwIfAborted2(question.signal);
    return [...new Map([first, ...answers.map((a) => a.answer)].map((s) => [s.node, s])).values(), ...isProven(first) ? [first] : []];
  };
  const all = await askAll();
  const best = bestOf(all);
  const unaware = all.filter((s) => verdictOf(s) === "unknown");
  const isOutvoted = unaware.length >= Math.max(outvoting, all.length - 1);
  if (isOutvoted && hasExpired(best) && !isProven(best) && best.state !== "dropped") {
    return unaware[0];
  }
  const lacking = all.filter((s) => s.state === "unknown").map((s) => s.node);
  const isDoubted = best.state === "dropped" ? lacking.length > 1 : isOverdue || isStalled(best);
  const own = isDoubted && given?.since !== void 0 ? given.signed : void 0;
  const signed = best.state === "unknown" ? own : own ?? options.share;
  if (signed === void 0 || lacking.length === 0 || isProven(best)) {
    return best;
  }
  await nodes.share(signed, lacking, question.signal);
  return bestOf(await askAll());
}
var isProven = (s) => "accepted" in s || s.confirmed !== void 0;
var verdicts = ["settled", "accepted", "confirmed", "pending", "held up", "stalled", "dropped", "incomplete", "unknown"];
function verdictOf(s) {
  if (s.confirmed !== void 0 && !("accepted" in s)) {
    return "confirmed";
  }
  if (s.state === "pending" && s.why !== void 0) {
    return s.why.stalled ? "stalled" : "held up";
  }
  return s.state === "unknown" && s.first !== void 0 ? "incomplete" : s.state;
}
function bestOf(all) {
  const votes = (s) => s.state === "unknown" ? 0 : all.filter((other) => verdictOf(other) === verdictOf(s)).length;
  const weight = (s) => isProven(s) ? all.length : votes(s);
  const rank = (s) => verdicts.indexOf(verdictOf(s));
  return [...all].sort((a, b) => weight(b) - weight(a) || rank(a) - rank(b))[0];
}
async function readStatus(settings, nodes, a, id, signal) {
  if (a.has("code") && !a.has("state")) {
    return { id, node: a.node, state: "unknown", ...readIncomplete(a) };
  }
  if (a.id("id") !== id) {
    throw lie(a, "an intent", `it was asked for ${id} and told of ${a.text("id")}`);
  }
  const progress = readProgress(a);
  const base = { id, node: a.node, ...readIntent2(settings, nodes, a, id), ...await readConfirmed(settings, nodes, a, id, signal), ...readVoid(a), ...progress && { progress } };
  const state = a.text("state");
  switch (state) {
    case "pending":
      return { ...base, state, why: a.has("pending") ? readWhy(a.object("pending")) : void 0 };
    case "dropped":
      return { ...base, state, why: a.has("dropped") ? readWhy(a.object("dropped")) : { code: "undone", detail: "" }, ...a.has("successor") && { successor: a.id("successor") } };
    case "accepted":
      return { ...base, state, accepted: await readAcceptance(settings, nodes, a, id, signal) };
    case "settled": {
      const s = a.object("settled");
      return { ...base, state, accepted: await readAcceptance(settings, nodes, a, id, signal), settled: { slot: s.number("slot"), transactions: s.texts("transactions") } };
    }
    default:
      throw a.wrong(`state is "${state.slice(0, 40)}"`);
  }
}
function readWhy(a) {
  return { code: a.text("code"), detail: a.textOr("detail", ""), ...a.has("blocked_by") && { blockedBy: a.id("blocked_by") }, ...a.raw("stalled") === true && { stalled: true } };
}
function readIntent2(settings, nodes, a, id) {
  if (!a.has("intent")) {
    return {};
  }
  const json2 = JSON.stringify(a.raw("intent"));
  const last = nodes.shown.get(id);
  const intent = last?.json === json2 ? last.intent : provenIntent(settings, a, json2, id);
  nodes.shown.set(id, { json: json2, intent });
  return { intent: { ...intent, ..."actions" in intent && { actions: [...intent.actions] } } };
}
function provenIntent(settings, a, json2, id) {
  const unreadable3 = unreadableIn(settings.network, a, id);
  if (unreadable3 !== void 0) {
    throw unreadable3;
  }
  let intent;
  let actual;
  try {
    intent = intentFromJson(settings.network, json2);
    actual = verifyIntent(settings.network, intent);
  } catch (cause) {
    throw lie(a, `the intent ${id}`, cause instanceof Error ? cause.message : String(cause), cause);
  }
  if (actual !== id) {
    throw lie(a, `the intent ${id}`, `what it shows has the id ${actual}`);
  }
  return intent;
}
async function readAcceptance(settings, nodes, a, id, signal) {
  const accepted = a.object("accepted");
  const height = accepted.number("height");
  const batch = accepted.text("batch");
  const committees = await nodes.committees(signal);
  const created = () => readIntent2(settings, nodes, a, id).intent?.created;
  const verify = (source, value) => proven(settings, committees, source, value, id, created);
  const { node, header: header2, receipt } = accepted.has("proof") ? verify(a, accepted.raw("proof")) : await fetchProof(nodes, a, height, id, verify, signal);
  if (header2.height !== BigInt(height) || header2.batch !== batch) {
    const detail = `its proof is of height ${header2.height} and batch ${header2.batch}, it told of ${height} and ${batch}`;
    throw node === a.node ? lie(a, `the acceptance of ${id}`, detail) : a.wrong(detail);
  }
  return { height, header: header2, receipt };
}
async function fetchProof(nodes, a, height, id, verify, signal) {
  const path2 = `/api/rounds/${height}/proof/${id}`;
  const read = (p) => verify(p, Object.fromEntries(receiptMembers.map((m) => [m, p.raw(m)])));
  try {
    return await nodes.ask({ path: path2, signal }, read);
  } catch (error) {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM)) {
      throw a.wrong(`it tells that ${id} is accepted in height ${height}, and no node has a proof`);
    }
    throw error;
  }
}
var receiptMembers = [
  "id",
  "height",
  "leaf",
  "index",
  "size",
  "path",
  "outcome_root",
  "header",
  "header_body",
  "certificate",
  "epochs",
  "epochs_omitted"
];
function proven(settings, committees, a, value, id, created) {
  const claim = `the acceptance of ${id}`;
  let receipt;
  let header2;
  try {
    ({ proof: receipt, body: header2 } = committees.receipts.verify(value, () => {
      receipt = committees.complete(value, parseReceipt);
      const options = { least: settings.least, epochVerifier: committees.verifier, hash: settings.network.hash };
      return { proof: receipt, body: verifyReceipt(settings.file, receipt, options) };
    }));
    committees.admitReceipt(receipt.epochs, header2, committees.hasEnded(header2.epoch) ? created() : void 0);
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw committees.isOutdated(receipt) ? a.wrong(`${claim}: ${detail}`) : lie(a, claim, detail, cause);
  }
  if (receipt.id !== id) {
    throw lie(a, claim, `its proof is that of ${receipt.id}`);
  }
  const members = header2.members?.map((member) => ({ ...member }));
  return { node: a.node, header: { ...header2, ...members && { members } }, receipt: detached(receipt) };
}
var sentences = {
  uncovered: "The funds are not there yet: it waits for a payment or a deposit until it expires.",
  deferred: "This height has no room for it: it is taken in a later one.",
  undone: "The chain undid the height that had accepted it: it waits again.",
  expired: "The node says that its time is over: repeat the same call, which pays at most once.",
  cancelled: "A cancel withdrew it.",
  nonce_used: "The node says that another intent has used its nonce: repeat the same call, which pays at most once.",
  no_entry: "The payer or the payee has no entry in the vault for this mint, or is closing it: it waits for one until it expires.",
  not_yet_valid: "Its time has not begun: it waits. Check the clock that it was signed by.",
  ask_taken: "Another one buys it, or it is not for sale any more: look for another offer.",
  unknown_ask: "The offer is not known yet: it waits for it until it expires.",
  unknown_item: "No height has the item yet: it waits for it until it expires.",
  not_the_owner: "The seller does not hold the item yet: it waits for that until it expires.",
  too_large: "The issuer has made as many items as the network allows (max_items): issue from another wallet.",
  item_exists: "There is such an item already: choose another name.",
  unknown_session: "The key has no session: open one, and repeat the same call.",
  session_expired: "The session is over: open another one, and repeat the same call.",
  session_volume: "It is more than the session may still spend: open one with a larger volume.",
  over_budget: "It is more than the budget has left: it waits for the renewal or a raise until it expires.",
  fee_raised: "The network has raised its fee: run `paradox network update`, and repeat the same call.",
  session_exists: "The key has a session for this mint already: end that one first.",
  too_many_sessions: "The wallet has as many sessions as it can have: end one first."
};
var notFinal = {
  expired: "Its time is over, but a height that is under way may hold it: wait until it is dropped, and then repeat the same call.",
  unknown_session: "The key has no session now, but it may still settle: wait until it is dropped, and then repeat the same call.",
  session_expired: "The session is over, but it may still settle: wait until it is dropped, and then repeat the same call."
};
var unproven = {
  ask_taken: "The node says that the offer is taken: check the wallet's history before you buy another.",
  item_exists: "The node says that there is such an item already: check that it is not yours before you choose another name.",
  too_large: "The node says that the issuer has as many items as the network allows (max_items): check that this is not among them.",
  session_exists: "The node says that the key has a session for this mint already, which may be this one: repeat the same call, which opens at most one."
};
var movingDetail = "its seller is moving it to a new nonce, and it can be bought again after that";
var keyIsStopped = "the key has a part in this height";
function describeStatus(status, network) {
  return (status.voided || status.void ? "Its earlier confirmation is void. " : "") + describeState(status, network);
}
function describeState(status, network) {
  if (status.state === "pending" && status.confirmed !== void 0) {
    const pays = status.intent?.kind === "session" || status.intent?.kind === "revoke" ? "" : " What it pays can be spent now.";
    return `It is confirmed, and settles with height ${status.confirmed.height}.${pays}`;
  }
  switch (status.state) {
    case "unknown":
      return status.first === void 0 ? "No node has it: send it again." : `No node has it, but it may be settled: the node lacks heights before ${status.first}. Ask an archive before you sign a new one.`;
    case "pending":
      if (status.intent?.kind === "revoke" && status.why?.code === "deferred" && status.why.detail.startsWith(keyIsStopped)) {
        return "The network takes nothing more from the key, and its sessions end with the next settlement.";
      }
      if (status.why?.detail === movingDetail) {
        return `It waits: ${movingDetail}.`;
      }
      if (status.why?.stalled) {
        return `It is stalled: ${status.why.detail}. It stays pending until it is cancelled or expires.`;
      }
      if (status.why?.blockedBy !== void 0) {
        return `It waits behind ${status.why.blockedBy}, an earlier intent of the wallet whose funds are not there yet: deposit them, or cancel that one with the key that signed it.`;
      }
      return describeWait(status.progress, network) ?? notFinal[status.why?.code ?? ""] ?? sentences[status.why?.code ?? ""] ?? (status.why === void 0 ? "It waits for the next height." : `It waits: ${status.why.code}. ${status.why.detail}`.trim());
    case "accepted":
      return status.progress?.step === "on_chain" ? `The chain has height ${status.accepted.height}; it is final within seconds.` : `The committee has accepted it in height ${status.accepted.height}; the chain has not finalised that yet.`;
    case "settled":
      return `It is settled: height ${status.accepted.height} is final on chain.`;
    case "dropped":
      return unproven[status.why.code] ?? sentences[status.why.code] ?? `It was dropped: ${status.why.code}. ${status.why.detail}`.trim();
  }
}

// packages/client/dist/payments.js
var mostHistoryPages = 1e5;
async function* findPayments(settings, nodes, filter, signal, lookUp) {
  for await (const { id, from, intent, accepted } of searchPayments(settings, nodes, filter, false, signal, lookUp)) {
    if (accepted !== void 0) {
      yield { id, from, intent, accepted };
    }
  }
}
async function* searchPayments(settings, nodes, filter, unsettled, signal, lookUp) {
  const least = lookUp?.least ?? 1n;
  const mint = filter.mint === void 0 ? void 0 : mintOf(settings.network, filter.mint).mint;
  const query = queryOf(filter, { kind: "pay" });
  const doubt2 = "they may have further payments: ask an archive, or search with `since`.";
  const yielded = /* @__PURE__ */ new Set();
  const isOfOtherMint = (h) => mint !== void 0 && filter.memo === void 0 && lacksMint(settings.network, h.raw("mint"));
  const wanted = (h) => h.textOr("kind", "") === "pay" && h.textOr("direction", "") === "in" && (filter.memo === void 0 || h.textOr("memo", "") === filter.memo) && h.raw("leg") !== "share" && !(h.has("amount") && h.amount("amount") < least) && !isOfOtherMint(h);
  const deniesOne = () => filter.memo !== void 0 && yielded.size === 0;
  const search2 = { wallet: filter.to, query, unsettled, wanted, doubt: doubt2, isLookUp: lookUp !== void 0, deniesOne };
  const isRecent = (s) => !("accepted" in s) || s.accepted.header.time >= Number(query.get("since"));
  const statuses = lookUp?.hints?.length ? await Promise.all(lookUp.hints.map((id) => fetchStatus(settings, nodes, id, signal, { final: !unsettled }))).then((all) => all.filter((s) => (unsettled || s.state === "settled") && isRecent(s))) : searchHistory(settings, nodes, search2, signal);
  for await (const status of statuses) {
    const { id, intent, confirmed } = status;
    if (intent?.kind !== "pay" || intent.to !== filter.to || intent.amount < least) {
      continue;
    }
    if ((filter.memo ?? intent.memo) !== intent.memo || (mint ?? intent.mint) !== intent.mint) {
      continue;
    }
    if (yielded.has(id) || "accepted" in status && await isBackdated(nodes, status.accepted, query, signal)) {
      continue;
    }
    if ("accepted" in status) {
      yielded.add(id);
      yield { id, from: intent.from, intent, state: status.state, accepted: status.accepted };
    } else if (confirmed !== void 0) {
      yield { id, from: intent.from, intent, state: "confirmed", confirmed };
    }
  }
}
function queryOf({ memo, since }, narrowed) {
  const query = new URLSearchParams({ ...narrowed, direction: "in", ...memo !== void 0 && { memo } });
  if (since !== void 0) {
    query.set("since", `${Math.max(1, Math.floor(since.getTime() / 1e3))}`);
  }
  return query;
}
async function isBackdated(nodes, { header: header2 }, query, signal) {
  return header2.time < Number(query.get("since")) && (await nodes.committees(signal)).hasEnded(header2.epoch);
}
async function* searchHistory(settings, nodes, search2, signal) {
  const read = (reading3) => readHistory(settings, nodes, search2, reading3, signal);
  const passed = /* @__PURE__ */ new Set();
  let doubts = yield* read({ only: search2.node ?? "", ...!search2.isLookUp && { passed } });
  if (search2.isLookUp && doubts.behind && search2.node === void 0 && nodes.order().length > 1) {
    doubts = yield* read({ passed });
  }
  for (const only of doubts.behind ?? doubts.incomplete ? [...passed] : []) {
    const marked = yield* read({ only });
    doubts = search2.isLookUp || marked.incomplete ? doubts : marked;
  }
  const doubt2 = (search2.isLookUp || search2.deniesOne?.() ? doubts.behind : void 0) ?? doubts.unreadable ?? doubts.incomplete;
  if (doubt2 !== void 0) {
    throw doubt2;
  }
}
async function* readHistory(settings, nodes, search2, reading3, signal) {
  const cursors = /* @__PURE__ */ new Set();
  const doubts = {};
  for await (const page of historyPages(nodes, search2.wallet, search2.query, signal, { ...reading3, most: Infinity })) {
    const next = page.textOr("next", "");
    if (cursors.has(next) || cursors.size === mostHistoryPages) {
      throw page.wrong("the pages of the history do not end");
    }
    cursors.add(next);
    if (page.isBehind) {
      doubts.behind = behindError(page.node);
    }
    if (page.has("first")) {
      doubts.incomplete = incompleteError(page.node, readIncomplete(page), search2.doubt);
    }
    for (const h of [...search2.unsettled ? page.objects("unsettled") : [], ...page.objects("history")].filter(search2.wanted)) {
      const status = await fetchStatus(settings, nodes, h.id("id"), signal, { final: h.raw("state") === "settled" }).catch(keepUnreadable);
      if (isUnreadable(status)) {
        doubts.unreadable = status;
        continue;
      }
      if (status.state === "unknown" && status.first !== void 0) {
        doubts.incomplete = incompleteError(status.node, status, search2.doubt);
      }
      yield status;
    }
  }
  return doubts;
}

// packages/client/dist/request.js
var clockMargin = 3e5;
var invalid3 = (detail) => new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_REQUEST, { detail });
var isLabel = (text3) => [...text3].length <= 64;
var isMessage = (text3) => [...text3].length <= 200;
var isReturn = (text3) => text3.length <= 512 && /^https?:\/\/[A-Za-z0-9.:[\]-]+([/?#][!-~]*)?$/.test(text3);
function storedAmount(network, { amount, mint, link, paid }) {
  if (typeof amount === "bigint" || typeof link !== "string" || typeof paid === "function") {
    return void 0;
  }
  try {
    const linked = parseCheckoutLink(network, link);
    const { mint: key, decimals } = mintOf(network, mint);
    const isSame = amount === `${linked.amount}` || amount === Number(linked.amount);
    return isSame && key === linked.mint && decimals > 0 ? linked.amount : void 0;
  } catch {
    return void 0;
  }
}
function isStored(network, input) {
  const { mint, decimals } = mintOf(network, input.mint);
  const hasDigits = decimals > 0 && typeof input.amount !== "bigint" && /^\d+$/.test(`${input.amount}`);
  const hasTextTime = [input.since, input.expires].some((time) => typeof time === "string");
  return input.mint === mint && hasDigits && (hasTextTime || storedAmount(network, input) !== void 0);
}
function checkTime(name, given) {
  const time = typeof given === "string" ? new Date(/T.*Z$/.test(given) ? given : NaN) : given;
  if (time !== void 0 && !(time?.getTime?.() >= 1e3)) {
    throw invalid3(`${name} is not a valid time`);
  }
  return time;
}
function checkShares(network, { to, mint, amount, shares: shares2 }) {
  if (amount === void 0) {
    if (Object.keys(shares2 ?? {}).length > 0) {
      throw invalid3("shares need an amount, since they come out of it");
    }
    return {};
  }
  const { decimals } = mintOf(network, mint);
  const parts = dividePrice(network, { to, mint, amount, shares: shares2 }).shares;
  const pairs = parts.map((share) => [share.to, formatDecimal(share.amount, decimals)]);
  return pairs.length > 0 ? { shares: Object.fromEntries(pairs) } : {};
}
var formatShares = (shares2 = {}) => Object.entries(shares2).map(([to, amount]) => `share=${to}:${amount}&`).join("");
function parseShares(network, request, values) {
  const pairs = values.map((value) => {
    const [, to, amount] = /^(\w+):([0-9.]+)$/.exec(value) ?? [];
    if (to === void 0) {
      throw invalid3("a share of the link is not a key, a colon and an amount");
    }
    return [to, amount];
  });
  const checked3 = checkShares(network, { ...request, shares: pairs });
  if (Object.keys(checked3.shares ?? {}).length !== pairs.length) {
    throw invalid3("the link has a share of 0, a share for its payee, or two shares for one wallet");
  }
  return checked3;
}
function checkRequest(network, input) {
  const { amount, reference, label, message, returnUrl } = input;
  const mint = mintOf(network, input.mint);
  if (isStored(network, input)) {
    throw invalid3(`it seems to have been stored as JSON; pass BigInt(amount) for base units, or "${amount}.0" for whole tokens`);
  }
  if (!isExactReference(reference)) {
    throw invalid3(`the reference must be a text, a safe integer, a bigint or a database's id; a request that was made with this one has the memo "${reference}"`);
  }
  if (reference !== void 0 && !/^[!-~]([ -~]{0,62}[!-~])?$/.test(reference)) {
    throw invalid3("the reference must be 1 to 64 ASCII characters, without a space at either end");
  }
  const since = checkTime("since", input.since);
  const expires = checkTime("expires", input.expires);
  if (!isLabel(label ?? "") || !isMessage(message ?? "")) {
    throw invalid3("the label can have at most 64 characters, and the message 200");
  }
  if (returnUrl && !isReturn(returnUrl)) {
    throw invalid3("returnUrl must be an http or https URL of at most 512 ASCII characters");
  }
  return {
    to: parseKey(input.to),
    mint: mint.mint,
    ...amount !== void 0 && { amount: parseAmount(amount, mint) },
    ...checkShares(network, input),
    ...reference !== void 0 && { reference },
    ...since !== void 0 && { since },
    ...label && { label },
    ...message && { message },
    ...expires !== void 0 && { expires },
    ...returnUrl && { returnUrl }
  };
}
function formatRequestLink(network, page, input) {
  const { to, mint, amount, shares: shares2, reference, since, label, message, expires, returnUrl } = checkRequest(network, input);
  const query = new URLSearchParams({
    ...amount !== void 0 && { amount: formatDecimal(amount, mintOf(network, mint).decimals) },
    ...expires !== void 0 && { expires: `${Math.floor(expires.getTime() / 1e3)}` },
    ...label && { label },
    ...reference !== void 0 && { memo: reference },
    ...message && { message },
    network: network.hash,
    ...returnUrl && { return: returnUrl }
  });
  const last = new URLSearchParams({
    ...since !== void 0 && { since: `${Math.floor(since.getTime() / 1e3)}` },
    "spl-token": mint
  });
  return `${page.replace(/#.*/s, "")}#${shares2 ? "split" : "pay"}:${to}?${query}&${formatShares(shares2)}${last}`;
}
function parseCheckoutLink(network, link) {
  const plain = readLink(network, "pay", link);
  const parts = plain ?? readLink(network, "split", link);
  if (parts === void 0) {
    return void 0;
  }
  const { get, shareValues, ...named } = parts;
  if (plain === void 0 !== shareValues.length > 0) {
    throw invalid3(plain ? "the link has a share, so it must begin with #split:" : "the link lacks its shares");
  }
  const priced = { ...named, amount: get("amount") };
  const request = { ...priced, ...parseShares(network, priced, shareValues) };
  const time = (text3) => text3 === void 0 ? void 0 : new Date(/^\d{1,11}$/.test(text3) ? Number(text3) * 1e3 : NaN);
  return checkRequest(network, { ...request, reference: get("memo"), since: time(get("since")), expires: time(get("expires")) });
}
function readLink(network, kind, link) {
  const [, to, text3] = new RegExp(`^[^#]*#${kind}:([^?]*)\\??(.*)$`, "s").exec(link) ?? [];
  if (to === void 0) {
    return void 0;
  }
  const query = new URLSearchParams(text3);
  const get = (name) => {
    const [value, ...more] = query.getAll(name);
    if (more.length > 0) {
      throw invalid3(`the link has ${name} more than once`);
    }
    return value || void 0;
  };
  if (isDamaged(network, `?${text3}`, get("spl-token"))) {
    throw invalid3("the link was cut short or changed on its way");
  }
  if ((get("network") ?? network.hash) !== network.hash) {
    throw invalid3(`the link is for another network than ${network.name}`);
  }
  const mint = get("spl-token");
  if (mint === void 0 || !network.mints.some((m) => m.mint === mint)) {
    throw invalid3(`the link does not name a token of ${network.name}`);
  }
  const shown = (name, good) => query.getAll(name).find((value, _, all) => all.length === 1 && good(value));
  const shareValues = query.getAll("share").filter((value) => value !== "");
  return { get, shareValues, to, mint, label: shown("label", isLabel), message: shown("message", isMessage), returnUrl: shown("return", isReturn) };
}
function givesEachPart(network, request, payment) {
  const { rest, shares: shares2 } = dividePrice(network, request);
  return payment.amount >= rest && shares2.every(({ to, amount }) => shareOf(payment, to) >= amount);
}
var damage = /&(amp(;|%3[Bb])|#38;)|[?&](amount|expires|key|memo|network|per|share|since)=[^&]*[.,;:!?)\]}>'"]$/;
function isDamaged({ mints }, query, given = "") {
  const alike = mints.filter(({ mint }) => mint.startsWith(given) || given.startsWith(mint));
  return damage.test(query) || alike.length > 0 && alike.every(({ mint }) => mint !== given);
}
async function findPayment(settings, nodes, input, { signal, state } = {}, hints2 = []) {
  if (state !== void 0 && state !== "confirmed" && state !== "settled") {
    throw invalid3("state must be confirmed or settled");
  }
  const { to, mint, amount = 1n, shares: shares2, reference, since } = checkRequest(settings.network, input);
  if (reference === void 0) {
    throw invalid3("without a reference, its payment cannot be told from any other");
  }
  const filter = { to, mint, memo: reference, ...since && { since: new Date(since.getTime() - clockMargin) } };
  const price = { to, mint, amount, shares: shares2 };
  const doubted = shares2 ? void 0 : asBaseUnits(settings.network, input);
  const lookUp = { least: doubted ?? dividePrice(settings.network, price).rest, hints: hints2 };
  const payments = state === "confirmed" ? searchPayments(settings, nodes, filter, true, signal, lookUp) : findPayments(settings, nodes, filter, signal, lookUp);
  for await (const payment of payments) {
    if (givesEachPart(settings.network, price, payment.intent)) {
      return payment;
    }
    if (payment.intent.amount === doubted) {
      const detail = `its amount "${doubted}" means whole tokens, and ${payment.id} pays so many base units; if you meant those, pass a bigint`;
      settings.onWarning({ node: "", error: invalid3(detail) });
    }
  }
  return void 0;
}
function asBaseUnits(network, { amount, mint }) {
  const { mint: key, decimals } = mintOf(network, mint);
  const digits = `${amount}`;
  return mint === key && /^[1-9]\d*$/.test(digits) && digits.length >= decimals - 1 ? BigInt(digits) : void 0;
}
async function waitForPayment(settings, nodes, arrivals, input, options = {}) {
  const checked3 = checkRequest(settings.network, input);
  const wait = { to: checked3.to, memo: checked3.reference?.toString(), takesUnsettled: options.state === "confirmed", hints: /* @__PURE__ */ new Set() };
  arrivals.add(wait);
  return pollForPayment(settings, nodes, { ...checked3, ...input }, options, () => arrivals.pause(wait, options.signal)).finally(() => arrivals.remove(wait));
}
async function pollForPayment(settings, nodes, request, options, pause) {
  const { signal } = options;
  let warnings = 0;
  const warningOnce = { ...settings, onWarning: (notice) => warnings++ === 0 && settings.onWarning(notice) };
  const warned = /* @__PURE__ */ new Set();
  let kept = [];
  const next = () => kept.length > 0 ? settings.clock.sleep(settings.pollInterval, signal).then(() => kept) : pause();
  for (let hints2 = []; ; hints2 = hints2.length > 0 ? [] : await next()) {
    try {
      const payment = await findPayment(warningOnce, nodes, request, options, hints2);
      if (payment !== void 0) {
        return payment;
      }
      kept = hints2;
    } catch (error) {
      throwIfAborted2(signal);
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__INVALID_REQUEST) || nodes.order().length === 0) {
        throw error;
      }
      const isPartial = isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE) || isUnreadable(error);
      kept = hints2.length > 0 || isPartial ? hints2 : kept;
      if (isPartial && !warned.has(error.code)) {
        warned.add(error.code);
        settings.onNotice({ node: error.context.node, error });
      }
    }
  }
}

// packages/client/dist/arguments.js
var membersOf = (value) => typeof value === "object" && value !== null ? value : {};
var wrongArgument = (field2, detail) => new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code: "bad_encoding", field: field2, detail });
function referenceIn({ reference }) {
  const text3 = String(reference ?? "");
  return text3.trim() === "" ? void 0 : text3;
}
function demandReference(call, wish) {
  if (referenceIn(wish) === void 0) {
    const corrected = `${call}({ ...wish, reference: 'order 7' })`;
    const advice = "pass the id of the order, job or click, and make it once, outside any retry";
    throw wrongArgument("reference", `${call} needs one to tell a retry from a further call, so nothing is signed; ${advice}: ${corrected}`);
  }
}
function refuseUnknownTerms(terms, known) {
  const [name] = Object.entries(terms).find(([member, value]) => value !== void 0 && !known.includes(member)) ?? [];
  if (name !== void 0) {
    const remedy = known.includes("payees") ? "its terms are maxVolume, period, payees, actions and lifetime" : "for a period or payees, use setBudget";
    throw wrongArgument(name, `the call has no such term, so nothing is signed; ${remedy}`);
  }
}
function intentIn(value) {
  const { signed, intent, ask } = membersOf(value);
  return [value, signed, intent, ask].find((i) => typeof membersOf(i).nonce === "bigint");
}
function idOf(network, value) {
  const intent = intentIn(value);
  return parseIntentId(membersOf(value).id ?? (intent ? intentId(network, intent) : value));
}
var synonyms = {
  from: ["wallet"],
  to: ["buyer", "owner", "recipient"],
  lifetime: ["life", "ttl", "expires", "expiresin", "expiresat"],
  reference: [],
  memo: [],
  quantity: [],
  amount: [],
  owner: ["to", "wallet"],
  feePayer: ["sponsor"],
  maxPriorityFee: [],
  shares: ["split", "splits", "commission"],
  royalty: ["royalties"]
};
function isTypo(a, b) {
  let k = 0;
  while (k < a.length && a[k] === b[k]) {
    k++;
  }
  const swapped = a[k] === b[k + 1] && a[k + 1] === b[k] && a.slice(k + 2) === b.slice(k + 2);
  return k > 0 && (swapped || a.slice(k + 1) === b.slice(k + 1) || a.slice(k) === b.slice(k + 1) || a.slice(k + 1) === b.slice(k));
}
function resembles(name, meant) {
  const plain = name.toLowerCase().replaceAll("_", "");
  const isAlike = meant === "to" ? plain === meant : isTypo(plain, meant.toLowerCase());
  return isAlike || synonyms[meant]?.includes(plain) === true;
}
function fits(meant, value, wish) {
  if (!["from", "to", "owner", "feePayer"].includes(meant)) {
    return value !== null && value !== "" && typeof value !== "boolean";
  }
  const key = String(membersOf(value).address ?? value);
  return /^\w{32,44}$/.test(key) && key !== membersOf(wish.signer).address && (meant !== "from" || key !== wish.to);
}
var guardsMoney = ["reference", "amount"];
var neverGuessed = ["to", "from", "step", "tries"];
function isMisspelled(name, meant) {
  const lower = name.toLowerCase();
  return isTypo(lower, meant) && lower.at(-1) === meant.at(-1) && name !== meant;
}
function checkWish(settings, wish, optional2, options) {
  const given = membersOf(wish);
  if (typeof membersOf(given.signer).address !== "string") {
    throw wrongArgument("signer", "it must be a signer, which has an address");
  }
  for (const name of ["reference", "memo", "item"].filter((n) => optional2.includes(n === "item" ? "to" : n))) {
    const value = given[name] ?? "";
    const hasText = typeof value === "object" && !Array.isArray(value) && !String(value).startsWith("[object ");
    if (typeof value !== "string" && typeof value !== "bigint" && !Number.isFinite(value) && !hasText && !(name === "memo" && value === false)) {
      throw wrongArgument(name, "it must be a text");
    }
  }
  if (storedAmount(settings.network, given) !== void 0) {
    throw wrongArgument("amount", "it has the base units of a request that was stored as JSON; pass BigInt(amount)");
  }
  const hasOwnExpiry = "created" in given || optional2.includes("from") && given.expires instanceof Date;
  const names = Object.keys(given).filter((name) => given[name] !== void 0 && !(name === "expires" && hasOwnExpiry));
  const report = (error, stops) => {
    if (stops) {
      throw error;
    }
    settings.onWarning({ node: "", error });
  };
  for (const meant of optional2.filter((name) => given[name] === void 0)) {
    const guards = guardsMoney.includes(meant);
    for (const name of names.filter((n) => resembles(n, meant) && fits(meant, given[n], given))) {
      const detail = neverGuessed.includes(meant) ? `the call has no such member; use ${meant} if you meant that, and otherwise leave it out` : `the call ignores it; use ${meant} if you meant that`;
      report(wrongArgument(name, detail), guards && isMisspelled(name, meant) || neverGuessed.includes(meant));
    }
    if (membersOf(options)[meant] !== void 0) {
      report(wrongArgument(meant, "it belongs to the first argument"), guards || neverGuessed.includes(meant));
    }
  }
}

// packages/client/dist/crowd.js
var few = 4;
var many = 32;
var gatherStep = 100;
var maxGatherSteps = 5;
var loneRest = 2e3;
var Crowd = class {
  settings;
  /** How many waits are running. Each one counts itself. */
  size = 0;
  // The functions that wake the sleepers of each group, the longest sleeper first.
  groups = /* @__PURE__ */ new Map();
  ticking;
  constructor(settings) {
    this.settings = settings;
  }
  get isCrowded() {
    return this.size > few;
  }
  /** Sleeps until the caller should poll again. */
  async pause(group, signal) {
    if (!this.isCrowded) {
      return this.settings.clock.sleep(this.settings.pollInterval, signal);
    }
    const sleepers = this.groups.get(group) ?? /* @__PURE__ */ new Set();
    let wake;
    const woken = new Promise((resolve) => {
      wake = resolve;
    });
    this.groups.set(group, sleepers.add(wake));
    if (this.ticking === void 0) {
      this.ticking = new AbortController();
      this.tick(this.ticking.signal).catch(() => void 0);
    }
    try {
      await abortable(woken, signal);
    } finally {
      sleepers.delete(wake);
      if (sleepers.size === 0) {
        this.groups.delete(group);
      }
      if (this.groups.size === 0) {
        this.ticking?.abort();
        this.ticking = void 0;
      }
    }
  }
  /** Wakes the longest sleepers of a group, or all of them. */
  wake(group, most = Infinity) {
    for (const wake of this.groups.get(group) ?? []) {
      if (most-- === 0) {
        return;
      }
      wake();
    }
  }
  /** Gives each sleeper its turn in time, because a group is only a node's claim. */
  async tick(signal) {
    while (!signal.aborted) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
      [...this.groups.keys()].forEach((group) => this.wake(group, few));
    }
  }
};
var Gathering = class {
  settings;
  crowd;
  ended;
  calls = 0;
  restsUntil = 0;
  constructor(settings, crowd) {
    this.settings = settings;
    this.crowd = crowd;
  }
  /** Returns a promise if the call should wait for others. */
  join(signal) {
    if (this.ended === void 0 && (this.crowd.size < many || this.settings.clock.now() < this.restsUntil)) {
      return void 0;
    }
    this.calls++;
    return abortable(this.ended ??= this.gather(), signal);
  }
  async gather() {
    const { clock } = this.settings;
    for (let steps = 0, seen = 0; steps < maxGatherSteps && this.calls > seen; steps++) {
      seen = this.calls;
      await clock.sleep(gatherStep);
    }
    this.restsUntil = this.calls === 1 ? clock.now() + loneRest : 0;
    this.calls = 0;
    this.ended = void 0;
  }
};

// packages/client/dist/arrivals.js
var lookback = 3e5;
var Arrivals = class {
  settings;
  nodes;
  // Both have the one that is next in turn first.
  waits = /* @__PURE__ */ new Set();
  payees = /* @__PURE__ */ new Map();
  watching;
  constructor(settings, nodes) {
    this.settings = settings;
    this.nodes = nodes;
  }
  /** Registers a wait. That must precede its first search, so that no payment falls between the two. */
  add(wait) {
    this.waits.add(wait);
    if (!this.payees.has(wait.to)) {
      this.payees.set(wait.to, { since: new Date(this.settings.clock.now() - lookback), height: 0, rows: /* @__PURE__ */ new Set() });
    }
    if (this.waits.size > few && this.watching === void 0) {
      this.watching = new AbortController();
      this.watch(this.watching.signal).catch(() => void 0);
    }
  }
  remove(wait) {
    this.waits.delete(wait);
    if (this.waits.size <= few) {
      this.watching?.abort();
      this.watching = void 0;
      this.waits.forEach(({ wake }) => wake?.());
      const awaited = [...this.waits].map(({ to }) => to);
      this.payees.forEach((_, to) => awaited.includes(to) || this.payees.delete(to));
    }
  }
  /** Sleeps until some payments may be those of a wait, and returns them. Without any, the wait should search itself. */
  async pause(wait, signal) {
    if (this.watching === void 0) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
    } else if (wait.hints.size === 0) {
      await abortable(new Promise((resolve) => {
        wait.wake = resolve;
      }), signal);
      wait.wake = void 0;
    }
    const hints2 = [...wait.hints];
    wait.hints.clear();
    return hints2;
  }
  /** In each round it reads the histories of a few payees, and lets one wait make a search of its own. */
  async watch(signal) {
    const reading3 = /* @__PURE__ */ new Set();
    while (!signal.aborted) {
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
      const awaited = new Set([...this.waits].map(({ to }) => to));
      for (const [to, payee] of [...this.payees].filter(([key]) => !reading3.has(key))) {
        if (!awaited.has(to)) {
          this.payees.delete(to);
        } else if (reading3.size < few) {
          this.payees.delete(to);
          this.payees.set(to, payee);
          reading3.add(to);
          void this.read(to, payee, signal).catch(() => void 0).then(() => reading3.delete(to));
        }
      }
      const [next] = this.waits;
      if (next !== void 0) {
        this.waits.delete(next);
        this.waits.add(next);
        next.wake?.();
      }
    }
  }
  /** Reads a payee's history back to the last reading, and gives its new rows to the waits with their memos. */
  async read(to, payee, signal) {
    const rows = /* @__PURE__ */ new Set();
    const fresh = /* @__PURE__ */ new Map();
    let newest = 0;
    for await (const page of historyPages(this.nodes, to, queryOf({ to, since: payee.since }, { kind: "pay" }), signal)) {
      const settled = page.objects("history");
      for (const row of [...page.objects("unsettled"), ...settled].filter((r) => r.has("id") && r.has("memo"))) {
        const [memo, state] = [row.text("memo"), row.textOr("state", "")];
        const name = `${row.text("id")} ${state} ${row.raw("confirmed") === true}`;
        rows.add(name);
        if (!payee.rows.has(name)) {
          (fresh.get(memo) ?? fresh.set(memo, []).get(memo)).push({ id: row.id("id"), isSettled: state === "settled" });
        }
      }
      const heights = settled.filter((row) => row.raw("state") === "settled" && row.has("height")).map((row) => row.number("height"));
      newest = Math.max(newest, ...heights);
      if (heights.some((height) => height <= payee.height)) {
        break;
      }
    }
    Object.assign(payee, { height: newest, rows });
    for (const wait of [...this.waits].filter((w) => w.to === to)) {
      fresh.get(wait.memo)?.filter(({ isSettled }) => isSettled || wait.takesUnsettled).forEach(({ id }) => wait.hints.size < few && wait.hints.add(id));
      if (wait.hints.size > 0) {
        wait.wake?.();
      }
    }
  }
};

// packages/client/dist/asks.js
var queryOf2 = (filter) => new URLSearchParams(Object.entries(filter).filter(([, value]) => value !== void 0));
function selects(filter, { item, mint, from }) {
  const parts = splitItem(item);
  const signed = { item, mint, from, issuer: parts?.issuer, goods: parts ? "items" : "tokens" };
  const named = (parts?.name ?? "").toLowerCase().includes(filter.name?.toLowerCase() ?? "");
  return named && Object.keys(signed).every((field2) => !filter[field2] || filter[field2] === signed[field2]);
}
function readAsks(settings, page, filter) {
  const unreadable3 = [];
  const asks = page.objects("asks").flatMap((a) => {
    const id = a.id("id");
    const error = unreadableIn(settings.network, a, id);
    if (error !== void 0) {
      unreadable3.push(id);
      settings.onNotice({ node: a.node, error });
      return [];
    }
    const ask = provenIntent(settings, a, JSON.stringify(a.raw("intent")), id);
    if (ask.kind !== "ask") {
      throw a.wrong(`${id} is not an ask`);
    }
    const unbuyable = a.raw("unbuyable") === "for_good" ? "for_good" : "for_now";
    return selects(filter, ask) ? [{ id, ask, ...a.has("unbuyable") && { unbuyable } }] : [];
  });
  return { asks, next: page.textOr("next", "") || void 0, ...unreadable3.length > 0 && { unreadable: unreadable3 } };
}
function fetchAskPage(settings, nodes, filter, signal) {
  return nodes.ask({ path: `/api/asks?${queryOf2(filter)}`, signal }, (a) => readAsks(settings, a, filter));
}
async function fetchAsks(settings, nodes, filter, signal) {
  const list2 = /* @__PURE__ */ new Map();
  for await (const page of pages(nodes, "/api/asks", queryOf2(filter), signal)) {
    for (const open of readAsks(settings, page, filter).asks) {
      list2.set(open.id, open);
    }
  }
  return [...list2.values()];
}

// packages/client/dist/bidlinks.js
var memoPrefix = "paradox bid ";
var maxTries = 8;
var maxLinkLength = 4096;
var maxInteger2 = 2n ** 63n - 1n;
var maxTime2 = 253402300799n;
var termNames = [
  "seller",
  "item",
  "mint",
  "least",
  "step",
  "royalty",
  "opened",
  "ends",
  "expires",
  "nonce",
  "tries"
];
var namesIn = (terms) => termNames.filter((name) => terms[name] !== void 0);
var bidError = (detail) => new ParadoxError(PARADOX_ERROR__CLIENT__BID, { detail });
function demand(holds2, detail) {
  if (!holds2) {
    throw bidError(detail);
  }
}
var linkOf = (given) => String(typeof given === "string" ? given : given?.link).trim();
function lotText(network, terms) {
  const mint = mintOf(network, terms.mint);
  const amounts = { least: formatAmount(terms.least, mint), step: formatAmount(terms.step, mint) };
  const shown = { ...terms, ...amounts, royalty: formatRoyalty(terms.royalty ?? 0n) };
  return ["Paradox lot v1", `network: ${network.name} ${network.hash}`, ...namesIn(terms).map((name) => `${name}: ${shown[name]}`)].join("\n");
}
var termsId = (network, terms) => textId(new TextEncoder().encode(lotText(network, terms)));
function checkTerms({ maxAge }, t) {
  demand(splitItem(t.item) !== void 0, "the item must be ISSUER/NAME");
  if (t.royalty !== void 0) {
    demand(t.royalty >= 1n && t.royalty <= maxRoyalty, `royalty must be 1 to ${maxRoyalty} hundredths of a percent`);
    demand(splitItem(t.item).issuer !== t.seller, "no royalty is due if the issuer sells");
  }
  demand(Number.isInteger(t.tries) && t.tries >= 1 && t.tries <= maxTries, `tries must be 1 to ${maxTries}`);
  demand(t.nonce + BigInt(t.tries) <= maxInteger2, "the nonce is too large");
  demand(t.opened <= t.ends && t.ends < t.expires && t.expires <= maxTime2, "the times are out of order");
  demand(t.expires - t.ends <= maxAge.default, `a bid can last at most ${maxAge.default} seconds on this network`);
  demand(t.expires - t.opened <= maxAge.ask, `a lot and its closing can last at most ${maxAge.ask} seconds on this network`);
}
function checkOffer(network, t, offer) {
  const { decimals, symbol } = mintOf(network, t.mint);
  const prices = `${formatDecimal(t.least, decimals)} ${symbol}, or more in steps of ${formatDecimal(t.step, decimals)}`;
  demand(offer.amount >= t.least && (offer.amount - t.least) % t.step === 0n, `the price must be ${prices}`);
  demand(offer.bidder !== t.seller, "a wallet cannot bid on its own item");
  demand(offer.placed <= t.ends, "the lot has ended");
}
function askOf(network, t, { bidder, amount, placed }, attempt) {
  return createAskIntent(network, {
    from: t.seller,
    to: bidder,
    item: t.item,
    mint: t.mint,
    amount,
    nonce: t.nonce + BigInt(attempt),
    royalty: t.royalty,
    created: t.opened,
    lifetime: Number(t.expires - t.opened),
    memo: `${memoPrefix}${placed} ${termsId(network, t).slice(-32)}`
  });
}
function buyOf(network, t, offer, attempt) {
  return createBuyIntent(network, {
    from: offer.bidder,
    signer: offer.signer,
    ask: intentId(network, askOf(network, t, offer, attempt)),
    mint: t.mint,
    amount: offer.amount,
    nonce: offer.nonce,
    created: t.ends,
    lifetime: Number(t.expires - t.ends)
  });
}
function lotData(network, terms, sig) {
  return `network=${network.hash}&${namesIn(terms).map((name) => `${name}=${terms[name]}`).join("&")}&sig=${sig}`;
}
function offerData(o, sigs) {
  return `&bidder=${o.bidder}&signer=${o.signer}&amount=${o.amount}&placed=${o.placed}&bid_nonce=${o.nonce}&buys=${sigs.join(".")}`;
}
var Link2 = class {
  page;
  data;
  values;
  constructor(link, kind) {
    this.page = link.slice(0, link.indexOf("#") + 1);
    demand(link.length <= maxLinkLength && link.startsWith(`${kind}:`, this.page.length), `it is not the link of a ${kind}`);
    this.data = link.slice(this.page.length + kind.length + 1);
    this.values = new URLSearchParams(this.data);
  }
  text(name) {
    const value = this.values.get(name);
    demand(value !== null, `the link was cut short or changed on its way, and has no ${name}`);
    return value;
  }
  integer(name) {
    const text3 = this.text(name);
    demand(/^[1-9]\d{0,18}$/.test(text3) && BigInt(text3) <= maxInteger2, `${name} must be 1 to 2^63-1`);
    return BigInt(text3);
  }
  terms(network) {
    this.text("sig");
    demand(this.text("network") === network.hash, "the link is for another network");
    const terms = {
      seller: parseKey(this.text("seller")),
      item: this.text("item"),
      mint: parseKey(this.text("mint")),
      least: this.integer("least"),
      step: this.integer("step"),
      opened: this.integer("opened"),
      ends: this.integer("ends"),
      expires: this.integer("expires"),
      nonce: this.integer("nonce"),
      tries: Number(this.integer("tries")),
      ...this.values.has("royalty") && { royalty: this.integer("royalty") }
    };
    checkTerms(network, terms);
    return terms;
  }
};
function verified(key, text3, signature) {
  const sig = parseSignature(signature);
  const holds2 = (form) => verifyIntentSignature(key, messageToSign(key, new TextEncoder().encode(text3), form), signatureBytes(sig));
  if (holds2()) {
    return { sig };
  }
  return holds2("offchain") ? { sig, form: "offchain" } : void 0;
}
function signedBuy(network, buy, signer, signature) {
  for (const fee of new Set(ratesOf(network).map(({ bps }) => feeAt(bps, buy.amount)).reverse())) {
    const tried = withFee(buy, fee);
    const signed = verified(signer, intentText(network, tried), signature);
    if (signed !== void 0) {
      return { ...tried, ...signed };
    }
  }
  throw bidError(`${signer} has not signed what the link says; if the network has changed its fee, run \`paradox network update\``);
}
function reading(read) {
  try {
    return read();
  } catch (error) {
    throw error instanceof ParadoxError && error.code !== PARADOX_ERROR__CLIENT__BID ? bidError(`the link is damaged: ${error.message}`) : error;
  }
}
function readLot(network, given) {
  return reading(() => {
    const link = linkOf(given);
    const parts = new Link2(link, "lot");
    const terms = parts.terms(network);
    const sig = verified(terms.seller, lotText(network, terms), parts.text("sig"))?.sig;
    demand(sig !== void 0, `${terms.seller} has not signed what the link says`);
    demand(terms.opened < terms.ends, "a lot must end after it opens");
    demand(parts.data === lotData(network, terms, sig), "the link was altered");
    return { ...terms, link, id: termsId(network, terms) };
  });
}
function readBid(network, given) {
  return reading(() => {
    const link = linkOf(given);
    const parts = new Link2(link, "bid");
    const terms = parts.terms(network);
    const head = lotData(network, terms, parts.text("sig"));
    const lot = parts.text("sig") === "" ? void 0 : readLot(network, `${parts.page}lot:${head}`);
    const offer = {
      bidder: parseKey(parts.text("bidder")),
      signer: parseKey(parts.text("signer")),
      amount: parts.integer("amount"),
      placed: parts.integer("placed"),
      nonce: parts.integer("bid_nonce")
    };
    checkOffer(network, terms, offer);
    demand(lot !== void 0 || terms.opened === terms.ends && terms.tries === 1, "the lot is not signed");
    const sigs = parts.text("buys").split(".");
    demand(sigs.length === terms.tries, "the link was cut short or changed on its way, and needs one signature for each try");
    const buys = sigs.map((sig, attempt) => signedBuy(network, buyOf(network, terms, offer, attempt), offer.signer, sig));
    demand(parts.data === head + offerData(offer, buys.map((b) => b.sig)), "the link was altered");
    const { seller, item, mint, expires } = terms;
    return { ...offer, seller, item, mint, expires, link, id: intentId(network, buys[0]), lot, terms, buys };
  });
}

// packages/client/dist/clock.js
var systemClock = {
  now: () => Date.now(),
  sleep: (milliseconds2, signal) => new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(reasonOf(signal));
      return;
    }
    const stop = () => {
      clearTimeout(timer);
      reject(reasonOf(signal));
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener("abort", stop);
      resolve();
    }, milliseconds2);
    signal?.addEventListener("abort", stop, { once: true });
  })
};

// packages/client/dist/lookup.js
var lookup = /* @__PURE__ */ Symbol.for("paradox.lookup.2");
var withFind = (list2, find) => Object.assign(list2, { [lookup]: { list: list2, find } });
var findOf = (list2) => list2[lookup]?.list === list2 ? list2[lookup].find : void 0;
var activeTag = "active";
var keyPrefix = 8;
var nonceTag = (from, signer, nonce) => [from.slice(0, keyPrefix), signer.slice(0, keyPrefix), nonce].join();
var nonceTagOf = (intent) => nonceTag(intent.from, signingKey(intent), intent.nonce);
function tagsOf({ reference, named, known, refused: refused2, sig, id, text: text3, earlier }) {
  const [from, signer = from, nonce] = [/^from: (\w+)$/m, /^signer: (\w+)$/m, /^nonce: (\d+)$/m].map((line) => line.exec(text3)?.[1]);
  const isAnswered = known || refused2 && String(reference).trim() !== "";
  const hasEnded = named && isAnswered && sig && from && signer && nonce;
  const refund2 = /^refund \w{40}/.exec(reference) ?? [];
  const ids = /* @__PURE__ */ new Set([id, ...(earlier ?? []).map((attempt) => attempt.id)]);
  return [...ids, ...refund2, hasEnded ? nonceTag(from, signer, nonce) : activeTag];
}
function withTags(records, tags2) {
  let wanted;
  return records.filter((record) => tagsOf(record).some((tag) => (wanted ??= new Set(tags2)).has(tag)));
}
var TagIndex = class {
  namesByTag = /* @__PURE__ */ new Map();
  tagsByName = /* @__PURE__ */ new Map();
  /** Returns the names that have any of some tags. */
  find(tags2) {
    return [...new Set(tags2.flatMap((tag) => this.namesByTag.get(tag) ?? []))];
  }
  /** Replaces the tags of a name. It keeps its position under those that stay. */
  retag(name, tags2) {
    const old = this.tagsByName.get(name) ?? [];
    for (const tag of old.filter((t) => !tags2.includes(t))) {
      setOrDelete(this.namesByTag, tag, this.namesByTag.get(tag).filter((other) => other !== name));
    }
    for (const tag of tags2.filter((t) => !old.includes(t))) {
      const names = this.namesByTag.get(tag);
      names?.push(name);
      this.namesByTag.set(tag, names ?? [name]);
    }
    setOrDelete(this.tagsByName, name, tags2);
  }
};
function setOrDelete(lists, key, list2) {
  if (list2.length > 0) {
    lists.set(key, list2);
  } else {
    lists.delete(key);
  }
}

// packages/client/dist/outbox.js
function parseRecord(json2, where) {
  const damaged = { reference: where, wish: "", named: false, known: false, id: "", text: "" };
  try {
    const record = JSON.parse(json2);
    return record.reference === void 0 ? damaged : record;
  } catch {
    return damaged;
  }
}
var networkIn = (text3) => /\nnetwork: \S+ (\w+)\n/.exec(text3)?.[1];
function unusableError(reference, fault) {
  const problem2 = fault === "alien" ? "belongs to another network, where it may be paid; forget the reference only if the wallet's history there shows that it is still owed" : "cannot be read; restore it, or forget it once the wallet's history shows whether it is paid";
  return new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "store", detail: `the outbox's record "${reference}" ${problem2}` });
}
async function storedLinks({ store }, prefix2) {
  return (await store.active()).flatMap((r) => r.link !== void 0 && r.reference.startsWith(prefix2) ? [r.link] : []);
}

// packages/client/dist/plan.js
var feeIn = (intent) => "fee" in intent ? intent.fee : void 0;
function withoutRoyalty({ shares: shares2 = [], ...ask }) {
  const others = shares2.filter(({ to }) => to !== splitItem(ask.item)?.issuer);
  return others.length > 0 ? { ...ask, shares: others } : ask;
}
function isSameWish(network, a, b) {
  const plain = (i) => {
    if (i.kind === "session" && i.ends === void 0) {
      return { ...i, actions: [...new Set(i.actions).add("cancel")].sort() };
    }
    return i.kind === "ask" ? withoutRoyalty(i) : withFee(i, 0n);
  };
  return intentId(network, plain(a)) === intentId(network, plain(b));
}
function isBuiltBy(network, intent, build) {
  try {
    return isSameWish(network, build(intent.nonce, intent.created), intent);
  } catch {
    return false;
  }
}
function isOf(network, record, plan) {
  const stored = parseIntentText(network, record.text);
  return record.wish === plan.wish || isSameWish(network, plan.build(plan.nonce ?? stored.nonce, stored.created), stored);
}

// packages/client/dist/records.js
var maxEarlier = 7;
var maxOmitted = 4096;
function fateOf(network, record) {
  return { stage: stageOf(record), cancel: parseIntentText(network, record.text).kind === "cancel", renews: [] };
}
function stageOf(record) {
  if (!isSigned(record)) {
    return "new";
  }
  if (record.foreign) {
    return "foreign";
  }
  if (record.sessionOver && record.named) {
    return "barred";
  }
  if (record.known) {
    return "taken";
  }
  return record.failed || record.refused ? "stalled" : "uncertain";
}
var marks = {
  new: {},
  uncertain: { refused: false },
  refused: { failed: true, refused: true, stalled: true },
  // A user's table may lack `failed`.
  stalled: { refused: true, stalled: true },
  barred: { refused: true, sessionOver: true },
  taken: { known: true },
  foreign: { known: true, foreign: true },
  paid: { known: true },
  lost: { known: true }
};
function inStage(record, stage) {
  const plain = { ...record };
  for (const mark of ["failed", "refused", "stalled", "sessionOver"]) {
    delete plain[mark];
  }
  if (stage === "taken") {
    delete plain.yielded;
  }
  return { ...plain, ...marks[stage] };
}
var isTransient = (r) => !r.named && !r.cited && (r.known || r.failed === true || !isSigned(r));
var isListed = (r) => r.link === void 0 && r.wish !== "upkeep" && (r.named || !r.known && (!r.failed || r.cited === true));
var isNamed = (r) => r.named && String(r.reference).trim() !== "";
var isSigned = (r) => r.sig !== void 0 || r.earlier !== void 0;
var isUnfinished = (r) => !isNamed(r) && !r.known && !r.failed && isSigned(r);
var isFailedOpening = (record) => !record.named && (record.failed === true || record.refused === true) && record.wish.startsWith("session ");
function mayHideRefusal(record, nodeCount) {
  const mayBeRepeated = record.named || record.retryUntil !== void 0;
  return record.refused !== false && (mayBeRepeated || !record.cited && nodeCount > 1);
}
var hasLapsed = (record, intent, now) => now >= intent.expires && now >= (record.retryUntil ?? 0);
var canDouble = (intent) => intent.kind === "pay" || intent.kind === "ask" && intent.quantity !== void 0;
var shareNonce = (a, b) => a.nonce === b.nonce && a.from === b.from && signingKey(a) === signingKey(b);
function attemptsOf({ earlier = [], id, text: text3, sig, form }) {
  return sig === void 0 ? earlier : [...earlier, { id, text: text3, sig, ...form && { form } }];
}
function withAttempt(network, record, attempt) {
  const { reference, wish, named, name } = record;
  const [first, ...later] = attemptsOf(record);
  const earlier = first && [first, ...later.slice(1 - maxEarlier)];
  const times = later.slice(0, 1 - maxEarlier).map(({ text: text3 }) => Number(parseIntentText(network, text3).created));
  const omitted = [...record.omitted ?? [], ...times].slice(-maxOmitted);
  const past = { ...earlier && { earlier }, ...omitted.length > 0 && { omitted } };
  return { reference, wish, named, ...name !== void 0 && { name }, known: false, ...marks.uncertain, ...attempt, ...past };
}
function isAmong(network, signatures, intent, omitted = []) {
  const first = signatures[0];
  const { created, expires } = intent;
  const mayBeForgotten = omitted.length === maxOmitted && created > first.created && created < omitted[0];
  const leftOut = mayBeForgotten || omitted.includes(Number(created)) ? [withFee({ ...first, created, expires }, feeIn(intent))] : [];
  const id = intentId(network, intent);
  return [...signatures, ...leftOut].some((own) => intentId(network, own) === id);
}
function draftOf(network, intent) {
  const text3 = intentText(network, intent);
  return { id: textId(new TextEncoder().encode(text3)), text: text3 };
}
function attemptOf(network, signed) {
  const { sig, form } = signed;
  return { ...draftOf(network, signed), sig, ...form && { form } };
}
function signedOf(network, { text: text3, sig, form }) {
  return { ...parseIntentText(network, text3), sig: parseSignature(sig), ...form && { form } };
}
var signaturesOf = (network, record) => attemptsOf(record).map((attempt) => signedOf(network, attempt));

// packages/client/dist/local.js
function decode2(stored) {
  const last = stored.earlier?.at(-1);
  if (stored.sig !== void 0 || last === void 0 || last.id !== stored.id) {
    return stored;
  }
  const { earlier = [], ...record } = stored;
  return { ...record, ...last, failed: !record.known, ...earlier.length > 1 && { earlier: earlier.slice(0, -1) } };
}
var LocalOutbox = class {
  store;
  network;
  onWarning;
  // The texts that the last listing has parsed. Parsing costs more than reading.
  parsed = /* @__PURE__ */ new Set();
  // The references of signatures, for a store that cannot find them itself.
  references = /* @__PURE__ */ new Map();
  hasListed = false;
  hasWarned = false;
  constructor(store, network, onWarning) {
    this.store = store;
    this.network = network;
    this.onWarning = onWarning;
  }
  async get(reference) {
    const stored = await this.store.get(reference);
    const fault = stored && this.faultOf(stored);
    if (stored && fault) {
      throw unusableError(stored.reference, fault);
    }
    return stored && this.index(decode2(stored));
  }
  async set(record) {
    await this.store.set(record);
    this.index(record);
  }
  async delete(reference) {
    await this.store.delete(reference);
  }
  async all() {
    const known = [...this.references.keys()];
    const stored = await this.store.list();
    known.forEach((id) => this.references.delete(id));
    this.hasListed = true;
    return stored.map((record) => this.index(decode2(record)));
  }
  async list() {
    return this.usable(await this.all());
  }
  async active(tags2 = [], isNeeded) {
    const wanted = [activeTag].concat(tags2);
    const found = (await this.find?.(wanted))?.map(decode2);
    return this.usable(found ?? withTags(await this.all(), wanted), isNeeded);
  }
  async referenceOf(id) {
    if (this.find !== void 0) {
      return (await this.find([id])).find((record) => record.named && isSigned(record) && !this.faultOf(record))?.reference;
    }
    if (!this.hasListed && !this.references.has(id)) {
      await this.all();
    }
    return this.references.get(id);
  }
  get isBuiltIn() {
    return this.find !== void 0;
  }
  get find() {
    return findOf(this.store.list);
  }
  usable(listed, isNeeded) {
    const records = [];
    for (const record of listed) {
      const fault = this.faultOf(record);
      if (fault === void 0) {
        records.push(record);
      } else if (fault === "damaged" && isNeeded?.(record)) {
        throw unusableError(record.reference, fault);
      } else if (fault === "damaged" && !this.hasWarned) {
        this.hasWarned = true;
        this.onWarning({ node: "", error: unusableError(record.reference, fault) });
      }
    }
    this.parsed = new Set(records.map(({ text: text3 }) => text3));
    return records;
  }
  index(record) {
    for (const { id } of record.named && !this.find ? attemptsOf(record) : []) {
      this.references.set(id, record.reference);
    }
    return record;
  }
  faultOf({ text: text3 }) {
    try {
      if (!this.parsed.has(text3)) {
        parseIntentText(this.network, text3);
      }
      return void 0;
    } catch {
      return (networkIn(text3) ?? this.network.hash) === this.network.hash ? "damaged" : "alien";
    }
  }
};

// packages/client/dist/marks.js
var openMarks = /* @__PURE__ */ Symbol.for("paradox.marks");
var shortHash = (network) => network.slice(0, 8);

// packages/client/dist/memorystore.js
function createMemoryStore() {
  const records = /* @__PURE__ */ new Map();
  const index = new TagIndex();
  return {
    get: async (reference) => records.get(reference),
    set: async (record) => {
      index.retag(record.reference, tagsOf(record));
      records.set(record.reference, record);
    },
    delete: async (reference) => {
      index.retag(reference, []);
      records.delete(reference);
    },
    list: withFind(async () => [...records.values()], async (tags2) => index.find(tags2).map((reference) => records.get(reference)))
  };
}

// packages/client/dist/unavailable.js
function unavailableError(reason, cause) {
  const context = { id: "", reference: "", attempts: [{ node: "", reason }] };
  const error = new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, context, { cause });
  error.message = `${reason}; repeat the same call, and pay in no other way (Paradox error ${error.code})`;
  return error;
}

// packages/client/dist/shared.js
var openShared = /* @__PURE__ */ Symbol.for("paradox.sharedOutbox");
var Overtaken = class extends Error {
  name = "Overtaken";
};
var isOvertaken = (error) => error instanceof Error && error.name === "Overtaken";
function unlessOvertaken(error) {
  if (!isOvertaken(error)) {
    throw error;
  }
}
var maxLocalTries = 4;
async function retrying(shared, task, signal) {
  if (shared !== void 0) {
    return shared.retry(task, signal);
  }
  for (let tries = 0; tries < maxLocalTries; tries++) {
    try {
      return await task();
    } catch (error) {
      unlessOvertaken(error);
    }
  }
  throw unavailableError(`another tab or process has written first ${maxLocalTries} times`);
}

// packages/client/dist/lock.js
var Lock = class {
  tails = /* @__PURE__ */ new Map();
  /** Runs a task after the earlier ones. If the signal is aborted before that, it throws at once, and the task never runs. */
  async run(name, task, signal) {
    const before = this.tails.get(name) ?? Promise.resolve();
    const mine = abortable(before, signal).then(() => throwIfAborted2(signal) ?? task());
    const forget = () => this.tails.get(name) === tail && this.tails.delete(name);
    const tail = Promise.allSettled([before, mine]).then(forget);
    this.tails.set(name, tail);
    return mine;
  }
};

// packages/client/dist/turns.js
var place = /* @__PURE__ */ Symbol.for("paradox.place");
var unguarded = { run: (_, task) => task(), claim: async () => true };
var Turns = class {
  guard;
  wishes = new Lock();
  refunds = new Lock();
  charges = new Lock();
  offers = new Lock();
  /** The references that a call is working on. */
  active = /* @__PURE__ */ new Set();
  /** By key, the nonces below which upkeep is cancelling, so that no call may take them. */
  withheld = /* @__PURE__ */ new Set();
  /** By key and nonce, the sent intents that have no record. */
  unstored = new Recent();
  /** The references for which payments were drafted. */
  drafted = new Recent();
  /** How many clients have been made for the store. */
  clients = 0;
  /** How often a nonce has been stored or sent. */
  uses = 0;
  /** By key and nonce, the value of `uses` after its last use, or Infinity while a call is drafting. */
  used = new Recent();
  constructor(guard) {
    this.guard = guard;
  }
  /** Notes that a nonce has been stored or sent, which earlier answers of nodes and listings of the store cannot show. */
  use(slot, at = ++this.uses) {
    this.used.delete(slot);
    this.used.set(slot, at);
  }
  /** Reports whether a call is drafting with a nonce, or has used it since `uses` had a value. */
  isUsedSince(slot, uses) {
    return (this.used.get(slot) ?? 0) > uses;
  }
};
function turnsOf(store, network) {
  const global = globalThis;
  const registry = global[/* @__PURE__ */ Symbol.for("paradox.turns.3")] ??= /* @__PURE__ */ new WeakMap();
  const { within, name, guard = unguarded } = store[place] ?? { within: store, name: "", guard: void 0 };
  const key = `${network.hash} ${name}`;
  const byName2 = registry.get(within) ?? /* @__PURE__ */ new Map();
  const turns = byName2.get(key) ?? new Turns(guard);
  turns.clients++;
  registry.set(within, byName2.set(key, turns));
  return turns;
}

// packages/client/dist/config.js
var mostNodes = 16;
function wrong2(field2, detail) {
  return new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: field2, detail });
}
function address(text3, place2) {
  let url;
  try {
    url = new URL(text3);
  } catch {
    throw wrong2(`nodes[${place2}]`, "it is not an address of a node; use a URL such as http://127.0.0.1:8080");
  }
  if (url.protocol !== "http:" && url.protocol !== "https:" || url.username + url.password !== "" || url.search !== "" || url.hash !== "") {
    throw wrong2(`nodes[${place2}]`, "it must be http or https, without user, query and fragment");
  }
  return url.href.replace(/\/+$/, "");
}
function byName(urls) {
  const named = /* @__PURE__ */ new Map();
  for (const url of urls) {
    const { origin } = new URL(url);
    const namesakes = [...named.keys()].filter((name) => name.startsWith(`${origin}/`)).length;
    named.set(url === origin ? url : `${origin}/…${namesakes > 0 ? namesakes + 1 : ""}`, url);
  }
  return named;
}
function milliseconds(field2, value, otherwise) {
  const n = value ?? otherwise;
  if (!(n > 0 && Number.isFinite(n))) {
    throw wrong2(field2, `${n} must be a number of milliseconds above zero`);
  }
  return n;
}
function walletPage({ nodes, urls, keyOfNode }) {
  if (urls.get(nodes[0]) !== nodes[0]) {
    const problem2 = "the first node's URL has a path, which may hold an access key, so no link is made from it";
    throw wrong2("page", `${problem2}; name a public wallet page in the call: { ...rest, page: 'https://node.example/wallet' }`);
  }
  return keyOfNode === void 0 ? `${nodes[0]}/wallet` : "";
}
function demandStore({ hasStore }, maker = "createParadoxClient") {
  if (!hasStore) {
    const corrected = `${maker}({ ...config, store: createFileStore('outbox') })`;
    const others = "in a page use createWebStore(localStorage), on several servers createPostgresStore(pool), and in a test createMemoryStore()";
    throw wrong2("store", `without one a restart could pay twice, so nothing is signed; call ${corrected}; ${others}`);
  }
}
function settle(config) {
  const urls = byName([...new Set(config.nodes.map(address))]);
  const nodes = [...urls.keys()];
  if (nodes.length < 1 || nodes.length > mostNodes) {
    throw wrong2("nodes", `name 1 to ${mostNodes} nodes`);
  }
  if (config.least !== void 0 && !(Number.isSafeInteger(config.least.epoch) && config.least.epoch >= 0)) {
    throw wrong2("least", "its epoch must be a whole number from 0");
  }
  const file = typeof config.network === "string" ? parseNetworkFile(config.network) : config.network;
  const network = networkOf(file);
  const clock = config.clock ?? systemClock;
  const shared = config.store?.[openShared]?.(network, clock);
  const store = config.store ?? createMemoryStore();
  const onWarning = config.onNotice ?? (({ error }) => console.warn(`paradox: ${error.message}`));
  return {
    nodes,
    urls,
    file,
    network,
    least: config.least,
    store: shared ?? new LocalOutbox(store, network, onWarning),
    hasStore: store === config.store,
    shared,
    marks: shared?.marks ?? store[openMarks]?.(network.hash),
    turns: turnsOf(shared ?? store, network),
    fetch: config.fetch ?? ((input, init) => globalThis.fetch(input, init)),
    hasFetch: config.fetch !== void 0,
    keyOfNode: config.keyOfNode,
    nodesFor: config.nodesFor,
    clock,
    answerTimeout: milliseconds("answerTimeout", config.answerTimeout, 1e4),
    streamTimeout: milliseconds("streamTimeout", config.streamTimeout, 45e3),
    pollInterval: milliseconds("pollInterval", config.pollInterval, 500),
    retryWait: milliseconds("retryWait", config.retryWait, 3e5),
    correctClock: config.correctClock ?? false,
    onWarning,
    onNotice: config.onNotice ?? (() => void 0)
  };
}

// packages/client/dist/fetching.js
var longestAnswer = 16 << 20;
async function fetchFresh(host, url, init) {
  const options = { ...init, redirect: "manual", next: { revalidate: 0 } };
  const response = await host.fetch(url, options);
  if (response.type === "opaqueredirect" || [301, 302, 303, 307, 308].includes(response.status)) {
    await streamOf(response)?.cancel();
    throw new TypeError("it redirects");
  }
  return response;
}
var streamOf = ({ body }) => typeof body?.getReader === "function" ? body : void 0;
async function readText2(node, path2, response) {
  const stream = streamOf(response);
  const text3 = await (stream === void 0 ? response.text() : readStream(stream));
  if (text3 === void 0 || text3.length > longestAnswer) {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node, path: path2, detail: `it is longer than ${longestAnswer} bytes` });
  }
  return text3;
}
async function readStream(stream) {
  const decoder2 = new TextDecoder();
  const reader = stream.getReader();
  let text3 = "";
  let size = 0;
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    size += part.value.length;
    if (size > longestAnswer) {
      await reader.cancel();
      return void 0;
    }
    text3 += decoder2.decode(part.value, { stream: true });
  }
  return text3 + decoder2.decode();
}

// packages/client/dist/lowerfee.js
var rateHolds = 6e5;
var atRate = (intent, bps) => bps !== void 0 && (intent.kind === "pay" || intent.kind === "buy") ? withFee(intent, feeAt(bps, totalOf(intent))) : intent;
var allowing = (network, bps) => bps === void 0 ? network : { ...network, rates: [...ratesOf(network), { bps }] };
var ReportedRates = class {
  settings;
  byNode = /* @__PURE__ */ new Map();
  heardAt;
  refusedAt = -Infinity;
  constructor(settings) {
    this.settings = settings;
  }
  hear(a) {
    const bps = a.raw("fee_bps");
    this.byNode.set(a.node, Number.isSafeInteger(bps) && Number(bps) >= 0 ? Number(bps) : Infinity);
    this.heardAt ??= this.settings.clock.now();
  }
  /** Runs a survey of the nodes if the rates are old. Its failure leaves them as they are. */
  async refresh(survey) {
    if (this.settings.network.feeBps > 0n && this.heardAt !== void 0 && !this.isRecent(this.heardAt)) {
      this.heardAt = this.settings.clock.now();
      await survey().catch(() => void 0);
    }
  }
  /** Makes the next payments use the file's rate, so that a false rate does not cost each of them a second signature. */
  distrust() {
    this.refusedAt = this.settings.clock.now();
  }
  /**
   * Returns the rate that most of the nodes that have answered report, if it is below the file's. Of several nodes, two must report it:
   * one alone could call a payment pending that all others refuse.
   */
  lower(nodes) {
    const reported = nodes.flatMap((node) => this.byNode.get(node) ?? []);
    const needed = Math.max(Math.floor(reported.length / 2) + 1, Math.min(nodes.length, 2));
    const agreed2 = reported.find((bps) => reported.filter((other) => other === bps).length >= needed) ?? Infinity;
    return agreed2 < this.settings.network.feeBps && !this.isRecent(this.refusedAt) ? BigInt(agreed2) : void 0;
  }
  isRecent(time) {
    return Math.abs(this.settings.clock.now() - time) < rateHolds;
  }
};

// packages/client/dist/native.js
var agent = { "user-agent": "node" };
function hasPlainFetch() {
  if (!String(globalThis.fetch).includes("internal/deps/undici") || !globalThis.process?.getBuiltinModule) {
    return false;
  }
  const dispatcher = globalThis[/* @__PURE__ */ Symbol.for("undici.globalDispatcher.2")];
  if (dispatcher === void 0) {
    return !(/* @__PURE__ */ Symbol.for("undici.globalDispatcher.1") in globalThis);
  }
  const member = (name) => dispatcher[Object.getOwnPropertySymbols(dispatcher).find(({ description }) => description === name) ?? ""];
  const options = Object.values(member("options") ?? { unknown: true });
  return dispatcher.constructor.name === "Agent" && dispatcher["dispatch"] === Object.getPrototypeOf(dispatcher).dispatch && member("factory")?.name === "defaultFactory" && options.every((value) => value === void 0 || value === Infinity);
}
var builtIn = (url) => process.getBuiltinModule(url.startsWith("https:") ? "node:https" : "node:http").request;
function openNatively(url, signal) {
  return new Promise((resolve, reject) => {
    const request = builtIn(url)(url, { headers: { ...agent, accept: "text/event-stream" }, signal });
    request.on("error", reject);
    request.on("upgrade", (_, socket) => socket.destroy());
    request.on("close", () => reject(new Error(`${url}: the connection is closed`)));
    request.on("response", (response) => {
      const status = response.statusCode ?? 0;
      const parts = response.on("error", () => void 0)[Symbol.asyncIterator]();
      const reader = { read: () => parts.next(), cancel: async () => void response.destroy() };
      if (status >= 300 && status < 400) {
        response.destroy();
        reject(new Error(`${url}: it redirects`));
      }
      resolve({ status, retryAfter: response.headers["retry-after"], reader });
    });
    request.end();
  });
}
var exchangeOver = (requestOf2) => (url, question, limits) => {
  const { body, contentType = "application/cbor", signal } = question;
  const options = body ? { method: "POST", headers: { ...agent, "content-type": contentType } } : { headers: agent };
  let timer;
  return new Promise((resolve, reject) => {
    let request;
    let repeatable = body === void 0;
    const fail = (reason) => {
      repeatable = false;
      reject(new Error(`${url}: ${reason}`));
      request?.destroy();
    };
    timer = setTimeout(fail, limits.milliseconds, `no answer within ${limits.milliseconds} ms`);
    const send = () => {
      const sent = requestOf2(url)(url, { ...options, signal });
      request = sent;
      sent.on("error", (error) => repeatable && sent.reusedSocket && error.code === "ECONNRESET" ? send() : reject(error));
      sent.on("upgrade", (_, socket) => {
        socket.destroy();
        fail("it switches protocols");
      });
      sent.on("response", (response) => {
        const status = response.statusCode ?? 0;
        const parts = [];
        let size = 0;
        repeatable = false;
        response.on("error", reject);
        response.on("data", (part) => {
          size += part.length;
          return size > limits.bytes ? fail(`the answer is longer than ${limits.bytes} bytes`) : parts.push(part);
        });
        const mark = response.headers[behindHeader] === "true" && { isBehind: true };
        response.on("end", () => resolve({ status, retryAfter: response.headers["retry-after"], ...mark, text: Buffer.concat(parts).toString() }));
        if (status >= 300 && status < 400) {
          fail("it redirects");
        }
      });
      sent.end(body);
    };
    send();
  }).finally(() => clearTimeout(timer));
};

// packages/client/dist/pace.js
var spacing = 1e3 / 49;
var pacedTime = 6e4;
var longestDelay = 1e4;
var Pace = class {
  clock;
  until = 0;
  nextTurn = 0;
  constructor(clock) {
    this.clock = clock;
  }
  /** Notes that the node has refused a request for its rate limit. */
  refused() {
    this.until = this.clock.now() + pacedTime;
  }
  /** Returns the milliseconds until a request may leave. An urgent one leaves at once, and delays later ones instead. */
  take(isUrgent) {
    const now = this.clock.now();
    if (now >= this.until) {
      return 0;
    }
    const delay = Math.min(Math.max(this.nextTurn - now, 0), longestDelay);
    this.nextTurn = now + delay + spacing;
    return isUrgent ? 0 : Math.ceil(delay);
  }
};

// packages/client/dist/statuslists.js
var maxIds = 500;
var idsPerRequest = 100;
var requestPause = 50;
var patientPause = 250;
var lackingStatuses = [403, 404, 405];
var lackingRest = 6e4;
async function expand(list2, value, path2) {
  const entry = new Answer(list2.node, path2, value);
  if (entry.has("problem")) {
    const status2 = entry.object("problem").number("status");
    if (status2 !== 404) {
      throw problem(list2.node, { status: status2, retryAfter: null }, entry.raw("problem"));
    }
    return new Answer(list2.node, path2, entry.raw("problem"), list2.isBehind);
  }
  const shared = (name) => new Answer(list2.node, path2, list2.list(`${name}s`)[entry.number(name)]);
  const own = entry.object("status");
  const status = { ...own.members };
  if (entry.has("height")) {
    const [accepted, height] = [own.object("accepted"), shared("height")];
    status["accepted"] = { ...accepted.members, proof: { ...accepted.object("proof").members, ...height.object("proof").members } };
    status["settled"] = height.raw("settled");
  }
  if (entry.has("slice")) {
    status["confirmed"] = { ...own.object("confirmed").members, ...shared("slice").members };
  }
  return new Answer(list2.node, path2, status, list2.isBehind);
}
var StatusLists = class {
  settings;
  send;
  queue = [];
  singles = 0;
  callers = 0;
  // It ends the request for a list when the last caller has given up.
  left;
  isRunning = false;
  lackingUntil = 0;
  /** `send` makes one request to the node. */
  constructor(settings, send) {
    this.settings = settings;
    this.send = send;
  }
  get lacksRoute() {
    return this.settings.clock.now() < this.lackingUntil;
  }
  /** Reports whether a question would become part of a list. */
  joins({ statusOf, isPatient = false }) {
    return statusOf !== void 0 && (isPatient || this.singles >= few);
  }
  /** Answers a question, alone or from a list. */
  ask(question) {
    const { statusOf: id, signal } = question;
    if (id === void 0) {
      return this.send(question);
    }
    if (!this.joins(question)) {
      this.singles++;
      return this.send(question).finally(() => this.singles--);
    }
    const answer = new Promise((resolve) => this.queue.push({ id, question, since: this.settings.clock.now(), resolve }));
    answer.catch(() => void 0);
    if (!this.isRunning) {
      void this.run();
    }
    const result = abortable(answer, signal);
    this.callers++;
    return result.finally(() => --this.callers === 0 && this.left?.abort());
  }
  async run() {
    const { clock } = this.settings;
    this.isRunning = true;
    await clock.sleep(0);
    while (this.queue.length > 0) {
      this.queue = this.queue.filter(({ question }) => !question.signal?.aborted);
      const began = clock.now();
      const requests = await (this.lacksRoute ? this.askSingly() : this.askTogether());
      const pause = (milliseconds2) => clock.sleep(Math.min(milliseconds2, Math.max(0, began + milliseconds2 - clock.now())));
      await pause(requests * requestPause);
      if (this.queue.length < idsPerRequest && this.queue.every(({ question }) => question.isPatient)) {
        await pause(Math.min(patientPause, this.settings.pollInterval));
      }
    }
    this.isRunning = false;
  }
  /** Asks for the oldest lookups one by one, and returns their number. A cancel or a revoke must end at any node. */
  async askSingly() {
    const lookups = this.queue.splice(0, few);
    const results = await Promise.allSettled(lookups.map(({ question, resolve }) => {
      const answer = this.send(question);
      resolve(answer);
      return answer;
    }));
    const failure = results.find((result, k) => result.status === "rejected" && !lookups[k].question.signal?.aborted);
    if (failure?.status === "rejected") {
      this.failAll(failure.reason);
    }
    return lookups.length;
  }
  /** Sends one list, and returns how many requests the node counts for it. */
  async askTogether() {
    const { clock, answerTimeout } = this.settings;
    const ids = this.queue.slice(0, maxIds).map(({ id }) => id);
    if (ids.length === 0) {
      return 0;
    }
    const { signal } = this.left = new AbortController();
    try {
      const body = new TextEncoder().encode(JSON.stringify({ ids }));
      const list2 = await this.send({ path: "/api/statuses", body, contentType: "application/json", signal });
      const entries = list2.list("statuses");
      if (entries.length === 0 || entries.length > ids.length) {
        throw list2.wrong(`1 to ${ids.length} statuses are wanted`);
      }
      this.queue.splice(0, entries.length).forEach(({ question, resolve }, k) => resolve(expand(list2, entries[k], question.path)));
      if (entries.length < ids.length && clock.now() > this.queue[0].since + answerTimeout) {
        throw list2.wrong(`it has left a status out for ${answerTimeout} ms`);
      }
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && lackingStatuses.includes(error.context.status)) {
        this.lackingUntil = clock.now() + lackingRest;
      } else if (!signal.aborted) {
        this.failAll(error);
      }
    }
    return Math.ceil(ids.length / idsPerRequest);
  }
  /** Gives the node's failure to all lookups, so that each goes on to the next node without a timeout of its own. */
  failAll(error) {
    this.queue.splice(0).forEach(({ resolve }) => resolve(Promise.reject(error)));
  }
};

// packages/client/dist/nodes.js
var restAfterFailure = 5e3;
var longestRest = 6e4;
var surveyEvery = 6e4;
var surveyWait = 3e3;
var opinionWait = 3e3;
var busyStatuses = [408, 429, 504];
var probeWaits = 2;
var probePause = 1e3;
var timerSlack = 5;
var quietPolls = 4;
var searchPause = 1e3;
var Nodes = class {
  settings;
  nodes;
  known;
  rates;
  preference;
  // A fetch without streams would wait for the end of an event stream, so the client polls instead.
  canStream = true;
  /** The seconds that `correctClock` adds to this machine's clock. */
  clockOffset = 0;
  /** The intents that a node has taken from this client. One with `since` is unproven, and was sent or last checked then. */
  given = new Recent();
  /** The verified intents that statuses have shown. Each further status of an intent repeats its JSON. */
  shown = new Recent();
  crowd;
  constructor(settings) {
    this.settings = settings;
    this.nodes = settings.nodes.map((address2) => {
      const lists = new StatusLists(settings, (question) => this.fetchJson(address2, question));
      return { address: address2, lists, pace: new Pace(settings.clock), banned: void 0, restsUntil: 0, overdue: 0, checked: void 0 };
    });
    this.crowd = new Crowd(settings);
    this.known = new Committees(settings);
    this.rates = new ReportedRates(settings);
  }
  /** Returns what is known of the committees, after asking each node that has not told of them for a minute. */
  async committees(signal) {
    const now = this.settings.clock.now();
    const asked = this.usable().map((node) => {
      if (node.surveyed === void 0 || Math.abs(now - node.surveyed.at) >= surveyEvery) {
        node.surveyed = { at: now, done: this.askNetwork(node, timeoutSignal(surveyWait)).catch(() => void 0) };
      }
      return node.surveyed.done;
    });
    await abortable(Promise.all(asked), signal);
    this.known.checkAgreed();
    return this.known;
  }
  /** Returns the answers that count towards an agreement. Through the peers, that is one of each member. */
  async witnessed(answers, signal) {
    const { keyOfNode, least } = this.settings;
    if (keyOfNode === void 0) {
      return answers;
    }
    const { epoch, members } = (await this.committees(signal)).newest();
    const unheard = new Set(epoch < (least?.epoch ?? 0) ? [] : members.map((m) => m.key));
    return answers.filter(({ node }) => unheard.delete(keyOfNode(node)));
  }
  /** Checks that a node is of the network, and takes in what it proves of the committee. */
  async askNetwork(node, signal) {
    const path2 = "/api/network";
    const a = await this.fetchJson(node.address, { path: path2, signal });
    sameNetwork(this.settings, a);
    this.known.hear(a);
    this.rates.hear(a);
    node.surveyed = { at: this.settings.clock.now(), done: Promise.resolve() };
  }
  states() {
    return this.nodes.map((n) => ({ address: this.urlOf(n.address), banned: n.banned !== void 0, restsUntil: n.restsUntil }));
  }
  /** The addresses in the order in which they are asked now. */
  order() {
    return this.usable().map((n) => n.address);
  }
  /** Takes the transport's order for the first wallet that signs, so that all devices of a wallet meet at one node. */
  turnTo(wallet2) {
    const order3 = this.preference ?? this.settings.nodesFor?.(wallet2);
    this.preference = this.nodes.every((n) => order3?.includes(n.address)) ? order3 : [];
  }
  /** Returns an intent of this client if a node has taken it within the last poll's time. */
  justGiven(id) {
    const { clock, pollInterval } = this.settings;
    const { signed, since = -Infinity } = this.given.get(id) ?? {};
    return clock.now() < since + pollInterval ? signed : void 0;
  }
  /** Reports whether an intent of this client has gone unproven for so long that all nodes should be asked. */
  isOverdue(id) {
    const { clock, pollInterval } = this.settings;
    return clock.now() >= (this.given.get(id)?.since ?? Infinity) + quietPolls * pollInterval;
  }
  usable() {
    const now = this.settings.clock.now();
    const rests2 = (n) => n.restsUntil > now ? 1 : 0;
    const place2 = (n) => this.preference?.indexOf(n.address) ?? 0;
    return this.nodes.filter((n) => n.banned === void 0).sort((a, b) => rests2(a) - rests2(b) || place2(a) - place2(b));
  }
  /**
   * Asks node after node until one gives an answer that `read` takes. What `read` throws is the node's fault, a lie included: the
   * next node is asked. A status such as 404 says nothing against the node, and is thrown if no other node knows better.
   */
  async ask(question, read) {
    const now = this.settings.clock.now();
    const isDown = ({ lists, restsUntil }) => restsUntil > now || lists.lacksRoute && lists.joins(question);
    const later = (n) => n.address === question.first ? 0 : 1 + Number(isDown(n));
    const asked = this.usable().filter((n) => !question.only || n.address === question.only);
    return this.withinLimits(asked.sort((a, b) => later(a) - later(b)), question, async (nodes, failed) => {
      let denial;
      for (const node of nodes) {
        throwIfAborted2(question.signal);
        try {
          return { value: await this.askNode(node, question, read) };
        } catch (error) {
          throwIfAborted2(question.signal);
          if (this.blame(node, error)) {
            failed.set(node, error);
          } else if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && !question.deniable) {
            failed.set(node, error);
            denial ??= error;
          } else {
            throw error;
          }
        }
      }
      if (denial !== void 0 && ![...failed.values()].some((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED))) {
        throw denial;
      }
      return void 0;
    });
  }
  /**
   * Returns the first answer of a node other than the one that `ask` tries first, or nothing if all of them fail. If the wait
   * `isBrief`, each node has three seconds, and one that still owes an overdue answer is left out.
   */
  async secondOpinion(question, read, isBrief = false) {
    const now = this.settings.clock.now();
    const first = question.first ?? this.order()[0];
    const wasSlow = (n) => Number((n.slowUntil ?? 0) > now);
    const hangs = ({ lateAt = -Infinity, heardAt = -Infinity }) => lateAt > Math.max(heardAt, now - longestRest);
    const others = this.usable().filter((n) => n.address !== first && n.restsUntil <= now && !hangs(n) && !(isBrief && n.overdue > 0));
    const asked = [];
    for (const node of others.sort((a, b) => wasSlow(a) - wasSlow(b))) {
      const answer = this.askNode(node, question, read);
      asked.push(answer);
      try {
        return await abortable(Promise.any(asked), isBrief || asked.length < others.length ? timeoutSignal(opinionWait) : void 0);
      } catch {
        throwIfAborted2(question.signal);
        node.slowUntil = now + longestRest;
        node.overdue++;
        void Promise.allSettled([answer]).then(() => node.overdue--);
      }
    }
    return void 0;
  }
  /**
   * Returns an error if the word of some nodes stands alone only because others have timed out since a time. Those that have
   * answered nothing since the call `began`, not even a probe, are down. Without witnesses, any two that have answered
   * all in time suffice.
   */
  async slowBeside(witnesses2, since, signal, began = since) {
    const late = this.usable().filter((n) => ![witnesses2].flat().includes(n.address) && (n.lateAt ?? -Infinity) >= since);
    if (witnesses2 === void 0 && this.usable().filter((n) => !late.includes(n) && (n.heardAt ?? -Infinity) >= since).length > 1) {
      return void 0;
    }
    const isSlow = this.nodes.length > 1 && (await Promise.all(late.map((n) => this.showsLife(n, began, signal)))).includes(true);
    return isSlow ? slowError(late.map((n) => n.address)) : void 0;
  }
  /** Returns the order without the nodes that have failed a probe since a call `began`, and have not answered afterwards. */
  alive(began) {
    return this.usable().filter(({ downAt = -Infinity, heardAt = -Infinity }) => downAt <= Math.max(began, heardAt)).map((n) => n.address);
  }
  /** Probes a node until it has answered anything since a time, or counts as down. */
  async showsLife(node, since, signal) {
    const { clock, answerTimeout } = this.settings;
    const isHeard = () => (node.heardAt ?? -Infinity) >= since;
    const end = clock.now() + probeWaits * answerTimeout;
    while (!isHeard() && (node.downAt ?? -Infinity) <= since) {
      const left = Math.ceil(end - clock.now());
      if (left > 0) {
        await this.fetchJson(node.address, { path: "/api/status", signal }, left).catch(() => clock.sleep(Math.min(probePause, left), signal));
        throwIfAborted2(signal);
      } else {
        node.downAt = clock.now();
      }
    }
    return isHeard();
  }
  /** Gives an intent to some nodes, whatever they answer. */
  async share(signed, addresses, signal) {
    const question = { path: "/api/intents", body: encodeIntentList([signed]), signal };
    await Promise.allSettled(this.usable().filter((n) => addresses.includes(n.address)).map((n) => this.askNode(n, question, () => void 0)));
  }
  /** Asks all usable nodes at once and gives what each answered. An answer for which `suffices` holds is given alone, at once. */
  async askAll(question, read, suffices = () => false) {
    return this.withinLimits(this.usable(), question, async (nodes, failed) => {
      const asked = nodes.map(async (node) => {
        try {
          return [{ node: node.address, answer: await this.askNode(node, question, read) }];
        } catch (error) {
          throwIfAborted2(question.signal);
          this.blame(node, error);
          failed.set(node, error);
          return [];
        }
      });
      const all = Promise.all(asked).then((answers) => answers.flat());
      const value = await Promise.race([all, ...asked.map(async (one) => (await one).some((a) => suffices(a.answer)) ? one : all)]);
      return value.length > 0 ? { value } : void 0;
    });
  }
  /** Runs a round of requests. While it brings no value, it waits for the nodes that sent Retry-After and asks those again. */
  async withinLimits(nodes, question, round) {
    const failed = /* @__PURE__ */ new Map();
    for (let left = Math.min(question.retryWait ?? Infinity, this.settings.retryWait); ; ) {
      const result = await round(nodes, failed);
      if (result !== void 0) {
        return result.value;
      }
      nodes = nodes.filter((n) => retryAfterOf(failed.get(n)) <= left);
      if (nodes.length === 0) {
        const attempts = [...failed].map(([n, e]) => ({ node: n.address, reason: e instanceof Error ? e.message : String(e) }));
        throw this.failure(attempts, [...failed.values()]);
      }
      const wait = Math.min(...nodes.map((n) => retryAfterOf(failed.get(n))));
      left -= wait;
      await this.settings.clock.sleep(wait, question.signal);
    }
  }
  /** The error where no node answered: the one node's own, or one that names them all. */
  failure(attempts, errors) {
    const banned = this.nodes.filter((n) => n.banned !== void 0 && !attempts.some((a) => a.node === n.address));
    attempts.push(...banned.map((n) => ({ node: n.address, reason: n.banned.message })));
    errors.push(...banned.map((n) => n.banned));
    const only = errors[0];
    if (errors.length === 1 && isParadoxError(only)) {
      return only;
    }
    return new ParadoxError(PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, { attempts }, { cause: errors.length === 1 ? only : new AggregateError(errors) });
  }
  /** Notes that a node failed in the midst of a stream. */
  failed(address2, error) {
    const node = this.nodes.find((n) => n.address === address2);
    if (node !== void 0) {
      this.blame(node, error);
    }
  }
  /** Notes what an error tells about a node; reports whether another node should be asked. */
  blame(node, error) {
    const now = this.settings.clock.now();
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM)) {
      const { status, retryAfter } = error.context;
      if (status !== 429 && status !== 408 && status < 500) {
        return false;
      }
      node.restsUntil = now + Math.min(retryAfter > 0 ? retryAfter * 1e3 : restAfterFailure, longestRest);
    } else if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_LIED) || isParadoxError(error, PARADOX_ERROR__CLIENT__WRONG_NETWORK)) {
      node.banned = error;
    } else if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) || isUnreadable(error)) {
      return true;
    } else if (isParadoxError(error) && !isParadoxError(error, PARADOX_ERROR__CLIENT__MALFORMED_ANSWER)) {
      return false;
    } else {
      node.restsUntil = now + restAfterFailure;
    }
    this.settings.onNotice({ node: node.address, error: error instanceof Error ? error : new Error(String(error)) });
    return true;
  }
  async askNode(node, question, read) {
    await this.check(node, question.signal);
    return read(await node.lists.ask(question));
  }
  /** Opens an event stream of the first node that has room for one. A node without room answers everything else, so it gets no rest. */
  async open(path2, signal) {
    const attempts = [];
    const errors = [];
    for (const node of this.usable()) {
      try {
        return { node: node.address, reader: await this.openNode(node, path2, signal) };
      } catch (error) {
        throwIfAborted2(signal);
        if (!isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM)) {
          this.blame(node, error);
        } else if (error.context.status !== 404) {
          this.settings.onNotice({ node: node.address, error });
        }
        attempts.push({ node: node.address, reason: error instanceof Error ? error.message : String(error) });
        errors.push(error);
      }
    }
    throw this.failure(attempts, errors);
  }
  /** Opens a stream. The node has as long for its first bytes as for any answer. */
  async openNode(node, path2, signal) {
    await this.check(node, signal);
    if (!this.canStream) {
      throw problem(node.address, { status: 404, retryAfter: null }, { detail: "this fetch has no streams" });
    }
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error(`${node.address} did not answer within ${this.settings.answerTimeout} ms`)), this.settings.answerTimeout);
    try {
      const { reader, ...opened } = await this.openStream(this.urlOf(node.address) + this.known.omitting(path2), anySignal(signal, late.signal)).catch((error) => Promise.reject(this.withoutUrl(node.address, error)));
      if (opened.status === 200 && reader !== void 0) {
        return reader;
      }
      await reader?.cancel();
      throw problem(node.address, opened, void 0);
    } finally {
      clearTimeout(timer);
    }
  }
  async openStream(url, signal) {
    if (this.isNative()) {
      return openNatively(url, signal);
    }
    const response = await fetchFresh(this.settings, url, { headers: { accept: "text/event-stream" }, signal });
    return { status: response.status, retryAfter: response.headers.get("retry-after"), reader: streamOf(response)?.getReader() };
  }
  /** Reports whether `node:http` can stand in for `fetch`. A program can change that at any time. */
  isNative() {
    return !this.settings.hasFetch && hasPlainFetch();
  }
  /** Checks once that a node is of the network. A check that could not be made is made again. */
  async check(node, signal) {
    if (node.checked === void 0) {
      node.checked = this.askNetwork(node);
      node.checked.catch(() => {
        node.checked = void 0;
      });
    }
    await abortable(node.checked, signal);
  }
  urlOf(address2) {
    return this.settings.urls.get(address2);
  }
  /** Returns the error of a request without the path of the node's URL. Its cause and its other members can have that too. */
  withoutUrl(address2, error) {
    const url = this.urlOf(address2);
    if (url === address2 || isParadoxError(error)) {
      return error;
    }
    const { name = "Error", message = String(error) } = Object(error);
    return Object.assign(new Error(this.withoutPath(address2, message)), { name });
  }
  /** Returns a text without the path of a node's URL. */
  withoutPath(address2, text3) {
    const url = this.urlOf(address2);
    return url === address2 ? text3 : text3.replaceAll(new URL(url).pathname, "/…");
  }
  async exchange(address2, q, milliseconds2) {
    const exchange = this.settings.exchange ?? (this.isNative() ? exchangeOver(builtIn) : void 0);
    if (exchange !== void 0) {
      return exchange(this.urlOf(address2) + q.path, q, { milliseconds: milliseconds2, bytes: longestAnswer });
    }
    const init = { signal: anySignal(q.signal, timeoutSignal(milliseconds2)) };
    if (q.body !== void 0) {
      init.method = "POST";
      init.body = q.body.slice();
      init.headers = { "content-type": q.contentType ?? "application/cbor" };
    }
    const response = await fetchFresh(this.settings, this.urlOf(address2) + q.path, init);
    if (response.status === 200) {
      this.canStream = streamOf(response) !== void 0;
    }
    const { status, headers } = response;
    return { status, retryAfter: headers.get("retry-after"), isBehind: headers.get(behindHeader) === "true", text: await readText2(address2, q.path, response) };
  }
  async fetchJson(address2, q, wait = this.settings.answerTimeout) {
    const { clock } = this.settings;
    const node = this.nodes.find((n) => n.address === address2);
    const delay = node.pace.take(q.body !== void 0 || q.path === "/api/status");
    if (delay > 0) {
      await clock.sleep(delay, q.signal);
    }
    const lateFrom = clock.now() + wait - timerSlack;
    const response = await this.exchange(address2, { ...q, path: this.known.omitting(q.path) }, wait).catch((error) => {
      if (clock.now() >= lateFrom) {
        node.lateAt = clock.now();
      }
      throw q.signal?.aborted ? error : this.withoutUrl(address2, error);
    });
    if (response.status < 500) {
      node.heardAt = clock.now();
    }
    if (busyStatuses.includes(response.status)) {
      node.lateAt = clock.now();
    }
    let value;
    try {
      value = JSON.parse(response.text);
    } catch {
      value = void 0;
    }
    const good = response.status === 200 || response.status === 202 || (q.accept?.includes(response.status) ?? false);
    const limited = response.status === 429 && value?.results === void 0;
    if (limited && this.crowd.isCrowded) {
      node.pace.refused();
    }
    if (!good || limited) {
      const told = Object.entries(typeof value === "object" && !Array.isArray(value) ? value ?? {} : {}).map(([name, v]) => [name, typeof v === "string" ? this.withoutPath(address2, v) : v]);
      throw problem(address2, response, Object.fromEntries(told));
    }
    if (value === void 0) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node: address2, path: q.path, detail: "it is not JSON" });
    }
    return new Answer(address2, q.path, value, response.isBehind);
  }
};
function slowError(nodes) {
  const attempts = nodes.map((node) => ({ node, reason: "its second opinion is late; repeat the call, or raise answerTimeout" }));
  return new ParadoxError(PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED, { attempts });
}
function retryAfterOf(error) {
  if (isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.reason === "searching") {
    return searchPause;
  }
  const limited = isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.status === 429 && error.context.retryAfter > 0;
  return limited ? Math.max(error.context.retryAfter, 1) * 1e3 : Infinity;
}
function sameNetwork(settings, a) {
  const { network } = settings;
  const age = a.object("max_age");
  const pairs = [
    ["name", network.name, a.text("name")],
    ["hash", network.hash, a.text("hash")],
    ["max_age", `${network.maxAge.default} ${network.maxAge.ask} ${network.maxAge.session}`, `${age.number("default")} ${age.number("ask")} ${age.number("session")}`]
  ];
  for (const [field2, expected, actual] of pairs) {
    if (expected !== actual) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__WRONG_NETWORK, { node: a.node, field: field2, expected, actual });
    }
  }
}

// packages/client/dist/reports.js
var hints = /* @__PURE__ */ new Map([
  ["session_volume", "session_over"],
  ["session_expired", "session_over"],
  ["unknown_session", "session_over"],
  ["expired", "expired"],
  ["nonce_used", "nonce_used"],
  ["equivocation", "equivocation"],
  ["fee_raised", "wrong_fee"],
  ["bad_fee", "wrong_fee"]
]);
var hintOfRefusal = (code) => ({ hint: hints.get(code) ?? "refusal" });
var hintOfState = (state) => ({ hint: { pending: "held", accepted: "settled", settled: "settled", dropped: "dropped" }[state] });
var silences = [
  PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__NODE_PROBLEM,
  PARADOX_ERROR__CLIENT__MALFORMED_ANSWER
];
var isSilence = (error) => isParadoxError(error) && silences.includes(error.code);
var refusalIn = (value) => isParadoxError(value, PARADOX_ERROR__CLIENT__REFUSED) ? value.context : void 0;
function isVerdict(error) {
  if (error instanceof AggregateError) {
    return error.errors.some(isVerdict);
  }
  const isAnswer = refusalIn(error) !== void 0 || isParadoxError(error, PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE);
  return isAnswer || isParadoxError(error) && isVerdict(error.cause);
}
var refusedError = (id, code, detail, node = "", field2 = "") => new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node, id, code, field: field2, detail, closing: false, unanimous: true });
var noReceipt = "no receipt shows what has used the nonce (if that lasts, ask an archive, and forget the reference only if it is not paid)";
function uncertainError({ id, reference }, cause) {
  const refusal2 = refusalIn(cause);
  const reason = refusal2 ? `it answers ${refusal2.code}, and ${noReceipt}` : cause.message;
  const attempts = [{ node: refusal2?.node ?? "", reason }];
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts }, { cause });
}
var foreignDetail = "a node says that another process with this key has signed the same intent, which can settle; pay in addition only if you have made an equal payment elsewhere, and give each process a session key of its own";
var advisesRenewal = (outcome, report) => isParadoxError(outcome, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED) || refusalIn(outcome) !== void 0 && (report === "report_unpaid" || report === "report" && refusalIn(outcome).code === "equivocation");
function outcomeOf(report, record, word, { cancel }) {
  const refusal2 = refusalIn(word);
  const node = word instanceof Error ? refusal2?.node : word.node;
  const advice = record.named ? "call again with renew: 'unpaid'" : "call again";
  switch (report) {
    case "report_foreign":
      return refusedError(record.id, "equivocation", foreignDetail, node);
    case "report_pending":
      return word instanceof Error ? word : { ...word, state: "pending" };
    case "report_uncertain":
      return refusal2 !== void 0 || isSilence(word) ? uncertainError(record, word) : word;
    case "report_unpaid": {
      const when = record.wish.startsWith("ask ") ? " after it has expired" : "";
      const detail = `is that of another intent, so this one is not paid; to sign it anew, ${advice}${when}`;
      const isDropped = !(word instanceof Error) && word.state === "dropped";
      return isDropped ? word : refusedError(record.id, refusal2?.code ?? "nonce_used", detail, node, "nonce");
    }
    default: {
      if (refusal2?.code !== "equivocation" || cancel) {
        return word;
      }
      const detail = `${refusal2.detail.split(";")[0]}; ${advice}, and if that intent stays pending, cancel it first`;
      return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal2, detail }, { cause: word.cause });
    }
  }
}

// packages/client/dist/histories.js
var historyWait = 6;
async function searchHistories(reader, searchAt, signal) {
  const enough = new AbortController();
  const ends2 = anySignal(enough.signal, signal);
  let complete = 0;
  const search2 = async (node) => {
    if (await searchAt(node, ends2) || ++complete === 2) {
      enough.abort();
    }
  };
  const doubt2 = await searchInTurns(reader, search2, ends2).catch((error) => error);
  const suffices = enough.signal.aborted;
  enough.abort();
  throwIfAborted2(signal);
  if (doubt2 !== void 0 && !suffices) {
    throw doubt2;
  }
}
async function searchInTurns({ settings, nodes, began }, search2, enough) {
  const endsWithin = (turns, searching) => abortable(searching, timeoutSignal(Math.ceil(turns * settings.answerTimeout))).then(() => true, () => false);
  const since = settings.clock.now();
  const [preferred, ...others] = nodes.alive(began);
  const searches = /* @__PURE__ */ new Map();
  for (const node of [preferred, ...others]) {
    if (!enough.aborted) {
      searches.set(node, search2(node).catch((error) => error));
      await endsWithin(1, searches.get(node));
    }
  }
  let doubt2;
  let witness;
  for (const [node, searching] of searches) {
    witness = node;
    doubt2 = await searching;
    if (!isSilence(doubt2) && nodes.order().includes(node)) {
      break;
    }
  }
  return doubt2 ?? (await endsWithin(historyWait, Promise.all(searches.values())) ? nodes.slowBeside(witness, since, enough) : slowError(others));
}

// packages/client/dist/earlier.js
var maxRows = 1e3;
var maxPages = 1e4;
var causes2 = {
  paid: (id) => `has made the payment ${id}`,
  open: (id) => `has signed the unsettled payment ${id}`,
  deleted: () => "may have paid in heights that the node has deleted",
  too_many: () => `may have paid before the wallet's last ${maxRows} payments`
};
var EarlierPayments = class {
  settings;
  nodes;
  marks;
  wallet;
  signer;
  network;
  constructor(settings, nodes, marks2, wallet2, signer) {
    this.settings = settings;
    this.nodes = nodes;
    this.marks = marks2;
    this.wallet = wallet2;
    this.signer = signer;
    this.network = shortHash(settings.network.hash);
  }
  /** Marks the key, unless it may have made a payment that the outbox lacks. Then it throws, and stores nothing. */
  async check(signal) {
    const { settings, nodes, marks: marks2, wallet: wallet2, signer } = this;
    let proven2;
    const searchAt = async (node, ends2) => {
      const found = await this.search(node ?? "", ends2);
      if (found === void 0) {
        return false;
      }
      if (found.id === void 0 || !await this.isSignedByKey(found.id, ends2)) {
        throw this.errorOf(found);
      }
      proven2 ??= this.errorOf(found);
      return true;
    };
    const failure = await searchHistories({ settings, nodes, began: settings.clock.now() }, searchAt, signal).then(() => proven2, (error) => error);
    if (failure === void 0) {
      await marks2.mark(wallet2, signer);
    } else if (signal?.aborted || !await marks2.knows(wallet2, signer)) {
      throw failure;
    }
  }
  /** Reads the wallet's outgoing payments at one node, the newest first. */
  async search(only, signal) {
    const { nodes, wallet: wallet2 } = this;
    const height = await nodes.ask({ path: "/api/status", only, signal }, (a) => a.number("height"));
    const { after } = this.marks;
    const accepted = after?.network === this.network ? after.height : 0;
    if (accepted > height) {
      throw wrong2("after", `its height ${accepted} is above the node's last one, ${height}; pass the text that error 2017 has named`);
    }
    const query = new URLSearchParams({ kind: "pay", direction: "out" });
    let behind;
    let firstKept = 0;
    let rows = 0;
    let hasEnded = false;
    for await (const page of historyPages(nodes, wallet2, query, signal, { only, most: maxPages })) {
      behind ??= page.isBehind ? behindError(page.node) : void 0;
      firstKept = Math.max(firstKept, page.has("first") ? page.number("first") : 0);
      const settled = page.objects("history");
      const isAccepted = (row) => heightOf(row) <= accepted;
      const counted2 = [...page.objects("unsettled"), ...settled].filter((row) => !isAccepted(row) && row.raw("leg") !== "share");
      for (const row of counted2.slice(0, maxRows - rows)) {
        if (await this.isMissing(row)) {
          const last = row.raw("state") === "settled" && row.has("height") ? Math.max(height, heightOf(row)) : height;
          return { reason: heightOf(row) > last ? "open" : "paid", id: row.id("id"), height: last };
        }
      }
      rows += counted2.length;
      hasEnded = page.textOr("next", "") === "" || settled.some(isAccepted);
      if (hasEnded || rows > maxRows) {
        break;
      }
    }
    if (behind !== void 0) {
      throw behind;
    }
    if (!hasEnded || rows > maxRows) {
      return { reason: "too_many", height };
    }
    return firstKept > accepted + 1 ? { reason: "deleted", height } : void 0;
  }
  /** Reports whether a row is a payment of the key that the outbox lacks. */
  async isMissing(row) {
    const { store, shared } = this.settings;
    if (row.textOr("signer", this.wallet) !== this.signer || row.raw("state") === "dropped") {
      return false;
    }
    const id = row.id("id");
    const isStored2 = await shared?.hasSigned(id) ?? (await store.active([id])).flatMap(attemptsOf).some((attempt) => attempt.id === id);
    return !isStored2;
  }
  async isSignedByKey(id, signal) {
    const { intent } = await fetchStatus(this.settings, this.nodes, id, signal).catch(() => ({ intent: void 0 }));
    return intent?.kind === "pay" && intent.from === this.wallet && signingKey(intent) === this.signer;
  }
  errorOf({ reason, id, height }) {
    const after = reason === "open" ? void 0 : `${height}@${this.network}`;
    const remedy = after === void 0 ? "repeat this call once that payment has settled or is cancelled" : `compare your open jobs with the wallet's history, and then give this store the option after: '${after}'`;
    const { wallet: wallet2, signer, marks: { place: outbox } } = this;
    const context = { wallet: wallet2, signer, outbox, reason, ...id && { id }, ...after && { after }, detail: causes2[reason](id), remedy };
    return new ParadoxError(PARADOX_ERROR__CLIENT__EARLIER_PAYMENTS, context);
  }
};
var heightOf = (row) => row.has("height") && row.raw("state") !== "pending" ? row.number("height") : Infinity;

// packages/client/dist/holds.js
var maxHolds = 16n;
var maxHoldTime = 3600n;
var isHold = (record) => record.wish === "hold";
var isEndedHold = (record, intent, now) => isHold(record) && now >= intent.created + maxHoldTime;
async function keepNonceOf({ network, store, shared }, record) {
  const attempt = attemptsOf(record).at(-1);
  if (shared !== void 0 || attempt === void 0) {
    return;
  }
  const intent = parseIntentText(network, attempt.text);
  const slot = (intent.nonce + BigInt(signingKey(intent).charCodeAt(1))) % maxHolds;
  const { earlier, omitted } = record;
  const past = intent.kind === "session" && { ...earlier && { earlier }, ...omitted && { omitted } };
  const hold = { reference: `paradox hold ${slot}`, wish: "hold", named: false, known: true, ...attempt, ...past };
  try {
    const isHeld2 = intent.kind === "cancel" && (await store.active([nonceTagOf(intent)])).some((other) => other.named && nonceTagOf(parseIntentText(network, other.text)) === nonceTagOf(intent));
    await (isHeld2 || store.set(hold));
  } catch {
  }
}

// packages/client/dist/unnamed.js
function isEqual2(network, record, plan) {
  const old = parseIntentText(network, record.text);
  if (!canDouble(old) || old.kind !== plan.kind || old.from !== plan.from) {
    return false;
  }
  const draft = plan.build(old.nonce, old.created, signingKey(old));
  return isSameWish(network, { ...draft, expires: old.expires }, old);
}
function refuseEqual(network, unfinished, plan) {
  if (unfinished.some(({ reference }) => reference === plan.reference)) {
    return;
  }
  const equal2 = unfinished.find((record) => isEqual2(network, record, plan));
  if (equal2 !== void 0) {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__UNFINISHED, { reference: equal2.reference, id: equal2.id });
  }
}

// packages/client/dist/nonces.js
var nonceWindow = 1024n;
var margin = 60n;
var maxLead = 768n;
var maxChecked = 8;
var shortWindow = 32;
var pathOf = (from, signer) => `/api/user/nonce?wallet=${from}${signer === from ? "" : `&signer=${signer}`}`;
function readNonces(a, from) {
  const [floor, next, above] = [a.amount("floor"), a.amount("next"), a.textOr("taken", "")];
  const fits2 = next === 0n || next > floor && next <= floor + nonceWindow;
  if (a.key("wallet") !== from || !fits2 || !/^[01]{0,1024}$/.test(above)) {
    throw a.wrong(`next ${next} does not fit floor ${floor}, or it is of another wallet`);
  }
  return { floor, next, taken: new Set([...above].flatMap((c, k) => c === "1" ? [next + BigInt(k)] : [])) };
}
function askNonces(nodes, from, signer, signal, first = "", only = "") {
  return nodes.ask({ path: pathOf(from, signer), first, only, signal }, (a) => readNonces(a, from));
}
var isFree = ({ floor, next, taken }, nonce) => next !== 0n && nonce >= next && nonce <= floor + nonceWindow && !taken.has(nonce);
var isUnused = ({ floor, next, taken }) => floor === 0n && next === 1n && taken.size === 0;
var latestIn = ({ floor, next, taken }) => [next === 0n ? floor + nonceWindow : next - 1n, ...taken].filter((nonce) => nonce > 0n);
function freeIn(views, votes, most = Infinity) {
  for (const { floor, next } of [...views].sort((a, b) => Number(a.floor - b.floor))) {
    const free = [];
    for (let nonce = next; next !== 0n && nonce <= floor + nonceWindow && free.length < most; nonce++) {
      if (views.reduce((sum, view) => sum + Number(isFree(view, nonce)), 0) >= votes) {
        free.push(nonce);
      }
    }
    if (free.length > 0) {
      return { floor, free };
    }
  }
  return void 0;
}
function freeWithoutOne(views) {
  return views.flatMap((left) => freeIn(views.filter((view) => view !== left), views.length - 1) ?? []).sort((a, b) => b.free.length - a.free.length)[0];
}
async function agreedNonces(nodes, from, signer, signal, doubted, most, isBrief = signal !== void 0) {
  const question = { path: pathOf(from, signer), signal };
  const read = (a) => ({ ...readNonces(a, from), node: a.node });
  const [first, other] = await Promise.all([nodes.ask(question, read), nodes.secondOpinion(question, read, isBrief)]);
  const second = other?.node === first.node ? await nodes.secondOpinion({ ...question, first: first.node }, read, isBrief) : other;
  let agreed2 = second === void 0 ? freeIn([first], 1, most) : freeIn([first, second], 2, most);
  if (doubted || agreed2 === void 0 && second !== void 0) {
    const views = (await nodes.askAll(question, read)).map(({ answer }) => answer);
    agreed2 = doubted && views.length >= outvoting ? freeWithoutOne(views) : agreed2;
    for (let votes = views.length; agreed2 === void 0 && 2 * votes >= views.length; votes--) {
      agreed2 = freeIn(views, votes);
    }
  }
  const latest = [...new Set([first, second ?? first].flatMap(latestIn))];
  return { floor: first.floor, free: [], ...agreed2, second, latest, isUnused: isUnused(first) && isUnused(second ?? first) };
}
var Nonces = class {
  settings;
  nodes;
  time;
  active;
  lock = new Lock();
  windows = /* @__PURE__ */ new Map();
  // The intents that this client has sent, by their nonces: a node that is behind would offer them again.
  sent = /* @__PURE__ */ new Map();
  // By key and nonce, when the refused reference expires that was last seen to hold it. A lone call does not read those again.
  refused = /* @__PURE__ */ new Map();
  gathering;
  calls = 0;
  /** `active` has the references that a call is working on. */
  constructor(settings, nodes, time, active = /* @__PURE__ */ new Set()) {
    this.settings = settings;
    this.nodes = nodes;
    this.time = time;
    this.active = active;
    this.gathering = new Gathering(settings, nodes.crowd);
  }
  /** Calls `keep` with the lowest free nonce. `keep` must store or note the draft that holds it. */
  async take(from, signer, keep, signal, plan) {
    const name = `${from} ${signer}`;
    const call = ++this.calls;
    this.nodes.turnTo(from);
    const isPlain2 = plan?.kind === "pay" && plan.check === void 0;
    const gathered = isPlain2 ? this.gathering.join(signal) : void 0;
    if (gathered !== void 0) {
      await gathered;
    }
    const { held } = await this.lock.run(signal === void 0 ? name : `${name} brief`, async () => {
      let window = this.windows.get(name);
      if (window === void 0 || window.calls < call || window.isShort || window.isHasty && signal === void 0) {
        const isLone = call === this.calls && plan?.kind === "pay" && this.settings.shared === void 0;
        window = await this.read(from, signer, signal, false, isLone ? shortWindow : Infinity);
        this.windows.set(name, window);
      }
      if (plan !== void 0) {
        refuseEqual(this.settings.network, window.unfinished, plan);
      }
      await (window.isHasty && window.isUnused ? this.admitKey(from, signer, plan, signal) : this.markKey(from, signer, window, plan, signal));
      let nonce = await this.reserve(name, window, plan);
      if (nonce === void 0 && window.isShort) {
        window = await this.read(from, signer, signal);
        this.windows.set(name, window);
        nonce = await this.reserve(name, window, plan);
      }
      if (nonce === void 0 && !window.doubted && this.nodes.order().length > outvoting) {
        window = await this.read(from, signer, signal, true);
        this.windows.set(name, window);
        nonce = await this.reserve(name, window, plan);
      }
      if (nonce === void 0) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL, { wallet: from, signer });
      }
      const held2 = this.hold(name, window, nonce, keep);
      const ended = held2.catch(() => void 0);
      await (isPlain2 && this.settings.store.isBuiltIn ? void 0 : ended);
      return { held: held2 };
    }, signal);
    return held;
  }
  /** Does for an intent that brings its own nonce what `take` does before a key's first signature. */
  async admit(plan, signal) {
    if (plan.kind !== "cancel") {
      await this.admitKey(plan.from, plan.signer.address, plan, signal);
    }
  }
  /** Reads the nonces of an unmarked key for `markKey`. It waits for a second node even if the call has a time limit. */
  async admitKey(from, signer, plan, signal) {
    if (await this.settings.marks?.knows(from, signer) === false) {
      const { isUnused: isUnused2 } = await agreedNonces(this.nodes, from, signer, signal, false, 1, false);
      await this.markKey(from, signer, { isUnused: isUnused2, knowsKey: false }, plan, signal);
    }
  }
  /** Marks a key that has used no nonce. Any other is marked by its first payment, which throws if it has paid without the outbox. */
  async markKey(from, signer, window, plan, signal) {
    const { marks: marks2 } = this.settings;
    const isPayment = plan?.kind === "pay" && !plan.isRefund;
    if (marks2 === void 0 || window.knowsKey || !(window.isUnused || isPayment)) {
      return;
    }
    await (window.isUnused ? marks2.mark(from, signer) : new EarlierPayments(this.settings, this.nodes, marks2, from, signer).check(signal));
    window.knowsKey = true;
  }
  /** Chooses a nonce, and keeps the store's other clients from it. One that another process has just chosen comes last. */
  async reserve(name, window, plan) {
    const { turns } = this.settings;
    let contested;
    for (let nonce = this.choose(name, window, plan); nonce !== void 0; nonce = this.choose(name, window, plan)) {
      turns.use(`${name} ${nonce}`, Infinity);
      if (await turns.guard.claim(`nonce ${name} ${nonce}`)) {
        return nonce;
      }
      turns.use(`${name} ${nonce}`);
      contested ??= nonce;
    }
    return window.isShort ? void 0 : contested;
  }
  /** Calls `keep` with a reserved nonce, and ends the reservation. */
  async hold(name, window, nonce, keep) {
    const { turns } = this.settings;
    const slot = `${name} ${nonce}`;
    window.free.splice(window.free.indexOf(nonce), 1);
    try {
      await (window.shared?.vacate(nonce) ?? this.markYielded(window.claims.get(nonce) ?? []));
      const kept = await keep(nonce);
      turns.use(slot);
      return kept;
    } catch (error) {
      turns.use(slot, window.uses);
      window.free.splice(window.free.filter((other) => other < nonce).length, 0, nonce);
      if (isOvertaken(error)) {
        this.windows.set(name, { ...window, calls: 0 });
      }
      throw error;
    }
  }
  /** Reserves the bytes of a payment for a wish, unless another has them. One receipt would count for both. */
  claimBytes(draft, reference) {
    const id = intentId(this.settings.network, draft);
    if (draft.kind === "pay" && (this.settings.turns.drafted.get(id) ?? reference) !== reference) {
      return false;
    }
    this.settings.turns.drafted.set(id, reference);
    return true;
  }
  /** Reports whether a key has a free nonce. */
  async hasFree(from, signer, signal) {
    return this.choose(`${from} ${signer}`, await this.read(from, signer, signal)) !== void 0;
  }
  /** Returns a wallet's free nonces below one, or nothing if an unexpired intent may still use any of them. */
  async unusedBelow(wallet2, limit, signal) {
    const { free, claims, uses } = await this.read(wallet2, wallet2, signal);
    const isHeld2 = (nonce) => this.isInUse(`${wallet2} ${wallet2}`, nonce, uses) || (claims.get(nonce) ?? []).some(({ hold, record }) => hold !== "spare" && !isHold(record) || this.active.has(record.reference));
    const unused = free.filter((nonce) => nonce < limit);
    return unused.some(isHeld2) ? void 0 : unused;
  }
  /** Runs a task during which no call takes one of a wallet's nonces below a limit. */
  withhold(wallet2, task, limit = 1n << 64n) {
    const { withheld } = this.settings.turns;
    const entry = { name: `${wallet2} ${wallet2}`, limit };
    withheld.add(entry);
    return task().finally(() => withheld.delete(entry));
  }
  /** Returns the floor of a key's nonces when it last took one. */
  floorOf(from, signer) {
    return this.windows.get(`${from} ${signer}`)?.floor;
  }
  /** Returns the latest nonces that a key had used when it last took one. */
  latestOf(from, signer) {
    return this.windows.get(`${from} ${signer}`)?.latest ?? [];
  }
  /** Asks the nodes for the latest nonces that a key has used. */
  async fetchLatest(from, signer, signal) {
    return (await agreedNonces(this.nodes, from, signer, signal, false, 1)).latest;
  }
  /** Returns the lowest nonce that no stored wish needs, or else the lowest that one can yield. */
  choose(name, { floor, free, claims, shared, uses, isShort }, plan) {
    if (shared !== void 0) {
      return shared.choose(free.filter((nonce) => !this.settings.turns.isUsedSince(`${name} ${nonce}`, uses)));
    }
    const withheld = [...this.settings.turns.withheld].filter((w) => w.name === name);
    const lowest = (yields) => free.find((nonce) => withheld.every(({ limit }) => nonce >= limit) && !this.isInUse(name, nonce, uses) && (claims.get(nonce) ?? []).every(yields));
    const isOwn = ({ record }) => record.reference === plan?.reference && record.sig === void 0;
    const canYield = (claim) => claim.hold !== "offer" && (isOwn(claim) || !this.active.has(claim.record.reference));
    const unclaimed = plan?.kind === "ask" ? lowest(() => false) : void 0;
    if (unclaimed !== void 0 && unclaimed <= floor + nonceWindow / 2n) {
      return unclaimed;
    }
    const spare = lowest((claim) => canYield(claim) && claim.hold === "spare");
    if (spare === void 0 && isShort) {
      return void 0;
    }
    const claimed = lowest((claim) => canYield(claim) && claim.hold !== "used") ?? lowest(canYield);
    return spare === void 0 || spare > claimed + maxLead ? claimed : spare;
  }
  /** Reports whether this client has sent an intent with a nonce, or any client of the store has used it since a window was read. */
  isInUse(name, nonce, uses) {
    return this.sent.get(name)?.has(nonce) === true || this.settings.turns.isUsedSince(`${name} ${nonce}`, uses);
  }
  /** Lets the repeat of a wish sign anew, once a receipt shows that the wish to which it yields has used its nonce. */
  async markYielded(claims) {
    for (const claim of claims.filter(({ hold, record }) => (hold === "live" || hold === "used") && !record.yielded)) {
      const record = await this.settings.store.get(claim.record.reference);
      if (record !== void 0 && !this.active.has(record.reference)) {
        await this.settings.store.set({ ...record, yielded: true });
      }
    }
  }
  /** Asks about the sent intents that a second node lacks, which passes them on. Their callers may never wait for them. */
  checkArrival(sent, second) {
    const { settings, nodes } = this;
    const lacking = [...sent].filter(({ nonce }) => isFree(second, nonce)).slice(0, maxChecked);
    for (const id of lacking.map((intent) => intentId(settings.network, intent))) {
      if (nodes.isOverdue(id)) {
        fetchStatus(settings, nodes, id).catch(() => void 0);
      }
    }
  }
  /** Notes that a node has an intent. The store's other clients learn it from here, unless a record stays. */
  note(intent, isStored2 = false) {
    const name = `${intent.from} ${signingKey(intent)}`;
    if (!isStored2) {
      this.settings.turns.unstored.set(`${name} ${intent.nonce}`, intent);
    }
    this.settings.turns.use(`${name} ${intent.nonce}`);
    this.sent.set(name, (this.sent.get(name) ?? /* @__PURE__ */ new Map()).set(intent.nonce, intent));
  }
  /** Frees the nonce of a noted intent that has never left, or that is dropped. */
  forget(intent) {
    const sent = this.sent.get(`${intent.from} ${signingKey(intent)}`);
    const held = sent?.get(intent.nonce);
    if (held !== void 0 && intentId(this.settings.network, held) === intentId(this.settings.network, intent)) {
      sent?.delete(intent.nonce);
      this.settings.turns.unstored.delete(`${intent.from} ${signingKey(intent)} ${intent.nonce}`);
    }
  }
  async read(from, signer, signal, doubted = false, most = Infinity) {
    const { network, store, shared, marks: marks2, turns: { uses } } = this.settings;
    const { calls } = this;
    const past = await this.time.now(signal) - margin;
    const refused2 = this.refused.get(`${from} ${signer}`) ?? /* @__PURE__ */ new Map();
    const { floor, free: offered, second, isUnused: isUnused2, latest } = await agreedNonces(this.nodes, from, signer, signal, doubted, most + refused2.size);
    refused2.forEach((expires, nonce) => (nonce <= floor || expires < past) && refused2.delete(nonce));
    const free = most === Infinity ? offered : shortlist(offered, refused2, most);
    const isShort = free.length === most || free.length < offered.length;
    const isHasty = signal !== void 0 && second === void 0 && this.nodes.order().length > 1;
    const sent = this.sent.get(`${from} ${signer}`);
    sent?.forEach(({ expires }, nonce) => (nonce <= floor || expires < past) && sent.delete(nonce));
    if (sent !== void 0 && second !== void 0) {
      this.checkArrival(sent.values(), second);
    }
    const claims = /* @__PURE__ */ new Map();
    if (shared !== void 0) {
      const held = await shared.window(from, signer, free, past + margin);
      return { calls, uses, doubted, isHasty, isShort, isUnused: isUnused2, latest, knowsKey: held.knowsKey, floor, free, claims, unfinished: [], shared: held };
    }
    const keyTag = nonceTag(from, signer, "");
    const records = await store.active(free.map((nonce) => keyTag + nonce));
    free.forEach((nonce) => refused2.delete(nonce));
    for (const record of records) {
      const intent = parseIntentText(network, record.text);
      if (isEndedHold(record, intent, past) || record.wish === "upkeep" && record.offer?.move === void 0 && intent.expires < past) {
        await store.delete(record.reference);
      } else if (isTransient(record) && hasLapsed(record, intent, past) && !this.active.has(record.reference)) {
        await store.delete(record.reference);
      } else if (intent.from === from && signingKey(intent) === signer && needsNonce(record)) {
        const nonce = record.offer?.move?.text === record.text ? intent.nonce + nonceWindow : intent.nonce;
        const hold = intent.expires < past ? "spare" : holdOf(record, intent);
        claims.set(nonce, [...claims.get(nonce) ?? [], { record, hold }]);
        if (hold === "live" && record.named && record.refused) {
          this.refused.set(`${from} ${signer}`, refused2.set(nonce, intent.expires));
        }
        if (intent.created >= past) {
          this.settings.turns.drafted.set(record.id, record.reference);
        }
      }
    }
    const isSentElsewhere = (nonce) => !sent?.has(nonce) && (this.settings.turns.unstored.get(`${from} ${signer} ${nonce}`)?.expires ?? 0n) >= past;
    const unfinished = records.filter(isUnfinished);
    const left = this.settings.turns.unstored.size > 0 ? free.filter((nonce) => !isSentElsewhere(nonce)) : free;
    const knowsKey = await marks2?.knows(from, signer) ?? true;
    return { calls, uses, doubted, isHasty, isShort, isUnused: isUnused2, latest, knowsKey, floor, free: left, claims, unfinished };
  }
};
function shortlist(free, refused2, most) {
  const first = free.find((nonce) => refused2.has(nonce));
  return free.filter((nonce) => nonce === first || !refused2.has(nonce)).slice(0, most);
}
var needsNonce = ({ link, asks, offer }) => offer?.move !== void 0 || (link ?? asks ?? offer?.ended) === void 0;
function holdOf(record, intent) {
  if (record.known && !isHold(record) && (record.sig === void 0 || intent.kind === "ask")) {
    return "offer";
  }
  if (record.receipt) {
    return "used";
  }
  return record.failed && !record.named && !isFailedOpening(record) ? "spare" : "live";
}

// packages/client/dist/refusals.js
var entryRent = { usual: 751680n, most: 1976640n };
var amendAdvice = "Its members can adopt them with `paradox network amend --network-version 5`, and a testnet with `paradox testnet amend --network-version 5`";
var sol = (lamports) => `${formatDecimal(lamports, 9)} SOL`;
function describeMissingEntry(error) {
  if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) || error.context.code !== "no_entry") {
    return void 0;
  }
  if (error.context.field === "shares") {
    const cause = error.context.closing ? "is closing its entry" : "has no entry";
    return `A wallet that receives a share cannot be paid in this token: it ${cause} for it in the vault. Ask whoever set the shares to open an entry for that wallet: paradox wallet open.`;
  }
  if (error.context.closing) {
    return error.context.field === "to" ? "The payee cannot be paid in this token now: it is closing its entry for it in the vault. Ask the payee to keep the entry, or to open another one once this one is closed." : "The wallet cannot pay in this token now: it is closing its entry for it in the vault. Keep the entry, or deposit again once it is closed.";
  }
  const rent = `It costs ${sol(entryRent.usual)} of rent, at most ${sol(entryRent.most)}.`;
  return error.context.field === "to" ? `The payee cannot be paid in this token yet: it has no entry for it in the vault. Ask the payee to deposit: the first deposit opens the entry. Or open it for the payee: paradox wallet open. ${rent} What is paid stays in the vault, so an exchange does not get it.` : `The wallet cannot pay in this token yet: it has no entry for it in the vault. Deposit first, which opens the entry. ${rent}`;
}

// packages/client/dist/clusters.js
var chains = {
  "5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d": "solana:mainnet",
  EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG: "solana:devnet",
  "4uhcVJyU9pJkvQyS88uRDiswHXSCkY3zQawwpjk2NsNY": "solana:testnet"
};
var chainOf = ({ file }) => chains[file.cluster] ?? "solana:localnet";
function markIfMainnetOnly(walletName, signTransaction2) {
  return walletName.startsWith("MetaMask") ? Object.assign(signTransaction2, { mainnetOnly: true }) : signTransaction2;
}
var isMainnetOnly = ({ signTransaction: signTransaction2 }) => "mainnetOnly" in Object(signTransaction2);
function sendsItself(signer, network) {
  const mustSwitch = isMainnetOnly(signer) && ["solana:devnet", "solana:testnet"].includes(chainOf(network));
  return signer.signAndSendTransaction !== void 0 && (signer.signTransaction === void 0 || mustSwitch);
}
function refusesCluster(signer, network) {
  return isMainnetOnly(signer) && chainOf(network) === "solana:localnet";
}

// packages/client/dist/decimals.js
async function checkDecimals(file, nodes, mint, signal) {
  const added = file.amendments?.find((a) => a.mint?.mint === mint)?.mint;
  if (added === void 0) {
    return;
  }
  const read = (a) => a.objects("mints").filter((m) => m.text("mint") === mint).map((m) => m.number("decimals"));
  const told = (await nodes.askAll({ path: "/api/network", signal }, read)).flatMap(({ answer }) => answer);
  if (told.length === 0 || told.some((decimals) => decimals !== added.decimals)) {
    const cause = `the nodes do not confirm the mint ${mint} with the file's ${added.decimals} decimals`;
    const detail = `${cause}; get the file again with \`paradox network update\``;
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "network", detail });
  }
}

// packages/client/dist/lastentry.js
async function refuseStranding({ clock }, nodes, { wallet: wallet2, mint }, signal) {
  const lives = (s) => s.number("expires") * 1e3 > clock.now() && s.raw("revoke") !== "confirmed";
  const stays = (m) => m.text("mint") !== mint && m.has("entry") && m.object("entry").raw("closing") !== true;
  const strandedKeys = async () => {
    const { node, keys: keys2 } = await nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, signal }, (a) => ({
      node: a.node,
      keys: [...a.objects("standing_sessions"), ...a.objects("pending_standing_sessions")].filter(lives).map((s) => s.key("key"))
    }));
    const isStranded = keys2.length > 0 && await nodes.ask({ path: "/api/status", only: node, signal }, (a) => a.raw("synced") === true) && !await nodes.ask({ path: `/api/vault/wallets/${wallet2}`, signal }, (a) => a.objects("mints").some(stays));
    return isStranded ? [...new Set(keys2)] : [];
  };
  const keys = await strandedKeys().catch(() => []);
  throwIfAborted2(signal);
  if (keys.length > 0) {
    const cause = "this is the last entry, and without it the wallet could not revoke its standing sessions";
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "entry", detail: `${cause}. First revoke ${keys.join(" and ")}` });
  }
}

// packages/client/dist/relay.js
var patience = 9e4;
var resendEvery = 2e3;
var witnesses = 2;
var unseen = { state: "unseen", detail: "", expired: false };
var readProgress2 = (a) => ({ node: a.node, state: a.text("state"), detail: a.textOr("detail", ""), expired: a.raw("expired") === true });
var hasLanded = ({ state }) => state === "confirmed" || state === "finalized";
var readSignature = (a) => a.text("signature");
function causesOf(error) {
  const cause = error instanceof Error ? error.cause : void 0;
  return cause instanceof AggregateError ? cause.errors : [error];
}
function refusedForGood(error) {
  return isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.status < 500 && ![408, 429].includes(error.context.status);
}
function turnedAway(error) {
  return causesOf(error).every((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && e.context.code !== "" && e.context.status !== 500);
}
var Relay = class {
  settings;
  nodes;
  transaction;
  builder;
  signal;
  /** Whether the transaction may have gone out. From then on, only the chain can say that it failed. */
  out = false;
  /** Whether a node has last called the transaction expired. That is enough to offer a higher fee, but not to sign again. */
  overdue = false;
  signature;
  began;
  refusal;
  // Whether the last poll has found one node that shows a success, and no other that answers.
  wasAlone = false;
  /**
   * `builder` is the node that drafted the transaction. It is asked first, because only it knows when the draft expires.
   * Of a transaction that its wallet has sent, only the signature is given.
   */
  constructor(settings, nodes, transaction, builder, signal) {
    this.settings = settings;
    this.nodes = nodes;
    this.transaction = transaction;
    this.builder = builder;
    this.signal = signal;
    this.began = settings.clock.now();
    if (typeof transaction === "string") {
      this.signature = transaction;
      this.out = true;
      return;
    }
    const at = transaction[0] === 2 && transaction.subarray(1, 65).every((b) => b === 0) ? 65 : 1;
    this.signature = signatureFromBytes(transaction.slice(at, at + 64));
  }
  /** Gives the signature once the chain has confirmed the transaction. */
  async confirm() {
    const { clock, pollInterval } = this.settings;
    let sendAt = 0;
    for (const end = clock.now() + patience; clock.now() < end; await clock.sleep(pollInterval, this.signal)) {
      let refused2 = false;
      if (typeof this.transaction !== "string" && clock.now() >= sendAt) {
        refused2 = await this.send(this.transaction);
        sendAt = clock.now() + resendEvery;
      }
      const { state, detail, expired } = await this.progress();
      const { signature } = this;
      if (state === "confirmed" || state === "finalized") {
        return signature;
      }
      if (state === "failed") {
        throw expired ? new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, { signature }) : new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_FAILED, { signature, detail });
      }
      this.out ||= state !== "unseen";
      if (refused2 && !this.out) {
        break;
      }
    }
    throw this.out ? new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, { signature: this.signature }) : this.refusal;
  }
  /** Sends the transaction, and reports whether it was refused for good. */
  async send(transaction) {
    const body = new TextEncoder().encode(JSON.stringify({ transaction: btoa(String.fromCharCode(...transaction)) }));
    const question = { path: "/api/vault/transactions", body, contentType: "application/json", first: this.builder, deniable: true, signal: this.signal };
    try {
      await (this.out ? this.nodes.askAll(question, readSignature) : this.nodes.ask(question, readSignature));
      this.out = true;
      return false;
    } catch (error) {
      throwIfAborted2(this.signal);
      const problem2 = isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) ? error.context : void 0;
      this.out ||= !turnedAway(error) || problem2 !== void 0 && problem2.node !== this.builder;
      this.refusal = error;
      if (!refusedForGood(error)) {
        return false;
      }
      this.out ||= this.settings.nodes.length >= witnesses && !await this.othersRefuse(question);
      return true;
    }
  }
  /**
   * Gives a refused transaction to every node, because the one that refused it may have passed it on. Reports whether
   * two of them refuse it, and none accepts it.
   */
  async othersRefuse(question) {
    try {
      await this.nodes.askAll(question, readSignature);
      return false;
    } catch (error) {
      throwIfAborted2(this.signal);
      return causesOf(error).filter(refusedForGood).length >= witnesses;
    }
  }
  /**
   * Asks how far the transaction has come. People sign again after a failure, so of several nodes two must report it,
   * and none may show the transaction succeeding. A success needs a second node too, unless all are down but a builder that denies it.
   */
  async progress() {
    const question = { path: `/api/vault/transactions/${this.signature}`, first: this.builder, signal: this.signal };
    try {
      const [told, second] = await Promise.all([this.nodes.ask(question, readProgress2), this.nodes.secondOpinion(question, readProgress2)]);
      this.overdue = told.expired;
      const isSeconded = second !== void 0 && second.node !== told.node && hasLanded(second);
      if (told.state !== "failed" && hasLanded(told) === isSeconded || this.settings.nodes.length < witnesses) {
        return told;
      }
      const began = this.settings.clock.now();
      const all = (await this.nodes.askAll(question, readProgress2)).map(({ answer }) => answer);
      const landed = all.filter(hasLanded);
      const failed = all.filter(({ state, expired }) => state === "failed" && expired === told.expired);
      const onlyBuilderDenies = told.state === "failed" && all.length <= witnesses;
      const isAlone = all.length === 1 && landed.length === 1;
      const mayStandAlone = landed.length === 1 && (onlyBuilderDenies || isAlone && this.wasAlone);
      this.wasAlone = isAlone;
      if (landed.length >= witnesses || mayStandAlone && !await this.nodes.slowBeside(landed[0].node, began, this.signal, this.began)) {
        return landed[0];
      }
      const isShown = all.some(({ state }) => state !== "failed" && state !== "unseen");
      this.out ||= isShown;
      return !isShown && failed.length >= witnesses ? failed[0] : unseen;
    } catch {
      throwIfAborted2(this.signal);
      return unseen;
    }
  }
};

// packages/client/dist/sponsored.js
var [sponsorAt, walletAt, messageAt] = [1, 65, 129];
async function cosign(feePayer, signed, wait, signal) {
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(new Error(`it did not answer within ${wait} ms`)), wait);
  try {
    const answer = await abortable(feePayer.signTransaction(Uint8Array.from(signed)), anySignal(signal, late.signal));
    const cosigned = Uint8Array.from(signed);
    cosigned.set(answer.subarray(sponsorAt, walletAt), sponsorAt);
    if (!verifySignature(parseKey(feePayer.address), cosigned.subarray(messageAt), cosigned.subarray(sponsorAt, walletAt))) {
      throw new Error("its signature does not hold over what the wallet signed");
    }
    return cosigned;
  } catch (cause) {
    const detail = cause instanceof Error ? cause.message : String(cause);
    throw new ParadoxError(PARADOX_ERROR__SIGNER__NOT_SPONSORED, { sponsor: feePayer.address, detail }, { cause });
  } finally {
    clearTimeout(timer);
  }
}

// packages/client/dist/vault.js
var defaultMaxPriorityFee = 100000n;
var maxDecimals = 18;
var patience2 = 9e4;
var openingMemory = 6e5;
var openLanes = 4;
var pageFilled = (error) => isParadoxError(error) && "detail" in error.context && error.context.detail.includes("vault error 6010");
var lacksState = (error) => isParadoxError(error, PARADOX_ERROR__CLIENT__NODE_PROBLEM) && error.context.code === "not_ready";
var everything = 2n ** 64n - 1n;
var standing = 2n ** 63n - 1n;
var heldUpPause = 1e3;
var staleWait = 15e3;
var promptly = 2e4;
var briefly = 3e3;
var staleAfter = 140;
var json = "application/json";
var asBytes = (text3) => Uint8Array.from(atob(text3), (c) => c.charCodeAt(0));
var bodyOf = (value) => new TextEncoder().encode(JSON.stringify(value));
async function fetchVaultWallet(network, nodes, key, mint, signal) {
  const isUnlisted = (m) => lacksMint(network, m.key("mint"));
  return nodes.ask({ path: fundsPath(key, mint), signal }, (a) => ({
    lamports: a.amount("lamports"),
    mints: a.objects("mints").filter((m) => !isUnlisted(m)).map(readFunds),
    unlisted: a.objects("mints").filter((m) => isUnlisted(m) && m.has("entry") && m.has("decimals")).map(readUnlisted),
    ...a.raw("of_vault") === true && { ofVault: true },
    ...a.raw("of_multisig") === true && { ofMultisig: true },
    ...a.has("multisig_vault") && isSquadsVault(a.key("multisig_vault"), key) && { multisigVault: a.key("multisig_vault") },
    ...a.has("unfinished") && { unfinished: { time: a.object("unfinished").number("time"), now: a.object("unfinished").number("now") } }
  }));
}
async function fetchVaultItems(nodes, key, signal) {
  return nodes.ask({ path: `/api/vault/wallets/${key}/items`, signal }, (a) => a.objects("items").map((i) => ({ mint: i.key("mint"), item: i.text("item"), name: i.textOr("name", ""), inVault: i.raw("in_vault") === true, withdrawal: readWithdrawal(i) })));
}
function fundsPath(wallet2, mint) {
  return `/api/vault/wallets/${wallet2}${mint === void 0 ? "" : `?mint=${mint}`}`;
}
function readFunds(m) {
  return { mint: m.key("mint"), symbol: m.text("symbol"), tokens: m.amount("tokens"), entry: readEntry(m), withdrawal: readWithdrawal(m) };
}
var readUnlisted = (m) => ({ ...readFunds(m), symbol: m.key("mint"), decimals: Math.min(m.number("decimals"), maxDecimals) });
function readEntry(of) {
  if (!of.has("entry")) {
    return void 0;
  }
  const a = of.object("entry");
  const is = (name) => a.has(name) && a.raw(name) === true;
  return {
    number: a.number("number"),
    holds: a.amount("holds"),
    payer: a.key("payer"),
    rent: a.amount("rent"),
    closing: is("closing"),
    ready: is("ready"),
    ...is("receive_only") && { receiveOnly: true }
  };
}
function readWithdrawal(of) {
  if (!of.has("withdrawal")) {
    return void 0;
  }
  const a = of.object("withdrawal");
  const time = (name) => a.has(name) ? a.number(name) : 0;
  return {
    amount: a.amount("amount"),
    ready: a.raw("ready") === true,
    expected: time("expected"),
    time: time("time"),
    now: a.number("now"),
    ...a.raw("acknowledged") === true && { acknowledged: true }
  };
}
function allowance({ signer, maxPriorityFee = defaultMaxPriorityFee, wrap, feePayer }) {
  if (typeof maxPriorityFee !== "bigint" || maxPriorityFee < 0n || maxPriorityFee > everything) {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "maxPriorityFee", detail: "give lamports as a bigint, such as 100000n" });
  }
  if (feePayer !== void 0 && typeof feePayer.signTransaction !== "function") {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "feePayer", detail: "give an object with address and signTransaction" });
  }
  return { maxPriorityFee, wrap, feePayer: feePayer === void 0 || feePayer.address === signer.address ? void 0 : parseKey(feePayer.address) };
}
var costOf = ({ move, cost, transaction, maxPriorityFee = 0n }) => ({ move, cost, priorityFee: priorityFeeOf(transaction), maxPriorityFee });
var entryOf = ({ owner, wallet: wallet2, mint }) => `${owner ?? wallet2}/${mint}`;
var secondOpening = ({ node }) => new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node, path: "/api/vault/drafts", detail: "the entry is open, but the node drafts another opening" });
function showsRequest(funds, requested) {
  const shown = funds?.withdrawal?.amount;
  return shown !== void 0 && (shown === requested || shown < requested && shown >= (funds?.entry?.holds ?? 0n));
}
var renewing = (made, renew) => ({ ...made, renew, transaction: addRenewal(made.transaction, renew) });
var addsUpIfHeld = ({ move, item, feePayer, renew = standing }) => feePayer !== void 0 && !item && (move === "deposit" || renew < standing);
var Vault = class {
  settings;
  nodes;
  beforeItem;
  /** The number of transactions in a row that went out and expired. A node doubles its price for each. */
  expired = 0;
  lanes = new Lock();
  openings = 0;
  /** The times at which openings have landed whose entries the nodes do not show yet, by owner and mint. */
  unseen = /* @__PURE__ */ new Map();
  constructor(settings, nodes, beforeItem) {
    this.settings = settings;
    this.nodes = nodes;
    this.beforeItem = beforeItem;
  }
  /** Makes a move and gives the transaction's signature once the chain has confirmed it. A first deposit has the wallet sign twice: it opens the entry first. */
  async make(move, wish, signal) {
    const expected = await this.expected(move, wish, signal);
    if (move === "close" || move === "request" && expected.amount === everything) {
      await refuseStranding(this.settings, this.nodes, expected, signal);
    }
    let opened = false;
    const next = async () => {
      const made2 = await this.next(expected, signal);
      if (opened && made2?.move === "open") {
        throw secondOpening(made2);
      }
      return made2;
    };
    const step = async () => {
      let first = await next();
      if (move === "deposit" && expected.item) {
        const drafted = this.settings.clock.now();
        await this.beforeItem(wish.signer, `${"1".repeat(32)}/${expected.mint}`, signal);
        first = this.settings.clock.now() - drafted < briefly ? first : await next();
      }
      return first === void 0 ? [void 0, ""] : this.land(wish, first, next, signal);
    };
    const [made, signature] = await step();
    if (made?.move !== "open") {
      return signature;
    }
    opened = true;
    this.noteOpening(made);
    try {
      await this.untilOpen(wish.signer.address, expected.mint, signal);
      return (await step())[1];
    } catch (error) {
      if (isParadoxError(error)) {
        error.message += `; already landed: transaction ${signature}, which opened the entry`;
      }
      throw error;
    }
  }
  /** Remembers an opening that has landed, and forgets old ones. */
  noteOpening(made) {
    const now = this.settings.clock.now();
    for (const [entry, time] of this.unseen) {
      if (now - time >= openingMemory) {
        this.unseen.delete(entry);
      }
    }
    this.unseen.set(entryOf(made), now);
  }
  /** Returns the next transaction of a move, or nothing for a request that stands already. */
  async next(expected, signal, staleFor = 0) {
    const { move, item } = expected;
    if (move === "deposit" && !item) {
      await checkDecimals(this.settings.file, this.nodes, expected.mint, signal);
    }
    const made = await this.draft(expected, signal);
    if (move === "request" && made.requested === (made.amount ?? 1n)) {
      return void 0;
    }
    if (move === "request" && !item) {
      return this.replacing(made, expected, staleFor, signal);
    }
    return move === "withdraw" && !item && await this.isReceiveOnly(made, signal) ? renewing(made, standing) : made;
  }
  /** Returns the draft that replaces an earlier request. It withdraws what that one protects, unless less is requested now. */
  async replacing(made, expected, staleFor, signal) {
    const { wallet: wallet2, mint, amount = 0n, requested, settled = [] } = made;
    const endless = amount === everything || amount === standing;
    if (!endless && await this.isReceiveOnly(made, signal)) {
      const detail = "the entry is receive-only, so all of it is requested; withdraw it, or cancel that request first";
      throw new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_CONFIG, { field: "amount", detail });
    }
    if (![requested ?? 0n, ...settled].some((earlier) => earlier > 0n && (endless || earlier < amount))) {
      return made;
    }
    for (let waited = 0; ; waited += heldUpPause) {
      const { mints, unlisted } = await fetchVaultWallet(this.settings.network, this.nodes, wallet2, mint, signal);
      const funds = [...mints, ...unlisted].find((m) => m.mint === mint);
      const earlier = funds?.withdrawal;
      if (requested && !showsRequest(funds, requested)) {
        if (staleFor >= staleWait) {
          const answers = [{ node: made.node, answer: `${requested} in its draft, and ${earlier?.amount ?? 0n} in the wallet's funds` }];
          throw new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what: `what ${wallet2} has requested`, answers });
        }
        await this.settings.clock.sleep(heldUpPause, signal);
        return this.next(expected, signal, staleFor + heldUpPause);
      }
      if (!earlier?.amount || !earlier.acknowledged || earlier.amount >= amount) {
        return waited === 0 ? made : this.draft(expected, signal);
      }
      if (earlier.ready || waited >= patience2) {
        const withdrawal = await this.draft({ ...expected, move: "withdraw", amount: void 0 }, signal);
        return renewing(withdrawal, endless ? amount : amount - earlier.amount);
      }
      await this.settings.clock.sleep(heldUpPause, signal);
    }
  }
  /** Reports whether any node knows the entry of a draft as receive-only. One that hid it would end the protection. */
  async isReceiveOnly({ wallet: wallet2, mint, requested, settled = [] }, signal) {
    if (requested === standing || !settled.includes(standing)) {
      return requested === standing;
    }
    const shows = (a) => a.objects("mints").some((m) => m.text("mint") === mint && readEntry(m)?.receiveOnly);
    return (await this.nodes.askAll({ path: fundsPath(wallet2, mint), signal }, shows)).some((t) => t.answer);
  }
  /**
   * Returns the mint of a move. To take out a mint that the file lacks, it uses a node's decimals. False ones can only
   * change how much goes to the wallet's own token account.
   */
  async mintToMove(move, { signer, mint }, signal) {
    const { network } = this.settings;
    if (move === "deposit" || !lacksMint(network, mint)) {
      return mintOf(network, mint);
    }
    const { unlisted } = await fetchVaultWallet(network, this.nodes, signer.address, parseKey(mint), signal);
    return unlisted.find((held) => held.mint === mint) ?? mintOf(network, mint);
  }
  async expected(move, wish, signal) {
    checkWish(this.settings, wish, ["feePayer", "maxPriorityFee"]);
    const wallet2 = wish.signer.address;
    if ("item" in wish) {
      return { ...allowance(wish), move, wallet: wallet2, mint: parseKey(wish.item.replace(/^1{32}\//, "")), item: true };
    }
    const mint = await this.mintToMove(move, wish, signal);
    const { amount } = wish;
    if (amount === void 0 && (move === "deposit" || move === "request")) {
      throw wrongArgument("amount", "it is missing");
    }
    return { ...allowance(wish), move, wallet: wallet2, mint: mint.mint, amount: amount === void 0 || amount === everything || amount === standing ? amount : parseAmount(amount, mint) };
  }
  /** Opens an entry for any wallet and gives the transaction's signature once the nodes know the entry. */
  async open(wish, signal) {
    const expected = this.opening(wish);
    throwIfAborted2(signal);
    const next = () => this.draft(expected, signal);
    const attempt = async () => {
      const [made, signature2] = await this.land(wish, await next(), next, signal);
      this.noteOpening(made);
      return signature2;
    };
    const run = this.lanes.run(`${this.openings++ % openLanes}`, () => attempt().catch((e) => pageFilled(e) ? attempt() : Promise.reject(e)));
    const signature = await abortable(run, signal);
    await this.untilOpen(expected.owner ?? expected.wallet, expected.mint, signal).catch(() => throwIfAborted2(signal));
    return signature;
  }
  /** Tells whether a wallet can be paid in a mint: it has an entry, and is not closing it. */
  async hasEntry(wallet2, mint, signal) {
    const { mint: key } = mintOf(this.settings.network, mint);
    const stays = (e) => e.number("number") === 0 || e.amount("requested") !== everything;
    return this.nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, signal }, (a) => a.objects("entries").some((e) => e.text("mint") === key && stays(e)));
  }
  /** Asks a node what opening an entry costs at most, in lamports. Throws where it cannot be opened: it is open already, or the signer has too little SOL. */
  async openingCost(wish, signal) {
    return (await this.draft(this.opening(wish), signal)).cost;
  }
  opening(wish) {
    checkWish(this.settings, wish, ["owner", "feePayer", "maxPriorityFee"]);
    const { signer, mint, owner } = wish;
    return { ...allowance(wish), move: "open", wallet: signer.address, mint: mintOf(this.settings.network, mint).mint, owner: parseKey(owner ?? signer.address) };
  }
  /** Has a node build the next transaction and checks that it does what is expected. */
  async draft(expected, signal) {
    const { move, wallet: wallet2, mint, item, owner, amount, maxPriorityFee, wrap, feePayer } = expected;
    const body = bodyOf({ move, wallet: wallet2, mint, ...item && { item }, ...owner !== void 0 && { owner }, ...amount !== void 0 && { amount: `${amount}` } });
    const query = `max_priority_fee=${maxPriorityFee}${this.expired > 0 ? `&expired=${this.expired}` : ""}${wrap && mint === wrappedSol ? "&wrap=true" : ""}`;
    const path2 = `/api/vault/drafts?extended=true&${query}${feePayer === void 0 ? "" : `&fee_payer=${feePayer}`}`;
    const made = await this.nodes.ask({ path: path2, body, contentType: json, signal }, async (a) => {
      const opens = move === "open" || move === "deposit" && a.text("move") === "open";
      const next = item ? expected : opens ? { ...expected, move: "open", amount: void 0 } : { ...expected, entry: a.number("entry") };
      const transaction = asBytes(a.text("transaction"));
      const fault = vaultTransactionFault(this.settings.file, transaction, { ...next, extended: true });
      if (fault !== void 0) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `a transaction for ${move}`, detail: fault });
      }
      const requested = move === "request" || move === "withdraw" ? a.amount("requested") : void 0;
      const valid = a.number("last_valid_height");
      return { ...next, extended: true, transaction, cost: a.amount("cost"), node: a.node, valid, requested };
    });
    if (made.entry !== void 0) {
      this.unseen.delete(entryOf(made));
    } else if (made.move === "open" && this.settings.clock.now() - (this.unseen.get(entryOf(made)) ?? -Infinity) < openingMemory) {
      throw secondOpening(made);
    }
    return made.entry === void 0 ? made : { ...made, settled: await this.agreeOnEntry(made, signal) };
  }
  /**
   * Has every node that answers name the wallet's entry: a deposit into the entry of another wallet is lost. The program checks the owner
   * of the other moves, so for those a node abstains if it knows no entry, or is not synced: its entry may have been closed since.
   * Returns what the nodes show as requested.
   */
  async agreeOnEntry(made, signal) {
    const { move, wallet: wallet2, mint, entry } = made;
    const mayAbstain = move !== "deposit";
    const read = async (a) => {
      const own = a.objects("entries").find((e) => e.text("mint") === mint);
      const number = own?.number("number");
      const abstains = mayAbstain && number !== entry && (number === void 0 || await this.isUnsynced(a.node, signal));
      return { number, abstains, requested: !abstains && own?.has("requested") ? own.amount("requested") : 0n };
    };
    const told = await this.nodes.askAll({ path: `/api/wallets/${wallet2}?limit=1`, signal }, read).catch((error) => mayAbstain && causesOf(error).some(lacksState) ? [] : Promise.reject(error));
    throwIfAborted2(signal);
    if (told.some(({ answer }) => answer.number !== entry && !answer.abstains)) {
      const answers = told.map(({ node, answer: { number } }) => ({ node, answer: number === void 0 ? "none yet" : `entry ${number}` }));
      throw new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what: `the entry of ${wallet2} in the vault, said to be ${entry}`, answers });
    }
    const hasToldInDraft = (node) => node === made.node && made.requested !== void 0;
    const mayKnowMore = told.length === 0 || told.some((t) => t.answer.abstains && !hasToldInDraft(t.node));
    return [...told.map((t) => t.answer.requested), ...mayKnowMore ? await this.requestedOnChain(made, signal) : []];
  }
  /** Reports whether a node says that it is not synced. */
  async isUnsynced(node, signal) {
    return this.nodes.ask({ path: "/api/status", only: node, signal }, (a) => a.raw("synced") === false).catch(() => false);
  }
  /** Returns what the chain shows each node as requested from the entry of a draft. */
  async requestedOnChain({ wallet: wallet2, mint }, signal) {
    const read = (a) => a.objects("mints").filter((m) => m.text("mint") === mint).map((m) => readEntry(m)?.receiveOnly ? standing : readWithdrawal(m)?.amount ?? 0n);
    const told = await this.nodes.askAll({ path: fundsPath(wallet2, mint), signal }, read).catch(() => []);
    throwIfAborted2(signal);
    return told.flatMap((t) => t.answer);
  }
  /** Has a draft signed and sent, and gives the draft that the chain has confirmed, with its signature. */
  async land(wish, first, next, signal) {
    const { signer } = wish;
    if (!sendsItself(signer, this.settings) || first.feePayer !== void 0) {
      const [made, signed] = await this.signInTime(wish, first, next, signal);
      return [made, await this.send(wish, made, signed, signal)];
    }
    await wish.onDraft?.(costOf(first));
    throwIfAborted2(signal);
    const signature = await signer.signAndSendTransaction(first.transaction.slice(), { chain: chainOf(this.settings) });
    return [first, await new Relay(this.settings, this.nodes, signatureFromBytes(signature), first.node, signal).confirm()];
  }
  async sign(signer, { transaction, ...expected }, signal) {
    if (signer.signTransaction === void 0) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__FEATURE_MISSING, { wallet: signer.address, feature: "solana:signTransaction" });
    }
    const signed = await signer.signTransaction(transaction.slice(), { chain: chainOf(this.settings) });
    throwIfAborted2(signal);
    if (vaultTransactionFault(this.settings.file, signed, expected, true) !== void 0) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__ALTERED_MESSAGE, { wallet: signer.address });
    }
    return signed;
  }
  /**
   * Has a draft signed. If it has expired meanwhile, the wallet is asked once more, for the next one. The first signature
   * has not left the client then, so it moves nothing, whatever a node or a sponsor says.
   */
  async signInTime(wish, made, next, signal) {
    const { clock } = this.settings;
    for (let again = false; ; again = true) {
      const { valid, feePayer } = made;
      const asked = clock.now();
      await wish.onDraft?.({ ...costOf(made), ...again && { again } });
      const signed = await this.sign(wish.signer, made, signal);
      if (clock.now() - asked < promptly || again && feePayer === void 0) {
        return [made, signed];
      }
      const fresh = await next().catch(() => throwIfAborted2(signal));
      if (fresh === void 0 || fresh.valid - valid < staleAfter) {
        return [made, signed];
      }
      if (again) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED, { signature: signatureFromBytes(signed.slice(65, 129)) });
      }
      made = fresh;
    }
  }
  /** Sends what the wallet has signed, after its sponsor if it has one. Only these bytes go out, so a call moves funds once at most. */
  async send({ feePayer }, made, signed, signal) {
    if (made.feePayer === void 0) {
      return this.confirm(made, signed, signal);
    }
    let cosigned;
    try {
      cosigned = await cosign(feePayer, signed, this.settings.answerTimeout, signal);
    } catch (refusal2) {
      throwIfAborted2(signal);
      if (!addsUpIfHeld(made)) {
        throw refusal2;
      }
      return this.confirm(made, signed, signal).catch((error) => {
        throw isParadoxError(error, PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED) ? refusal2 : error;
      });
    }
    return this.confirm(made, cosigned, signal);
  }
  /** Waits until a transaction is confirmed. */
  async confirm(made, transaction, signal) {
    const relay = new Relay(this.settings, this.nodes, transaction, made.node, signal);
    relay.out = addsUpIfHeld(made);
    try {
      const signature = await relay.confirm();
      this.expired = 0;
      return signature;
    } catch (error) {
      if (relay.out && relay.overdue && transaction.subarray(1, 65).some((b) => b !== 0)) {
        this.expired = Math.min(this.expired + 1, 8);
      }
      throw error;
    }
  }
  /** Waits until the nodes know the wallet's new entry, which is when the chain has finalised it. */
  async untilOpen(wallet2, mint, signal) {
    for (let waited = 0; waited < patience2; waited += this.settings.pollInterval) {
      const told = await this.nodes.askAll({ path: `/api/wallets/${wallet2}?limit=1`, signal }, (a) => a.objects("entries").some((e) => e.text("mint") === mint));
      if (told.every((t) => t.answer)) {
        this.unseen.delete(entryOf({ wallet: wallet2, mint }));
        return;
      }
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
    }
  }
};

// packages/client/dist/royalties.js
async function demandShares({ settings, nodes, signal }, field2) {
  const hasAdopted = (a) => a.objects("amendments").some((change) => change.has("version") && change.number("version") >= sharesVersion);
  if (settings.file.version < sharesVersion && !await nodes.ask({ path: "/api/network", signal }, hasAdopted)) {
    throw wrongArgument(field2, `the network has no shares or royalties yet, so nothing is signed. ${amendAdvice}`);
  }
}
function payableMints({ nodes, signal, witness = "" }, wallet2) {
  const isClosing = (entry) => entry.amount("requested") === everything && entry.raw("number") !== 0;
  return nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, only: witness, signal }, (a) => a.objects("entries").filter((entry) => !isClosing(entry)).map((entry) => entry.key("mint")));
}
async function demandEntries(asker, issuer) {
  const payable = await payableMints(asker, issuer);
  const missing = asker.settings.network.mints.filter(({ mint }) => !payable.includes(mint));
  if (missing.length > 0) {
    const commands = missing.map(({ symbol }) => `\`paradox wallet open ${issuer} ${symbol}\``).join(" and ");
    const cause = "the issuer lacks an entry in some mints, and resales in those would pay no royalty";
    const detail = `${cause}. Open each with openEntry, or run ${commands}`;
    throw new ParadoxError(PARADOX_ERROR__INTENT__INVALID, { code: "no_entry", field: "royalty", detail });
  }
}
async function royaltyDue(asker, { seller, item, mint }) {
  const issuer = splitItem(item)?.issuer;
  if (issuer === void 0 || issuer === seller) {
    return 0n;
  }
  const { nodes, signal, witness = "" } = asker;
  const question = { path: `/api/items/${item}?limit=1`, only: witness, signal, accept: [404] };
  const rate = await nodes.ask(question, readRoyalty);
  return rate > 0n && (await payableMints(asker, issuer)).includes(mint) ? rate : 0n;
}
function readRoyalty(item) {
  const rate = BigInt(item.has("royalty") ? item.number("royalty") : 0);
  if (rate < 0n || rate > maxRoyalty) {
    throw item.wrong(`royalty must be 0 to ${maxRoyalty}`);
  }
  return rate;
}

// packages/client/dist/sessions.js
var isSpent = (s) => s.standing === void 0 && s.used >= s.maxVolume;
var listedSessions = (a) => [...a.objects("sessions"), ...a.objects("standing_sessions")];
var unsettledSessions = (a) => [...a.objects("pending_sessions"), ...a.objects("pending_standing_sessions")];
function readTerms(a) {
  const period = periods.find((known) => known === a.raw("period"));
  if (period === void 0 && a.has("period")) {
    throw a.wrong("a session has an unknown period");
  }
  return { nonce: a.amount("nonce"), payees: a.texts("payees").map((payee) => parseKey(payee)), ...period && { period } };
}
function readSession(a) {
  return {
    key: a.key("key"),
    mint: a.key("mint"),
    maxVolume: a.amount("max_volume"),
    used: a.amount(a.has("confirmed_used") ? "confirmed_used" : "used"),
    expires: a.number("expires"),
    actions: a.texts("actions"),
    confirmed: a.raw("confirmed") === true,
    revoke: a.textOr("revoke", ""),
    ...a.has("nonce") && { standing: { ...readTerms(a), start: a.number("start"), ...a.has("renews") && { renews: a.number("renews") } } }
  };
}
function fetchSessions(nodes, wallet2, signal) {
  return nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, signal }, (a) => listedSessions(a).map(readSession));
}
function readPendingSession(a) {
  return {
    id: a.id("id"),
    key: a.key("key"),
    mint: a.key("mint"),
    maxVolume: a.amount("max_volume"),
    expires: a.number("expires"),
    actions: a.texts("actions"),
    ...a.has("nonce") && { standing: { ...readTerms(a), ...a.has("replaces") && { replaces: a.amount("replaces") } } }
  };
}
function fetchPendingSessions(nodes, wallet2, signal) {
  return nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, signal }, (a) => unsettledSessions(a).filter((s) => s.raw("signs") !== true).map(readPendingSession));
}
async function waitForSession(settings, nodes, follower, id, signal) {
  const state = settings.file.params.prompt_sessions === void 0 ? "settled" : "confirmed";
  for (; ; ) {
    const status = await follower.waitFor(id, state, signal);
    if (status.state === "settled" || status.intent?.kind === "session" && await isListedAsConfirmed(nodes, status.intent, signal)) {
      return status;
    }
    await settings.clock.sleep(settings.pollInterval, signal);
  }
}
async function isListedAsConfirmed(nodes, i, signal) {
  const listed = await fetchSessions(nodes, i.from, signal).catch(() => []);
  const isOfIntent = (s) => s.standing ? s.standing.nonce === i.nonce : s.maxVolume === i.maxVolume && BigInt(s.expires) === i.expires;
  return listed.some((s) => s.confirmed && s.key === i.to && s.mint === i.mint && isOfIntent(s));
}
function mayLackSession(refusal2) {
  return refusal2?.code === "unknown_session" || refusal2?.code === "action_not_allowed" && refusal2.field === "mint";
}
var lagPauses = [100, 200, 400, 800, 1600];
async function outlastLag({ file, clock }, first, lags2, repeat, signal) {
  let result = first;
  for (const pause of file.params.prompt_sessions === void 0 ? [] : lagPauses) {
    if (!lags2(result)) {
      break;
    }
    await clock.sleep(pause, signal);
    result = await repeat(result);
  }
  return result;
}

// packages/client/dist/bidstatus.js
var reach = 896n;
var reachAfterUpkeep = 128n;
var tolerance = 30n;
var maxPendingShown = 200;
var isTaken = (s) => "accepted" in s || s.confirmed !== void 0;
var over = (detail) => ({ state: "over", detail });
var Inquiry = class _Inquiry {
  settings;
  nodes;
  time;
  signal;
  witness;
  /** The window in seconds, or 0. A height's time is that far ahead. */
  window;
  began;
  constructor(settings, nodes, time, signal, witness = "") {
    this.settings = settings;
    this.nodes = nodes;
    this.time = time;
    this.signal = signal;
    this.witness = witness;
    const { params } = settings.file;
    this.began = settings.clock.now();
    this.window = params.slice_ms === void 0 ? 0n : (BigInt(params.max_wait_ms) + 999n) / 1000n;
  }
  now() {
    return this.time.now(this.signal);
  }
  pause() {
    return this.settings.clock.sleep(this.settings.pollInterval, this.signal);
  }
  /** Returns the objection that a check finds, unless another node denies it and none repeats it. It throws if the others are slow. */
  async seconded(check2) {
    const [preferred, ...others] = this.nodes.order();
    if (others.length === 0) {
      return check2(this);
    }
    const at = (node) => check2(new _Inquiry(this.settings, this.nodes, this.time, this.signal, node));
    const began = this.settings.clock.now();
    const first = at(preferred);
    if (await first.then((why) => why === void 0, () => false)) {
      return void 0;
    }
    const ends2 = await Promise.allSettled([first, ...others.map(at)]);
    const witness = [preferred, ...others][ends2.findIndex((a) => a.status === "fulfilled")];
    const answers = ends2.flatMap((a) => a.status === "fulfilled" ? [a.value] : []);
    const objections2 = answers.filter((why) => why !== void 0);
    const slow = answers.length === 1 && objections2.length === 1 && await this.nodes.slowBeside(witness, began, this.signal, this.began);
    if (slow) {
      throw slow;
    }
    return objections2.length < 2 && answers.length > objections2.length ? void 0 : objections2[0] ?? first;
  }
  status(of, options) {
    return fetchStatus(this.settings, this.nodes, typeof of === "string" ? of : intentId(this.settings.network, of), this.signal, options);
  }
  async nonces(wallet2, signer = wallet2, node) {
    const { floor, next, taken } = await askNonces(this.nodes, wallet2, signer, this.signal, node, this.witness);
    const isFull2 = next === 0n;
    const end = floor + nonceWindow;
    const highest = isFull2 || next > floor + reach ? end : floor + reach;
    return {
      floor,
      highest,
      isFree: (n) => !isFull2 && n >= next && n <= highest && !taken.has(n),
      awaitsUpkeep: (n) => isFull2 && n > end && n <= end + reachAfterUpkeep
    };
  }
  /** Returns the unsettled intent that has the nonce of another, a cancel before others. `sure` is false if one may be missed. */
  async holder(of) {
    const ids = await this.nodes.ask({ path: `/api/wallets/${of.from}?limit=1`, signal: this.signal }, (a) => a.texts("pending"));
    let holder;
    let sure = ids.length < maxPendingShown;
    for (const id of ids.slice(0, maxPendingShown)) {
      const status = await this.status(parseIntentId(id)).catch(keepUnreadable);
      if (isUnreadable(status)) {
        sure = false;
        continue;
      }
      const i = status.intent;
      if (i?.from === of.from && i.nonce === of.nonce && signingKey(i) === signingKey(of) && holder?.kind !== "cancel") {
        holder = i;
      }
    }
    return { holder, sure };
  }
  /** Returns an item's owner after all that is confirmed, and the time of the height in which that wallet last parted with it, or 0. */
  async item(item) {
    const found = await this.nodes.ask({ path: `/api/items/${item}?limit=200`, only: this.witness, signal: this.signal, accept: [404] }, (a) => {
      if (!a.has("owner")) {
        return void 0;
      }
      const owner = a.key(a.has("confirmed_owner") ? "confirmed_owner" : "owner");
      if (a.has("confirmed_parted")) {
        return { owner, parted: a.number("confirmed_parted") };
      }
      if (owner === a.key("owner") && a.has("parted")) {
        return { owner, parted: a.number("parted") };
      }
      const history = a.objects("history");
      const sale = history.find((_, k) => history[k + 1]?.key("owner") === owner);
      return { owner, parted: sale?.has("time") === true ? sale.number("time") : 0 };
    });
    demand(found !== void 0, `there is no item ${item}; a new one must settle first`);
    return found;
  }
  /** Returns the time for new terms. It waits if the owner's last sale of the item is dated at its window's end, since that would supersede them. */
  async openingTime(item) {
    demand(splitItem(item) !== void 0, "the item must be ISSUER/NAME");
    const { parted } = await this.item(item);
    for (; ; ) {
      const now = await this.now();
      if (now > parted || now + this.window + tolerance <= parted) {
        return now;
      }
      await this.pause();
    }
  }
  /** Returns the reason why a seller cannot sell on the terms, if there is one. */
  async sellerObstacle(t) {
    if (await this.now() + this.window + 2n >= t.expires) {
      return "it has expired, or would before it could settle";
    }
    const { owner, parted } = await this.item(t.item);
    if (owner !== t.seller) {
      return `the item belongs to ${owner}`;
    }
    if (parted >= t.opened) {
      const wait = parted + 1 - Number(await this.now());
      return `it dates from before the seller last parted with the item${wait > 0 ? `; new terms can begin in ${wait} seconds` : ""}`;
    }
    const due = await royaltyDue(this, t);
    if (due !== (t.royalty ?? 0n)) {
      return `its terms have a royalty of ${formatPercentage(t.royalty ?? 0n)}, but ${formatPercentage(due)} is due`;
    }
    return (await this.account(t.seller, t.mint)).funds === void 0 ? "the seller has no entry for the mint; a deposit opens one" : void 0;
  }
  /** Returns the reason why a bidder cannot pay, if there is one. */
  async bidderObstacle(t, offer) {
    const { network } = this.settings;
    const buy = offer.buys?.[0];
    if (buy !== void 0 && fittingRates(network, buy)[0]?.valid === false) {
      return over("its fee has a rate that the network has ended; the bidder must run `paradox network update`, and bid again");
    }
    const cost = offer.amount + (buy === void 0 ? feeOf(network, offer.amount) : buy.fee ?? 0n);
    const { funds = 0n, sessions } = await this.account(offer.bidder, t.mint);
    if (offer.signer !== offer.bidder) {
      const session = sessions.find((s) => s.key === offer.signer && s.mint === t.mint && s.revoke === "" && s.actions.includes("buy"));
      const now = await this.now();
      if (session === void 0 || session.expires <= (now > t.ends ? now : t.ends) + this.window + 2n) {
        return over("the key needs a session that may buy and that lasts until the sale");
      }
      if (session.maxVolume - session.used < cost) {
        return over("price and fee exceed what the session has left");
      }
      if (offer.placed <= session.bidsAfter) {
        return over("it was signed under an earlier session of the key");
      }
    }
    if (!(await this.nonces(offer.bidder, offer.signer)).isFree(offer.nonce)) {
      return over("it is withdrawn, or another intent has its nonce");
    }
    return funds < cost ? { state: "uncovered", detail: "the balance does not cover price and fee" } : void 0;
  }
  /** Returns the status of a bid that the seller has submitted, unless that has failed. */
  async submission(bid) {
    const asks = await Promise.all(bid.buys.map((_, attempt) => this.status(askOf(this.settings.network, bid.terms, bid, attempt))));
    const sold = asks.find(isTaken);
    if (sold !== void 0) {
      return { state: "won", detail: "it has bought the item", id: sold.id };
    }
    for (const [attempt, ask] of asks.entries()) {
      if (ask.state === "pending" && !isStalled(ask) && await this.mayBuy(bid, attempt)) {
        return { state: "closing", detail: "the seller has submitted it" };
      }
    }
    return void 0;
  }
  /** Reports whether the buy of a try can still follow its pooled ask. A seller can pool that of any dead bid. */
  async mayBuy(bid, attempt) {
    if ((await this.bidderObstacle(bid.terms, bid))?.state !== "over") {
      return true;
    }
    const buy = await this.status(bid.buys[attempt]);
    return buy.state !== "unknown" && buy.state !== "dropped" && !isStalled(buy);
  }
  async hasTryLeft(t) {
    const { isFree: isFree2, awaitsUpkeep } = await this.nonces(t.seller);
    return awaitsUpkeep(t.nonce) || Array.from({ length: t.tries }, (_, k) => t.nonce + BigInt(k)).some(isFree2);
  }
  async bidStatus(bid) {
    const why = await this.sellerObstacle(bid.terms) ?? (await this.hasTryLeft(bid.terms) ? void 0 : "the seller has no try left");
    const obstacle = why === void 0 ? await this.bidderObstacle(bid.terms, bid) : over(why);
    return await this.submission(bid) ?? obstacle ?? { state: "open", detail: "it waits for the seller" };
  }
  account(wallet2, mint) {
    return this.nodes.ask({ path: `/api/wallets/${wallet2}?limit=1`, only: this.witness, signal: this.signal }, (a) => {
      const entry = a.objects("entries").find((e) => e.key("mint") === mint);
      const sessions = listedSessions(a).map((s) => ({ ...readSession(s), bidsAfter: s.has("bids_after") ? s.number("bids_after") : 0 }));
      return { funds: entry?.amount(entry.has("confirmed") ? "confirmed" : "spendable"), sessions };
    });
  }
};

// packages/client/dist/closing.js
var buyTimeout = 6e4;
var passing = ["", "deferred", "undone", "not_yet_valid", "unknown_ask"];
var Closing = class {
  inquiry;
  sender;
  owner;
  signer;
  terms;
  skipped = /* @__PURE__ */ new Map();
  // A wallet gets one try, so that it cannot use up all of them.
  failed = /* @__PURE__ */ new Set();
  constructor(inquiry, sender, owner, signer, terms) {
    this.inquiry = inquiry;
    this.sender = sender;
    this.owner = owner;
    this.signer = signer;
    this.terms = terms;
  }
  /** Closes with bids that have the terms. */
  async run(bids) {
    const { inquiry, terms } = this;
    demand(this.signer.address === terms.seller, `only the seller ${terms.seller} can sell the item`);
    const left = terms.ends - await inquiry.now();
    demand(left <= tolerance, `it is too early: bidding ends in ${left} seconds`);
    while (await inquiry.now() <= terms.ends) {
      await inquiry.pause();
    }
    const sale = await this.sell([...bids].sort((a, b) => Number(b.amount - a.amount)));
    const passed = bids.filter((bid) => bid !== sale?.bid && (sale === void 0 || this.skipped.has(bid)));
    return { sale, skipped: passed.map((bid) => ({ link: bid.link, reason: this.skipped.get(bid) ?? "the seller has no try left" })) };
  }
  async sell(ranked) {
    const { inquiry, terms } = this;
    for (let attempt = 0; attempt < terms.tries; attempt++) {
      const isUsed = async (q) => !(await q.nonces(terms.seller)).isFree(terms.nonce + BigInt(attempt)) || void 0;
      const isFree2 = async () => !await inquiry.seconded(isUsed);
      let bid = await isFree2() ? await this.best(ranked) : void 0;
      if (!await isFree2()) {
        bid = await this.submitted(ranked, attempt);
      } else if (bid === void 0) {
        return void 0;
      } else {
        const ask = await signIntent(inquiry.settings.network, this.signer, this.ask(bid, attempt), { signal: inquiry.signal });
        const { node } = await this.sender.send(ask, inquiry.signal);
        await inquiry.nodes.share(ask, inquiry.nodes.order().filter((other) => other !== node), inquiry.signal);
      }
      if (bid !== void 0 && await this.completes(bid, attempt)) {
        return { id: bid.buys[attempt].ask, bid };
      }
    }
    return void 0;
  }
  ask(bid, attempt) {
    return askOf(this.inquiry.settings.network, this.terms, bid, attempt);
  }
  bidderObstacle(bid) {
    return this.inquiry.seconded((q) => q.bidderObstacle(this.terms, bid));
  }
  /** Returns the best bid that is covered. */
  async best(ranked) {
    const obstacle = await this.inquiry.seconded((q) => q.sellerObstacle(this.terms));
    demand(obstacle === void 0, obstacle ?? "");
    for (const bid of ranked) {
      const why = this.failed.has(bid.bidder) ? this.skipped.get(bid) ?? "a bid of the wallet has failed" : (await this.bidderObstacle(bid))?.detail;
      if (why === void 0) {
        return bid;
      }
      this.skipped.set(bid, why);
    }
    return void 0;
  }
  /** Returns the bid that an earlier closing has submitted in a try, unless that has failed. */
  async submitted(ranked, attempt) {
    for (const bid of ranked) {
      const status = await this.inquiry.status(this.ask(bid, attempt));
      if (status.state === "dropped") {
        this.failed.add(bid.bidder);
      } else if (status.state !== "unknown") {
        return await this.payer(ranked.filter((b) => b.buys[attempt].ask === status.id), attempt) ?? bid;
      }
    }
    const holder = ranked[0] && (await this.inquiry.holder(this.ask(ranked[0], attempt))).holder;
    demand(holder?.kind !== "ask" || holder.item !== this.terms.item, "an earlier closing has submitted another bid; close with all bids");
    return void 0;
  }
  /** Returns the one that can pay among bids with the same ask. An ask names no signer, so any key can sign such a bid. */
  async payer(bids, attempt) {
    for (const bid of bids) {
      const { state } = await this.inquiry.status(bid.buys[attempt]);
      if (state !== "unknown" && state !== "dropped" || await this.bidderObstacle(bid) === void 0) {
        return bid;
      }
    }
    return void 0;
  }
  /** Reports whether a submitted ask is sold. Otherwise it has ended, so the next try cannot sell beside it. */
  async completes(bid, attempt) {
    const { inquiry } = this;
    const ask = this.ask(bid, attempt);
    const why = await this.failure(ask, bid.buys[attempt]);
    if (why === void 0) {
      return true;
    }
    const cancel = (await this.owner.cancelAll([{ intent: ask }]))?.signed ?? (await inquiry.holder(ask)).holder;
    for (; ; ) {
      const status = await inquiry.status(ask);
      if (isTaken(status)) {
        return true;
      }
      if (status.state === "dropped" || cancel?.kind === "cancel" && isTaken(await inquiry.status(cancel))) {
        this.failed.add(bid.bidder);
        this.skipped.set(bid, why);
        return false;
      }
      demand(await inquiry.now() < ask.expires, `the end of the ask ${status.id} is not known; close again`);
      await inquiry.pause();
    }
  }
  /** Submits a buy and waits until its ask is sold, or returns the reason to give up. */
  async failure(ask, buy) {
    const { inquiry } = this;
    const { clock, file } = inquiry.settings;
    const deadline = clock.now() + buyTimeout + Number(file.params.max_wait_ms);
    while (!isTaken(await inquiry.status(ask, { all: true }))) {
      const status = await inquiry.status(buy, { share: buy });
      if ("why" in status && status.why !== void 0 && (status.state === "dropped" || isStalled(status) || !passing.includes(status.why.code))) {
        return `${status.why.code}: ${status.why.detail}`;
      }
      if (clock.now() > deadline) {
        return "the network has not taken it in time";
      }
      try {
        if (status.state === "unknown") {
          await this.sender.send(buy, inquiry.signal);
        }
      } catch (error) {
        if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
          if (!passing.includes(error.context.code)) {
            return `${error.context.code}: ${error.context.detail}`;
          }
        } else if (!isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN)) {
          throw error;
        }
      }
      await inquiry.pause();
    }
    return void 0;
  }
};

// packages/client/dist/findlinks.js
var linkPattern = /(?:#(?:lot|bid):|(?:lot|bid):network=|&bid_nonce=)[\w=&./:-]*/g;
var linkEnd = /^(?:lot:.*?&sig=[A-Za-z\d]+|bid:.*?&buys=[A-Za-z\d]+(?:\.[A-Za-z\d]{64,})*)/;
var escapePattern = /(?:%|\\u00|&#x0*)([2-5][\da-f]);?|&#0*(\d\d);/gi;
function unescaped(text3, depth = 3) {
  const plain = text3.replace(/&amp;/g, "&").replace(/\\([/_&])/g, "$1").replace(escapePattern, (escape, hex3, decimal3) => {
    const character = String.fromCharCode(Number(decimal3 ?? `0x${hex3}`));
    return "#%&-./:;=_".includes(character) ? character : escape;
  });
  return depth > 1 ? unescaped(plain, depth - 1) : plain;
}
function findLinks(text3) {
  return (unescaped(text3).match(linkPattern) ?? []).map((match) => {
    const data = match.replace(/^#/, "");
    return `#${linkEnd.exec(data)?.[0] ?? data}`;
  });
}
function linksIn(text3) {
  const found = findLinks(text3);
  const isBare = found.length === 1 && text3.endsWith(found[0].slice(1)) && !/\s|#.*#/.test(text3);
  return found.length === 0 || isBare ? [text3] : found;
}
function onlyLink(text3, kind) {
  const [first, second] = new Set(linksIn(text3).filter((link) => link.includes(`#${kind}:`)));
  return first === void 0 || second !== void 0 ? text3 : first;
}

// packages/client/dist/blockers.js
var gain = 256n;
var passing2 = ["deferred", "undone", "not_yet_valid"];
var describeResting = (id, i) => `the ${i.kind} ${id}${i.kind === "ask" ? ` for ${i.item}` : ""}`;
var rests = (s) => s.state === "pending" && !isTaken(s) && s.why !== void 0 && !passing2.includes(s.why.code);
async function restingAsks(q, from, signer, floor) {
  const open = from === signer ? await fetchAsks(q.settings, q.nodes, { from, show: "all" }, q.signal) : [];
  return open.map(({ ask }) => ask).filter(({ nonce }) => nonce > floor).sort((a, b) => Number(a.nonce - b.nonce));
}
function oldestAsks(asks, floor) {
  const mustMove = (ask, moved) => {
    const rise = ask.nonce - 1n - floor;
    return rise - BigInt(moved) < gain;
  };
  return asks[0]?.nonce === floor + 1n ? asks.filter(mustMove) : [];
}
async function findPending(q, from, signer, isWanted) {
  const listed = await q.nodes.ask({ path: `/api/wallets/${from}?limit=1`, signal: q.signal }, (a) => a.texts("pending").map(parseIntentId));
  const ids = new Set(listed.length < maxPendingShown ? listed : listed.slice(0, 1));
  for (const id of ids) {
    const status = await q.status(id).catch(keepUnreadable);
    if (isUnreadable(status)) {
      continue;
    }
    if (status.intent?.from === from && signingKey(status.intent) === signer && isWanted(status.intent, status)) {
      return status;
    }
    if (status.state === "pending" && status.why?.blockedBy !== void 0 && ids.size < maxPendingShown) {
      ids.add(status.why.blockedBy);
    }
  }
  return void 0;
}

// packages/client/dist/receipts.js
var [heightAt, digestAt, epochAt] = [9, 17, 49];
function receiptJson({ id, proof, certificate: { body, view, signatures }, epochs }) {
  return {
    id,
    ...proof,
    leaf: encodeHex(proof.leaf),
    path: proof.path.map((hash) => encodeHex(hash)),
    header_body: encodeHex(body),
    certificate: { view, signatures },
    epochs_omitted: epochs.length
  };
}
function withReceipt(record, status) {
  const { id, state } = status;
  if (state !== "settled" || !record.named || status.successor || !attemptsOf(record).some((a) => a.id === id)) {
    return void 0;
  }
  const { height, header: { batch }, receipt } = status.accepted;
  const accepted = { height, batch, proof: receiptJson(receipt) };
  const isKept = record.receipt?.id === id && record.receipt.accepted.batch === batch;
  return isKept ? void 0 : { ...inStage(record, "paid"), receipt: { id, state, accepted, settled: status.settled } };
}
var deniesReceipt = (s) => s.state === "dropped" || s.state === "pending" && s.why?.code === "undone";
async function withoutUndone({ settings, nodes, signal }, { receipt, ...record }, statuses) {
  if (receipt === void 0 || !statuses.some((s) => s.id === receipt.id && deniesReceipt(s))) {
    return void 0;
  }
  const question = { path: `/api/intents/${receipt.id}`, signal, accept: [404] };
  const told = await nodes.askAll(question, (a) => readStatus(settings, nodes, a, receipt.id, signal));
  return told.filter(({ answer }) => deniesReceipt(answer)).length >= Math.min(2, settings.nodes.length) ? record : void 0;
}
async function recall(settings, nodes, status, signal, glance) {
  if (status.state !== "unknown" || status.first === void 0) {
    return status;
  }
  const { id, node, missing = [{ first: 1, last: status.first - 1 }] } = status;
  const lacks = (height) => missing.some(({ first, last }) => first <= height && height <= last);
  const read = async (store) => {
    const reference = await store.referenceOf(id);
    return reference === void 0 ? void 0 : store.get(reference);
  };
  const record = await (glance?.at(read) ?? read(settings.store).catch(() => void 0));
  throwIfAborted2(signal);
  const attempt = record && attemptsOf(record).find((a) => a.id === id);
  if (attempt === void 0 || record?.receipt?.id !== id || !lacks(record.receipt.accepted.height)) {
    return status;
  }
  const intent = signedOf(settings.network, attempt);
  if (!("signer" in intent) && isFree(await askNonces(nodes, intent.from, intent.from, signal, node), intent.nonce)) {
    return status;
  }
  const kept = await readStatus(settings, nodes, new Answer(node, "the outbox", record.receipt), id, signal).catch(() => status);
  return "accepted" in kept && await hasSettled(nodes, kept.accepted, signal) ? { ...kept, intent } : status;
}
async function hasSettled(nodes, { header: header2, receipt }, signal) {
  try {
    for await (const page of pages(nodes, "/api/vault/events", new URLSearchParams({ after: `${header2.cutNumber}` }), signal)) {
      const settled = page.objects("events").filter((e) => e.raw("kind") === "settled").map((e) => decodeHex(e.text("event")));
      const event = settled.find(({ buffer }) => new DataView(buffer).getBigUint64(heightAt, true) === header2.height);
      if (event !== void 0) {
        return encodeHex(event.subarray(digestAt, epochAt)) === encodeHex(headerDigest(receipt.certificate.body));
      }
    }
  } catch {
    throwIfAborted2(signal);
  }
  return nodes.ask({ path: "/api/status", signal }, (a) => (a.raw("generation") ?? 0) === header2.generation);
}

// packages/client/dist/proofs.js
var maxRows2 = 1200;
var maxListed = 2e5;
var maxPages2 = 1e5;
var firstReadingLimit = 3e4;
var limitGrowth = 8;
var receiptWait = 1e4;
var maxHeightWait = 6e4;
var proofOf = (proof) => ({ proof });
var ownProof = (status) => status.state === "settled" ? proofOf("own") : void 0;
var isMoving = ({ status, intent }) => isTaken(status) || intent.kind !== "ask" && !rests(status);
var Search = class {
  inquiry;
  signatures;
  omitted;
  refusal;
  last;
  // The intents that are verified to have other nonces.
  unrelated = /* @__PURE__ */ new Set();
  /** `omitted` is that of the record, and `refusal` is the text of a node that may name the intent. */
  constructor(inquiry, signatures, omitted = [], refusal2 = "") {
    this.inquiry = inquiry;
    this.signatures = signatures;
    this.omitted = omitted;
    this.refusal = refusal2;
    this.last = signatures.at(-1);
  }
  /** Searches, and waits a while if another intent is about to get a status that `decides`. */
  async decisive(decides = ({ state }) => state === "settled") {
    const { clock, file } = this.inquiry.settings;
    const deadline = clock.now() + receiptWait + Math.min(Number(file.params.max_wait_ms), maxHeightWait);
    let found = await this.find();
    while (found !== void 0 && !found.isOwn && !decides(found.status) && isMoving(found) && clock.now() < deadline) {
      await this.inquiry.pause();
      found = await this.inspect(found.status.id) ?? await this.find();
    }
    return found;
  }
  /** Returns the intent that a quorum has taken, or else a pending one, the wish's own first. */
  async find() {
    const asked = new Set(this.unrelated);
    const pending = [];
    for await (const id of this.candidates()) {
      const found = asked.has(id) ? void 0 : await this.inspect(id);
      asked.add(id);
      if (found !== void 0 && isTaken(found.status)) {
        return found;
      }
      if (found !== void 0 && !isStalled(found.status)) {
        pending.push(found);
      }
    }
    return pending.find((found) => found.isOwn) ?? pending.find(isMoving) ?? pending[0];
  }
  /** Returns another intent that the preferred node shows on the nonce. It is for advice alone, so it asks no further node. */
  async holder() {
    const { settings, nodes, signal } = this.inquiry;
    const own = this.signatures.map((signed) => intentId(settings.network, signed));
    try {
      for await (const id of this.listedBy(nodes.order()[0], settings.answerTimeout)) {
        const found = own.includes(id) ? void 0 : await this.inspect(id, false);
        if (found !== void 0) {
          return found;
        }
      }
    } catch {
      throwIfAborted2(signal);
    }
    return void 0;
  }
  /** Yields the intents that may have the nonce, the cheapest guesses first. */
  async *candidates() {
    const { settings, nodes } = this.inquiry;
    yield* this.signatures.map((own) => intentId(settings.network, own)).reverse();
    yield* idsIn(this.refusal);
    yield* [...nodes.given].filter(([, { signed }]) => shareNonce(signed, this.last)).map(([id]) => id);
    const order3 = nodes.order();
    yield* this.listedByEach(order3, order3.length > 1 ? firstReadingLimit : Infinity);
    for (const record of await settings.store.active([nonceTagOf(this.last)])) {
      if (record.receipt && signaturesOf(settings.network, record).some((paid) => shareNonce(paid, this.last))) {
        yield record.receipt.id;
      }
    }
  }
  /** Reads the histories of some nodes. One slow node may be faulty, but two show that the history is long. */
  async *listedByEach(order3, limit) {
    const slow = [];
    for (const node of order3) {
      try {
        if ((yield* this.listedBy(node, limit)) === "slow") {
          slow.push(node);
        }
      } catch {
        throwIfAborted2(this.inquiry.signal);
      }
    }
    if (slow.length > 1) {
      yield* this.listedByEach(slow, limit * limitGrowth);
    }
  }
  async *listedBy(node, limit) {
    const { settings: { clock }, nodes, signal } = this.inquiry;
    const { from, nonce } = this.last;
    const mayHaveNonce = (row) => row.has("id") && row.raw("leg") !== "share" && row.textOr("signer", from) === signingKey(this.last) && (row.has("nonce") ? row.amount("nonce") === nonce : row.textOr("direction", "") !== "in");
    const { floor, isFree: isFree2 } = await this.inquiry.nonces(from, signingKey(this.last), node);
    if (isFree2(nonce)) {
      return "ended";
    }
    const deadline = clock.now() + limit;
    let left = maxRows2;
    let listed = 0;
    let after = "";
    for await (const page of historyPages(nodes, from, new URLSearchParams(), signal, { first: node, most: maxPages2 })) {
      for (const list2 of ["unsettled", "history"]) {
        const ids = page.objects(list2).filter(mayHaveNonce).slice(0, left).map((row) => row.id("id"));
        yield* ids;
        left -= ids.length;
        if (left === 0 || nonce > floor && ids.some((id) => !this.unrelated.has(id))) {
          return "ended";
        }
      }
      const next = page.textOr("next", "");
      listed += page.objects("history").length;
      if (next === "" || next === after || listed >= maxListed) {
        break;
      }
      if (clock.now() >= deadline) {
        return "slow";
      }
      after = next;
    }
    return "ended";
  }
  async inspect(id, isThorough = true) {
    const { settings, nodes, signal } = this.inquiry;
    const signed = this.signatures.find((own) => intentId(settings.network, own) === id);
    const status = await fetchStatus(settings, nodes, id, signal, { all: isThorough, final: isThorough, expires: signed?.expires }).then((told) => isThorough ? recall(settings, nodes, told, signal) : told).catch(() => throwIfAborted2(signal));
    const intent = status?.intent ?? signed;
    if (status === void 0 || intent === void 0) {
      return void 0;
    }
    const isOwn = isAmong(settings.network, this.signatures, intent, this.omitted);
    const time = "accepted" in status ? status.accepted.header.time : intent.created;
    if (!isOwn && !(shareNonce(intent, this.last) && this.isRemembered(time))) {
      this.unrelated.add(id);
      return void 0;
    }
    if (status.state === "unknown" || status.state === "dropped") {
      return void 0;
    }
    if (!isThorough) {
      return { status, intent, isOwn, proof: void 0 };
    }
    return { status, intent, isOwn, proof: status.state === "settled" ? proofOf(isOwn ? "own" : "other") : void 0 };
  }
  /** Reports whether a use of the nonce at a time excludes all signatures. The network forgets a session key's nonces. */
  isRemembered(time) {
    const longest = BigInt(Math.max(...Object.values(this.inquiry.settings.network.maxAge).map(Number)));
    const isNear = (own) => own.expires - longest <= time && time <= own.created + longest;
    return signingKey(this.last) === this.last.from || this.signatures.every(isNear);
  }
};
function idsIn(text3) {
  return text3.match(/bafkrei[a-z2-7]{52}/) ?? [];
}

// packages/client/dist/successors.js
var successorOf = (ask) => ({ ...ask, nonce: ask.nonce + nonceWindow });
var offerReference = (first) => `paradox offer ${first}`;
async function fetchOffer(settings, nodes, id, signal, options = {}) {
  const { network } = settings;
  const { latest } = options;
  const { successor: announced, ...own } = await fetchStatus(settings, nodes, latest ? intentId(network, latest) : id, signal, options);
  let status = await recall(settings, nodes, own, signal, options.glance);
  let expected = announced;
  for (let ask = status.intent ?? latest; ask?.kind === "ask" && mayHaveMoved(status); ask = status.intent) {
    const successor = intentId(network, successorOf(ask));
    const next = await fetchStatus(settings, nodes, successor, signal, { ...options, share: void 0 });
    if (next.state !== "unknown") {
      status = next;
      expected = next.successor;
    } else if (expected === successor || await isPromised(settings, id, ask)) {
      const why = { code: "deferred", detail: movingDetail };
      return { id, node: status.node, ...status.intent && { intent: status.intent }, state: "pending", why, successor };
    } else {
      break;
    }
  }
  return status.id === id ? status : { ...status, id, successor: status.id };
}
var mayHaveMoved = (s) => s.state === "unknown" || s.state === "dropped" && s.why.code !== "expired";
async function isPromised({ store, shared, clock }, id, ask) {
  const offer = shared ? void 0 : (await store.get(offerReference(id)))?.offer;
  const isOpen = offer !== void 0 && offer.ended === void 0 && ask.expires + margin >= clock.now() / 1e3;
  return isOpen && (offer.move !== void 0 || offer.nonces.includes(`${successorOf(ask).nonce}`));
}
var maxMovesApart = 64n;
async function priceReference({ network, store }, ask) {
  const referenceOf2 = (nonce) => `new price of ${intentId(network, { ...ask, nonce })}`;
  for (let moves = 0n; ask.quantity !== void 0 && moves <= maxMovesApart; moves++) {
    for (const nonce of [ask.nonce - moves * nonceWindow, ask.nonce + moves * nonceWindow]) {
      if (nonce > 0n && await store.get(referenceOf2(nonce)) !== void 0) {
        return referenceOf2(nonce);
      }
    }
  }
  return referenceOf2(ask.nonce);
}

// packages/client/dist/moved.js
var isFarBehind = ({ floor, next, taken }, nonce) => [next === 0n ? floor + nonceWindow : next - 1n, ...taken].some((used) => used > nonce + nonceWindow / 2n);
var floorLag = 5e3;
async function awaitFloor(q, ask, timeout2) {
  const { clock } = q.settings;
  for (const deadline = clock.now() + timeout2; ; await q.pause()) {
    const nonces = await askNonces(q.nodes, ask.from, ask.from, q.signal);
    if (nonces.floor >= ask.nonce || clock.now() >= deadline) {
      return nonces;
    }
  }
}
function announcesMove(network, intent) {
  if (intent?.kind !== "cancel") {
    return false;
  }
  const { from, nonce, created, expires } = intent;
  return expires + 1n === createCancelIntent(network, { from, nonce, created }).expires;
}
async function followMoves(q, ask) {
  const nonces = await askNonces(q.nodes, ask.from, ask.from, q.signal);
  const hasYielded = async () => ask.nonce <= nonces.floor && announcesMove(q.settings.network, (await new Search(q, [ask]).find())?.intent);
  if (!isFarBehind(nonces, ask.nonce) && !await hasYielded()) {
    return { latest: ask };
  }
  const next = successorOf(ask);
  const { state } = await q.status(ask);
  const canReturn = state === "dropped" && ask.expires + margin >= await q.now() && isFree(await awaitFloor(q, ask, floorLag), next.nonce);
  if ((await q.status(next)).intent !== void 0) {
    return followMoves(q, next);
  }
  return canReturn ? { latest: next, previous: ask } : { latest: ask, movable: state === "pending" };
}

// packages/client/dist/prices.js
function conflict(next, old, shown) {
  const sameMint = old.mint === next.mint;
  switch (`${next.kind} beside ${old.kind}`) {
    case "ask beside ask":
      return sameMint && old.amount < next.amount && `a cheaper ask for the item stays open: ${old.id}; cancel it, or use changePrice`;
    case "ask beside lot":
      return `your lot ${old.id} auctions the item from ${shown}, and its bidders can buy the new ask instead`;
    case "lot beside ask":
      return `your ask ${old.id} for the item stays open, so a bidder can buy it for ${shown} instead`;
    case "bid beside ask":
      return sameMint && old.amount <= next.amount && `the ask ${old.id} offers the item for ${shown}, so you can buy it now`;
    case "bid beside bid":
      return (!sameMint || old.amount > next.amount) && `your bid ${old.id} on the item stays open, so the seller can still take ${shown}`;
    default:
      return false;
  }
}
async function standingPrices(q, wallet2, next, known = []) {
  const { network } = q.settings;
  const { item } = next;
  const found = /* @__PURE__ */ new Map();
  const add = async (old, isOpen) => {
    const { decimals, symbol } = mintOf(network, old.mint);
    const warning = conflict(next, old, `${formatDecimal(old.amount, decimals)} ${symbol}`);
    if (warning !== false && await isOpen?.() !== false) {
      found.set(old.id, { ...old, warning });
    }
  };
  const asks = await fetchAsks(q.settings, q.nodes, { item, ...next.kind !== "bid" && { from: wallet2 } }, q.signal);
  for (const { id, ask } of asks.filter((open) => next.kind !== "bid" || (open.ask.to ?? wallet2) === wallet2)) {
    await add({ kind: "ask", id, ask, item, mint: ask.mint, amount: ask.amount });
  }
  const links = (kind) => storedLinks(q.settings, `${kind} ${wallet2} ${item} `);
  for (const lot of (await links("lot")).map((link) => readLot(network, link))) {
    const { id, link, mint, least: amount } = lot;
    await add({ kind: "lot", id, link, item, mint, amount }, async () => await q.sellerObstacle(lot) === void 0);
  }
  for (const bid of [...(await links("bid")).map((link) => readBid(network, link)), ...known.filter((b) => b.bidder === wallet2 && b.item === item)]) {
    const { id, link, mint, amount } = bid;
    await add({ kind: "bid", id, link, item, mint, amount }, async () => !["over", "won"].includes((await q.bidStatus(bid)).state));
  }
  return [...found.values()];
}
async function warnOfStanding(q, wallet2, next, known) {
  return warnOfPrices(q, await standingPrices(q, wallet2, next, known).catch(() => []));
}
async function refuseUndercut(q, ask, replaced) {
  const standing2 = (await standingPrices(q, ask.from, ask)).filter((s) => s.ask === void 0 || !replaced?.(s.ask));
  const cancelled = /* @__PURE__ */ new Set();
  for (const { id, ask: old } of standing2) {
    if (old === void 0 || old.to !== void 0 && old.to !== ask.to) {
      continue;
    }
    const { holder } = await q.holder(old);
    const isCancelled = holder === void 0 ? (await standingPrices(q, ask.from, ask)).every((s) => s.id !== id) : holder.kind === "cancel" && !announcesMove(q.settings.network, holder);
    if (!isCancelled) {
      throw wrongArgument("amount", `the cheaper ask ${id} for the item stays open, and a buyer could take that; use changePrice, or cancel it first`);
    }
    cancelled.add(id);
  }
  return standing2.filter(({ id }) => !cancelled.has(id));
}
function warnOfPrices(q, standing2) {
  if (standing2.length > 0) {
    q.settings.onWarning({ node: "", error: new Error(standing2.map((s) => s.warning).join("; ")), standing: standing2 });
  }
  return standing2;
}

// packages/client/dist/bids.js
var tooLate = "it is too late: the wallet has bought the item";
var day = 86400n;
var maxBids = 1e3;
var band = 256n;
var localAddress = /^https?:\/\/(localhost|\[::1\]|(127|10|192\.168|172\.(1[6-9]|2\d|3[01]))(\.\d+)+)([:/]|$)/;
var randomByte = () => BigInt(crypto.getRandomValues(new Uint8Array(1))[0]);
function pickNonce({ floor, isFree: isFree2 }, top, count, reserved = /* @__PURE__ */ new Set()) {
  const shuffle = randomByte();
  for (let k = 0n; k < nonceWindow; k++) {
    const first = floor + 1n + (top - 1n + nonceWindow - (k ^ shuffle)) % nonceWindow;
    if (Array.from({ length: count }, (_, n) => first + BigInt(n)).every((n) => isFree2(n) && !reserved.has(n))) {
      return first;
    }
  }
  throw bidError("the key has no free nonce; wait until its intents have settled");
}
function directNonce(seller) {
  const beyond = seller.floor + nonceWindow + reachAfterUpkeep - randomByte() % (reachAfterUpkeep / 2n);
  return seller.awaitsUpkeep(beyond) ? beyond : pickNonce(seller, reach - band, 1);
}
function seconds3(name, value) {
  demand(Number.isSafeInteger(value) && value > 0, `${name} must be a whole number of seconds above zero`);
  return BigInt(value);
}
async function royaltyTerm(q, sale) {
  const royalty = await royaltyDue(q, sale);
  return royalty > 0n ? { royalty } : {};
}
var areSiblings = (a, b) => a.bidder === b.bidder && a.signer === b.signer && a.item === b.item;
var Bids = class {
  settings;
  nodes;
  time;
  sender;
  intents;
  // One call at a time chooses nonces of a key.
  keys = new Lock();
  constructor(settings, nodes, time, sender, intents) {
    this.settings = settings;
    this.nodes = nodes;
    this.time = time;
    this.sender = sender;
    this.intents = intents;
  }
  calls() {
    const { network } = this.settings;
    const inquiry = (options) => new Inquiry(this.settings, this.nodes, this.time, options?.signal);
    const signing = (optional2, call) => async (w, options) => {
      checkWish(this.settings, w, optional2, options);
      this.settings.shared?.admit("bid");
      return call(w, inquiry(options));
    };
    return {
      openLot: signing(["step", "tries"], (w, q) => this.keys.run(w.signer.address, () => this.open(w, q), q.signal)),
      bid: signing(["from", "lifetime", "bids"], (w, q) => this.keys.run(w.signer.address, () => this.bid(w, q), q.signal)),
      readLot: (lot) => readLot(network, lot),
      readBid: (bid) => readBid(network, bid),
      bidStatus: async (bid, options) => inquiry(options).bidStatus(this.bidIn(bid)),
      withdrawBid: signing([], (w, q) => this.keys.run(w.signer.address, () => this.withdraw(w.signer, this.bidIn(w.bid), q), q.signal)),
      acceptBid: signing([], (w, q) => this.accept(w.signer, this.bidIn(w.bid), q)),
      closeLot: signing([], (w, q) => this.close(w.signer, this.lotIn(w.lot), w.bids, q)),
      standingPrices: (w, options) => this.standing(w, inquiry(options)),
      ownLots: async (wallet2) => (await storedLinks(this.settings, `lot ${wallet2} `)).map((link) => readLot(network, link)),
      ownBids: async (wallet2) => (await storedLinks(this.settings, `bid ${wallet2} `)).map((link) => readBid(network, link))
    };
  }
  lotIn(text3) {
    return readLot(this.settings.network, onlyLink(linkOf(text3), "lot"));
  }
  bidIn(text3) {
    return readBid(this.settings.network, onlyLink(linkOf(text3), "bid"));
  }
  async standing(w, q) {
    demand(["ask", "lot", "bid"].includes(w.kind), "kind must be ask, lot or bid");
    const wallet2 = parseKey(w.wallet);
    const mint = mintOf(this.settings.network, w.mint);
    const price = { kind: w.kind, item: itemOf(wallet2, w.item), mint: mint.mint, amount: parseAmount(w.amount, mint) };
    return standingPrices(q, wallet2, price, this.readAll(w.bids ?? []).bids);
  }
  async open(w, q) {
    const { network } = this.settings;
    demand(w.shares === void 0, "a lot cannot have shares, and pays only its royalty");
    const seller = w.signer.address;
    const mint = mintOf(network, w.mint);
    const item = itemOf(seller, w.item ?? "");
    const opened = await q.openingTime(item);
    const ends2 = opened + seconds3("duration", w.duration);
    const terms = {
      seller,
      item,
      mint: mint.mint,
      least: parseAmount(w.least, mint),
      step: parseAmount(w.step ?? 1n, mint),
      opened,
      ends: ends2,
      expires: ends2 + this.usualLifetime(),
      nonce: 1n,
      tries: w.tries ?? 3,
      ...await royaltyTerm(q, { seller, item, mint: mint.mint })
    };
    checkTerms(network, terms);
    const obstacle = await q.seconded((at) => at.sellerObstacle(terms));
    demand(obstacle === void 0, obstacle ?? "");
    const page = await this.page(w, q);
    await warnOfStanding(q, seller, { kind: "lot", item, mint: mint.mint, amount: terms.least });
    await this.makeRoom(w.signer, terms.tries, q);
    terms.nonce = await this.ownNonce(seller, w.signer, terms.tries, await this.reserved(seller, seller, q), q);
    const { sig } = await signText(w.signer, lotText(network, terms), { signal: q.signal });
    const lot = readLot(network, `${page}#lot:${lotData(network, terms, sig)}`);
    const frame = createCancelIntent(network, { from: seller, nonce: lot.nonce, created: ends2, lifetime: Number(lot.expires - ends2) });
    await this.keep("lot", lot, frame);
    return lot;
  }
  /** Returns the nonce of a lot or a bid. Upkeep comes first if it would lie above the reach. */
  async ownNonce(from, signer, count, reserved, q) {
    const pick = (nonces) => pickNonce(nonces, reach, count, reserved);
    const hasRoom = (nonces) => {
      try {
        return pick(nonces) <= nonces.floor + reach;
      } catch {
        return false;
      }
    };
    return pick(await this.noncesAfterUpkeep(from, signer, hasRoom, q));
  }
  /** Returns the nonces of a key. Unless they have room, it first removes what holds the oldest one. */
  async noncesAfterUpkeep(from, signer, hasRoom, q) {
    await this.intents.admit(from, signer, { signal: q.signal });
    const read = () => q.nonces(from, signer.address);
    const nonces = await read();
    if (hasRoom(nonces)) {
      return nonces;
    }
    await this.intents.keeper(from, signer, { signal: q.signal }).awaitRoom("ask", () => read().then(hasRoom));
    return read();
  }
  /** Cancels the lowest free nonces if no lot fits into the top bands. Unused tries leave gaps, and without payments the floor would stay for good. */
  async makeRoom(signer, count, q) {
    const { floor, isFree: isFree2 } = await q.nonces(signer.address);
    const free = Array.from({ length: Number(reach) }, (_, k) => floor + 1n + BigInt(k)).filter(isFree2);
    if (!free.some((n, k) => n > floor + reach - 2n * band && free[k + count - 1] === n + BigInt(count - 1))) {
      for (let k = 0; k < count; k++) {
        await this.intents.skipNonce(signer, { signal: q.signal });
      }
    }
  }
  async bid(w, q) {
    const { network } = this.settings;
    if (w.lot !== void 0 && (w.item ?? w.mint ?? w.lifetime) !== void 0) {
      throw wrongArgument("lot", "it sets the item, the mint and the lifetime");
    }
    const page = await this.page(w, q);
    const lot = w.lot === void 0 ? void 0 : this.lotIn(w.lot);
    const now = await q.now();
    const placed = lot !== void 0 && now >= lot.opened ? now : await q.openingTime(lot?.item ?? String(w.item));
    const terms = w.lot === void 0 ? await this.directTerms(w, placed, q) : this.lotIn(w.lot);
    const draft = { bidder: parseKey(w.from ?? w.signer.address), signer: w.signer.address, amount: parseAmount(w.amount, mintOf(network, terms.mint)), placed };
    checkOffer(network, terms, draft);
    demand(terms.opened <= placed + tolerance, "the lot is dated in the future");
    demand(await q.hasTryLeft(terms), "the seller has no try left");
    const nonces = await q.nonces(draft.bidder, draft.signer);
    const given = this.readAll(w.bids ?? []).bids;
    const siblings = await this.siblings({ ...draft, item: terms.item }, given, q);
    const reserved = /* @__PURE__ */ new Set([...await this.reserved(draft.bidder, draft.signer, q), ...siblings.map((b) => b.nonce)]);
    const open = siblings.filter((b) => b.seller === terms.seller && nonces.isFree(b.nonce)).sort((a, b) => Number(b.placed - a.placed));
    const earlier = open.find((b) => given.includes(b)) ?? open[0];
    const offer = { ...draft, nonce: earlier?.nonce ?? await this.ownNonce(draft.bidder, w.signer, 1, reserved, q) };
    const standing2 = await q.seconded((at) => at.bidderObstacle(terms, offer));
    const obstacle = standing2?.state === "over" ? standing2.detail : await q.seconded((at) => at.sellerObstacle(terms));
    demand(obstacle === void 0, obstacle ?? "");
    await warnOfStanding(q, offer.bidder, { kind: "bid", item: terms.item, mint: terms.mint, amount: offer.amount }, siblings);
    if (offer.signer === offer.bidder) {
      await this.intents.owner(w.signer, { signal: q.signal }).cancelOldAsks(askOf(network, terms, offer, 0));
    }
    const sigs = [];
    while (sigs.length < terms.tries) {
      sigs.push((await signIntent(network, w.signer, buyOf(network, terms, offer, sigs.length), { signal: q.signal })).sig);
    }
    const head = w.lot === void 0 ? lotData(network, terms, "") : new Link2(onlyLink(linkOf(w.lot), "lot"), "lot").data;
    const bid = readBid(network, `${page}#bid:${head}${offerData(offer, sigs)}`);
    await this.keep("bid", bid, bid.buys[0]);
    return bid;
  }
  async directTerms(w, now, q) {
    const { network } = this.settings;
    const mint = mintOf(network, w.mint);
    const { owner: seller } = await q.item(w.item);
    const terms = {
      seller,
      item: w.item,
      mint: mint.mint,
      least: parseAmount(w.amount, mint),
      step: 1n,
      opened: now,
      ends: now,
      expires: now + (w.lifetime === void 0 ? this.usualLifetime() : seconds3("lifetime", w.lifetime)),
      nonce: directNonce(await q.nonces(seller)),
      tries: 1,
      ...await royaltyTerm(q, { seller, item: w.item, mint: mint.mint })
    };
    checkTerms(network, terms);
    return terms;
  }
  async withdraw(signer, bid, q) {
    demand(signer.address === bid.signer, `only ${bid.signer}, which has signed the bid, can withdraw it`);
    const live = await this.siblings(bid, [bid], q);
    for (const last of new Map(live.map((b) => [b.nonce, b])).values()) {
      await this.useNonce(signer, last, q);
      const { intent } = await this.userOfNonce(last, q);
      demand(!isAmong(this.settings.network, bid.buys, intent), tooLate);
    }
    for (const b of [bid, ...live.filter((other) => other.nonce === bid.nonce || bid.lot !== void 0 && other.lot?.id === bid.lot.id)]) {
      demand((await q.submission(b))?.state !== "won", tooLate);
    }
  }
  /** Returns the intent that a quorum has taken with the nonce of a bid. Without that proof, the bid could still buy. */
  async userOfNonce(bid, q) {
    const found = await new Search(q, bid.buys).decisive(isTaken);
    demand(found !== void 0 && isTaken(found.status), "no proof shows that the bid is withdrawn; try again later");
    return found;
  }
  /** Cancels the nonce of a bid and waits until it is used. It spares a payment that has taken the nonce. */
  async useNonce(signer, bid, q) {
    const buy = bid.buys[0];
    const { floor, highest, isFree: isFree2 } = await q.nonces(bid.bidder, bid.signer);
    const { holder, sure } = isFree2(bid.nonce) || bid.nonce > highest ? { holder: buy, sure: true } : await q.holder(buy);
    if (holder === void 0 || isTaken(await q.status(holder))) {
      demand(holder !== void 0 || sure || bid.nonce <= floor, "the wallet has too many pending intents to tell; try again later");
      return;
    }
    const ask = holder.kind === "buy" ? (await q.status(holder.ask)).intent : void 0;
    const isBid = holder.kind === "buy" && ask === void 0 || ask?.kind === "ask" && ask.item === bid.item && ask.memo?.startsWith(memoPrefix) === true;
    demand(isBid || holder.kind === "cancel", `a pending ${holder.kind} has the nonce of the bid, and ends it by settling; try again later`);
    const cancel = isBid ? (await this.intents.cancel({ signer, intent: holder }, { signal: q.signal })).signed : holder;
    for (let s = await q.status(cancel); !isTaken(s); s = await q.status(cancel)) {
      if (s.state === "dropped" && s.why.code !== "expired") {
        return;
      }
      demand(s.state === "pending" && !isStalled(s), `the cancel ${s.id} was not taken, so the bid is not withdrawn`);
      await q.pause();
    }
  }
  async accept(signer, bid, q) {
    demand(bid.lot === void 0, "the bid is on a lot; close that");
    const clashes = (await this.reserved(bid.seller, bid.seller, q)).has(bid.terms.nonce) && await q.submission(bid) === void 0;
    demand(!clashes, "the bid names a nonce that the seller needs for something else; ask for a new bid");
    await this.noncesAfterUpkeep(signer.address, signer, (nonces) => !nonces.awaitsUpkeep(bid.terms.nonce), q);
    const { sale, skipped } = await this.closing(signer, bid.terms, q).run([bid]);
    demand(sale !== void 0, skipped[0]?.reason ?? "");
    return sale;
  }
  async close(signer, lot, links, q) {
    const { bids, invalid: invalid6 } = this.readAll(links);
    for (const { reason } of invalid6) {
      this.settings.onNotice({ node: "", error: new Error(`the closing skips a damaged link: ${reason}`) });
    }
    const foreign = bids.filter((b) => b.lot?.id !== lot.id).map(({ link }) => ({ link, reason: "it is not a bid on this lot" }));
    const { sale, skipped } = await this.closing(signer, lot, q).run(bids.filter((b) => b.lot?.id === lot.id));
    return { sale, skipped: [...invalid6, ...foreign, ...skipped] };
  }
  closing(signer, terms, q) {
    return new Closing(q, this.sender, this.intents.owner(signer, { signal: q.signal }), signer, terms);
  }
  readAll(links) {
    demand(links instanceof Array && links.length <= maxBids, `bids must be a list of at most ${maxBids}`);
    const bids = [];
    const invalid6 = [];
    let spare = maxBids - links.length;
    const found = links.map(linkOf).flatMap((text3) => {
      const all = linksIn(text3);
      if (all.length - 1 > spare) {
        return [text3];
      }
      spare -= all.length - 1;
      return all;
    });
    for (const link of new Set(found)) {
      try {
        bids.push(readBid(this.settings.network, link));
      } catch (error) {
        invalid6.push({ link, reason: isParadoxError(error, PARADOX_ERROR__CLIENT__BID) ? error.context.detail : String(error) });
      }
    }
    return { bids, invalid: invalid6 };
  }
  /** Returns a key's unexpired bids on an item, among the given ones and in the store. */
  async siblings(of, given, q) {
    const now = await q.now();
    const stored = (await storedLinks(this.settings, `bid ${of.bidder} ${of.item} `)).map((link) => readBid(this.settings.network, link));
    return [...stored, ...given].filter((b) => areSiblings(b, of) && b.expires + margin >= now);
  }
  /** Returns the nonces of a key that the store's intents, lots and bids may still use. It deletes old lots and bids. */
  async reserved(wallet2, signer, q) {
    const { network, store } = this.settings;
    const now = await q.now();
    const nonces = /* @__PURE__ */ new Set();
    for (const { reference, wish, text: text3, link } of await store.list()) {
      const i = parseIntentText(network, text3);
      if (link !== void 0 && i.expires + day < now) {
        await store.delete(reference);
      } else if (i.from === wallet2 && signingKey(i) === signer && i.expires + margin >= now) {
        const count = link !== void 0 && wish === "lot" ? new Link2(link, "lot").integer("tries") : 1n;
        for (let k = 0n; k < count; k++) {
          nonces.add(i.nonce + k);
        }
      }
    }
    return nonces;
  }
  /** Stores a link. Every record needs an intent: `frame` has the key, the nonce and the expiry, and is never sent from there. */
  keep(wish, { link, id, item }, frame) {
    const { network, store } = this.settings;
    const reference = `${wish} ${frame.from} ${item} ${id}`;
    return store.set({ reference, wish, link, named: true, known: true, id: intentId(network, frame), text: intentText(network, frame) });
  }
  usualLifetime() {
    const { maxAge } = this.settings.network;
    return BigInt(Math.min(Number(maxAge.default), Math.ceil(Number(maxAge.ask) / 2), Number(day)));
  }
  async page({ page }, q) {
    const own = page ?? walletPage(this.settings);
    if (page !== void 0 || !localAddress.test(own)) {
      return own.split("#")[0];
    }
    const named = await this.nodes.ask({ path: "/api/status", signal: q.signal }, (a) => a.has("join") ? a.object("join").textOr("wallet", "") : "").catch(() => "");
    return /^https?:[^#\s]{1,1000}$/.test(named) ? named : own;
  }
};

// packages/client/dist/arrived.js
async function isInEffect({ nodes, signal }, change) {
  const sessions = await fetchSessions(nodes, change.from, signal);
  const live = sessions.filter(({ key, revoke }) => key === change.to && revoke === "");
  if (change.kind === "session") {
    return live.some((s) => s.mint === change.mint && BigInt(s.expires) === change.expires && s.used < s.maxVolume);
  }
  const pending = await fetchPendingSessions(nodes, change.from, signal);
  return live.length === 0 && pending.every(({ key }) => key !== change.to);
}
async function search(inquiry, draft) {
  const { network, store } = inquiry.settings;
  const like = ({ nonce, created }) => ({ ...draft, nonce, created, expires: created + draft.expires - draft.created });
  for (const { id, reference, text: text3 } of (await store.active()).filter(isUnfinished)) {
    const stored = parseIntentText(network, text3);
    const change = like(stored);
    if (!isSameWish(network, change, stored)) {
      continue;
    }
    const status = await inquiry.status(id);
    const { node, state, intent: signed } = status;
    const hasArrived = state !== "unknown" && state !== "dropped" && signed !== void 0 && !isStalled(status);
    if (hasArrived && await isInEffect(inquiry, change)) {
      return { id, node, state, signed, reference, resumed: true };
    }
  }
  return void 0;
}
function findArrived(inquiry, draft) {
  return search(inquiry, draft).catch(() => {
    throwIfAborted2(inquiry.signal);
    return void 0;
  });
}
async function closeEarlier({ settings }, key, { id, signed, state }) {
  const { network, store, turns } = settings;
  const isReplaced = (old) => (old.kind === "session" || old.kind === "revoke") && old.from === signed.from && old.to === key && old.created <= signed.created && (signed.kind !== "session" || old.kind === "session" && old.mint === signed.mint);
  for (const record of state === "dropped" ? [] : (await store.active()).filter((r) => isUnfinished(r) || isFailedOpening(r))) {
    if (record.id !== id && !turns.active.has(record.reference) && isReplaced(parseIntentText(network, record.text))) {
      await store.set(inStage(record, "taken"));
    }
  }
}

// packages/client/dist/openings.js
var repeatTime = 3600;
var asFailedOpening = (record, now) => ({ ...inStage(record, "refused"), retryUntil: Math.floor(now / 1e3) + repeatTime });
var awaitsRepeat = (r) => !r.named && (isFailedOpening(r) || isUnfinished(r));
async function findRepeatedOpening(settings, plan) {
  const { network, store, clock } = settings;
  const now = BigInt(Math.floor(clock.now() / 1e3));
  const isEqual3 = (record) => {
    const intent = parseIntentText(network, record.text);
    return !hasLapsed(record, intent, now) && isBuiltBy(network, intent, plan.build);
  };
  return (await store.active()).find((r) => awaitsRepeat(r) && isEqual3(r))?.reference;
}
async function failedOpenings({ network, store }) {
  const intents = (await store.active()).filter(awaitsRepeat).map((record) => parseIntentText(network, record.text));
  return intents.filter((intent) => intent.kind === "session");
}
async function keepFailedOpening(settings, store, id, reported) {
  const stored = (await store.active([id])).filter((record) => record.id === id);
  const kept = stored.find((record) => !isHold(record));
  const sent = kept ?? reported ?? stored[0];
  if (sent === void 0 || sent.named || settings.turns.active.has(sent.reference) || kept !== void 0 && isFailedOpening(kept)) {
    return;
  }
  if (parseIntentText(settings.network, sent.text).kind === "session") {
    const deleted = { ...sent, ...isHold(sent) && { reference: randomReference(), wish: "session []" } };
    delete deleted.revision;
    await store.set(asFailedOpening(kept ?? deleted, settings.clock.now()));
  }
}
async function closeProvenOpening(settings, store, id) {
  for (const record of await store.active([id])) {
    if (record.id === id && isFailedOpening(record) && !settings.turns.active.has(record.reference)) {
      await store.set(inStage(record, "taken"));
    }
  }
}

// packages/client/dist/budgets.js
var signatureLife = 600;
var termsOf = (maxVolume, payees2 = [], actions2 = []) => [maxVolume, [...payees2].sort(), actions2.filter((action) => action !== "cancel").sort()].join(";");
function lastBoundary(period, start, now) {
  return periodAt(period, start, now + maxStandingLife).start;
}
var Budget = class {
  settings;
  wish;
  key;
  now;
  /** The standing session that the call replaces. */
  replaced;
  /** The end of that session, if the call keeps it. */
  keptEnd = Infinity;
  /** The change that has given that session its terms, if it has failed for its caller. */
  failed;
  /** Throws if the terms are wrong. */
  constructor(settings, wish, key, now) {
    this.settings = settings;
    this.wish = wish;
    this.key = key;
    this.now = now;
    const { period, ends: ends2, lifetime = ends2 === void 0 ? 1 : ends2 - Number(now), subscription } = wish;
    if (period !== void 0 && !periods.includes(period)) {
      throw wrongArgument("period", "it must be minute, hour, day, week or month");
    }
    if (!Number.isInteger(lifetime) || lifetime < 1 || lifetime > maxStandingLife) {
      throw wrongArgument(ends2 === void 0 ? "lifetime" : "ends", `the session must last 1 to ${maxStandingLife} seconds, which is 366 days`);
    }
    if ([ends2, wish.lifetime, subscription].filter(Boolean).length > 1) {
      throw wrongArgument("ends", "only one of ends, lifetime and subscription can set the end");
    }
    if (subscription && period === void 0) {
      throw wrongArgument("period", "a subscription needs one");
    }
    this.build(1n, now);
  }
  get replaces() {
    return this.replaced !== void 0;
  }
  /** Returns the intent. Under the nonce of the listed session, it is that one's own, whose answer may be lost. */
  build(nonce, created) {
    const { network, file } = this.settings;
    const { signer, mint, maxVolume, payees: payees2, period, actions: actions2 = ["pay"] } = this.wish;
    const ends2 = this.endOf(Number(created));
    const window = file.params.slice_ms === void 0 ? 0 : Math.ceil(file.params.max_wait_ms / 1e3);
    const lifetime = Math.min(Math.max(signatureLife, 2 * window), file.maxAge.default, ends2 - Number(created));
    const replaces = this.replaced?.nonce === nonce ? this.failed?.replaces : this.replaced?.nonce;
    const terms = { key: this.key, mint, maxVolume, payees: payees2, period, actions: actions2, replaces, ends: BigInt(ends2) };
    return createBudgetIntent(network, { ...terms, from: signer.address, nonce, created, lifetime });
  }
  /** Finds the session to replace, once the key's other changes have settled. It returns an unsettled intent with the same terms. */
  async look(owner, mayWait = true) {
    const { now, wish } = this;
    this.keptEnd = Infinity;
    const draft = this.build(1n, now);
    const { mint } = draft;
    const { listed, opens, revokes } = await owner.changes(this.key);
    const current = listed.find((s) => s.key === this.key && s.mint === mint && s.expires > now && !isSpent(s));
    this.replaced = current?.standing;
    this.failed = await this.findFailedChange(draft);
    if (current?.standing !== void 0 && this.keepsEnd(current, draft)) {
      this.keptEnd = current.expires;
    }
    const moving = [...opens.filter(({ intent }) => intent.kind === "session" && intent.mint === mint), ...revokes].filter((s) => s.state === "accepted" || !isStalled(s) && (s.why === void 0 || s.why.code === "deferred"));
    const [only] = moving;
    if (moving.length === 1 && isBuiltBy(this.settings.network, only.intent, (nonce, created) => this.build(nonce, created))) {
      return { id: only.id, signed: only.intent, reference: "", node: only.node, state: only.state, resumed: true };
    }
    if (moving.length > 0 && mayWait) {
      await Promise.all(moving.map(({ id }) => owner.settles(id)));
      return this.look(owner, false);
    }
    if (current !== void 0 && (current.standing === void 0 || current.standing.period !== wish.period)) {
      const what = current.standing === void 0 ? "an ordinary session" : "a budget with another period";
      throw refusedError(this.key, "session_exists", `the key has ${what} in this mint; revoke it first`, "", current.standing ? "period" : "to");
    }
    if (wish.replaces !== void 0 && wish.replaces !== (this.replaced?.nonce ?? null)) {
      throw refusedError(this.key, "session_exists", "the key's terms have changed meanwhile; look at them again", "", "replaces");
    }
    if (wish.actions === void 0 && current?.actions.includes("buy") && !current.actions.includes("pay")) {
      throw wrongArgument("actions", "the key's budget can only buy, so a change must specify its actions");
    }
    return void 0;
  }
  /** Returns the stored change that has failed for its caller, and has set the listed session all the same. */
  async findFailedChange({ from, to, mint }) {
    const isListed2 = (i) => i.from === from && i.to === to && i.mint === mint && i.nonce === this.replaced?.nonce;
    return (await failedOpenings(this.settings)).find((i) => i.replaces !== void 0 && isListed2(i));
  }
  /** Reports whether the call specifies no end, and changes a session's terms or repeats a failed change. */
  keepsEnd({ maxVolume, standing: standing2, actions: actions2 }, draft) {
    const { ends: ends2, lifetime, subscription } = this.wish;
    if (ends2 !== void 0 || lifetime !== void 0 || subscription) {
      return false;
    }
    const terms = termsOf(draft.maxVolume, draft.payees, draft.actions);
    return this.failed !== void 0 || terms !== termsOf(maxVolume, standing2.payees, actions2);
  }
  defaultEnd(created) {
    const { period } = this.wish;
    const start = this.replaced?.start ?? created;
    return period === void 0 ? created + maxStandingLife : lastBoundary(period, start, created);
  }
  endOf(created) {
    const { ends: ends2, lifetime, subscription } = this.wish;
    if (ends2 !== void 0) {
      return ends2;
    }
    if (lifetime !== void 0) {
      return created + lifetime;
    }
    return Math.min(this.keptEnd, this.defaultEnd(created) - (subscription ? 1 : 0));
  }
};

// packages/client/dist/offers.js
var cancelledByUser = "its user has cancelled it";
var Offers = class {
  settings;
  lock;
  constructor(settings) {
    this.settings = settings;
    this.lock = settings.turns.offers;
  }
  /** Notes that an ask is this client's own. A wallet's asks share one record, because every call lists the store. */
  remember(ask, floor = 0n) {
    const { network, store } = this.settings;
    return this.lock.run("", async () => {
      const reference = this.asksOf(ask.from);
      const old = await store.get(reference);
      const text3 = intentText(network, ask);
      const open = Object.entries(old?.asks ?? {}).filter(([nonce]) => BigInt(nonce) > floor);
      const longest = old !== void 0 && parseIntentText(network, old.text).expires > ask.expires ? old : this.frame(reference, ask);
      await store.set({ ...longest, asks: { ...Object.fromEntries(open), [`${ask.nonce}`]: text3 } });
    });
  }
  /** Returns this client's ask with a nonce, unless its user has cancelled it. */
  async ownAsk(wallet2, nonce) {
    const text3 = (await this.settings.store.get(this.asksOf(wallet2)))?.asks?.[`${nonce}`];
    return text3 === void 0 ? void 0 : parseIntentText(this.settings.network, text3);
  }
  /** Returns a reason unless an intent is an open ask of this client. */
  async whyNotOwn(old) {
    const { network } = this.settings;
    const own = await this.ownAsk(old.from, old.nonce);
    return own && intentText(network, own) === intentText(network, old) ? void 0 : "it is not an open ask of this outbox";
  }
  /** Keeps an ask from being offered again. If it is this client's, it returns it or its latest successor. */
  end(wallet2, nonce, named) {
    const { network, store } = this.settings;
    const isNamed2 = (i) => named?.kind === void 0 || intentId(network, { ...i, nonce }) === intentId(network, named);
    return this.lock.run("", async () => {
      const own = await store.get(this.asksOf(wallet2));
      const ask = await this.ownAsk(wallet2, nonce).then((held) => held && isNamed2(held) ? held : void 0);
      if (own?.asks !== void 0 && ask !== void 0) {
        await store.set({ ...own, asks: Object.fromEntries(Object.entries(own.asks).filter(([other]) => other !== `${nonce}`)) });
      }
      const record = await this.find(wallet2, wallet2, nonce);
      if (record === void 0 || !isNamed2(parseIntentText(network, record.text))) {
        return ask;
      }
      await store.set({ ...record, offer: { ...record.offer, ended: cancelledByUser } });
      return record.offer.nonces.length > 1 ? parseIntentText(network, record.text) : ask;
    });
  }
  /** Stores the cancel of an intent. `ended` is the reason why it must not come back, if the caller knows one. */
  begin(old, cancel, ended) {
    const { network, store } = this.settings;
    return this.lock.run("", async () => {
      const text3 = intentText(network, old);
      const record = await this.find(old.from, signingKey(old), old.nonce) ?? { ...this.frame(offerReference(intentId(network, old)), old), offer: { nonces: [`${old.nonce}`] } };
      const { offer } = record;
      const move = offer.move ?? { text: text3, ..."sig" in old && { ask: attemptOf(network, old) }, cancel: attemptOf(network, cancel) };
      await store.set({ ...record, offer: { ...offer, move, ended: offer.ended ?? ended ?? await this.whyNotOwn(old) } });
    });
  }
  /** Stores the successor of a cancelled ask, unless the offer has ended or another tab has stored one. */
  succeed(reference, old, ask) {
    return this.update(reference, (record) => {
      const { nonces, move, ended } = record.offer;
      if (ended !== void 0 || move === void 0 || nonces.at(-1) !== `${old.nonce}`) {
        return record;
      }
      return { ...this.frame(reference, ask), offer: { nonces: [...nonces, `${ask.nonce}`], move: { ...move, successor: attemptOf(this.settings.network, ask) } } };
    });
  }
  /** Changes members of an offer's history. */
  change(reference, members) {
    return this.update(reference, (record) => ({ ...record, offer: { ...record.offer, ...members } }));
  }
  /** Returns the offers of a key. */
  async of(wallet2, signer) {
    return (await this.settings.store.active()).filter((record) => {
      const intent = record.offer && parseIntentText(this.settings.network, record.text);
      return intent?.from === wallet2 && signingKey(intent) === signer;
    });
  }
  async find(wallet2, signer, nonce) {
    return (await this.of(wallet2, signer)).find(({ offer }) => offer.nonces.includes(`${nonce}`));
  }
  update(reference, change) {
    return this.lock.run("", async () => {
      const record = await this.settings.store.get(reference);
      if (record?.offer !== void 0) {
        await this.settings.store.set(change({ ...record, offer: record.offer }));
      }
    });
  }
  asksOf(wallet2) {
    return `paradox asks ${this.settings.network.hash} ${wallet2}`;
  }
  /** Returns a record that no release sends or continues. */
  frame(reference, intent) {
    const { network } = this.settings;
    return { reference, wish: "upkeep", named: true, known: true, id: intentId(network, intent), text: intentText(network, intent) };
  }
};

// packages/client/dist/outboxstate.js
var allEnds = ["expired", "dropped", "lost"];
var finalReports = {
  paid: "report_paid",
  lost: "report_unpaid",
  foreign: "report_foreign"
};
var anew = { stage: "new", actions: ["sign_new"] };
function decide(fate, event) {
  return { ...fate, ...changeOf(fate, event) };
}
function changeOf(fate, event) {
  if ("proof" in event) {
    return afterProof(fate, event);
  }
  const final = finalReports[fate.stage];
  if ("hint" in event) {
    return final === void 0 ? afterHint(fate, event) : { actions: [final] };
  }
  switch (event.call) {
    case "repeat":
      return afterRepeat(fate, event);
    case "correct":
      return final === void 0 ? { stage: "refused", actions: ["seek", "renew"] } : { actions: [final] };
    case "restart":
      return { actions: fate.stage === "uncertain" ? ["send"] : [] };
    case "other_key":
      return passesOn(fate, event) ? anew : { actions: ["report_conflict"] };
  }
}
function passesOn({ stage }, { told }) {
  return told === "dropped" && stage !== "paid" || told === "unknown" && stage === "barred";
}
function afterRepeat({ stage }, { renews }) {
  if (stage === "lost" && renews.includes("lost")) {
    return anew;
  }
  const final = finalReports[stage];
  return final === void 0 ? { renews, actions: ["send"] } : { actions: [final] };
}
function afterHint({ stage, renews, cancel }, { hint }) {
  const mayHaveArrived = stage === "uncertain" || stage === "stalled" || stage === "taken";
  const refused2 = mayHaveArrived ? stage : "refused";
  const withheld = stage === "uncertain" ? "stalled" : refused2;
  const failed = stage === "new" || stage === "refused" ? { stage: "refused", actions: ["report"] } : { actions: ["report_uncertain"] };
  const renewal = { renews: renews.filter((end) => end === "lost"), actions: ["renew"] };
  const taken = { stage: "taken", actions: ["report"] };
  if (cancel && stage === "new" && (hint === "nonce_used" || hint === "equivocation")) {
    return failed;
  }
  switch (hint) {
    case "unanswered":
      return { stage: "uncertain", actions: [] };
    case "unsent":
      return failed;
    case "silence":
      return { stage: "uncertain", actions: ["report_uncertain"] };
    case "held":
      return taken;
    case "settled":
      return { stage: "taken", actions: ["seek", "report_pending"] };
    case "refusal":
      return { stage: withheld, actions: ["report"] };
    case "wrong_fee":
      return renews.includes("fee") ? { ...renewal, stage: refused2 } : { stage: withheld, actions: ["report"] };
    case "session_over":
      if (mayHaveArrived) {
        return { stage: "stalled", actions: ["report"] };
      }
      return { stage: stage === "refused" ? stage : "barred", actions: ["report"] };
    case "expired":
      return renews.includes("expired") ? renewal : failed;
    case "nonce_used":
      return { stage: refused2, actions: ["seek", "report_uncertain"] };
    case "equivocation":
      return { stage: withheld, actions: ["seek", "report"] };
    case "dropped":
      return renews.includes("dropped") ? { ...renewal, stage: "refused", actions: ["seek", "renew"] } : { stage: "refused", actions: ["seek", "report"] };
    case "stalled":
      return { stage: "stalled", actions: ["report"] };
    case "left_over":
      return renews.includes("expired") ? { ...renewal, stage: "stalled" } : taken;
    case "foreign":
      return stage === "new" ? { stage: "foreign", actions: ["report_foreign"] } : taken;
  }
}
function afterProof({ stage, renews }, { proof }) {
  if (proof === "own" && stage === "foreign") {
    return { actions: ["report_foreign"] };
  }
  if (proof === "own" || stage === "paid") {
    return { stage: "paid", actions: ["report_paid"] };
  }
  return renews.includes("lost") ? { ...anew, renews: [] } : { stage: "lost", actions: ["report_unpaid"] };
}

// packages/client/dist/owner.js
var maxSessions = 16;
var clockTolerance2 = 30n;
var isHeld = (s) => s.state === "accepted" || s.confirmed !== void 0;
var isTooLate = (error) => isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && ["nonce_used", "equivocation"].includes(error.context.code);
var termsOf2 = (i) => [i.mint, i.maxVolume, i.expires - i.created, i.actions.filter((a) => a !== "cancel"), i.ends && i.ends - i.created, i.period, i.payees, i.replaces].join(";");
var excludes = (s, draft) => s.key === draft.to && s.mint === draft.mint && !s.confirmed && !s.revoke && !isSpent(s) && s.expires > draft.created + clockTolerance2;
var Owner = class {
  parts;
  signer;
  signal;
  constructor(parts, signer, signal) {
    this.parts = parts;
    this.signer = signer;
    this.signal = signal;
  }
  /** Returns the unsettled opening that a draft repeats. Without one, it makes room for the session. */
  async beforeSession(draft) {
    const { listed, unsettled, opens, revokes } = await this.changes(draft.to);
    const live = listed.filter((s) => s.expires > draft.created);
    const current = live.find((s) => s.key === draft.to && s.mint === draft.mint);
    await this.cancelAll(revokes.filter(isStalled));
    const hasRunOut = (s) => isHeld(s) && current?.confirmed === true && isSpent(current);
    const isRevoked = (s) => revokes.some((r) => !isStalled(r) && r.intent.created >= s.intent.created);
    const isOver = (s) => isStalled(s) || s.intent.expires <= draft.created || hasRunOut(s) || isRevoked(s);
    const first = opens.find((s) => termsOf2(s.intent) === termsOf2(draft) && !isOver(s));
    if (first !== void 0) {
      return { id: first.id, signed: first.intent, reference: "", node: first.node, state: first.state, resumed: true };
    }
    if (listed.some((s) => excludes(s, draft))) {
      await this.withhold(draft);
    }
    const isIdle = (key) => live.every((s) => s.key !== key || isSpent(s)) && !unsettled.some((s) => s.key === key && s.isStanding);
    const spent = live.find(({ key }) => key !== draft.to && isIdle(key));
    const makesRoom = current === void 0 && live.length >= maxSessions && spent !== void 0;
    if (makesRoom) {
      await this.settles((await this.parts.revoke(spent.key)).id);
    }
    const hasWaited = await this.awaitOrder().catch(() => throwIfAborted2(this.signal));
    if ((makesRoom || hasWaited === true) && (await this.changes(draft.to)).listed.some((s) => excludes(s, draft))) {
      await this.withhold(draft);
    }
    return void 0;
  }
  /** Lets a second pass if the next nonce is below a used one, because within one second the nonces decide which intent is later. */
  async awaitOrder() {
    const mustWait = (await askNonces(this.parts.nodes, this.signer.address, this.signer.address, this.signal)).taken.size > 0;
    if (mustWait) {
      await this.parts.settings.clock.sleep(1e3, this.signal);
    }
    return mustWait;
  }
  /** Throws the refusal of a second session if every node would. A node could keep its signature, and renew the key with it later. */
  async withhold(draft) {
    const answers = await this.parts.nodes.askAll({ path: `/api/wallets/${this.signer.address}?limit=1`, signal: this.signal }, (a) => listedSessions(a).map(readSession));
    if (answers.every(({ answer }) => answer.some((s) => excludes(s, draft)))) {
      const id = intentId(this.parts.settings.network, draft);
      const detail = `key ${draft.to} has a session in this mint; revoke it first`;
      throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: answers[0].node, id, code: "session_exists", field: "to", detail, closing: false, unanimous: true });
    }
  }
  /** Cancels the pending sessions of a key. If that leaves nothing to revoke, it returns the last cancel. */
  async beforeRevoke(key) {
    const { listed, opens, unreadable: unreadable3 } = await this.changes(key);
    const isListed2 = listed.some((s) => s.key === key);
    const prompt = this.parts.settings.file.params.prompt_sessions !== void 0;
    const kept = prompt && !isListed2 ? opens.find(isHeld) ?? opens.find((s) => s.state === "pending" && s.why === void 0) : void 0;
    const cancel = await this.cancelAll(opens.filter((s) => (s !== kept || opens.length > 1) && !isHeld(s)));
    if (unreadable3 !== void 0) {
      throw unreadable3;
    }
    if (isListed2 || kept !== void 0) {
      return void 0;
    }
    const opened = await Promise.all(opens.map((s) => this.settles(s.id)));
    return opened.includes(true) ? void 0 : cancel;
  }
  /** Cancels the wallet's asks for the item of a buy that date from before it last parted with that. */
  async beforeBuy(draft) {
    const { intent: ask } = await this.status(draft.ask);
    return ask?.kind === "ask" && ask.from !== draft.from ? this.cancelOldAsks(ask) : void 0;
  }
  /** Does the same for the item of another wallet's ask. */
  async cancelOldAsks(ask) {
    const own = await this.asksFor(ask);
    if (own[0] !== void 0) {
      const { parted } = await this.lastSale(own[0].ask.item);
      const all = await Promise.all(own.map(async ({ id, ask: intent }) => ({ intent, status: await this.status(id) })));
      await this.cancelAll(all.filter(({ intent, status }) => isStalled(status) || intent.created <= parted));
    }
    return void 0;
  }
  /** Cancels the wallet's asks for an item that is outside the vault. A failure is only reported, since a deposit needs no intent. */
  async beforeDeposit(item) {
    try {
      await this.cancelAll((await this.asksFor({ item })).map(({ ask: intent }) => ({ intent })));
    } catch (cause) {
      throwIfAborted2(this.signal);
      this.parts.settings.onNotice({ node: "", error: new Error("old asks for the item may not be cancelled", { cause }) });
    }
  }
  async asksFor({ item, quantity }) {
    return quantity === void 0 ? fetchAsks(this.parts.settings, this.parts.nodes, { from: this.signer.address, item, show: "all" }, this.signal) : [];
  }
  /** Returns the time of the wallet's last settled sale of an item, or 0, once a new ask can follow the buy that has brought it back. */
  async beforeAsk({ item, created }) {
    const { parted, confirmed } = await this.lastSale(item);
    if (confirmed >= created) {
      await this.awaitOrder();
    }
    return parted;
  }
  /**
   * Returns the time of the height in which the wallet last sold an item, or 0. It covers the sales for which a node has no cutoff.
   * `confirmed` is the same for a wallet that has bought the item back in the open height.
   */
  lastSale(item) {
    return this.parts.nodes.ask({ path: `/api/items/${item}?limit=200`, signal: this.signal, accept: [404] }, (a) => {
      const confirmed = a.has("confirmed_parted") ? a.number("confirmed_parted") : 0;
      if (a.has("parted") && a.key("owner") === this.signer.address) {
        return { parted: a.number("parted"), confirmed };
      }
      const owners = a.has("history") ? a.objects("history") : [];
      const next = owners[owners.findIndex((o, k) => k > 0 && o.key("owner") === this.signer.address) - 1];
      return { parted: next?.has("time") === true ? next.number("time") : 0, confirmed };
    });
  }
  /** Returns the wallet's sessions, and its unsettled sessions and revokes of a key. */
  async changes(key) {
    const { listed, unsettled, revoking } = await this.parts.nodes.ask({ path: `/api/wallets/${this.signer.address}?limit=1`, signal: this.signal }, (a) => ({
      listed: listedSessions(a).map(readSession),
      unsettled: unsettledSessions(a).map((s) => ({ id: s.text("id"), key: s.key("key"), isStanding: s.has("nonce") })),
      revoking: a.texts("pending_revokes")
    }));
    const ids = [...unsettled.filter((s) => s.key === key).map((s) => s.id), ...revoking];
    const found = { session: [], revoke: [] };
    let unreadable3;
    for (const id of ids) {
      const status = await this.status(parseIntentId(id)).catch(keepUnreadable);
      if (isUnreadable(status)) {
        unreadable3 = status;
        continue;
      }
      const { intent: i, state } = status;
      if ((i?.kind === "session" || i?.kind === "revoke") && i.from === this.signer.address && i.to === key && state !== "dropped") {
        found[i.kind].push(state === "settled" ? { ...status, state: "accepted" } : status);
      }
    }
    return { listed, unsettled, opens: found.session, revokes: found.revoke, unreadable: unreadable3 };
  }
  /** Cancels intents, and returns the last cancel. It skips those that have ended or are being cancelled. */
  async cancelAll(list2) {
    let last;
    for (const { intent } of list2) {
      try {
        last = await this.parts.cancel(intent);
      } catch (error) {
        if (!isTooLate(error)) {
          throw error;
        }
      }
    }
    return last;
  }
  /** Waits for the end of one intent, without its successors, and reports whether it has settled. */
  async settles(id) {
    try {
      await this.parts.follower.waitFor(id, "settled", this.signal, true);
      return true;
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__DROPPED) || isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
        return false;
      }
      throw error;
    }
  }
  /** Asks what became of an intent. */
  status(id) {
    return fetchStatus(this.parts.settings, this.parts.nodes, id, this.signal);
  }
};

// packages/client/dist/conflict.js
function conflictError(network, reference, id, earlier, state, isOfOtherKey = false) {
  const isOpen = isOfOtherKey && state !== "accepted" && state !== "settled";
  const advice = isOpen ? `another key could pay twice, so open a new session for ${signingKey(earlier)}, and repeat the call with that key and renew: 'unpaid'` : "another reference would pay in addition to it, so pay only what is still owed";
  const end = state === "dropped" && !isOpen ? "a node reports as dropped; pay in addition only if you have cancelled it, and the cancel has settled" : `${state === "unknown" ? "may be settled" : `is ${state}`}; ${advice}`;
  const context = { reference, id, state, detail: `of the kind ${earlier.kind}, which ${end}` };
  if (earlier.kind !== "pay") {
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, context);
  }
  const { to, mint, amount, shares: shares2 } = earlier;
  const { decimals, symbol } = mintOf(network, mint);
  const parts = [{ to, amount }, ...shares2 ?? []].map((p) => `${formatDecimal(p.amount, decimals)} ${symbol} to ${p.to}`);
  const detail = `a payment of ${parts.join(" and ")}, which ${end}`;
  const payment = { to, mint, amount, ...shares2 && { shares: shares2 } };
  return new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT, { ...context, ...payment, detail });
}

// packages/client/dist/sender.js
var refusalStatuses = [400, 409, 413, 422, 429];
var lanes = 2;
var Sender = class {
  settings;
  nodes;
  queue = [];
  gathering;
  busy = 0;
  constructor(settings, nodes) {
    this.settings = settings;
    this.nodes = nodes;
    this.gathering = new Gathering(settings, nodes.crowd);
  }
  /** Sends an intent until a node has it. It throws REFUSED or UNCERTAIN otherwise. */
  async send(signed, signal, record) {
    throwIfAborted2(signal);
    const id = verifyIntent(this.settings.network, signed);
    return sendPatiently(this.settings, () => this.sendOnce(id, signed, record, signal), signal);
  }
  async sendOnce(id, signed, record, signal) {
    const gathered = signed.kind === "pay" ? this.gathering.join() : void 0;
    const taken = new Promise((resolve, reject) => this.queue.push({ id, signed, wish: record ? nameOf2(record) : "", signal, resolve, reject }));
    taken.catch(() => void 0);
    if (gathered === void 0) {
      this.startLane();
    } else {
      void gathered.then(() => this.startLane());
    }
    try {
      const answer = await abortable(taken, signal);
      this.noteGiven({ id, signed });
      if (answer.foreign || answer.state === "accepted" || answer.state === "settled") {
        const others = this.nodes.order().filter((node) => node !== answer.node);
        await this.nodes.share(signed, others.slice(0, 1), signal);
      }
      return { id, ...answer };
    } catch (error) {
      throwIfAborted2(signal);
      throw sendingError(error, id, record?.reference ?? "");
    }
  }
  noteGiven({ id, signed }) {
    this.nodes.given.set(id, { signed, since: this.settings.clock.now() });
  }
  /** Sends intents as full lists. A refused one keeps no other back. */
  async sendAll(list2, signal) {
    const all = list2.map((signed) => ({ signed, id: verifyIntent(this.settings.network, signed) }));
    const lacks = (result) => mayLackSession(result.refused);
    const repeat = async (last) => {
      const again = await this.postAll(all.filter((_, n) => lacks(last[n])), signal);
      return last.map((result) => lacks(result) ? again.shift() : result);
    };
    return outlastLag(this.settings, await this.postAll(all, signal), (results) => results.some(lacks), repeat, signal);
  }
  async postAll(all, signal) {
    const out = [];
    for (let k = 0; k < all.length; k += maxListLength) {
      out.push(...await this.post(all.slice(k, k + maxListLength), readListed2, signal));
    }
    all.filter((_, n) => out[n].state !== void 0).forEach((taken) => this.noteGiven(taken));
    return out;
  }
  startLane() {
    if (this.busy < lanes) {
      void this.runLane();
    }
  }
  async runLane() {
    this.busy++;
    while (this.queue.length > 0) {
      const group = this.queue.splice(0, maxListLength).filter((w) => !w.signal?.aborted);
      await this.sendGroup(group).catch((error) => group.forEach((w) => w.reject(error)));
    }
    this.busy--;
  }
  async sendGroup(group) {
    if (group.length < 2) {
      for (const w of group) {
        w.resolve(await this.sendAlone(w));
      }
      return;
    }
    const stop = new AbortController();
    const leave = () => void (group.every((w) => w.signal?.aborted) && stop.abort());
    group.forEach((w) => w.signal?.addEventListener("abort", leave));
    try {
      const read = (a, sent) => a.has("state") && a.raw("state") !== "dropped" ? readOne(a, sent) : void 0;
      const taken = await this.post(group, read, stop.signal);
      group.forEach((w, n) => w.resolve(taken[n] ?? this.sendAlone(w)));
    } finally {
      group.forEach((w) => w.signal?.removeEventListener("abort", leave));
    }
  }
  /** Asks the other nodes about a refusal or a drop too: a node that is behind does not know a deposit or a session yet. */
  async sendAlone(w) {
    let dropped;
    const read = (a, sent) => {
      const taken = readOne(a, sent);
      if (taken.state !== "dropped") {
        return taken;
      }
      dropped ??= taken;
      throw refusedError(sent.id, "undone", "it is dropped", a.node);
    };
    return this.post([w], read, w.signal).then(([taken]) => taken, (error) => dropped ?? Promise.reject(error));
  }
  post(list2, read, signal) {
    const body = encodeIntentList(list2.map((o) => o.signed));
    const contentType = `application/cbor${list2.some((o) => o.wish) ? `; wishes=${list2.map((o) => o.wish).join(".")}` : ""}`;
    return this.nodes.ask({ path: "/api/intents", body, contentType, signal, accept: refusalStatuses }, (a) => {
      const results = a.objects("results");
      if (results.length !== list2.length) {
        throw a.wrong("one result for each intent is wanted");
      }
      return results.map((result, n) => read(result, { ...list2[n], network: this.settings.network }));
    });
  }
};
async function sendPatiently(settings, send, signal) {
  let unanimous = true;
  const attempt = async () => {
    try {
      return { value: await send() };
    } catch (error) {
      if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
        throw error;
      }
      unanimous &&= error.context.unanimous;
      return { refusal: error };
    }
  };
  const last = await outlastLag(settings, await attempt(), ({ refusal: refusal2 }) => mayLackSession(refusal2?.context), attempt, signal);
  if (last.refusal === void 0) {
    return last.value;
  }
  const { context, cause } = last.refusal;
  throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...context, unanimous }, { cause });
}
var states = ["pending", "accepted", "settled", "dropped"];
var ofOneNode = ["rate_limited", "pool_full"];
var decidedHere = ["wrong_network", "too_long_lived", "bad_amount"];
function isStrictlySigned({ network, signed }) {
  const key = signingKey(signed);
  const message = messageToSign(key, intentTextBytes(network, signed), signed.form);
  return verifySignature(key, message, signatureBytes(signed.sig));
}
function isFalseRefusal(sent, code, field2) {
  if (code === "bad_signature") {
    return isStrictlySigned(sent);
  }
  return decidedHere.includes(code) || code === "too_large" && field2 !== "item";
}
function readListed2(result, sent) {
  const { id } = sent;
  try {
    return { id, state: readOne(result, sent).state };
  } catch (error) {
    if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
      throw error;
    }
    const { code, field: field2, detail } = error.context;
    return { id, refused: { code, field: field2, detail } };
  }
}
function readOne(a, sent) {
  const { id } = sent;
  const lie2 = (detail2) => new ParadoxError(PARADOX_ERROR__CLIENT__NODE_LIED, { node: a.node, claim: `the intent ${id}`, detail: detail2 });
  if (a.has("id") && a.text("id") !== id) {
    throw lie2(`it calls it ${a.text("id").slice(0, 80)}`);
  }
  if (a.has("state")) {
    const state = a.text("state");
    if (!states.includes(state)) {
      throw a.wrong(`state is "${state.slice(0, 40)}"`);
    }
    return { node: a.node, state, foreign: state !== "dropped" && a.raw("foreign") === true };
  }
  const code = a.text("code");
  const [field2, detail] = [a.textOr("field", ""), a.textOr("detail", "")];
  if (isFalseRefusal(sent, code, field2)) {
    throw lie2(`it refuses it as ${code}, and it is not: ${detail}`);
  }
  if (ofOneNode.includes(code)) {
    throw a.wrong(`${code}: ${detail}`);
  }
  const remedy = code === "bad_fee" && !detail.includes("network update") ? "; get the current fee with `paradox network update`" : "";
  const closing = a.raw("closing") === true;
  throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: a.node, id, code, field: field2, detail: detail + remedy, closing, unanimous: true });
}
function sendingError(error, id, reference) {
  const all = error instanceof Error && error.cause instanceof AggregateError ? error.cause.errors : [error];
  const refusals = all.filter((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED));
  const doubts = refusals.filter((e) => e.context.code === "pruned").map((e) => ({ node: e.context.node, reason: e.context.detail }));
  const support = (code) => refusals.filter((e) => e.context.code === code).length;
  if (doubts.length > 0 && doubts.length >= support("nonce_used")) {
    return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts: doubts }, { cause: error });
  }
  const [refusal2] = [...refusals].sort((a, b) => support(b.context.code) - support(a.context.code));
  if (refusal2 !== void 0) {
    const unanimous = all.every((e) => isParadoxError(e, PARADOX_ERROR__CLIENT__REFUSED));
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal2.context, unanimous }, { cause: error });
  }
  const attempts = isParadoxError(error, PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED) ? error.context.attempts : [{ node: "", reason: error instanceof Error ? error.message : String(error) }];
  return new ParadoxError(PARADOX_ERROR__CLIENT__UNCERTAIN, { id, reference, attempts }, { cause: error });
}

// packages/client/dist/survey.js
var ends = ["expired", "nonce_used", "nonce_out_of_window", "dropped"];
function statusesOf({ settings, nodes, signal }, record, share = false, heard) {
  return Promise.all(attemptsOf(record).map((attempt) => {
    const signed = signedOf(settings.network, attempt);
    const options = { expires: signed.expires, share: share && attempt.id === record.id ? signed : void 0, heard };
    return fetchOffer(settings, nodes, attempt.id, signal, { ...options, latest: record.known ? signed : void 0 });
  }));
}
function otherKeyEvent(statuses) {
  const open = statuses.filter((s) => s.state !== "dropped");
  const unended = open.every((s) => s.state === "unknown") ? "unknown" : "live";
  return { call: "other_key", told: open.length === 0 ? "dropped" : unended };
}
async function conflictWith(inquiry, record, isOfOtherKey) {
  const { network } = inquiry.settings;
  const statuses = await statusesOf(inquiry, record).catch(() => []);
  const [status] = ["settled", "accepted", "pending", "unknown", "dropped"].flatMap((state) => statuses.filter((s) => s.state === state));
  const intent = status?.intent ?? parseIntentText(network, record.text);
  return conflictError(network, record.reference, intentId(network, intent), intent, status?.state ?? "unknown", isOfOtherKey);
}
function doubtIn(statuses, { reference }) {
  for (const status of statuses) {
    if (status.state === "unknown" && status.first !== void 0) {
      const doubt2 = `they may have settled ${status.id}: ask an archive, and forget the reference "${reference}" only if they have not.`;
      return incompleteError(status.node, status, doubt2);
    }
  }
  return void 0;
}
function doubtOfAge(network, record, now) {
  const { maxAge } = network;
  const forgotten2 = now + BigInt(maxAge.default) - BigInt(Math.max(...Object.values(maxAge).map(Number)));
  const [first] = signaturesOf(network, record);
  if (first === void 0 || signingKey(first) === first.from || !canDouble(first) || first.created > forgotten2 || first.expires > now) {
    return void 0;
  }
  const advice = `ask the payee or an archive, and forget the reference "${record.reference}" only if it is not paid`;
  return uncertainError(record, new Error(`the network may have forgotten its session key's nonce, so it is never signed again (${advice})`));
}
var Survey = class _Survey {
  inquiry;
  record;
  intent;
  now;
  statuses;
  constructor(inquiry, record, intent, now, statuses) {
    this.inquiry = inquiry;
    this.record = record;
    this.intent = intent;
    this.now = now;
    this.statuses = statuses;
  }
  /** Asks for the statuses, unless the answer to sending the only signature again says as much. */
  static async of(inquiry, record, heard) {
    const intent = parseIntentText(inquiry.settings.network, record.text);
    const now = await inquiry.now();
    const isLive = intent.expires > now;
    const hasPast = record.known || record.stalled || record.earlier !== void 0 || !isLive;
    const asks = hasPast || intent.kind === "revoke" || intent.kind === "session";
    return new _Survey(inquiry, record, intent, now, asks ? await statusesOf(inquiry, record, isLive, heard) : []);
  }
  get hasExpired() {
    return this.intent.expires <= this.now;
  }
  /** The status that has come furthest. No clock ends a pending intent, because a height under way may hold it. */
  get known() {
    const known = this.statuses.filter((s) => s.state !== "unknown").reverse();
    return known.find(isTaken) ?? known.find((s) => s.state === "pending" || s.id === this.record.id && !this.hasExpired);
  }
  /** Whether leaders leave the wish out because an earlier session of its key had no room for it. */
  get isLeftOver() {
    const { known, intent } = this;
    const why = known?.state === "pending" ? known.why : void 0;
    return why?.stalled === true && why.code === "session_expired" && signingKey(intent) !== intent.from;
  }
  /** Returns the event of the repeated call. */
  repeat(plan) {
    const { intent } = this;
    const hasOtherFee = (intent.kind === "pay" || intent.kind === "buy") && feeOf(this.inquiry.settings.network, totalOf(intent)) !== (intent.fee ?? 0n);
    return { call: "repeat", renews: hasOtherFee ? [...this.renews(plan), "fee"] : this.renews(plan) };
  }
  /** Returns the error of an expired wish. */
  expiry() {
    const { record: { reference, id }, intent: { expires } } = this;
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED, { reference, id, expires });
  }
  /** Returns an error if the wish may have settled although no node shows that. */
  async doubt() {
    const { intent, inquiry } = this;
    const aged = doubtOfAge(inquiry.settings.network, this.record, this.now);
    const doubt2 = doubtIn(this.statuses, this.record);
    if (aged !== void 0 || doubt2 === void 0) {
      return aged;
    }
    if (signingKey(intent) === intent.from) {
      const nonces = await askNonces(inquiry.nodes, intent.from, intent.from, inquiry.signal);
      if (isFree(nonces, intent.nonce)) {
        return void 0;
      }
      if (intent.nonce <= nonces.floor) {
        return doubt2;
      }
    }
    return this.hasExpired && await this.isOutsideGaps() ? void 0 : doubt2;
  }
  /** Submits the expired signatures. A node refuses one as `pruned` only if it lacks a height of its lifetime. */
  async isOutsideGaps() {
    const { settings, nodes, signal } = this.inquiry;
    const doubted = this.statuses.filter((s) => s.state === "unknown").filter((s) => s.first !== void 0);
    const signatures = signaturesOf(settings.network, this.record).filter((_, k) => doubted.some((s) => s === this.statuses[k]));
    const question = { path: "/api/intents", body: encodeIntentList(signatures), signal, accept: refusalStatuses };
    const told = await nodes.askAll(question, (a) => a.objects("results").filter((r) => ends.includes(r.raw("code") ?? r.raw("state"))).length === signatures.length);
    const sure = told.filter(({ answer }) => answer).map(({ node }) => node);
    const isUnanimous = sure.length === told.length && doubted.every(({ node }) => sure.includes(node));
    return isUnanimous || sure.length >= Math.max(outvoting, told.length - 1);
  }
  renews({ kind, renew }) {
    const isOver = this.intent.expires + margin <= this.now;
    if (renew === "unpaid" && kind !== "ask" || isOver && renew) {
      return allEnds;
    }
    if (this.record.yielded) {
      return ["lost"];
    }
    return this.isLeftOver ? ["expired"] : [];
  }
};

// packages/client/dist/references.js
async function describeStored(inquiry, name) {
  const record = await inquiry.settings.store.get(name);
  if (record === void 0 || !isSigned(record)) {
    return "which this outbox has not paid; check that the order is unpaid, and only then pass its exact id";
  }
  const statuses = await statusesOf(inquiry, record).catch(() => []);
  throwIfAborted2(inquiry.signal);
  const paid = statuses.find(({ state: state2 }) => state2 === "settled")?.id ?? record.receipt?.id;
  const state = paid === void 0 ? `may be paid by ${record.id}` : `is paid by ${paid}`;
  return `which ${state}; pass that text for the order that this is for, and an exact id only for an order that you have checked is unpaid`;
}
function refuseInexact(inquiry, value, storedAs = (text3) => text3) {
  if (isExactReference(value)) {
    return void 0;
  }
  const text3 = String(value);
  return describeStored(inquiry, storedAs(text3)).then((stored) => {
    const types2 = "it must be a text, a safe integer, a bigint or a database's id";
    throw wrongArgument("reference", `${types2}; this one prints as "${text3.slice(0, 80)}", ${stored}`);
  });
}

// packages/client/dist/mover.js
var timeout = 12e4;
var cancelsAtOnce = 48;
var forgotten = ["pruned", "nonce_used", "expired"];
var unproven2 = "the node cannot prove that the cancel has settled; look for a sale before you list it again";
var Mover = class {
  inquiry;
  wishes;
  offers;
  from;
  signer;
  // It is zero once an unused nonce is known to hold the floor back.
  floorLag = floorLag;
  constructor(inquiry, wishes, offers, from, signer) {
    this.inquiry = inquiry;
    this.wishes = wishes;
    this.offers = offers;
    this.from = from;
    this.signer = signer;
  }
  /** Cancels intents, and waits for that. Without a reason to end them, it offers the client's own asks again. */
  async displace(list2, reason) {
    for (let k = 0; k < list2.length; k += cancelsAtOnce) {
      let group = list2.slice(k, k + cancelsAtOnce);
      if (k > 0) {
        const nonces = await this.nonces();
        group = group.filter((ask) => isFarBehind(nonces, ask.nonce));
      }
      try {
        for (const old of group) {
          await this.signCancel(old, reason);
        }
      } finally {
        await this.finishAll(true);
      }
    }
  }
  /** Moves asks whatever their age, after it has cancelled the unused nonces below them. */
  async moveAll(asks, unused) {
    for (let k = 0; k < unused.length; k += cancelsAtOnce) {
      const cancels = [];
      for (const nonce of unused.slice(k, k + cancelsAtOnce)) {
        const cancel = await this.sign(this.cancelOf({ nonce }, await this.inquiry.now()));
        cancels.push((await this.wishes.send(cancel, this.inquiry.signal)).id);
      }
      for (const id of cancels) {
        await this.settles(id);
      }
    }
    for (let k = 0; k < asks.length; k += cancelsAtOnce) {
      await this.displace(asks.slice(k, k + cancelsAtOnce));
    }
  }
  async signCancel(old, reason) {
    const status = await this.inquiry.status(old);
    const isDead = status.state === "unknown" || isStalled(status);
    const ended = reason ?? (isDead ? "it could no longer be bought" : await this.offers.whyNotOwn(old));
    const usual = this.cancelOf(old, await this.inquiry.now());
    await this.offers.begin(status.intent ?? old, await this.sign(ended === void 0 ? { ...usual, expires: usual.expires - 1n } : usual), ended);
  }
  cancelOf({ nonce }, created) {
    return createCancelIntent(this.inquiry.settings.network, { from: this.from, signer: this.signer.address, nonce, created });
  }
  sign(draft) {
    return signIntent(this.inquiry.settings.network, this.signer, draft, { signal: this.inquiry.signal });
  }
  /** Submits the key's stored cancels, and concludes those that have ended. With `wait`, it waits for them. It returns their number. */
  async finishAll(wait) {
    const { network } = this.inquiry.settings;
    const records = await this.offers.of(this.from, this.signer.address);
    records.sort((a, b) => Number(a.offer.nonces.at(-1)) - Number(b.offer.nonces.at(-1)));
    const moves = records.flatMap(({ reference, offer: { move } }) => move ? [{ reference, ...move }] : []);
    const answers = await this.send(moves.map(({ cancel }) => cancel));
    for (const [k, { reference, text: text3, cancel }] of moves.entries()) {
      const { answer, detail } = answers[k];
      if (wait || answer !== "pending" && answer !== "accepted") {
        await this.finish(reference, parseIntentText(network, text3), this.wishes.signedOf(cancel), answer, detail);
      }
    }
    return moves.length;
  }
  /** Returns the state of each submitted intent, or the code and the detail of its refusal. */
  async send(attempts) {
    const results = await this.wishes.sender.sendAll(attempts.map((a) => this.wishes.signedOf(a)), this.inquiry.signal);
    return results.map((result) => ({ answer: result.state ?? result.refused.code, detail: result.refused?.detail ?? "" }));
  }
  /** Waits for the end of an offer's cancel, given the node's answer to it, and concludes the offer. */
  async finish(reference, old, cancel, answer, detail) {
    const { network } = this.inquiry.settings;
    const id = intentId(network, old);
    const forgetCancel = () => this.offers.change(reference, { move: void 0 });
    if (forgotten.includes(answer)) {
      return this.finishForgotten(reference, old, cancel, answer);
    }
    if (answer === "equivocation") {
      if (!await this.namesMove(detail)) {
        await this.offers.change(reference, { ended: cancelledByUser, move: void 0 });
      }
      await this.settles(id);
      return;
    }
    if (!states.includes(answer)) {
      await forgetCancel();
      throw new Error(`the cancel of ${describeResting(id, old)} is refused as ${answer}`);
    }
    if (!await this.settles(intentId(network, cancel))) {
      return forgetCancel();
    }
    return this.conclude(reference, old, cancel);
  }
  /** Reports whether a refusal names the cancel of a move, which a node can hold long after it has expired. */
  async namesMove(detail) {
    const [id] = idsIn(detail);
    return id !== void 0 && announcesMove(this.inquiry.settings.network, (await this.inquiry.status(id)).intent);
  }
  /** Concludes an offer whose cancel may have settled in a height that the node has deleted or not yet reached. */
  async finishForgotten(reference, old, cancel, answer) {
    const { settings, nodes, signal } = this.inquiry;
    const status = await this.inquiry.status(old);
    if (isTaken(status)) {
      return this.offers.change(reference, { move: void 0 });
    }
    const offer = (await settings.store.get(reference))?.offer;
    if (offer?.move?.successor !== void 0 || (await this.inquiry.status(cancel)).state === "settled") {
      return this.conclude(reference, old, cancel);
    }
    if (answer === "expired" && status.state !== "dropped") {
      const lags2 = await askLags(nodes, cancel.expires, signal);
      if (lags2.find(({ node }) => node === status.node)?.answer !== false) {
        return this.notePostponed(behindError(status.node));
      }
      if (status.state === "pending") {
        return this.offers.change(reference, { move: void 0 });
      }
    }
    await this.offers.change(reference, { ended: offer?.ended ?? unproven2 });
    return this.conclude(reference, old, cancel);
  }
  /** Offers a cancelled intent again, reports the result, and forgets the cancel. */
  async conclude(reference, old, cancel) {
    try {
      this.report({ id: intentId(this.inquiry.settings.network, old), intent: old, ...await this.offerAgain(reference, old, cancel) });
    } catch (cause) {
      return this.notePostponed(cause);
    }
    return this.offers.change(reference, { move: void 0 });
  }
  /** Waits for the end of an intent, and reports whether it is proven to have settled. */
  async settles(id) {
    const { clock, file } = this.inquiry.settings;
    const deadline = clock.now() + timeout + Number(file.params.max_wait_ms);
    while (clock.now() < deadline) {
      const status = await this.inquiry.status(id);
      if (status.state === "settled" || status.state === "dropped" || isStalled(status)) {
        return status.state === "settled";
      }
      await this.inquiry.pause();
    }
    throw new Error(`${id} has not settled in time`);
  }
  /** Submits the successor of an intent whose cancel has settled, unless its offer has ended. */
  async offerAgain(reference, old, cancel) {
    const read = async () => (await this.inquiry.settings.store.get(reference))?.offer ?? {};
    const next = await this.inquiry.status(successorOf(old));
    if (next.state !== "unknown" && next.state !== "dropped") {
      return { successor: next.id };
    }
    const isAnnounced = announcesMove(this.inquiry.settings.network, cancel);
    if (!shareNonce(old, cancel) || !isAnnounced || !await this.hasSigned(old, (await read()).move?.ask)) {
      const reason2 = (await read()).ended ?? "nothing proves that this key has signed and moved it";
      await this.offers.change(reference, { ended: reason2 });
      return { reason: reason2 };
    }
    await this.endIfOutdated(reference, old, cancel.created);
    const before = await read();
    if (before.ended === void 0 && before.move !== void 0 && before.move.successor === void 0) {
      await this.signSuccessor(reference, old);
    }
    const { ended, move } = await read();
    if (ended !== void 0) {
      await this.retract(old).catch(() => void 0);
    }
    if (ended !== void 0 || move?.successor === void 0) {
      return { reason: ended ?? "another client with this store has concluded it" };
    }
    await this.offers.remember(this.wishes.signedOf(move.successor));
    const answer = (await this.send([move.successor]))[0]?.answer ?? "";
    if (states.includes(answer)) {
      return { successor: move.successor.id };
    }
    const reason = `the node refuses it as ${answer}`;
    if (answer === "nonce_out_of_window" && !await this.isFloorHeldBack(cancel)) {
      throw new Error(reason);
    }
    await this.offers.change(reference, { ended: reason });
    return { reason };
  }
  /** Reports whether the node has settled a cancel, and still shows an unused nonce below it. */
  async isFloorHeldBack(cancel) {
    const hasSettled2 = (await this.inquiry.status(cancel)).state === "settled";
    const { next } = await this.nonces();
    return hasSettled2 && next !== 0n && next < cancel.nonce;
  }
  /** Reports whether the text of a move is an ask with a valid signature. Anyone who can write the store can edit it. */
  async hasSigned(old, stored) {
    const { network } = this.inquiry.settings;
    const shown = stored === void 0 ? (await this.inquiry.status(old)).intent : void 0;
    try {
      return old.kind === "ask" && verifyIntent(network, shown ?? this.wishes.signedOf(stored)) === intentId(network, old);
    } catch {
      return false;
    }
  }
  /** Cancels the nonce of an announced successor that will not come. The user may be cancelling it too, so no payment should get it. */
  async retract(old) {
    const next = successorOf(old);
    if (isFree(await awaitFloor(this.inquiry, old, this.floorLag), next.nonce)) {
      await this.wishes.send(await this.sign(this.cancelOf(next, await this.inquiry.now())), this.inquiry.signal);
    }
  }
  /** Ends an offer if the wallet has named another price for its goods since the time of the cancel, or has parted with them. */
  async endIfOutdated(reference, old, cancelled) {
    if (old.kind !== "ask") {
      return;
    }
    const { settings, nodes, signal } = this.inquiry;
    const asks = await fetchAsks(settings, nodes, { from: old.from, item: old.item, show: "all" }, signal);
    const lots = await storedLinks(settings, `lot ${old.from} ${old.item} `);
    if (asks.some(({ ask }) => ask.created > cancelled) || lots.some((link) => readLot(settings.network, link).opened > cancelled)) {
      await this.offers.change(reference, { ended: "the wallet has named a new price since" });
    } else if (old.quantity === void 0 && await this.hasParted(old)) {
      await this.offers.change(reference, { ended: "the item has changed hands" });
    }
  }
  /** Reports whether an ask is for a unique item that the wallet has not owned ever since. */
  async hasParted(old) {
    try {
      const { owner, parted } = await this.inquiry.item(old.item);
      return owner !== old.from || parted >= old.created;
    } catch (error) {
      if (!isParadoxError(error, PARADOX_ERROR__CLIENT__BID)) {
        throw error;
      }
      return true;
    }
  }
  /** Signs and stores the successor of a cancelled ask. */
  async signSuccessor(reference, old) {
    const draft = successorOf(old);
    const nonces = await awaitFloor(this.inquiry, old, this.floorLag);
    if (old.nonce > nonces.floor) {
      this.floorLag = 0;
    }
    if (!isFree(nonces, draft.nonce)) {
      const byOtherTab = (await this.inquiry.settings.store.get(reference))?.offer?.nonces.includes(`${draft.nonce}`);
      const ended = "its new nonce is not free, for example because another device has cancelled it";
      return byOtherTab ? void 0 : this.offers.change(reference, { ended });
    }
    return this.sign(draft).then((ask) => this.offers.succeed(reference, old, ask), (error) => {
      throwIfAborted2(this.inquiry.signal);
      return this.offers.change(reference, { ended: `the new ask was not signed: ${String(error)}` });
    });
  }
  /** Asks for the key's nonces. */
  nonces() {
    return askNonces(this.inquiry.nodes, this.from, this.signer.address, this.inquiry.signal);
  }
  /** Reports a failure that a later call can repair. */
  notePostponed(cause) {
    this.inquiry.settings.onNotice({ node: "", error: new Error(`freeing the key's nonces is left to a later call: ${String(cause)}`) });
  }
  report(displaced) {
    const { id, intent, successor, reason } = displaced;
    const end = successor === void 0 ? `has ended: ${reason}` : `is on offer again as ${successor}`;
    const error = new Error(`${describeResting(id, intent)} was cancelled to free the key's nonces, and ${end}`);
    this.inquiry.settings.onWarning({ node: "", error, displaced });
  }
};

// packages/client/dist/upkeep.js
var maxRounds = 16;
var isFull = (error) => isParadoxError(error, PARADOX_ERROR__CLIENT__NONCE_WINDOW_FULL);
var Keeper = class {
  inquiry;
  wishes;
  offers;
  state;
  from;
  signer;
  mover;
  constructor(inquiry, wishes, offers, state, from, signer) {
    this.inquiry = inquiry;
    this.wishes = wishes;
    this.offers = offers;
    this.state = state;
    this.from = from;
    this.signer = signer;
    this.mover = new Mover(inquiry, wishes, offers, from, signer);
  }
  /** Submits a wish of a kind. If the key has no nonce, it makes room, and does so again while other calls take that first. */
  async submit(kind, send) {
    let cause;
    let floor;
    for (let round = 0; ; round++) {
      try {
        const sent = await send();
        await this.resume(sent.signed).catch((error) => this.mover.notePostponed(error));
        return sent;
      } catch (error) {
        if (!isFull(error)) {
          throw error;
        }
        if (round === maxRounds || round > 0 && floor === this.floor) {
          error.message += cause === void 0 ? "" : `: ${cause}`;
          throw error;
        }
      }
      floor = this.floor;
      cause = await this.awaitRoom(kind);
    }
  }
  get floor() {
    return this.wishes.nonces.floorOf(this.from, this.signer.address);
  }
  /** Makes room once the key's running upkeep has ended, and returns the message of a failure. */
  async awaitRoom(kind, hasRoom) {
    const { state, inquiry } = this;
    do {
      await abortable(state.running ?? Promise.resolve(""), inquiry.signal);
    } while (kind === "revoke" && state.running !== void 0);
    return abortable(state.running ?? this.run(() => this.makeRoom(kind, hasRoom)), inquiry.signal);
  }
  /** Moves an own ask whose nonce a wish has. The receipt of its cancel frees that wish. */
  async release(ask) {
    const { state, inquiry } = this;
    while (state.running !== void 0) {
      await abortable(state.running, inquiry.signal);
    }
    const failure = await this.run(() => this.wishes.nonces.withhold(this.from, () => this.moveUpTo(ask), ask.nonce));
    throwIfAborted2(inquiry.signal);
    if (failure !== void 0) {
      this.mover.notePostponed(failure);
    }
  }
  /** A successor fits only once the floor has reached its ask, so nothing is cancelled unless all lower nonces can be freed. */
  async moveUpTo(last) {
    const { inquiry, from } = this;
    const status = await inquiry.status(last);
    if (status.state !== "pending" || isTaken(status)) {
      return;
    }
    const { floor } = await this.mover.nonces();
    const lower = (await restingAsks(inquiry, from, from, floor)).filter(({ nonce }) => nonce < last.nonce);
    const objections2 = await Promise.all(lower.map((ask) => this.offers.whyNotOwn(ask)));
    const waiting = await findPending(inquiry, from, from, (i, s) => i.nonce < last.nonce && i.kind !== "ask" && rests(s));
    const unused = await this.wishes.nonces.unusedBelow(from, last.nonce, inquiry.signal);
    if (unused === void 0 || waiting !== void 0 || objections2.some((why) => why !== void 0)) {
      throw new Error(`${describeResting(status.id, last)} cannot move while another intent has a lower nonce`);
    }
    this.state.finished = false;
    await this.mover.moveAll([...lower, last], unused);
  }
  /** Runs a task as the key's only upkeep, and returns the message of its failure. */
  run(task) {
    this.state.running = task().then(() => void 0, (error) => error instanceof Error ? error.message : String(error)).finally(() => {
      this.state.running = void 0;
    });
    return this.state.running;
  }
  /** Remembers a sent ask, and continues an interrupted upkeep. It waits for no height. */
  async resume(sent) {
    if (sent.kind === "ask") {
      await this.offers.remember(sent, this.floor);
    }
    if (sent.kind === "revoke" || this.state.running !== void 0 || this.state.finished) {
      return;
    }
    const failure = await this.run(async () => {
      this.state.finished = await this.mover.finishAll(false) === 0;
    });
    if (failure !== void 0) {
      this.mover.notePostponed(failure);
    }
  }
  /** Frees a nonce for an intent of a kind. Its error names what holds the oldest one. */
  async makeRoom(kind, hasRoom = () => this.wishes.nonces.hasFree(this.from, this.signer.address, this.inquiry.signal)) {
    this.state.finished = false;
    await this.mover.finishAll(true);
    for (let pass = 0; pass < 2 && !await hasRoom(); pass++) {
      await this.unblock(kind);
    }
  }
  /** Removes what holds the oldest nonce of a full window. */
  async unblock(kind) {
    const { inquiry, from, signer } = this;
    const { floor, next, taken } = await this.mover.nonces();
    const lacksOldest = next === floor + 1n && taken.size >= reach;
    const lost = lacksOldest && from === signer.address ? await this.offers.ownAsk(from, next) : void 0;
    if (lost !== void 0) {
      return this.mover.displace([lost]);
    }
    const oldest = oldestAsks(await restingAsks(inquiry, from, signer.address, floor), floor);
    if (oldest.length === 0) {
      return this.unblockOther(floor + 1n, kind);
    }
    if (oldest.length < nonceWindow) {
      return this.mover.displace(oldest);
    }
    if (kind === "ask") {
      throw new Error("open asks hold all of them, so cancel the oldest");
    }
    return this.mover.displace(oldest.slice(0, 1), "open asks held all nonces of the key");
  }
  /** Does the same for an intent that is not an ask. A payment that waits for funds yields only to a revoke. */
  async unblockOther(nonce, kind) {
    const status = await findPending(this.inquiry, this.from, this.signer.address, (intent) => intent.nonce === nonce);
    if (status?.intent === void 0) {
      throw new Error(`the oldest has the nonce ${nonce}`);
    }
    if (rests(status) && (isStalled(status) || status.intent.kind !== "pay" || kind === "revoke")) {
      await this.mover.displace([status.intent], "it could not settle");
    } else if (kind === "revoke") {
      await this.mover.settles(status.id);
    } else {
      throw new Error(`the oldest is ${describeResting(status.id, status.intent)}${rests(status) ? "; cover or cancel it" : ""}`);
    }
  }
};

// packages/client/dist/intents.js
var optional = {
  pay: ["from", "memo", "shares"],
  ask: ["to", "memo", "quantity", "shares"],
  buy: ["from"],
  cancel: [],
  issue: ["to", "royalty"],
  session: [],
  revoke: []
};
var sessionMembers = ["signer", "from", "reference", "renew", "key", "mint", "maxVolume", "actions", "lifetime"];
var spreadMembers = ["id", "used", "expires", "confirmed", "revoke"];
var maxAskDelay = 30n;
var maxCancelRounds = 3;
var lossWait = 5e3;
var soldError = (id) => refusedError(id, "ask_taken", "it was sold", "", "ask");
function describe(kind, from, signer, nonce, rest) {
  const members = Object.entries({ ...rest, from, signer, nonce }).filter(([, v]) => v !== void 0).sort(([a], [b]) => a < b ? -1 : 1);
  return `${kind} ${JSON.stringify(members, (_, v) => typeof v === "bigint" ? { bigint: `${v}` } : v)}`;
}
function splitMark(kind, { shares: shares2, royalty }) {
  const members = { pay: shares2, ask: shares2, issue: royalty };
  return members[kind] === void 0 ? {} : { "": "split" };
}
function identify(kind, wish, given, isDerived) {
  const { renew = false, memo } = given;
  const reference = referenceIn(given);
  if (reference !== void 0) {
    return { reference, renew, naming: isDerived || reference === memo ? "plain" : "secret" };
  }
  return kind === "buy" || kind === "issue" ? { reference: contentReference(kind, wish), renew: "unpaid", naming: "none" } : { reference, renew, naming: "none" };
}
var createOpening = (network, input) => createSessionIntent(network, input.actions?.length > 0 ? { ...input, actions: [...input.actions, "cancel"] } : input);
function sessionKeyIn(value) {
  const intent = intentIn(value);
  const { key, address: address2 } = Object(value);
  return intent?.kind === "session" ? intent.to : address2 ?? key ?? value;
}
var Intents = class {
  settings;
  nodes;
  time;
  wishes;
  follower;
  // Two openings for one key go one after the other, so that the second finds the first.
  keys = new Lock();
  offers;
  upkeep = /* @__PURE__ */ new Map();
  constructor(settings, nodes, time, wishes, follower) {
    this.settings = settings;
    this.nodes = nodes;
    this.time = time;
    this.wishes = wishes;
    this.follower = follower;
    this.offers = new Offers(settings);
  }
  resume = async (options) => {
    const sent = await this.wishes.resumeAll(options?.signal);
    for (const { signed } of sent.filter((s) => s.signed.kind === "ask")) {
      await this.offers.remember(signed);
    }
    return sent;
  };
  pay = (w, options) => this.submit("pay", createPayIntent, w, options);
  /** Returns a `pay` for refunds, which runs a check once the nonce is chosen. */
  payAfter = (check2) => (w, options) => this.submit("pay", createPayIntent, w, options, { check: check2, isRefund: true, isDerived: true });
  issue = (w, options) => this.submit("issue", createIssueIntent, w, options, {
    lookUp: async ({ from, royalty }) => royalty && demandEntries(this.inquiry(options), from)
  });
  ask = (w, options) => this.offer(w, options);
  /** `replaced` recognises the ask that `changePrice` has cancelled. A node lists it until that cancel has settled. */
  async offer(w, options, replaced) {
    const isDerived = replaced !== void 0;
    const issued = intentIn(w.item);
    let cheaper;
    const findCheaper = async (ask, mayStop = false) => {
      const inquiry = this.inquiry(options);
      if (ask.quantity !== void 0) {
        return [];
      }
      const listed = mayStop ? refuseUndercut(inquiry, ask) : standingPrices(inquiry, ask.from, ask).catch(() => []);
      const standing2 = warnOfPrices(inquiry, (await listed).filter((s) => s.ask === void 0 || !replaced?.(s.ask)));
      return standing2.flatMap((s) => s.ask ? [{ id: s.id, ask: s.ask }] : []);
    };
    let least = 0n;
    const prepare = async (owner, draft) => {
      const { quantity, created } = draft;
      cheaper ??= await findCheaper(draft, !isDerived);
      const parted = BigInt(quantity === void 0 ? await owner.beforeAsk(draft).catch(() => 0) : 0);
      least = parted < created + maxAskDelay ? parted + 1n : 0n;
    };
    let royalty = 0n;
    const lookUp = async ({ from: seller, item, mint }) => {
      royalty = await royaltyDue(this.inquiry(options), { seller, item, mint });
    };
    const create = (network, input) => createAskIntent(network, { ...input, royalty, ...least > (input.created ?? least) && { created: least } });
    const sent = await this.submit("ask", create, { ...w, item: issued?.kind === "issue" ? issued.item : w.item }, options, { prepare, lookUp, isDerived });
    cheaper ??= await findCheaper(sent.signed);
    return cheaper.length === 0 ? sent : { ...sent, cheaper };
  }
  buy = async (w, options) => {
    const offer = intentIn(w.ask);
    const { mint = offer?.mint, amount = offer?.amount } = w;
    if (mint === void 0 || amount === void 0) {
      throw wrongArgument("amount", "a buy needs the mint and the amount, or the ask itself in place of its id");
    }
    const wish = { ...w, ask: idOf(this.settings.network, w.ask), mint, amount };
    const ask = await this.askToBuy(wish.ask, options);
    const create = (network, input) => createBuyIntent(network, { ...input, ask });
    return this.submit("buy", create, wish, options, { prepare: (owner, draft) => owner.beforeBuy(draft) });
  };
  /** Returns the id of an ask, or that of its latest successor. The submission reports a node that does not answer. */
  async askToBuy(id, options) {
    const inquiry = this.inquiry(options);
    const { successor = id, intent } = await fetchOffer(this.settings, this.nodes, id, inquiry.signal).catch(() => ({}));
    if (successor === id || intent?.kind === "ask" && intent.quantity === void 0) {
      return successor;
    }
    let old = (await inquiry.status(id)).intent;
    while (old !== void 0 && (await new Search(inquiry, [old]).find())?.proof?.proof === "other") {
      old = successorOf(old);
      if (intentId(this.settings.network, old) === successor) {
        return successor;
      }
    }
    throw refusedError(id, "unknown_ask", `has moved, but no receipt shows that; unless you have tried to buy it before, buy ${successor}`, "", "ask");
  }
  cancel = async ({ intent, ...w }, options) => {
    await refuseInexact(this.inquiry(options), w.reference);
    const old = await this.own("intent", intent, w.signer, options);
    const given = referenceIn(w);
    const cancel = async ({ from, nonce }) => {
      const reference = given ?? await this.uncertainCancel({ ...w, from, nonce }, options);
      return this.submit("cancel", createCancelIntent, { ...w, from, nonce, ...reference && { reference } }, options);
    };
    if (old.from !== w.signer?.address) {
      await this.spareOthers(old, options);
      return cancel(old);
    }
    const kept = given ? await this.settings.store.get(given) : void 0;
    const earlier = kept && parseIntentText(this.settings.network, kept.text);
    if (earlier !== void 0 && (earlier.nonce - old.nonce) % nonceWindow === 0n && earlier.nonce >= old.nonce && old.kind === "ask") {
      return cancel({ ...old, nonce: earlier.nonce });
    }
    const { latest, movable } = await this.findLatest(old, options);
    await this.spareOthers(latest, options);
    return cancel(latest).catch(async (error) => {
      const isBeingMoved = () => this.inquiry(options).holder(latest).then(({ holder }) => announcesMove(this.settings.network, holder), () => false);
      if (!isTooLate(error) || !(movable ?? (latest.kind === "ask" && await isBeingMoved()))) {
        throw error;
      }
      await this.owner(w.signer, options).settles(intentId(this.settings.network, latest));
      const { latest: next } = await this.findLatest(latest, options);
      if (next.nonce === latest.nonce) {
        throw error;
      }
      if (given) {
        await this.settings.store.delete(given);
      }
      return cancel(next);
    });
  };
  /** Returns the reference of an unexpired cancel of a nonce whose answer is lost. A second one would be refused as too late. */
  async uncertainCancel({ from, nonce, signer, lifetime }, options) {
    const { network, store } = this.settings;
    const wish = describe("cancel", from, signer?.address, nonce, { lifetime });
    for (const record of (await store.active()).filter((r) => isUnfinished(r) && r.wish === wish)) {
      if (parseIntentText(network, record.text).expires > await this.inquiry(options).now()) {
        return record.reference;
      }
    }
    return void 0;
  }
  /** Throws if an intent has left its nonce to another wish. A cancel has only the nonce, so it would end that one. */
  async spareOthers(named, options) {
    const { network, store } = this.settings;
    const inquiry = this.inquiry(options);
    if (!("kind" in named)) {
      return;
    }
    const id = intentId(network, named);
    const state = await inquiry.status(id).then((s) => s.state, () => void 0);
    const mayHaveEnded = state === void 0 ? named.expires <= await inquiry.now() : state === "dropped" || state === "unknown";
    const nonces = mayHaveEnded ? await askNonces(this.nodes, named.from, signingKey(named), inquiry.signal) : void 0;
    if (nonces === void 0 || named.nonce <= nonces.floor || isFree(nonces, named.nonce)) {
      return;
    }
    const { holder, sure } = await inquiry.holder(named);
    const ofWish = (await store.active([id])).map((r) => attemptsOf(r).map((a) => a.id)).find((ids) => ids.includes(id)) ?? [id];
    if (holder === void 0 ? !sure : holder.kind !== "cancel" && !ofWish.includes(intentId(network, holder))) {
      throw refusedError(id, "equivocation", "now belongs to another intent, which the cancel would end", "", "nonce");
    }
  }
  /** Keeps this client from moving an offer, and returns its latest ask. Any other intent stands for itself. */
  async findLatest(old, options) {
    const own = await this.offers.end(old.from, old.nonce, old);
    if (own !== void 0) {
      return followMoves(this.inquiry(options), own).catch(() => ({ latest: own }));
    }
    return old.kind === "ask" ? followMoves(this.inquiry(options), old) : { latest: old };
  }
  /** Cancels the nonce that the key's next payment would get. */
  skipNonce = (signer, options) => this.submit("cancel", createCancelIntent, { signer }, options);
  changePrice = async ({ ask, ...w }, options) => {
    checkWish(this.settings, w, ["lifetime"], options);
    demandStore(this.settings);
    this.settings.shared?.admit("ask");
    const { network } = this.settings;
    const old = await this.own("ask", ask, w.signer, options);
    if (old.kind !== "ask") {
      throw wrongArgument("ask", `it is of the kind ${old.kind}`);
    }
    const { item, quantity, to, memo, mint } = old;
    const unshared = { item, mint, amount: w.amount, lifetime: w.lifetime ?? Number(old.expires - old.created), ...quantity && { quantity }, ...to && { to }, ...memo && { memo } };
    if (["item", "mint", "quantity", "to", "memo", "shares"].some((name) => name in w)) {
      throw wrongArgument("amount", "changePrice takes only signer, ask, amount and lifetime");
    }
    const frame = { from: old.from, nonce: old.nonce, created: old.created };
    const next = createAskIntent(network, { ...unshared, ...frame });
    const { shares: shares2 } = withoutRoyalty(old);
    const terms = { ...unshared, ...shares2 && { shares: scaleShares(shares2, old.amount, next.amount) } };
    const royalty = await royaltyDue(this.inquiry(options), { seller: old.from, item, mint });
    createAskIntent(network, { ...terms, ...frame, royalty });
    const replaced = (other) => (other.nonce - old.nonce) % nonceWindow === 0n;
    if (quantity === void 0 && await this.settings.store.get(await priceReference(this.settings, old)) === void 0) {
      await refuseUndercut(this.inquiry(options), next, replaced);
    }
    const cancel = await this.withdraw(old, w.signer, options);
    const reference = await priceReference(this.settings, old);
    if (quantity !== void 0 && cancel?.signed.nonce !== old.nonce && await this.settings.store.get(reference) === void 0) {
      const { latest, previous = latest } = await this.findLatest(old, options);
      await this.proveUnsold(previous, reference, this.inquiry(options));
    }
    return this.offer({ ...terms, signer: w.signer, reference }, options, replaced);
  };
  /** Cancels an offer, and waits until it cannot sell. It returns the cancel if one was needed, and throws if the offer is sold. */
  async withdraw(old, signer, options) {
    const owner = this.owner(signer, options);
    for (let round = 1; ; round++) {
      const cancel = await owner.cancelAll([{ intent: old }]);
      if (cancel === void 0 || cancel.state === "dropped") {
        break;
      }
      try {
        if (await this.takesEffect(cancel, old.quantity === void 0 ? "confirmed" : "settled", options)) {
          return cancel;
        }
        break;
      } catch (error) {
        if (round === maxCancelRounds || !isParadoxError(error, PARADOX_ERROR__CLIENT__DROPPED)) {
          throw error;
        }
      }
    }
    if (await this.mayBeSold(old, owner, options)) {
      throw soldError(intentId(this.settings.network, old));
    }
    return void 0;
  }
  /** Waits for a cancel, unless it proves to have come too late. A node can take one for a used nonce, and never end it. */
  async takesEffect(cancel, state, options) {
    const over2 = new AbortController();
    const signal = anySignal(options?.signal, over2.signal);
    const reached = this.follower.waitFor(cancel.id, state, signal).then(() => true);
    const lost = this.hasLost(cancel, signal).catch(() => false);
    try {
      return await Promise.race([reached, lost.then((isLost) => isLost ? false : reached)]);
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && await abortable(lost, timeoutSignal(lossWait)).catch(() => false)) {
        return false;
      }
      throwIfAborted2(options?.signal);
      throw error;
    } finally {
      over2.abort();
    }
  }
  /** Reports whether a second node refuses a cancel, and a receipt shows that another intent has its nonce. */
  async hasLost({ signed, node }, signal) {
    const inquiry = this.inquiry({ signal });
    const question = { path: "/api/intents", body: encodeIntentList([signed]), accept: refusalStatuses, first: node, signal };
    for (; ; ) {
      const code = await this.nodes.secondOpinion(question, (a) => a.objects("results")[0]?.textOr("code", ""), true);
      const found = code ? await new Search(inquiry, [signed]).find() : void 0;
      if (found === void 0 || found.isOwn || found.proof !== void 0 || !isTaken(found.status)) {
        return found?.proof?.proof === "other" && !announcesMove(this.settings.network, found.intent);
      }
      await this.settings.clock.sleep(this.settings.pollInterval, signal);
    }
  }
  /** Throws unless another intent is proven to have the nonce of an ask, and that of each announced successor. */
  async proveUnsold(ask, reference, inquiry, isSuccessor = false) {
    const { network } = this.settings;
    const id = intentId(network, ask);
    const fate = { stage: "taken", renews: [] };
    const found = await new Search(inquiry, [ask]).decisive();
    const { stage } = found?.proof === void 0 ? fate : decide(fate, found.proof);
    const outlastsAsk = (other) => (isSuccessor ? other.expires : other.created) >= ask.expires;
    const isSucceeded = found?.isOwn === false && found.intent.kind !== "cancel" && outlastsAsk(found.intent);
    if (stage !== "lost" && !isSucceeded) {
      throw stage === "paid" ? soldError(id) : uncertainError({ id, reference }, new Error("no receipt shows that the ask has ended unsold"));
    }
    if (announcesMove(network, found.intent) && ask.expires > await inquiry.now()) {
      await this.proveUnsold(successorOf(ask), reference, inquiry, true);
    }
  }
  /** Waits for the end of an offer that can no longer be cancelled. */
  async mayBeSold(old, owner, options) {
    const { latest } = await this.findLatest(old, options);
    const { id, state } = await owner.status(intentId(this.settings.network, latest));
    return state === "unknown" ? latest.nonce === old.nonce : owner.settles(id);
  }
  openSession = async (w, options) => {
    refuseUnknownTerms(w, [...sessionMembers, ...spreadMembers]);
    const key = sessionKeyIn(w.key);
    const prepare = async (owner, draft) => await findArrived(this.inquiry(options), draft) ?? owner.beforeSession(draft);
    return this.keys.run(`${w.signer?.address} ${key}`, () => this.submit("session", createOpening, { ...w, key }, options, { prepare }).then((sent) => this.afterChange(parseKey(key), sent)), options?.signal);
  };
  setBudget = async (w, options) => {
    refuseUnknownTerms(w, ["signer", "key", "mint", "maxVolume", "actions", "lifetime", "ends", "period", "payees", "replaces", "subscription"]);
    checkWish(this.settings, w, [], options);
    const key = parseKey(sessionKeyIn(w.key));
    const budget = new Budget(this.settings, w, key, await this.time.now(options?.signal));
    const create = (_, { nonce, created }) => budget.build(nonce, created);
    const prepare = async (owner, draft) => budget.replaces ? void 0 : owner.beforeSession(draft);
    const set = async () => {
      const pending = await budget.look(this.owner(w.signer, options));
      return pending ?? this.afterChange(key, await this.submit("session", create, { ...w, key }, options, { prepare }));
    };
    return this.keys.run(`${w.signer.address} ${key}`, set, options?.signal);
  };
  revokeSession = async (w, options) => {
    const key = parseKey(sessionKeyIn(w.key));
    const cancelPending = (owner) => owner.beforeRevoke(key).catch((error) => {
      this.settings.onNotice({ node: "", error: new Error("the pending sessions of the key may not be cancelled", { cause: error }) });
      return void 0;
    });
    const prepare = async (owner, draft) => await findArrived(this.inquiry(options), draft) ?? cancelPending(owner);
    return this.afterChange(key, await this.submit("revoke", createRevokeIntent, { ...w, key }, options, { prepare }));
  };
  /** Closes the lost calls that an opening or a revoke has replaced. A node has it, so a failure is only a notice. */
  async afterChange(key, sent) {
    await closeEarlier(this.inquiry(void 0), key, sent).catch((error) => this.settings.onNotice({ node: "", error }));
    return sent;
  }
  /** Returns the steps of a wallet's own key for one call. */
  owner(signer, options) {
    const { settings, nodes, follower } = this;
    const cancel = (intent) => this.cancel({ signer, intent }, options);
    const revoke = (key) => this.revokeSession({ signer, key }, options);
    return new Owner({ settings, nodes, follower, cancel, revoke }, signer, options?.signal);
  }
  /** Returns the intent that an argument names. Each key has its own nonces, so it must be the signer's. */
  async own(field2, given, signer, options) {
    const { settings, nodes } = this;
    const intent = intentIn(given) ?? (await fetchStatus(settings, nodes, idOf(settings.network, given), options?.signal)).intent;
    if (intent === void 0) {
      throw wrongArgument(field2, "no node knows it; pass the signed intent");
    }
    if ("kind" in intent && signingKey(intent) !== signer?.address) {
      throw wrongArgument("signer", `only ${signingKey(intent)}, which has signed the intent, can withdraw it`);
    }
    return intent;
  }
  async submit(kind, create, w, options, steps = {}) {
    checkWish(this.settings, w, ["reference", "lifetime", ...optional[kind]], options);
    if (kind === "pay" || kind === "ask") {
      demandReference(kind, w);
      demandStore(this.settings);
    }
    await refuseInexact(this.inquiry(options), w.reference);
    const { signer, reference, renew, nonce, from: wallet2, ...rest } = w;
    const from = parseKey(wallet2 ?? signer.address);
    const { prepare, check: check2, isDerived = false, isRefund = false } = steps;
    const wish = describe(kind, from, signer.address, nonce, { ...rest, ...splitMark(kind, rest) });
    const build = (chosen, created, key = signer.address) => create(this.settings.network, { ...rest, from, signer: key, nonce: chosen, created });
    const lookUp = async () => {
      const draft = build(1n, 1n);
      await (isSplit(draft) && demandShares(this.inquiry(options), kind === "issue" ? "royalty" : "shares"));
      await steps.lookUp?.(draft);
    };
    const send = () => this.wishes.submit({
      kind,
      signer,
      from,
      nonce,
      check: check2,
      wish,
      isRefund,
      ...identify(kind, wish, { ...rest, reference, renew }, isDerived),
      build,
      takesLowerFee: kind === "pay" || kind === "buy",
      lookUp: steps.lookUp || kind === "pay" && "shares" in rest ? lookUp : void 0,
      withdraw: (intent) => this.owner(signer, options).cancelAll([{ intent }]),
      release: nonce === void 0 ? (signatures) => this.release(signer, signatures, options) : void 0,
      prepare: prepare && from === signer.address ? (draft) => prepare(this.owner(signer, options), draft) : void 0
    }, options?.signal);
    return nonce === void 0 ? this.keeper(from, signer, options).submit(kind, send) : send();
  }
  /** Moves the outbox's own ask off the nonce that some signatures of a wallet share. */
  release = async (signer, signatures, options) => {
    const [wish] = signatures;
    const isOwner = wish?.from === signer.address && signingKey(wish) === wish.from && !this.settings.shared;
    const ask = isOwner ? await this.offers.ownAsk(wish.from, wish.nonce) : void 0;
    if (ask !== void 0 && !isAmong(this.settings.network, signatures, ask)) {
      await this.keeper(ask.from, signer, options).release(ask);
    }
  };
  /** Marks a new key before it signs a lot or a bid, which choose their own nonces. */
  admit(from, signer, options) {
    return this.wishes.nonces.admit({ kind: "buy", from, signer }, options.signal);
  }
  /** Returns the upkeep of a key for one call. */
  keeper(from, signer, options) {
    const name = `${from} ${signer.address}`;
    const state = this.upkeep.get(name) ?? {};
    this.upkeep.set(name, state);
    return new Keeper(this.inquiry(options), this.wishes, this.offers, state, from, signer);
  }
  inquiry(options) {
    return new Inquiry(this.settings, this.nodes, this.time, options?.signal);
  }
};

// packages/client/dist/payable.js
var stepTimeout = 9e4;
var leeway = 10;
var maxSearched = 32;
async function entryOf2(client, wallet2, mint, options) {
  return (await client.wallet(wallet2, options)).entries.find((e) => e.mint === mint.mint);
}
var fundsOf = (entry) => entry?.confirmed ?? entry?.spendable ?? 0n;
var amountText = (base, mint) => `${formatDecimal(base, mint.decimals)} ${mint.symbol}`;
function ignoreRefusal(error) {
  if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) && !isParadoxError(error, PARADOX_ERROR__CLIENT__DROPPED)) {
    throw error;
  }
}
async function ensureCanPay(parts, wish, options) {
  const misplaced = ["period", "payees"].find((name) => name in wish);
  if (misplaced !== void 0) {
    throw wrongArgument(misplaced, "the call has no such term, so nothing is signed; for a period or payees, use setBudget");
  }
  checkWish(parts.settings, wish, ["feePayer", "maxPriorityFee", "session", "topUp"], options);
  const { turns } = parts.settings;
  const prepare = (mayStep) => new Preparation(parts, wish, options, mayStep).run();
  const inTurn = () => parts.lock.run(wish.signer.address, () => prepare(true), options?.signal);
  return parts.preparing.run(wish.signer.address, () => turns.clients === 1 ? inTurn() : prepare(false).catch((error) => {
    const lacksFunds = isParadoxError(error, PARADOX_ERROR__CLIENT__CANNOT_PAY) && error.context.missing !== void 0;
    return error === needsStep || lacksFunds ? inTurn() : Promise.reject(error);
  }), options?.signal);
}
var needsStep = new Error("the wallet needs a step");
var Preparation = class {
  parts;
  wish;
  options;
  mayStep;
  taken = [];
  client;
  wallet;
  mint;
  /** The payment with its fee, in base units. */
  cost;
  constructor(parts, wish, options, mayStep) {
    this.parts = parts;
    this.wish = wish;
    this.options = options;
    this.mayStep = mayStep;
    const { network } = parts.settings;
    this.client = parts.client;
    this.wallet = wish.signer.address;
    this.mint = mintOf(network, wish.mint);
    const amount = parseAmount(wish.amount, this.mint);
    this.cost = amount + feeOf(network, amount);
  }
  async run() {
    const wanted = this.wantedSession();
    if (this.client.file.params.slice_ms === void 0) {
      await this.awaitSettlement();
    }
    await this.until("the balance", () => this.advanceFunds());
    if (wanted !== void 0) {
      await this.until("the session", () => this.advanceSession(wanted));
    }
    const blocker = await this.blockerOf();
    if (blocker !== void 0) {
      throw new ParadoxError(PARADOX_ERROR__CLIENT__CANNOT_PAY, { wallet: this.wallet, detail: `its intent ${blocker} waits for funds; cover or cancel that` });
    }
    return this.taken;
  }
  /** Waits until the wallet's confirmed or accepted intents have settled. They are all in one height. */
  async awaitSettlement() {
    const pending = async () => (await this.client.wallet(this.wallet, this.options)).pending;
    for (const id of (await pending()).slice(0, maxSearched)) {
      const status = await this.client.status(id, this.options).catch(keepUnreadable);
      if (isUnreadable(status)) {
        continue;
      }
      if ("accepted" in status || status.confirmed !== void 0) {
        return this.until("the settlement", async () => !(await pending()).includes(id));
      }
    }
  }
  /** Returns a pending intent, of one key or of any, that the balance does not cover. Later payments would wait behind it. */
  async blockerOf(key) {
    const { entries, pending } = await this.client.wallet(this.wallet, this.options);
    const funds = fundsOf(entries.find((e) => e.mint === this.mint.mint));
    for (const id of pending.slice(0, maxSearched)) {
      const status = await this.client.status(id, this.options).catch(keepUnreadable);
      if (isUnreadable(status)) {
        continue;
      }
      const i = status.state === "pending" && status.why?.code === "uncovered" ? status.intent : void 0;
      const exceeds = (i?.kind === "pay" || i?.kind === "buy") && i.mint === this.mint.mint && totalOf(i) + (i.fee ?? 0n) > funds;
      if (exceeds && (key === void 0 || signingKey(i) === key)) {
        return id;
      }
    }
    return void 0;
  }
  /** The seconds that a session must have left to be of use. */
  get leastLifetime() {
    const { slice_ms: slice, max_wait_ms: window } = this.client.file.params;
    return leeway + (slice === void 0 ? 0 : Math.ceil(window / 1e3));
  }
  /** Checks the terms of the session, and returns them as an intent. */
  wantedSession() {
    if (this.wish.session === void 0) {
      return void 0;
    }
    refuseUnknownTerms(this.wish.session, ["key", "maxVolume", "actions", "lifetime"]);
    const { key, actions: actions2 = ["pay"], ...terms } = this.wish.session;
    checkWish(this.parts.settings, { ...terms, signer: this.wish.signer }, ["lifetime"]);
    const frame = { from: this.wallet, mint: this.mint.mint, nonce: 1n, created: 1n };
    const wanted = createSessionIntent(this.client.network, { ...terms, ...frame, key: sessionKeyIn(key), actions: actions2 });
    if (wanted.maxVolume < this.cost) {
      throw wrongArgument("maxVolume", `the payment with its fee needs ${amountText(this.cost, this.mint)}`);
    }
    if (wanted.expires - wanted.created < 2 * this.leastLifetime) {
      throw wrongArgument("lifetime", `the session needs at least ${2 * this.leastLifetime} seconds on this network`);
    }
    return wanted;
  }
  /** Reports whether the balance covers the payment, and otherwise takes the next step. */
  async advanceFunds() {
    const { client, wallet: wallet2, mint, options } = this;
    const counted2 = await entryOf2(client, wallet2, mint, options);
    const missing = this.cost - fundsOf(counted2);
    if (missing <= 0n) {
      return true;
    }
    const { signer, feePayer, maxPriorityFee, onDraft, topUp, fund } = this.wish;
    const move = { signer, feePayer, maxPriorityFee, onDraft, mint: mint.mint };
    const { entry, withdrawal, tokens = 0n } = (await client.vaultWallet(wallet2, options)).mints.find((m) => m.mint === mint.mint) ?? {};
    if (entry?.holds !== counted2?.balance || withdrawal !== void 0 !== (counted2?.requested ?? 0n) > 0n) {
      return false;
    }
    if (entry === void 0 && (tokens >= missing || fund !== void 0)) {
      return this.step("openEntry", () => client.openEntry(move, options));
    }
    const { requested = 0n, balance = 0n } = counted2 ?? {};
    const freed = requested < balance ? requested : balance;
    const takesAll = requested > balance;
    if (tokens >= missing && !takesAll) {
      const wanted = parseAmount(topUp ?? missing, mint);
      const affordable = wanted < tokens ? wanted : tokens;
      return this.step("deposit", () => client.deposit({ ...move, amount: affordable > missing ? affordable : missing }, options));
    }
    if (tokens + freed >= missing || takesAll && fund !== void 0) {
      return this.step("cancelWithdrawal", () => client.cancelWithdrawal(move, options));
    }
    if (fund !== void 0) {
      return this.step("fund", async () => fund(missing));
    }
    throw new ParadoxError(PARADOX_ERROR__CLIENT__CANNOT_PAY, { wallet: wallet2, missing, detail: `its balance lacks ${amountText(missing, mint)}` });
  }
  /** Reports whether the key can sign the payment, and otherwise takes the next step. */
  async advanceSession({ to: key, mint, maxVolume, actions: actions2, created, expires }) {
    const { client, wallet: wallet2, options } = this;
    const { signer } = this.wish;
    const isWanted = (s) => s.key === key && s.mint === mint;
    const unsettled = await client.pendingSessions(wallet2, options);
    for (const pending of unsettled.filter(isWanted)) {
      await client.waitForSession(pending, options).catch(ignoreRefusal);
    }
    const now = Number(await this.parts.time.now(options?.signal));
    const listed = await client.sessions(wallet2, options);
    const current = listed.find(isWanted);
    if (current?.revoke && current.expires > now) {
      return false;
    }
    if (current === void 0 || current.expires <= now || isSpent(current)) {
      if (current !== void 0 && current.expires > now) {
        await this.awaitSettlement();
      }
      const terms = { signer, key, mint, maxVolume, actions: actions2, lifetime: Number(expires - created) };
      return this.step("openSession", async () => client.waitForSession(await client.openSession(terms, options), options));
    }
    const allows = current.maxVolume - current.used >= this.cost && actions2.every((a) => a === "cancel" || current.actions.includes(a));
    if (allows && current.expires > now + this.leastLifetime && await this.blockerOf(key) === void 0) {
      return true;
    }
    if ([...listed, ...unsettled].some((s) => s.key === key && s.standing && s.expires > now)) {
      const renews = current.standing?.renews ?? Infinity;
      const renewal = renews < current.expires ? `wait until ${new Date(renews * 1e3).toISOString()}, or ` : "";
      const detail = `the key ${key} cannot make the payment, and has a budget; ${renewal}change that with setBudget, or use another key`;
      throw new ParadoxError(PARADOX_ERROR__CLIENT__CANNOT_PAY, { wallet: wallet2, detail });
    }
    if (this.taken.includes("openSession")) {
      return false;
    }
    return this.step("revokeSession", () => client.revokeSession({ signer, key }, options).catch(ignoreRefusal));
  }
  /** Takes a step at most once, so that a node which is behind cannot make the wallet sign twice. */
  async step(name, take) {
    if (!this.mayStep) {
      throw needsStep;
    }
    if (!this.taken.includes(name)) {
      this.taken.push(name);
      await this.wish.onStep?.(name);
      await take();
    }
    return false;
  }
  /** Repeats `advance` until it reports success. Only the pauses count towards the time limit, since a person may be slow to sign. */
  async until(what, advance) {
    const { clock, pollInterval, file } = this.parts.settings;
    for (let waited = 0; !await advance(); waited += pollInterval) {
      if (waited >= stepTimeout + 2 * file.params.max_wait_ms) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__CANNOT_PAY, { wallet: this.wallet, detail: `the nodes do not show ${what} that it needs; call again` });
      }
      await clock.sleep(pollInterval, this.options?.signal);
    }
  }
};

// packages/client/dist/charge.js
async function charge(parts, wish, options) {
  checkWish(parts.settings, wish, ["reference", "from", "memo", "lifetime", "shares"], options);
  demandReference("charge", wish);
  demandStore(parts.settings);
  const { network, store, shared, turns } = parts.settings;
  const from = parseKey(wish.from ?? wish.signer.address);
  const storedAs = (text3) => `${from}: ${text3}`;
  await refuseInexact(new Inquiry(parts.settings, parts.nodes, parts.time, options?.signal), wish.reference, storedAs);
  const reference = storedAs(wish.reference);
  const mint = mintOf(network, wish.mint);
  const { price: amount } = dividePrice(network, { ...wish, from });
  const inTurn = async () => {
    if (await store.get(reference) === void 0) {
      const missing = await shortfall(parts, from, mint, amount + feeOf(network, amount), options);
      if (missing > 0n) {
        await parts.wishes.nonces.admit({ kind: "pay", from, signer: wish.signer }, options?.signal);
      }
      if (missing > 0n && await shared?.get(reference) === void 0) {
        return { reference, paid: false, why: { code: "uncovered", detail: `the balance lacks ${amountText(missing, mint)}` } };
      }
    }
    const { soleOutbox, ...payment } = { ...wish, reference };
    const pay = (isFirst) => parts.client.pay({ ...payment, renew: isFirst && wish.renew === "unpaid" && wish.renew }, options);
    const outcome = await retrying(shared, () => conclude(parts, { ...payment, soleOutbox }, pay, options), options?.signal);
    const record = outcome.paid ? void 0 : await store.get(reference);
    const isFinal = record === void 0 || await parts.wishes.isVoid(record, options?.signal);
    return { reference, ...outcome, ...!isFinal && { final: false } };
  };
  return parts.lock.run(reference, () => turns.guard.run(`charge ${reference}`, inTurn, options?.signal), options?.signal);
}
async function shortfall({ client, nodes }, wallet2, mint, cost, options) {
  const missing = cost - fundsOf(await entryOf2(client, wallet2, mint, options));
  if (missing <= 0n || nodes.order().length < 2) {
    return missing;
  }
  const told = await nodes.askAll({ path: `/api/wallets/${wallet2}?limit=1`, signal: options?.signal }, (a) => a.objects("entries").some((e) => e.key("mint") === mint.mint && e.amount(e.has("confirmed") ? "confirmed" : "spendable") >= cost));
  return 2 * told.filter(({ answer }) => answer).length >= told.length ? 0n : missing;
}
var obstacleIn = (s) => s.state === "pending" && (isStalled(s) || ["uncovered", "no_entry", "over_budget"].includes(s.why?.code ?? "")) ? s.why : void 0;
async function conclude(parts, { soleOutbox, ...wish }, pay, options) {
  const { client, settings, nodes, time } = parts;
  const { store, clock, pollInterval } = settings;
  let obstacle;
  for (let round = 0; ; round++, await clock.sleep(pollInterval, options?.signal)) {
    const before = await store.get(wish.reference);
    const now = await time.now(options?.signal);
    let sent;
    try {
      sent = await pay(round === 0);
    } catch (error) {
      if (isParadoxError(error, PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED)) {
        if (now < error.context.expires + margin) {
          continue;
        }
        return { paid: false, why: obstacle ?? { code: "expired", detail: "no height took it in time" } };
      }
      const record = await store.get(wish.reference);
      if (record?.foreign && soleOutbox) {
        await store.set({ ...record, foreign: false });
        continue;
      }
      const wasUnpaid = before?.refused === true && before.known && !before.stalled;
      if (record === void 0 || !isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED) || !(error.context.unanimous || record.sessionOver || wasUnpaid)) {
        throw error;
      }
      if (settings.shared && !record.failed) {
        throw new Overtaken();
      }
      await store.set({ ...record, refused: true, stalled: false, known: true });
      return { paid: false, why: { code: error.context.code, detail: error.context.detail } };
    }
    for await (const seen of client.follow(sent, options)) {
      const isDoubted = obstacle === void 0 && obstacleIn(seen) !== void 0;
      const status = isDoubted ? await fetchStatus(settings, nodes, sent.id, options?.signal, { share: sent.signed }) : seen;
      const height = "accepted" in status ? status.accepted.height : status.confirmed?.height;
      if (height !== void 0) {
        return { paid: true, id: sent.id, height: Number(height) };
      }
      if (status.state === "dropped" && sent.state === "dropped") {
        return { paid: false, why: obstacle ?? status.why };
      }
      if (status.state !== "pending") {
        break;
      }
      if (obstacle === void 0 && obstacleIn(status) !== void 0) {
        obstacle = status.why;
        await client.cancel({ signer: wish.signer, intent: sent }, options).catch((error) => checkCancel(error, sent.id, obstacle));
      }
    }
  }
}
function checkCancel(error, id, why) {
  if (!isParadoxError(error, PARADOX_ERROR__CLIENT__REFUSED)) {
    throw error;
  }
  if (!["nonce_used", "equivocation"].includes(error.context.code)) {
    const detail = `${why.detail}; it stays pending until it expires, since its cancel was refused: ${error.context.detail}`;
    throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...error.context, id, code: why.code, field: "", detail, unanimous: false });
  }
}

// packages/client/dist/polling.js
var pollEvery = 4;
function progressOf(status) {
  const deposits = status.has("chain") && ["height", "events"].map((name) => status.object("chain").raw(name));
  const confirmed = status.has("window") && status.object("window").raw("intents");
  return JSON.stringify([deposits, confirmed, ...["height", "generation", "pool"].map((name) => status.raw(name))]);
}
var Poller = class {
  settings;
  nodes;
  signal;
  progress;
  constructor(settings, nodes, signal) {
    this.settings = settings;
    this.nodes = nodes;
    this.signal = signal;
  }
  /** Polls until a promise settles, and returns its result. */
  async *until(awaited) {
    const over2 = awaited.then(() => true, () => true);
    while (!await this.orPause(over2) && !this.signal.aborted) {
      yield* this.poll();
    }
    return awaited;
  }
  /** Polls once. It yields nothing while no node answers, because the caller could not read anything then. */
  async *poll() {
    const question = { path: "/api/status", signal: this.signal };
    const now = await this.nodes.ask(question, (a) => ({ node: a.node, progress: progressOf(a) })).catch(() => void 0);
    const changed = now !== void 0 && now.progress !== this.progress;
    this.progress = now?.progress;
    if (changed) {
      yield { node: now.node, type: "gap" };
    }
  }
  /** Reports whether a node has answered the last poll. */
  get hasPolled() {
    return this.progress !== void 0;
  }
  orPause(over2) {
    let timer;
    const pause = new Promise((resolve) => {
      timer = setTimeout(resolve, pollEvery * this.settings.pollInterval, false);
    });
    return Promise.race([over2, pause]).finally(() => clearTimeout(timer));
  }
};

// packages/client/dist/events.js
var path = "/api/events";
var longestEvent = 1 << 20;
var shortestPause = 500;
var longestPause = 3e4;
async function* readEvents(settings, nodes, signal) {
  const left = new AbortController();
  try {
    yield* streamOrPoll(settings, nodes, anySignal(signal, left.signal));
  } finally {
    left.abort();
  }
}
async function* streamOrPoll(settings, nodes, signal) {
  const poller = new Poller(settings, nodes, signal);
  let pause = shortestPause;
  for (let first = true; !signal.aborted; first = false) {
    let node;
    try {
      const opened = yield* poller.until(nodes.open(path, signal));
      node = opened.node;
      if (!first || poller.hasPolled) {
        yield { node, type: "gap" };
      }
      const messages2 = readMessages(node, path, opened.reader, settings.streamTimeout, signal);
      yield* poller.until(messages2.next());
      for await (const { name, data } of messages2) {
        const event = readEvent(node, name, data);
        if (event !== void 0) {
          pause = shortestPause;
          yield event;
        }
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }
      if (node !== void 0) {
        nodes.failed(node, error);
      } else {
        yield* poller.poll();
      }
    }
    try {
      yield* poller.until(settings.clock.sleep(pause, signal));
    } catch {
      return;
    }
    pause = Math.min(2 * pause, longestPause);
  }
}
async function readWithin(node, path2, reader, timeout2) {
  let timer;
  const silence = new Promise((_, reject) => {
    const detail = `nothing came for ${timeout2} ms`;
    timer = setTimeout(() => reject(new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node, path: path2, detail })), timeout2);
  });
  try {
    return await Promise.race([reader.read(), silence]);
  } finally {
    clearTimeout(timer);
  }
}
async function* readMessages(node, path2, reader, timeout2, signal) {
  const cancel = () => void reader.cancel().catch(() => void 0);
  signal?.addEventListener("abort", cancel, { once: true });
  const decoder2 = new TextDecoder();
  let rest = "";
  let name = "message";
  let data = [];
  try {
    for (let first = true; ; first = false) {
      const { done, value } = await readWithin(node, path2, reader, timeout2);
      if (done) {
        return;
      }
      if (first) {
        yield { name: "open", data: "{}" };
      }
      rest += decoder2.decode(value, { stream: true });
      if (rest.length > longestEvent) {
        throw new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node, path: path2, detail: "an event is too long" });
      }
      const lines = rest.split(/\r\n|\n|\r(?!$)/);
      rest = lines.pop();
      for (const line of lines) {
        const [, field2, text3 = ""] = /^([^:]*)(?:: ?(.*))?$/.exec(line) ?? [];
        if (line === "") {
          if (data.length > 0) {
            yield { name, data: data.join("\n") };
          }
          [name, data] = ["message", []];
        } else if (field2 === "event") {
          name = text3;
        } else if (field2 === "data") {
          data.push(text3);
        }
      }
    }
  } finally {
    signal?.removeEventListener("abort", cancel);
    await reader.cancel().catch(() => void 0);
  }
}
function readData(node, path2, data) {
  let value;
  try {
    value = JSON.parse(data);
  } catch {
    throw new ParadoxError(PARADOX_ERROR__CLIENT__MALFORMED_ANSWER, { node, path: path2, detail: "an event is not JSON" });
  }
  return new Answer(node, path2, value);
}
function readEvent(node, name, data) {
  const a = readData(node, path, data);
  switch (name) {
    case "round":
    case "settled":
      return { node, type: name, height: a.number("height"), generation: a.number("generation"), state: a.text("state") };
    case "confirmed":
    case "voided":
      return { node, type: name, height: a.number("height"), generation: a.number("generation"), intents: a.number("intents") };
    case "pool":
      return { node, type: name, intents: a.number("intents"), free: a.number("free") };
    case "peer":
      return { node, type: name, id: a.text("id"), state: a.text("state"), peers: a.number("peers") };
    case "health":
      return { node, type: name, status: a.text("status") };
    default:
      return void 0;
  }
}

// packages/client/dist/glance.js
var glanceWait = 1e3;
var Glance = class {
  settings;
  signal;
  wait;
  view;
  end;
  constructor(settings, signal, wait = settings.store.isBuiltIn ? Infinity : glanceWait) {
    this.settings = settings;
    this.signal = signal;
    this.wait = wait;
  }
  /** Returns the result of a task, or nothing if it fails or is late. A late task goes on. */
  async at(task) {
    const { store, shared } = this.settings;
    this.end ??= anySignal(this.signal, this.wait === Infinity ? void 0 : timeoutSignal(this.wait));
    this.view ??= shared?.aside(this.end) ?? store;
    const result = task(this.view).catch(() => void 0);
    return this.end.aborted ? void 0 : abortable(result, this.end).catch(() => void 0);
  }
};

// packages/client/dist/follow.js
var everyNode = 4;
var patience3 = 20;
var mostStreams = 1;
var waitEnded = /* @__PURE__ */ new Error("the client no longer waits");
function voids(status, earlier) {
  if (earlier === void 0) {
    return false;
  }
  if (status.confirmed !== void 0) {
    return status.confirmed.digest !== earlier.digest;
  }
  if (status.void?.height === Number(earlier.height) && status.void.generation === earlier.generation) {
    return true;
  }
  if ("accepted" in status) {
    return status.accepted.header.height !== earlier.height;
  }
  return status.state === "dropped" || status.state === "pending" && status.why?.code === "undone";
}
function gist(status) {
  const { step, next, applied, members } = status.progress ?? {};
  const why = status.state === "pending" ? status.why?.code : void 0;
  return JSON.stringify([status.state, why, isStalled(status), "accepted" in status ? status.accepted.height : 0, step, next, applied, members, status.confirmed?.digest, status.void, status.successor]);
}
function groupOf(status, skipsSteps) {
  const { state, confirmed, progress } = status;
  const height = "accepted" in status ? status.accepted.height : confirmed?.height ?? progress?.height;
  const step = skipsSteps ? [state === "accepted" ? "pending" : state] : [state, progress?.step, confirmed !== void 0];
  return [...step, height, state === "pending" && status.why?.code, isStalled(status), status.void?.height, status.void?.generation].join();
}
var Follower = class {
  settings;
  nodes;
  outbox;
  streams = 0;
  constructor(settings, nodes, outbox) {
    this.settings = settings;
    this.nodes = nodes;
    this.outbox = outbox;
  }
  /** Yields what became of an intent whenever that or its progress changes, until it is settled or dropped or the signal ends it. */
  async *follow(id, options) {
    let last = "";
    let confirmed;
    let reported;
    for await (const { voided: _, ...status } of this.looks(id, options)) {
      const news = status.void !== void 0 && (status.void.height !== reported?.height || status.void.generation !== reported.generation);
      const [now, voided] = [gist(status), news || voids(status, confirmed)];
      reported = status.void ?? reported;
      confirmed = status.confirmed ?? (voided ? void 0 : confirmed);
      const ended = status.state === "settled" || status.state === "dropped";
      await ((ended || isStalled(status)) && this.outbox.observe(status, new Glance(this.settings, options.signal)));
      if (now !== last) {
        last = now;
        yield voided ? { ...status, voided } : status;
      }
      if (ended) {
        return;
      }
    }
  }
  /** Waits until an intent is confirmed, accepted or settled. Throws PARADOX_ERROR__CLIENT__DROPPED where it is dropped. */
  async waitFor(id, state, signal, exact = false) {
    const confirms = state === "confirmed";
    let voided = false;
    const wait = confirms && this.settings.file.params.slice_ms !== void 0;
    for await (const status of this.follow(id, { signal, exact, patient: true, wait, skipsSteps: state === "settled" })) {
      voided ||= status.voided === true;
      if (status.state === "dropped") {
        throw await this.outbox.dropError(status, signal);
      }
      if (status.state === "pending" && status.why?.stalled) {
        const detail = `${status.why.detail}; it stays pending until it is cancelled or expires`;
        throw new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { node: status.node, id, code: status.why.code, field: "", detail, closing: false, unanimous: false });
      }
      if (status.state === "settled" || status.state === state || confirms && (status.confirmed !== void 0 || status.state === "accepted")) {
        return voided ? { ...status, voided } : status;
      }
    }
    throwIfAborted2(signal);
    throw new Error(`unreachable: the iteration over ${id} ended by itself`);
  }
  /** Yields each look at an intent. A signal ends it; that is no failure. */
  async *looks(id, options) {
    this.nodes.crowd.size++;
    try {
      yield* this.poll(id, options);
    } finally {
      this.nodes.crowd.size--;
    }
  }
  get canListen() {
    return this.streams < mostStreams && !this.nodes.crowd.isCrowded;
  }
  async *poll(id, { signal, members = false, wait = false, exact = false, patient, skipsSteps = false }) {
    const { clock, pollInterval } = this.settings;
    const { crowd } = this.nodes;
    let streamFrom = 1;
    const given = patient && !wait && this.canListen ? this.nodes.justGiven(id) : void 0;
    if (given?.kind === "pay") {
      yield* this.listen(id, members, given, signal);
      streamFrom += patience3;
    }
    let final = false;
    let share;
    let latest;
    let group = "";
    let compared = clock.now();
    for (let polls = 1; !signal?.aborted; polls++) {
      const asksAll = crowd.isCrowded ? polls > 1 && clock.now() >= compared + everyNode * pollInterval : polls % everyNode === 0;
      compared = asksAll ? clock.now() : compared;
      let status;
      try {
        const manner = { members, wait: wait && (polls === 1 || !crowd.isCrowded), isPatient: true };
        const options = { ...asksAll && { all: true, final, share }, ...manner, latest, glance: new Glance(this.settings, signal) };
        status = await (exact ? fetchStatus : fetchOffer)(this.settings, this.nodes, id, signal, options);
        latest = status.successor && status.intent;
        final ||= "accepted" in status || status.confirmed !== void 0;
        share = status.state === "pending" ? status.intent : void 0;
      } catch (error) {
        if (signal?.aborted) {
          return;
        }
        if (this.nodes.order().length === 0) {
          throw error;
        }
        const now = clock.now();
        if (isUnreadable(error) && this.nodes.states().every((n) => n.banned || n.restsUntil <= now)) {
          throw error;
        }
        this.settings.onNotice({ node: "", error: error instanceof Error ? error : new Error(String(error)) });
      }
      if (status !== void 0) {
        const next = groupOf(status, skipsSteps);
        if (next !== group) {
          crowd.wake(group);
          group = next;
        }
        yield status;
      }
      if (!wait && !status?.successor && polls >= streamFrom && (status?.state === "pending" || status?.state === "accepted") && this.canListen) {
        yield* this.listen(id, members, share, signal);
        streamFrom = polls + patience3;
      }
      try {
        await crowd.pause(group, signal);
      } catch {
        return;
      }
    }
  }
  /** Yields what a node tells of an intent over its event stream, until that ends or breaks, or another node knows more. Then the nodes are asked again. */
  async *listen(id, members, share, signal) {
    const path2 = `/api/intents/${id}/events`;
    const left = new AbortController();
    const ends2 = anySignal(signal, left.signal);
    let node;
    this.streams++;
    try {
      const opened = await this.nodes.open(path2, ends2);
      node = opened.node;
      const messages2 = readMessages(node, path2, opened.reader, this.settings.streamTimeout, left.signal);
      const read = () => {
        const next = messages2.next();
        next.catch(() => void 0);
        return next;
      };
      const { clock, pollInterval } = this.settings;
      let told = "";
      let checked3 = clock.now();
      for (let next = read(); ; ) {
        const news = clock.now() < checked3 + patience3 * pollInterval ? await this.orPause(next, ends2) : void 0;
        if (news === void 0) {
          const status2 = await fetchStatus(this.settings, this.nodes, id, signal, { final: true, share, members });
          checked3 = clock.now();
          if (status2.state === "dropped" && status2.intent?.kind === "ask") {
            return;
          }
          if (status2.state !== told || status2.node !== node || isStalled(status2)) {
            yield status2;
            return;
          }
          continue;
        }
        if (news.done === true) {
          return;
        }
        next = read();
        if (news.value.name !== "status") {
          continue;
        }
        const status = await readStatus(this.settings, this.nodes, readData(node, path2, news.value.data), id, signal);
        if (status.state === "dropped" || status.state === "unknown" || isStalled(status)) {
          return;
        }
        told = status.state;
        yield members || status.progress === void 0 ? status : { ...status, progress: { ...status.progress, members: void 0 } };
      }
    } catch (error) {
      if (!signal?.aborted && node !== void 0) {
        this.nodes.failed(node, error);
      }
    } finally {
      this.streams--;
      left.abort(waitEnded);
    }
  }
  /** Waits for news; undefined where none come for a while. One pause for many races would keep all their news in memory. */
  async orPause(news, signal) {
    const came = new AbortController();
    try {
      const pause = this.settings.clock.sleep(patience3 * this.settings.pollInterval, anySignal(signal, came.signal));
      return await Promise.race([news, pause]);
    } finally {
      came.abort(waitEnded);
    }
  }
};

// packages/client/dist/parts.js
var partsOf = /* @__PURE__ */ new WeakMap();

// packages/client/dist/refund.js
var clockMargin2 = 300;
var rivalWait = 3n;
var wholeMemo = (id) => `refund ${id.slice("bafkrei".length)}`;
var stemOf = (id) => wholeMemo(id).slice(0, 47);
function refundMemo(id, reference) {
  const tag = encodeHex(idDigest(textId(new TextEncoder().encode(`${id} ${reference}`)))).slice(0, 16);
  return reference.trim() === "" ? wholeMemo(id) : `${stemOf(id)} ${tag}`;
}
var refusal = (id, detail) => new ParadoxError(PARADOX_ERROR__CLIENT__NOT_REFUNDABLE, { id, detail });
function paidTo(payment, payee) {
  const { id, intent } = payment;
  if (intent.kind !== "pay") {
    throw refusal(id, "it is not a payment");
  }
  const wallet2 = parseKey(payee ?? intent.to);
  const part = wallet2 === intent.to ? intent.amount : shareOf(intent, wallet2);
  if (part === 0n) {
    throw refusal(id, `it has paid nothing to ${wallet2}, which from names as the wallet that refunds`);
  }
  return { ...payment, wallet: wallet2, part };
}
var shareReference = (memo, wallet2) => `${memo} by ${wallet2}`;
var referenceOf = ({ wallet: wallet2, intent }, memo) => wallet2 === intent.to ? memo : shareReference(memo, wallet2);
var isRefundBy = ({ id, wallet: wallet2, intent }, reference) => reference.startsWith(stemOf(id)) && (/ by (\w{32,44})$/.exec(reference)?.[1] ?? intent.to) === wallet2;
function money({ network }, { intent }, base) {
  const { decimals, symbol } = mintOf(network, intent.mint);
  return `${formatDecimal(base, decimals)} ${symbol}`;
}
async function* findRefunds(settings, nodes, payment, signal, lookUp) {
  const [wallet2, stem, seen] = [payment.wallet, stemOf(payment.id), /* @__PURE__ */ new Set()];
  const window = Math.ceil(Number(settings.file.params.max_wait_ms) / 1e3);
  const since = `${Math.max(1, Number(payment.accepted.header.time) - window - clockMargin2)}`;
  const query = new URLSearchParams({ kind: "pay", direction: "out", with: payment.from, since });
  const doubt2 = `they may have a refund of ${payment.id}: ask an archive.`;
  const wanted = (h) => h.textOr("memo", "").startsWith(stem) && h.raw("leg") !== "share";
  const search2 = { wallet: wallet2, query, unsettled: true, wanted, doubt: doubt2, node: lookUp?.only, isLookUp: lookUp !== void 0 };
  for await (const { id, node, state, intent } of searchHistory(settings, nodes, search2, signal)) {
    const alive = state !== "dropped" && state !== "unknown" && !seen.has(id);
    if (alive && intent?.kind === "pay" && intent.from === wallet2 && intent.to === payment.from && intent.memo?.startsWith(stem)) {
      seen.add(id);
      yield { id, node, state, signed: intent, reference: referenceOf(payment, intent.memo), resumed: true };
    }
  }
}
async function findRefund(settings, nodes, payment, signal) {
  for await (const found of findRefunds(settings, nodes, payment, signal, {})) {
    if (found.signed.memo === wholeMemo(payment.id)) {
      return found;
    }
  }
  return void 0;
}
async function listedRefunds(r, paid, memo, signal) {
  const { settings, nodes } = r;
  const listed = /* @__PURE__ */ new Map();
  await searchHistories(r, async (only, ends2) => {
    for await (const found of findRefunds(settings, nodes, paid, ends2, { only })) {
      listed.set(found.id, found);
      if (found.signed.memo === memo) {
        return true;
      }
    }
    return false;
  }, signal);
  return [...listed.values()];
}
async function isUnderWay({ nodes, time }, other, signal) {
  return other.expires + margin >= await time.now(signal) && isFree(await askNonces(nodes, other.from, signingKey(other), signal), other.nonce);
}
async function judge(r, paid, memo, amount, signal, draft) {
  const { settings } = r;
  const listed = await listedRefunds(r, paid, memo, signal);
  const same = listed.find((earlier) => earlier.signed.memo === memo);
  if (same !== void 0 && same.signed.amount !== amount) {
    throw conflictError(settings.network, same.reference, same.id, same.signed, same.state);
  }
  if (same !== void 0) {
    return { earlier: same };
  }
  let left = listed.reduce((rest, earlier) => rest - earlier.signed.amount, paid.part);
  if (amount > left) {
    throw refusal(paid.id, `${money(settings, paid, amount)} is more than the ${money(settings, paid, left > 0n ? left : 0n)} that its other refunds leave`);
  }
  const counted2 = [referenceOf(paid, memo), ...listed.map((earlier) => earlier.reference)];
  const shared = await settings.shared?.refunds(stemOf(paid.id));
  const isPart = ({ reference }) => isRefundBy(paid, reference) && !counted2.includes(reference);
  const stored = (shared?.records ?? await settings.store.active([stemOf(paid.id)], (damaged) => !damaged.named || isPart(damaged))).filter(isPart);
  for (const record of stored) {
    const other = parseIntentText(settings.network, record.text);
    const its = `its refund of ${money(settings, paid, other.amount)}`;
    if (await isUnderWay(r, other, signal)) {
      if (shared && await r.time.now(signal) < other.created + rivalWait) {
        throw new Overtaken();
      }
      throw refusal(paid.id, `${its} may still arrive; repeat that call first, or let it expire`);
    }
    left -= draft === void 0 || await r.wishes.isVoid(record, signal, draft) ? 0n : other.amount;
    if (amount > left) {
      throw refusal(paid.id, `${its} may have settled; repeat that call first`);
    }
  }
  const others = stored.map(({ text: text3 }) => parseIntentText(settings.network, text3));
  const fitsBeside = others.reduce((sum, other) => sum + other.amount, amount) <= left;
  return { turn: shared?.turn, rivals: draft !== void 0 || fitsBeside ? [] : others };
}
async function demandName({ settings }, paid, memo, amount) {
  if (memo !== wholeMemo(paid.id) || amount === paid.part) {
    return;
  }
  const stored = await settings.store.get(referenceOf(paid, memo));
  if (stored === void 0 || !isSigned(stored)) {
    const corrected = "refund(payment, { signer, amount, reference: 'return 7' })";
    throw wrongArgument("reference", `a partial refund needs one to tell a retry from a further part, so nothing is signed: ${corrected}`);
  }
}
async function submit(r, paid, memo, amount, { signer, signal }) {
  const found = new Error("the payment has this refund");
  let earlier;
  const check2 = async (draft) => {
    const verdict = await judge(r, paid, memo, amount, signal, draft);
    earlier = verdict.earlier;
    if (earlier !== void 0) {
      throw found;
    }
    await demandName(r, paid, memo, amount);
    for (const rival of verdict.rivals ?? []) {
      await r.release(signer, [rival], { signal });
    }
    return verdict.turn;
  };
  const { intent } = paid;
  const reference = referenceOf(paid, memo);
  const wish = { signer, from: paid.wallet, to: intent.from, mint: intent.mint, amount, memo, reference, renew: "unpaid" };
  try {
    await retrying(r.settings.shared, check2, signal);
    return await r.payAfter(check2)(wish, { signal });
  } catch (error) {
    if (error === found) {
      return earlier;
    }
    const record = r.settings.shared ? void 0 : await r.settings.store.get(reference);
    if (record !== void 0 && !isSigned(record)) {
      await r.settings.store.delete(reference);
    }
    throw error;
  }
}
async function keptRefund({ settings, nodes }, memo, { signer, from, amount, signal }) {
  const ofShare = await settings.store.get(shareReference(memo, from ?? signer.address));
  const { reference = memo, receipt } = ofShare ?? await settings.store.get(memo) ?? {};
  const id = receipt?.id;
  const status = id && await fetchOffer(settings, nodes, id, signal);
  if (status?.state !== "settled" || status.intent?.kind !== "pay" || from && from !== status.intent.from) {
    return void 0;
  }
  const { node, state, intent: signed } = status;
  if (amount !== void 0 && parseAmount(amount, mintOf(settings.network, signed.mint)) !== signed.amount) {
    throw conflictError(settings.network, reference, status.id, signed, state);
  }
  return { id: status.id, node, state, signed, reference, resumed: true };
}
async function refundingWallet(nodes, payment, { signer, signal }) {
  if (shareOf(payment, signer.address) === 0n) {
    return payment.to;
  }
  const sessions = await fetchSessions(nodes, payment.to, signal);
  return sessions.some(({ key }) => key === signer.address) ? payment.to : signer.address;
}
async function otherPayees({ settings, nodes }, paid, signal) {
  const wallets = [paid.intent, ...paid.intent.shares ?? []].map(({ to }) => to).filter((to) => to !== paid.wallet);
  const ends2 = anySignal(signal, timeoutSignal(settings.answerTimeout));
  return Promise.all(wallets.map(async (wallet2) => {
    const other = paidTo(paid, wallet2);
    let holds2 = other.part;
    try {
      for await (const { signed } of findRefunds(settings, nodes, other, ends2)) {
        holds2 -= signed.amount < holds2 ? signed.amount : holds2;
      }
      return { wallet: wallet2, part: other.part, holds: holds2 };
    } catch {
      return { wallet: wallet2, part: other.part };
    }
  }));
}
async function refund(r, payment, options) {
  const { settings, nodes } = r;
  checkWish(settings, options, ["amount", "reference", "from"]);
  demandStore(settings);
  const id = idOf(settings.network, payment);
  await refuseInexact(new Inquiry(settings, nodes, r.time, options.signal), options.reference, (text3) => refundMemo(id, text3));
  const status = await fetchStatus(settings, nodes, id, options.signal, { final: true });
  const memo = refundMemo(id, `${options.reference ?? ""}`);
  const kept = status.state === "unknown" ? await keptRefund(r, memo, options) : void 0;
  if (kept !== void 0) {
    return kept;
  }
  const { intent } = status;
  if (status.state !== "settled" || intent?.kind !== "pay") {
    throw refusal(id, status.state === "settled" ? "it is not a payment" : `it is ${status.state}, not settled`);
  }
  const wallet2 = options.from ?? await refundingWallet(nodes, intent, options);
  const paid = paidTo({ id, from: intent.from, intent, accepted: status.accepted }, wallet2);
  const amount = options.amount === void 0 ? paid.part : parseAmount(options.amount, mintOf(settings.network, intent.mint));
  if (amount > paid.part) {
    throw refusal(id, `${money(settings, paid, amount)} is more than the ${money(settings, paid, paid.part)} that it paid${intent.shares ? " this payee" : ""}`);
  }
  const inTurn = () => submit({ ...r, began: settings.clock.now() }, paid, memo, amount, options);
  const guarded2 = () => settings.turns.guard.run(`refunds ${id}`, inTurn, options.signal);
  const made = await r.lock.run(id, guarded2, options.signal);
  return intent.shares ? { ...made, others: await otherPayees(r, paid, options.signal) } : made;
}

// packages/client/dist/shares.js
var doubt = "they may have further shares: ask an archive, or search with `since`.";
async function sourceOf(settings, nodes, intent, signal) {
  if (intent.kind === "pay") {
    return { kind: "pay", intent };
  }
  const status = await fetchStatus(settings, nodes, intent.ask, signal, { final: true }).catch(keepUnreadable);
  if (isUnreadable(status)) {
    return status;
  }
  if (status.state === "unknown" && status.first !== void 0) {
    return incompleteError(status.node, status, doubt);
  }
  return status.intent?.kind === "ask" ? { kind: "buy", intent, ask: status.intent } : void 0;
}
async function* findShares(settings, nodes, filter, signal) {
  const { to, memo } = filter;
  const mint = filter.mint === void 0 ? void 0 : mintOf(settings.network, filter.mint).mint;
  const query = queryOf(filter, {});
  const wanted = (row) => row.raw("leg") === "share" && row.raw("direction") === "in" && !(mint !== void 0 && lacksMint(settings.network, row.raw("mint")));
  const seen = /* @__PURE__ */ new Set();
  let missing;
  const deniesOne = () => memo !== void 0 && seen.size === 0;
  const search2 = { wallet: to, query, unsettled: false, wanted, doubt, isLookUp: false, deniesOne };
  for await (const status of searchHistory(settings, nodes, search2, signal)) {
    const { id, intent } = status;
    if (status.state !== "settled" || intent?.kind !== "pay" && intent?.kind !== "buy" || seen.has(id)) {
      continue;
    }
    const isSelected = (mint ?? intent.mint) === intent.mint && (memo === void 0 || memoOf(intent) === memo);
    if (!isSelected || await isBackdated(nodes, status.accepted, query, signal)) {
      continue;
    }
    const source = await sourceOf(settings, nodes, intent, signal);
    if (source === void 0 || source instanceof Error) {
      missing ??= source;
      continue;
    }
    const amount = shareOf(source.kind === "buy" ? source.ask : source.intent, to);
    if (amount > 0n) {
      seen.add(id);
      yield { id, from: intent.from, to, mint: intent.mint, amount, accepted: status.accepted, ...source };
    }
  }
  if (missing !== void 0) {
    throw missing;
  }
}
var memoOf = (intent) => intent.kind === "pay" ? intent.memo : void 0;

// packages/client/dist/time.js
var tolerated = 20;
var holds = 6e4;
var sharedWait = 1e3;
var NetworkTime = class {
  settings;
  nodes;
  read;
  running;
  constructor(settings, nodes) {
    this.settings = settings;
    this.nodes = nodes;
  }
  /** Compares with the nodes, until a difference `suffices`. */
  async compare(signal, suffices) {
    const { clock } = this.settings;
    const before = clock.now();
    return this.nodes.askAll({ path: "/api/status", signal }, (a) => {
      const middle = (before + clock.now()) / 2;
      return a.number("time") + 0.5 - middle / 1e3;
    }, suffices).then((all) => all.map(({ node, answer }) => ({ node, seconds: Math.round(answer * 10) / 10 })));
  }
  /** Compares with all nodes that answer. */
  readings(signal) {
    return this.compare(signal);
  }
  /**
   * The time for an intent, unix seconds. One node whose clock agrees is enough; where none does, the clock here is wrong: that is
   * an error, or with `correctClock` the median of the nodes' clocks is taken.
   */
  async now(signal) {
    const { clock } = this.settings;
    const isStale = () => this.read === void 0 || Math.abs(clock.now() - this.read.at) > holds;
    if (isStale() && this.running !== void 0) {
      await abortable(this.running, anySignal(signal, timeoutSignal(sharedWait))).catch(() => throwIfAborted2(signal));
    }
    if (isStale()) {
      this.running = this.refresh(signal).finally(() => {
        this.running = void 0;
      });
      await this.running;
    }
    return BigInt(Math.floor(clock.now() / 1e3 + this.read.offset));
  }
  async refresh(signal) {
    const { clock, correctClock } = this.settings;
    const readings = await this.compare(signal, (seconds4) => Math.abs(seconds4) <= tolerated);
    const sorted = [...readings].sort((a, b) => a.seconds - b.seconds);
    const nearest = [...readings].sort((a, b) => Math.abs(a.seconds) - Math.abs(b.seconds))[0];
    let offset = 0;
    if (Math.abs(nearest.seconds) > tolerated) {
      const skew = new ParadoxError(PARADOX_ERROR__CLIENT__CLOCK_SKEW, { node: nearest.node, seconds: nearest.seconds, tolerated });
      if (!correctClock) {
        throw skew;
      }
      this.settings.onNotice({ node: nearest.node, error: skew });
      offset = sorted[Math.floor(sorted.length / 2)].seconds;
    }
    this.read = { at: clock.now(), offset };
    this.nodes.clockOffset = offset;
  }
};

// packages/client/dist/webhook.js
var tolerance2 = 3e5;
var longestBody = 16 << 20;
var types = ["wallet.settled", "wallet.confirmed", "wallet.voided"];
var invalid4 = (detail, cause) => new ParadoxError(PARADOX_ERROR__CLIENT__INVALID_WEBHOOK, { detail }, { cause });
function fromBase64(text3) {
  try {
    return Uint8Array.from(atob(text3), (c) => c.charCodeAt(0));
  } catch {
    return new Uint8Array();
  }
}
function header({ headers }, name) {
  const value = typeof headers.get === "function" ? headers.get(name) : Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
  if (typeof value !== "string" || value === "") {
    throw invalid4(`it has no header ${name}`);
  }
  return value;
}
function bytesOf(body) {
  const bytes = typeof body === "string" ? new TextEncoder().encode(body.slice(0, longestBody + 1)) : new Uint8Array(body.buffer, body.byteOffset, body.byteLength);
  if (bytes.length > longestBody) {
    throw invalid4("its body has more than 16 MiB");
  }
  return bytes;
}
async function signatureOf(secret, prefix2, body) {
  const head = new TextEncoder().encode(prefix2);
  const signed = new Uint8Array(head.length + body.length);
  signed.set(head);
  signed.set(body, head.length);
  const key = await crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return new Uint8Array(await crypto.subtle.sign("HMAC", key, signed));
}
var equal = (got, want) => got.length === want.length && want.reduce((difference, byte, k) => difference | byte ^ got[k], 0) === 0;
async function verified2(call, now) {
  const secret = fromBase64(`${call.secret ?? ""}`.trim().replace(/^whsec_/, ""));
  if (secret.length === 0) {
    throw invalid4("the secret is not whsec_ and base64");
  }
  if (typeof call.body !== "string" && !ArrayBuffer.isView(call.body)) {
    throw invalid4("the body must be the text or the bytes that came, not parsed JSON");
  }
  const body = bytesOf(call.body);
  const time = header(call, "webhook-timestamp");
  const signatures = header(call, "webhook-signature").split(" ", 16).filter((s) => s.startsWith("v1,"));
  const want = await signatureOf(secret, `${header(call, "webhook-id")}.${time}.`, body);
  if (!signatures.some((s) => equal(fromBase64(s.slice(3)), want))) {
    throw invalid4("no signature holds; compare the secret, and pass the body as it came");
  }
  if (!(Math.abs(now - Number(time) * 1e3) <= tolerance2)) {
    throw invalid4("its time is more than five minutes from this clock");
  }
  return new TextDecoder().decode(body);
}
function readRow(network, to, a) {
  const [amount, memo] = [a.amount("amount"), a.has("memo") ? a.text("memo") : void 0];
  return { id: a.id("id"), from: a.key("counterparty"), to, mint: mintOf(network, a.key("mint")).mint, amount, memo };
}
function readShare(network, to, a) {
  return { ...readRow(network, to, a), kind: a.text("kind") === "pay" ? "pay" : "buy" };
}
function readPayment(network, to, a) {
  const row = readRow(network, to, a);
  const { mint, amount, memo } = row;
  const pays = (input) => {
    const r = checkRequest(network, input);
    if (r.shares !== void 0) {
      throw invalid3("it has shares, and a webhook shows only what one wallet has received. Use findPayment");
    }
    return memo !== void 0 && r.reference === memo && r.to === to && r.mint === mint && amount >= (r.amount ?? 1n);
  };
  return { ...row, pays };
}
async function readWebhook(network, call, now) {
  const body = await verified2(call, now);
  const id = header(call, "webhook-id");
  try {
    const message = new Answer("the node", "the webhook", JSON.parse(body));
    const type = message.text("type");
    if (!types.includes(type)) {
      return { id, type, height: 0, payments: [], shares: [] };
    }
    const data = message.object("data");
    const isShare2 = (i) => i.raw("leg") === "share";
    const received = data.objects("intents").filter((i) => (i.text("kind") === "pay" || isShare2(i)) && i.text("direction") === "in");
    const isUnknown = (i) => lacksMint(network, i.raw("mint"));
    const known = received.filter((i) => !isUnknown(i));
    const payments = known.filter((i) => !isShare2(i)).map((i) => readPayment(network, data.key("wallet"), i));
    const shares2 = known.filter(isShare2).map((i) => readShare(network, data.key("wallet"), i));
    const unreadable3 = received.filter(isUnknown).map((i) => i.id("id"));
    return { id, type, height: data.number("height"), payments, shares: shares2, ...unreadable3.length > 0 && { unreadable: unreadable3 } };
  } catch (error) {
    throw invalid4(isParadoxError(error) ? error.message : "its body is not JSON", error);
  }
}

// packages/client/dist/duplicates.js
var areEqual = (a, b) => a.kind === "pay" && b.kind === "pay" && a.to === b.to && a.mint === b.mint && a.amount === b.amount && a.memo === b.memo && totalOf(a) === totalOf(b) && (a.shares ?? []).every(({ to, amount }) => shareOf(b, to) === amount);
async function duplicateOf(inquiry, signatures, omitted, found) {
  const { settings, nodes, signal } = inquiry;
  const own = signatures.at(-1);
  if (own?.kind !== "pay") {
    return void 0;
  }
  const holder = found ?? await new Search(inquiry, signatures, omitted).holder();
  if (holder === void 0 || holder.isOwn || !areEqual(holder.intent, own) || nodes.given.has(holder.status.id)) {
    return void 0;
  }
  const { id } = holder.status;
  return await new Glance(settings, signal).at((store) => store.referenceOf(id)) === void 0 ? id : void 0;
}
function withDuplicate(error, twin) {
  const advice = `is that of the equal payment ${twin}, which may be this very one from another device; only if you owe both, renew this one`;
  const refusal2 = refusalIn(error);
  if (refusal2 !== void 0) {
    return new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal2, field: "nonce", detail: advice }, { cause: error.cause });
  }
  const [fact] = error.message.split(";");
  return Object.assign(error, { message: `${fact}; its nonce ${advice} (Paradox error ${error.code})` });
}

// packages/client/dist/sendings.js
function countOf(record) {
  if (!isSigned(record) || record.sessionOver) {
    return 0;
  }
  return record.sessionOver === false ? record.sendings : void 0;
}
function counted(next, last, more) {
  const count = countOf(last);
  return count === void 0 ? next : { ...next, sessionOver: false, sendings: count + more };
}
function uncount(shared, sent, signal) {
  return shared.retry(async () => {
    const record = sent.sessionOver === false ? await shared.get(sent.reference) : void 0;
    if (record?.id !== sent.id || !countOf(record)) {
      return void 0;
    }
    const next = counted(record, record, -1);
    return shared.write(next.sendings === 0 ? inStage(next, "barred") : next);
  }, signal);
}

// packages/client/dist/witnesses.js
var objections = ["pruned", "pending", "accepted", "settled"];
async function lags(inquiry, only, { expires }, retryWait) {
  const { nodes, signal } = inquiry;
  const recently = await inquiry.now() - margin;
  const horizon = expires < recently ? expires : recently;
  return nodes.ask({ ...lagQuestion, only, signal, retryWait }, lagsAt(horizon)).catch(() => void 0);
}
function askAgain({ nodes, settings, signal }, statuses, retryWait) {
  return Promise.all(statuses.map(({ id, node }) => {
    const question = { path: `/api/intents/${id}`, accept: [404], only: node, signal, retryWait };
    return nodes.ask(question, (a) => readStatus(settings, nodes, a, id, signal));
  })).catch(() => void 0);
}
async function covers({ nodes, settings, signal }, only, signatures) {
  const body = encodeIntentList(signatures);
  const question = { path: "/api/intents", body, accept: refusalStatuses, only, signal, retryWait: settings.answerTimeout };
  const read = (a) => a.objects("results").filter((r) => !objections.includes(r.raw("code") ?? r.raw("state"))).length === signatures.length;
  return nodes.ask(question, read).catch(() => false);
}
async function hear(inquiry, node, signatures, heard, retryWait = 0) {
  const ids = signatures.map((signed) => intentId(inquiry.settings.network, signed));
  const statuses = ids.flatMap((id) => heard.filter((s) => s.node === node && s.id === id).slice(-1));
  const open = statuses.filter((s) => s.state !== "dropped");
  const isBehind = open.length > 0 && await lags(inquiry, node, signatures.at(-1), retryWait);
  const fresh = isBehind === false ? await askAgain(inquiry, open, retryWait) : void 0;
  const isDoubt = (s) => s.state === "unknown" ? s.first !== void 0 : s.state !== "dropped";
  if ((fresh ?? open).some(isDoubt) && !await covers(inquiry, node, signatures)) {
    return "objects";
  }
  if (isBehind || statuses.length < ids.length) {
    return "abstains";
  }
  return fresh === void 0 ? "unchecked" : "unpaid";
}
async function objectionTo(inquiry, signatures, heard, began) {
  const { nodes, settings, signal } = inquiry;
  if (signatures.length === 0) {
    return nodes.slowBeside(void 0, began, signal);
  }
  const asked = nodes.order();
  let testimonies = await Promise.all(asked.map((node) => hear(inquiry, node, signatures, heard)));
  const saying = (...words) => asked.filter((_, k) => words.includes(testimonies[k]));
  if (saying("unpaid").length < 2) {
    testimonies = await Promise.all(testimonies.map(async (word, k) => word === "unchecked" ? hear(inquiry, asked[k], signatures, heard, settings.answerTimeout) : word));
  }
  throwIfAborted2(signal);
  if (saying("unpaid").length > 1) {
    return void 0;
  }
  if (testimonies.includes("objects")) {
    return new Error("a node says that it may have settled (ask an archive, and forget the reference only if it is not paid)");
  }
  return testimonies.includes("unchecked") && !testimonies.includes("unpaid") ? slowError(saying("unchecked")) : nodes.slowBeside(saying("unpaid", "unchecked"), began, signal);
}

// packages/client/dist/call.js
var spreadWait = 1e3;
var Call = class {
  parts;
  inquiry;
  reference;
  plan;
  /** The status that has proven the wish paid. */
  settled;
  network;
  store;
  shared;
  began;
  // Each public method sets the record and the fate before the first event.
  record;
  fate;
  word = new Error("no node was asked");
  survey;
  /** What each node has said of the record's signatures. */
  heard = [];
  found;
  prepared;
  lookedUp;
  hasWaited = false;
  // How the last call of an opening has ended that this one repeats without a reference.
  opening;
  hasTakenNonce = false;
  // The nodes' rate, if the last draft has a lower fee for it than the file gives.
  lowerRate;
  isFeeRefused = false;
  // The id that the store had when this call last read or wrote the record.
  storedId;
  // What a shared store has of the wish, and the turn that the last draft was checked for.
  revision;
  turn;
  /** A restart has no plan, and the rule lets it sign nothing. */
  constructor(parts, inquiry, reference, plan) {
    this.parts = parts;
    this.inquiry = inquiry;
    this.reference = reference;
    this.plan = plan;
    this.network = inquiry.settings.network;
    this.store = inquiry.settings.store;
    this.shared = inquiry.settings.shared;
    this.began = inquiry.settings.clock.now();
  }
  /** Makes the first call of a wish. */
  begin() {
    const { renew, kind } = this.plan;
    this.fate = { stage: "new", cancel: kind === "cancel", renews: renew === "unpaid" ? ["lost"] : [] };
    return this.signNew();
  }
  /** Sends what an earlier run has left, if the rule wants that. */
  restart(kept) {
    this.load(kept);
    return this.on({ call: "restart" });
  }
  /** Continues a stored wish. One without a reference of its caller stays unfinished until a node has it. */
  async repeat(kept) {
    const plan = this.plan;
    if (plan.kind === "session" && plan.reference === void 0) {
      this.opening = isFailedOpening(kept) ? "failed" : "uncertain";
    }
    this.load({ ...kept, named: kept.named || this.opening === void 0 && !isUnfinished(kept) });
    if (!isOf(this.network, kept, plan)) {
      return this.takeOver();
    }
    if (!isSigned(kept)) {
      return !kept.yielded && this.intent.expires > await this.inquiry.now() ? this.send() : this.begin();
    }
    if (this.record.named !== kept.named) {
      await this.write(this.record);
    }
    try {
      this.survey = await Survey.of(this.inquiry, this.record, this.heard);
      await this.reviewReceipt(this.survey.statuses);
      return await this.on(this.survey.repeat(plan));
    } catch (error) {
      if (!isSilence(error) || this.fate.stage === "new") {
        throw error;
      }
      return this.on({ hint: "unsent" }, error);
    }
  }
  load(record) {
    this.record = record;
    this.storedId = record.id;
    this.revision = record.revision;
    this.fate = fateOf(this.network, record);
  }
  get intent() {
    return parseIntentText(this.network, this.record.text);
  }
  /** Whether the record differs from the plan only in its session key. */
  get isOfOtherKey() {
    const { intent } = this;
    const key = signingKey(intent);
    return key !== intent.from && key !== this.plan.signer.address && isSameWish(this.network, this.plan.build(intent.nonce, intent.created, key), intent);
  }
  /** Handles a reference whose record is not of the plan. */
  async takeOver() {
    const statuses = this.isOfOtherKey ? await statusesOf(this.inquiry, this.record, true, this.heard).catch(() => void 0) : void 0;
    await this.reviewReceipt(statuses ?? []);
    if (statuses === void 0) {
      return this.perform("report_conflict");
    }
    await (statuses.some(isTaken) ? void 0 : this.refuseIfAged());
    const doubted = statuses.every((s) => s.state === "dropped") ? signaturesOf(this.network, this.record) : [];
    return await this.objection(doubted) ? this.perform("report_conflict") : this.on(otherKeyEvent(statuses));
  }
  async reviewReceipt(statuses) {
    const undone = await withoutUndone(this.inquiry, this.record, statuses);
    await (undone && this.write(undone));
  }
  /** Returns why the nodes' word is not enough for a signature that no nonce ties to some earlier ones. */
  async objection(doubted) {
    const advice = "if that lasts, ask an archive, and forget the reference only if it is not paid";
    return this.record.receipt ? new Error(`it was seen settled, which no node shows now (${advice})`) : objectionTo(this.inquiry, doubted, this.heard, this.began);
  }
  /** Gives an event to the rule, and performs its actions until one ends the call. */
  async on(event, word = this.word) {
    const { actions: actions2, ...fate } = decide(this.fate, event);
    this.fate = fate;
    this.word = word;
    for (const action of actions2) {
      const sent = await this.perform(action);
      if (sent !== void 0) {
        return sent;
      }
    }
    return void 0;
  }
  async perform(action) {
    switch (action) {
      case "send":
        return this.send();
      case "seek":
        return this.seek();
      case "renew":
        return this.renew();
      case "sign_new":
        return this.signNew();
      case "report_conflict":
        throw await conflictWith(this.inquiry, this.record, this.isOfOtherKey);
      default:
        return this.report(action);
    }
  }
  /** Sends the stored signature, unless a node has one or it has expired. */
  async send() {
    const { survey } = this;
    if (this.opening && survey?.known !== void 0 && isStalled(survey.known)) {
      await this.prepare();
      await this.plan.withdraw?.(this.intent);
      return this.on({ hint: "dropped" });
    }
    if (survey?.known !== void 0) {
      return this.onStatus(survey.known, survey.isLeftOver);
    }
    const doubt2 = await survey?.doubt();
    if (this.plan?.kind === "session" && doubt2 === void 0) {
      await this.prepare();
    }
    if (survey?.hasExpired || this.opening && survey) {
      return doubt2 === void 0 ? this.on({ hint: "expired" }, survey.expiry()) : await this.seek() ?? Promise.reject(doubt2);
    }
    if (this.record.sig === void 0) {
      await this.sign(await this.redraft());
    } else {
      await this.keep(this.outgoing(inStage(this.record, "uncertain")));
    }
    return this.submit(this.fate.stage !== "refused");
  }
  async seek() {
    const refusal2 = refusalIn(this.word);
    const signatures = signaturesOf(this.network, this.record);
    if (this.fate.renews.includes("lost")) {
      await this.plan?.release?.(signatures);
    }
    const search2 = new Search(this.inquiry, signatures, this.record.omitted, refusal2?.detail);
    const waits = !this.hasWaited && (this.fate.renews.includes("lost") || refusal2?.code === "nonce_used");
    const found = await (waits ? search2.decisive() : search2.find());
    this.found = found;
    this.hasWaited ||= waits && found !== void 0;
    if (found === void 0 && refusal2?.code === "nonce_used") {
      this.word = doubtIn(await statusesOf(this.inquiry, this.record).catch(() => []), this.record) ?? this.word;
    }
    const hasLost = found?.proof?.proof === "other";
    if (hasLost && this.plan?.kind === "pay" && await this.shared?.hasSigned(found.status.id)) {
      if (!this.hasTakenNonce) {
        this.fate = { ...this.fate, renews: ["lost"] };
      } else if (!this.fate.renews.includes("lost")) {
        return void 0;
      }
    }
    return found?.isOwn ? this.onStatus(found.status) : found?.proof && this.on(found.proof);
  }
  async renew() {
    const { inquiry, intent: old } = this;
    const doubt2 = (error) => {
      throw this.isFeeRefused && isParadoxError(error) ? uncertainError(this.record, error) : error;
    };
    const { isFree: isFree2 } = await inquiry.nonces(old.from, signingKey(old)).catch(doubt2);
    const sent = isFree2(old.nonce) ? void 0 : await this.seek();
    if (sent !== void 0) {
      return sent;
    }
    await this.refuseIfAged();
    const [first = old] = signaturesOf(this.network, this.record);
    const objection = "signer" in old && (this.record.receipt || first.expires <= await inquiry.now()) && await this.objection([]);
    if (objection) {
      throw uncertainError(this.record, objection);
    }
    if (await inquiry.now() <= old.created) {
      await inquiry.settings.clock.sleep(1e3, inquiry.signal);
    }
    await this.draft(this.plan.nonce ?? old.nonce).then((draft) => this.sign(draft)).catch(doubt2);
    return this.submit(false);
  }
  /** Throws if no nonce may tie a further signature to those of the record. */
  async refuseIfAged() {
    const doubt2 = doubtOfAge(this.network, this.record, await this.inquiry.now());
    if (doubt2 !== void 0) {
      throw doubt2;
    }
  }
  /** Signs the wish under a free nonce. */
  async signNew() {
    const { network, reference, inquiry } = this;
    const plan = this.plan;
    await this.lookUp();
    const other = await this.prepare();
    if (other !== void 0) {
      return this.adopt(other);
    }
    const named = plan.reference !== void 0;
    const signsAtOnce = this.shared || named && inquiry.settings.store.isBuiltIn && isKeypairSigner(plan.signer);
    const name = { secret: { name: secretName() }, plain: {}, none: { name: "" } }[plan.naming];
    const reserve = async (nonce) => {
      const draft2 = await this.draft(nonce);
      const record = { reference, wish: plan.wish, named, ...name, known: false, ...draftOf(network, draft2) };
      await (signsAtOnce ? this.sign(draft2, record, { nonce: plan.nonce === void 0 }) : this.keep(record));
      return draft2;
    };
    const draft = await (plan.nonce === void 0 ? this.parts.nonces.take(plan.from, plan.signer.address, reserve, inquiry.signal, plan) : this.parts.nonces.admit(plan, inquiry.signal).then(() => reserve(plan.nonce)));
    this.hasTakenNonce = true;
    if (!isSigned(this.record)) {
      await this.sign(draft).catch(async (error) => {
        await (named ? void 0 : this.store.delete(reference));
        throw error;
      });
    }
    return this.submit(false);
  }
  /** Runs the plan's look-up, once per call. */
  lookUp() {
    const { nodes, signal } = this.inquiry;
    return this.lookedUp ??= (async () => {
      await (this.plan.takesLowerFee && nodes.rates.refresh(() => nodes.committees(signal)));
      await this.plan.lookUp?.();
    })();
  }
  /** Returns a draft of the wish, at the nodes' rate if the plan allows that. */
  build(nonce, created) {
    const { nodes } = this.inquiry;
    const usual = this.plan.build(nonce, created);
    const rate = this.plan.takesLowerFee && !this.isFeeRefused ? nodes.rates.lower(nodes.order()) : void 0;
    const draft = atRate(usual, rate);
    this.lowerRate = feeIn(draft) === feeIn(usual) ? void 0 : rate;
    return draft;
  }
  /** Runs the plan's preparation, once per call. */
  prepare() {
    const { prepare, build } = this.plan;
    return this.prepared ??= (async () => prepare?.(build(1n, await this.inquiry.now())))();
  }
  /** Lets an intent that a node has stand for the wish. */
  async adopt(sent) {
    const { reference } = this;
    const named = this.plan.reference !== void 0;
    this.record = { reference, wish: this.plan.wish, named, known: false, ...attemptOf(this.network, sent.signed) };
    return this.on({ hint: "held" }, sent);
  }
  /** Returns the caller's wish with the nonce and the time of a stored draft. Anyone who can write the store can edit its text. */
  async redraft() {
    await this.lookUp();
    const { nonce, created } = this.intent;
    const now = await this.inquiry.now();
    return this.build(this.plan.nonce ?? nonce, created > now + tolerance ? now : created);
  }
  async draft(nonce) {
    await this.lookUp();
    let draft = this.build(nonce, await this.inquiry.now());
    while (!this.shared && !this.parts.nonces.claimBytes(draft, this.reference)) {
      await this.inquiry.settings.clock.sleep(1e3, this.inquiry.signal);
      draft = this.build(nonce, draft.created + 1n);
    }
    this.turn = await this.plan.check?.(draft) ?? void 0;
    return draft;
  }
  async sign(draft, record = this.record, claims = {}) {
    const { signal } = this.inquiry;
    const signing = signIntent(allowing(this.network, this.lowerRate), this.plan.signer, draft, { signal });
    signing.catch(() => void 0);
    const signed = await abortable(signing, signal);
    if (this.lowerRate !== void 0) {
      this.fate = { ...this.fate, renews: [...this.fate.renews, "fee"] };
    }
    const attempt = attemptOf(this.network, signed);
    await this.write(this.outgoing(withAttempt(this.network, record, attempt), record), { ...claims, signature: true, turn: this.turn });
  }
  /** Returns a record as it is stored before a sending. */
  outgoing(next, last = this.record) {
    return this.shared && next.named && "signer" in parseIntentText(this.network, next.text) ? counted(next, last, 1) : next;
  }
  /**
   * Stores a record if it has changed. On a shared store, a call also writes before it sends and before it reports a
   * failure, so that it never reports a refusal of what another worker has sent meanwhile.
   */
  async keep(record, isSuccess = false) {
    if (this.shared && !isSuccess || JSON.stringify(record) !== JSON.stringify(this.record)) {
      await this.write(record);
    }
  }
  async write(record, claims) {
    const { shared, revision } = this;
    if (shared === void 0) {
      await this.refuseIfReplaced();
      await this.store.set(record);
      this.storedId = record.id;
    } else {
      this.revision = (await shared.write({ ...record, ...revision && { revision } }, claims)).revision;
    }
    this.record = record;
  }
  /** Throws if the reference has got another intent since it was read. No lock keeps the tabs of a web store apart. */
  async refuseIfReplaced() {
    const stored = this.inquiry.settings.store.isBuiltIn ? void 0 : await this.store.get(this.reference);
    if (stored !== void 0 && stored.id !== this.storedId) {
      throw new Overtaken();
    }
  }
  /** Gives the last signature to the nodes, and their answer to the rule. */
  submit(resumed) {
    const signed = signedOf(this.network, attemptsOf(this.record).at(-1));
    return this.parts.sender.send(signed, this.inquiry.signal, this.record).then(async ({ foreign, ...taken }) => {
      this.parts.nonces.note(signed, this.record.named);
      await this.spread(signed, taken);
      return this.on(foreign && this.fate.stage === "new" ? { hint: "foreign" } : hintOfState(taken.state), { ...taken, signed, resumed });
    }, (error) => this.onFailure(error));
  }
  /** Gives a repeated signature to the other nodes that have just denied it, since the one that took it may keep it to itself. */
  async spread(signed, { id, node, state }) {
    const denials = this.heard.filter((s) => s.id === id && s.state === "unknown" && s.node !== node);
    if (state === "pending" && denials.length > 0) {
      const sharing = this.inquiry.nodes.share(signed, denials.map((s) => s.node), this.inquiry.signal);
      await abortable(sharing, timeoutSignal(spreadWait)).catch(() => void 0);
    }
  }
  async onFailure(error) {
    if (isParadoxError(error, PARADOX_ERROR__CLIENT__UNCERTAIN)) {
      const sent = isVerdict(error) ? await this.seek() : void 0;
      return sent ?? this.on({ hint: "silence" }, error);
    }
    const refusal2 = refusalIn(error);
    if (refusal2 === void 0) {
      throw error;
    }
    const hint = hintOfRefusal(refusal2.code);
    if (hint.hint === "wrong_fee" && this.fate.renews.includes("fee")) {
      this.isFeeRefused = true;
      this.inquiry.nodes.rates.distrust();
    }
    let unanimous = refusal2.unanimous && (this.fate.stage === "new" || this.fate.stage === "refused");
    if (!refusal2.unanimous) {
      await this.on({ hint: "unanswered" });
    } else if (this.shared && hint.hint === "session_over") {
      const record = await uncount(this.shared, this.record, this.inquiry.signal);
      if (record !== void 0) {
        this.load(record);
        unanimous &&= this.fate.stage === "barred";
      }
    }
    return this.on(hint, new ParadoxError(PARADOX_ERROR__CLIENT__REFUSED, { ...refusal2, unanimous }, { cause: error.cause }));
  }
  /** Gives the verified status of one of the wish's signatures to the rule. */
  onStatus(status, isLeftOver = false) {
    const { id, node, state } = status;
    const signed = (status.successor ? void 0 : status.intent) ?? signedOf(this.network, attemptsOf(this.record).find((a) => a.id === id));
    this.settled = state === "settled" ? status : void 0;
    const held = isLeftOver ? "left_over" : "held";
    const resumed = "id" in this.word && this.word.id === id ? this.word.resumed : true;
    return this.on(ownProof(status) ?? { hint: state === "dropped" ? state : held }, { id, node, state, signed, resumed });
  }
  /** Stores the stage, and ends the call. Until here the record is stored as uncertain, in case the call is cut off. */
  async report(report) {
    const { fate, reference } = this;
    const outcome = outcomeOf(report, this.record, this.word, fate);
    const isSent = !(outcome instanceof Error);
    const staged = inStage({ ...this.record, ...isSent && { known: true } }, fate.stage);
    const isSuccess = isSent && outcome.state !== "dropped";
    const marked = this.shared && refusalIn(outcome) ? { ...staged, failed: true } : staged;
    const record = this.shared && fate.stage === "stalled" ? counted(marked, this.record, 0) : marked;
    const staysUnfinished = this.plan === void 0 && record.known && isUnfinished(this.record) && canDouble(this.intent);
    const isNeeded = record.named || this.plan === void 0 || this.plan.reference !== void 0 || report === "report_uncertain";
    const isFailed = this.plan?.kind === "session" && !record.named && !isSuccess && (this.opening === "failed" || !isNeeded);
    const stays = isNeeded || isFailed || this.opening === "uncertain";
    const ended = isFailed ? asFailedOpening(record, this.inquiry.settings.clock.now()) : { ...record, named: record.named || isNeeded && record.known };
    const kept = staysUnfinished ? this.record : ended;
    await (!stays && isSuccess && keepNonceOf(this.inquiry.settings, record));
    await (stays ? this.keep(kept, isSuccess) : this.store.delete(reference)).catch((cause) => {
      if (!isOvertaken(cause)) {
        throw uncertainError(record, new Error(`the store failed: ${String(cause)}`, { cause }));
      }
      if (!isSuccess) {
        throw cause;
      }
    });
    this.parts.onReport(kept);
    if (advisesRenewal(outcome, report)) {
      const twin = await duplicateOf(this.inquiry, signaturesOf(this.network, record), record.omitted, this.found).catch(() => void 0);
      throw twin === void 0 ? outcome : withDuplicate(outcome, twin);
    }
    if (outcome instanceof Error) {
      throw outcome;
    }
    return { ...outcome, reference };
  }
};

// packages/client/dist/wishes.js
var restartWait = 1e3;
var maxResumed = 64;
var Wishes = class {
  settings;
  nodes;
  time;
  sender;
  nonces;
  /** The unverified intents by which callers have asked for statuses. A node can leave the intent out of its answer. */
  asked = new Recent();
  lock;
  active;
  // The records with which calls have ended, by their signatures. It spares a status the search of the store.
  reported = new Recent();
  constructor(settings, nodes, time) {
    this.settings = settings;
    this.nodes = nodes;
    this.time = time;
    this.lock = settings.turns.wishes;
    this.active = settings.turns.active;
    this.sender = new Sender(settings, nodes);
    this.nonces = new Nonces(settings, nodes, time, this.active);
  }
  /** Turns a wish into an intent that a node has. */
  async submit(plan, signal) {
    throwIfAborted2(signal);
    const { store, shared } = this.settings;
    shared?.admit(plan.kind);
    this.nodes.turnTo(plan.from);
    const isUnnamedOpening = plan.kind === "session" && plan.reference === void 0;
    const repeated = isUnnamedOpening ? await findRepeatedOpening(this.settings, plan) : void 0;
    const reference = plan.reference ?? repeated ?? randomReference();
    const current = repeated === void 0 ? plan : { ...plan, renew: "unpaid" };
    let settled;
    const attempt = async () => {
      const kept = await store.get(reference);
      const call = new Call(this, this.inquiry(signal), reference, current);
      const sent2 = await (kept === void 0 ? call.begin() : call.repeat(kept));
      settled = call.settled;
      return sent2;
    };
    const sent = await this.exclusive(reference, () => retrying(shared, attempt, signal), { forCall: signal, forProcess: signal });
    await (settled && this.observe(settled, new Glance(this.settings, signal, Infinity)));
    await Promise.all(shared?.takeAbandoned().map((record) => this.finishFor(record, signal)) ?? []);
    return sent;
  }
  /** Sends the payment of a worker that seems to have died. Its failure is not that of the running call. */
  async finishFor(record, signal) {
    await new Call(this, this.inquiry(signal), record.reference).restart(record).catch(unlessOvertaken).catch((error) => this.settings.onNotice({ node: "", error }));
  }
  /** Sends what earlier runs of the program signed and no node is known to have. It tries each record before it fails. */
  async resumeAll(signal) {
    const { store, shared, onWarning } = this.settings;
    const sent = [];
    const outages = [];
    const forProcess = anySignal(signal, timeoutSignal(restartWait));
    const records = (await (shared?.open(await this.time.now(signal)) ?? store.active())).filter(isUnsent);
    for (const round of roundsOf(records)) {
      const now = await this.time.now(signal);
      sent.push(...await Promise.all(round.map(({ reference }) => this.resume(reference, now, { forCall: signal, forProcess }).catch(unlessOvertaken).catch((cause) => {
        throwIfAborted2(signal);
        if (isVerdict(cause)) {
          onWarning({ node: "", error: new Error(`the outbox's record "${reference}" is not sent: ${cause.message}`, { cause }) });
        } else {
          outages.push(cause);
        }
      }))));
    }
    if (outages.length > 0) {
      throw outages[0];
    }
    return sent.filter((s) => s !== void 0);
  }
  /** Sends one record of an earlier run. If another process keeps it, which may be about to be killed, nothing is stored. */
  async resume(reference, now, waits) {
    const { store } = this.settings;
    const unsent = async () => {
      const record2 = await store.get(reference);
      return record2 !== void 0 && this.isDue(record2, now) ? record2 : void 0;
    };
    try {
      const restart = (record2) => record2 && new Call(this, this.inquiry(waits.forCall), reference).restart(record2);
      return await this.exclusive(reference, () => unsent().then(restart), waits);
    } catch (error) {
      throwIfAborted2(waits.forCall);
      if (!waits.forProcess?.aborted || error !== reasonOf(waits.forProcess)) {
        throw error;
      }
    }
    const record = await unsent();
    return record && { ...await this.send(this.signedOf(attemptsOf(record).at(-1)), waits.forCall, record), resumed: true };
  }
  /** Reports whether a restart sends a record. One that cannot tell gets a warning. */
  isDue(record, now) {
    const { network, nodes, shared, onWarning } = this.settings;
    const { actions: actions2 } = decide(fateOf(network, record), { call: "restart" });
    if (!isUnsent(record) || !actions2.includes("send") || this.intentOf(record).expires <= now) {
      return false;
    }
    if (shared === void 0 && mayHideRefusal(record, nodes.length)) {
      const advice = "it does not show whether its last call was refused; repeat that call with this reference if it is still wanted";
      onWarning({ node: "", error: new Error(`the outbox's record "${record.reference}" is not sent: ${advice}`) });
      return false;
    }
    return true;
  }
  /** Sends an intent that was signed elsewhere until a node has it. */
  async send(signed, signal, record) {
    const { id, node, state } = await this.sender.send(signed, signal, record);
    this.nonces.note(signed);
    const sent = { id, node, state, signed, reference: record?.reference ?? "", resumed: false };
    if (state === "dropped" && signed.kind === "ask") {
      const offer = await fetchOffer(this.settings, this.nodes, id, signal);
      return { ...sent, state: offer.state === "unknown" ? state : offer.state };
    }
    if (state === "pending" || state === "dropped") {
      return sent;
    }
    const status = await this.inquiry(signal).status(id).catch(() => void 0);
    if (status?.state === "settled") {
      await this.observe(status, new Glance(this.settings, signal));
    }
    return { ...sent, state: status !== void 0 && "accepted" in status ? status.state : "pending" };
  }
  /** Reports whether a stored wish is proven to pay nothing, or leaves its place to a draft. */
  async isVoid(record, signal, draft) {
    const { network } = this.settings;
    const old = this.intentOf(record);
    if (!isSigned(record) || draft !== void 0 && shareNonce(old, draft)) {
      return true;
    }
    const inquiry = this.inquiry(signal);
    const fate = fateOf(network, record);
    const isOtherKey = draft !== void 0 && ![old.from, signingKey(draft)].includes(signingKey(old));
    if (isOtherKey && !record.receipt && decide(fate, otherKeyEvent(await statusesOf(inquiry, record))).stage === "new") {
      return true;
    }
    const found = await new Search(inquiry, signaturesOf(network, record), record.omitted).decisive();
    if (found?.proof === void 0 || decide(fate, found.proof).stage !== "lost") {
      return false;
    }
    return (await this.settings.store.get(record.reference) ?? record).id === record.id;
  }
  /** Remembers how a call has ended. */
  onReport(record) {
    attemptsOf(record).forEach(({ id }) => this.reported.set(id, record));
  }
  /** Stores or removes the receipt of a status that the caller is shown, and frees the nonce of a dropped intent unless it is an opening. */
  async observe(status, glance) {
    const given = this.nodes.given.get(status.id);
    if (status.state === "dropped" && given !== void 0) {
      this.nonces.forget(given.signed);
    }
    if (status.state === "dropped" || isStalled(status)) {
      await this.doubtOpening(status.id, status.intent, glance);
    }
    if (status.state === "settled" || deniesReceipt(status)) {
      await glance.at((store) => this.updateReceipt(store, status));
    }
  }
  /**
   * Returns the result of a caller's wait, and stores what the caller learns of an opening. A node can make any wait time
   * out, so each error counts as a failure. The wait's signal may have ended by then, and does not apply to the store.
   */
  async afterWait(id, wait) {
    const glance = new Glance(this.settings, void 0);
    const status = await wait.catch(async (error) => {
      await this.doubtOpening(id, this.asked.get(id), glance);
      throw error;
    });
    if (status.intent?.kind === "session") {
      await glance.at((store) => closeProvenOpening(this.settings, store, id));
    }
    return status;
  }
  /** Returns the error of a wait whose intent is dropped. */
  async dropError({ id, why, intent = this.askedFor(id) }, signal) {
    const error = new ParadoxError(PARADOX_ERROR__CLIENT__DROPPED, { id, ...why });
    const mayHaveTwin = intent !== void 0 && why.code !== "cancelled";
    const twin = mayHaveTwin ? await duplicateOf(this.inquiry(signal), [intent]).catch(() => void 0) : void 0;
    return twin === void 0 ? error : withDuplicate(error, twin);
  }
  /** Returns a stored attempt as a signed intent. */
  signedOf(attempt) {
    return signedOf(this.settings.network, attempt);
  }
  /** Deletes a record. A receipt that is being stored must not bring it back. */
  forget(reference) {
    const { store, shared } = this.settings;
    const remove = async () => {
      const record = shared ? void 0 : await store.get(reference).catch(() => void 0);
      await (record?.receipt && keepNonceOf(this.settings, record));
      await store.delete(reference);
    };
    return this.active.has(reference) ? remove() : this.lock.run(reference, remove);
  }
  /** Stores an intent as a failed opening, unless it is known to be of another kind. */
  async doubtOpening(id, intent, glance) {
    if (((this.nodes.given.get(id)?.signed ?? intent)?.kind ?? "session") === "session") {
      await glance.at((store) => keepFailedOpening(this.settings, store, id, this.reported.get(id)));
    }
  }
  /** Stores or removes the receipt of a reference, unless a call is working on that. */
  async updateReceipt(store, status) {
    const reported = this.reported.get(status.id);
    const reference = reported?.reference ?? await store.referenceOf(status.id);
    if (reference === void 0 || reported?.named === false || this.active.has(reference)) {
      return;
    }
    const denied = status.state === "settled" ? void 0 : await store.get(reference);
    const undone = denied && await withoutUndone(this.inquiry(void 0), denied, [status]);
    if (status.state !== "settled" && undone === void 0) {
      return;
    }
    const update = async () => {
      const record = await store.get(reference);
      const next = record && (withReceipt(record, status) ?? (JSON.stringify(record) === JSON.stringify(denied) ? undone : void 0));
      await (next && store.set(next));
    };
    const guarded2 = () => {
      const late = new AbortController();
      const timer = setTimeout(() => late.abort(), glanceWait);
      return this.settings.turns.guard.run(`wish ${reference}`, update, late.signal).finally(() => clearTimeout(timer));
    };
    await (this.active.has(reference) || this.lock.run(reference, guarded2));
  }
  /** Returns the signed intent that a caller has given for an id, if it is valid. */
  askedFor(id) {
    const signed = this.asked.get(id);
    try {
      return signed !== void 0 && verifyIntent(this.settings.network, signed) === id ? signed : void 0;
    } catch {
      return void 0;
    }
  }
  /** Runs a task as the only call on a record, also among processes. */
  exclusive(reference, task, waits) {
    const { guard } = this.settings.turns;
    return this.lock.run(reference, () => {
      this.active.add(reference);
      return guard.run(`wish ${reference}`, task, waits.forProcess).finally(() => this.active.delete(reference));
    }, waits.forCall);
  }
  intentOf(record) {
    return parseIntentText(this.settings.network, record.text);
  }
  inquiry(signal) {
    return new Inquiry(this.settings, this.nodes, this.time, signal);
  }
};
var isUnsent = (record) => record.sig !== void 0 && !record.known;
function roundsOf(records) {
  const rounds = [];
  let payments = [];
  for (const record of records) {
    const isPayment = record.wish.startsWith("pay ");
    if (isPayment && payments.length > 0 && payments.length < maxResumed) {
      payments.push(record);
    } else {
      rounds.push([record]);
      payments = isPayment ? rounds.at(-1) : [];
    }
  }
  return rounds;
}

// packages/client/dist/client.js
function createParadoxClient(config) {
  const settings = settle(config);
  const nodes = new Nodes(settings);
  const time = new NetworkTime(settings, nodes);
  const wishes = new Wishes(settings, nodes, time);
  const { network, file, store, shared } = settings;
  const show2 = async (id, { signal, members = false } = {}) => {
    const glance = new Glance(settings, signal);
    const status = await fetchOffer(settings, nodes, id, signal, { members, glance });
    await wishes.observe(status, glance);
    return status;
  };
  const watch = (given) => {
    const [id, intent] = [idOf(network, given), intentIn(given)];
    if (intent !== void 0) {
      wishes.asked.set(id, intent);
    }
    return id;
  };
  const follower = new Follower(settings, nodes, wishes);
  const arrivals = new Arrivals(settings, nodes);
  const intents = new Intents(settings, nodes, time, wishes, follower);
  const vault = new Vault(settings, nodes, (signer, item, signal) => intents.owner(signer, signal && { signal }).beforeDeposit(item));
  const { pay, payAfter, ask, changePrice, buy, cancel, issue, openSession, setBudget, revokeSession } = intents;
  const refunder = { settings, nodes, time, wishes, lock: settings.turns.refunds, payAfter, release: intents.release };
  const signedIn = (given) => "signed" in given ? given.signed : given;
  const client = Object.freeze({
    network,
    file,
    pay,
    ask,
    changePrice,
    buy,
    cancel,
    issue,
    openSession,
    setBudget,
    revokeSession,
    ...new Bids(settings, nodes, time, wishes.sender, intents).calls(),
    waitForSession: (given, options) => {
      const id = idOf(network, given);
      return wishes.afterWait(id, waitForSession(settings, nodes, follower, id, options?.signal));
    },
    sessions: (key, options) => fetchSessions(nodes, parseKey(key), options?.signal),
    pendingSessions: (key, options) => fetchPendingSessions(nodes, parseKey(key), options?.signal),
    ensureCanPay: (w, options) => ensureCanPay(payer, w, options),
    charge: (w, options) => charge(payer, w, options),
    send: (signed, options) => wishes.send(signedIn(signed), options?.signal),
    sendAll: (list2, options) => wishes.sender.sendAll(list2.map(signedIn), options?.signal),
    resume: intents.resume,
    outbox: async () => (await (shared?.aside() ?? store).all()).filter(isListed),
    forget: async (given) => {
      const reference = typeof given === "object" ? given.reference ?? given : given;
      await refuseInexact(new Inquiry(settings, nodes, time, void 0), reference);
      return wishes.forget(String(reference));
    },
    deposit: (w, options) => vault.make("deposit", w, options?.signal),
    requestWithdrawal: (w, options) => vault.make("request", w, options?.signal),
    cancelWithdrawal: (w, options) => vault.make("cancel", w, options?.signal),
    withdraw: (w, options) => vault.make("withdraw", w, options?.signal),
    requestClosing: (w, options) => vault.make("request", { ...w, amount: everything }, options?.signal),
    receiveOnly: (w, options) => vault.make("request", { ...w, amount: standing }, options?.signal),
    close: (w, options) => vault.make("close", w, options?.signal),
    hasEntry: (key, mint, options) => vault.hasEntry(parseKey(key), mint, options?.signal),
    openEntry: (w, options) => vault.open(w, options?.signal),
    openEntryCost: (w, options) => vault.openingCost(w, options?.signal),
    vaultWallet: async (key, { mint, signal } = {}) => fetchVaultWallet(settings.network, nodes, parseKey(key), mint === void 0 ? void 0 : parseKey(mint), signal),
    vaultItems: (key, options) => fetchVaultItems(nodes, parseKey(key), options?.signal),
    status: (id, options) => show2(watch(id), options ?? {}),
    follow: (id, options) => follower.follow(watch(id), options ?? {}),
    waitFor: (given, state, options) => {
      const id = watch(given);
      return wishes.afterWait(id, follower.waitFor(id, state, options?.signal));
    },
    events: (options) => readEvents(settings, nodes, options?.signal),
    wallet: (key, options) => wallet(settings, nodes, parseKey(key), options ?? {}),
    payments: (filter, options) => findPayments(settings, nodes, { ...filter, to: parseKey(filter.to) }, options?.signal),
    shares: (wallet2, options) => {
      const filter = typeof wallet2 === "string" ? { to: wallet2 } : wallet2;
      return findShares(settings, nodes, { ...filter, to: parseKey(filter.to) }, options?.signal);
    },
    royaltyDue: async ({ seller, item, mint }, options) => {
      const sale = { seller: parseKey(seller), item: itemOf(seller, item), mint: mintOf(network, mint).mint };
      return royaltyDue({ settings, nodes, signal: options?.signal }, sale);
    },
    requestPayment: ({ page = walletPage(settings), ...input }) => {
      const request = checkRequest(network, input);
      if (request.shares !== void 0 && file.version < sharesVersion) {
        const update = "Then get the new file with `paradox network update`";
        throw invalid3(`the network file has no shares yet. ${amendAdvice}. ${update}`);
      }
      return { ...request, link: formatRequestLink(network, page, request), paid: (options) => waitForPayment(settings, nodes, arrivals, request, options) };
    },
    findPayment: (request, options) => findPayment(settings, nodes, request, options),
    waitForPayment: (request, options) => waitForPayment(settings, nodes, arrivals, request, options),
    readWebhook: (call) => readWebhook(network, call, settings.clock.now()),
    refund: (payment, options) => refund(refunder, payment, options),
    refunds: (payment, options) => findRefunds(settings, nodes, paidTo(payment, options?.from), options?.signal),
    findRefund: async (payment, options) => findRefund(settings, nodes, paidTo(payment, options?.from), options?.signal),
    asks: (filter, options) => fetchAsks(settings, nodes, filter ?? {}, options?.signal),
    askPage: (filter, options) => fetchAskPage(settings, nodes, filter ?? {}, options?.signal),
    committee: async (options) => (await nodes.committees(options?.signal)).newest(),
    clocks: (options) => time.readings(options?.signal),
    nodes: () => nodes.states()
  });
  const payer = { client, settings, nodes, time, wishes, lock: settings.turns.charges, preparing: new Lock() };
  partsOf.set(client, payer);
  return client;
}
function readWallet(settings, a, key) {
  if (a.key("wallet") !== key) {
    throw a.wrong(`it is of the wallet ${a.text("wallet")}`);
  }
  return {
    wallet: key,
    height: a.number("height"),
    entries: a.objects("entries").filter((e) => !lacksMint(settings.network, e.text("mint"))).map((e) => {
      const mint = settings.network.mints.find((m) => m.mint === e.text("mint"));
      if (mint === void 0) {
        throw a.wrong(`${e.text("mint")} is not a mint of the network`);
      }
      const confirmed = e.has("confirmed") && { confirmed: e.amount("confirmed") };
      return { ...confirmed, mint: mint.mint, symbol: mint.symbol, balance: e.amount("balance"), spendable: e.amount("spendable"), requested: e.amount("requested") };
    }),
    items: a.texts("items"),
    ...a.has("confirmed_items") && { confirmedItems: a.texts("confirmed_items") },
    pending: a.texts("pending").map(parseIntentId)
  };
}
async function wallet(settings, nodes, key, options) {
  const agreement = options.agreement ?? 1;
  if (agreement > 1) {
    return agreed(settings, nodes, key, agreement, options.signal);
  }
  let state;
  const reading3 = options.allItems === false ? { most: 1 } : {};
  for await (const page of pages(nodes, `/api/wallets/${key}`, new URLSearchParams(), options.signal, reading3)) {
    const read = readWallet(settings, page, key);
    const confirmed = state?.confirmedItems && { confirmedItems: [...state.confirmedItems, ...read.confirmedItems ?? read.items] };
    state = state === void 0 ? read : { ...state, ...confirmed, items: [...state.items, ...read.items] };
  }
  return state;
}
var alignments = 20;
async function agreed(settings, nodes, key, agreement, signal) {
  const balances = (s) => s.entries.map((e) => `${e.symbol} ${e.balance}, requested ${e.requested}`).concat(s.items).sort().join("; ");
  let answers = [];
  for (let k = 0; k < alignments; k++) {
    const all = await nodes.askAll({ path: `/api/wallets/${key}?limit=200`, signal }, (a) => readWallet(settings, a, key)).then((told) => nodes.witnessed(told, signal));
    answers = all.map(({ node, answer }) => ({ node, answer: `height ${answer.height}: ${balances(answer)}` }));
    const differs = (a, b) => a.height === b.height && balances(a) !== balances(b);
    const disagree = all.some((a) => all.some((b) => differs(a.answer, b.answer)));
    for (const { answer } of all) {
      const same = all.map((o) => o.answer).filter((o) => o.height === answer.height);
      if (!disagree && same.length >= agreement) {
        return vouchedFor(answer, same, agreement);
      }
    }
    await settings.clock.sleep(settings.pollInterval, signal);
  }
  throw new ParadoxError(PARADOX_ERROR__CLIENT__NODES_DISAGREE, { what: `the wallet ${key}: fewer than ${agreement} tell the same of one height`, answers });
}
function vouchedFor({ wallet: wallet2, height, entries, items, pending }, all, agreement) {
  const atLeast = (mint, field2) => all.flatMap((s) => s.entries.find((e) => e.mint === mint)?.[field2] ?? []).sort((a, b) => Number(b - a))[agreement - 1];
  const vouched = entries.map(({ mint, symbol, balance, requested }) => {
    const confirmed = atLeast(mint, "confirmed");
    return { mint, symbol, balance, requested, spendable: atLeast(mint, "spendable") ?? 0n, ...confirmed !== void 0 && { confirmed } };
  });
  const lists = all.flatMap((s) => s.confirmedItems ? [s.confirmedItems] : []);
  const confirmedItems = [...new Set(lists.flat())].filter((item) => lists.filter((l) => l.includes(item)).length >= agreement);
  return { wallet: wallet2, height, entries: vouched, items, pending, ...lists.length >= agreement && { confirmedItems } };
}

// packages/client/dist/webstore.js
var maxSizeWithReceipts = 1e6;
var namesIn2 = (storage) => Array.from({ length: storage.length }, (_, k) => storage.key(k)).filter((name) => typeof name === "string");
var withoutReceipt = (record) => JSON.stringify({ ...record, receipt: void 0 });
function shedReceipts(storage, prefix2, maxSize) {
  const items = namesIn2(storage).map((name) => ({ name, text: storage.getItem(name) ?? "" }));
  let size = items.reduce((sum, { name, text: text3 }) => sum + name.length + text3.length, 0);
  if (size <= maxSize) {
    return;
  }
  const paid = items.filter(({ name, text: text3 }) => name.startsWith(prefix2) && text3.includes('"receipt":')).map((item) => ({ ...item, record: parseRecord(item.text, item.name) })).filter(({ record }) => record.receipt?.accepted).sort((a, b) => a.record.receipt.accepted.height - b.record.receipt.accepted.height);
  for (const { name, text: text3, record } of paid) {
    if (size > maxSize) {
      const shorter = withoutReceipt(record);
      storage.setItem(name, shorter);
      size -= text3.length - shorter.length;
    }
  }
}
function createWebStore(storage, prefix2 = "paradox:outbox:") {
  const read = (name) => {
    const text3 = storage.getItem(name);
    return text3 === null ? void 0 : parseRecord(text3, name.slice(prefix2.length));
  };
  const placed = { [place]: { within: storage, name: prefix2 } };
  return {
    ...placed,
    get: async (reference) => read(prefix2 + reference),
    set: async (record) => {
      try {
        storage.setItem(prefix2 + record.reference, JSON.stringify(record));
        shedReceipts(storage, prefix2, maxSizeWithReceipts);
      } catch {
        shedReceipts(storage, prefix2, 0);
        storage.setItem(prefix2 + record.reference, withoutReceipt(record));
      }
    },
    delete: async (reference) => storage.removeItem(prefix2 + reference),
    list: async () => namesIn2(storage).filter((name) => name.startsWith(prefix2)).map(read).filter((r) => r !== void 0)
  };
}

// packages/client/dist/wallets.js
var signIn = "solana:signIn";
var signMessage = "solana:signMessage";
var signTransaction = "solana:signTransaction";
var signAndSend = "solana:signAndSendTransaction";
var signOffchainMessage = "solana:signOffchainMessage";
var offchainLead = 255;
function watchWallets(found, target = globalThis) {
  const api = Object.freeze({
    register: (...wallets) => {
      wallets.forEach(found);
      return () => void 0;
    }
  });
  const register = (event) => event.detail(api);
  target.addEventListener("wallet-standard:register-wallet", register);
  target.dispatchEvent(new CustomEvent("wallet-standard:app-ready", { detail: api }));
  return () => target.removeEventListener("wallet-standard:register-wallet", register);
}
function canSignIntents(wallet2) {
  return "standard:connect" in wallet2.features && (signMessage in wallet2.features || signsOffchain(wallet2));
}
function signsOffchain(wallet2) {
  const found = wallet2.features[signOffchainMessage];
  return found?.supportedMessageVersions?.includes(1) ?? false;
}
function feature(wallet2, name) {
  const f = wallet2.features[name];
  if (f === void 0) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__FEATURE_MISSING, { wallet: wallet2.name, feature: name });
  }
  return f;
}
async function connectWallet(wallet2) {
  const { accounts } = await feature(wallet2, "standard:connect").connect();
  const account = accounts[0];
  if (account === void 0) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet2.name });
  }
  return createWalletSigner(wallet2, account);
}
function createWalletSigner(wallet2, account) {
  if (!isOnCurve(parseKey(account.address))) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__PROGRAM_ACCOUNT, { wallet: wallet2.name, account: account.address });
  }
  if (!signsOffchain(wallet2) && !(signTransaction in wallet2.features) && !(signAndSend in wallet2.features)) {
    feature(wallet2, signMessage);
  }
  return Object.freeze({
    ...messageSigner(wallet2, account),
    ...signTransaction in wallet2.features && { signTransaction: markIfMainnetOnly(wallet2.name, transactionSigner(wallet2, account)) },
    ...signAndSend in wallet2.features && { signAndSendTransaction: transactionSender(wallet2, account) }
  });
}
function canSignIn(wallet2) {
  return "standard:connect" in wallet2.features && (signIn in wallet2.features || canSignIntents(wallet2));
}
async function signInWith(wallet2, ask, options = {}) {
  const { accounts } = await feature(wallet2, "standard:connect").connect();
  const account = accounts[0];
  if (account === void 0) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet2.name });
  }
  const key = parseKey(account.address);
  const { text: text3, input } = await ask(key);
  const message = new TextEncoder().encode(text3);
  const request = (form) => ({ message: messageToSign(key, message, form), text: text3 });
  const signWith = async (signer) => {
    const signature = (await signer.signInAnyForm?.(request))?.signature ?? await signer.sign(request(signer.form));
    return { key, text: text3, sig: signatureFromBytes(signature) };
  };
  if (options.offchain && signsOffchain(wallet2) && isForThisPage(input)) {
    return signWith(offchainSigner(wallet2, account));
  }
  const outputs = await wallet2.features[signIn]?.signIn(input).catch((error) => isUnableToSignIn(wallet2, input, error) ? void 0 : Promise.reject(error));
  if (outputs === void 0) {
    const mayBeEither = signsOffchain(wallet2) && !account.features.includes(signOffchainMessage);
    return signWith((mayBeEither ? eitherSigner : messageSigner)(wallet2, account));
  }
  const [output] = outputs;
  if (output !== void 0 && output.account.address !== key) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__WRONG_KEY, { expected: key, actual: output.account.address });
  }
  const { message: signed } = request(output?.signedMessage?.[0] === offchainLead ? "offchain" : void 0);
  return { key, text: text3, sig: signatureFromBytes(checked(wallet2, account, signed, output?.signedMessage, output?.signature)) };
}
function isForThisPage({ domain }) {
  return domain === (globalThis.location?.host ?? domain);
}
function isUnableToSignIn(wallet2, input, error) {
  const reason = String(Object(error).message ?? error);
  if (reason.includes("no sign in result")) {
    return true;
  }
  if (declined(error) || !isForThisPage(input) || /domain|origin/i.test(reason)) {
    return false;
  }
  return signsOffchain(wallet2) || canSignIntents(wallet2) && /unsupported|not (support|implement)/i.test(reason);
}
function transactionSigner(wallet2, account) {
  const wanted = feature(wallet2, signTransaction);
  return async (transaction, { chain: chain2 } = {}) => {
    const known = chain2 !== void 0 && (chain2 !== "solana:localnet" || !account.chains?.length || account.chains.includes(chain2));
    const [output] = await wanted.signTransaction({ account, transaction, ...known && { chain: chain2 } });
    if (output?.signedTransaction === void 0) {
      throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet2.name });
    }
    return output.signedTransaction;
  };
}
function transactionSender(wallet2, account) {
  const wanted = feature(wallet2, signAndSend);
  return async (transaction, { chain: chain2 }) => {
    try {
      const [output] = await wanted.signAndSendTransaction({ account, transaction, chain: chain2, options: { preflightCommitment: "confirmed" } });
      signatureFromBytes(output.signature);
      return output.signature;
    } catch (cause) {
      const { code, cause: inner } = Object(cause);
      throw code === 4001 || inner?.code === -3 || /user (rejected|declined|denied)/i.test(String(cause)) ? new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet2.name }, { cause }) : new ParadoxError(PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN, { signature: "" }, { cause });
    }
  };
}
function messageSigner(wallet2, account) {
  if (!signsOffchain(wallet2)) {
    return textSigner(wallet2, account);
  }
  return (signMessage in wallet2.features && account.features.includes(signMessage) ? eitherSigner : offchainSigner)(wallet2, account);
}
function textSigner(wallet2, account) {
  return {
    address: parseKey(account.address),
    sign: async ({ message }) => {
      const [output] = await feature(wallet2, signMessage).signMessage({ account, message: message.slice() });
      return checked(wallet2, account, message, output?.signedMessage, output?.signature);
    }
  };
}
function offchainSigner(wallet2, account) {
  const wanted = feature(wallet2, signOffchainMessage);
  const address2 = parseKey(account.address);
  return {
    address: address2,
    form: "offchain",
    sign: async ({ message, text: text3 }) => {
      const [output] = await wanted.signOffchainMessage({ messageVersion: 1, account, message: text3, requiredSigners: [keyBytes(address2)] });
      return checked(wallet2, account, message, output?.signedOffchainMessage, output?.signature);
    }
  };
}
function eitherSigner(wallet2, account) {
  const envelope = offchainSigner(wallet2, account);
  let offchain = false;
  return {
    ...textSigner(wallet2, account),
    async signInAnyForm(request) {
      const ask = async (form) => {
        const wanted = request(form);
        throwIfAborted2(wanted.signal);
        const signature = await (form === void 0 ? this : envelope).sign(wanted);
        offchain = form !== void 0;
        return { signature, form };
      };
      const [first, second] = offchain ? [envelope.form, void 0] : [void 0, envelope.form];
      try {
        return await ask(first);
      } catch (error) {
        if (!declined(error) && !isParadoxError(error, PARADOX_ERROR__SIGNER__ALTERED_MESSAGE)) {
          return ask(second);
        }
        offchain = account.features.includes(signOffchainMessage) || offchain;
        throw error;
      }
    }
  };
}
function declined(error) {
  const { code, message = error } = Object(error);
  return code === 4001 || /user|denied|declin|cancel|rejected the request|0x6985/i.test(String(message));
}
function checked(wallet2, account, message, signed, signature) {
  if (signature !== void 0 && verifySignature(parseKey(account.address), message, signature)) {
    return signature;
  }
  if (signed === void 0 || signature === void 0) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__REFUSED, { signer: wallet2.name });
  }
  if (signed.length !== message.length || signed.some((b, k) => b !== message[k])) {
    throw new ParadoxError(PARADOX_ERROR__SIGNER__ALTERED_MESSAGE, { wallet: wallet2.name });
  }
  return signature;
}

// packages/client/dist/subscriptionlinks.js
var subscriptionPayees = ({ to, shares: shares2 = {} }) => [to, ...Object.keys(shares2)];
var hasPayeesOfPlan = (payees2) => payees2.length > 0 && payees2.length <= 1 + maxShares;
function checkPlan(network, payee, key, plan) {
  const { mint, shares: shares2, per, label, message, returnUrl } = plan;
  const request = { to: payee, mint, amount: plan.amount, shares: shares2, label, message, returnUrl };
  const { amount, ...checked3 } = checkRequest(network, request);
  if (amount === void 0 || !periods.includes(per)) {
    throw invalid3("a subscription needs an amount, and minute, hour, day, week or month as per");
  }
  if (key === "" || subscriptionPayees(checked3).includes(parseKey(key))) {
    throw invalid3("a subscription needs a key of its own");
  }
  return { ...checked3, key, amount, per, maxVolume: amount + highestFeeOf(network, amount) };
}
function parseSubscriptionLink(network, link) {
  const parts = readLink(network, "subscribe", link);
  if (parts === void 0) {
    return void 0;
  }
  const { get, shareValues, ...named } = parts;
  const priced = { ...named, amount: get("amount") };
  const plan = { ...priced, ...parseShares(network, priced, shareValues), per: get("per") };
  return checkPlan(network, named.to, get("key") ?? "", plan);
}
function subscriptionBudget(link) {
  const { key, mint, per, maxVolume } = link;
  return { key, mint, maxVolume, period: per, payees: subscriptionPayees(link), subscription: true };
}
function hasPayeesOf({ standing: standing2 }, link) {
  return [...standing2?.payees ?? []].sort().join() === subscriptionPayees(link).sort().join();
}
function subscriptionTerm(per, now, start = now) {
  const ends2 = lastBoundary(per, start, now) - 1;
  return { ends: ends2, periods: periodAt(per, start, ends2).index - periodAt(per, start, now).index + 1 };
}
function subscriptionOf(network, { standing: standing2, maxVolume, used, expires }) {
  if (standing2?.period === void 0 || !hasPayeesOfPlan(standing2.payees)) {
    return void 0;
  }
  const { period: per, start, payees: payees2, renews } = standing2;
  if (periodAt(per, start, expires).end !== expires + 1) {
    return void 0;
  }
  const whole2 = 10000n;
  const amount = ((maxVolume + 1n) * whole2 - 1n) / (whole2 + highestFeeOf(network, whole2));
  const next = used > 0n ? renews : void 0;
  return { to: payees2[0], ...payees2.length > 1 && { payees: payees2 }, amount, per, maxVolume, next, ends: expires };
}

// packages/client/dist/subscriptions/customer.js
var maxOpenings = 1e3;
async function findApproval({ settings, nodes, signal }, { key, to }) {
  const ids = [];
  let behind;
  const query = new URLSearchParams({ kind: "session" });
  for await (const page of pages(nodes, `/api/wallets/${key}/history`, query, signal, { passed: /* @__PURE__ */ new Set() })) {
    behind ??= page.isBehind ? behindError(page.node) : void 0;
    if (page.textOr("next", "") !== "" && ids.length >= maxOpenings) {
      throw page.wrong(`more than ${maxOpenings} openings name the subscription's key; give the customer a new reference`);
    }
    ids.push(...page.objects("history").map((row) => row.id("id")));
  }
  for (const id of ids.reverse()) {
    const status = await fetchStatus(settings, nodes, id, signal, { final: true, isPatient: true }).catch(keepUnreadable);
    if (isUnreadable(status) || status.state !== "settled") {
      continue;
    }
    const { intent: opening, accepted: { header: header2, height } } = status;
    const payees2 = opening?.kind === "session" && opening.to === key && opening.payees || [];
    if (payees2.includes(to) && hasPayeesOfPlan(payees2)) {
      return { wallet: opening.from, since: Number(header2.time), height };
    }
  }
  if (behind !== void 0) {
    throw behind;
  }
  return void 0;
}

// packages/client/dist/holder.js
async function findHolder(client, link, signal) {
  const { settings, nodes, time } = partsOf.get(client);
  return (await findApproval(new Inquiry(settings, nodes, time, signal), link))?.wallet;
}

// packages/core/dist/ledger/batch.js
var maxBatchRootBytes = 1 << 20;
function decodeBatchRoot(block) {
  return readRecord("batch root", block, maxBatchRootBytes, (r) => {
    r.version();
    const network = hashFromBytes(r.bytes("network", 32));
    const height = r.positive("height");
    const previous = r.take("previous");
    let last;
    const bundles = r.list("bundles").map((v) => {
      const b = r.nested("bundles", v);
      const bundle = linkCid(b.take("bundle"));
      const taken = places(b.bytesUpTo("taken", 32));
      b.end();
      const cid = parseCid(bundle);
      if (last !== void 0 && compareBytes(last, cid) >= 0) {
        throw new CborFault("bundles do not ascend");
      }
      last = cid;
      return { bundle, taken };
    });
    const root = { network, height, previous: previous === null ? void 0 : linkCid(previous), bundles };
    const amendment = r.optional("amendment");
    if (amendment !== void 0 && bundles.length > 0) {
      throw new CborFault("a root with an amendment takes no intents");
    }
    return amendment === void 0 ? root : { ...root, amendment: decodeAmendment(amendment) };
  });
}
function places(bits) {
  if (bits.length === 0 || bits.at(-1) === 0) {
    throw new CborFault("a bitmap takes nothing, or is longer than it must be");
  }
  return Array.from({ length: 8 * bits.length }, (_, k) => k).filter((k) => bits[Math.floor(k / 8)] >> k % 8 & 1);
}

// packages/core/dist/proof/archive.js
var reading2 = { checked: 0, intents: 0 };
var LaterFormat = class extends Error {
};
var laterFormat = "it has an intent of a later format, which only an upgrade can read";
function outdatedBy(error) {
  if (isParadoxError(error, PARADOX_ERROR__INTENT__INVALID) && error.context.code === "unknown_mint") {
    return `the mint ${error.context.detail}`;
  }
  return error instanceof LaterFormat ? error.message : void 0;
}
var isLaterVersion = (v) => (typeof v === "bigint" || Number.isInteger(v)) && Number(v) > newestIntentVersion;
function hasLaterFormat(bundle) {
  const reader = new CborReader(bundle);
  try {
    for (reader.head(); !reader.done; reader.value()) {
      const intent = new CborReader(bundle.subarray(reader.at));
      intent.head();
      if (intent.value() === "v" && isLaterVersion(intent.value())) {
        return true;
      }
    }
  } catch {
  }
  return false;
}
function readBundle(block) {
  try {
    return decodeIntentList(block);
  } catch (error) {
    throw block.length <= maxListBytes && hasLaterFormat(block) ? new LaterFormat(laterFormat) : error;
  }
}
function hasLaterRules(root) {
  try {
    const fields = new CborReader(root).value();
    return fields instanceof Map && isLaterAmendment(fields.get("amendment"));
  } catch {
    return false;
  }
}
function readRoot(block) {
  if (block.length <= maxBatchRootBytes && hasLaterRules(block)) {
    throw new LaterFormat("it adopts rules of a later release, which only an upgrade can read");
  }
  return decodeBatchRoot(block);
}
function takeIntents(network, car, { bundle, taken }) {
  const block = car.blocks.get(bundle);
  if (block === void 0) {
    throw new Error(`bundle ${bundle}: the block is missing`);
  }
  const list2 = readBundle(block).map((signed) => [intentId(network, signed), signed]);
  return taken.map((place2) => {
    const found = list2[place2];
    if (found === void 0) {
      throw new Error(`it takes intent ${place2} of bundle ${bundle}, which has ${list2.length}`);
    }
    return found;
  });
}
function* verifyBatch(file, car) {
  const network = networkOf(file);
  const block = car.blocks.get(car.root);
  if (block === void 0) {
    throw new Error(`the root block ${car.root} is missing`);
  }
  const root = readRoot(block);
  if (root.network !== network.hash) {
    throw new Error(`it is of network ${root.network}`);
  }
  const all = /* @__PURE__ */ new Map();
  let size = block.length;
  for (const bundle of root.bundles) {
    for (const [id, signed] of takeIntents(network, car, bundle)) {
      if (all.has(id)) {
        throw new Error(`it takes ${id} twice`);
      }
      all.set(id, signed);
      size += encodeIntent(signed).length;
    }
    if (all.size > file.params.max_intents || size > file.params.max_batch_bytes) {
      const cause = `it has more than ${file.params.max_intents} intents or ${file.params.max_batch_bytes} bytes`;
      throw new Error(`${cause}; \`paradox network update\` gets raised limits`);
    }
    yield reading2;
  }
  let checked3 = 0;
  for (const signed of all.values()) {
    verifyIntent(network, signed);
    yield { checked: ++checked3, intents: all.size };
  }
  return { height: root.height, intents: all.size };
}
function certificateOf(cid, block) {
  try {
    const certificate = decodeCertificate(block);
    return { cid: parseCid(cid), header: decodeHeader(certificate.body), certificate };
  } catch {
    return void 0;
  }
}
function* findDecision(car) {
  const found = [];
  for (const [cid, block] of car.blocks) {
    const one = certificateOf(cid, block);
    if (one !== void 0) {
      found.push(one);
    }
    yield reading2;
  }
  found.sort((a, b) => compareBytes(a.cid, b.cid));
  const own = found.find((f) => f.header.batch === car.root);
  const changes = found.filter((f) => f.header.members !== void 0 && f.header.batch !== car.root);
  changes.sort((a, b) => Number(a.header.height - b.header.height));
  return own && { certificate: own.certificate, epochs: changes.map((f) => f.certificate) };
}

// packages/core/dist/proof/car.js
var maxBlockBytes = 1 << 20;
var maxBlocks = 1e5;
var maxCarHeaderBytes = 64 << 10;
var cidBytes = 36;
var longestLength = 3;
function unreadable(detail) {
  return new ParadoxError(PARADOX_ERROR__PROOF__UNREADABLE, { detail: `it is neither a receipt (JSON) nor the CAR of a batch: ${detail}` });
}
var Sections = class {
  bytes;
  at = 0;
  constructor(bytes) {
    this.bytes = bytes;
  }
  get done() {
    return this.at === this.bytes.length;
  }
  take(what, most) {
    const size = this.length(what, most);
    if (size > this.bytes.length - this.at) {
      throw unreadable(`it ends within ${what}`);
    }
    const from = this.at;
    this.at += size;
    return this.bytes.subarray(from, this.at);
  }
  length(what, most) {
    let size = 0;
    for (let k = 0; k < longestLength; k++) {
      const byte = this.bytes[this.at++];
      if (byte === void 0) {
        throw unreadable(`it ends within ${what}`);
      }
      size |= (byte & 127) << 7 * k;
      if (byte < 128) {
        if (size > most || byte === 0 && k > 0) {
          break;
        }
        return size;
      }
    }
    throw unreadable(`${what} has no length, or one of more than ${most} bytes`);
  }
};
function readRoot2(header2) {
  try {
    return readRecord("header", header2, maxCarHeaderBytes, (r) => {
      if (r.uint("version", 1) !== 1) {
        throw new CborFault("version must be 1");
      }
      return linkCid(r.list("roots")[0] ?? null);
    });
  } catch {
    throw unreadable("it does not begin with the header of a CAR (version 1) that names a batch");
  }
}
function* readCar(bytes) {
  const sections = new Sections(bytes);
  const root = readRoot2(sections.take("its header", maxCarHeaderBytes));
  const blocks = /* @__PURE__ */ new Map();
  for (let n = 0; !sections.done; n++) {
    if (n === maxBlocks) {
      throw unreadable(`it has more than ${maxBlocks} blocks`);
    }
    const section = sections.take(`block ${n}`, cidBytes + maxBlockBytes);
    const cid = cidText(section.subarray(0, cidBytes));
    const block = section.subarray(cidBytes);
    if (cid === void 0 || blockCid(block) !== cid) {
      throw unreadable(`block ${n} is not what its CID promises`);
    }
    blocks.set(cid, block);
    yield;
  }
  return { root, blocks };
}

// packages/core/dist/proof/text.js
var maxDepth = 16;
var maxStringBytes = 64 << 10;
function checked2(text3) {
  if (/[\ufffd\p{Cs}]/u.test(text3)) {
    throw new JsonFault("it has a damaged character; download it again");
  }
  if (utf8Bytes(text3).length > maxStringBytes) {
    throw new JsonFault(`a string is too long: the limit is ${maxStringBytes} bytes`);
  }
  return text3;
}
function plainValue(value, depth) {
  if (value instanceof JsonNumber) {
    return /^\d+$/.test(value.text) && Number.isSafeInteger(Number(value.text)) ? Number(value.text) : NaN;
  }
  if (typeof value !== "object" || value === null) {
    return typeof value === "string" ? checked2(value) : value;
  }
  if (depth > maxDepth) {
    throw new JsonFault(`it is nested too deep: the limit is ${maxDepth} levels`);
  }
  if (!(value instanceof JsonObject)) {
    return value.map((item) => plainValue(item, depth + 1));
  }
  const fields = /* @__PURE__ */ new Map();
  for (const [name, item] of value.members) {
    if (fields.has(checked2(name))) {
      throw new JsonFault(`the field ${name.replace(/[^\w-]/gu, "?").slice(0, 40)} is there twice`);
    }
    fields.set(name, plainValue(item, depth + 1));
  }
  return Object.fromEntries(fields);
}
function readProofJson(data) {
  return plainValue(readJson(jsonText(data)), 1);
}

// packages/core/dist/proof/verify.js
var maxProofBytes = 64 << 20;
var maxReceiptBytes = 16 << 20;
function unreadable2(detail) {
  return new ParadoxError(PARADOX_ERROR__PROOF__UNREADABLE, { detail });
}
function reasonOf2(error) {
  if (isParadoxError(error)) {
    return getErrorMessage(error.code, error.context);
  }
  return error instanceof Error ? error.message : String(error);
}
function invalid5(detail, cause) {
  return new ParadoxError(PARADOX_ERROR__PROOF__INVALID, { detail: cause === void 0 ? detail : `${detail}: ${reasonOf2(cause)}` }, { cause });
}
function signedBy(certificate, members) {
  const signers = members.filter((m) => certificate.signatures.some((s) => s.member === m.key));
  return { signers, weight: totalWeight(signers), totalWeight: totalWeight(members) };
}
function decided(file, { certificate, epochs }) {
  try {
    const { header: header2, members } = verifyDecision(file, epochs, certificate);
    return {
      batch: header2.batch,
      network: header2.network,
      epoch: header2.epoch,
      height: header2.height,
      time: header2.time,
      headerDigest: encodeHex(headerDigest(certificate.body)),
      ...signedBy(certificate, members)
    };
  } catch (cause) {
    throw invalid5("the certificate does not hold", cause);
  }
}
var notFinal2 = (height) => `that height ${height} is final on chain: only the vault on Solana shows it; \`paradox receipt verify --rpc URL\` asks an endpoint`;
var objectOf = (value) => typeof value === "object" && value !== null && !Array.isArray(value) ? value : void 0;
function readFields(data) {
  if (data.length > maxReceiptBytes) {
    throw unreadable2(`it is larger than ${maxReceiptBytes >> 20} MiB, which no receipt is`);
  }
  try {
    return objectOf(readProofJson(data)) ?? {};
  } catch (cause) {
    throw unreadable2(`it is not a receipt: ${reasonOf2(cause)}`);
  }
}
function parsed2(what, parse, value) {
  try {
    return parse(value);
  } catch (cause) {
    if (isParadoxError(cause, PARADOX_ERROR__RECEIPT__INVALID_PROOF)) {
      throw invalid5(`the ${what} does not hold: ${cause.context.detail}`);
    }
    throw unreadable2(`it is not a ${what}: ${reasonOf2(cause)}`);
  }
}
function payeesOf(intent) {
  if (!("shares" in intent)) {
    return {};
  }
  const main = { to: intent.kind === "pay" ? intent.to : intent.from, amount: proceedsOf(intent) };
  return { payees: [main, ...intent.shares].map((payee) => ({ ...payee, mint: intent.mint })) };
}
function provenIntent2(file, id, value) {
  if (isLaterVersion(Object(value).v)) {
    throw unreadable2(laterFormat);
  }
  const network = networkOf(file);
  let actual;
  let shown;
  try {
    const signed = intentFromJson(network, JSON.stringify(value));
    actual = verifyIntent(network, signed);
    shown = { intent: intentText(network, signed), ...payeesOf(signed) };
  } catch (cause) {
    const outdated = outdatedBy(cause);
    throw outdated === void 0 ? invalid5("the intent beside the receipt", cause) : unreadable2(outdated);
  }
  if (actual !== id) {
    throw invalid5(`the intent beside the receipt is another one: ${actual}`);
  }
  return shown;
}
function acceptance(file, value, isInAnswer) {
  const receipt = parsed2("receipt", parseReceipt, value);
  try {
    verifyReceipt(file, receipt);
  } catch (cause) {
    throw invalid5("the receipt does not hold", cause);
  }
  const { id, certificate } = receipt;
  const decision = decided(file, receipt);
  const { height, time, batch } = decision;
  const proof = { ...sharedFields(receipt), ...headerCopies(certificate.body) };
  const accepted = { height: Number(height), view: certificate.view, time: Number(time), batch, proof };
  return {
    report: { id, ...decision, proved: [`the committee accepted this intent in height ${height}`], notProved: [notFinal2(height)] },
    signed: isInAnswer ? { id, accepted } : proof
  };
}
function confirmation(file, value, isInAnswer, now) {
  const confirmed = parsed2("confirmation", parseConfirmation, value);
  if (now === void 0) {
    throw unreadable2("it is a confirmation, which counts only for a while; pass the time as `now`, or ask a node for the receipt");
  }
  let slice;
  try {
    slice = verifyConfirmation(file, confirmed, { now });
  } catch (cause) {
    throw invalid5("the confirmation does not hold", cause);
  }
  if (now >= slice.until) {
    throw invalid5("the confirmation no longer counts: ask a node for the receipt");
  }
  const { id, certificate, epochs } = confirmed;
  const { epoch, height, number, until } = slice;
  const proof = { ...sharedFields(confirmed), ...sliceCopies(certificate.body) };
  const report = {
    id,
    batch: "",
    network: networkHash(file),
    epoch,
    height,
    slice: number,
    until,
    ...signedBy(certificate, verifyEpochs(file, epochs).members),
    proved: [`the committee confirmed this intent in slice ${number} of height ${height}`],
    notProved: [
      `that the members of epoch ${epoch} have not been replaced: \`paradox vault status\` shows the current ones`,
      `that height ${height} is final: ask for the receipt once it is due`
    ]
  };
  return { report, signed: isInAnswer ? { id, confirmed: proof } : proof };
}
function verifyProofIn(file, fields, now) {
  const accepted = objectOf(fields["accepted"]);
  if (accepted !== void 0) {
    if ((accepted["proof"] ?? null) === null) {
      throw unreadable2("it names a height and has no proof");
    }
    return acceptance(file, accepted["proof"], true);
  }
  if ((fields["slice_body"] ?? null) !== null) {
    return confirmation(file, fields, false, now);
  }
  return objectOf(fields["confirmed"]) ? confirmation(file, fields["confirmed"], true, now) : acceptance(file, fields, false);
}
function verifyJsonFile(file, data, now) {
  const fields = readFields(data);
  const { report, signed } = verifyProofIn(file, fields, now);
  const { differing, extra } = compareCopies(fields, { ...signed, intent: null });
  if (differing.length > 0) {
    throw invalid5(`the answer beside the receipt: what was signed differs from ${fieldPhrase(differing)}`);
  }
  const covered = { ...report, ...extra.length > 0 && { uncovered: extra } };
  const open = extra.length > 0 ? [`${fieldPhrase(extra)}, which this check does not cover`] : [];
  if ((fields["intent"] ?? null) === null) {
    const unknown = "what the intent says: a receipt has only its hash; `paradox intent show` prints its text";
    return { ...covered, notProved: [...open, unknown, ...report.notProved] };
  }
  const isSigned2 = "the intent is signed by its wallet, or by a key that the wallet let sign";
  const shown = provenIntent2(file, report.id, fields["intent"]);
  return { ...covered, ...shown, proved: [...report.proved, isSigned2], notProved: [...open, ...report.notProved] };
}
function* verifyArchive(file, data) {
  const blocks = readCar(data);
  let next = blocks.next();
  for (; next.done !== true; next = blocks.next()) {
    yield reading2;
  }
  const car = next.value;
  let batch;
  try {
    batch = yield* verifyBatch(file, car);
  } catch (cause) {
    const outdated = outdatedBy(cause);
    if (outdated === void 0) {
      throw invalid5("the batch does not hold", cause);
    }
    const decision2 = yield* findDecision(car);
    if (decision2 !== void 0) {
      decided(file, decision2);
    }
    throw unreadable2(outdated);
  }
  const whole2 = `the batch is whole: ${batch.intents} ${batch.intents === 1 ? "intent" : "intents"}, with valid signatures`;
  const decision = yield* findDecision(car);
  if (decision === void 0) {
    const undecided = "that the committee decided this batch: the file has no certificate; export it again from a node that took part";
    return { batch: car.root, ...batch, network: networkHash(file), signers: [], weight: 0, totalWeight: 0, proved: [whole2], notProved: [undecided] };
  }
  const report = decided(file, decision);
  return {
    intents: batch.intents,
    ...report,
    proved: [whole2, `the committee accepted all of them in height ${report.height}`],
    notProved: ["that the balances after it are right: `paradox batch verify` computes them from the first height on", notFinal2(report.height)]
  };
}
function* proofSteps(file, data, { now } = {}) {
  if (data.length > maxProofBytes) {
    throw unreadable2(`it is larger than ${maxProofBytes >> 20} MiB, which no receipt or batch is`);
  }
  return mayBeJson(data) ? verifyJsonFile(file, data, now) : yield* verifyArchive(file, data);
}

// node_modules/uqr/dist/index.mjs
var QrCodeDataType = /* @__PURE__ */ ((QrCodeDataType2) => {
  QrCodeDataType2[QrCodeDataType2["Border"] = -1] = "Border";
  QrCodeDataType2[QrCodeDataType2["Data"] = 0] = "Data";
  QrCodeDataType2[QrCodeDataType2["Function"] = 1] = "Function";
  QrCodeDataType2[QrCodeDataType2["Position"] = 2] = "Position";
  QrCodeDataType2[QrCodeDataType2["Timing"] = 3] = "Timing";
  QrCodeDataType2[QrCodeDataType2["Alignment"] = 4] = "Alignment";
  return QrCodeDataType2;
})(QrCodeDataType || {});
var LOW = [0, 1];
var MEDIUM = [1, 0];
var QUARTILE = [2, 3];
var HIGH = [3, 2];
var EccMap = {
  L: LOW,
  M: MEDIUM,
  Q: QUARTILE,
  H: HIGH
};
var NUMERIC_REGEX = /^\d*$/;
var ALPHANUMERIC_REGEX = /^[A-Z0-9 $%*+./:-]*$/;
var ALPHANUMERIC_CHARSET = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";
var MIN_VERSION = 1;
var MAX_VERSION = 40;
var PENALTY_N1 = 3;
var PENALTY_N2 = 3;
var PENALTY_N3 = 40;
var PENALTY_N4 = 10;
var ECC_CODEWORDS_PER_BLOCK = [
  // Version: (note that index 0 is for padding, and is set to an illegal value)
  // 0,  1,  2,  3,  4,  5,  6,  7,  8,  9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40    Error correction level
  [-1, 7, 10, 15, 20, 26, 18, 20, 24, 30, 18, 20, 24, 26, 30, 22, 24, 28, 30, 28, 28, 28, 28, 30, 30, 26, 28, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30],
  // Low
  [-1, 10, 16, 26, 18, 24, 16, 18, 22, 22, 26, 30, 22, 22, 24, 24, 28, 28, 26, 26, 26, 26, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28, 28],
  // Medium
  [-1, 13, 22, 18, 26, 18, 24, 18, 22, 20, 24, 28, 26, 24, 20, 30, 24, 28, 28, 26, 30, 28, 30, 30, 30, 30, 28, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30],
  // Quartile
  [-1, 17, 28, 22, 16, 22, 28, 26, 26, 24, 28, 24, 28, 22, 24, 24, 30, 28, 28, 26, 28, 30, 24, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30, 30]
  // High
];
var NUM_ERROR_CORRECTION_BLOCKS = [
  // Version: (note that index 0 is for padding, and is set to an illegal value)
  // 0, 1, 2, 3, 4, 5, 6, 7, 8, 9,10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40    Error correction level
  [-1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 4, 4, 4, 4, 4, 6, 6, 6, 6, 7, 8, 8, 9, 9, 10, 12, 12, 12, 13, 14, 15, 16, 17, 18, 19, 19, 20, 21, 22, 24, 25],
  // Low
  [-1, 1, 1, 1, 2, 2, 4, 4, 4, 5, 5, 5, 8, 9, 9, 10, 10, 11, 13, 14, 16, 17, 17, 18, 20, 21, 23, 25, 26, 28, 29, 31, 33, 35, 37, 38, 40, 43, 45, 47, 49],
  // Medium
  [-1, 1, 1, 2, 2, 4, 4, 6, 6, 8, 8, 8, 10, 12, 16, 12, 17, 16, 18, 21, 20, 23, 23, 25, 27, 29, 34, 34, 35, 38, 40, 43, 45, 48, 51, 53, 56, 59, 62, 65, 68],
  // Quartile
  [-1, 1, 1, 2, 4, 4, 4, 5, 6, 8, 8, 11, 11, 16, 16, 18, 16, 19, 21, 25, 25, 25, 34, 30, 32, 35, 37, 40, 42, 45, 48, 51, 54, 57, 60, 63, 66, 70, 74, 77, 81]
  // High
];
var QrCode = class {
  /* -- Constructor (low level) and fields -- */
  // Creates a new QR Code with the given version number,
  // error correction level, data codeword bytes, and mask number.
  // This is a low-level API that most users should not use directly.
  // A mid-level API is the encodeSegments() function.
  constructor(version, ecc, dataCodewords, msk) {
    this.version = version;
    this.ecc = ecc;
    if (version < MIN_VERSION || version > MAX_VERSION)
      throw new RangeError("Version value out of range");
    if (msk < -1 || msk > 7)
      throw new RangeError("Mask value out of range");
    this.size = version * 4 + 17;
    const row = Array.from({ length: this.size }).fill(false);
    for (let i = 0; i < this.size; i++) {
      this.modules.push(row.slice());
      this.types.push(row.map(() => 0));
    }
    this.drawFunctionPatterns();
    const allCodewords = this.addEccAndInterleave(dataCodewords);
    this.drawCodewords(allCodewords);
    if (msk === -1) {
      let minPenalty = 1e9;
      for (let i = 0; i < 8; i++) {
        this.applyMask(i);
        this.drawFormatBits(i);
        const penalty = this.getPenaltyScore();
        if (penalty < minPenalty) {
          msk = i;
          minPenalty = penalty;
        }
        this.applyMask(i);
      }
    }
    this.mask = msk;
    this.applyMask(msk);
    this.drawFormatBits(msk);
  }
  /* -- Fields -- */
  // The width and height of this QR Code, measured in modules, between
  // 21 and 177 (inclusive). This is equal to version * 4 + 17.
  size;
  // The index of the mask pattern used in this QR Code, which is between 0 and 7 (inclusive).
  // Even if a QR Code is created with automatic masking requested (mask = -1),
  // the resulting object still has a mask value between 0 and 7.
  mask;
  // The modules of this QR Code (false = light, true = dark).
  // Immutable after constructor finishes. Accessed through getModule().
  modules = [];
  types = [];
  /* -- Accessor methods -- */
  // Returns the color of the module (pixel) at the given coordinates, which is false
  // for light or true for dark. The top left corner has the coordinates (x=0, y=0).
  // If the given coordinates are out of bounds, then false (light) is returned.
  getModule(x, y) {
    return x >= 0 && x < this.size && y >= 0 && y < this.size && this.modules[y][x];
  }
  /* -- Private helper methods for constructor: Drawing function modules -- */
  // Reads this object's version field, and draws and marks all function modules.
  drawFunctionPatterns() {
    for (let i = 0; i < this.size; i++) {
      this.setFunctionModule(6, i, i % 2 === 0, QrCodeDataType.Timing);
      this.setFunctionModule(i, 6, i % 2 === 0, QrCodeDataType.Timing);
    }
    this.drawFinderPattern(3, 3);
    this.drawFinderPattern(this.size - 4, 3);
    this.drawFinderPattern(3, this.size - 4);
    const alignPatPos = this.getAlignmentPatternPositions();
    const numAlign = alignPatPos.length;
    for (let i = 0; i < numAlign; i++) {
      for (let j = 0; j < numAlign; j++) {
        if (!(i === 0 && j === 0 || i === 0 && j === numAlign - 1 || i === numAlign - 1 && j === 0))
          this.drawAlignmentPattern(alignPatPos[i], alignPatPos[j]);
      }
    }
    this.drawFormatBits(0);
    this.drawVersion();
  }
  // Draws two copies of the format bits (with its own error correction code)
  // based on the given mask and this object's error correction level field.
  drawFormatBits(mask) {
    const data = this.ecc[1] << 3 | mask;
    let rem = data;
    for (let i = 0; i < 10; i++)
      rem = rem << 1 ^ (rem >>> 9) * 1335;
    const bits = (data << 10 | rem) ^ 21522;
    for (let i = 0; i <= 5; i++)
      this.setFunctionModule(8, i, getBit(bits, i));
    this.setFunctionModule(8, 7, getBit(bits, 6));
    this.setFunctionModule(8, 8, getBit(bits, 7));
    this.setFunctionModule(7, 8, getBit(bits, 8));
    for (let i = 9; i < 15; i++)
      this.setFunctionModule(14 - i, 8, getBit(bits, i));
    for (let i = 0; i < 8; i++)
      this.setFunctionModule(this.size - 1 - i, 8, getBit(bits, i));
    for (let i = 8; i < 15; i++)
      this.setFunctionModule(8, this.size - 15 + i, getBit(bits, i));
    this.setFunctionModule(8, this.size - 8, true);
  }
  // Draws two copies of the version bits (with its own error correction code),
  // based on this object's version field, iff 7 <= version <= 40.
  drawVersion() {
    if (this.version < 7)
      return;
    let rem = this.version;
    for (let i = 0; i < 12; i++)
      rem = rem << 1 ^ (rem >>> 11) * 7973;
    const bits = this.version << 12 | rem;
    for (let i = 0; i < 18; i++) {
      const color = getBit(bits, i);
      const a = this.size - 11 + i % 3;
      const b = Math.floor(i / 3);
      this.setFunctionModule(a, b, color);
      this.setFunctionModule(b, a, color);
    }
  }
  // Draws a 9*9 finder pattern including the border separator,
  // with the center module at (x, y). Modules can be out of bounds.
  drawFinderPattern(x, y) {
    for (let dy = -4; dy <= 4; dy++) {
      for (let dx = -4; dx <= 4; dx++) {
        const dist = Math.max(Math.abs(dx), Math.abs(dy));
        const xx = x + dx;
        const yy = y + dy;
        if (xx >= 0 && xx < this.size && yy >= 0 && yy < this.size)
          this.setFunctionModule(xx, yy, dist !== 2 && dist !== 4, QrCodeDataType.Position);
      }
    }
  }
  // Draws a 5*5 alignment pattern, with the center module
  // at (x, y). All modules must be in bounds.
  drawAlignmentPattern(x, y) {
    for (let dy = -2; dy <= 2; dy++) {
      for (let dx = -2; dx <= 2; dx++) {
        this.setFunctionModule(
          x + dx,
          y + dy,
          Math.max(Math.abs(dx), Math.abs(dy)) !== 1,
          QrCodeDataType.Alignment
        );
      }
    }
  }
  // Sets the color of a module and marks it as a function module.
  // Only used by the constructor. Coordinates must be in bounds.
  setFunctionModule(x, y, isDark, type = QrCodeDataType.Function) {
    this.modules[y][x] = isDark;
    this.types[y][x] = type;
  }
  /* -- Private helper methods for constructor: Codewords and masking -- */
  // Returns a new byte string representing the given data with the appropriate error correction
  // codewords appended to it, based on this object's version and error correction level.
  addEccAndInterleave(data) {
    const ver = this.version;
    const ecl = this.ecc;
    if (data.length !== getNumDataCodewords(ver, ecl))
      throw new RangeError("Invalid argument");
    const numBlocks = NUM_ERROR_CORRECTION_BLOCKS[ecl[0]][ver];
    const blockEccLen = ECC_CODEWORDS_PER_BLOCK[ecl[0]][ver];
    const rawCodewords = Math.floor(getNumRawDataModules(ver) / 8);
    const numShortBlocks = numBlocks - rawCodewords % numBlocks;
    const shortBlockLen = Math.floor(rawCodewords / numBlocks);
    const blocks = [];
    const rsDiv = reedSolomonComputeDivisor(blockEccLen);
    for (let i = 0, k = 0; i < numBlocks; i++) {
      const dat = data.slice(k, k + shortBlockLen - blockEccLen + (i < numShortBlocks ? 0 : 1));
      k += dat.length;
      const ecc = reedSolomonComputeRemainder(dat, rsDiv);
      if (i < numShortBlocks)
        dat.push(0);
      blocks.push(dat.concat(ecc));
    }
    const result = [];
    for (let i = 0; i < blocks[0].length; i++) {
      blocks.forEach((block, j) => {
        if (i !== shortBlockLen - blockEccLen || j >= numShortBlocks)
          result.push(block[i]);
      });
    }
    return result;
  }
  // Draws the given sequence of 8-bit codewords (data and error correction) onto the entire
  // data area of this QR Code. Function modules need to be marked off before this is called.
  drawCodewords(data) {
    if (data.length !== Math.floor(getNumRawDataModules(this.version) / 8))
      throw new RangeError("Invalid argument");
    let i = 0;
    for (let right = this.size - 1; right >= 1; right -= 2) {
      if (right === 6)
        right = 5;
      for (let vert = 0; vert < this.size; vert++) {
        for (let j = 0; j < 2; j++) {
          const x = right - j;
          const upward = (right + 1 & 2) === 0;
          const y = upward ? this.size - 1 - vert : vert;
          if (!this.types[y][x] && i < data.length * 8) {
            this.modules[y][x] = getBit(data[i >>> 3], 7 - (i & 7));
            i++;
          }
        }
      }
    }
  }
  // XORs the codeword modules in this QR Code with the given mask pattern.
  // The function modules must be marked and the codeword bits must be drawn
  // before masking. Due to the arithmetic of XOR, calling applyMask() with
  // the same mask value a second time will undo the mask. A final well-formed
  // QR Code needs exactly one (not zero, two, etc.) mask applied.
  applyMask(mask) {
    if (mask < 0 || mask > 7)
      throw new RangeError("Mask value out of range");
    for (let y = 0; y < this.size; y++) {
      for (let x = 0; x < this.size; x++) {
        let invert2;
        switch (mask) {
          case 0:
            invert2 = (x + y) % 2 === 0;
            break;
          case 1:
            invert2 = y % 2 === 0;
            break;
          case 2:
            invert2 = x % 3 === 0;
            break;
          case 3:
            invert2 = (x + y) % 3 === 0;
            break;
          case 4:
            invert2 = (Math.floor(x / 3) + Math.floor(y / 2)) % 2 === 0;
            break;
          case 5:
            invert2 = x * y % 2 + x * y % 3 === 0;
            break;
          case 6:
            invert2 = (x * y % 2 + x * y % 3) % 2 === 0;
            break;
          case 7:
            invert2 = ((x + y) % 2 + x * y % 3) % 2 === 0;
            break;
          default:
            throw new Error("Unreachable");
        }
        if (!this.types[y][x] && invert2)
          this.modules[y][x] = !this.modules[y][x];
      }
    }
  }
  // Calculates and returns the penalty score based on state of this QR Code's current modules.
  // This is used by the automatic mask choice algorithm to find the mask pattern that yields the lowest score.
  getPenaltyScore() {
    let result = 0;
    for (let y = 0; y < this.size; y++) {
      let runColor = false;
      let runX = 0;
      const runHistory = [0, 0, 0, 0, 0, 0, 0];
      for (let x = 0; x < this.size; x++) {
        if (this.modules[y][x] === runColor) {
          runX++;
          if (runX === 5)
            result += PENALTY_N1;
          else if (runX > 5)
            result++;
        } else {
          this.finderPenaltyAddHistory(runX, runHistory);
          if (!runColor)
            result += this.finderPenaltyCountPatterns(runHistory) * PENALTY_N3;
          runColor = this.modules[y][x];
          runX = 1;
        }
      }
      result += this.finderPenaltyTerminateAndCount(runColor, runX, runHistory) * PENALTY_N3;
    }
    for (let x = 0; x < this.size; x++) {
      let runColor = false;
      let runY = 0;
      const runHistory = [0, 0, 0, 0, 0, 0, 0];
      for (let y = 0; y < this.size; y++) {
        if (this.modules[y][x] === runColor) {
          runY++;
          if (runY === 5)
            result += PENALTY_N1;
          else if (runY > 5)
            result++;
        } else {
          this.finderPenaltyAddHistory(runY, runHistory);
          if (!runColor)
            result += this.finderPenaltyCountPatterns(runHistory) * PENALTY_N3;
          runColor = this.modules[y][x];
          runY = 1;
        }
      }
      result += this.finderPenaltyTerminateAndCount(runColor, runY, runHistory) * PENALTY_N3;
    }
    for (let y = 0; y < this.size - 1; y++) {
      for (let x = 0; x < this.size - 1; x++) {
        const color = this.modules[y][x];
        if (color === this.modules[y][x + 1] && color === this.modules[y + 1][x] && color === this.modules[y + 1][x + 1]) {
          result += PENALTY_N2;
        }
      }
    }
    let dark = 0;
    for (const row of this.modules)
      dark = row.reduce((sum, color) => sum + (color ? 1 : 0), dark);
    const total = this.size * this.size;
    const k = Math.ceil(Math.abs(dark * 20 - total * 10) / total) - 1;
    result += k * PENALTY_N4;
    return result;
  }
  /* -- Private helper functions -- */
  // Returns an ascending list of positions of alignment patterns for this version number.
  // Each position is in the range [0,177), and are used on both the x and y axes.
  // This could be implemented as lookup table of 40 variable-length lists of integers.
  getAlignmentPatternPositions() {
    if (this.version === 1) {
      return [];
    } else {
      const numAlign = Math.floor(this.version / 7) + 2;
      const step = this.version === 32 ? 26 : Math.ceil((this.version * 4 + 4) / (numAlign * 2 - 2)) * 2;
      const result = [6];
      for (let pos = this.size - 7; result.length < numAlign; pos -= step)
        result.splice(1, 0, pos);
      return result;
    }
  }
  // Can only be called immediately after a light run is added, and
  // returns either 0, 1, or 2. A helper function for getPenaltyScore().
  finderPenaltyCountPatterns(runHistory) {
    const n = runHistory[1];
    const core = n > 0 && runHistory[2] === n && runHistory[3] === n * 3 && runHistory[4] === n && runHistory[5] === n;
    return (core && runHistory[0] >= n * 4 && runHistory[6] >= n ? 1 : 0) + (core && runHistory[6] >= n * 4 && runHistory[0] >= n ? 1 : 0);
  }
  // Must be called at the end of a line (row or column) of modules. A helper function for getPenaltyScore().
  finderPenaltyTerminateAndCount(currentRunColor, currentRunLength, runHistory) {
    if (currentRunColor) {
      this.finderPenaltyAddHistory(currentRunLength, runHistory);
      currentRunLength = 0;
    }
    currentRunLength += this.size;
    this.finderPenaltyAddHistory(currentRunLength, runHistory);
    return this.finderPenaltyCountPatterns(runHistory);
  }
  // Pushes the given value to the front and drops the last value. A helper function for getPenaltyScore().
  finderPenaltyAddHistory(currentRunLength, runHistory) {
    if (runHistory[0] === 0)
      currentRunLength += this.size;
    runHistory.pop();
    runHistory.unshift(currentRunLength);
  }
};
function appendBits(val, len, bb) {
  if (len < 0 || len > 31 || val >>> len !== 0)
    throw new RangeError("Value out of range");
  for (let i = len - 1; i >= 0; i--)
    bb.push(val >>> i & 1);
}
function getBit(x, i) {
  return (x >>> i & 1) !== 0;
}
var QrSegment = class {
  // Creates a new QR Code segment with the given attributes and data.
  // The character count (numChars) must agree with the mode and the bit buffer length,
  // but the constraint isn't checked. The given bit buffer is cloned and stored.
  constructor(mode, numChars, bitData) {
    this.mode = mode;
    this.numChars = numChars;
    this.bitData = bitData;
    if (numChars < 0)
      throw new RangeError("Invalid argument");
    this.bitData = bitData.slice();
  }
  /* -- Methods -- */
  // Returns a new copy of the data bits of this segment.
  getData() {
    return this.bitData.slice();
  }
};
var MODE_NUMERIC = [1, 10, 12, 14];
var MODE_ALPHANUMERIC = [2, 9, 11, 13];
var MODE_BYTE = [4, 8, 16, 16];
function numCharCountBits(mode, ver) {
  return mode[Math.floor((ver + 7) / 17) + 1];
}
function makeBytes(data) {
  const bb = [];
  for (const b of data)
    appendBits(b, 8, bb);
  return new QrSegment(MODE_BYTE, data.length, bb);
}
function makeNumeric(digits) {
  if (!isNumeric(digits))
    throw new RangeError("String contains non-numeric characters");
  const bb = [];
  for (let i = 0; i < digits.length; ) {
    const n = Math.min(digits.length - i, 3);
    appendBits(Number.parseInt(digits.substring(i, i + n), 10), n * 3 + 1, bb);
    i += n;
  }
  return new QrSegment(MODE_NUMERIC, digits.length, bb);
}
function makeAlphanumeric(text3) {
  if (!isAlphanumeric(text3))
    throw new RangeError("String contains unencodable characters in alphanumeric mode");
  const bb = [];
  let i;
  for (i = 0; i + 2 <= text3.length; i += 2) {
    let temp = ALPHANUMERIC_CHARSET.indexOf(text3.charAt(i)) * 45;
    temp += ALPHANUMERIC_CHARSET.indexOf(text3.charAt(i + 1));
    appendBits(temp, 11, bb);
  }
  if (i < text3.length)
    appendBits(ALPHANUMERIC_CHARSET.indexOf(text3.charAt(i)), 6, bb);
  return new QrSegment(MODE_ALPHANUMERIC, text3.length, bb);
}
function makeSegments(text3) {
  if (text3 === "")
    return [];
  else if (isNumeric(text3))
    return [makeNumeric(text3)];
  else if (isAlphanumeric(text3))
    return [makeAlphanumeric(text3)];
  else
    return [makeBytes(toUtf8ByteArray(text3))];
}
function isNumeric(text3) {
  return NUMERIC_REGEX.test(text3);
}
function isAlphanumeric(text3) {
  return ALPHANUMERIC_REGEX.test(text3);
}
function getTotalBits(segs, version) {
  let result = 0;
  for (const seg of segs) {
    const ccbits = numCharCountBits(seg.mode, version);
    if (seg.numChars >= 1 << ccbits)
      return Number.POSITIVE_INFINITY;
    result += 4 + ccbits + seg.bitData.length;
  }
  return result;
}
function toUtf8ByteArray(str) {
  str = encodeURI(str);
  const result = [];
  for (let i = 0; i < str.length; i++) {
    if (str.charAt(i) !== "%") {
      result.push(str.charCodeAt(i));
    } else {
      result.push(Number.parseInt(str.substring(i + 1, i + 3), 16));
      i += 2;
    }
  }
  return result;
}
function getNumRawDataModules(ver) {
  if (ver < MIN_VERSION || ver > MAX_VERSION)
    throw new RangeError("Version number out of range");
  let result = (16 * ver + 128) * ver + 64;
  if (ver >= 2) {
    const numAlign = Math.floor(ver / 7) + 2;
    result -= (25 * numAlign - 10) * numAlign - 55;
    if (ver >= 7)
      result -= 36;
  }
  return result;
}
function getNumDataCodewords(ver, ecl) {
  return Math.floor(getNumRawDataModules(ver) / 8) - ECC_CODEWORDS_PER_BLOCK[ecl[0]][ver] * NUM_ERROR_CORRECTION_BLOCKS[ecl[0]][ver];
}
function reedSolomonComputeDivisor(degree) {
  if (degree < 1 || degree > 255)
    throw new RangeError("Degree out of range");
  const result = [];
  for (let i = 0; i < degree - 1; i++)
    result.push(0);
  result.push(1);
  let root = 1;
  for (let i = 0; i < degree; i++) {
    for (let j = 0; j < result.length; j++) {
      result[j] = reedSolomonMultiply(result[j], root);
      if (j + 1 < result.length)
        result[j] ^= result[j + 1];
    }
    root = reedSolomonMultiply(root, 2);
  }
  return result;
}
function reedSolomonComputeRemainder(data, divisor) {
  const result = divisor.map((_) => 0);
  for (const b of data) {
    const factor = b ^ result.shift();
    result.push(0);
    divisor.forEach((coef, i) => result[i] ^= reedSolomonMultiply(coef, factor));
  }
  return result;
}
function reedSolomonMultiply(x, y) {
  if (x >>> 8 !== 0 || y >>> 8 !== 0)
    throw new RangeError("Byte out of range");
  let z = 0;
  for (let i = 7; i >= 0; i--) {
    z = z << 1 ^ (z >>> 7) * 285;
    z ^= (y >>> i & 1) * x;
  }
  return z;
}
function encodeSegments(segs, ecl, minVersion = 1, maxVersion = 40, mask = -1, boostEcl = true) {
  if (!(MIN_VERSION <= minVersion && minVersion <= maxVersion && maxVersion <= MAX_VERSION) || mask < -1 || mask > 7) {
    throw new RangeError("Invalid value");
  }
  let version;
  let dataUsedBits;
  for (version = minVersion; ; version++) {
    const dataCapacityBits2 = getNumDataCodewords(version, ecl) * 8;
    const usedBits = getTotalBits(segs, version);
    if (usedBits <= dataCapacityBits2) {
      dataUsedBits = usedBits;
      break;
    }
    if (version >= maxVersion)
      throw new RangeError("Data too long");
  }
  for (const newEcl of [MEDIUM, QUARTILE, HIGH]) {
    if (boostEcl && dataUsedBits <= getNumDataCodewords(version, newEcl) * 8)
      ecl = newEcl;
  }
  const bb = [];
  for (const seg of segs) {
    appendBits(seg.mode[0], 4, bb);
    appendBits(seg.numChars, numCharCountBits(seg.mode, version), bb);
    for (const b of seg.getData())
      bb.push(b);
  }
  const dataCapacityBits = getNumDataCodewords(version, ecl) * 8;
  appendBits(0, Math.min(4, dataCapacityBits - bb.length), bb);
  appendBits(0, (8 - bb.length % 8) % 8, bb);
  for (let padByte = 236; bb.length < dataCapacityBits; padByte ^= 236 ^ 17)
    appendBits(padByte, 8, bb);
  const dataCodewords = Array.from({ length: Math.ceil(bb.length / 8) }, () => 0);
  bb.forEach((b, i) => dataCodewords[i >>> 3] |= b << 7 - (i & 7));
  return new QrCode(version, ecl, dataCodewords, mask);
}
function encode(data, options) {
  const {
    ecc = "L",
    boostEcc = false,
    minVersion = 1,
    maxVersion = 40,
    maskPattern = -1,
    border = 1
  } = options || {};
  const segment = typeof data === "string" ? makeSegments(data) : Array.isArray(data) ? [makeBytes(data)] : void 0;
  if (!segment)
    throw new Error(`uqr only supports encoding string and binary data, but got: ${typeof data}`);
  const qr = encodeSegments(
    segment,
    EccMap[ecc],
    minVersion,
    maxVersion,
    maskPattern,
    boostEcc
  );
  const result = addBorder({
    version: qr.version,
    maskPattern: qr.mask,
    size: qr.size,
    data: qr.modules,
    types: qr.types
  }, border);
  if (options?.invert)
    result.data = result.data.map((row) => row.map((mod2) => !mod2));
  options?.onEncoded?.(result);
  return result;
}
function addBorder(input, border = 1) {
  if (!border)
    return input;
  const { size } = input;
  const newSize = size + border * 2;
  input.size = newSize;
  input.data.forEach((row) => {
    for (let i = 0; i < border; i++) {
      row.unshift(false);
      row.push(false);
    }
  });
  for (let i = 0; i < border; i++) {
    input.data.unshift(Array.from({ length: newSize }, (_) => false));
    input.data.push(Array.from({ length: newSize }, (_) => false));
  }
  const b = QrCodeDataType.Border;
  input.types.forEach((row) => {
    for (let i = 0; i < border; i++) {
      row.unshift(b);
      row.push(b);
    }
  });
  for (let i = 0; i < border; i++) {
    input.types.unshift(Array.from({ length: newSize }, (_) => b));
    input.types.push(Array.from({ length: newSize }, (_) => b));
  }
  return input;
}
export {
  PARADOX_ERROR__CLIENT__BID,
  PARADOX_ERROR__CLIENT__HISTORY_INCOMPLETE,
  PARADOX_ERROR__CLIENT__INVALID_CONFIG,
  PARADOX_ERROR__CLIENT__INVALID_REQUEST,
  PARADOX_ERROR__CLIENT__MALFORMED_ANSWER,
  PARADOX_ERROR__CLIENT__NODE_LIED,
  PARADOX_ERROR__CLIENT__NODE_PROBLEM,
  PARADOX_ERROR__CLIENT__NO_NODE_ANSWERED,
  PARADOX_ERROR__CLIENT__REFERENCE_CONFLICT,
  PARADOX_ERROR__CLIENT__REFERENCE_EXPIRED,
  PARADOX_ERROR__CLIENT__REFUSED,
  PARADOX_ERROR__CLIENT__TRANSACTION_EXPIRED,
  PARADOX_ERROR__CLIENT__TRANSACTION_FAILED,
  PARADOX_ERROR__CLIENT__TRANSACTION_UNCERTAIN,
  PARADOX_ERROR__CLIENT__UNCERTAIN,
  PARADOX_ERROR__CLIENT__UNFINISHED,
  PARADOX_ERROR__CLIENT__UNREADABLE,
  PARADOX_ERROR__SIGNER__FEATURE_MISSING,
  PARADOX_ERROR__SIGNER__REFUSED,
  anySignal,
  canSignIn,
  canSignIntents,
  connectWallet,
  createKeypairSigner,
  createParadoxClient,
  createWalletSigner,
  createWebStore,
  decodeHex,
  describeMissingEntry,
  describeStatus,
  dividePrice,
  divideSale,
  encode,
  encodeHex,
  entryRent,
  feeOf,
  findHolder,
  findLinks,
  findMint,
  formatDecimal,
  formatPercentage,
  formatRequestLink,
  hasPayeesOf,
  isOnCurve,
  isParadoxError,
  maxProofBytes,
  maxStandingLife,
  mintOf,
  networkHash,
  newestIntentVersion,
  parseAmount,
  parseCheckoutLink,
  parseIntentText,
  parseKey,
  parseNetworkFile,
  parseRoyalty,
  parseSubscriptionLink,
  periodAt,
  proceedsOf,
  proofSteps,
  refusesCluster,
  scaleShares,
  sendsItself,
  shareOf,
  sharesVersion,
  signInWith,
  splitItem,
  subscriptionBudget,
  subscriptionOf,
  subscriptionTerm,
  totalOf,
  voids,
  watchWallets,
  wrappedSol
};
/*! @noble/curves

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/
/*! @noble/hashes

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/
/*! @scure/base

The MIT License (MIT)

Copyright (c) 2022 Paul Miller (https://paulmillr.com)

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the “Software”), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in
all copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED “AS IS”, WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN
THE SOFTWARE.
*/
/*! uqr

MIT License

Copyright (c) Project Nayuki
Copyright (c) 2023 Anthony Fu <https://github.com/antfu>

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.
*/

