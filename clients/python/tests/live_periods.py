"""Real periods of a minute and a real amendment, which `make python-periods` waits for."""

import collections
import contextlib
import itertools
import json
import secrets
import subprocess
import sys
import time

import test_live
from paradox import Client, Keypair, Outbox, Plan, Subscriptions, parse_network, read_network
from paradox._charges import term_of
from paradox.errors import IntentError, ParadoxError, ReferenceConflictError
from test_subscriptions import key_of

PLAN = Plan("TUSD", "1", "minute", id="news")


def work(node: str, file: str, outbox: str, secret: str, shop: str) -> None:
    subscriptions = Subscriptions(Client(node, read_network(file), outbox=Outbox(outbox)), secret=secret, to=shop)
    while True:
        subscriptions.charge("customer 7", PLAN)
        time.sleep(0.2)


class Minutes(test_live.OnANetwork):
    flags = ("--members", "1", "--observers", "0", "--window", "1s")

    def start_worker(self, *arguments: str) -> subprocess.Popen[bytes]:
        places = self.client.node, str(self.home / "network.json"), str(self.home / "outbox.db")
        worker = self.enterContext(subprocess.Popen([sys.executable, "-B", __file__, *places, *arguments]))
        self.addCleanup(worker.kill)
        return worker

    def await_payments(self, shop: str, count: int) -> None:
        end = time.monotonic() + test_live.DEADLINE
        while (got := len(list(self.client.payments(shop)))) < count:
            self.assertLess(time.monotonic(), end, f"got {got} payments, want {count}")
            time.sleep(0.5)

    def test_two_workers_pay_each_minute_once_through_a_kill_until_the_revoke(self) -> None:
        client, secret = self.client, secrets.token_urlsafe(32)
        customer, shop = self.wallet("customer", 10), self.wallet("shop", 1).address
        key = key_of(Subscriptions(client, secret=secret, to=shop).create("customer 7", PLAN))
        first, second = (self.start_worker(secret, shop) for _ in range(2))

        client.set_budget(customer, key, "TUSD", "5", period="minute", payees=[shop])  # It would allow four a minute.
        self.await_payments(shop, 1)
        first.kill()
        third = self.start_worker(secret, shop)
        self.await_payments(shop, 3)
        client.wait(client.submit(client.sign(customer, {"kind": "revoke", "from": customer.address, "to": key})))

        payments = list(client.payments(shop))[::-1]
        terms = [term_of(payment.intent) for payment in payments]
        for earlier, later in itertools.pairwise(terms):
            self.assertLessEqual(earlier.until, later.start, "a time is paid twice")
        for payment, term in zip(payments, terms, strict=True):
            self.assertIn(payment.header.time, range(term.start - 30, term.until), "paid outside its period")

        time.sleep(max(0, terms[-1].until - time.time()))
        outbox = Outbox(self.home / "outbox.db")
        subscriptions = Subscriptions(Client(client.node, client.file, outbox=outbox), secret=secret, to=shop)
        self.assertEqual(subscriptions.charge("customer 7", PLAN).state, "ended")
        self.assertEqual([second.poll(), third.poll()], [None, None], "a worker has failed")

    def test_a_reference_over_the_budget_settles_once_after_the_renewal(self) -> None:
        client, owner, shop = self.client, self.wallet("owner", 20), self.wallet("shop", 1).address
        agent, other = (Keypair(secrets.token_bytes(32)) for _ in range(2))
        for key in agent, other:
            client.wait(client.set_budget(owner, key.address, "TUSD", "1.5", period="minute", payees=[shop]))

        def send(key: Keypair, job: int) -> None:
            client.wait(client.send(key, shop, "TUSD", "1", wallet=owner.address, memo=f"job {job}", reference=job))

        for job in itertools.count():
            try:
                send(agent, job)
            except IntentError as error:
                self.assertEqual(error.code, "over_budget")
                break
        self.assertRaises(ReferenceConflictError, send, other, job)

        time.sleep(61)
        for _ in range(2):
            send(agent, job)
        paid = collections.Counter(payment.intent["memo"] for payment in client.payments(shop))
        self.assertEqual(paid, {f"job {k}": 1 for k in range(job + 1)})

    def test_a_reference_a_shop_and_a_subscription_outlast_a_real_raise_of_the_fee(self) -> None:
        old, payer, shop = self.client, self.wallet("payer", 20), self.wallet("shop", 1).address
        secret, plan = secrets.token_urlsafe(32), Plan("TUSD", "3", "day", id="news")
        key = key_of(Subscriptions(old, secret=secret, to=shop).create(7, plan))
        old.wait(old.set_budget(payer, key, "TUSD", "3.03", period="day", payees=[shop]))
        paid = old.wait(old.send(payer, shop, "TUSD", "1", reference="before"))

        self.paradox("testnet", "amend", "--home", self.home, "--fee-bps", "100", "--notice", "168h")
        end, file = time.monotonic() + test_live.DEADLINE, old.file
        while file.network.fee_bps != 100:
            self.assertLess(time.monotonic(), end, "the node serves no new file")
            time.sleep(0.2)
            with contextlib.suppress(OSError, ParadoxError):  # It starts again.
                file = parse_network(json.dumps(old._ask("/network.json")))

        new = Client(old.node, file, outbox=old.outbox)
        self.assertEqual(new.send(payer, shop, "TUSD", "1", reference="before").id, paid.id)
        new.wait(new.send(payer, shop, "TUSD", "2", reference="after"))
        new.wait(Subscriptions(new, secret=secret, to=shop).charge(7, plan).id)
        self.await_payments(shop, 3)
        fees = [payment.intent["fee"] for payment in old.payments(shop)]
        self.assertEqual(fees, [30_000, 20_000, old.network.fee(10**6)])


if __name__ == "__main__":
    work(*sys.argv[1:])
