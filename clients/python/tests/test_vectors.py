"""The golden vectors of the repository, which hold in Go, JavaScript and Python alike."""

import copy
import json
import unittest
from pathlib import Path
from unittest import mock

from paradox import encoding, intent, network, receipt
from paradox.errors import IntentError, ParadoxError, ProofError
from paradox.signature import Keypair, verify_signature

ROOT = Path(__file__).resolve().parents[3]


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def load(path):
    return json.loads(read(path))


def network_of(n):
    mints = tuple(intent.Mint(m["mint"], m["symbol"], m["decimals"]) for m in n["mints"])
    return intent.Network(n["name"], n["hash"], mints, n["fee_bps"], n["max_age"])


def admit(network, signed):
    """Makes a node's checks. `verify` alone takes any rate of the fee."""
    intent.check(network, signed)
    intent.verify(network, signed)


def members_of_state():
    """Returns the founding members of the ledger's vectors, which stand in the state."""
    [value] = [bytes.fromhex(e["value"]) for e in load("docs/spec/vectors/state.json")["elements"] if e["key"] == "02"]
    members, at = [], 1
    while at < len(value):
        size = value[at + 67]
        key, vrf, weight = value[at : at + 32], value[at + 32 : at + 65], int.from_bytes(value[at + 65 : at + 67], "little")
        members.append(network.Member(value[at + 68 : at + 68 + size].decode(), encoding.base58(key), vrf.hex(), weight))
        at += 68 + size
    return tuple(members)


class Intents(unittest.TestCase):
    def setUp(self):
        self.vectors = load("intent/testdata/intents.json")
        self.network = network_of(self.vectors["network"])

    def refuses(self, case, judge):
        with self.subTest(case["name"]), self.assertRaises(IntentError) as caught:
            judge()
        with self.subTest(case["name"]):
            want = (case["code"], case.get("field", caught.exception.field))
            self.assertEqual((caught.exception.code, caught.exception.field), want, caught.exception)

    def test_valid(self):
        seeds = {k["public"]: bytes.fromhex(k["seed"]) for k in self.vectors["keys"]}
        self.assertGreaterEqual(len(self.vectors["valid"]), 13)
        for v in self.vectors["valid"]:
            with self.subTest(v["name"]):
                signed = intent.decode(bytes.fromhex(v["wire"]))
                self.assertEqual(intent.encode(signed).hex(), v["wire"])
                self.assertEqual(intent.text(self.network, signed), v["text"])
                self.assertEqual(intent.verify(self.network, signed), v["id"])
                text = json.dumps(v["json"], separators=(",", ":"))
                self.assertEqual(intent.to_json(self.network, signed), text)
                self.assertEqual(intent.from_json(self.network, text), signed)
                unsigned = {k: x for k, x in signed.items() if k not in ("v", "sig")}
                key = Keypair(seeds[signed.get("signer", signed["from"])])
                self.assertEqual(intent.sign(self.network, key, unsigned)["sig"], v["sig"])

    def test_invalid(self):
        self.assertGreaterEqual(len(self.vectors["invalid"]), 53)
        for v in self.vectors["invalid"]:
            if v["name"] == "cofactor needed":  # Only a node of version 2 refuses it.
                intent.verify(self.network, intent.decode(bytes.fromhex(v["wire"])))
                continue
            self.refuses(v, lambda v=v: admit(self.network, intent.decode(bytes.fromhex(v["wire"]))))

    def test_specification(self):
        spec = load("docs/spec/vectors/intent.json")
        net = network_of(spec["network"])
        for v in spec["wire"]:
            self.refuses({"field": "", **v}, lambda v=v: intent.verify(net, intent.decode(bytes.fromhex(v["wire"]))))
        signed = [intent.decode(bytes.fromhex(v["wire"])) for v in self.vectors["valid"]]
        self.assertEqual(intent.encode_list(signed).hex(), spec["list"])
        self.assertEqual(intent.decode_list(bytes.fromhex(spec["list"])), signed)

    def test_json(self):
        # Parsed strictly, so that 1e9 and 1763800000.0 stay what they are.
        spec = dict(intent.parse_strict(read("docs/spec/vectors/intent.json")))
        net = network_of(load("docs/spec/vectors/intent.json")["json_net"])
        self.assertGreaterEqual(len(spec["json"]), 26)
        for case in map(dict, spec["json"]):
            self.refuses({"field": "", **case}, lambda case=case: intent.from_json_value(net, case["json"]))

    def test_offchain(self):
        vectors = load("docs/spec/vectors/offchain.json")
        self.assertEqual([v["name"] for v in vectors], [v["name"] for v in self.vectors["valid"]])
        seeds = {k["public"]: bytes.fromhex(k["seed"]) for k in self.vectors["keys"]}
        for v, plain in zip(vectors, self.vectors["valid"], strict=True):
            with self.subTest(v["name"]):
                signed = intent.decode(bytes.fromhex(v["wire"]))
                message = intent.message(self.network, signed, 3)
                self.assertEqual(message.hex(), v["message"])
                self.assertEqual(intent.verify(self.network, signed), v["id"])
                self.assertEqual(intent.encode(signed).hex(), v["wire"])
                self.assertEqual(encoding.base58(Keypair(seeds[signed.get("signer", signed["from"])]).sign(message)), v["sig"])

                text = json.dumps(v["json"], separators=(",", ":"))
                self.assertEqual(intent.to_json(self.network, signed), text)
                self.assertEqual(intent.from_json(self.network, text), signed)

                # A signature holds over the message that v names, and over no other.
                self.refuses({"name": "the text alone", "code": "bad_signature"}, lambda s=signed: intent.verify(self.network, s | {"v": 1}))
                self.refuses({"name": "the text's own", "code": "bad_signature"}, lambda s=signed, p=plain: intent.verify(self.network, s | {"sig": p["sig"]}))

    def test_crafted_signatures(self):
        cases = load("intent/testdata/speccheck.json")["cases"]
        self.assertEqual(len(cases), 12)
        for c in cases:
            with self.subTest(c["name"]):
                key, message, sig = (bytes.fromhex(c[f]) for f in ("public", "message", "sig"))
                self.assertEqual(verify_signature(key, message, sig), c["strict"])

    def test_crafted_payments_follow_the_cofactored_rule_on_every_network(self):
        tables = load("docs/spec/vectors/signatures.json")
        self.assertEqual([t["file"]["version"] for t in tables], [2, 3])
        cofactored = {c["name"]: c["valid"] for c in tables[1]["cases"]}
        for table in tables:
            n = network.parse_network(json.dumps(table["file"])).network
            self.assertEqual(n.hash, table["hash"])
            for c in table["cases"]:
                with self.subTest(c["name"], version=table["file"]["version"]):
                    signed = intent.decode(bytes.fromhex(c["wire"]))
                    if cofactored[c["name"]]:
                        self.assertEqual(intent.verify(n, signed), intent.intent_id(n, signed))
                    else:
                        self.assertRaises(IntentError, intent.verify, n, signed)

    def test_a_missing_library_is_named_at_once(self):
        strict, cofactored = (json.dumps(t["file"]) for t in load("docs/spec/vectors/signatures.json"))
        with mock.patch.object(network, "find_spec", return_value=None):
            self.assertRaisesRegex(ParadoxError, "pip install pycryptodome", network.parse_network, strict)
            self.assertRaisesRegex(ParadoxError, "pip install pycryptodome", network.parse_network, cofactored)


