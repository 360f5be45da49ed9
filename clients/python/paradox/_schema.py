"""The tables of an outbox in SQLite, and the migration of the files of earlier releases."""

import sqlite3

from .errors import IntentError

# The version is a row, because a dump omits SQLite's user_version. The files of releases up to 0.11.0 have none.
_VERSION = 1

# The states of an attempt whose last call has ended with a refusal or a drop.
REFUSED = "state IN ('refused', 'failed', 'barred')"

# A row of `attempts` is one signed intent. The rows of a wish share its name and one nonce.
# A row of `wish_names` has the name by which nodes know the wish of an intent, unless that is its plain name.
# A row of `offers` is a resting intent that upkeep or its user has cancelled (_offers.py).
# A row of `receipts` proves that an intent with a reference was accepted (_receipts.py).
# A row of `marks` is a key that needs no search for earlier payments, or a network on which none does (_earlier.py).
# It can also be a note, such as the identity of a subscription (_identity.py): a name, a space and a text.
_TABLES = (
    """TABLE IF NOT EXISTS attempts (
        id TEXT PRIMARY KEY, name TEXT NOT NULL, named INTEGER NOT NULL, wish TEXT NOT NULL, key TEXT NOT NULL,
        nonce INTEGER NOT NULL, expires INTEGER NOT NULL, signed TEXT NOT NULL, state TEXT NOT NULL)""",
    "INDEX IF NOT EXISTS by_name ON attempts (name)",
    "INDEX IF NOT EXISTS by_nonce ON attempts (key, nonce)",
    "INDEX IF NOT EXISTS by_age ON attempts (named, state, expires)",
    f"INDEX by_hold ON attempts (key, nonce, expires) WHERE NOT {REFUSED}",
    f"INDEX by_refusal ON attempts (key, nonce, expires) WHERE {REFUSED}",
    """TABLE IF NOT EXISTS offers (
        key TEXT NOT NULL, nonce INTEGER NOT NULL, expires INTEGER NOT NULL, signed TEXT NOT NULL,
        cancel TEXT, successor TEXT, ended TEXT, PRIMARY KEY (key, nonce))""",
    "TABLE IF NOT EXISTS receipts (id TEXT PRIMARY KEY, receipt TEXT NOT NULL)",
    "TRIGGER IF NOT EXISTS with_receipt AFTER DELETE ON attempts BEGIN DELETE FROM receipts WHERE id = OLD.id; END",
    "TABLE IF NOT EXISTS wish_names (id TEXT PRIMARY KEY, wish_name TEXT NOT NULL)",
    "TRIGGER IF NOT EXISTS with_name AFTER DELETE ON attempts BEGIN DELETE FROM wish_names WHERE id = OLD.id; END",
    "TABLE marks (name TEXT PRIMARY KEY)",
    # Releases up to 0.11.0 have their attempts under this name, and would misread today's. The view makes them fail
    # when they open the file, and at their next statement if they have it open.
    "VIEW intents AS SELECT 'this outbox needs a release after 0.11.0' AS notice",
)

# An earlier release may have forgotten its records, so the wallet's history says nothing about a loss.
_EXEMPT = "INSERT INTO marks SELECT DISTINCT substr(key, 1, instr(key, ' ') - 1) FROM attempts"


def prepare(db: sqlite3.Connection) -> None:
    """Makes the tables of an empty file, or migrates those of an earlier release, in one transaction."""
    if _is_current(db):
        return

    with db:
        db.execute("BEGIN IMMEDIATE")
        if _is_current(db):  # Another process was faster.
            return

        if db.execute("SELECT 1 FROM sqlite_master WHERE name = 'intents'").fetchone():
            db.execute("ALTER TABLE intents RENAME TO attempts")
        for table in _TABLES:
            db.execute(f"CREATE {table}")
        db.execute(_EXEMPT)
        db.execute("CREATE TABLE outbox_version (number INTEGER NOT NULL)")
        db.execute("INSERT INTO outbox_version VALUES (?)", (_VERSION,))


def _is_current(db: sqlite3.Connection) -> bool:
    """Reports whether a file has today's tables. It raises if a later release has changed them."""
    if not db.execute("SELECT 1 FROM sqlite_master WHERE name = 'outbox_version'").fetchone():
        return False

    if (version := db.execute("SELECT number FROM outbox_version").fetchone()[0]) > _VERSION:
        raise IntentError("bad_encoding", "outbox", f"has version {version}, which a later release wrote; upgrade")
    return True
