"""docs/spec/vectors/verdicts.json: `verify_proof` gives the verdicts of `paradox receipt verify`."""

import functools
import json
import unittest
import zipfile
from pathlib import Path
from typing import Any

from paradox import ParadoxError, parse_network, verify_proof

ROOT = Path(__file__).resolve().parents[3]
VECTORS = json.loads((ROOT / "docs/spec/vectors/verdicts.json").read_bytes())
SAMPLES = VECTORS["samples"]
NETWORKS = {name: parse_network(json.dumps(sample["network"])) for name, sample in SAMPLES.items()}


def is_valid(sample: str, data: bytes, later: int = 0) -> bool:
    try:
        verify_proof(NETWORKS[sample], data, now=SAMPLES[sample]["now"] + later)
    except ParadoxError:
        return False
    return True


def with_field_edit(text: str, path: str, edit: int) -> bytes:
    root = json.loads(text)
    *steps, name = path.split(".")
    parent: Any = functools.reduce(lambda value, step: value[0 if step == "0" else step], steps, root)

    original = parent.pop(name)
    if edit == 1:
        parent[name.upper()] = original
    elif edit > 1:
        parent[name] = VECTORS["values"][edit - 2]
    return json.dumps(root).encode()


class Verdicts(unittest.TestCase):
    def test_changed_texts(self) -> None:
        for v in VECTORS["variants"]:
            fill = v.get("fill", "") * v.get("times", 0)
            text = SAMPLES[v["sample"]]["text"].replace(v.get("replace", ""), v.get("with", "").replace("@", fill), 1)
            encoding = f"utf-16-{v['wide']}" if "wide" in v else "latin-1"
            before = v.get("before", "").replace("@", fill).encode("latin-1")
            data = before + (text + v.get("after", "")).encode(encoding)

            with self.subTest(v["name"]):
                self.assertEqual(is_valid(v["sample"], data, v.get("later", 0)), v["valid"])

    def test_changed_fields(self) -> None:
        for name, sample in SAMPLES.items():
            for path, want in sample.get("fields", {}).items():
                got = "".join("ft"[is_valid(name, with_field_edit(sample["text"], path, k))] for k in range(len(want)))

                with self.subTest(f"{name}: {path}"):
                    self.assertEqual(got, want)

    def test_every_release_wrote_a_valid_receipt(self) -> None:
        stored = sorted(ROOT.glob("test/compat/testdata/*/files.zip"))
        self.assertGreaterEqual(len(stored), 10)

        for path in stored:
            with self.subTest(path.parent.name), zipfile.ZipFile(path) as files:
                if path.parent.name != "0.1.0":  # This client reads no network file of version 1.
                    proven = verify_proof(parse_network(files.read("net/network.json")), files.read("receipt.json"))
                    self.assertIsNotNone(proven.header)

    def test_the_intent_says_who_paid(self) -> None:
        signed = verify_proof(NETWORKS["answer"], SAMPLES["answer"]["text"].encode()).intent or {}

        self.assertEqual((signed["amount"], signed["memo"]), (1_500_000, "order 7"))