class Receipts(unittest.TestCase):
    def test_network(self):
        v = load("docs/spec/vectors/network.json")
        file = network.parse_network(json.dumps(v["file"]))
        self.assertEqual(network.rest(v["file"]).hex(), v["rest"])
        self.assertEqual(network.threshold(file.members), v["threshold"])
        self.assertEqual(file.hash, v["hash"])

    def test_the_part_of_settlers_is_hashed(self):
        v = load("docs/spec/vectors/network.json")
        for part, want in ((v["settler_bps"]["settler_bps"], v["settler_bps"]["hash"]), (0, v["hash"])):
            f = {**v["file"], "params": {**v["file"]["params"], "settler_bps": part}}
            self.assertEqual(network.parse_network(json.dumps(f)).hash, want)

    def test_prompt_sessions_is_hashed_unless_it_is_0_and_is_1_only_with_a_window(self):
        v = load("docs/spec/vectors/network.json")
        want = v["prompt_sessions"]

        def parse(**change):
            return network.parse_network(json.dumps({**v["file"], "params": {**want["params"], **change}}))

        self.assertEqual((network.rest(parse().fields).hex(), parse().hash), (want["rest"], want["hash"]))
        self.assertEqual(parse(prompt_sessions=0).hash, want["hash_without"])
        for change in ({"prompt_sessions": 2}, {"prompt_sessions": True}, {"slice_ms": 0}):
            self.assertRaisesRegex(ParadoxError, "params.prompt_sessions", parse, **change)

    def test_mints_of_token_2022_are_hashed(self):
        v = load("docs/spec/vectors/network.json")
        f = {**v["file"], "mints": v["token_2022"]["mints"]}
        self.assertEqual(network.rest(f).hex(), v["token_2022"]["rest"])
        self.assertEqual(network.parse_network(json.dumps(f)).hash, v["token_2022"]["hash"])

    def test_headers(self):
        for v in load("docs/spec/vectors/header.json"):
            header = receipt.parse_header(bytes.fromhex(v["body"]))
            self.assertEqual(header.digest.hex(), v["digest"])
            self.assertEqual(header.vote("commit", 3).hex(), v["commit_message_view_3"])
            self.assertEqual(header.vote("prepare", 3).hex(), v["prepare_message_view_3"])

    def test_certificates(self):
        members = members_of_state()
        for v in load("docs/spec/vectors/header.json"):
            c = encoding.decode_cbor(bytes.fromhex(v["certificate"]))
            signatures = [{"member": encoding.base58(s["member"]), "sig": encoding.base58(s["sig"])} for s in c["signatures"]]
            of = encoding.base58(receipt.parse_header(c["body"]).network)
            header = receipt.verify_certificate(of, members, c["body"], {"view": c["view"], "signatures": signatures})
            self.assertEqual(header.digest.hex(), v["digest"])

    def test_path(self):
        v = load("docs/spec/vectors/batch.json")
        proof, root = v["proof"], bytes.fromhex(v["outcome_root"])
        leaf, path = bytes.fromhex(proof["leaf"]), [bytes.fromhex(p) for p in proof["path"]]
        self.assertEqual(receipt.merkle_path(leaf, proof["index"], proof["size"], path), root)
        self.assertNotEqual(receipt.merkle_path(bytes.fromhex(v["outcome_leaves"][0]), proof["index"], proof["size"], path), root)
        for index, wrong in [(proof["size"], path), (proof["index"], path[1:]), (proof["index"], [*path, bytes(32)])]:
            with self.subTest((index, len(wrong))), self.assertRaises(ProofError):
                receipt.merkle_path(leaf, index, proof["size"], wrong)

    def test_files(self):
        """Judges the receipts of proofs.json as `paradox receipt verify` does. The package reads no batches."""
        v = load("docs/spec/vectors/proofs.json")
        file = network.parse_network(json.dumps(v["network"]))
        judged = {True: 0, False: 0}
        for case in v["cases"]:
            try:
                found = json.loads(case.get("text", ""))
            except ValueError:
                continue
            found = found.get("accepted", {}).get("proof", found)  # what a node answers has the receipt in it
            good = "report" in case or "beside the receipt" in case["refused"]  # the receipt itself holds
            judged[good] += 1

            with self.subTest(case["name"]):
                if not good:
                    self.assertRaises(ParadoxError, receipt.verify_receipt, file, found)
                    continue
                header = receipt.verify_receipt(file, found)
                if "report" in case:
                    want = case["report"]
                    got = (header.height, header.time, header.digest.hex(), encoding.cid(encoding.DAG_CBOR, header.batch.digest), found["id"])
                    self.assertEqual(got, (want["height"], want["time"], want["header_digest"], want["batch"], want["id"]))
        self.assertEqual(judged, {True: 8, False: 8})

    def test_receipt(self):
        v = load("docs/spec/vectors/receipt.json")
        file = network.parse_network(json.dumps(v["network"]))
        header = receipt.verify_receipt(file, v["receipt"])
        self.assertEqual((header.height, header.outcome_root.hex()), (v["receipt"]["height"], v["receipt"]["outcome_root"]))

        def spoil(change):
            r = copy.deepcopy(v["receipt"])
            change(r)
            return r

        spoiled = {
            "without the change of members": spoil(lambda r: r.pop("epochs")),
            "another id": spoil(lambda r: r.update(id=encoding.cid(encoding.RAW, bytes(32)))),
            "a shorter path": spoil(lambda r: r["path"].pop()),
            "a longer path": spoil(lambda r: r["path"].append("00" * 32)),
            "another leaf": spoil(lambda r: r.update(leaf="02" + r["leaf"][2:])),
            "another index": spoil(lambda r: r.update(index=r["index"] + 1)),
            "another view": spoil(lambda r: r["certificate"].update(view=9)),
            "fewer signatures": spoil(lambda r: r["certificate"].update(signatures=r["certificate"]["signatures"][:1])),
            "signatures out of order": spoil(lambda r: r["certificate"]["signatures"].reverse()),
            "no certificate": spoil(lambda r: r.pop("certificate")),
            "a changed body": spoil(lambda r: r.update(header_body=r["header_body"][:-2] + "00")),
        }
        for name, bad in spoiled.items():
            with self.subTest(name), self.assertRaises(ParadoxError):
                receipt.verify_receipt(file, bad)


if __name__ == "__main__":
    unittest.main()
