"""Two workers that share an outbox send one job at the same time."""

import contextlib
from dataclasses import replace
from types import ModuleType
from typing import Any
from unittest import mock

import paradox

from .book import WALLET
from .life import AGE_ROWS, Job, Life, living


def overtaken(life: Life, job: Job, rival: ModuleType, node: str) -> tuple[str, str]:
    """Makes a call at the first node, whose request waits while a rival makes it. Returns what both are told."""
    first, told = life.world.nodes["first"], []
    post = first.post

    def overlap(body: bytes) -> Any:
        with mock.patch.object(first, "post", post):
            if not told:
                with mock.patch.multiple(life, outbox=None, clients=None, release=None):
                    life.restart(rival)
                    told.append(life.call(Job(job.amount, job.key, job.reference, node=node)))
                    life.outbox.close()
            return post(body)

    with mock.patch.object(first, "post", overlap):
        return life.call(replace(job, node="first")), told[0]


def new_key_takes_over(connection: Any, rival: ModuleType, fault: str) -> bool:
    """Reports whether a new session key pays a job that was refused while a rival's sending met a fault."""
    with living(1, [paradox], connection) as life:
        job = Job(5, life.key, "job")
        life.replace_key()
        life.world.nodes["second"].fault = fault
        overtaken(life, job, rival, "second")
        return life.call(Job(5, life.key, "job", node="first")) == "settled"


def check_takeovers(connection: Any, releases: list[ModuleType]) -> None:
    """Checks that a key takes over only if all sendings are known to be refused."""
    for rival in releases:
        for fault, want in ("", True), ("loses answers", False):
            got = new_key_takes_over(connection, rival, fault)
            assert got == want, f"a takeover beside {rival.__name__} with the fault {fault!r}: got {got}, want {want}"


def check_wish_names(store: Any, releases: list[ModuleType]) -> None:
    """Checks that no worker takes the payment of another for a foreign one, whichever names they give its wish."""
    for signer in releases:
        for rival in releases:
            with living(1, [signer], store) as life:
                got = overtaken(life, Job(5, WALLET, "job"), rival, "first"), life.world.paid(5)
            want = ("settled", "settled"), 1
            assert got == want, f"{rival.__name__} overtakes {signer.__name__}: got {got}, want {want}"


def check_refusal_beside_a_loss(connection: Any) -> None:
    """Checks that later calls send a job whose request was lost, but not one whose last call was refused."""
    for fault, want in ("loses requests", 1), ("is full", 0):
        with living(1, [paradox], connection) as life:
            life.world.nodes["first"].fault, life.world.nodes["second"].fault = fault, "loses requests"
            overtaken(life, Job(5, WALLET, "job"), paradox, "second")

            life.world.heal()
            connection.execute(AGE_ROWS, [life.path])
            life.call(Job(6, WALLET, "later"))
            got = life.world.paid(5)
        assert got == want, f"payments of a job whose last node {fault}: got {got}, want {want}"


def check_cancel_of_an_opening(connection: Any) -> None:
    """Checks that a refused opening can be cancelled, although its record has gone and still claims its nonce."""
    with living(1, [paradox], connection) as life:
        client, life.world.nodes["first"].fault = life.clients["first"], "is full"
        terms = {"to": life.key.address, "mint": client.network.mint("USDC").mint, "max_volume": 5, "actions": ["pay"]}
        opening = client.sign(WALLET, {"kind": "session", "from": WALLET.address, **terms})
        with contextlib.suppress(paradox.IntentError):
            client.submit(opening)

        life.world.heal()
        got = client.wait(client.submit(client.cancel(WALLET, opening))).state
    assert got == "settled", f"the cancel of a refused opening: got {got}, want settled"
