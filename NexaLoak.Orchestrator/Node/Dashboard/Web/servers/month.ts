import { load } from "../api/resources.js";
import type { TrafficByServer } from "../api/schema.js";
import { may } from "../api/session.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { bytes, utcDay, utcTime } from "../ui/format.js";
import { bar, card, cell, hint, loaded, note, table } from "../ui/widgets.js";
import { linkTo } from "./state.js";

const sinceText = (time: string) => t("since {time}", { time: time.includes("T00:00:00") ? utcDay(time) : utcTime(time) });

/** A bar for each server that has carried traffic. */
export const trafficByServer = ({ since, servers }: TrafficByServer): Child => since
  ? [
    hint(sinceText(since)),
    table("days small", [[t("Server")], [t("Traffic"), "number"]], servers.map(({ server, bytes: size }) => make("tr", {},
      cell(server ? linkTo(server) : t("Removed servers")),
      cell(make("span", { class: "with-icon" }, bar(size / (servers[0]?.bytes ?? size)), make("span", {}, bytes(size))))))),
  ]
  : hint(t("No traffic has been recorded yet."));

export const monthCard = (): Child =>
  may("read") && card("month", t("Traffic this month"), null, loaded(load("GET /traffic/month", {}), trafficByServer));

/** One server's traffic in this calendar month. */
export const monthOf = (name: string): Child => may("read") && loaded(load("GET /traffic/month", {}), ({ since, servers }) =>
  [bytes(servers.find(({ server }) => server === name)?.bytes ?? 0), since && note(sinceText(since))]);
