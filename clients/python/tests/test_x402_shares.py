"""The shares of offers and of final payments. The table in clients/js/test/x402 sells and buys with them."""

import os
import random
import unittest
from typing import Any
from unittest import mock

import httpx
from paradox import Keypair, intent
from paradox.errors import IntentError
from paradox.network import NetworkFile
from paradox.splitting import Share, shares_of, split_price
from paradox.x402 import PaymentError
from paradox.x402._splits import extra_of, split_of
from paradox.x402._wire import Payment, decode_header, encode_header, final_of, read_final
from x402 import x402Client
from x402.http.clients.httpx import PaymentError as UpstreamError
from x402.http.clients.httpx import x402AsyncTransport
from x402_market import Market

SEED = int(os.environ.get("SEED", "1"))
SHOP, PLATFORM, REFERRER = (Keypair(bytes([k]) * 32).address for k in (71, 72, 73))


class Splits(unittest.TestCase):
    def test_any_splits_are_refused_or_add_up_to_the_amount(self) -> None:
        drawn, accepted = random.Random(SEED), 0
        wallets = [PLATFORM, REFERRER, SHOP, PLATFORM, "nobody", None]
        amounts = ["0", "1", "400", "600", "999", "1000", "01", "5%", 5, "9" * 20]
        for _ in range(500):
            count = drawn.randrange(5)
            splits = [{"payTo": drawn.choice(wallets), "amount": drawn.choice(amounts)} for _ in range(count)]
            try:
                amount, shares = split_of({"payTo": SHOP, "amount": "1000", "extra": {"splits": splits}})
            except PaymentError as error:
                self.assertEqual(error.code, "invalid_offer")
                continue
            accepted += len(shares)
            self.assertEqual((amount > 0, amount + sum(share.amount for share in shares)), (True, 1000), splits)
        self.assertGreater(accepted, 0)


class Shares(Market):
    async def test_the_shares_or_splits_of_a_route_take_the_place_of_the_sellers(self) -> None:
        def extra(own: dict[str, Any]) -> dict[str, Any]:
            offer = {"payTo": SHOP, "asset": "TUSD", "amount": "1000", "extra": own}
            return extra_of(self.client.network, offer, [Share(REFERRER, 7)])

        shares, splits = {"shares": {PLATFORM: "10%"}}, {"splits": [{"payTo": PLATFORM, "amount": "100"}]}
        want = [{"splits": [{"payTo": REFERRER, "amount": "7"}]}, splits, splits, {}]
        self.assertEqual([extra({}), extra(shares), extra(splits), extra({"shares": {}})], want)
        self.assertRaisesRegex(ValueError, "both shares and splits", extra, shares | splits)

    async def test_a_final_payment_has_the_bill_as_its_total_and_the_proportions_of_the_ceiling(self) -> None:
        drawn, network = random.Random(SEED), self.client.network
        for k in range(20):
            most = drawn.randrange(100, 100_000)
            due = drawn.randrange(1, 40 if k % 2 else most)
            split = split_price(most, SHOP, {PLATFORM: "10%", REFERRER: "2.5%"}, 0)
            terms = {"kind": "pay", "from": self.key.address, "to": SHOP, "mint": network.mint("TUSD").mint}
            draft = self.client._draft(self.key, terms | split.fields() | {"fee": network.fee(most) or None}, 60)
            signed = intent.sign(network, self.key, draft | {"nonce": 1})
            ceiling = Payment(intent.intent_id(network, signed), signed)

            signature = intent.sign(network, self.key, final_of(network, ceiling, due) or {})["sig"]
            final = read_final(network, ceiling, due, signature)
            want = tuple((to, n * due // most) for to, n in split.shares if n * due >= most)
            self.assertEqual(final and (final.price, shares_of(final.intent)), (due, want))

    def paying_only(self, pay_to: str, spelling: str = "payTo") -> httpx.AsyncClient:
        """Returns a client whose policy checks only `payTo`, and to which the seller spells that field in some way."""
        async def respelt(request: httpx.Request) -> httpx.Response:
            response = await self._pass(request)
            if required := decode_header(response.headers.get("payment-required")):
                for offer in required["accepts"]:
                    offer[spelling] = offer.pop("payTo")
                response.headers["payment-required"] = encode_header(required)
            return response

        schemes = x402Client().register(self.payer.network, self.payer.scheme)
        schemes.register_policy(lambda _, offers: [offer for offer in offers if offer.pay_to == pay_to])
        transport = x402AsyncTransport(schemes, self.payer.transport(httpx.MockTransport(respelt)))
        return httpx.AsyncClient(transport=transport, base_url="http://shop.test")

    async def test_a_policy_that_checks_only_pay_to_lets_no_share_through(self) -> None:
        shop, other = self.network.pay_to, self.client.file.fields["fee_owner"]
        self.open_shop(shares={other: "99%"})

        for spelling, reason in ("payTo", "filtered out by policies"), ("pay_to", "have not seen in payTo"):
            with self.assertRaisesRegex(UpstreamError, reason):
                await self.paying_only(shop, spelling).post("/exact")
        self.assertEqual(self.payments, [])

        for paying in self.paying_only(f"{shop}+{other}"), self.paying:
            self.assertEqual((await paying.post("/exact")).status_code, 200)
        self.assertEqual([payment["accepted"]["payTo"] for payment in self.payments], [shop, shop])

    async def test_a_seller_does_not_start_with_shares_that_cannot_be_paid(self) -> None:
        self.assertRaisesRegex(ValueError, f"{PLATFORM} has no entry", self.open_shop, shares={PLATFORM: "10%"})
        self.assertRaisesRegex(IntentError, "too little", self.open_shop, shares={self.key.address: "100%"})

    async def test_a_network_without_shares_gets_no_offer_and_no_signature_for_them(self) -> None:
        shares = {self.client.file.fields["fee_owner"]: "10%"}
        self.open_shop(shares=shares)

        with mock.patch.object(NetworkFile, "has_splits", False):
            self.assertRaisesRegex(IntentError, "network amend", self.open_shop, shares=shares)
            self.assertRaisesRegex(IntentError, "network amend", self.seller.tool, "0.001 TUSD")
            with mock.patch("paradox.x402._offers.require_splits"):
                refusal = await self.buy(path="/exact")
        self.assertEqual((refusal.code, self.payments), ("invalid_offer", []))
