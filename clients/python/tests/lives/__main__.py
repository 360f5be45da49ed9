"""Runs many lives, which also restart as the last release. Under .ci/postgres, a third of them use the database."""

import argparse
import importlib.util
import io
import os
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
LAST_RELEASE = (ROOT / "internal/compat/releases.txt").read_text().split()[-1]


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

        for seed in chosen:
            if faults := faults_of(seed, releases, stores):
                failed += 1
                print(f"seed {seed}:", *faults, replay(seed), sep="\n  ")

        print(f"{failed} of {len(chosen)} lives have failed")
        return not failed


sys.exit(0 if main() else 1)
