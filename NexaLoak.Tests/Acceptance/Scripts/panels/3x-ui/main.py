"""A stand-in for 3x-ui 3.7, limited to VLESS with REALITY or with WebSocket over TLS."""

import hashlib
import json
import random
import subprocess
from pathlib import Path
from urllib.parse import quote, urlencode

import stand_in


class Panel:
    api_port = 62789
    poll_seconds = 5

    def __init__(self):
        self.xray = next(Path("bin").glob("xray-linux-*"))
        self.db = stand_in.connect("/etc/x-ui/x-ui.db")
        self.db.execute("PRAGMA journal_mode=WAL")
        self.settings = {"subPort": "2096", "subPath": "/sub/"} | dict(self.db.execute("SELECT key, value FROM settings"))

    def inbounds(self):
        return self.db.execute("SELECT * FROM inbounds WHERE enable").fetchall()

    def clients(self, inbound):
        query = """SELECT email, uuid, sub_id, flow_override FROM clients JOIN client_inbounds ON client_id = id
                   WHERE inbound_id = ? AND enable AND email NOT IN (SELECT email FROM client_traffics WHERE NOT enable)"""
        return self.db.execute(query, [inbound["id"]]).fetchall()

    def start_xray(self):
        config = json.loads(self.settings["xrayTemplateConfig"])
        for row in self.inbounds():
            settings, stream, sniffing = (json.loads(row[column]) for column in ("settings", "stream_settings", "sniffing"))
            settings.pop("encryption", None)
            settings["clients"] = [{"email": client["email"], "id": client["uuid"]} | flow(client) for client in self.clients(row)]
            stream.pop("externalProxy", None)
            stream.get(stream["security"] + "Settings", {}).pop("settings", None)
            inbound = {"listen": row["listen"] or "0.0.0.0", "port": row["port"], "protocol": row["protocol"], "tag": row["tag"]}
            config["inbounds"].append(inbound | {"settings": settings, "streamSettings": stream, "sniffing": sniffing})
        Path("bin/config.json").write_text(json.dumps(config, indent=2))
        return subprocess.Popen([self.xray, "-c", "bin/config.json"], env={})

    def listen(self):
        for prefix, find_links in (("web", lambda *_: []), ("sub", self.links)):
            port, chain, key = (self.settings[prefix + name] for name in ("Port", "CertFile", "KeyFile"))
            stand_in.serve(int(port), chain, key, find_links, {"Profile-Update-Interval": "12"}, self.admit)

    def admit(self, path, hardware_id):
        """The highest limit among a subscription's enabled clients holds for all of them. A new ID takes a slot."""
        token = path.removeprefix(self.settings["subPath"])
        [[limit]] = self.db.execute("SELECT max(limit_hwid) FROM clients WHERE sub_id = ? AND enable", [token])
        if not limit:
            return True, []
        if len(hardware_id) < 6:
            return False, ["X-Hwid-Active", "X-Hwid-Not-Supported"]
        digest = hashlib.sha256(hardware_id.encode()).hexdigest()
        known = {row[0] for row in self.db.execute("SELECT hwid_hash FROM client_hwids WHERE sub_id = ?", [token])}
        if digest not in known and len(known) >= limit:
            return False, ["X-Hwid-Active", "X-Hwid-Limit", "X-Hwid-Max-Devices-Reached"]
        self.db.execute("INSERT OR IGNORE INTO client_hwids (sub_id, hwid_hash) VALUES (?, ?)", [token, digest])
        return True, ["X-Hwid-Active"] + (["X-Hwid-Limit"] if len(known | {digest}) >= limit else [])

    def links(self, host, path):
        return [
            link(self.settings.get("subDomain") or host, inbound, client)
            for inbound in self.inbounds()
            for client in self.clients(inbound)
            if path == self.settings["subPath"] + client["sub_id"]
        ]

    def add_traffic(self, email, direction, size):
        column = direction.removesuffix("link")
        self.db.execute(f"UPDATE client_traffics SET {column} = {column} + ? WHERE email = ?", [size, email])


def flow(client):
    return {"flow": client["flow_override"]} if client["flow_override"] else {}


def link(host, inbound, client):
    stream = json.loads(inbound["stream_settings"])
    security = stream[stream["security"] + "Settings"]
    hints = security["settings"]
    query = {"type": stream["network"], "encryption": "none", "security": stream["security"], "fp": hints["fingerprint"]} | flow(client)
    if stream["security"] == "reality":
        query.update(pbk=hints["publicKey"], sni=random.choice(security["serverNames"]), sid=random.choice(security["shortIds"]))
        query["spx"] = "/" + hashlib.sha256(f"{hints['spiderX']}|{client['sub_id']}".encode()).hexdigest()[:15]
    else:
        websocket = stream["wsSettings"]
        query.update(sni=security["serverName"], alpn=",".join(security["alpn"]), path=websocket["path"], host=websocket["host"])
    remark = quote(f"{inbound['remark']}-{client['email']}")
    return f"vless://{client['uuid']}@{host}:{inbound['port']}?{urlencode(sorted(query.items()))}#{remark}"


stand_in.main(Panel)
