"""The books and the scheme `upto`, over HTTP on a real network."""

import asyncio
import os
import time
from typing import Any
from unittest import mock

import httpx
from fastapi import FastAPI
from paradox import Keypair, Slice, intent
from paradox.x402 import PaymentError, Sale, Seller
from paradox.x402._wire import Payment, decode_header, final_of
from x402 import x402ResourceServer
from x402.http.types import PaymentOption, RouteConfig, RouteConfigurationError
from x402.schemas.errors import FacilitatorCapabilityError
from x402_market import CEILING, PRICE, Killed, Market, Pass, is_bill, outcome_of, with_outcome


class Books(Market):
    async def test_a_sale_names_its_key_and_request_before_it_is_submitted(self) -> None:
        states = []

        async def book(sale: Sale) -> None:
            self.books.append(sale)
            states.append((await self.seller._link.status(sale.id)).state)

        self.open_shop(on_sale=book)
        id, mint = outcome_of(await self.buy(path="/exact"))["transaction"], self.client.network.mint("TUSD").mint
        want = Sale(id, self.key.address, self.key.address, mint, PRICE, "POST", "http://shop.test/exact")
        self.assertEqual((self.books, states), ([want], ["unknown"]))

    async def test_nothing_is_charged_if_the_books_fail(self) -> None:
        def book(sale: Sale) -> None:
            raise PaymentError("insufficient_funds", "the books are bought too")

        self.open_shop(on_sale=book)
        before = self.funds()
        for path in ("/exact", "/upto"):
            with self.assertLogs("paradox.x402", "ERROR"):
                got = await self.buy(path=path)
            self.assertEqual((got.status_code, outcome_of(got)["errorReason"]), (503, "unexpected_error"))
        self.check_charge(before)


class Prices(Market):
    async def test_the_named_price_is_charged_and_booked(self) -> None:
        prices = {"0": 0, "1": 1, "9999": 9999, "10000": CEILING, "100%": CEILING, "12.5%": 1250, "$0.002": 2000}
        for named, price in prices.items():
            with self.subTest(named):
                before, runs = self.funds(), self.runs
                self.books.clear()
                got = await self.buy(named)
                self.assertEqual((got.text, outcome_of(got)["amount"]), (f"goods {runs + 1}", str(price)))
                self.assertNotIn("settlement-overrides", got.headers)
                booked = [(outcome_of(got)["transaction"], price)] if price else []
                self.assertEqual([(sale.id, sale.amount) for sale in self.books], booked)
                self.check_charge(before, price)
        self.assertEqual(os.listdir(self.directory / "payments"), ["nonces"])

    async def test_a_bad_price_gets_no_answer_and_no_charge(self) -> None:
        self.open_shop(dollar=None)
        before = self.funds()
        for named in ("10001", "-5", "1e3", "101%", "", "$0.002"):
            with self.subTest(named), self.assertLogs("paradox.x402", "ERROR"):
                got = await self.buy(named)
                self.assertEqual((got.status_code, outcome_of(got)["errorReason"]), (503, "unexpected_error"))
                self.assertNotIn("goods", got.text)
        self.check_charge(before)

    async def test_an_answer_without_a_price_is_not_sold(self) -> None:
        before = self.funds()
        with self.assertLogs("paradox.x402", "ERROR") as logged:
            got = await self.buy(None)
        self.assertEqual((got.status_code, "goods" in got.text), (503, False))
        self.assertRegex(logged.output[0], "has named no price.*100%")
        self.check_charge(before)

    async def test_upto_needs_the_sellers_middleware_and_cannot_be_upfront(self) -> None:
        seller = Seller(self.client, self.network.pay_to, self.seller_store())
        server = x402ResourceServer(seller.facilitator).register(seller.network, seller.upto)
        with self.assertRaisesRegex(FacilitatorCapabilityError, r"seller\.protect.*seller\.tool"):
            server.initialize()

        app, extra = FastAPI(), {"paymentFlow": "upfront"}
        option = PaymentOption("upto", self.network.pay_to, "1 TUSD", seller.network, extra=extra)
        seller.protect(app, {"/upto": RouteConfig(accepts=option)}, server)
        with self.assertRaisesRegex(RouteConfigurationError, "upfront"):
            app.build_middleware_stack()


