"""Each reader of outside bytes gets damaged vectors. It must raise a ParadoxError, or read what they say."""

import base64
import hmac
import json
import os
import random
import time
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from paradox import (
    Client,
    ParadoxError,
    WebhookEvent,
    _keyfile,
    encoding,
    intent,
    parse_network,
    parse_request,
    receipt,
    verify_confirmation,
    verify_receipt,
)
from test_payments import FILE
from test_vectors import network_of

SEED = int(os.environ.get("SEED", "1"))
ROOT = Path(__file__).parents[3]
# Bytes that begin long or nested values in CBOR, and those that matter in JSON and links.
TELLING = bytes.fromhex("00181b3b5b7b7f9b9fbbd8f6ff") + b'"\\-.0e%&=\n['
ODD: list[Any] = [None, True, -1, 0.5, 2**32, 2**64, "", "0", "\ud800", "9" * 5000, [], [None], {}]


def vector(name: str) -> Any:
    return json.loads((ROOT / f"docs/spec/vectors/{name}.json").read_bytes())


def damage_bytes(data: bytes, rng: random.Random) -> bytes:
    """Replaces, inserts, removes or repeats bytes, or cuts them off."""
    for _ in range(rng.randint(1, 3)):
        at, byte = rng.randint(0, len(data)), bytes([rng.choice(TELLING)])
        edits = [
            (1, rng.randbytes(1)),
            (1, byte),
            (0, byte),
            (rng.randint(1, 8), b""),
            (0, data[at : at + rng.randrange(40)]),
            (len(data), b""),
        ]
        removed, added = rng.choice(edits)
        data = data[:at] + added + data[at + removed :]
    return data


def damage_text(text: str, rng: random.Random) -> str:
    return damage_bytes(text.encode(), rng).decode(errors="replace")


def damage_value(value: Any, rng: random.Random) -> Any:
    """Changes or removes one value somewhere in JSON."""
    if not value or not isinstance(value, dict | list) or rng.randrange(8) == 0:
        return damage_text(value, rng) if isinstance(value, str) and rng.randrange(2) else rng.choice(ODD)
    name: Any = rng.choice(list(value)) if isinstance(value, dict) else rng.randrange(len(value))
    changed = value.copy()
    if rng.randrange(8):
        changed[name] = damage_value(value[name], rng)
    else:
        del changed[name]
    return changed


def damage_json(text: str, rng: random.Random) -> str:
    return damage_text(text, rng) if rng.randrange(2) else json.dumps(damage_value(json.loads(text), rng))


INTENTS = json.loads((ROOT / "intent/testdata/intents.json").read_bytes())
WIRES = [bytes.fromhex(c["wire"]) for c in INTENTS["valid"]]
FILE_TEXT = json.dumps(vector("network")["file"])


