"""Prints the schema: python -m paradox.postgres | psql"""

from . import SCHEMA

if __name__ == "__main__":
    print(SCHEMA, end="")
