"""A proxy for a PostgreSQL server that can drop the connection during a commit."""

import re
import socket
import threading
from pathlib import Path
from types import TracebackType
from typing import Self

from tests.support.harness import TIMEOUT_SECONDS

_SYNC_MESSAGE = b"S\0\0\0\4"
"""Makes the server answer a pipeline. The client may send its own only after the COMMIT."""


class PostgresProxy:
    """A proxy that forwards traffic in both directions.

    When `drop_next_commit` is set, the next commit reaches the server but its response is lost. Unless
    `allows_reconnect` is set, new connections are then refused as well.
    """

    def __init__(self, url: str, folder: Path) -> None:
        host = re.search(r"host=([^&]+)", url)
        assert host is not None, url
        port = re.search(r"port=(\d+)", url)
        name = f".s.PGSQL.{port[1] if port else 5432}"
        self._server = Path(host[1].replace("%2F", "/"), name)
        self.url = url.replace(host[1], str(folder))
        self.drop_next_commit = False
        self.allows_reconnect = True
        self._is_down = False
        self._committing: socket.socket | None = None
        self._committed = threading.Event()
        self._listener = socket.socket(socket.AF_UNIX)
        self._listener.bind(str(folder / name))
        self._listener.listen()
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, exc_type: type[BaseException] | None, exc: BaseException | None, traceback: TracebackType | None
    ) -> None:
        self._listener.close()

    def restore(self) -> None:
        """Wait until the server has committed, then accept connections again."""
        assert self._committed.wait(TIMEOUT_SECONDS)
        self._is_down = False

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return
            if self._is_down:
                client.close()
                continue
            server = socket.socket(socket.AF_UNIX)
            server.connect(str(self._server))
            threading.Thread(target=self._forward_requests, args=(client, server), daemon=True).start()
            threading.Thread(target=self._forward_responses, args=(server, client), daemon=True).start()

    def _forward_requests(self, client: socket.socket, server: socket.socket) -> None:
        try:
            while data := client.recv(65536):
                if self.drop_next_commit and b"COMMIT" in data:
                    self.drop_next_commit, self._is_down = False, not self.allows_reconnect
                    self._committing = server
                    client.shutdown(socket.SHUT_RDWR)  # The response is lost.
                    server.sendall(data + _SYNC_MESSAGE)
                    return
                server.sendall(data)
        except OSError:
            pass
        finally:
            client.close()

    def _forward_responses(self, server: socket.socket, client: socket.socket) -> None:
        try:
            while data := server.recv(65536):
                if server is self._committing:
                    self._committed.set()
                client.sendall(data)
        except OSError:
            pass
        finally:
            server.close()
