-- The database of 3x-ui 3.7, with two inbounds and three customers. All keys are for tests only.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;

CREATE TABLE `users` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `username` text, `password` text, `login_epoch` integer DEFAULT 0
);
INSERT INTO users VALUES(1,'admin','!',0);

CREATE TABLE `settings` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `key` text, `value` text
);
INSERT INTO settings VALUES(1,'webPort','2053');
INSERT INTO settings VALUES(2,'webBasePath','/Qm4tX8vB2nLc7RdK1s/');
INSERT INTO settings VALUES(3,'webCertFile','/root/cert/panel.example.com/fullchain.pem');
INSERT INTO settings VALUES(4,'webKeyFile','/root/cert/panel.example.com/privkey.pem');
INSERT INTO settings VALUES(5,'subCertFile','/root/cert/panel.example.com/fullchain.pem');
INSERT INTO settings VALUES(6,'subKeyFile','/root/cert/panel.example.com/privkey.pem');
INSERT INTO settings VALUES(7,'xrayTemplateConfig','{
  "api": {"services": ["HandlerService", "LoggerService", "StatsService", "RoutingService"], "tag": "api"},
  "inbounds": [
    {
      "listen": "127.0.0.1",
      "port": 62789,
      "protocol": "tunnel",
      "settings": {"rewriteAddress": "127.0.0.1"},
      "tag": "api"
    }
  ],
  "log": {"access": "none", "dnsLog": false, "error": "", "loglevel": "warning", "maskAddress": ""},
  "metrics": {"listen": "127.0.0.1:11111", "tag": "metrics_out"},
  "outbounds": [
    {
      "protocol": "freedom",
      "settings": {
        "domainStrategy": "AsIs",
        "finalRules": [{"action": "block", "ip": ["geoip:private"]}, {"action": "allow"}]
      },
      "tag": "direct"
    },
    {"protocol": "blackhole", "settings": {}, "tag": "blocked"},
    {
      "tag": "warp",
      "protocol": "wireguard",
      "settings": {
        "mtu": 1420,
        "secretKey": "uMvXQ4ughSAgdX7Zj7QYFHWEp5DsJgY3s9NrnAXvVXY=",
        "address": ["172.16.0.2/32", "2001:db8:110::2/128"],
        "reserved": [78, 135, 76],
        "domainStrategy": "ForceIPv4v6",
        "peers": [
          {
            "publicKey": "Nc629ZGx2YYZ1L2TErv+UQgJZjQsbr4jIebYDPocjyI=",
            "endpoint": "warp.example.org:2408"
          }
        ],
        "noKernelTun": true
      }
    }
  ],
  "policy": {
    "levels": {"0": {"statsUserDownlink": true, "statsUserUplink": true}},
    "system": {
      "statsInboundDownlink": true,
      "statsInboundUplink": true,
      "statsOutboundDownlink": false,
      "statsOutboundUplink": false
    }
  },
  "routing": {
    "domainStrategy": "AsIs",
    "rules": [
      {"inboundTag": ["api"], "outboundTag": "api", "type": "field"},
      {"ip": ["geoip:private"], "outboundTag": "blocked", "type": "field"},
      {"outboundTag": "blocked", "protocol": ["bittorrent"], "type": "field"},
      {"type": "field", "outboundTag": "blocked", "domain": ["ext:geosite_IR.dat:ir"]},
      {"type": "field", "outboundTag": "warp", "domain": ["geosite:openai", "domain:chat.example.org"]}
    ]
  },
  "stats": {}
}');