class Readers(unittest.TestCase):
    def check(
        self,
        samples: list[Any],
        damage: Callable[[Any, random.Random], Any],
        read: Callable[[Any], Any],
        holds: Callable[[Any, Any], bool],
    ) -> None:
        """Checks that `read` refuses each damaged sample with a ParadoxError, or returns what `holds` accepts."""
        for sample in samples:
            self.assertTrue(holds(read(sample), sample), sample)

        rng, refused = random.Random(SEED), 0
        for run in range(500):
            given = damage(rng.choice(samples), rng)
            try:
                got = read(given)
            except ParadoxError:
                refused += 1
                continue
            self.assertTrue(holds(got, given), f"seed {SEED}, run {run}: got {got!r}, want what {given!r} says")
        self.assertGreater(refused, 0)

    def test_an_intent(self) -> None:
        self.check(WIRES, damage_bytes, intent.decode, lambda got, wire: intent.encode(got) == wire)

    def test_an_intent_with_shares_or_a_royalty(self) -> None:
        forms = [case["plain"] for case in vector("shares")["valid"]]
        wires = [bytes.fromhex(form["wire"]) for form in forms]
        self.check(wires, damage_bytes, intent.decode, lambda got, wire: intent.encode(got) == wire)

        net = network_of(vector("shares")["network"])
        self.check(
            [json.dumps(form["json"]) for form in forms],
            damage_json,
            lambda text: intent.from_json(net, text),
            lambda got, _: intent.decode(intent.encode(got)) == got,
        )

    def test_a_list_of_intents(self) -> None:
        self.check(
            [bytes.fromhex(vector("intent")["list"])],
            damage_bytes,
            intent.decode_list,
            lambda got, data: intent.encode_list(got) == data,
        )

    def test_the_json_of_an_intent(self) -> None:
        n = INTENTS["network"]
        mints = tuple(intent.Mint(m["mint"], m["symbol"], m["decimals"]) for m in n["mints"])
        net = intent.Network(n["name"], n["hash"], mints, n["fee_bps"], n["max_age"])
        samples = [intent.to_json(net, intent.decode(wire)) for wire in WIRES]
        self.check(
            samples,
            damage_json,
            lambda text: intent.from_json(net, text),
            lambda got, _: intent.decode(intent.encode(got)) == got,
        )

    def test_a_header(self) -> None:
        bodies = [bytes.fromhex(h["body"]) for h in vector("header")]
        self.check(
            bodies,
            damage_bytes,
            receipt.parse_header,
            lambda got, body: len(got.digest) == 32 and encoding.encode_cbor(encoding.decode_cbor(body)) == body,
        )

    def test_a_network_file(self) -> None:
        self.check(
            [FILE_TEXT],
            damage_json,
            parse_network,
            lambda got, _: parse_network(json.dumps(got.fields)).hash == got.hash,
        )

    def test_a_payment_link(self) -> None:
        net = parse_network(FILE_TEXT).network
        links = [r["link"] for name in ("request", "splitting") for r in vector(name)["valid"]]
        self.check(
            links,
            damage_text,
            lambda link: parse_request(net, link),
            lambda got, _: parse_request(net, got.link) == got,
        )

    def test_a_key_file(self) -> None:
        plain = [
            base64.b64decode(f["file"])
            for f in vector("keyfiles")["files"]
            if "error" not in f and "passphrase" not in f
        ]
        self.check(plain, damage_bytes, lambda data: _keyfile.parse_seed(data, None), lambda got, _: len(got) == 32)

    def test_the_body_of_a_webhook_call(self) -> None:
        calls = json.loads((ROOT / "clients/testdata/webhook.json").read_bytes())
        client, key = Client("http://node.test", FILE), base64.b64decode(calls["secret"].removeprefix("whsec_"))

        def read(body: str) -> WebhookEvent:
            """Signs the damaged body, or the reader would stop before it."""
            now = str(int(time.time()))
            signature = base64.b64encode(hmac.digest(key, f"call.{now}.{body}".encode(), "sha256")).decode()
            headers = {"webhook-id": "call", "webhook-timestamp": now, "webhook-signature": f"v1,{signature}"}
            return client.read_webhook(calls["secret"], headers, body)

        def holds(got: WebhookEvent, _: str) -> bool:
            for p in got.payments:
                encoding.cid_digest(encoding.RAW, p.id)
                encoding.unbase58(p.payer, 32)
                encoding.unbase58(p.to, 32)
            memos = all(isinstance(p.memo, str | None) for p in got.payments)
            return memos and isinstance(got.type, str) and type(got.height) is int and got.height >= 0

        self.check([call["body"] for call in calls["valid"]], damage_json, read, holds)

    def test_a_receipt(self) -> None:
        v = vector("receipt")
        file, whole = parse_network(json.dumps(v["network"])), v["receipt"]
        self.check(
            [whole],
            damage_value,
            lambda r: verify_receipt(file, r),
            lambda got, r: (r["id"], got.body.hex()) == (whole["id"], whole["header_body"]),
        )

    def test_a_confirmation(self) -> None:
        v = vector("confirmation")
        file, whole = parse_network(json.dumps(v["network"])), v["confirmation"]
        self.check(
            [whole],
            damage_value,
            lambda c: verify_confirmation(file, c),
            lambda got, c: (c["id"], got.digest.hex()) == (whole["id"], v["digest"]),
        )
