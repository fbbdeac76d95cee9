// Errors and remarks are plain strings in the API, so their advice is a quoted command without an operation.
import type { Message } from "../api/schema.js";

/** The operation of each command that such a text may quote. An asterisk stands for a name. */
const operations = new Map(Object.entries({
  "admin tokens list": "listTokens",
  "admin tokens remove NAME": "listTokens",
  "admin webhooks list": "listWebhooks",
  "alerts set FILE": "setAlertConfig",
  "bans containment suspects": "listSuspects",
  "bans list": "listBans",
  "bans observers set FILE": "setObserverConfig",
  "clouds": "getClouds",
  "clouds allow-deletions": "allowDeletions",
  "clouds forget *": "forgetCloudServer",
  "clouds resume": "resumeProvisioning",
  "clouds set FILE": "setCloudConfig",
  "dns add": "setDnsName",
  "dns add *": "setDnsName",
  "dns adopt": "adoptDnsRecords",
  "dns certificate": "getCertificate",
  "dns certificate enable --agree": "issueCertificate",
  "dns countries remove *": "deleteCountry",
  "dns remove": "retireDnsName",
  "dns remove *": "retireDnsName",
  "dns use NAME": "listDnsNames",
  "mesh enable": "enableMesh",
  "secrets remove *": "deleteSecret",
  "secrets set *": "setSecret",
  "secrets set * --file FILE": "setSecret",
  "servers confirm": "confirmServers",
  "servers drain": "drainServer",
  "servers join-token": "createJoinToken",
  "servers list": "listServers",
  "servers logs *": "getServerLog",
  "servers relays disable *": "disableRelayServer",
  "servers relays enable *": "enableRelayServer",
  "servers remove *": "removeServer",
  "status": "listServers",
  "upgrade finish": "finishUpgrade",
  "users devices mode count": "setDevicePolicy",
  "users edit": "listUsers",
  "users list": "listUsers",
  "users show NAME": "getUser",
  "vpn engine": "getEngine",
  "vpn engine install": "installEngineRelease",
  "vpn engine install *": "installEngineRelease",
  "vpn key": "getEngine",
  "vpn key import --file FILE": "importRealityKey",
  "vpn key rotate": "rotateRealityKey",
  "vpn paths": "getVpnRollout",
  "vpn paths add-reserves": "addVpnReserves",
  "vpn preset": "applyVpnPreset",
  "vpn preset *": "applyVpnPreset",
  "vpn restart *": "restartVpnService",
  "vpn rollout": "getVpnRollout",
  "vpn rollout --wait": "getVpnRollout",
  "vpn rollout cancel": "cancelVpnRollout",
  "vpn set": "setVpnTemplate",
  "vpn set FILE": "setVpnTemplate",
}));

const plain = (text: string): Message => ({ text, code: null, args: null, parts: null, operation: null });

/** The text in pieces, with advice in place of each known command. */
export const splitAtCommands = (text: string): (string | Message)[] =>
  text.split(/('nexaloak [^']+')/).map((piece, index) => index % 2 ? adviceOf(piece) ?? piece : piece);

function adviceOf(quoted: string): Message | undefined {
  const words = quoted.slice(1, -1).split(" ").slice(1);
  const operationWithNameAt = (place: number) => operations.get(words.map((word, index) => index === place ? "*" : word).join(" "));
  const place = words.findIndex((word, index) => !word.startsWith("-") && operationWithNameAt(index));
  const operation = operationWithNameAt(place);
  const name = words[place] === "NAME" ? "" : words[place] ?? "";
  return operation ? { ...plain(quoted), operation, args: { name: plain(name) } } : undefined;
}
