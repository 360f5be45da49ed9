"""A process keeps its connections to a node, and never sends a submission twice by itself."""

import http.server
import json
import os
import socket
import threading
import unittest
from typing import Any

from paradox import Client, EncodingError, NodeError, Outbox, UncertainError, _connections
from test_payments import FILE, KEY, PAYEE


class Server(http.server.ThreadingHTTPServer):
    """Notes the method and the connection of each request, and hangs up on the next one with the method `cut`."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.requests: list[tuple[str, socket.socket]] = []
        self.cut = ""

    def connections(self) -> int:
        return len({connection for _, connection in self.requests})


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.command, self.connection))
        if self.command == self.server.cut:
            self.server.cut = ""
            self.close_connection = True
            return

        answer = {"results": [{"state": "pending"}]} if self.command == "POST" else {"floor": "0", "next": "1"}
        body = b"[" * 1_000_000 if self.path == "/deep" else json.dumps(answer).encode()
        self.send_response({"/moved": 302, "/missing": 404}.get(self.path, 200))
        self.send_header("Location", "/")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        self.do_GET()

    def log_message(self, *_: Any) -> None:
        pass


class Connections(unittest.TestCase):
    def setUp(self) -> None:
        self.server = self.enterContext(Server())
        threading.Thread(target=self.server.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.server.shutdown)
        self.addCleanup(_connections._pool.get().close)
        self.client = Client(f"http://127.0.0.1:{self.server.server_port}", FILE, outbox=Outbox(":memory:"))
        self.addCleanup(self.client.outbox.close)
        self.client.committee()  # The first payment would ask for the same answer, to learn the rate of the fee.
        self.server.requests.clear()

    def send(self, reference: str) -> None:
        self.assertEqual(self.client.send(KEY, PAYEE, "USDC", "1", reference=reference).state, "pending")

    def test_payments_share_a_connection(self) -> None:
        self.send("first")
        self.send("second")
        self.assertEqual((len(self.server.requests), self.server.connections()), (4, 1))

    def test_a_question_is_repeated_if_its_kept_connection_fails(self) -> None:
        self.send("first")
        self.server.cut = "GET"
        self.send("second")
        self.assertEqual([method for method, _ in self.server.requests], ["GET", "POST", "GET", "GET", "POST"])

    def test_a_submission_that_fails_on_a_kept_connection_is_uncertain(self) -> None:
        self.server.cut = "POST"
        self.assertRaises(UncertainError, self.send, "first")
        self.assertEqual([method for method, _ in self.server.requests], ["GET", "POST"])
        self.assertEqual(self.server.connections(), 1)

    def test_a_connection_that_the_node_has_closed_carries_no_submission(self) -> None:
        signed = self.client.pay(KEY, PAYEE, "USDC", "1", reference="first")
        self.server.requests[0][1].shutdown(socket.SHUT_RDWR)
        self.client.submit(signed)
        self.assertEqual(self.server.connections(), 2)

    def test_a_redirect_is_followed_and_an_error_has_its_status(self) -> None:
        self.assertEqual(self.client._ask("/moved")["next"], "1")
        with self.assertRaises(NodeError) as caught:
            self.client._ask("/missing")
        self.assertEqual(caught.exception.status, 404)

    def test_an_answer_that_is_nested_too_deep_is_not_that_of_a_node(self) -> None:
        self.assertRaisesRegex(EncodingError, "not the JSON of a node", self.client._ask, "/deep")

    @unittest.skipUnless(hasattr(os, "fork"), "needs fork")
    def test_a_forked_process_has_connections_of_its_own(self) -> None:
        self.send("first")
        if not (child := os.fork()):
            try:
                self.client._nonces(KEY.address, KEY.address)
            finally:
                os._exit(0)
        os.waitpid(child, 0)

        self.send("second")
        parents = self.server.requests[0][1]
        self.assertEqual([used is parents for _, used in self.server.requests], [True, True, False, True, True])
