"""The user and the path of a node's URL can be secrets."""

import io
import traceback
import unittest
import urllib.error
from unittest import mock

from paradox import Client, EncodingError, Outbox
from test_payments import FILE, KEY, PAYEE

SECRET = "k3y0fTheShop"


class NodeUrls(unittest.TestCase):
    def client(self, url: str) -> Client:
        client = Client(url, FILE, outbox=Outbox(":memory:"))
        self.addCleanup(client.outbox.close)
        return client

    def error_of(self, url: str) -> str:
        """Returns all that a program logs of a failed payment."""
        try:
            self.client(url).send(KEY, PAYEE, "USDC", "1", reference="order 7")
        except Exception as error:
            return "".join([*traceback.format_exception(error), repr(error)])
        self.fail("got a payment, want an error")

    def test_a_link_has_only_a_plain_url(self) -> None:
        link = self.client("https://node.test:8443/").request(PAYEE, "USDC", "2", "order 7").link
        self.assertRegex(link, "^https://node.test:8443/wallet#pay:")

        for url in f"https://node.test/{SECRET}", f"https://shop:{SECRET}@node.test", f"https://node.test?k={SECRET}":
            with self.subTest(url), self.assertRaisesRegex(EncodingError, "node.test .*page=") as caught:
                self.client(url).request(PAYEE, "USDC", "2", "order 7")
            self.assertNotIn(SECRET, str(caught.exception))

    def test_a_node_under_a_public_prefix_names_its_page(self) -> None:
        page = "https://shop.test/paradox/wallet"
        request = self.client("https://shop.test/paradox").request(PAYEE, "USDC", "2", "order 7", page=page)
        self.assertRegex(request.link, f"^{page}#pay:")

    def test_an_error_names_the_host(self) -> None:
        url = f"http://node.test:8080/{SECRET}"
        failures = [urllib.error.HTTPError(url, 502, "Bad Gateway", {}, io.BytesIO(b"<html>")) for _ in range(2)]
        with mock.patch("paradox._connections.urlopen", side_effect=failures):
            told = self.error_of(url)
        self.assertIn("node.test:8080", told)
        self.assertNotIn(SECRET, told)

    def test_an_unusable_url_is_not_quoted(self) -> None:
        self.enterContext(mock.patch("urllib.request.getproxies", return_value={}))
        self.enterContext(mock.patch("socket.create_connection", side_effect=OSError))
        pasted = (f"http://node.test/{SECRET}{end}" for end in " \N{ZERO WIDTH SPACE}")
        for url in f"node.test/{SECRET}", f"http://shop:{SECRET}@node.test", *pasted:
            with self.subTest(url):
                self.assertNotIn(SECRET, self.error_of(url))
