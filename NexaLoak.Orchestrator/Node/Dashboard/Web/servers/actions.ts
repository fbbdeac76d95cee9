import { connection, type Fleet } from "../api/live.js";
import type { LiveServerStatus } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { duration } from "../ui/format.js";
import { go } from "../ui/route.js";
import { ask } from "../ui/task.js";
import { button, copyable, paragraph } from "../ui/widgets.js";
import { setAddresses } from "./addresses.js";
import { orderServer } from "./clouds.js";
import { editLocation } from "./location.js";

/** The buttons of a server's page. The fleet checks each action in a dry run before it is confirmed. */
export function serverActions(fleet: Fleet, server: LiveServerStatus): Child {
  const { id: name, state, relays, through, entry, role } = server;
  const isAway = !fleet.raft.leader || connection === "lost";
  const offer = (text: string, start: (task: Common) => unknown, kind?: string) =>
    button(`${text}…`, () => start(common(text, name)), {
      class: kind,
      disabled: isAway,
      title: isAway && t("Without a leader the fleet accepts no changes"),
    });
  return [
    offer(t("Edit"), () => editLocation(server)),
    state === "drained" ? offer(t("Undrain"), undrain) : offer(t("Drain"), drain),
    offer(t("Restart the VPN"), restart),
    !through.length && offer(relays ? t("Stop relaying") : t("Use as a relay"), task => setRelay(task, name, !relays)),
    (entry || role === "exit") && offer(entry ? t("Use as an exit node") : t("Use as an entry server"), task => setEntry(task, !entry)),
    button(`${t("Set the address")}…`, () => setAddresses([server])),
    offer(t("Replace"), () => orderServer(name)),
    state === "banned" ? offer(t("Clear the ban"), clearBan) : offer(t("Confirm the ban"), confirmBan),
    offer(t("Remove"), remove, "danger"),
    offer(t("Remove as compromised"), removeSeized, "danger"),
  ];
}

export const common = (action: string, name: string) => ({
  scope: "operate" as const,
  title: t("{action}: {name}", { action, name }),
  confirm: action,
  request: () => ({ name }),
  done: () => t("Done."),
});
export type Common = ReturnType<typeof common>;

export const explaining = (text: string) => () => ({ content: paragraph(text) });

const remainder = (count: number) => count > 0
  ? paragraph(t("DNS will list {count:# other server|# other servers}.", { count }))
  : paragraph(t("No other server is in DNS, so this address stays published until one is."), "needs-you");

export const drain = (task: Common) => ask({
  ...task,
  route: "POST /servers/{name}/drain",
  preview: ({ otherPublishedServers }) => ({
    content: [paragraph(t("The server leaves DNS. Connected users stay connected.")), remainder(otherPublishedServers)],
  }),
});

export const undrain = (task: Common) =>
  ask({ ...task, route: "POST /servers/{name}/undrain", preview: explaining(t("The server returns to DNS once it is healthy.")) });

export const restart = (task: Common) =>
  ask({ ...task, route: "POST /servers/{name}/service/restart", preview: explaining(t("Users on this server will have to reconnect.")) });

export const setRelay = (task: Common, server: string, isOn: boolean) => ask({
  ...task,
  route: isOn ? "PUT /relay-servers/{server}" : "DELETE /relay-servers/{server}",
  request: () => ({ server }),
  preview: explaining(isOn
    ? t("It will pass users on to servers that are blocked or behind NAT. Open TCP and UDP ports 20000–29999 in its firewall.")
    : t("Other relays take over, if there are any.")),
});

const setEntry = (task: Common, isOn: boolean) => ask({
  ...task,
  route: isOn ? "PUT /servers/{name}/entry" : "DELETE /servers/{name}/entry",
  scope: "admin",
  preview: () => ({
    content: [
      paragraph(isOn
        ? t("It will only forward users, and every subscription lists it. The keys that it has held stay valid.")
        : t("It will receive the users' credentials and the keys.")),
      paragraph(t("Users on this server will have to reconnect.")),
    ],
  }),
});

export const clearBan = (task: Common) =>
  ask({ ...task, route: "POST /bans/{name}/clear", preview: explaining(t("The server returns to DNS once it is healthy.")) });

export const confirmBan = (task: Common) => ask({
  ...task,
  route: "POST /bans/{name}/confirm",
  preview: explaining(t("The server moves to a spare address, if one is ready. Otherwise its IPv4 address leaves DNS once another works.")),
});

export const remove = (task: Common) => ask({
  ...task,
  route: "DELETE /servers/{name}",
  danger: true,
  preview: ({ waitSeconds, otherPublishedServers }) => ({
    content: [
      paragraph(t("The server leaves DNS now, and the fleet after {time}. A provisioned server is deleted at its provider.",
        { time: duration(waitSeconds) })),
      remainder(otherPublishedServers),
      !otherPublishedServers && paragraph(t("Without another server, all users lose access."), "needs-you"),
    ],
  }),
  done: removed,
});

export const removeSeized = (task: Common) => ask({
  ...task,
  route: "DELETE /servers/{name}",
  danger: true,
  request: () => ({ ...task.request(), seized: true }),
  preview: ({ otherPublishedServers }) => ({
    content: [
      paragraph(t("The server is locked out at once, for good. The status then lists what to replace.")),
      paragraph(t("If it was a voter, it may have seen logins and API tokens. Replace them in the settings.")),
      paragraph(t("Also run this on each computer that manages the fleet over SSH. Until then, its commands may go to this server.")),
      copyable(`nexaloak servers remove ${task.request().name} --seized`),
      remainder(otherPublishedServers),
    ],
  }),
  done: removed,
});

function removed(): string {
  go("#servers", "replaceState");
  return t("Done.");
}
