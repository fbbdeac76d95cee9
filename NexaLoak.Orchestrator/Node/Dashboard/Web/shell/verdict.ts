import { withControls } from "../advice/controls.js";
import { connection, fleet, type Fleet } from "../api/live.js";
import type { LiveVerdictStatus } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { byId, type Child, make } from "../ui/dom.js";
import { moment } from "../ui/format.js";
import { type Icon, icon, paths } from "../ui/icons.js";
import { details } from "../ui/widgets.js";

interface Level {
  icon: Icon;
  color: string;
  title: string;
}

const disconnected: Level = { icon: "question", color: "#8a949c", title: t("Disconnected") };
const levels: Record<string, Level> = {
  "well": { icon: "well", color: "#129682", title: t("All well") },
  "handled": { icon: "cycle", color: "#e09600", title: t("Being handled") },
  "needs-you": { icon: "warning", color: "#e0362c", title: t("Needs you") },
};

/** Good news takes one line, except on the overview. On a phone, so does a warning, and it leads to the overview. */
export function verdict(live: Fleet, isOverview: boolean): HTMLElement {
  const section = fullVerdict(live, isOverview);
  if (!isOverview) section.append(make("a", { href: "#overview", class: "more", "aria-label": t("Overview") }));
  return section;
}

/** What is wrong, what the fleet does about it, and what the operator must do. */
function fullVerdict(live: Fleet, isOverview: boolean): HTMLElement {
  if (connection === "lost") {
    return banner("unknown", t("This page is disconnected"), live.at, advice(
      t("Unknown: this data is out of date. {server} or your own connection may be down.", { server: live.servedBy }), elsewhere(live)));
  }
  const { level, since } = live.verdict;
  const text = (problem: LiveVerdictStatus, part: "headline" | "doing" | "you") =>
    problem.messages ? withControls(live, problem.messages[part]) : problem[part];
  const adviceFor = (problem: LiveVerdictStatus) => advice(text(problem, "doing"), text(problem, "you"));
  const causes = live.problems.filter(problem => !problem.absorbedBy);
  return banner(level, text(live.verdict, "headline"), level === "well" ? null : since,
    (isOverview || level !== "well") && adviceFor(live.verdict),
    causes.length > 1 && details(t("All {count} problems", { count: causes.length }),
      causes.map(problem => make("div", { class: "problem" }, make("b", {}, text(problem, "headline")), adviceFor(problem)))));
}

const advice = (doing: Child, you: Child) =>
  make("dl", {}, make("dt", {}, t("Fleet")), make("dd", {}, doing), make("dt", {}, t("You")), make("dd", {}, you));

const banner = (level: string, headline: Child, since: string | null, ...content: Child[]) =>
  make("section", { id: "verdict", "data-level": level, "aria-label": t("State of the fleet") }, make("div", { role: "status" },
    make("p", { class: "headline" }, icon((levels[level] ?? disconnected).icon),
      make("span", {}, headline, " ", since && make("small", {}, t("since {time}", { time: moment(since) })))),
    content));

function elsewhere({ otherDashboards, servers, servedBy }: Fleet): Child {
  // The name of the HTTPS route leads to every voter, so the page reconnects by itself.
  if (location.pathname.split("/").length > 2) return t("Check your connection. The page reconnects by itself.");
  const others = otherDashboards.length
    ? otherDashboards.map(host => make("a", { href: `http://${host}/`, rel: "noreferrer" }, host))
    : servers.filter(server => server.id !== servedBy && server.address).map(server => server.address);
  return [t("Check that the server is running, or open this page on another server."), others.map(other => [" ", make("bdi", {}, other)])];
}

/** Puts the verdict's level in the tab's title and icon. */
export function showLevelInTab(): void {
  const level = (connection === "live" && levels[fleet?.verdict.level ?? ""]) || disconnected;
  const picture = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16" fill="none" stroke="${level.color}" stroke-width="2">`
    + `<path d="${paths[level.icon]}"/></svg>`;
  const link = byId("icon") as HTMLLinkElement;
  const url = `data:image/svg+xml,${encodeURIComponent(picture)}`;
  document.title = fleet ? `${level.title} · NexaLoak` : "NexaLoak";
  if (link.href !== url) link.href = url;
}
