import type { Fleet } from "../api/live.js";
import type { LiveMeshLink } from "../api/schema.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { card, hint } from "../ui/widgets.js";
import { linkTo } from "./state.js";

const size = 420;
const middle = size / 2;
const radius = middle - 48;
const maxLabeledServers = 8;
const maxRoutes = 24;

/** The mesh's links, and the routes that lead through other servers. */
export const meshCard = ({ mesh, servers }: Fleet): Child => mesh && card("mesh", t("Mesh"), null,
  hint(english(mesh.text)),
  mesh.links.length > 0 && graph(servers.map(server => server.id), mesh.links),
  make("ul", { class: "small", dir: "ltr" }, mesh.detours.slice(0, maxRoutes).map(route =>
    make("li", {}, route.map((server, index) => [index > 0 && " → ", linkTo(server)])))));

function graph(servers: readonly string[], allLinks: readonly LiveMeshLink[]): Element {
  // The links are updated after the servers.
  const links = allLinks.filter(({ one, other }) => servers.includes(one) && servers.includes(other));
  const slowest = Math.max(...links.map(link => link.ms), 1);
  const placeOf = (server: string) => {
    const angle = 2 * Math.PI * servers.indexOf(server) / servers.length;
    return { x: Math.round(middle + radius * Math.sin(angle)), y: Math.round(middle - radius * Math.cos(angle)) };
  };
  const placed = links.map(({ one, other, ms }) => ({ from: placeOf(one), to: placeOf(other), ms }));
  const description = links.map(({ one, other, ms }) => `${one} – ${other}: ${ms.toFixed(1)} ms`).join("; ");
  return make("svg", { class: "graph", viewBox: `0 0 ${size} ${size}`, role: "img", "aria-label": description },
    placed.map(({ from, to, ms }) => make("line", { x1: from.x, y1: from.y, x2: to.x, y2: to.y, "stroke-width": 4 - 3 * ms / slowest })),
    servers.length <= maxLabeledServers && placed.map(({ from, to, ms }) =>
      make("text", { class: "latency", x: from.x + (to.x - from.x) * .38, y: from.y + (to.y - from.y) * .38 },
        `${ms.toFixed(ms < 10 ? 1 : 0)} ms`)),
    servers.map(server => {
      const { x, y } = placeOf(server);
      return [make("circle", { cx: x, cy: y, r: 7 }), make("text", { x, y: y + (y < middle ? -14 : 24) }, server)];
    }));
}
