-- The database of Marzban 0.8, with two hosts and three customers. All keys are for tests only.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;

CREATE TABLE alembic_version (
  version_num VARCHAR(32) NOT NULL, PRIMARY KEY (version_num)
);
INSERT INTO alembic_version VALUES('2b231de97dc3');

CREATE TABLE jwt (
  id INTEGER NOT NULL, secret_key VARCHAR(64), PRIMARY KEY (id)
);
INSERT INTO jwt VALUES(1,'9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08');

CREATE TABLE admins (
  id INTEGER NOT NULL, username VARCHAR(34), hashed_password VARCHAR(128), created_at DATETIME, is_sudo BOOLEAN,
  password_reset_at DATETIME, telegram_id BIGINT, discord_webhook VARCHAR(1024), users_usage BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (id)
);
INSERT INTO admins VALUES(1,'admin','!','2026-01-01 00:00:00.000000',1,NULL,NULL,NULL,0);
INSERT INTO admins VALUES(2,'reseller','!','2026-01-01 00:00:00.000000',0,NULL,NULL,NULL,0);

CREATE TABLE users (
  id INTEGER NOT NULL, username VARCHAR(34), status VARCHAR(8), used_traffic BIGINT, data_limit BIGINT,
  data_limit_reset_strategy VARCHAR(8) NOT NULL DEFAULT 'no_reset', expire INTEGER, admin_id INTEGER, sub_revoked_at DATETIME,
  sub_updated_at DATETIME, sub_last_user_agent VARCHAR(512), created_at DATETIME, note VARCHAR(500), online_at DATETIME,
  on_hold_expire_duration BIGINT, on_hold_timeout DATETIME, auto_delete_in_days INTEGER, edit_at DATETIME,
  last_status_change DATETIME, PRIMARY KEY (id)
);
INSERT INTO users VALUES(1,'anna','active',5368709120,107374182400,'no_reset',2145916800,1,NULL,NULL,NULL,'2026-01-01 00:00:00.000000',
  NULL,NULL,NULL,NULL,NULL,NULL,'2026-01-01 00:00:00.000000');
INSERT INTO users VALUES(2,'ben','active',5368709120,NULL,'no_reset',NULL,2,NULL,NULL,NULL,'2026-01-01 00:00:00.000000',NULL,NULL,NULL,
  NULL,NULL,NULL,'2026-01-01 00:00:00.000000');
INSERT INTO users VALUES(3,'cora','disabled',5368709120,NULL,'no_reset',NULL,1,NULL,NULL,NULL,'2026-01-01 00:00:00.000000',NULL,NULL,
  NULL,NULL,NULL,NULL,'2026-01-01 00:00:00.000000');

CREATE TABLE proxies (
  id INTEGER NOT NULL, user_id INTEGER, type VARCHAR(11), settings JSON, PRIMARY KEY (id)
);
INSERT INTO proxies VALUES(1,1,'VLESS','{"id": "5f1c8a52-3b7e-4d09-9a41-6c2e8f70b1a1", "flow": "xtls-rprx-vision"}');
INSERT INTO proxies VALUES(2,2,'VLESS','{"id": "b82d47e6-90c5-4f3a-8e17-d4a95c31f2b2", "flow": "xtls-rprx-vision"}');
INSERT INTO proxies VALUES(3,3,'VLESS','{"id": "c47a19d3-62f8-4b5c-a0e9-71b3d8e6a4c3", "flow": "xtls-rprx-vision"}');

CREATE TABLE inbounds (
  id INTEGER NOT NULL, tag VARCHAR(256), PRIMARY KEY (id)
);
INSERT INTO inbounds VALUES(1,'VLESS TCP REALITY');
INSERT INTO inbounds VALUES(2,'VLESS WS TLS');

CREATE TABLE hosts (
  id INTEGER NOT NULL, remark VARCHAR(256), address VARCHAR(256), port INTEGER, path VARCHAR(256), sni VARCHAR(1000),
  host VARCHAR(1000), security VARCHAR(15) NOT NULL DEFAULT 'inbound_default', alpn VARCHAR(14) NOT NULL DEFAULT 'none',
  fingerprint VARCHAR(10) NOT NULL DEFAULT 'none', inbound_tag VARCHAR(256), allowinsecure BOOLEAN, is_disabled BOOLEAN,
  mux_enable BOOLEAN NOT NULL DEFAULT 0, fragment_setting VARCHAR(100), noise_setting VARCHAR(2000),
  random_user_agent BOOLEAN NOT NULL DEFAULT 0, use_sni_as_host BOOLEAN NOT NULL DEFAULT 0, PRIMARY KEY (id)
);
INSERT INTO hosts VALUES(1,'🚀 Marz ({USERNAME}) [{PROTOCOL} - {TRANSPORT}]','{SERVER_IP}',NULL,NULL,NULL,NULL,'inbound_default','none',
  'none','VLESS TCP REALITY',NULL,0,0,NULL,NULL,0,0);
INSERT INTO hosts VALUES(2,'🚀 Marz ({USERNAME}) [{PROTOCOL} - {TRANSPORT}]','panel.example.com',NULL,NULL,'panel.example.com',
  'panel.example.com','inbound_default','none','none','VLESS WS TLS',NULL,0,0,NULL,NULL,0,0);

CREATE TABLE exclude_inbounds_association (
  proxy_id INTEGER, inbound_tag VARCHAR(256)
);

CREATE TABLE next_plans (
  id INTEGER NOT NULL, user_id INTEGER, data_limit BIGINT, expire INTEGER, add_remaining_traffic BOOLEAN NOT NULL DEFAULT 0,
  fire_on_either BOOLEAN NOT NULL DEFAULT 0, PRIMARY KEY (id)
);

CREATE TABLE user_usage_logs (
  id INTEGER NOT NULL, user_id INTEGER, used_traffic_at_reset BIGINT, reset_at DATETIME, PRIMARY KEY (id)
);

CREATE TABLE nodes (
  id INTEGER NOT NULL, name VARCHAR(256), address VARCHAR(256), port INTEGER, api_port INTEGER, xray_version VARCHAR(32),
  status VARCHAR(10), last_status_change DATETIME, message VARCHAR(1024), created_at DATETIME, uplink BIGINT, downlink BIGINT,
  usage_coefficient FLOAT NOT NULL DEFAULT 1.0, PRIMARY KEY (id)
);
COMMIT;
