"""Keeps the connections to nodes open between requests. Proxies, redirects and errors remain those of urllib."""

import atexit
import functools
import http.client
import io
import select
import ssl
import threading
import time
import urllib.error
import urllib.request
from typing import Any, NamedTuple

from ._forks import PerProcess

# The longest answer in bytes: a status has a receipt, and a receipt the changes of members before it.
LONGEST = 16 << 20
# The seconds for which an idle connection is used again. Common proxies close theirs after five.
_MAX_IDLE_TIME = 4
# The idle connections that a process keeps. A node limits the connections of one address.
_MAX_IDLE = 8


class _Idle(NamedTuple):
    origin: tuple[str, str]
    since: float
    connection: http.client.HTTPConnection


class _Answer(io.BytesIO):
    """An answer that is read, with the members that urllib's handlers use."""

    def __init__(self, body: bytes, response: http.client.HTTPResponse) -> None:
        super().__init__(body)
        self.status = response.status
        self.headers = response.headers


def _is_quiet(connection: http.client.HTTPConnection) -> bool:
    """Reports whether the node has neither closed an idle connection nor sent anything on it."""
    if not hasattr(select, "poll"):
        return not select.select([connection.sock], [], [], 0)[0]

    poll = select.poll()  # It has no limit on the number of a socket.
    poll.register(connection.sock, select.POLLIN)
    return not poll.poll(0)


class _Pool:
    """The idle connections of one process. Each has one user at a time."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._idle: list[_Idle] = []  # the newest last

    def take(self, origin: tuple[str, str]) -> http.client.HTTPConnection | None:
        with self._lock:
            for idle in [idle for idle in reversed(self._idle) if idle.origin == origin]:
                self._idle.remove(idle)
                if time.monotonic() - idle.since < _MAX_IDLE_TIME and _is_quiet(idle.connection):
                    return idle.connection
                idle.connection.close()
        return None

    def keep(self, origin: tuple[str, str], connection: http.client.HTTPConnection) -> None:
        with self._lock:
            self._idle.append(_Idle(origin, time.monotonic(), connection))
            if len(self._idle) > _MAX_IDLE:
                self._idle.pop(0).connection.close()

    def close(self) -> None:
        with self._lock:
            while self._idle:
                self._idle.pop().connection.close()


_pool = PerProcess(_Pool)
atexit.register(lambda: _pool.get().close())


def _exchange(connection: http.client.HTTPConnection, request: urllib.request.Request) -> _Answer:
    """Sends a request, reads its answer, and returns the connection to the pool if it can serve another."""
    try:
        try:
            connection.request(request.get_method(), request.selector, request.data, dict(request.header_items()))
        except OSError as error:
            raise urllib.error.URLError(error) from error

        with connection.getresponse() as response:
            body = response.read(LONGEST + 1)
            is_whole = response.isclosed() and not response.length
    except BaseException:
        connection.close()
        raise

    if is_whole and connection.sock:
        _pool.get().keep((request.type, request.host), connection)
    else:
        connection.close()

    return _Answer(body, response)


@functools.lru_cache(maxsize=64)
def _is_direct(scheme: str, host: str | None) -> bool:
    """Reports whether a node is reached without a proxy. Reading the environment takes as long as a request."""
    if scheme not in ("http", "https") or not host:
        return False
    return scheme not in urllib.request.getproxies() or bool(urllib.request.proxy_bypass(host))


@functools.cache
def _tls() -> ssl.SSLContext:
    return ssl.create_default_context()


@functools.cache
def _opener() -> urllib.request.OpenerDirector:
    return urllib.request.build_opener()


def _send(request: urllib.request.Request, timeout: float) -> _Answer:
    if kept := _pool.get().take((request.type, request.host)):
        kept.sock.settimeout(timeout)
        try:
            return _exchange(kept, request)
        except OSError as error:
            # The node may have taken a submission. The answer to a repeat would hide that, so it stays uncertain.
            if request.data is not None or isinstance(getattr(error, "reason", error), TimeoutError):
                raise

    if request.type == "https":
        return _exchange(http.client.HTTPSConnection(request.host, timeout=timeout, context=_tls()), request)
    return _exchange(http.client.HTTPConnection(request.host, timeout=timeout), request)


def urlopen(request: urllib.request.Request, timeout: float) -> Any:
    """Does what urllib's function of this name does."""
    if not _is_direct(request.type, request.host):
        return _opener().open(request, timeout=timeout)

    answer = _send(request, timeout)
    if 200 <= answer.status < 300:
        return answer

    request.timeout = timeout  # A redirect takes it over.
    return _opener().error("http", request, answer, answer.status, "", answer.headers)
