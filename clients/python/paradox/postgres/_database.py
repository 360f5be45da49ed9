"""Runs single statements through the caller's driver, and turns their failures into errors with a remedy."""

import contextlib
import json
import re
import secrets
import threading
from collections.abc import Iterator, Mapping
from importlib import resources
from typing import Any

from .._forks import PerProcess, claiming, has_forked
from ..errors import ParadoxError, UncertainError

# The schema is stored data: it never changes in place (docs/spec/postgres.md). JavaScript exports the same text.
SCHEMA_VERSION = 1
SCHEMA = resources.files("paradox.postgres").joinpath("schema.sql").read_text("utf-8")

_MAX_TEXT_BYTES = 1000  # a name and a reference must fit into one entry of an index, which has about 2,700 bytes
_MAX_RUNS = 8  # of a statement that the database undoes for a concurrent one
_UNIQUE_VIOLATION = "23505"
_UNDONE = ("40001", "40P01")
_IN_TRANSACTION = (2, 3)  # libpq's PQTRANS_INTRANS and PQTRANS_INERROR
_UNCACHEABLE = "clock_timestamp() IS NOT NULL"  # a proxy caches no statement that names a volatile function

_APPLY_SCHEMA = (
    f"the database lacks version {SCHEMA_VERSION} of the schema paradox; apply the SQL in paradox.postgres.SCHEMA"
)
_LEAVE_TRANSACTION = (
    "the connection is inside a transaction, whose rollback would forget a payment; "
    "give the store the pool, ideally a pool of its own, or a connection of its own with autocommit=True"
)
_NO_SESSION = (
    "a Session of SQLAlchemy works inside a transaction, whose rollback would forget a payment; "
    "give the store a pool of its own, such as psycopg_pool.ConnectionPool(url)"
)
_AFTER_FORK = "make the pool or the connection after the fork, in each worker"
_REMEDIES = {  # by SQLSTATE
    "3F000": _APPLY_SCHEMA,
    "42P01": _APPLY_SCHEMA,
    "42883": _APPLY_SCHEMA,
    "PX001": f"{_APPLY_SCHEMA}, or upgrade the client if the schema is newer",
    "PX002": _LEAVE_TRANSACTION,
    "25006": "the connection is read-only; connect to the primary, since a replica can lack a payment",
    "42501": "the role lacks a privilege; grant it USAGE on the schema paradox, "
    "and SELECT, INSERT, UPDATE and DELETE on its tables",
}


class StoreError(ParadoxError):
    """A store in PostgreSQL cannot serve a call. If the database has failed, the error is an UncertainError too."""


class UnavailableError(StoreError, UncertainError):
    """A call cannot tell what the database has stored."""

    def __init__(self, detail: str) -> None:
        ParadoxError.__init__(self, f"{detail}; repeat the same call, and pay in no other way")
        self.id = ""
        self.code = ""
        self.detail = detail


class OvertakenError(Exception):
    """Another worker has written first. It is no ParadoxError, so that no handler takes it for a node's fault."""


def checked_text(field: str, value: object) -> str:
    """Returns a value as a text that PostgreSQL stores unchanged."""
    text = str(value)
    if re.search("[\0\ud800-\udfff]", text) or len(text.encode()) > _MAX_TEXT_BYTES:
        raise StoreError(f"the {field} must be Unicode text of at most {_MAX_TEXT_BYTES} bytes, without NUL")
    return text


def _is_in_transaction(connection: Any) -> bool:
    """Waits for the statement of another thread first, during which the status hides a transaction."""
    with connection.lock if type(connection).__module__.startswith("psycopg") else contextlib.nullcontext():
        return connection.info.transaction_status in _IN_TRANSACTION


def _check_alone(connection: Any) -> None:
    if not connection.autocommit or _is_in_transaction(connection):
        raise StoreError(_LEAVE_TRANSACTION)


def _socket_of(connection: Any) -> int | None:
    """Returns None for a caller's wrapper that hides the socket."""
    return connection.fileno() if hasattr(connection, "fileno") else None


def _rows_for(token: str, row: Any) -> list[dict[str, Any]] | None:
    """Returns the rows in the answer to the statement with a token, or None if it answers another statement."""
    with contextlib.suppress(TypeError, ValueError):
        (text,) = row.values() if isinstance(row, Mapping) else row
        echo, rows = json.loads(text)
        if echo == token:
            return list(rows)
    return None


