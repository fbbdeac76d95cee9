import type { Fleet } from "../api/live.js";
import type { LiveIncident } from "../api/schema.js";
import { withServerLinks } from "../servers/state.js";
import { english } from "../texts/messages.js";
import { language, t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { clock, duration, moment, secondsSince } from "../ui/format.js";
import { type Icon, icon } from "../ui/icons.js";
import { card, hint, note, rows } from "../ui/widgets.js";

const kinds: Record<string, [Icon, (subject: { server: string }) => string]> = {
  registered: ["plus", subject => t("{server} joined the fleet", subject)],
  crashed: ["cross", subject => t("{server} crashed", subject)],
  drained: ["pause", subject => t("{server} was drained", subject)],
  removed: ["pause", subject => t("{server} left the fleet", subject)],
  voteGiven: ["cycle", subject => t("{server} became a voter", subject)],
  voteTaken: ["cycle", subject => t("{server} is no longer a voter", subject)],
  rented: ["plus", subject => t("{server} was provisioned", subject)],
  returned: ["pause", subject => t("{server} was deleted at its provider", subject)],
  banned: ["ban", subject => t("{server} was banned", subject)],
  serviceLost: ["down", subject => t("{server} lost its VPN service", subject)],
  programRestarted: ["cycle", subject => t("{server} restarted a failed program", subject)],
  controlLost: ["dash", subject => t("{server} lost contact with the fleet", subject)],
};

export const incidentsCard = (fleet: Fleet) => card("incidents", t("Incidents"), null, fleet.incidents.length
  ? make("ol", { class: "timeline" }, fleet.incidents.map(incident => incidentItem(fleet, incident)))
  : hint(t("None yet.")));

// The server's English texts have details, such as the networks of a ban.
function incidentItem(fleet: Fleet, { at, kind, server, text, outcome, endedAt }: LiveIncident): HTMLElement {
  const [shape, describe] = kinds[kind] ?? ["question"];
  const isEnglish = language === "en";
  const ongoing = kind === "registered" ? t("Not published in DNS yet") : t("Ongoing for {time}", { time: duration(secondsSince(at)) });
  const seconds = endedAt ? secondsSince(at) - secondsSince(endedAt) : 0;
  const ending = isEnglish ? outcome : endedAt && t("Ended after {time}", { time: duration(seconds) });
  return make("li", {},
    make("time", { datetime: at, class: "quiet" }, moment(at)),
    icon(shape, outcome || kind === "registered" ? "quiet" : "needs-you"),
    make("div", {}, withServerLinks(fleet, isEnglish || !describe ? text : describe({ server })),
      note(outcome === null ? ongoing : ending)));
}

/** The DNS changes that are under way. */
export const operationsCard = ({ operations }: Fleet): Child => operations.length > 0 && card("operations", t("In progress"), null,
  rows(operations.map(({ title, since, attempt, note: failure, retryAt }) => [[
    english(title),
    note(t("since {time}", { time: moment(since) }), attempt > 1 && ` · ${t("attempt {count}", { count: attempt })}`,
      retryAt && ` · ${t("next retry at {time}", { time: clock(retryAt) })}`),
    failure && note(english(failure)),
  ]])));
