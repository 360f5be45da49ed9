"""The marks of a new outbox as rows of PostgreSQL. `make sim-lives-py` runs these tests."""

from lives.book import FILE, WALLET
from paradox import EarlierPaymentsError
from paradox.postgres import PostgresSellerStore
from stores import WithAStore, connection

NEVER = 9223372036854775807


class Rows(WithAStore):
    def marks(self) -> list[tuple[str, bytes, int]]:
        query = "SELECT name, value, expires FROM paradox.sales WHERE seller = %s ORDER BY name"
        return connection().execute(query, [self.place]).fetchall()

    def test_they_are_those_of_javascript_and_outlast_a_sweep(self) -> None:
        self.send(self.start())
        PostgresSellerStore(connection(), name=self.place).sweep(2**40)
        key = f"key {FILE.hash} {WALLET.address} {WALLET.address}"
        self.assertEqual(self.marks(), [(key, b"", NEVER), (f"outbox {FILE.hash}", b"new", NEVER)])

    def test_a_running_worker_notices_that_its_database_is_emptied(self) -> None:
        client = self.start()
        client.wait(self.send(client))
        connection().execute("DELETE FROM paradox.wishes WHERE outbox = %s", [self.place])
        connection().execute("DELETE FROM paradox.sales WHERE seller = %s", [self.place])

        self.assertRaises(EarlierPaymentsError, self.send, client)
        self.assertEqual(self.marks(), [])

    def test_pruning_keeps_the_exemption_of_0_11_0(self) -> None:
        self.send(self.start(self.older))
        ageing = "UPDATE paradox.wishes SET expires = 1, written = '2020-01-01' WHERE outbox = %s"
        connection().execute(ageing, [self.place])
        self.assertEqual(self.start().outbox.prune(days=1), 1)

        self.assertEqual(self.marks(), [(f"outbox {FILE.hash}", b"old", NEVER)])
        self.send(self.start(), "second prize")
        self.want_paid(2)

    def test_pruning_spares_the_payments_of_subscriptions(self) -> None:
        client, kept = self.start(), f"subscription {WALLET.address} 1"
        for reference in kept, "subscription 7":
            self.send(client, reference)
        ageing = "UPDATE paradox.wishes SET expires = 1, written = '2020-01-01' WHERE outbox = %s"
        connection().execute(ageing, [self.place])
        self.assertEqual((client.outbox.prune(days=1), len(client.outbox.attempts(kept))), (1, 1))
