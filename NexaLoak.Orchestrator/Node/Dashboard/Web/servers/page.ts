import type { Fleet } from "../api/live.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, field } from "../ui/fields.js";
import { clock } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { button, card, columns, copyable, hint, pageHeader, paragraph } from "../ui/widgets.js";
import { setAddresses } from "./addresses.js";
import { bansCard } from "./bans.js";
import { cloudsCard } from "./clouds.js";
import { containmentCard } from "./containment.js";
import { dnsCard } from "./dns.js";
import { meshCard } from "./mesh.js";
import { monthCard } from "./month.js";
import { observersCard } from "./observers.js";
import { serverTable } from "./table.js";

export const serversPage = (fleet: Fleet): Child => [
  pageHeader(t("Servers"),
    button(`${t("Set addresses")}…`, () => setAddresses(fleet.servers)),
    button(t("Add your own server…"), addOwnServer, { class: "strong" })),
  columns(
    [card("servers", t("Fleet"), votes(fleet), serverTable(fleet)), monthCard(), cloudsCard(fleet), meshCard(fleet)],
    [bansCard(fleet), observersCard(), containmentCard(), dnsCard(fleet)]),
];

function votes({ raft: { leader, voters, answering, needed } }: Fleet): HTMLElement {
  return make("span", { class: `small ${leader ? "quiet" : "needs-you"}` },
    t("{count} of {total} voters answer", { count: answering.length, total: voters.length }),
    !leader && ` · ${t("{count} needed", { count: needed })}`);
}

export const addOwnServer = () => inviteServer(false);

export const inviteServer = (isEntry: boolean) => ask({
  route: "POST /join-tokens",
  scope: "admin",
  title: t("Add your own server"),
  content: [
    paragraph(t("You need an empty server with Debian or Ubuntu, and its root console.")),
    field(t("Name"), "name", { hint: t("Optional") }),
    checkbox(t("Use as an entry server"), "entry", { checked: isEntry }),
  ],
  confirm: t("Create the command"),
  request: values => ({ name: values.optional("name"), entry: values.isChecked("entry") }),
  done: ({ command, expiresAt }) => ({
    title: t("Paste this line on the server, as root"),
    content: [
      copyable(command ?? ""),
      hint(t("It works for one server, until {time}. The server then appears in the list.", { time: clock(expiresAt) })),
    ],
  }),
});
