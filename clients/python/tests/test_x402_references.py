"""Paid calls with a reference, on a real network."""

import asyncio
import json
import time
from pathlib import Path
from typing import Any
from unittest import mock

import httpx
from paradox import Keypair, intent
from paradox.x402._endings import Ending
from paradox.x402._wire import Payment, PaymentError, decode_header, encode_header
from x402_market import CEILING, PRICE, Killed, Market, Pass, outcome_of


class References(Market):
    def record(self, kind: str) -> Path:
        (path,) = (self.directory / "payments").glob(f"purchase.*.1.{kind}")
        return path

    async def die(self, sendings: int, *, arrives: bool) -> None:
        """Kills the payer at its first or second paid request, and starts another."""

        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            if len(self.payments) < sendings:
                return await send()
            if arrives:
                await send()
            raise Killed

        self.payments.clear()
        self.relay = relay
        with self.assertRaises(Killed):
            await self.buy(reference="job")
        self.relay = lambda send, payment: send()
        self.payer, self.paying = self.open_payer()

    async def test_a_repeat_gets_the_answer_until_the_reference_is_forgotten(self) -> None:
        before = self.funds()
        first = await self.buy(reference="job")
        self.payer, self.paying = self.open_payer()
        self.assertEqual(await self.payer.resume(), [])
        again = await self.buy(reference="job")
        self.assertEqual((again.text, outcome_of(again)), ("goods 1", outcome_of(first)))

        (got,) = await self.payer.purchases()
        want = ("job", "paid", outcome_of(first)["transaction"], 1234, self.client.network.fee(1234))
        self.assertEqual((got.reference, got.state, got.id, got.amount, got.fee), want)
        self.check_charge(before, 1234)

        await self.payer.forget("job")
        self.assertIsNone(await self.payer.purchase("job"))
        self.assertEqual((await self.buy(reference="job")).text, "goods 2")

    async def test_a_paid_reference_is_not_paid_again_when_its_answer_is_gone(self) -> None:
        before = self.funds()
        id = outcome_of(await self.buy(reference="job"))["transaction"]
        next(self.seller_store().glob("*.bill")).unlink()
        got = await self.buy(reference="job")
        self.assertEqual((got.code, got.id, self.runs), ("paid_without_answer", id, 1))
        self.check_charge(before, 1234)

    async def test_another_request_and_a_bad_reference_are_refused(self) -> None:
        id = outcome_of(await self.buy(reference="job"))["transaction"]
        got = await self.buy(1235, reference="job")
        self.assertEqual((got.code, got.id), ("reference_conflict", id))
        for reference in ("x" * 257, " ", "a\tb"):
            self.assertEqual((await self.buy(reference=reference)).code, "invalid_reference")

        self.record("end").write_text("{")
        self.assertEqual(((await self.buy(reference="job")).code, self.runs), ("invalid_reference", 1))

    async def test_a_cancelled_attempt_is_bought_anew(self) -> None:
        before = self.funds()
        self.work = mock.AsyncMock(side_effect=[httpx.ReadError("lost"), None])
        with self.assertRaisesRegex(Exception, "lost"):
            await self.buy(reference="job")
        self.assertEqual((await self.payer.purchase("job")).state, "unpaid")
        self.assertEqual((await self.buy(reference="job")).text, "goods 2")
        self.check_charge(before, 1234)

    async def test_a_repeat_follows_a_free_redirect_to_its_answer(self) -> None:
        before = self.funds()
        self.assertEqual([(await self.buy(path="/moved", reference="job")).text for _ in range(2)], ["goods 1"] * 2)
        self.check_charge(before, PRICE)

    async def test_workers_with_one_reference_pay_once(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            if (response := await send()).status_code == 402 and "payment-response" not in response.headers:
                overtaken.set()
            return response

        before, overtaken = self.funds(), asyncio.Event()
        self.relay, self.work = relay, overtaken.wait
        workers = [self.paying, self.paying, self.open_payer()[1], self.open_payer()[1]]
        got = await asyncio.gather(*(self.buy(reference="job", paying=worker) for worker in workers))
        self.assertEqual(([response.text for response in got], len(self.finals())), (["goods 1"] * 4, 1))
        self.check_charge(before, 1234)

    async def test_a_worker_that_has_joined_cancels_nothing_when_it_gives_up(self) -> None:
        async def work() -> None:
            joined = asyncio.create_task(self.buy(reference="job", paying=self.open_payer()[1]))
            self.relay = mock.AsyncMock(side_effect=asyncio.CancelledError)
            await asyncio.wait([joined])
            self.relay = lambda send, payment: send()

        self.work = work
        self.assertEqual((await self.buy(reference="job")).text, "goods 1")

    async def test_a_worker_that_outlasts_forget_leaves_nothing_for_the_next_purchase(self) -> None:
        async def relay(send: Pass, payment: dict[str, Any]) -> httpx.Response:
            self.relay = lambda send, payment: send()
            response = await send()
            await self.buy(price, reference=price, paying=self.open_payer()[1])
            await self.payer.forget(price)
            if price == str(CEILING):  # This time, the next purchase comes first.
                await self.buy(price, reference=price, paying=self.open_payer()[1])
            return response

        for price in ("1234", str(CEILING)):
            self.relay = relay
            late, got = [await self.buy(price, reference=price) for _ in range(2)]
            self.assertNotEqual(outcome_of(late)["transaction"], outcome_of(got)["transaction"])
            self.assertEqual((got.text, outcome_of(got)["transaction"]), (f"goods {self.runs}", self.books[-1].id))
        self.assertEqual(self.runs, 4)

    async def test_an_open_purchase_is_not_forgotten_while_its_payment_can_settle(self) -> None:
        await self.die(1, arrives=False)
        with self.assertRaisesRegex(PaymentError, "settlement_pending.*repeat its call") as refusal:
            await self.payer.forget("job")
        self.assertEqual(refusal.exception.id, (await self.payer.purchase("job")).id)

        signed = self.intent_of(self.payments[0])
        self.addCleanup(self.submit, signed)  # The next test needs the nonce used.
        clock = self.enterContext(mock.patch("paradox.x402._references.time")).time
        clock.return_value = signed["expires"] + 60
        with self.assertRaisesRegex(PaymentError, "settlement_pending"):
            await self.payer.forget("job")
        clock.return_value += 1
        await self.payer.forget("job")
        self.assertIsNone(await self.payer.purchase("job"))

    async def test_a_signer_that_outlasts_forget_does_not_leave_its_payment_in_the_store(self) -> None:
        async def slowly(*arguments: Any) -> str:
            self.payer._calls.sign = sign
            with self.assertRaisesRegex(PaymentError, "settlement_pending"):
                await self.payer.forget("job")
            with mock.patch("paradox.x402._references.MARGIN", -3600):
                await self.payer.forget("job")
            return await sign(*arguments)

        sign, self.payer._calls.sign = self.payer._calls.sign, slowly
        id = outcome_of(await self.buy(reference="job"))["transaction"]
        self.assertEqual([purchase.id for purchase in await self.payer.purchases()], [id])

        self.record("end").write_text("{")  # Forgetting is the remedy for a damaged record.
        await self.payer.forget("job")
        self.assertEqual(await self.payer.purchases(), [])

    async def test_workers_with_one_key_choose_different_nonces(self) -> None:
        before, workers = self.funds(), [self.paying, self.open_payer()[1]]
        got = await asyncio.gather(*(self.buy(reference=f"job {k}", paying=workers[k % 2]) for k in range(8)))
        self.assertEqual([response.status_code for response in got], [200] * 8)
        self.check_charge(before, *[1234] * 8)

    async def test_a_worker_that_dies_at_any_sending_is_continued(self) -> None:
        for sendings, arrives in ((1, False), (1, True), (2, False), (2, True)):
            with self.subTest(sendings=sendings, arrives=arrives):
                before, runs = self.funds(), self.runs
                await self.die(sendings, arrives=arrives)
                self.assertEqual(await self.payer.resume(), [])
                got = await self.payer.purchase("job")
                self.assertEqual((got.state, got.amount), ("open", CEILING))

                self.assertEqual((await self.buy(reference="job")).text, f"goods {runs + 1}")
                self.check_charge(before, 1234)
                await self.payer.forget("job")

    async def test_a_worker_cancels_the_payment_whose_nonce_it_has_passed_over(self) -> None:
        before = self.funds()
        await self.die(1, arrives=False)
        await self.buy(reference="other")
        with mock.patch("paradox.x402._references.MARGIN", -3600):
            self.assertEqual(await self.payer.resume(), [])
        self.assertEqual((await self.payer.purchase("job")).state, "unpaid")
        self.check_charge(before, 1234)

    async def test_resume_ends_an_attempt_after_its_expiry(self) -> None:
        await self.die(2, arrives=True)
        with mock.patch("paradox.x402._references.MARGIN", -3600):
            self.assertEqual(await self.payer.resume(), [self.books[0].id])
        self.assertEqual((await self.payer.purchase("job")).state, "paid")

    async def test_a_signature_does_not_leave_once_its_claim_is_abandoned(self) -> None:
        async def slowly(*arguments: Any) -> str:
            with mock.patch("paradox.x402._references._SIGNING_TIME", 0):
                other.append(await self.buy(reference="job", paying=self.open_payer()[1]))
            return await sign(*arguments)

        before, sign, other = self.funds(), self.payer._calls.sign, []
        self.payer._calls.sign = slowly
        self.assertEqual([(await self.buy(reference="job")).text, other[0].text], ["goods 1"] * 2)
        self.assertEqual(len({payment["payload"]["secret"] for payment in self.payments}), 1)
        self.check_charge(before, 1234)

    async def test_without_a_proof_a_reference_stays_open(self) -> None:
        await self.die(1, arrives=False)
        self.relay = mock.AsyncMock(side_effect=httpx.ConnectError("down"))
        got = await self.buy(reference="job", paying=self.open_payer(Keypair(bytes([7] * 32)))[1])
        self.assertEqual((got.code, (await self.payer.purchase("job")).state), ("settlement_pending", "open"))

        self.relay = lambda send, payment: send()
        self.assertEqual((await self.buy(reference="job")).text, "goods 1")

    async def test_an_edited_payment_gets_no_signature(self) -> None:
        await self.die(1, arrives=False)
        whole = self.record("sent").read_text()
        payment = decode_header(json.loads(whole)["header"])
        payment["payload"]["intent"]["to"] = Keypair(bytes([7] * 32)).address
        self.record("sent").write_text(json.dumps({"header": encode_header(payment)}))

        bill = {"payment-response": encode_header({"errorReason": "payment_due", "amount": "5"})}
        self.relay = mock.AsyncMock(return_value=httpx.Response(402, headers=bill))
        self.assertEqual(((await self.buy(reference="job")).code, self.finals()), ("settlement_pending", set()))

        self.record("sent").write_text(whole)
        self.relay = lambda send, payment: send()
        self.assertEqual((await self.buy(reference="job")).text, "goods 1")

    async def test_no_cancel_is_signed_once_the_nonce_may_be_forgotten(self) -> None:
        network, agent = self.client.network, Keypair(bytes([7] * 32))
        created = int(time.time()) - max(network.max_age.values())
        terms = self.client._payment(self.key.address, self.network.pay_to, "TUSD", "1", None)
        frame = {"network": network.hash, "signer": agent.address, "nonce": 1, "created": created}
        signed = intent.sign(network, agent, {k: v for k, v in terms.items() if v} | frame | {"expires": created + 60})

        submit = self.enterContext(mock.patch.object(self.payer._link, "submit"))
        payment = Payment(intent.intent_id(network, signed), signed)
        ending = Ending(self.payer._link, agent, payment, mock.AsyncMock(return_value=None), is_inherited=True)
        with self.assertRaisesRegex(PaymentError, "settlement_pending"):
            await ending.wait(60, expected=False)
        submit.assert_not_called()
