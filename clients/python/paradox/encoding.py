"""Base58, CIDs and canonical dag-cbor. Each reader accepts exactly one form of a value."""

import base64
import re
from dataclasses import dataclass
from typing import Any

from .errors import EncodingError

_BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"


def base58(data: bytes) -> str:
    """Returns Bitcoin's base58: one `1` for each leading zero byte, then the digits of the number."""
    value, digits = int.from_bytes(data), ""
    while value:
        value, digit = divmod(value, 58)
        digits = _BASE58[digit] + digits
    return "1" * (len(data) - len(data.lstrip(b"\0"))) + digits


def _shown(text: object) -> str:
    """Returns a wrong text for an error, unless it is so long that it may be a secret key."""
    text = str(text)
    return repr(text) if len(text) <= 48 else f"({len(text)} characters, not shown)"


def unbase58(text: str, size: int) -> bytes:
    """Reads base58 of exactly `size` bytes."""
    if not isinstance(text, str) or len(text) > 2 * size or not re.fullmatch(f"[{_BASE58}]+", text):
        raise EncodingError(f"{_shown(text)} is not base58 of {size} bytes")
    value = 0
    for char in text:
        value = value * 58 + _BASE58.index(char)
    zeros = len(text) - len(text.lstrip("1"))
    data = b"\0" * zeros + value.to_bytes((value.bit_length() + 7) // 8)
    if len(data) != size:
        raise EncodingError(f"{_shown(text)} is base58 of {len(data)} bytes, {size} are wanted")
    return data


RAW, DAG_CBOR = 0x55, 0x71


def cid(codec: int, digest: bytes) -> str:
    """Returns the text of the CIDv1 of a block with this SHA-256."""
    data = bytes([1, codec, 0x12, 0x20]) + digest
    return "b" + base64.b32encode(data).decode().lower().rstrip("=")


def cid_digest(codec: int, text: str) -> bytes:
    """Returns the SHA-256 that the text of a CIDv1 names. Other texts of the same CID are refused."""
    try:
        digest = base64.b32decode(text[1:].upper() + "======")[4:]
    except (ValueError, TypeError) as error:
        raise EncodingError(f"{str(text)[:100]!r} is not a CID") from error
    if len(digest) != 32 or cid(codec, digest) != text:
        raise EncodingError(f"{text[:100]!r} is not the CID that is wanted, or not in its one form")
    return digest


def unhex(text: str, size: int | None = None) -> bytes:
    """Reads lower-case hexadecimal."""
    if not isinstance(text, str) or len(text) % 2 or not re.fullmatch("[0-9a-f]*", text) or size not in (None, len(text) // 2):
        raise EncodingError(f"{str(text)[:100]!r} is not lower-case hexadecimal of the wanted length")
    return bytes.fromhex(text)


@dataclass(frozen=True)
class Link:
    """A link to a dag-cbor block, by the block's SHA-256."""

    digest: bytes


UINT, NEGATIVE, BYTES, TEXT, LIST, MAP, TAG, SIMPLE = range(8)
_LINK = bytes([0, 1, DAG_CBOR, 0x12, 0x20])  # the multibase prefix of binary, then the CID's


def _head(major: int, n: int) -> bytes:
    if n < 24:
        return bytes([major << 5 | n])
    size = 1 if n < 1 << 8 else 2 if n < 1 << 16 else 4 if n < 1 << 32 else 8
    return bytes([major << 5 | 24 + size.bit_length() - 1]) + n.to_bytes(size)


def encode_cbor(value: Any) -> bytes:
    """Returns canonical dag-cbor: shortest integers, names of maps sorted by length and then by bytes. None in a map leaves the name out."""
    if isinstance(value, int):
        return _head(UINT, value)
    if isinstance(value, bytes):
        return _head(BYTES, len(value)) + value
    if isinstance(value, str):
        data = value.encode()
        return _head(TEXT, len(data)) + data
    if isinstance(value, Link):
        return _head(TAG, 42) + encode_cbor(_LINK + value.digest)
    if isinstance(value, dict):
        entries = sorted(((k.encode(), v) for k, v in value.items() if v is not None), key=lambda e: (len(e[0]), e[0]))
        return _head(MAP, len(entries)) + b"".join(encode_cbor(k.decode()) + encode_cbor(v) for k, v in entries)
    return _head(LIST, len(value)) + b"".join(map(encode_cbor, value))


class CborReader:
    """Takes canonical items off bytes. What it accepts encodes to the same bytes again."""

    def __init__(self, data: bytes, booleans: bool = False):
        self.data, self.at, self.booleans = data, 0, booleans

    @property
    def done(self) -> bool:
        return self.at == len(self.data)

    def take(self, n: int) -> bytes:
        if n > len(self.data) - self.at:
            raise EncodingError("ends too early")
        self.at += n
        return self.data[self.at - n : self.at]

    def head(self) -> tuple[int, int]:
        """Takes a major type and its argument."""
        major, info = divmod(self.take(1)[0], 32)
        if info < 24:
            return major, info
        if info > 27:
            raise EncodingError("has an indefinite or reserved length, which dag-cbor does not have")
        size = 1 << info - 24
        n = int.from_bytes(self.take(size))
        if n < (24 if size == 1 else 1 << 4 * size):
            raise EncodingError("has a number or length that is not in the fewest bytes")
        return major, n

    def expect(self, major: int, what: str) -> int:
        got, n = self.head()
        if got != major:
            raise EncodingError(f"must be {what}")
        return n

    def string(self, major: int, what: str, longest: int) -> bytes:
        n = self.expect(major, what)
        if n > longest:
            raise EncodingError(f"is longer than {longest} bytes")
        return self.take(n)

    def value(self, depth: int = 8) -> Any:
        """Takes one item of any kind that the formats have."""
        if depth == 0:
            raise EncodingError("is nested too deep")
        if self.booleans and self.data[self.at : self.at + 1] in (b"\xf4", b"\xf5"):
            return self.take(1) == b"\xf5"
        major, n = self.head()
        if major == UINT:
            return n
        if major == BYTES:
            return self.take(n)
        if major == TEXT:
            return utf8(self.take(n))
        if major == LIST:
            return [self.value(depth - 1) for _ in range(n)]
        if major == MAP:
            return self._map(n, depth)
        if major == TAG and n == 42:
            link = self.string(BYTES, "a link", len(_LINK) + 32)
            if link.startswith(_LINK) and len(link) == len(_LINK) + 32:
                return Link(link[len(_LINK) :])
        raise EncodingError("has a value that the format does not have")

    def _map(self, n: int, depth: int) -> dict[str, Any]:
        out: dict[str, Any] = {}
        last: tuple[int, bytes] = (-1, b"")
        for _ in range(n):
            name = self.take(self.expect(TEXT, "a map with names of text"))
            if (len(name), name) <= last:
                raise EncodingError("has a name that stands twice or out of order")
            last = (len(name), name)
            out[utf8(name)] = self.value(depth - 1)
        return out


def utf8(data: bytes) -> str:
    """Reads UTF-8."""
    try:
        return data.decode()
    except UnicodeDecodeError as error:
        raise EncodingError("has a text that is not UTF-8") from error


def decode_cbor(data: bytes, booleans: bool = False) -> Any:
    """Reads one canonical item and nothing after it. Booleans are refused by default, because they would pass for integers."""
    reader = CborReader(data, booleans)
    value = reader.value()
    if not reader.done:
        raise EncodingError("bytes follow it")
    return value
