import { call, messageOf } from "../api/client.js";
import { type Fleet, fleet as liveFleet } from "../api/live.js";
import type { Message } from "../api/schema.js";
import { may } from "../api/session.js";
import { announce } from "../overview/announcements.js";
import * as server from "../servers/actions.js";
import { addSpare, setAddresses } from "../servers/addresses.js";
import * as clouds from "../servers/clouds.js";
import { configure } from "../servers/containment.js";
import * as observers from "../servers/observers.js";
import { inviteServer } from "../servers/page.js";
import { showLog } from "../servers/server.js";
import { withServerLinks } from "../servers/state.js";
import { createBackupKey, downloadBackup } from "../settings/backups.js";
import { issueCertificate, serve } from "../settings/names.js";
import { operationNames } from "../settings/operationNames.js";
import { setCloudflareToken } from "../settings/secrets.js";
import * as upgrade from "../settings/upgrade.js";
import { translated } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import { byId, type Child, make } from "../ui/dom.js";
import { say } from "../ui/notification.js";
import { go, serverLink } from "../ui/route.js";
import { actions, button } from "../ui/widgets.js";
import { replaceExposedLinks } from "../users/bulk.js";
import { applyPreset, editText } from "../vpn/config.js";
import { install, rotateKey } from "../vpn/engine.js";
import { addReserves, removePath } from "../vpn/paths.js";
import { discard, force, rollBack } from "../vpn/rollout.js";
import { splitAtCommands } from "./quoted.js";
import * as tasks from "./tasks.js";

/** A message of the server, with a control in place of each command that it advises. */
export function withControls(fleet: Fleet, message: Message): Child {
  function insert(text: string, [advice, ...others]: Message[]): Child {
    if (!advice) return withQuotedControls(text, piece => withServerLinks(fleet, piece));
    const pieces = advice.text ? text.split(advice.text) : [`${text} `, ""];
    return pieces.map((piece, index) => [index > 0 && control(fleet, advice), insert(piece, others)]);
  }
  // Advice without a text follows the whole message, so it comes before the message is divided.
  return insert(translated(message), adviceIn(message).sort((one, other) => one.text.length - other.text.length));
}

/** The same for a plain text. */
export const withQuotedControls = (text: string, render = (piece: string): Child => piece): Child =>
  splitAtCommands(text).map(piece => typeof piece === "string" ? render(piece) : liveFleet ? control(liveFleet, piece) : piece.text);

// A patch of the status leaves null in place of an argument that it removes.
const entriesOf = (args: Message["args"]) => Object.entries(args ?? {}).filter(([, value]) => Boolean(value));

const adviceIn = (message: Message): Message[] =>
  message.operation ? [message] : (message.parts ?? entriesOf(message.args).map(([, value]) => value)).flatMap(adviceIn);

const link = (label: string, href: string, card = "page-header") => make("a", {
  href,
  onclick: event => {
    event.preventDefault();
    (byId("question") as HTMLDialogElement).close();
    go(href);
    requestAnimationFrame(() => document.getElementById(card)?.scrollIntoView({ block: "center" }));
  },
}, label);

