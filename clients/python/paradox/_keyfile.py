"""The forms of a key file that the command line reads (docs/spec/files.md). No error shows any of the file."""

import base64
import contextlib
import hmac
import re
import unicodedata

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from ._files import is_blank
from .encoding import unbase58
from .errors import EncodingError, ParadoxError

MAX_BYTES = 64 << 10
_MAX_WORK = 20  # of scrypt: a gigabyte
_WANTED = "a Solana keypair (a JSON list of 64 bytes, or their base58 text)"
_AGE_HEADER = re.compile(
    rb"(age-encryption\.org/v1\n-> scrypt ([A-Za-z0-9+/]{22}) ([1-9]\d?)\n([A-Za-z0-9+/]{43})\n---) "
    rb"([A-Za-z0-9+/]{43})\n"
)
# A line with a code fence or the prompt of a shell.
_COPIED_LINE = re.compile(
    r'^[ \t]*(?:```|~~~|[$%\u276f](?: |$)|(?:PS |[A-Z]:\\)[^>"\n]*>|\[?[\w.-]+@[\w.-]+[: ][^$#%",;\n]*[$#%](?: |$)).*',
    re.MULTILINE,
)
_COLOUR_CODE = re.compile(r"\x1b\[[0-9;]*[mK]")


def parse_seed(data: bytes, passphrase: str | None) -> bytes:
    """Returns the 32 secret bytes in the content of a key file."""
    if len(data) > MAX_BYTES:
        raise ParadoxError(f"it is too large: the limit is {MAX_BYTES >> 10} KiB")
    sealed = _unarmour(data)
    content = _text(data if sealed is None else _unseal(sealed, passphrase))
    text = "".join(" " if is_blank(c) or c in "\"'`“”\u2018\u2019" else c for c in content).strip()

    found = _readings(text)
    for raw in (raw for raw in found if len(raw) == 64):
        if Ed25519PrivateKey.from_private_bytes(raw[:32]).public_key().public_bytes_raw() == raw[32:]:
            return raw[:32]

    if form := _other_form(text):
        raise ParadoxError(f"it is {form}, and {_WANTED} is wanted")
    if any(len(raw) == 32 for raw in found):
        raise ParadoxError(f"it has 32 bytes, as an address or a seed alone has, and {_WANTED} is wanted")
    if any(len(raw) == 64 for raw in found):
        raise ParadoxError("damaged: the public half does not belong to the secret half")
    raise ParadoxError(f"it is not {_WANTED}")


def _text(data: bytes) -> str:
    """Returns the text of a key file without what copying has added. A stored key must open, so no form may go."""
    little = data[:1] == b"\xff" or data[1:2] == b"\0"
    big = data[:1] in (b"\xfe", b"\0")
    text = data.decode("utf-16-le" if little else "utf-16-be" if big else "utf-8", errors="replace")
    text = text.lstrip("\ufeff").replace("\r\n", "\n").replace("\r", "\n")
    return _COPIED_LINE.sub("", _COLOUR_CODE.sub("", text))


def _readings(text: str) -> list[bytes]:
    """Returns the bytes that a text stands for in each notation that fits it."""
    word = text.replace(" ", "")  # A terminal wraps a long line anywhere.
    found = []
    for numbers in text, word:
        with contextlib.suppress(ValueError):
            found.append(bytes(int(n) for n in re.split(r"[ ,\[\]]+", numbers) if n))
    with contextlib.suppress(ValueError):
        found.append(bytes.fromhex(word.removeprefix("0x")))
    with contextlib.suppress(ValueError):
        found.append(base64.b64decode(word, validate=True))
    for size in 32, 64:
        with contextlib.suppress(EncodingError):
            found.append(unbase58(word, size))
    return found


def _other_form(text: str) -> str:
    """Names a kind of key that is not read, or returns an empty text."""
    if "PRIVATE KEY" in text:
        return "a key in PEM or OpenSSH format"
    if text.startswith("{"):
        return "a JSON object, such as a wallet's keystore"
    if sum(bool(re.fullmatch("[A-Za-z][a-z]{2,7},?", word)) for word in text.split()) >= 12:
        return "a recovery phrase, of which `paradox wallet new --recover ADDRESS` makes a file"
    return ""


def _unarmour(data: bytes) -> bytes | None:
    """Returns the file of age in the data, and None if the key is not sealed."""
    if data.startswith(b"age-encryption.org/"):
        return data
    _, begin, rest = re.sub("[^A-Za-z0-9+/=]", "", _text(data)).partition("BEGINAGEENCRYPTEDFILE")
    body, end, _ = rest.partition("ENDAGEENCRYPTEDFILE")
    if begin and not end:
        raise ParadoxError("damaged: its last line is missing; copy all of it")
    try:
        return base64.b64decode(body) if begin else None
    except ValueError:
        raise ParadoxError("damaged: characters are missing or changed; copy it again") from None


def _open_box(key: bytes, last: int, box: bytes) -> bytes | None:
    """Opens a box of ChaCha20-Poly1305 whose nonce is zero but for its last byte."""
    try:
        return ChaCha20Poly1305(key).decrypt(last.to_bytes(12), box, None)
    except InvalidTag:
        return None


def _unseal(file: bytes, passphrase: str | None) -> bytes:
    """Decrypts a file of one chunk with a passphrase, by https://c2sp.org/age ("Header", "scrypt", "Payload")."""
    header = _AGE_HEADER.match(file)
    if header is None and re.search(rb"\n-> (X25519|ssh-)", file):
        raise ParadoxError("it is encrypted to a recipient, not a passphrase; open it with age -d -i")
    if header is None or int(header[3]) > _MAX_WORK:
        raise ParadoxError("damaged: its header cannot be read, or asks for too much work")
    if passphrase is None:
        raise ParadoxError("the key is sealed with a passphrase; pass it as the argument passphrase")

    salt, wrapped, mac = (base64.b64decode(header[i] + b"==") for i in (2, 4, 5))
    clean = unicodedata.normalize("NFC", passphrase.strip("".join(filter(is_blank, passphrase))))
    for spelling in dict.fromkeys([clean, passphrase.removesuffix("\n").removesuffix("\r")]):
        scrypt = Scrypt(b"age-encryption.org/v1/scrypt" + salt, 32, 1 << int(header[3]), 8, 1)
        file_key = _open_box(scrypt.derive(spelling.encode(errors="surrogateescape")), 0, wrapped)
        if file_key is None:
            continue

        payload = file[header.end() :]
        plain = _open_box(HKDF(SHA256(), 32, payload[:16], b"payload").derive(file_key), 1, payload[16:])
        signed = hmac.digest(HKDF(SHA256(), 32, None, b"header").derive(file_key), header[1], "sha256")
        if plain is None or not hmac.compare_digest(signed, mac):
            raise ParadoxError("damaged: characters are missing or changed; copy it again")
        return plain
    raise ParadoxError("the passphrase does not open it")
