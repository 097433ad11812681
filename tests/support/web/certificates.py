"""Certificates for servers on loopback."""

import subprocess
from pathlib import Path


def make_certificate(folder: Path, host: str = "localhost") -> tuple[Path, Path]:
    """Write a self-signed `certificate.pem` and its `key.pem` to a folder, and return their paths."""
    command = (
        f"openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN={host}"
        " -keyout key.pem -out certificate.pem"
    )
    subprocess.run(command.split(), cwd=folder, check=True, capture_output=True)
    return folder / "certificate.pem", folder / "key.pem"
