import type { Fleet } from "../api/live.js";
import type { LiveBan, LiveNetwork } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { countryName } from "../ui/format.js";
import { icon } from "../ui/icons.js";
import { card, cell, hint, isolated, note, paragraph, table } from "../ui/widgets.js";
import { linkTo } from "./state.js";

const kinds: Record<string, string> = {
  "frozen": t("stalled"),
  "policed": t("connection limit"),
  "blocked by name": t("SNI blocked"),
  "blocked by port": t("port blocked"),
  "out of reach": t("IP blocked"),
};

export const banText = (ban: LiveBan) => kinds[ban.reach] ?? t("unknown");

/** Which network reaches which server. */
export function bansCard({ networks, servers }: Fleet): HTMLElement {
  const isBlocked = (server: string) => networks.some(({ bans }) => bans.some(ban => ban.server === server));
  return card("networks", t("Bans by network"), null,
    networks.length
      ? make("div", { class: "scrolls", role: "group", "aria-label": t("Bans"), tabindex: 0 },
        table("matrix small", [[t("Server")], ...networks.map(network => [heading(network)] as const)], servers.map(({ id }) =>
          make("tr", {}, make("th", { scope: "row" }, id), networks.map(network => result(network, id))))))
      : hint(t("No data from your users' networks yet. It appears once users connect, or after you add an observer.")),
    servers.some(({ id, state }) => state !== "banned" && isBlocked(id))
      && paragraph(t("A blocked server is not banned yet. To remove it from DNS now, open it and confirm the ban."), "handled"));
}

const heading = ({ name, country, blind }: LiveNetwork): Child =>
  [isolated(name), country && country !== name && note(countryName(country)), blind && note(t("reaches no server"))];

function result({ reaches, bans }: LiveNetwork, server: string): HTMLElement {
  const ban = bans.find(one => one.server === server);
  if (ban) return make("td", { class: "blocked", title: ban.evidence }, linkTo(server, banText(ban)));
  return cell(reaches.includes(server) ? [icon("check"), make("span", { class: "unseen" }, t("reached"))] : "?", "quiet");
}
