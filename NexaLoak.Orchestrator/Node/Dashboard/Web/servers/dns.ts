import type { Fleet } from "../api/live.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { withIcon } from "../ui/icons.js";
import { card, hint, isolated, note, paragraph, rows } from "../ui/widgets.js";
import { linkTo, withServerLinks } from "./state.js";

/** What the domain lists, and what will change. */
export function dnsCard(fleet: Fleet): HTMLElement {
  const { name, frozen, error, keeps, changes } = fleet.domain;
  const published = fleet.servers.filter(server => server.published);
  const unmanaged = fleet.servers.filter(server => server.byHand).map(server => server.id);
  const group = (label: string, servers: readonly string[]) =>
    servers.length > 0 && hint([`${label}: `, withServerLinks(fleet, servers.join(", "))]);
  return card("domain", "DNS", null,
    paragraph(t("{name} lists {count:# server|# servers}", { name, count: published.length + unmanaged.length })),
    frozen && paragraph([t("DNS updates are suspended:"), " ", english(frozen)], "needs-you"),
    frozen && published.some(server => server.state === "drained")
      && paragraph(t("A drained server stays in DNS until another one works. Undrain a server, or add one."), "needs-you"),
    error && paragraph([t("The last attempt failed:"), " ", english(error)], "handled"),
    group(t("Unchanged"), keeps),
    group(t("unmanaged"), unmanaged),
    rows(changes.map(({ sign, server, address, why }) =>
      [[withIcon(sign === "+" ? "plus" : "dash", "handled", linkTo(server), " ", isolated(address)), note(english(why))]]),
    t("No change is planned.")));
}
