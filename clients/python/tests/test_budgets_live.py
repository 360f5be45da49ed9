"""Budgets, subscriptions and files with different fees, on the real network of the x402 tests."""

import asyncio
import contextlib
import io
import json
import re
import secrets
import time
from pathlib import Path
from typing import Any
from unittest import mock

from paradox import Client, IntentError, Keypair, Outbox, parse_network
from paradox.x402 import PaymentError
from paradox.x402._wire import decode_header
from test_live import DEADLINE
from test_subscriptions import key_of
from x402_market import CEILING, PRICE, Market, outcome_of

README = Path(__file__).parents[1] / "README.md"


def examples(heading: str) -> list[str]:
    section = README.read_text().partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    return re.findall(r"```python\n(.*?)```", section.replace("USDC", "TUSD"), re.DOTALL)


class Readme(Market):
    def execute(self, code: str, names: dict[str, Any]) -> str:
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            exec(code, names)
        return printed.getvalue()

    def test_its_budget_and_its_subscription_work(self) -> None:
        client, shop, agent = self.client, self.network.pay_to, Keypair(secrets.token_bytes(32))
        owner = self.network.live.wallet("reader", 10)
        names = {"client": client, "owner": owner, "agent": agent, "shop": shop, "secret": secrets.token_urlsafe(32)}

        (budget,) = examples("Budgets")
        self.assertRegex(self.execute(budget, names), f"^{10**6 - client.network.fee(2 * 10**6)} base units are left")
        for code, to, amount in ("over_budget", shop, "1"), ("action_not_allowed", self.key.address, "0.1"):
            with self.assertRaisesRegex(IntentError, code):
                client.send(agent, to, "TUSD", amount, wallet=owner.address, reference=code)

        create, charge = examples("Subscriptions")
        self.assertEqual(self.execute(create + charge, names), "")
        key = key_of(names["link"])
        client.wait(client.set_budget(owner, key, "TUSD", "2.02", period="month", payees=[shop]))
        end = time.monotonic() + DEADLINE
        while not (printed := self.execute(charge, names)) and time.monotonic() < end:
            time.sleep(0.1)  # A history can follow a status by a moment.
        self.assertIn(f"{owner.address} has paid, and is served until", printed)

        client.wait(client.submit(client.sign(owner, {"kind": "revoke", "from": owner.address, "to": key})))
        self.assertEqual(self.execute(charge, names), printed)


class Calls(Market):
    async def set_budget(self, limit: str, payees: list[str] | None = None) -> None:
        terms = {"period": "day", "payees": payees or [self.network.pay_to]}
        signed = await asyncio.to_thread(self.client.set_budget, self.key, self.agent.address, "TUSD", limit, **terms)
        await asyncio.to_thread(self.client.wait_for_session, signed, DEADLINE)

    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        self.agent = Keypair(secrets.token_bytes(32))
        self.payer, self.paying = self.open_payer(self.agent)

    async def test_no_call_fails_through_a_raise_and_a_lowering(self) -> None:
        async def change() -> None:
            await self.set_budget("5")
            await self.set_budget("2")

        await self.set_budget("3")
        changing, answers = asyncio.create_task(change()), []
        while not changing.done():
            answers += await asyncio.gather(self.buy(), self.buy(path="/exact"))
        await changing
        self.assertEqual({getattr(answer, "status_code", answer) for answer in answers}, {200})

    async def test_both_sides_check_the_payee_and_what_is_left(self) -> None:
        await self.set_budget("0.01")
        unlisted = "action_not_allowed", "/exact", [self.agent.address]
        for code, path, payees in ("over_budget", "/upto", None), unlisted:
            if payees:
                await self.set_budget("0.01", payees)
            self.payments.clear()
            refusal = await self.buy(path=path)
            self.assertEqual((type(refusal), refusal.code, self.payments), (PaymentError, code, []))
            self.assertEqual("UTC" in refusal.detail, code == "over_budget", refusal.detail)

            self.payer._calls._funds._shortage = lambda *_: None  # a payer that does not look
            self.assertEqual(((await self.buy(path=path)).status_code, self.runs), (402, 0))
            del self.payer._calls._funds._shortage


class Fees(Market):
    """The network's rate stays the founders', and one side's file claims another."""

    def amended(self) -> Client:
        """Returns a client whose file has a higher fee, with a notice that still runs."""
        fields = self.client.file.fields
        raised = {"height": 1, "time": fields["time"], "fee_bps": 100, "notice": 30 * 86_400}
        file = parse_network(json.dumps(fields | {"amendments": [raised]}))
        return Client(self.client.node, file, outbox=Outbox(":memory:"))

    async def test_a_seller_with_a_newer_file_sells_at_the_old_rate(self) -> None:
        usual, self.client = self.client, self.amended()
        self.open_shop()
        self.client = usual

        before = self.funds()
        for path in "/upto", "/exact":
            self.assertEqual(outcome_of(await self.buy(CEILING - 1, path))["success"], True)
        self.check_charge(before, CEILING - 1, PRICE)

    async def test_a_false_rate_of_the_sellers_node_releases_no_answer(self) -> None:
        amended, ask = self.amended(), self.seller._link.ask

        async def report(path: str, body: bytes | None = None) -> dict[str, Any]:
            return amended.file.fields if path == "/api/network" else await ask(path, body)

        usual, self.client = self.client, amended
        self.payer, self.paying = self.open_payer()
        self.client = usual

        before = self.funds()
        with mock.patch.object(self.seller._link, "ask", report):
            for path in "/upto", "/exact":
                self.assertNotIn("goods", (await self.buy(path=path)).text)  # The network refuses the false rate.
        self.assertEqual(self.runs, 2)
        self.check_charge(before)

    async def test_a_seller_that_knows_no_fitting_rate_refuses_before_the_work(self) -> None:
        usual, self.client = self.client, self.amended()
        self.payer, self.paying = self.open_payer()
        self.client = usual

        before = self.funds()
        for path in "/upto", "/exact":
            refusal = decode_header((await self.buy(path=path)).headers["payment-required"])
            self.assertRegex(refusal["error"], "^bad_fee: .*paradox network update")
        self.assertEqual(self.runs, 0)
        self.check_charge(before)