function control(fleet: Fleet, { operation, args, text }: Message): Child {
  const input = Object.fromEntries(entriesOf(args).map(([field, value]) => [field, value.text]));
  const name = input.name ?? input.server ?? input.replaces ?? input.country ?? "";
  const usual = operationNames[operation ?? ""]?.join(": ") ?? "";
  const about = (action: string) => name ? t("{action}: {name}", { action, name }) : action;
  const opens = (start: (title: string) => unknown, label = about(usual)) =>
    button(`${label}…`, () => Promise.resolve(start(label)).catch((error: unknown) => say(messageOf(error))));
  const onServer = (start: (task: server.Common, id: string) => unknown, action = usual) => opens(title => {
    const choose = (id: string) => start(server.common(action, id), id);
    return name ? choose(name) : openDialog({ title, content: actions(fleet.servers.map(({ id }) => button(id, () => choose(id)))) });
  }, about(action));

  switch (operation) {
    case "getStatus": return link("DNS", "#servers", "domain");
    case "listServers": return link(t("Servers"), "#servers");
    case "getVpnRollout": return link("VPN", "#vpn");
    case "listTokens": return link(t("Settings"), "#settings", "tokens");
    case "setAlertConfig": return link(t("Alerts"), "#settings", "alerts");
    case "setDevicePolicy": return link(t("Hardware IDs"), "#settings", "hardware-ids");
    case "updateBackupSchedule": return link(t("Backups"), "#settings", "backups");
    case "listBans": return link(t("Bans by network"), "#servers", "networks");
    case "listObservers": return link(t("Observers"), "#servers", "observers");
    case "listSuspects": return link(t("Suspects"), "#servers", "containment");
    case "getClouds": case "setCloudConfig": return link(t("Cloud accounts"), "#servers", "clouds");
    case "getEngine": return link(t("Engine"), "#vpn", "engine");
    case "listAuditEntries": return link(t("Audit log"), "#settings", "audit");
    case "listUsers": case "getUser": case "exportUsers": return link(t("Users"), "#users");
    case "getCertificate": case "listDnsNames": case "retireDnsName": return link(usual || t("Domain names"), "#settings", "names");
    case "listSpareAddresses": case "removeSpareAddress": return link(usual || t("Spare addresses"), serverLink(name), "spare-addresses");
    case "listWebhooks": case "setWebhook": return opens(tasks.showWebhooks, "Webhook");
    case "getServerLog": return opens(() => {
      go(serverLink(name));
      return showLog(name);
    }, about(t("Log")));

    case "createJoinToken": return opens(() => inviteServer("entry" in input), t("Add your own server"));
    case "drainServer": return onServer(server.drain, t("Drain"));
    case "undrainServer": return onServer(server.undrain, t("Undrain"));
    case "removeServer":
      return input.seized ? onServer(server.removeSeized, t("Remove as compromised")) : onServer(server.remove, t("Remove"));
    case "confirmServers": return opens(tasks.confirmServers);
    case "setServerAddresses": return opens(() => setAddresses(fleet.servers.filter(({ id }) => !name || id === name)));
    case "addSpareAddress": return onServer((_, id) => addSpare(id));
    case "enableRelayServer": return onServer((task, id) => server.setRelay(task, id, true));
    case "disableRelayServer": return onServer((task, id) => server.setRelay(task, id, false));
    case "confirmBan": return onServer(server.confirmBan);
    case "clearBan": return onServer(server.clearBan);
    case "setObserverConfig": return opens(observers.editConfig);
    case "createProbe": return opens(observers.addProbe);
    case "deleteProbe": return opens(() => observers.revokeProbe(name), about(t("Revoke")));
    case "updateContainment": return opens(async () => configure(await call("GET /containment", {})));

    case "createOrder":
      return "replaces" in input ? onServer((_, id) => clouds.orderServer(id), t("Replace")) : opens(() => clouds.orderServer());
    case "resumeProvisioning": return opens(clouds.resume);
    case "allowDeletions": return opens(tasks.allowDeletions);
    case "keepCloudServer": return opens(title => tasks.decideOnCloudServer("keep", title, name), about(t("Keep")));
    case "forgetCloudServer": return opens(title => tasks.decideOnCloudServer("forget", title, name), about(t("Forget")));
    case "deleteCloudServer": return opens(title => tasks.deleteCloudServer(title, name), about(t("Remove")));

    case "setDnsName": return opens(() => serve(undefined, "primary" in input), t("Add a name"));
    case "adoptDnsRecords": return opens(tasks.adoptRecords);
    case "issueCertificate": return opens(issueCertificate);
    case "deleteCountry": return opens(title => tasks.deleteCountry(title, name), about(t("Remove")));

    case "startVpnService": return onServer(tasks.startVpn, t("Turn on"));
    case "restartVpnService": return onServer(server.restart);
    case "setVpnTemplate":
      return opens(async () => editText(fleet.vpn.document && may("admin") ? await call("GET /vpn/template", {}) : undefined));
    case "addVpnReserves": return opens(addReserves, t("Add reserves"));
    case "removeVpnPath": return opens(() => removePath(input.id ?? "", input.id ?? ""), t("Remove a path"));
    case "applyVpnPreset": return opens(applyPreset, t("Choose a preset"));
    case "rollBackVpnTemplate": return opens(rollBack, t("Roll back"));
    case "cancelVpnRollout": return opens(discard, t("Discard the change"));
    case "forceVpnRollout": return opens(force, t("Apply without checks"));
    case "pinEngine": return opens(title => tasks.pinEngine(title, name), about(t("Engine")));
    case "installEngineRelease": return opens(install);
    case "rotateRealityKey": return opens(rotateKey);
    case "importRealityKey": return opens(tasks.importKey);

    case "changeUsers":
      return input.exposed ? opens(() => replaceExposedLinks(input.graceDays), t("Replace links")) : link(t("Users"), "#users");
    case "createAnnouncement": return opens(announce);
    case "disableMesh": return opens(tasks.disableMesh);
    case "enableMesh": return opens(tasks.enableMesh);
    case "deleteExternalPeer": return opens(title => tasks.deletePeer(title, name));
    case "setEtherGuardConfig": return opens(tasks.setEtherGuardConfig);
    case "deleteSecret": return opens(title => tasks.deleteSecret(title, name));
    case "setSecret": return opens(title => name === "cloudflare" ? setCloudflareToken() : tasks.setSecret(title, name, input.value),
      input.value ? t("I have a copy") : about(t("Replace")));
    case "createBackupKey": return opens(createBackupKey);
    case "downloadBackup": return opens(downloadBackup);
    case "startUpgrade": return opens(upgrade.start);
    case "finishUpgrade": return opens(upgrade.finish);

    // During an upgrade, the page may be older than the server.
    default: return text;
  }
}
