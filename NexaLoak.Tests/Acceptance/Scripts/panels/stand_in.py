"""What both stand-ins share: they run Xray, record its traffic counters and serve subscriptions."""

import base64
import ipaddress
import json
import signal
import socket
import sqlite3
import ssl
import subprocess
import sys
import threading
import time
from contextlib import closing
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


def varint(value):
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + varint(value >> 7)


def field(number, value):
    """Encodes an integer or bytes as a Protocol Buffers field."""
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def geo_list(code, entries):
    return field(1, field(1, code.encode()) + b"".join(field(2, entry) for entry in entries))


def networks(code, *ranges):
    return geo_list(code, (field(1, net.network_address.packed) + field(2, net.prefixlen) for net in map(ipaddress.ip_network, ranges)))


def domains(code, *names):
    with_subdomains = 2
    return geo_list(code, (field(1, with_subdomains) + field(2, name.encode()) for name in names))


def create(database, assets):
    """Creates the geo files, and the database from the SQL on standard input."""
    for directory in (database.parent, assets):
        directory.mkdir(parents=True, exist_ok=True)
    with closing(sqlite3.connect(database)) as connection:
        connection.executescript(sys.stdin.read())
    private = ("10.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16", "::1/128", "fc00::/7")
    (assets / "geoip.dat").write_bytes(networks("PRIVATE", *private))
    (assets / "geosite.dat").write_bytes(domains("OPENAI", "openai.com"))
    (assets / "geoip_IR.dat").write_bytes(networks("IR", "192.0.2.0/24"))
    (assets / "geosite_IR.dat").write_bytes(domains("IR", "ir", "bank.example.org"))


def connect(path):
    connection = sqlite3.connect(path, timeout=10, isolation_level=None, check_same_thread=False)
    connection.row_factory = sqlite3.Row
    return connection


class UnixServer(ThreadingHTTPServer):
    address_family = socket.AF_UNIX

    def server_bind(self):
        path = Path(self.server_address)
        path.unlink(missing_ok=True)
        self.socket.bind(self.server_address)
        path.chmod(0o666)


def serve(place, chain, key, find_links, headers, admit=lambda *_: (True, [])):
    """Serves find_links(host, path) in the background: over HTTPS on a port, or over HTTP on a Unix socket.

    admit(path, hardware_id) tells whether the device may have them, and which headers are set to true."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            path = self.path.split("?")[0]
            is_admitted, flags = admit(path, self.headers.get("X-HWID", "").strip())
            links = find_links(self.headers.get("Host", "").split(":")[0], path) if is_admitted else []
            body = base64.b64encode("\n".join(links).encode())
            self.send_response(200 if links else 404)
            self.send_header("Content-Type", "text/plain; charset=utf-8")
            self.send_header("Content-Length", str(len(body)))
            for name in flags:
                self.send_header(name, "true")
            if links:
                self.send_header("Subscription-Userinfo", "upload=0; download=0; total=0; expire=0")
                for name, value in headers.items():
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            """Keeps tokens out of the journal, which tests search for secrets."""

    if isinstance(place, str):
        server = UnixServer(place, Handler)
    else:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(chain, key)
        server = ThreadingHTTPServer(("", place), Handler)
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def collect_traffic(panel):
    command = [panel.xray, "api", "statsquery", f"--server=127.0.0.1:{panel.api_port}", "-reset", "-pattern", "user>>>"]
    result = subprocess.run(command, capture_output=True, check=False)
    if result.returncode != 0:
        return
    for counter in json.loads(result.stdout).get("stat", []):
        _, email, _, direction = counter["name"].split(">>>")
        if size := int(counter.get("value", 0)):
            panel.add_traffic(email, direction, size)


def main(panel_class):
    if sys.argv[1:2] == ["create"]:
        create(*map(Path, sys.argv[2:]))
        return
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    panel = panel_class()
    engine = panel.start_xray()
    try:
        panel.listen()
        while True:
            time.sleep(panel.poll_seconds)
            if engine.poll() is None:
                collect_traffic(panel)
            else:
                engine = panel.start_xray()
    finally:
        # Like the real panels, this loses the traffic since the last poll.
        engine.terminate()
        engine.wait()
