"""Loads released packages beside the checkout's."""

import importlib.util
import io
import subprocess
import sys
import tarfile
from pathlib import Path
from types import ModuleType

ROOT = Path(__file__).parents[4]
LAST_RELEASE = (ROOT / "test/compat/releases.txt").read_text().split()[-1]
BEFORE_MARKS = "96c95390"  # 0.11.0, whose outboxes have the earlier schema and no marks of their keys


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
