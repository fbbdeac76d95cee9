import type { Fleet } from "../api/live.js";
import { measurementsOf } from "../servers/state.js";
import { serverTable } from "../servers/table.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { bytes, number, rate, sum } from "../ui/format.js";
import { card, columns } from "../ui/widgets.js";
import { adviceCard } from "./advice.js";
import { announcementsCard } from "./announcements.js";
import { incidentsCard, operationsCard } from "./incidents.js";
import { expiryCard, openSteps, setupCard } from "./setup.js";
import { trafficCard } from "./traffic.js";

export const overviewPage = (fleet: Fleet): Child => [
  make("h1", { class: "unseen" }, t("Overview")),
  expiryCard(),
  setupCard(fleet),
  figures(fleet),
  columns(
    [card("servers", t("Servers"), null, serverTable(fleet)), adviceCard(fleet, openSteps(fleet)), trafficCard(fleet.traffic)],
    [operationsCard(fleet), incidentsCard(fleet), announcementsCard(fleet)]),
];

function figures({ servers, vpn: { traffic, users }, raft }: Fleet): HTMLElement {
  const figure = (name: string, value: string, total?: number) => make("div", {},
    make("dt", {}, name), make("dd", {}, value, total ? make("small", {}, " ", t("of {total}", { total })) : null));

  // Replicated figures stand still without a leader.
  return make("dl", { id: "figures", class: !raft.leader && "old" },
    figure(t("Serving"), number(servers.filter(server => server.state === "healthy").length), servers.length),
    figure(t("Users online"), number(traffic?.online ?? 0), users),
    figure(t("Traffic now"), rate(sum(servers.map(server => measurementsOf(server).megabitsPerSecond ?? 0)))),
    figure(t("{count} h", { count: 24 }), bytes(traffic?.day ?? 0)),
    figure(t("{count:# day|# days}", { count: 7 }), bytes(traffic?.week ?? 0)),
    figure(t("{count:# day|# days}", { count: 30 }), bytes(traffic?.month ?? 0)),
    figure(t("Bans in 30 days"), number(traffic?.bans ?? 0)),
    figure(t("Crashes in 30 days"), number(traffic?.crashes ?? 0)));
}
