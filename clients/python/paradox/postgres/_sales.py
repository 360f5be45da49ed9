"""The store of x402 sellers that share a database. JavaScript's has the same rows."""

import base64
import re
from typing import Any

from ._database import Database

_INSERT = """result AS (
    INSERT INTO paradox.sales (seller, name, expires, value)
    VALUES (%(store)s::text, %(name)s::text, %(expires)s::bigint, decode(%(value)s::text, 'base64'))
    ON CONFLICT DO NOTHING RETURNING 1)"""
_SELECT = """result AS (
    SELECT encode(value, 'base64') AS value FROM paradox.sales
    WHERE seller = %(store)s::text AND name = %(name)s::text)"""
_DELETE_OLD = """
    swept AS (DELETE FROM paradox.sales WHERE seller = %(store)s::text AND expires < %(now)s::bigint),
    result AS (SELECT 1)"""


class PostgresSellerStore:
    """The `store` of an x402 Seller. Sellers with one database and one `name` act as one."""

    def __init__(self, connection: Any, *, name: str = "default") -> None:
        """Takes a ConnectionPool of psycopg 3, or a Connection with autocommit."""
        self._database = Database(connection, name)

    def add(self, name: str, value: bytes) -> bool:
        """Stores a record durably unless the name is taken, and reports whether it did."""
        dated = re.match(r"(\d+)\.b[a-z2-7]+\.", name)
        text = base64.b64encode(value).decode()
        return bool(self._database.run(_INSERT, name=name, expires=dated and dated[1], value=text))

    def get(self, name: str) -> bytes | None:
        """Returns a record, if there is one."""
        rows = self._database.run(_SELECT, name=name)
        return base64.b64decode(rows[0]["value"]) if rows else None

    def sweep(self, now: float) -> None:
        """Deletes the records whose name begins with a time before `now`, in unix seconds."""
        self._database.run(_DELETE_OLD, now=int(now))
