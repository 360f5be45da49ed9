"""A revoke during a paid call. With prompt sessions, a node keeps the key's next intent as stalled."""

import asyncio
from typing import Any
from unittest import mock

from paradox import Keypair
from x402_market import Market

# In seconds. A call that hangs waits for over five minutes, until its payment has expired.
DEADLINE = 60


class Revokes(Market):
    flags = ("--window", "3s", "--prompt-sessions")

    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        live, path = self.network.live, self.directory / "agent.json"
        live.paradox("wallet", "new", "--key", path)
        agent, owner = Keypair.read(path), ("--key", live.home / "payer.json", "--yes")
        live.paradox("session", "open", agent.address, "1", "TUSD", "--action=pay,cancel", *owner, "--wait=settled")

        self.payer, self.paying = self.open_payer(agent)
        self.seller._link.proof_wait = 10 * DEADLINE  # The seller must not sit it out.
        for module in ("_link", "_funds"):
            self.enterContext(mock.patch(f"paradox.x402.{module}.lag_pauses", return_value=()))
        revoke = ("session", "revoke", agent.address, *owner, "--wait=confirmed")
        self.work = lambda: asyncio.to_thread(live.paradox, *revoke)

    async def check_ends(self, **call: Any) -> None:
        async with asyncio.timeout(DEADLINE):
            got = await self.buy(**call)
        self.assertEqual((got.code, self.runs), ("settlement_pending", 1))

    async def test_a_stalled_payment_ends_the_call(self) -> None:
        await self.check_ends(path="/exact")

    async def test_a_stalled_cancel_ends_the_call(self) -> None:
        await self.check_ends(price="fail")

    async def test_a_repeat_does_not_wait_for_a_run_that_nobody_can_pay(self) -> None:
        for _ in range(2):
            await self.check_ends(price="fail", reference="job")