CREATE TABLE `inbounds` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `user_id` integer, `up` integer, `down` integer, `total` integer, `remark` text,
  `sub_sort_index` integer DEFAULT 1, `enable` numeric, `expiry_time` integer, `traffic_reset` text DEFAULT 'never',
  `traffic_reset_day` integer DEFAULT 1, `last_traffic_reset_time` integer DEFAULT 0, `listen` text, `port` integer,
  `protocol` text, `settings` text, `stream_settings` text, `tag` text UNIQUE, `sniffing` text, `node_id` integer,
  `share_addr_strategy` text DEFAULT 'node', `share_addr` text, `disable_flow` numeric DEFAULT false, `origin_node_guid` text
);
INSERT INTO inbounds VALUES(1,1,0,0,0,'Reality',1,1,0,'never',1,0,'',443,'vless','{
  "clients": [
    {
      "id": "5f1c8a52-3b7e-4d09-9a41-6c2e8f70b1a1",
      "email": "anna",
      "flow": "xtls-rprx-vision",
      "limitIp": 0,
      "totalGB": 107374182400,
      "expiryTime": 2145916800000,
      "enable": true,
      "tgId": 0,
      "subId": "k3v9x2m7q1w8e5rt",
      "comment": "",
      "reset": 0
    },
    {
      "id": "b82d47e6-90c5-4f3a-8e17-d4a95c31f2b2",
      "email": "ben",
      "flow": "xtls-rprx-vision",
      "limitIp": 0,
      "totalGB": 0,
      "expiryTime": 0,
      "enable": true,
      "tgId": 0,
      "subId": "p6d4h8s2z7n1c5yu",
      "comment": "",
      "reset": 0
    },
    {
      "id": "c47a19d3-62f8-4b5c-a0e9-71b3d8e6a4c3",
      "email": "cora",
      "flow": "xtls-rprx-vision",
      "limitIp": 0,
      "totalGB": 0,
      "expiryTime": 0,
      "enable": false,
      "tgId": 0,
      "subId": "f9j2b6t4g8a3l7xo",
      "comment": "",
      "reset": 0
    }
  ],
  "decryption": "none",
  "encryption": "none"
}','{
  "network": "tcp",
  "security": "reality",
  "externalProxy": [],
  "realitySettings": {
    "show": false,
    "xver": 0,
    "target": "www.gstatic.com:443",
    "serverNames": ["www.gstatic.com"],
    "privateKey": "-NIKEqFxlLVT2YseUstJphdX36V86-zXJ90l2ZfkxXk",
    "minClientVer": "",
    "maxClientVer": "",
    "maxTimediff": 0,
    "shortIds": ["6ba85179e30d4fc2", "9f", "41c7d2", "e08b35a7c1"],
    "mldsa65Seed": "",
    "settings": {
      "publicKey": "daKK9_SeRHFiYxVZ_MP9Jp05eLmajwx_daYwx-BsO0Y",
      "fingerprint": "chrome",
      "serverName": "",
      "spiderX": "/",
      "mldsa65Verify": ""
    }
  },
  "tcpSettings": {"acceptProxyProtocol": false, "header": {"type": "none"}}
}','in-443-tcp','{
  "enabled": true,
  "destOverride": ["http", "tls", "quic", "fakedns"],
  "metadataOnly": false,
  "routeOnly": false
}',NULL,'node','',0,'');
INSERT INTO inbounds VALUES(2,1,0,0,0,'WS',1,1,0,'never',1,0,'',8443,'vless','{
  "clients": [
    {
      "id": "5f1c8a52-3b7e-4d09-9a41-6c2e8f70b1a1",
      "email": "anna",
      "flow": "",
      "limitIp": 0,
      "totalGB": 107374182400,
      "expiryTime": 2145916800000,
      "enable": true,
      "tgId": 0,
      "subId": "k3v9x2m7q1w8e5rt",
      "comment": "",
      "reset": 0
    },
    {
      "id": "b82d47e6-90c5-4f3a-8e17-d4a95c31f2b2",
      "email": "ben",
      "flow": "",
      "limitIp": 0,
      "totalGB": 0,
      "expiryTime": 0,
      "enable": true,
      "tgId": 0,
      "subId": "p6d4h8s2z7n1c5yu",
      "comment": "",
      "reset": 0
    },
    {
      "id": "c47a19d3-62f8-4b5c-a0e9-71b3d8e6a4c3",
      "email": "cora",
      "flow": "",
      "limitIp": 0,
      "totalGB": 0,
      "expiryTime": 0,
      "enable": false,
      "tgId": 0,
      "subId": "f9j2b6t4g8a3l7xo",
      "comment": "",
      "reset": 0
    }
  ],
  "decryption": "none",
  "encryption": "none"
}','{
  "network": "ws",
  "security": "tls",
  "externalProxy": [],
  "tlsSettings": {
    "serverName": "panel.example.com",
    "minVersion": "1.2",
    "maxVersion": "1.3",
    "cipherSuites": "",
    "rejectUnknownSni": false,
    "disableSystemRoot": false,
    "enableSessionResumption": false,
    "certificates": [
      {
        "certificateFile": "/root/cert/panel.example.com/fullchain.pem",
        "keyFile": "/root/cert/panel.example.com/privkey.pem",
        "ocspStapling": 0,
        "oneTimeLoading": false,
        "usage": "encipherment",
        "buildChain": false
      }
    ],
    "alpn": ["http/1.1"],
    "echServerKeys": "",
    "settings": {"fingerprint": "chrome", "echConfigList": "", "pinnedPeerCertSha256": [], "verifyPeerCertByName": ""}
  },
  "wsSettings": {"acceptProxyProtocol": false, "path": "/stream", "host": "", "headers": {}, "heartbeatPeriod": 0}
}','in-8443-tcp','{
  "enabled": true,
  "destOverride": ["http", "tls", "quic", "fakedns"],
  "metadataOnly": false,
  "routeOnly": false
}',NULL,'node','',0,'');

