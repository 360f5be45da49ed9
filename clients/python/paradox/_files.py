"""Files as people save and copy them (docs/spec/files.md). Signed and hashed bytes never pass through here."""

import json
import re
import unicodedata
from typing import Any

from .errors import EncodingError

# A line with a code fence or the prompt of a shell.
_COPIED_LINE = re.compile(
    r'^[ \t]*(?:```|~~~|[$%\u276f](?: |$)|(?:PS |[A-Z]:\\)[^>"\n]*>|\[?[\w.-]+@[\w.-]+[: ][^$#%",;\n]*[$#%](?: |$)).*',
    re.MULTILINE,
)
_COLOUR_CODE = re.compile(r"\x1b\[[0-9;]*[mK]")
_TOKEN = re.compile(r'"(?:[^"\\\n]|\\.)*+"?|[“”„]([^"“”„\n]*)["“”„]|[^\x00-\x7f]|[][{}]')
_MAX_DEPTH = 8


def is_blank(character: str) -> bool:
    """Reports whether a character is white space or has no width."""
    return character.isspace() or unicodedata.category(character) == "Cf"


def file_text(source: str | bytes) -> str:
    """Returns the text of a file in UTF-8 or UTF-16, without byte order mark, colour codes, code fences and prompts."""
    if isinstance(source, bytes | bytearray):
        little = source[:1] == b"\xff" or source[1:2] == b"\0"
        big = source[:1] in (b"\xfe", b"\0")
        source = source.decode("utf-16-le" if little else "utf-16-be" if big else "utf-8", errors="replace")
    text = source.lstrip("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    return _COPIED_LINE.sub("", _COLOUR_CODE.sub("", text))


def parse_json(what: str, source: str | bytes) -> Any:
    """Reads the JSON of a file whose numbers are whole. It refuses a name that occurs twice in an object."""
    depth = 0

    def plain(match: re.Match[str]) -> str:
        nonlocal depth
        token = match[0]
        depth += (token in "[{") - (token in "]}")
        if depth > _MAX_DEPTH:
            raise json.JSONDecodeError(f"nested deeper than {_MAX_DEPTH} levels", match.string, match.start())
        if match[1] is not None:
            return f'"{match[1]}"'
        return " " if len(token) == 1 and is_blank(token) else token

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
        text = _TOKEN.sub(plain, file_text(source))
        return json.loads(text, object_pairs_hook=once, parse_int=whole, parse_float=whole, parse_constant=whole)
    except json.JSONDecodeError as error:
        # The cause holds the whole text, which may be a key file that was named by mistake.
        raise EncodingError(f"{what}: line {error.lineno}, column {error.colno}: {error.msg}") from None
