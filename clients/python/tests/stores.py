"""The base of the tests that hold for an outbox in a file, and under .ci/postgres for one in the database."""

import functools
import importlib
import os
import tempfile
import unittest
import uuid
from types import ModuleType
from typing import Any

import paradox
from lives.book import FILE, FILE_TEXT, PLAYER, WALLET
from lives.releases import BEFORE_MARKS, LAST_RELEASE, load_release
from lives.world import World

POOLER = os.environ.get("PARADOX_TEST_POOLER")
HOUR = 3600


@functools.cache
def connection() -> Any:
    return importlib.import_module("psycopg").connect(POOLER, autocommit=True)


class WithAStore(unittest.TestCase):
    """`old` is the last release, and `older` is 0.11.0. A test's outboxes have one place, until it calls `lose`."""

    old: ModuleType
    older: ModuleType

    @classmethod
    def setUpClass(cls) -> None:
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.old = load_release(LAST_RELEASE, directory)
        cls.older = load_release(BEFORE_MARKS, directory)

    def setUp(self) -> None:
        self.directory = self.enterContext(tempfile.TemporaryDirectory())
        self.world = self.enterContext(World().running())
        self.node = self.world.nodes["first"]
        self.lose()

    def lose(self) -> None:
        self.place = f"{self.directory}/{uuid.uuid4()}"

    def start(self, release: ModuleType = paradox, network: str = FILE_TEXT, **options: Any) -> Any:
        """Returns the client of a program that has just started."""
        if POOLER:
            postgres = importlib.import_module(f"{release.__name__}.postgres")
            outbox = postgres.PostgresOutbox(connection(), name=self.place, **options)
        else:
            outbox = release.Outbox(self.place, **options)
        self.addCleanup(outbox.close)
        return release.Client("http://first.test", release.parse_network(network), outbox=outbox)

    def elsewhere(self) -> paradox.Client:
        """Returns a client with another outbox."""
        client = paradox.Client("http://archive.test", FILE, outbox=paradox.Outbox(":memory:"))
        self.addCleanup(client.outbox.close)
        return client

    def send(self, client: Any, reference: object = "prize", key: paradox.Keypair = WALLET) -> Any:
        return client.send(key, PLAYER.address, "USDC", "5", wallet=WALLET.address, reference=reference)

    def want_paid(self, count: int) -> None:
        self.world.sleep(HOUR)
        self.assertEqual(self.world.paid(5), count)