CREATE TABLE `clients` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `email` text UNIQUE, `sub_id` text, `uuid` text, `password` text, `auth` text,
  `flow` text, `security` text, `reverse` text, `wg_private_key` text, `wg_public_key` text, `wg_allowed_ips` text,
  `wg_pre_shared_key` text, `wg_keep_alive` integer DEFAULT 0, `secret` text, `ad_tag` text DEFAULT '', `limit_ip` integer,
  `limit_hwid` integer DEFAULT 0, `total_gb` integer, `expiry_time` integer, `enable` numeric DEFAULT true, `tg_id` integer,
  `group_name` text DEFAULT '', `comment` text, `reset` integer DEFAULT 0, `reset_day` integer DEFAULT 0,
  `reset_max` integer DEFAULT 0, `traffic_reset` text DEFAULT 'never', `traffic_reset_day` integer DEFAULT 1, `created_at` integer,
  `updated_at` integer, `sync_orphaned_at` integer DEFAULT 0
);
INSERT INTO clients VALUES(1,'anna','k3v9x2m7q1w8e5rt','5f1c8a52-3b7e-4d09-9a41-6c2e8f70b1a1','','','xtls-rprx-vision','','','','','',
  '',0,'','',0,0,107374182400,2145916800000,1,0,'','',0,0,0,'never',1,1767225600000,1767225600000,0);
INSERT INTO clients VALUES(2,'ben','p6d4h8s2z7n1c5yu','b82d47e6-90c5-4f3a-8e17-d4a95c31f2b2','','','xtls-rprx-vision','','','','','','',
  0,'','',0,0,0,0,1,0,'','',0,0,0,'never',1,1767225600000,1767225600000,0);
INSERT INTO clients VALUES(3,'cora','f9j2b6t4g8a3l7xo','c47a19d3-62f8-4b5c-a0e9-71b3d8e6a4c3','','','xtls-rprx-vision','','','','','',
  '',0,'','',0,0,0,0,0,0,'','',0,0,0,'never',1,1767225600000,1767225600000,0);

CREATE TABLE `client_hwids` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `sub_id` text NOT NULL, `hwid_hash` text NOT NULL, `first_seen` integer, `last_seen` integer,
  `user_agent` text, `device_os` text, `os_version` text, `device_model` text, UNIQUE (`sub_id`,`hwid_hash`)
);

CREATE TABLE `client_inbounds` (
  `client_id` integer, `inbound_id` integer, `flow_override` text, `created_at` integer, PRIMARY KEY (`client_id`,`inbound_id`)
);
INSERT INTO client_inbounds VALUES(1,1,'xtls-rprx-vision',1767225600000);
INSERT INTO client_inbounds VALUES(1,2,'',1767225600000);
INSERT INTO client_inbounds VALUES(2,1,'xtls-rprx-vision',1767225600000);
INSERT INTO client_inbounds VALUES(2,2,'',1767225600000);
INSERT INTO client_inbounds VALUES(3,1,'xtls-rprx-vision',1767225600000);
INSERT INTO client_inbounds VALUES(3,2,'',1767225600000);

CREATE TABLE `client_traffics` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `inbound_id` integer, `enable` numeric, `email` text UNIQUE, `up` integer,
  `down` integer, `expiry_time` integer, `total` integer, `reset` integer DEFAULT 0, `reset_day` integer DEFAULT 0,
  `reset_max` integer DEFAULT 0, `reset_count` integer DEFAULT 0, `last_online` integer DEFAULT 0,
  `last_sub_fetch` integer DEFAULT 0
);
INSERT INTO client_traffics VALUES(1,1,1,'anna',1073741824,4294967296,2145916800000,107374182400,0,0,0,0,0,0);
INSERT INTO client_traffics VALUES(2,1,1,'ben',1073741824,4294967296,0,0,0,0,0,0,0,0);
INSERT INTO client_traffics VALUES(3,1,0,'cora',1073741824,4294967296,0,0,0,0,0,0,0,0);

CREATE TABLE `inbound_fallbacks` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `master_id` integer, `child_id` integer, `name` text, `alpn` text, `path` text,
  `dest` text, `xver` integer, `sort_order` integer DEFAULT 0
);

CREATE TABLE `hosts` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `group_id` text, `inbound_id` integer, `sort_order` integer DEFAULT 0, `remark` text,
  `server_description` text, `is_disabled` numeric DEFAULT false, `is_hidden` numeric DEFAULT false, `tags` text, `address` text,
  `port` integer DEFAULT 0, `security` text DEFAULT 'same', `sni` text, `host_header` text, `path` text, `alpn` text,
  `fingerprint` text, `override_sni_from_address` numeric, `keep_sni_blank` numeric, `pinned_peer_cert_sha256` text,
  `verify_peer_cert_by_name` text, `allow_insecure` numeric, `ech_config_list` text, `mux_params` text, `sockopt_params` text,
  `final_mask` text, `vless_route` text, `exclude_from_sub_types` text, `mihomo_ip_version` text, `mihomo_x25519` numeric,
  `shuffle_host` numeric, `node_guids` text, `created_at` integer, `updated_at` integer
);

CREATE TABLE `outbound_subscriptions` (
  `id` integer PRIMARY KEY AUTOINCREMENT, `remark` text, `url` text, `enabled` numeric DEFAULT true,
  `allow_private` numeric DEFAULT false, `allow_insecure` numeric DEFAULT false, `tag_prefix` text,
  `update_interval` integer DEFAULT 600, `priority` integer DEFAULT 0, `prepend` numeric DEFAULT false, `last_updated` integer,
  `last_error` text, `last_fetched_outbounds` text, `link_identities` text, `created_at` integer, `updated_at` integer
);
COMMIT;
