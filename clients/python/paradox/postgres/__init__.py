"""Stores in PostgreSQL, which any number of processes share (docs/build/servers.md). They import no driver."""

from ._database import SCHEMA, SCHEMA_VERSION, StoreError
from ._outbox import PostgresOutbox
from ._sales import PostgresSellerStore

__all__ = ["SCHEMA", "SCHEMA_VERSION", "PostgresOutbox", "PostgresSellerStore", "StoreError"]
