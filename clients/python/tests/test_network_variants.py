"""The client takes every network file that a node takes."""

import json
import unittest
from pathlib import Path

from paradox.network import parse_network

VECTORS = Path(__file__).resolve().parents[3] / "docs/spec/vectors"


class Variants(unittest.TestCase):
    def test_each_has_its_hash(self) -> None:
        original = json.dumps(json.loads((VECTORS / "network.json").read_bytes())["file"], separators=(",", ":"))
        for variant in json.loads((VECTORS / "network-variants.json").read_bytes())["variants"]:
            with self.subTest(variant["name"]):
                text = original.replace(variant["replace"], variant["with"], 1)
                self.assertEqual(parse_network(text).hash, variant["hash"])
