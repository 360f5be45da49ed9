"""Files as people save them (docs/spec/files.md). Signed and hashed bytes never pass through here."""

import codecs
import json
import re
import unicodedata
from typing import Any

from .errors import EncodingError

_TOKEN = re.compile(r'"(?:[^"\\\n]|\\.)*+"?|[][{}]')
_MAX_DEPTH = 8


def is_blank(character: str) -> bool:
    """Reports whether a character is white space or has no width."""
    return character.isspace() or unicodedata.category(character) == "Cf"


def _decode(source: str | bytes) -> str:
    """Returns the text of a file in UTF-8 or marked UTF-16, with line feeds at the ends of its lines."""
    if not isinstance(source, str):
        encoding = "utf-16" if source.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8"
        try:
            source = source.decode(encoding)
        except UnicodeDecodeError as error:
            before = _decode(source[: error.start])
            raise json.JSONDecodeError("this is not UTF-8 text; save the file as UTF-8", before, len(before)) from None
    return source.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def _cause(error: json.JSONDecodeError) -> str:
    """Names what saving or copying has done at the place of an error, or returns the error's own words."""
    rest = error.doc[error.pos :]
    line = error.doc[error.doc.rfind("\n", 0, error.pos) + 1 : error.pos + 1]
    if rest.startswith(("```", "~~~")):
        return "this line is a code fence; remove it"
    if rest and any(quote in line for quote in "“”„"):
        return 'a typographic quote stands where JSON needs a plain one; write "'
    if rest.startswith("\0"):
        return "a zero byte: this is not UTF-8 or UTF-16 text with a byte order mark; save it as UTF-8"
    if rest.startswith("\x1b"):
        return "this is a terminal's colour code; save the file as plain UTF-8"
    if not rest[:1].isascii() and is_blank(rest[0]):
        return "this is a no-break space or another invisible character; replace it by a plain space"
    return error.msg


def _check_depth(text: str) -> None:
    """Raises an error for a text that would take the parser too deep."""
    depth = 0
    for token in _TOKEN.finditer(text):
        depth += (token[0] in "[{") - (token[0] in "]}")
        if depth > _MAX_DEPTH:
            raise json.JSONDecodeError(f"nested deeper than {_MAX_DEPTH} levels", text, token.start())


def parse_json(what: str, source: str | bytes) -> Any:
    """Reads the JSON of a file whose numbers are whole. It refuses a name that occurs twice in an object."""

    def once(members: list[tuple[str, Any]]) -> dict[str, Any]:
        found: dict[str, Any] = {}
        for name, value in members:
            if name in found:
                raise EncodingError(f"{what}: the field {name[:40]!r} is there twice")
            found[name] = value
        return found

    def whole(number: str) -> int:
        if not re.fullmatch(r"-?\d{1,20}", number):
            raise EncodingError(f"{what}: {number[:24]} is not a whole number of at most 20 digits")
        return int(number)

    try:
        text = _decode(source)
        _check_depth(text)
        return json.loads(text, object_pairs_hook=once, parse_int=whole, parse_float=whole, parse_constant=whole)
    except json.JSONDecodeError as error:
        # The cause holds the whole text, which may be a key file that was named by mistake.
        raise EncodingError(f"{what}: line {error.lineno}, column {error.colno}: {_cause(error)}") from None
