import { call, messageOf } from "../api/client.js";
import type { Fleet } from "../api/live.js";
import type { LiveServerStatus } from "../api/schema.js";
import { caller, may } from "../api/session.js";
import { askForToken } from "../shell/login.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make, redraw } from "../ui/dom.js";
import { countryName, milliseconds, moment, percent, rate } from "../ui/format.js";
import { actions, button, card, columns, details, facts, isolated, note, pageHeader, paragraph, rows } from "../ui/widgets.js";
import { serverActions } from "./actions.js";
import { sparesCard } from "./addresses.js";
import { banText } from "./bans.js";
import { monthOf } from "./month.js";
import { measurementsOf, stateBadge, stateReason } from "./state.js";
import { roleText } from "./table.js";

let shownLog: { server: string; lines: readonly string[] } | undefined;

/** One server's page. */
export function serverPage(fleet: Fleet, name: string): Child {
  const server = fleet.servers.find(one => one.id === name);
  if (!server) return [pageHeader(isolated(name)), paragraph(t("The fleet has no such server."))];

  const bans = fleet.networks.flatMap(network => network.bans.filter(ban => ban.server === name).map(ban => [[
    make("b", {}, isolated(network.name)), ` ${banText(ban)} `, ban.since && t("since {time}", { time: moment(ban.since) }),
    note(english(ban.evidence)),
  ]] as const));
  return [
    pageHeader([isolated(name), stateBadge(server)]),
    (!caller || may("operate")) && actions(serverActions(fleet, server)),
    columns([
      card("server", t("Server"), null, stateReason(server), serverFacts(server)),
      card("server-log", t("Log"), button(t("Show the last lines"), () => showLog(name)),
        shownLog?.server === name && may("operate") && make("pre", { id: "log", dir: "ltr", tabindex: 0 }, shownLog.lines.join("\n"))),
    ], [
      card("server-bans", t("Bans"), null, rows(bans, t("No network is known to block it."))),
      may("operate") && sparesCard(name),
    ]),
  ];
}

function serverFacts(server: LiveServerStatus): Child {
  const { users, processor, memory, megabitsPerSecond, responseMs } = measurementsOf(server);
  const asked = server.reachedBy.length + server.notReachedBy.length;
  return [
    facts([
      [t("Address"), isolated(server.address)],
      ["IPv6", server.ipv6 && isolated(server.ipv6)],
      [t("Role"), roleText(server)],
      [t("In this state since"), server.since && moment(server.since)],
      [t("Title"), server.title && isolated(server.title)],
      [t("Country"), server.country && countryName(server.country)],
      [t("Provider"), server.provider],
      [t("Relayed through"), server.through.join(", ")],
      [t("Reached by"), asked > 0 && t("{used} of {limit}", { used: server.reachedBy.length, limit: asked })],
      [t("Users"), users],
      ["CPU", processor != null && percent(processor)],
      [t("Memory"), memory != null && percent(memory)],
      [t("Traffic"), megabitsPerSecond != null && rate(megabitsPerSecond)],
      [t("Traffic this month"), monthOf(server.id)],
      [t("Latency"), responseMs != null && milliseconds(responseMs)],
    ]),
    server.term !== null && details(t("Details"), paragraph(english(`Raft term ${server.term}, log index ${server.logIndex}`))),
  ];
}

export async function showLog(name: string): Promise<void> {
  if (!may("operate")) return askForToken(t("This action needs a login with the scope {scope}.", { scope: "operate" }));
  const lines = await call("GET /servers/{name}/log", { name }).then(log => log.lines, (error: unknown) => [messageOf(error)]);
  shownLog = { server: name, lines };
  redraw();
  requestAnimationFrame(() => {
    const log = document.getElementById("log");
    log?.scrollTo(0, log.scrollHeight);
    log?.scrollIntoView({ block: "nearest" });
  });
}
