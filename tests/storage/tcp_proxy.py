"""The line between us and a PostgreSQL server, which can be cut in the middle of a commit."""

from __future__ import annotations

import re
import socket
import threading
from pathlib import Path
from types import TracebackType
from typing import Self

from tests.support.harness import PATIENCE


class Wire:
    """Passes on what both sides say. When it is told to `cut`, the next commit reaches the server, and its answer does
    not come back. Unless `mends`, nobody can connect afterwards either."""

    def __init__(self, url: str, folder: Path) -> None:
        found = re.search(r"host=([^&]+)", url)
        assert found is not None, url
        port = re.search(r"port=(\d+)", url)
        name = f".s.PGSQL.{port[1] if port else 5432}"
        self._server = Path(found[1].replace("%2F", "/"), name)
        self.url = url.replace(found[1], str(folder))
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
        """The server can be reached again, and has done what it was told."""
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
            while said := client.recv(65536):
                if self.cut and b"COMMIT" in said:
                    self.cut, self._dead = False, not self.mends
                    self._committing = server
                    client.shutdown(socket.SHUT_RDWR)  # Whatever is answered does not arrive.
                    server.sendall(said)
                    return
                server.sendall(said)
        except OSError:
            pass
        finally:
            client.close()

    def _pass(self, server: socket.socket, client: socket.socket) -> None:
        try:
            while said := server.recv(65536):
                if server is self._committing:
                    self._committed.set()
                client.sendall(said)
        except OSError:
            pass
        finally:
            server.close()
