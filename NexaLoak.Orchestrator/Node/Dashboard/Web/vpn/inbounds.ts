import { load } from "../api/resources.js";
import type { InboundStatus } from "../api/schema.js";
import { may } from "../api/session.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { withIcon } from "../ui/icons.js";
import { button, card, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";
import { addPath, addReserves, removePath } from "./paths.js";

export const inboundsCard = (): Child => may("admin") && card("inbounds", t("Inbounds"),
  [button(t("Add a path"), addPath), button(t("Add reserves"), addReserves)],
  loaded(load("GET /vpn/inbounds", {}, { isInProgress: ({ isChanging }) => isChanging === true }),
    ({ inbounds }) => rows(inbounds.map(inbound => [describe(inbound)]), t("None yet."))));

const describe = ({ name, protocol, transport, security, port, apps, workingServers, failingServers, paths }: InboundStatus): Child => [
  make("h3", {}, isolated(name)),
  paragraph([isolated([...new Set([protocol, transport, security])].filter(Boolean).join(" · ").toUpperCase()), " · ",
    t("port {port}", { port })]),
  note(t("Apps: {apps}", { apps: apps.join(", ") || t("none") })),
  paths && paths.length > 1
    ? rows(paths.map(path =>
      [[paragraph(english(path.link.detail ?? "")), health(path), path.reason && note(english(path.reason))],
        button(t("Remove"), () => removePath(path.id, `${name}: ${path.link.detail ?? path.id}`))]))
    : health(paths?.find(path => path.link.works) ?? { workingServers, failingServers }),
];

const health = ({ workingServers, failingServers }: Pick<InboundStatus, "workingServers" | "failingServers">): Child => [
  workingServers.length > 0 && withIcon("check", "well", t("Works on {count:# server|# servers}", { count: workingServers.length })),
  failingServers.length > 0 && withIcon("cross", "needs-you", t("Fails on {servers}", { servers: failingServers.join(", ") })),
  workingServers.length + failingServers.length === 0 && withIcon("question", "quiet", t("Not tested yet")),
];
