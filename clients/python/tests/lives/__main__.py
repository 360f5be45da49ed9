"""Runs many lives, which also restart as an earlier release. Under .ci/postgres, a third of them use the database."""

import argparse
import collections
import importlib.util
import io
import os
import re
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from types import ModuleType
from typing import Any

import paradox

from .life import FILE_STORE, MEMORY, living
from .seeds import seeds
from .workers import check_takeovers

ROOT = Path(__file__).parents[4]

# Version 0.8.0 has these faults, so lives that do not find them prove little.
FAULTY_RELEASE = "208c4129"
FAULTY_SEEDS = range(1, 101)
KNOWN_FAULTS = {
    "an equal prize after a failover is not paid": "paid prizes",
    "a dropped reference is never paid": "is stuck: dropped",
    "a reference that has lost its nonce is never paid": "is stuck: nonce_used",
    "an old gap stops a session key": "session key is stuck: .* refuses it as expired",
    "a new session key has no way on": "session key is stuck: the reference",
    "a paid reference turns uncertain": "after a pruning",
}


def load_release(commit: str, directory: str) -> ModuleType:
    """Imports the package of a commit under a name of its own."""
    name = f"paradox_{commit}"
    archive = subprocess.check_output(["git", "-C", ROOT, "archive", f"{commit}:clients/python/paradox"])
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        files.extractall(f"{directory}/{name}")

    spec = importlib.util.spec_from_file_location(name, f"{directory}/{name}/__init__.py")
    if name not in sys.modules:
        sys.modules[name] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules[name])
    return sys.modules[name]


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


def finds_known_faults(release: ModuleType) -> bool:
    found: collections.Counter[str] = collections.Counter()
    for seed in FAULTY_SEEDS:
        faults = "\n".join(faults_of(seed, [release], [MEMORY, FILE_STORE, FILE_STORE]))
        found.update(name for name, pattern in KNOWN_FAULTS.items() if re.search(pattern, faults))

    for name in KNOWN_FAULTS:
        print(f"0.8.0, {found[name]} of {len(FAULTY_SEEDS)} lives: {name}")
    return len(found) == len(KNOWN_FAULTS)


def main() -> bool:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--previous", default=FAULTY_RELEASE, help="the commit as which programs also restart")
    parser.add_argument("--known-faults", action="store_true", help="also require that lives find those of 0.8.0")
    options = parser.parse_args()
    chosen = seeds(1, 600)

    stores = [MEMORY, FILE_STORE, FILE_STORE]
    if url := os.environ.get("PARADOX_TEST_POOLER"):
        stores[-1] = importlib.import_module("psycopg").connect(url, autocommit=True)

    with tempfile.TemporaryDirectory() as directory:
        faulty = load_release(FAULTY_RELEASE, directory)
        if url:
            check_takeovers(stores[-1], faulty)

        releases, failed = [paradox, load_release(options.previous, directory)], 0
        for seed in chosen:
            if faults := faults_of(seed, releases, stores):
                failed += 1
                print(f"seed {seed}:", *faults, replay(seed), sep="\n  ")

        print(f"{failed} of {len(chosen)} lives have failed")
        return (not options.known_faults or finds_known_faults(faulty)) and not failed


sys.exit(0 if main() else 1)
