"""What the client makes of a node that has deleted old heights."""

import json
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

from paradox import Client, NodeError
from paradox.network import parse_network

VECTORS = Path(__file__).resolve().parents[3] / "docs" / "spec" / "vectors"


class PrunedNode(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(404)
        self.end_headers()
        problem = {"code": "not_found", "first": 41, "archives": ["https://archive.test", "javascript:0", 7]}
        self.wfile.write(json.dumps(problem).encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


class Pruned(unittest.TestCase):
    def test_an_unknown_intent_names_the_archives(self) -> None:
        file = parse_network(json.dumps(json.loads((VECTORS / "network.json").read_text())["file"]))
        with HTTPServer(("127.0.0.1", 0), PrunedNode) as server, self.assertRaises(NodeError) as raised:
            threading.Thread(target=server.handle_request, daemon=True).start()
            Client(f"http://127.0.0.1:{server.server_port}", file).status("bafkrei")
        self.assertEqual((raised.exception.first, raised.exception.archives), (41, ("https://archive.test",)))
