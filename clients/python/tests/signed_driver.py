"""Reads the variants of test/e2e/signed, which describes the exchange, with the Python client."""

import inspect
import json
import pkgutil
import re
import sys
from importlib import import_module
from pathlib import Path

import paradox
from paradox import intent


def network_of(file):
    n = json.loads(file)
    mints = tuple(intent.Mint(**m) for m in n["mints"])
    return intent.Network(n["name"], n["hash"], mints, n["fee_bps"], n["max_age"])


def verified(file, signed):
    return {"signed": signed, "id": intent.verify(network_of(file), signed)}


def receipt(file, data):
    proof = json.loads(data)
    return {"header": paradox.verify_receipt(paradox.parse_network(file), proof), "id": proof["id"]}


def confirmation(file, data):
    proof = json.loads(data)
    return {"slice": paradox.verify_confirmation(paradox.parse_network(file), proof), "id": proof["id"]}


def bundle(_, data):
    intents = intent.decode_list(data)
    return {"Hash": intent.encode_list(intents), "intents": intents}


def network_file(_, data):
    file = paradox.parse_network(data)
    used = {name: file.fields[name] for name in ("drop_time", "withdraw_delay", "fee_owner", "program_id", "time")}
    return {"Hash": file.hash, "network": file.network, "members": file.members, **used}


FORMS = {
    "a receipt": receipt,
    "a confirmation": confirmation,
    "an intent": lambda file, data: verified(file, intent.decode(data)),
    "an intent as JSON": lambda file, data: verified(file, intent.from_json(network_of(file), data.decode())),
    "a bundle": bundle,
    "a network file": network_file,
}

EXEMPT = {
    # The readers above call these.
    "decode_cbor", "parse_header", "parse_strict", "verify_certificate", "verify_cofactored", "verify_signature",
    "verify_proof",  # It unpacks a file, and passes the parts to the readers above.
    "parse_request",  # A link is not signed.
    "parse_after",  # It reads an option of the outbox.
}  # fmt: skip


def unwalked():
    used = Path(__file__).read_text()
    for found in pkgutil.iter_modules(paradox.__path__):
        # An optional extra has libraries of its own, and reads intents with the functions above.
        if not found.name.startswith(("_", "x402")):
            for name, _ in inspect.getmembers(import_module(f"paradox.{found.name}"), inspect.isfunction):
                exempt = name in {"parse_json", "parse_seed", *EXEMPT}
                if re.match("decode|parse|verify", name) and not exempt and f".{name}(" not in used:
                    yield name


def show(value):
    print(json.dumps(value, default=lambda v: v.hex() if isinstance(v, bytes) else vars(v)), flush=True)


show({"forms": list(FORMS), "unwalked": list(unwalked())})
for line in sys.stdin:
    request = json.loads(line)
    try:
        show(FORMS[request["form"]](request["file"], bytes.fromhex(request["data"])))
    except paradox.ParadoxError:  # Any other error is a fault of the client.
        show(None)
