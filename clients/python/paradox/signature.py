"""Ed25519 by the network's rules (docs/spec/intent.md)."""

import os
import stat

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from . import _keyfile
from .encoding import base58
from .errors import ParadoxError

_FIELD = 2**255 - 19
# The y coordinates of the eight points of small order. For such a key, anyone can sign anything under a lax rule.
_SMALL = {
    0,
    1,
    _FIELD - 1,
    int.from_bytes(bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"), "little"),
    int.from_bytes(bytes.fromhex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"), "little"),
}


def _small(point: bytes) -> bool:
    y = int.from_bytes(point, "little") & (1 << 255) - 1
    return y % _FIELD in _SMALL


def verify_signature(key: bytes, message: bytes, signature: bytes) -> bool:
    """Reports whether a signature holds by the strict rule. The library checks all of it except the order of the points."""
    if len(signature) != 64 or _small(key) or _small(signature[:32]):
        return False
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, message)
    except (InvalidSignature, ValueError):
        return False
    return True


def verify_cofactored(key: bytes, message: bytes, signature: bytes) -> bool:
    """Reports whether a signature holds by the cofactored rule, which multiplies the equation by 8."""
    if verify_signature(key, message, signature):
        return True
    if _small(key) or _small(signature[:32]):
        return False

    # Only a crafted or a wrong signature gets here, so most programs never load this second library.
    from Crypto.Signature import eddsa

    try:
        eddsa.new(eddsa.import_public_key(key), "rfc8032").verify(message, signature)
    except ValueError:
        return False
    return True


class Keypair:
    """A signing key of a wallet, or of a session."""

    def __init__(self, seed: bytes):
        """Takes the 32 bytes of the secret half."""
        self._key = Ed25519PrivateKey.from_private_bytes(seed)
        self.public = self._key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
        self.address = base58(self.public)

    @classmethod
    def read(cls, path: str, *, passphrase: str | None = None) -> "Keypair":
        """Reads a key file in any form that the command line reads; a sealed one needs its passphrase.

        A file that other users can read is refused."""
        with open(path, "rb") as file:
            if os.name == "posix" and os.fstat(file.fileno()).st_mode & (stat.S_IRWXG | stat.S_IRWXO):
                raise ParadoxError(f"{path} can be read by other users; run: chmod 600 {path}")
            data = file.read(_keyfile.MAX_BYTES + 1)
        try:
            return cls(_keyfile.parse_seed(data, passphrase))
        except ParadoxError as error:
            raise ParadoxError(f"{path}: {error}") from None

    def sign(self, message: bytes) -> bytes:
        """Returns the 64 bytes of the signature."""
        return self._key.sign(message)
