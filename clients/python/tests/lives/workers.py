"""Two workers that share an outbox in PostgreSQL send one job at the same time."""

from types import ModuleType
from typing import Any
from unittest import mock

import paradox

from .life import Job, living


def new_key_takes_over(connection: Any, rival: ModuleType, fault: str) -> bool:
    """Reports whether a new session key pays a job that was refused while a rival's sending met a fault."""
    with living(1, [paradox], connection) as life:
        job, node = Job(5, life.key, node="first"), life.world.nodes["first"]
        life.replace_key()
        life.world.nodes["second"].fault = fault
        post, rivals = node.post, [rival]

        def overlap(body: bytes) -> Any:
            if rivals:
                with mock.patch.multiple(life, outbox=None, clients=None, release=None):
                    life.restart(rivals.pop())
                    life.call(Job(5, job.key, node="second"))
            return post(body)

        with mock.patch.object(node, "post", overlap):
            life.call(job)
        return life.call(Job(5, life.key, node="first")) == "settled"


def check_takeovers(connection: Any, releases: list[ModuleType]) -> None:
    """Checks that a key takes over only if all sendings are known to be refused."""
    for rival in releases:
        for fault, want in ("", True), ("loses answers", False):
            got = new_key_takes_over(connection, rival, fault)
            assert got == want, f"a takeover beside {rival.__name__} with the fault {fault!r}: got {got}, want {want}"
