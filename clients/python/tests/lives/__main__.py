"""Runs many lives, which also restart as the last release. Under .ci/postgres, a third of them use the database."""

import argparse
import importlib
import os
import sys
import tempfile
import unittest
from types import ModuleType
from typing import Any

import paradox

from .life import FILE_STORE, MEMORY, living
from .releases import LAST_RELEASE, load_release
from .seeds import seeds
from .workers import check_cancel_of_an_opening, check_refusal_beside_a_loss, check_takeovers, check_wish_names

# `make python` runs the first three on a file.
STORE_TESTS = ["test_new_outbox", "test_paid_once", "test_repeats", "postgres_marks"]


def replay(seed: int) -> str:
    return f"replay: SEED={seed} make sim-lives-py"


def faults_of(seed: int, releases: list[ModuleType], stores: list[Any]) -> list[str]:
    try:
        with living(seed, releases, stores[seed % len(stores)]) as life:
            life.run()
    except Exception as error:
        error.add_note(replay(seed))
        raise
    return life.faults


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--previous", default=LAST_RELEASE, help="the commit as which programs also restart")
    options = parser.parse_args()
    chosen = seeds(1, 600)

    stores = [MEMORY, FILE_STORE, FILE_STORE]
    if url := os.environ.get("PARADOX_TEST_POOLER"):
        stores[-1] = importlib.import_module("psycopg").connect(url, autocommit=True)

    with tempfile.TemporaryDirectory() as directory:
        releases, failed = [paradox, load_release(options.previous, directory)], 0
        if url:
            check_takeovers(stores[-1], releases)
            check_wish_names(stores[-1], releases)
            check_refusal_beside_a_loss(stores[-1])
            check_cancel_of_an_opening(stores[-1])
            tests = unittest.defaultTestLoader.loadTestsFromNames(STORE_TESTS)
            if not unittest.TextTestRunner().run(tests).wasSuccessful():
                return False

        for seed in chosen:
            if faults := faults_of(seed, releases, stores):
                failed += 1
                print(f"seed {seed}:", *faults, replay(seed), sep="\n  ")

        print(f"{failed} of {len(chosen)} lives have failed")
        return not failed


sys.exit(0 if main() else 1)
