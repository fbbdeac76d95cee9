import type { Fleet } from "../api/live.js";
import type { LiveServerStatus } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { countryName, milliseconds, number, percent, rate } from "../ui/format.js";
import { bar, cell, isolated, note, table } from "../ui/widgets.js";
import { briefReason, linkTo, measurementsOf, stateBadge } from "./state.js";

const headings = [
  [t("Server")],
  [t("State")],
  [t("Online"), "number"],
  ["CPU", "wide number"],
  [t("Traffic"), "wide number"],
  [t("Latency"), "wide number"],
  [t("In DNS"), "number"],
] as const;

const roles: Record<string, string> = { leader: t("leader"), voter: t("voter"), standby: t("standby server"), exit: t("exit node") };
export const roleText = ({ role, entry }: LiveServerStatus) => entry ? t("entry server") : roles[role ?? ""];

/** All servers, grouped by country if they are in several. */
export function serverTable(fleet: Fleet): Child {
  const countries = [...new Set(fleet.servers.map(server => server.country ?? ""))].sort();
  const isGrouped = countries.length > 1 || fleet.countries.length > 0;
  return table("servers", headings,
    isGrouped ? countries.map(country => countryRows(fleet, country)) : fleet.servers.map(server => serverRow(fleet, server)));
}

function countryRows(fleet: Fleet, country: string): Child {
  const servers = fleet.servers.filter(server => (server.country ?? "") === country);
  const pool = fleet.countries.find(one => servers.some(server => one.servers.includes(server.id)));
  const count = servers.filter(server => server.state === "healthy").length;
  const summary = [
    t("{count} of {total} serving", { count, total: servers.length }),
    pool && pool.least > servers.length && [" · ", t("minimum {count}", { count: pool.least })],
    pool && [" · ", isolated(pool.name)],
  ];
  return [
    make("tr", {}, make("th", { scope: "rowgroup", colspan: headings.length },
      country ? countryName(country) : t("No country"), " ", make("span", { class: "quiet" }, summary))),
    servers.map(server => serverRow(fleet, server)),
  ];
}

function serverRow(fleet: Fleet, server: LiveServerStatus): HTMLElement {
  const { id, title, address, role, published, byHand, through } = server;
  const { users, processor, megabitsPerSecond, responseMs } = measurementsOf(server);
  const load = (share: number) => make("span", { class: "with-icon" }, bar(share), make("span", {}, percent(share)));
  const measured = (value: number | null | undefined, format: (value: number) => Child) => value == null ? "–" : format(value);
  return make("tr", { id: `row/${id}` },
    make("th", { scope: "row" }, linkTo(id), " ", role !== "voter" && make("small", { class: "quiet" }, roleText(server)),
      title && note(isolated(title)), note(isolated(address))),
    cell([stateBadge(server), briefReason(fleet, server)]),
    cell(measured(users, number), "number"),
    cell(measured(processor, load), "wide number"),
    cell(measured(megabitsPerSecond, rate), "wide number"),
    cell(measured(responseMs, milliseconds), "wide number"),
    cell(published ? t("yes") : byHand ? t("unmanaged") : through.length ? t("relayed") : t("no"), "number"));
}