class BadInput(Market):
    """A relay changes or loses one message of a call that costs 1234."""

    async def check(self, *, charged: int, finals: int, path: str = "/upto") -> Any:
        before, runs = self.funds(), self.runs
        self.payments.clear()
        try:
            got = await self.buy(path=path)
        except Exception as error:
            got = httpx.Response(599, text=repr(error))
        seen = {"answered": "goods" in got.text, "runs": self.runs - runs, "finals": len(self.finals())}
        self.assertEqual(seen, {"answered": charged > 0, "runs": 1, "finals": finals})
        self.check_charge(before, charged)
        return got

    def bill_for(self, amount: object) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            response = await send()
            return with_outcome(response, amount=amount) if is_bill(response) else response

        self.relay = relay

    async def test_a_bill_that_is_not_below_the_ceiling_or_not_decimal_is_not_paid(self) -> None:
        for amount in ("10001", "10000", "0", "1e3", "01234", 1234, None):
            with self.subTest(amount):
                self.bill_for(amount)
                await self.check(charged=0, finals=0)

    async def test_a_bill_that_was_changed_on_its_way_comes_again_and_is_not_paid_twice(self) -> None:
        for amount in ("5000", "1000"):
            self.bill_for(amount)
            self.assertTrue(is_bill(await self.check(charged=0, finals=1)))

    async def test_a_bad_final_gets_the_same_bill(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            if final := payment["payload"].get("final"):
                for bad in (None, 7, "x" * 88, "\ud800", payment["payload"]["intent"]["sig"]):
                    payment["payload"]["final"] = bad
                    bills.append(outcome_of(await send()))
                payment["payload"]["final"] = final
            return await send()

        self.relay, bills = relay, []
        await self.check(charged=1234, finals=1)
        self.assertEqual([(bill["errorReason"], bill["amount"]) for bill in bills], [("payment_due", "1234")] * 5)

    async def test_a_final_buys_no_other_request(self) -> None:
        self.relay = lambda send, payment: send(b"other") if "final" in payment["payload"] else send()
        got = await self.check(charged=0, finals=1)
        self.assertEqual(decode_header(got.headers["payment-required"])["error"], "duplicate_payment")

    async def test_a_final_is_no_new_payment(self) -> None:
        await self.buy(PRICE)
        network, paid = self.client.network, self.payments[-1]
        ceiling = Payment(intent.intent_id(network, self.intent_of(paid)), self.intent_of(paid))
        final = final_of(network, ceiling, PRICE) | {"sig": paid["payload"]["final"]}

        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            signed = httpx.Response(200, text=intent.to_json(network, final)).json()
            payment["payload"] = {"intent": signed, "secret": paid["payload"]["secret"]}
            return await send()

        self.relay = relay
        got = await self.buy(path="/exact")
        self.assertEqual((got.status_code, got.json().get("error"), self.runs), (400, "wrong_memo", 1))

    async def test_a_ceiling_is_worthless_once_its_final_is_paid(self) -> None:
        await self.check(charged=1234, finals=1)
        self.assertIn(self.submit(self.intent_of(self.payments[0])).get("code"), ("nonce_used", "equivocation"))

    async def test_a_bill_is_not_stored_where_0_10_0_would_collect_the_ceiling(self) -> None:
        await self.check(charged=1234, finals=1)
        ceiling = Payment(intent.intent_id(self.client.network, i := self.intent_of(self.payments[0])), i)
        stored = [kind for kind in ("answer", "bill") if self.seller._store.get(ceiling.record(kind))]
        self.assertEqual(stored, ["bill"])

    async def test_a_lost_bill_costs_nothing_and_a_lost_answer_comes_again(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            response = await send()
            if len(self.payments) == lost:
                self.open_shop()
                raise httpx.ReadError("lost")
            return response

        self.relay, lost = relay, 1
        await self.check(charged=0, finals=0)
        lost = 2
        await self.check(charged=1234, finals=1)

    async def test_a_ceiling_that_is_taken_after_its_bill_is_charged_once_and_named(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            if "final" not in payment["payload"]:
                return await send()
            self.submit(self.intent_of(payment))
            return with_outcome(await send(), transaction="the final payment", amount="1234")

        self.relay = relay
        with self.assertLogs("paradox.x402", "WARNING"):
            told = outcome_of(await self.check(charged=CEILING, finals=1))
        id = intent.intent_id(self.client.network, self.intent_of(self.payments[0]))
        self.assertEqual((told["transaction"], told["amount"], self.books[-1].id), (id, str(CEILING), id))

    async def test_a_final_that_cannot_be_stored_is_cancelled(self) -> None:
        def add(name: str, value: bytes) -> bool:
            if name.endswith(".final"):
                raise OSError("the disk is full")
            return store(name, value)

        store, self.payer._calls._store.add = self.payer._calls._store.add, add
        self.assertIn("the disk is full", (await self.check(charged=0, finals=0)).text)

    async def test_a_bill_under_exact_is_not_paid(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            await self.goods()
            return with_outcome(httpx.Response(402), success=False, errorReason="payment_due", amount="5")

        self.relay = relay
        await self.check(charged=0, finals=0, path="/exact")


class Ends(Market):
    async def die(self, *, after_final: bool) -> None:
        """Kills the payer when its final payment leaves, and starts another."""

        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            if "final" not in payment["payload"]:
                return await send()
            if after_final:
                await send()
            raise Killed

        self.relay = relay
        with self.assertRaises(Killed):
            await self.buy()
        self.relay = lambda send, payment: send()
        self.payer, self.paying = self.open_payer()

    async def test_a_restart_finds_the_final_payment_and_gets_its_answer(self) -> None:
        before = self.funds()
        await self.die(after_final=True)
        final = [self.books[0].id]
        self.assertEqual((await self.payer.resume(), [call.id for call in self.payer.unanswered()]), (final, final))
        self.assertEqual(((await self.buy()).text, self.payer.unanswered()), ("goods 1", []))
        self.check_charge(before, 1234)

    async def test_a_restart_after_the_expiry_finds_the_final_payment_or_cancels(self) -> None:
        before, lifetime = self.funds(), 4  # The seller wants the window and two seconds.
        sign = self.payer._calls._sign_now
        for after_final in (False, True):
            self.payer._calls._sign_now = lambda terms, _: sign(terms, lifetime + 1)
            await self.die(after_final=after_final)
        await asyncio.sleep(self.intent_of(self.payments[-1])["expires"] + 1 - time.time())

        self.assertEqual(await self.payer.resume(), [self.books[0].id])
        self.check_charge(before, 1234)

    async def test_a_final_payment_is_known_by_its_memo_without_its_record(self) -> None:
        await self.die(after_final=True)
        (record,) = (self.directory / "payments").glob("*.final")
        record.unlink()
        self.assertEqual(await self.payer.resume(), [self.books[0].id])

    async def test_a_restart_does_not_cancel_the_intent_that_has_taken_its_nonce(self) -> None:
        await self.die(after_final=False)
        terms = {name: value for name, value in self.intent_of(self.payments[0]).items() if name != "memo"}
        other = intent.sign(self.client.network, self.key, terms)
        self.submit(other)

        submit = self.enterContext(mock.patch.object(self.payer._link, "submit"))
        self.assertEqual((await self.payer.resume(), os.listdir(self.directory / "payments")), ([], ["nonces"]))
        submit.assert_not_called()

    async def test_a_key_that_is_revoked_in_a_call_does_not_hang(self) -> None:
        live, path = self.network.live, self.directory / "agent.json"
        live.paradox("wallet", "new", "--key", path)
        agent, owner = Keypair.read(path), ("--key", live.home / "payer.json", "--yes", "--wait=settled")
        live.paradox("session", "open", agent.address, "1", "TUSD", "--action=pay,cancel", *owner)
        self.payer, self.paying = self.open_payer(agent)
        await self.buy()
        self.assertEqual((self.books[0].payer, self.books[0].signer), (self.key.address, agent.address))

        self.work = lambda: asyncio.to_thread(live.paradox, "session", "revoke", agent.address, *owner)
        self.enterContext(mock.patch("paradox.x402._link.lag_pauses", return_value=()))
        got = await asyncio.wait_for(self.buy(), 60)
        self.assertEqual((got.code, got.__cause__.code), ("settlement_pending", "unknown_session"))

    async def test_a_void_names_the_final_payment(self) -> None:
        """The node of this test only claims the void. clients/js/test/x402.test.js causes a real one."""
        voids, link = [], self.seller._link
        self.seller._start = lambda: None
        self.seller._watch._report = voids.append
        id = outcome_of(await self.buy())["transaction"]

        view = await link.ask("/api/status")
        again = mock.Mock(header=None, confirmed=Slice(1 << 40, 1, 0, 0, 0, b""))
        self.enterContext(mock.patch.object(link, "ask", return_value=view | {"window": {"generation": 1 << 20}}))
        self.enterContext(mock.patch.object(link, "status", return_value=again))
        await self.seller._watch.check()
        self.assertEqual([(void.id, void.amount) for void in voids], [(id, 1234)])
