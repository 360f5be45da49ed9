"""The outbox of a test's driver."""

import os
import uuid
from pathlib import Path

import paradox


def open_outbox(path: str) -> paradox.Outbox:
    """Returns the outbox at a path. Under .ci/postgres it is in the database, and the path has only its name."""
    if not (url := os.environ.get("PARADOX_TEST_POOLER")):
        return paradox.Outbox(path)

    import psycopg
    from paradox.postgres import PostgresOutbox

    if not Path(path).exists():
        Path(path).write_text(str(uuid.uuid4()))
    return PostgresOutbox(psycopg.connect(url, autocommit=True), name=Path(path).read_text())
