"""A stand-in for Marzban, limited to VLESS with REALITY or with WebSocket over TLS."""

import base64
import hashlib
import json
import os
import random
import re
import socket
import subprocess
from pathlib import Path
from urllib.parse import quote, urlencode

import stand_in


class Panel:
    api_port = random.randrange(20000, 30000)
    poll_seconds = 10

    def __init__(self):
        text = Path(".env").read_text() if Path(".env").exists() else ""
        self.env = dict(re.findall(r'(?m)^(\w+) *= *"?(.*?)"?$', text)) | dict(os.environ)
        self.xray = self.env.get("XRAY_EXECUTABLE_PATH", "/usr/local/bin/xray")
        self.db = stand_in.connect(self.env["SQLALCHEMY_DATABASE_URL"].removeprefix("sqlite:///"))
        self.config = re.sub(r"(?m)^\s*(//|#).*", "", Path(self.env["XRAY_JSON"]).read_text())

    def clients(self, inbound):
        query = """SELECT user_id, username, settings FROM users JOIN proxies ON user_id = users.id
                   WHERE status IN ('active', 'on_hold') AND lower(type) = ?
                   AND proxies.id NOT IN (SELECT proxy_id FROM exclude_inbounds_association WHERE inbound_tag = ?)"""
        clients = {}
        for number, name, settings in self.db.execute(query, [inbound["protocol"], inbound["tag"]]):
            clients[name] = {"email": f"{number}.{name}"} | json.loads(settings)
            if inbound["streamSettings"]["network"] != "tcp":
                clients[name].pop("flow", None)
        return clients

    def start_xray(self):
        config = json.loads(self.config)
        for inbound in config["inbounds"]:
            inbound["settings"]["clients"].extend(self.clients(inbound).values())
        config.update(api={"tag": "API", "services": ["HandlerService", "StatsService", "LoggerService"]}, stats={})
        config["policy"] = {"levels": {"0": {"statsUserUplink": True, "statsUserDownlink": True}}}
        api = {"tag": "API_INBOUND", "listen": "127.0.0.1", "port": self.api_port, "protocol": "dokodemo-door"}
        config["inbounds"].insert(0, api | {"settings": {"address": "127.0.0.1"}})
        config["routing"]["rules"].insert(0, {"type": "field", "inboundTag": ["API_INBOUND"], "outboundTag": "API"})
        environment = {"XRAY_LOCATION_ASSET": self.env.get("XRAY_ASSETS_PATH", "/usr/local/share/xray")}
        engine = subprocess.Popen([self.xray, "run", "-config", "stdin:"], stdin=subprocess.PIPE, env=environment, text=True)
        with engine.stdin:
            json.dump(config, engine.stdin)
        return engine

    def listen(self):
        place = self.env.get("UVICORN_UDS") or int(self.env["UVICORN_PORT"])
        headers = {"support-url": "https://t.me/", "profile-title": "base64:U3Vic2NyaXB0aW9u", "profile-update-interval": "12"}
        stand_in.serve(place, self.env.get("UVICORN_SSL_CERTFILE"), self.env.get("UVICORN_SSL_KEYFILE"), self.links, headers)

    def subscriber(self, path):
        match = re.fullmatch(rf"/{self.env.get('XRAY_SUBSCRIPTION_PATH', 'sub')}/([\w-]+)([\w-]{{10}})/?", path)
        [[secret]] = self.db.execute("SELECT secret_key FROM jwt")
        if match and base64.urlsafe_b64encode(hashlib.sha256((match[1] + secret).encode()).digest()).decode().startswith(match[2]):
            return base64.urlsafe_b64decode(match[1] + "==").decode().split(",")[0]
        return None

    def links(self, _, path):
        name = self.subscriber(path)
        return [
            self.link(host, inbound, name, client)
            for inbound in json.loads(self.config)["inbounds"]
            if (client := self.clients(inbound).get(name))
            for host in self.db.execute("SELECT * FROM hosts WHERE inbound_tag = ? AND is_disabled IS NOT 1", [inbound["tag"]])
        ]

    def link(self, host, inbound, name, client):
        stream = inbound["streamSettings"]
        query = {"security": stream["security"], "type": stream["network"], "headerType": ""}
        if client.get("flow"):
            query["flow"] = client["flow"]
        query.update(path=host["path"] or stream.get("wsSettings", {}).get("path", ""), host=host["host"] or "", sni=host["sni"], fp="")
        if reality := stream.get("realitySettings"):
            keys = subprocess.check_output([self.xray, "x25519", "-i", reality["privateKey"]], text=True).splitlines()
            query.update(sni=host["sni"] or random.choice(reality["serverNames"]), fp="chrome")
            query.update(pbk=keys[1].split()[-1], sid=random.choice(reality["shortIds"]))
        if host["security"] != "inbound_default":
            query["security"] = host["security"]
        if host["fingerprint"] != "none":
            query["fp"] = host["fingerprint"]
        if host["fragment_setting"] and query["security"] == "tls":
            query["fragment"] = host["fragment_setting"]
        variables = {"SERVER_IP": own_address(), "USERNAME": name, "PROTOCOL": "VLESS", "TRANSPORT": stream["network"]}
        address, remark = (host[column].format_map(variables) for column in ("address", "remark"))
        return f"vless://{client['id']}@{address}:{host['port'] or inbound['port']}?{urlencode(query)}#{quote(remark)}"

    def add_traffic(self, email, _, size):
        self.db.execute("UPDATE users SET used_traffic = used_traffic + ? WHERE id = ?", [size, email.split(".")[0]])


def own_address():
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.connect(("site.test", 80))
        return probe.getsockname()[0]


stand_in.main(Panel)
