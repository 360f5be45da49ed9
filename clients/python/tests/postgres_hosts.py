"""The stores on connections that an application also uses. `make postgres-quick` runs this beside its database."""

import contextlib
import os
import threading
import unittest
import uuid
from collections.abc import Iterator
from concurrent.futures import Future
from typing import Any
from unittest import mock

import paradox
import psycopg
import test_x402_upto
from forking import in_child
from lives.book import PLAYER, WALLET
from lives.life import living
from paradox import UncertainError
from paradox.postgres import PostgresOutbox, PostgresSellerStore, StoreError
from psycopg_pool import ConnectionPool

URL = os.environ["PARADOX_TEST_POSTGRES"]


def store_on(source: Any) -> PostgresSellerStore:
    return PostgresSellerStore(source, name=str(uuid.uuid4()))


class Hosts(unittest.TestCase):
    def setUp(self) -> None:
        self.connection = self.enterContext(psycopg.connect(URL, autocommit=True))
        self.store = store_on(self.connection)
        self.store.add("first", b"1")

    def test_a_worker_sends_nothing_while_another_uses_the_socket(self) -> None:
        execute, told = self.connection.execute, []

        def overlap(*args: Any, **options: Any) -> Any:
            self.connection.execute = execute
            told.append(in_child(lambda: self.store.add("second", b"2")))
            return execute(*args, **options)

        self.connection.execute = overlap
        self.assertIsNone(self.store.get("second"))
        self.assertRegex(told[0], "make the pool .* after the fork")

    def test_no_worker_takes_the_answer_of_a_killed_one(self) -> None:
        def send_only(statement: str, values: Any, **_: Any) -> None:
            self.connection.pgconn.send_query(psycopg.ClientCursor(self.connection).mogrify(statement, values).encode())

        with mock.patch.object(self.connection, "execute", send_only):
            in_child(lambda: self.store.get("first"))
        self.assertRaisesRegex(UncertainError, "after the fork", self.store.get, "second")
        self.assertTrue(self.connection.closed)

    def test_workers_can_use_an_inherited_connection_in_turn(self) -> None:
        self.assertEqual([in_child(lambda: self.store.get("first")) for _ in range(2)], [b"1", b"1"])

    def test_a_worker_can_open_the_pool_of_an_inherited_store(self) -> None:
        pool = ConnectionPool(URL, min_size=1, open=False)
        store = store_on(pool)
        self.assertIs(in_child(lambda: pool.open() or store.add("first", b"1")), True)

    def test_a_borrowed_connection_must_have_no_transaction(self) -> None:
        with ConnectionPool(URL, min_size=1, check=lambda connection: connection.execute("SELECT")) as pool:
            self.assertRaisesRegex(StoreError, "a pool of its own", store_on(pool).add, "first", b"1")

    def test_a_session_of_sqlalchemy_is_refused(self) -> None:
        class Session:
            connection = execute = get_bind = mock.Mock()

        self.assertRaisesRegex(StoreError, "SQLAlchemy.* a pool of its own", PostgresOutbox, Session())

    def test_a_cache_never_sees_the_same_read_twice(self) -> None:
        with mock.patch.object(self.connection, "execute", wraps=self.connection.execute) as execute:
            self.store.get("first")
            self.store.get("first")
        self.assertNotEqual(*execute.call_args_list)


class Reads(unittest.TestCase):
    def setUp(self) -> None:
        self.connection = self.enterContext(psycopg.connect(URL, autocommit=True))

    def settle_on(self, source: Any, patience: float = 60) -> None:
        """Pays through a store on a source, which has not seen the receipt yet."""
        self.enterContext(mock.patch("paradox.postgres._reads._PATIENCE", patience))
        self.life = self.enterContext(living(1, [paradox], source))
        self.client = self.life.clients["first"]
        self.id = self.client.send(WALLET, PLAYER.address, "USDC", "5", reference="prize").id
        self.life.world.sleep(60)
        self.threads = set(threading.enumerate())

    def has_receipt(self) -> bool:
        for thread in set(threading.enumerate()) - self.threads:
            thread.join(60)
        return self.client.outbox._kept_receipt(self.id) is not None

    def test_a_status_does_not_wait_for_a_busy_pool(self) -> None:
        pool = self.enterContext(ConnectionPool(URL, min_size=1, max_size=1))
        self.settle_on(pool, patience=0.01)
        with pool.connection():
            self.assertEqual([self.client.status(self.id).state, self.client.wait(self.id).state], ["settled"] * 2)
        self.assertTrue(self.has_receipt())

    def test_a_status_does_not_wait_for_a_busy_connection(self) -> None:
        self.settle_on(self.connection, patience=0.01)
        with self.connection.lock:  # Another thread runs a long statement.
            self.assertEqual(self.client.status(self.id).state, "settled")
        self.assertTrue(self.has_receipt())

    def test_a_status_leaves_the_programs_transaction_alone(self) -> None:
        self.settle_on(self.connection)
        self.connection.execute("CREATE TEMPORARY TABLE marks (prize text)")

        # The second one begins between the store's check and its statement.
        for race in contextlib.nullcontext(), mock.patch("paradox.postgres._database._check_alone"):
            with race, self.connection.transaction():
                self.connection.execute("INSERT INTO marks VALUES ('paid')")
                self.assertEqual([self.client.status(self.id).state, self.client.wait(self.id).state], ["settled"] * 2)
        self.assertEqual(self.connection.execute("SELECT count(*) FROM marks").fetchone(), (2,))

    def test_a_wrapper_that_lends_the_callers_connection_stores_the_receipt(self) -> None:
        own = threading.local()
        own.connection = self.connection

        class Wrapper:
            @contextlib.contextmanager
            def connection(self) -> Iterator[Any]:
                yield own.connection

        self.settle_on(Wrapper())
        self.client.status(self.id)
        self.assertTrue(self.has_receipt())

    def test_a_slow_status_leaves_no_lent_connection_in_autocommit(self) -> None:
        own = self.enterContext(psycopg.connect(URL))
        self.settle_on(mock.Mock(["connection"], connection=lambda: contextlib.nullcontext(own)))
        execute, has_begun, may_end = own.execute, threading.Event(), threading.Event()
        self.addCleanup(may_end.set)

        def slowly(*arguments: Any, **options: Any) -> Any:
            has_begun.set()
            may_end.wait(60)
            return execute(*arguments, **options)

        class Late(Future[Any]):
            def result(self, timeout: float | None = None) -> Any:
                if timeout is not None and has_begun.wait(60):
                    raise TimeoutError
                may_end.set()
                return super().result()

        with mock.patch.object(own, "execute", slowly), mock.patch("paradox.postgres._reads.Future", Late):
            self.assertEqual(self.client.status(self.id).state, "settled")
            self.assertFalse(own.autocommit, "the program's next statements could not be rolled back")

    def test_a_kept_receipt_answers_a_status_after_a_pruning(self) -> None:
        self.settle_on(self.connection)
        self.client.status(self.id)
        self.life.world.nodes["first"].prune()
        self.assertEqual(self.client.status(self.id).state, "settled")


class Bills(test_x402_upto.BadInput):
    """The seller's bills, in the database and on a real network."""

    async def asyncSetUp(self) -> None:
        self.store = store_on(self.enterContext(ConnectionPool(URL, open=False, min_size=2)))
        await super().asyncSetUp()

    def seller_store(self) -> PostgresSellerStore:
        return self.store


if __name__ == "__main__":
    unittest.main()
