"""The secret of a merchant's subscriptions. The keys derive from its exact bytes, so it is never changed."""

import unicodedata

from .errors import IntentError

_MIN_BYTES = 32  # with so many, nobody can guess a secret from the public keys that it gives
_LAYOUT = "\t\n\v\f\r"  # the control characters that a text can have
_BYTE_ORDER_MARK = "\ufeff"


def checked_secret(secret: str | bytes, *, is_exact: bool) -> bytes:
    """Returns the bytes of a secret. `is_exact` accepts white space at its ends."""
    data = secret.encode() if isinstance(secret, str) else secret
    if not isinstance(data, bytes) or len(data) < _MIN_BYTES:
        detail = f"must have at least {_MIN_BYTES} bytes; make it once, with secrets.token_urlsafe(32)"
        raise IntentError("bad_encoding", "secret", detail)

    if not is_exact and _is_padded_text(data):
        detail = (
            "begins or ends with white space, such as a line break or a byte order mark, which changes every "
            "subscription's key. Remove the white space. If customers have already subscribed under exactly this "
            "secret, keep it as it is and pass exact_secret=True"
        )
        raise IntentError("bad_encoding", "secret", detail)
    return data


def _is_padded_text(data: bytes) -> bool:
    """Reports whether bytes are printable text with white space or a byte order mark at an end. Random ones are not."""
    try:
        text = data.decode()
    except UnicodeDecodeError:
        return False

    is_printable = all(c in _LAYOUT or unicodedata.category(c) != "Cc" for c in text)
    return is_printable and any(c.isspace() or c == _BYTE_ORDER_MARK for c in (text[0], text[-1]))