class Database:
    """A store's view of a pool or a connection of psycopg 3.

    Forked processes can share a connection's socket, and would read each other's answers. So a statement locks the
    socket, and its answer must repeat a random token. A daemon that is alone with an inherited pool can use it."""

    def __init__(self, source: Any, name: str) -> None:
        if hasattr(type(source), "get_bind"):  # Its `connection` would pass for that of a pool.
            raise StoreError(_NO_SESSION)

        self._is_pool = callable(getattr(source, "connection", None))
        is_connection = hasattr(source, "execute") and hasattr(source, "autocommit")
        if hasattr(source, "__aenter__") or not (self._is_pool or is_connection):
            given = f"{type(source).__name__} of {type(source).__module__}"
            raise StoreError(f"a store needs a Connection or ConnectionPool of psycopg 3, not {given}")
        self.is_wrapped = self._is_pool and not hasattr(source, "getconn")
        self._thread = threading.local()
        self._turn = PerProcess(threading.Lock)
        self._source = source
        self._name = checked_text("name", name)

    @contextlib.contextmanager
    def aside(self, switched: threading.Event) -> Iterator[None]:
        """Makes the statements of this thread skip `paradox.enter`, whose error would abort a transaction that the
        program has just begun. They must write nothing whose loss could move money twice.

        `switched` is set before autocommit is turned on for a wrapper's connection, which may be the program's own."""
        self._thread.aside = switched
        try:
            yield
        finally:
            self._thread.aside = None

    def run(self, queries: str, **values: object) -> list[dict[str, Any]]:
        """Runs the queries of a WITH clause, and returns the rows of the one named `result`. `store` is the store's
        name. Only texts pass the driver in either direction, so its conversions do not matter."""
        answer = "json_build_array(%(token)s::text, (SELECT coalesce(json_agg(result), '[]') FROM result))::text"
        entry = "" if getattr(self._thread, "aside", None) else f"FROM paradox.enter({SCHEMA_VERSION})"
        statement = f"WITH {queries} SELECT {answer} {entry} WHERE {_UNCACHEABLE}"
        texts = {name: None if value is None else str(value) for name, value in values.items()}

        for _ in range(_MAX_RUNS):
            try:
                return self._send(statement, {**texts, "store": self._name})
            except StoreError:
                raise
            except Exception as error:
                code = getattr(error, "sqlstate", "")
                if code == _UNIQUE_VIOLATION:
                    raise OvertakenError from error
                if code in _REMEDIES:
                    raise StoreError(_REMEDIES[code]) from error
                if code not in _UNDONE:
                    advice = f"; if it is inherited, {_AFTER_FORK}" if has_forked() else ""
                    raise UnavailableError(f"the database has failed: {error}{advice}") from error
        raise UnavailableError(f"the database has undone a statement {_MAX_RUNS} times")

    def _send(self, statement: str, values: dict[str, str | None]) -> list[dict[str, Any]]:
        token = secrets.token_hex(16)
        with self._connection() as connection, claiming(_socket_of(connection)) as is_free:
            if not is_free:
                raise UnavailableError(f"another process is using this connection to the database; {_AFTER_FORK}")

            _check_alone(connection)
            # A pooler can lose a prepared statement.
            row = connection.execute(statement, {**values, "token": token}, prepare=False).fetchone()
            if (rows := _rows_for(token, row)) is None:
                connection.close()  # Each later answer would go to the wrong statement too.
                raise UnavailableError(f"the database has answered a statement of another process; {_AFTER_FORK}")
            _check_alone(connection)  # Another thread may have begun a transaction.
        return rows

    @contextlib.contextmanager
    def _connection(self) -> Iterator[Any]:
        if not self._is_pool:
            with self._turn.get():  # The threads of a process share its lock on the socket.
                yield self._source
            return

        # A worker that froze before its COMMIT would hold the row's lock.
        with self._source.connection() as connection:
            if _is_in_transaction(connection):
                raise StoreError(_LEAVE_TRANSACTION)

            before = connection.autocommit
            if self.is_wrapped and not before and (switched := getattr(self._thread, "aside", None)):
                switched.set()

            connection.autocommit = True
            try:
                yield connection
            finally:
                if not connection.closed:
                    connection.autocommit = before
