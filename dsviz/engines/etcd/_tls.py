"""A certificate that keeps the machine's other users out of a cluster.

etcd's passwords would not do: they leave its peer ports open, and a login needs a quorum.
"""

from __future__ import annotations

import os
import shutil
import ssl
import subprocess
from pathlib import Path

from dsviz.engines.ports import HOST
from dsviz.errors import DsvizError

#: The certificate is its own authority, and identifies every member and every client.
CERTIFICATE, KEY = "tls.crt", "tls.key"
# It has no common name, which etcd would take for a user's.
_REQUEST = f"""\
[req]
prompt = no
distinguished_name = name
x509_extensions = extensions
[name]
O = dsviz
[extensions]
basicConstraints = critical, CA:TRUE
keyUsage = critical, digitalSignature, keyCertSign
extendedKeyUsage = serverAuth, clientAuth
subjectAltName = IP:{HOST}
"""


def problem() -> str | None:
    """Return what keeps us from making a certificate, or None."""
    if shutil.which("openssl"):
        return None
    return "etcd's certificate needs openssl: install it with your package manager"


def create(folder: Path) -> None:
    """Write a new certificate and its key into a private folder. Raises DsvizError."""
    if reason := problem():
        raise DsvizError(reason)
    request = folder / "tls.cnf"
    request.write_text(_REQUEST, encoding="ascii")
    command = ["openssl", "req", "-x509", "-config", request.name, "-days", "365", "-sha256"]
    command += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1"]
    command += ["-pkeyopt", "ec_param_enc:named_curve"]  # not the default of LibreSSL
    command += ["-nodes", "-keyout", KEY, "-out", CERTIFICATE]
    env = os.environ | {"OPENSSL_CONF": request.name}
    done = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, check=False)
    request.unlink()
    if done.returncode:
        raise DsvizError(f"openssl could not make etcd's certificate: {done.stderr.strip()[-200:]}")


def server_options(folder: Path) -> dict[str, str]:
    """Return etcd's options that demand the certificate from clients and peers."""
    options = {"cert-file": str(folder / CERTIFICATE), "key-file": str(folder / KEY)}
    options |= {"trusted-ca-file": options["cert-file"], "client-cert-auth": "true"}
    return options | {f"peer-{name}": value for name, value in options.items()}


def client_context(folder: Path) -> ssl.SSLContext:
    """Return what a client connects with."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(folder / CERTIFICATE)
    context.load_cert_chain(folder / CERTIFICATE, folder / KEY)
    return context
