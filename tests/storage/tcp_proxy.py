"""A proxy for a PostgreSQL server that can drop the connection during a commit."""

from __future__ import annotations

import re
import socket
import threading
from pathlib import Path
from types import TracebackType
from typing import Self

from tests.support.harness import PATIENCE


class Wire:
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
        self.cut = False
        self.mends = True
        self._dead = False
        self._committing: socket.socket | None = None
        self._committed = threading.Event()
        self._listener = socket.socket(socket.AF_UNIX)
        self._listener.bind(str(folder / name))
        self._listener.listen()
        threading.Thread(target=self._accept, daemon=True).start()

    def __enter__(self) -> Self:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, fault: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._listener.close()

    def mend(self) -> None:
        """Wait until the server has committed, then accept connections again."""
        assert self._committed.wait(PATIENCE)
        self._dead = False

    def _accept(self) -> None:
        while True:
            try:
                client, _ = self._listener.accept()
            except OSError:
                return
            if self._dead:
                client.close()
                continue
            server = socket.socket(socket.AF_UNIX)
            server.connect(str(self._server))
            threading.Thread(target=self._ask, args=(client, server), daemon=True).start()
            threading.Thread(target=self._pass, args=(server, client), daemon=True).start()

    def _ask(self, client: socket.socket, server: socket.socket) -> None:
        try:
            while data := client.recv(65536):
                if self.cut and b"COMMIT" in data:
                    self.cut, self._dead = False, not self.mends
                    self._committing = server
                    client.shutdown(socket.SHUT_RDWR)  # The response is lost.
                    server.sendall(data)
                    return
                server.sendall(data)
        except OSError:
            pass
        finally:
            client.close()

    def _pass(self, server: socket.socket, client: socket.socket) -> None:
        try:
            while data := server.recv(65536):
                if server is self._committing:
                    self._committed.set()
                client.sendall(data)
        except OSError:
            pass
        finally:
            server.close()
