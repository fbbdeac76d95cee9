import type { Fleet } from "../api/live.js";
import type { LiveServerStatus } from "../api/schema.js";
import { english } from "../texts/messages.js";
import { language, t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { badge, type Icon, type Tone } from "../ui/icons.js";
import { serverLink } from "../ui/route.js";
import { note } from "../ui/widgets.js";

const unknown: [Icon, Tone, string] = ["question", "quiet", t("unknown")];
const states: Record<string, [Icon, Tone, string]> = {
  healthy: ["check", "well", t("healthy")],
  new: ["plus", "handled", t("new")],
  drained: ["pause", "quiet", t("drained")],
  crashed: ["cross", "needs-you", t("crashed")],
  down: ["down", "needs-you", t("VPN down")],
  silent: ["dash", "needs-you", t("no contact")],
  banned: ["ban", "needs-you", t("banned")],
};

export const stateBadge = ({ state }: LiveServerStatus) => badge(...states[state] ?? unknown);
export const stateReason = ({ state, why }: LiveServerStatus) => why !== state && why && note(english(why));

/** The reason for a list. In other languages, the verdict explains a fault, and the server's page has the English details. */
export function briefReason({ networks }: Fleet, server: LiveServerStatus): Child {
  if (language === "en") return stateReason(server);
  const blocking = networks.filter(({ bans }) => bans.some(ban => ban.server === server.id)).map(network => network.name);
  if (blocking.length) return note(t("unreachable from {networks}", { networks: blocking.join(", ") }));
  return server.state === "healthy" && stateReason(server);
}

type Measurements = Partial<Pick<LiveServerStatus, "users" | "processor" | "memory" | "megabitsPerSecond" | "responseMs">>;

/** A change of state arrives before the measurements that go with it. Those of a lost server are out of date. */
export const measurementsOf = (server: LiveServerStatus): Measurements => ["crashed", "silent"].includes(server.state) ? {} : server;

export const linkTo = (server: string, text = server) => make("a", { class: "server", href: serverLink(server) }, text);

/** Names of servers in a text become links to their pages. */
export const withServerLinks = (fleet: Fleet, text: string): Child =>
  text.split(/([\w-]+)/).map(word => fleet.servers.some(server => server.id === word) ? linkTo(word) : word);
