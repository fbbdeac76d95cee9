"use strict";
/* Names of servers in a text become links to their rows. An alert can link there too. */
const linkTo = (server, text = server) => make("a", { class: "id", href: `#server/${encodeURIComponent(server)}` }, text);
const named = text => text.split(/([\w-]+)/).map(word => fleet.servers.some(server => server.id === word) ? linkTo(word) : word);
const listed = items => items.map((item, i) => [i === 0 ? "" : i === items.length - 1 ? " or " : ", ", item]);

/* ---- The panels --------------------------------------------------------------------------------------------------------------- */

let fleet, heardAt = Date.now(), patientUntil = 0, cutOff = false, range = "24h";

function elsewhere() {
  const others = fleet.otherDashboards, addresses = fleet.servers.filter(server => server.id !== fleet.servedBy && server.address).map(server => server.address);
  return others.length ? ["Open this page on ", listed(others.map(host => make("a", { class: "id", href: `http://${host}/`, rel: "noreferrer" }, host))), "."]
    : addresses.length ? ["Open this page on another server, at ", listed(addresses), "."] : "Check that the server is running.";
}
function showVerdict() {
  const { level, headline, since, doing, you } = !cutOff
    ? fleet.verdict
    : { level: "unknown", headline: "This page is disconnected", since: fleet.at,
    doing: `Unknown: this data is out of date. ${fleet.servedBy}, which served this page, or your own connection may be down.` };
  document.documentElement.classList.toggle("cut-off", cutOff);
  document.getElementById("verdict").dataset.level = level;
  put("verdict-text",
    make("h1", {}, sign(level, level), make("span", {}, named(headline), level !== "well" && since && make("small", {}, `since ${moment(since)}`))),
    make("dl", {}, make("dt", {}, "Fleet"), make("dd", {}, named(doing)), make("dt", {}, "You"), make("dd", {}, you ? named(you) : elsewhere())));
  put("link-state", cutOff
    ? withSign("crashed", "needs-you", `Disconnected since ${clock(fleet.at)}`)
    : withSign("healthy", "", `Live, from ${fleet.servedBy}`));
  document.title = `${{ well: "All well", handled: "Being handled", "needs-you": "Needs you", unknown: "Disconnected" }[level]} · NexaLoak`;
  const colour = { well: "#129682", handled: "#e09600", "needs-you": "#e0362c", unknown: "#8a949c" }[level];
  document.getElementById("icon").href = `data:image/svg+xml,${encodeURIComponent(
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16" fill="none" stroke="${colour}" stroke-width="2"><path d="${signs[level]}"/></svg>`)}`;
}

function showOperations() {
  put("operations", make("h2", {}, fleet.operations.length ? "In progress" : "Nothing in progress"),
    make("ul", {}, fleet.operations.map(({ title, since, attempt, note, retryAt }) =>
    make("li", {}, title, make("span", { class: "note" }, `since ${moment(since)}`, attempt > 1 && `, attempt ${attempt}`,
      note && `: ${note}`, retryAt && ` Next retry at ${clock(retryAt)}.`)))));
}

function showFigures() {
  const { servers, vpn } = fleet, traffic = vpn.traffic, old = !fleet.raft.leader;   // what is replicated stands still without a leader
  const figure = (name, value, unit) => make("div", { class: old && "old" }, make("dt", {}, name), make("dd", {}, value, unit && make("small", {}, ` ${unit}`)));
  const volume = (name, count) => figure(name, ...bytes(count).split(" ")), flow = sum(servers.map(server => server.megabitsPerSecond ?? 0));
  put("figure-list",
    figure("Serving", servers.filter(server => server.state === "healthy").length, `of ${servers.length}`),
    figure("Users online", traffic ? whole.format(traffic.online) : "–", vpn.users ? `of ${whole.format(vpn.users)}` : ""),
    figure("Traffic now", flow >= 1000 ? (flow / 1000).toFixed(2) : flow.toFixed(flow < 10 ? 1 : 0), flow >= 1000 ? "Gbit/s" : "Mbit/s"),
    volume("24 hours", traffic?.day ?? 0), volume("7 days", traffic?.week ?? 0), volume("30 days", traffic?.month ?? 0),
    figure("Banned, 30 days", traffic?.bans ?? 0), figure("Crashed, 30 days", traffic?.crashes ?? 0));
}

const countryName = code => { try { return /^[A-Za-z]{2}$/.test(code) ? new Intl.DisplayNames("en", { type: "region" }).of(code.toUpperCase()) : code } catch { return code } };
function showServers() {
  const { leader, term, voters, answering, needed } = fleet.raft;
  put("raft", make("span", { class: leader ? "" : "needs-you" }, leader ? ["Leader: ", linkTo(leader)] : "No leader"), " · ",
    make("span", { class: "votes", "aria-hidden": "true" }, voters.map(id => make("i", { class: answering.includes(id) ? "yes" : "", title: id }))),
    ` ${answering.length} of ${voters.length} votes${leader ? "" : `, ${needed} needed`} · term ${term}`);
  put("add-server", actionButton("Add a server…", "machines", { needs: "operate" }));
  const countries = [...new Set(fleet.servers.map(server => server.country ?? ""))].sort(), columns = 9;
  const rows = countries.length < 2 && !fleet.countries.length ? fleet.servers.map(showServer) : countries.map(country => {
    const here = fleet.servers.filter(server => (server.country ?? "") === country), pool = fleet.countries.find(one => one.servers.includes(here[0].id));
    return [rowOf([make("th", { scope: "rowgroup", colspan: columns }, countryName(country) || "No country",
      make("span", {},
      ` ${here.filter(server => server.state === "healthy").length} of ${here.length} `
        + `serving${pool ? `${pool.least > here.length ? `, minimum ${pool.least}` : ""} · ${pool.name} · ${pool.strategy}` : ""}`))]),
          here.map(showServer)];
  });
  put("server-table", make("table", {},
    headOf(["Server", "", "21%"], ["State"], ["Users", "number", "8%"], ["CPU", "wide number", "12%"], ["Traffic", "wide number", "12%"],
      ["Latency", "wide number", "8%"], ["Since", "wide", "8%"], ["Reached by", "wide", "10%"], ["In DNS", "", "9%"]),
    make("tbody", {}, rows)));
}
function showServer({ id, address, role, state, since, published, byHand, why, reachedBy, notReachedBy, users, processor, megabitsPerSecond, responseMs, through }) {
  const asked = reachedBy.length + notReachedBy.length;
  return make("tr", { id: `row/${id}` },
    make("th", { scope: "row" }, linkTo(id), role && role !== "voter"
      && make("span", { class: "quiet" }, role === "leader" ? " leader" : " exit node"), make("span", { class: "note" }, address)),
    make("td", {}, withSign(state, colourOf[state] ?? "quiet", state), why && why !== state && make("span", { class: "note" }, why)),
    cell(given(users) ? whole.format(users) : "–", "number"),
    cell(given(processor) ? make("span", { class: "with-sign" }, bar(processor), make("span", { class: "share" }, percent(processor))) : "–", "wide number"),
    cell(given(megabitsPerSecond) ? `${megabitsPerSecond.toFixed(megabitsPerSecond < 10 ? 1 : 0)} Mbit/s` : "–", "wide number"),
    cell(given(responseMs) ? `${responseMs} ms` : "–", "wide number"),
    cell(since ? moment(since) : "–", "wide"),
    cell(asked ? `${reachedBy.length} of ${asked}` : "–", "wide"),
    cell(published ? "yes" : byHand ? "unmanaged" : through.length ? "relayed" : "no"));
}

function showNetworks() {
  const { networks, servers } = fleet;
  const showSight = (server, { reaches, bans }) => {
    const ban = bans.find(one => one.server === server.id);
    return ban ? make("td", { class: "cut", title: ban.evidence }, linkTo(server.id, ban.reach)) : cell(reaches.includes(server.id) ? [make("span", { "aria-hidden": "true" }, "·"), make("span", { class: "unseen" }, "reached")] : "?", "quiet");
  };
  put("network-table", networks.length ? make("table", { class: "matrix" },
    headOf(["Server", "", "20%"], ...networks.map(({ name, country, blind }) => [[name, country && country !== name
      && make("span", { class: "note" }, countryName(country)), blind && make("span", { class: "note handled" }, "reaches no server")]])),
    make("tbody", {}, servers.map(server => rowOf([make("th", { scope: "row" }, server.id), networks.map(network => showSight(server, network))]))))
    : make("p", { class: "small quiet" },
      "No data from your users' networks yet. It appears once users connect, or after you add observers with 'nexaloak ban observers'."));
}

function showRented() {   // one that serves is in the table, and says no more here than what it costs
  const rented = fleet.rented ?? [], sums = new Map();
  for (const { currency, monthly } of rented) sums.set(currency ?? "", (sums.get(currency ?? "") ?? 0) + monthly);
  const cost = [...sums].map(([currency, sum]) => `${sum.toFixed(2)} ${currency}`.trim()).join(" and ");
  put("rented", rented.length > 0
    && make("p", {}, `Managed: ${rented.length === 1 ? "1 server" : `${rented.length} servers`} for ${cost} a month`),
    rented.filter(server => server.stage !== "serving").map(({ name, place, stage, since, note }) =>
      make("p", {}, named(name), ` in ${place}: ${stage} since ${moment(since)}`, note && `: ${note}`)));
}

function showVpn() {
  const { state, text, document: set, users, traffic } = fleet.vpn;   // the verdict has its error
  put("vpn", (state !== "elsewhere" || set) && make("p", {}, "VPN service of ", linkTo(fleet.servedBy), `: ${text}`),
    set && make("p", {}, `VPN config: version ${set.version}, set`, set.author && ` by ${set.author}`,
      set.node && [" on ", linkTo(set.node)], ` at ${moment(set.setAt)}`),
    users > 0 && !traffic && make("p", {}, `VPN users: ${users}`));
}

function showDomain() {
  const { name, frozen, error, keeps, changes } = fleet.domain, byHand = fleet.servers.filter(server => server.byHand).map(server => server.id);
  const count = keeps.length + byHand.length;
  put("whose", name);
  put("domain-plan",
    make("p", { class: "small" }, make("b", {}, name),
      make("span", { class: "quiet" }, count === 1 ? " lists 1 server" : ` lists ${count} servers`)),
    frozen && make("p", { class: "small needs-you" }, `DNS updates are suspended: ${frozen}`),
    error && make("p", { class: "small handled" }, `The last attempt failed: ${error}`),
    make("ul", { class: "plan" },
      keeps.length > 0 && make("li", {}, make("b", {}, "="), make("span", { class: "rest quiet" }, "unchanged: ", named(keeps.join(", ")))),
      byHand.length > 0
        && make("li", {}, make("b", {}, "="), make("span", { class: "rest quiet" }, "unmanaged: ", named(byHand.join(", ")))),
      changes.map(change => make("li", {}, make("b", {}, change.sign), make("span", {}, change.address), make("span", {}, linkTo(change.server), " ", make("span", { class: "quiet" }, change.why)))),
      !changes.length && make("li", {}, make("b"), make("span", { class: "rest quiet" }, "No change planned"))));
}

function showIncidents() {
  const goingOn = (kind, at) => kind === "registered" ? "Not published in DNS yet" : `Ongoing for ${duration(secondsSince(at))}`;
  put("incident-list", fleet.incidents.length ? fleet.incidents.map(({ at, kind, text, outcome }) => make("li", {},
    make("time", { datetime: at, class: "quiet" }, moment(at)), sign(signOf[kind], outcome || kind === "registered" ? "quiet" : "needs-you"),
    make("div", {}, make("div", {}, named(text)), make("div", { class: "quiet" }, outcome ?? goingOn(kind, at))))) : make("li", {}, "None yet"));
}

function showAnnouncements() {
  put("add-announcement", button("Announce…", { "data-do": "announce" }));
  put("announcement-list", fleet.announcements.length ? make("ul", { class: "small" }, fleet.announcements.map(({ number, at, text }) =>
    make("li", {}, make("div", {}, make("p", { dir: "auto" }, text), make("span", { class: "note" }, moment(at))),
      button("Withdraw…", { "data-do": "withdraw", "data-number": number, "data-text": text }))))
    : make("p", { class: "small quiet" }, "There are no announcements."));
}

/* Bars, drawn at their real width, so that letters never shrink. A pointer or the arrow keys read single values. */
const ranges = { "24h": ["24 hours", 24, 1, "per hour"], "7d": ["7 days", 28, 6, "per 6 hours"], "30d": ["30 days", 30, 24, "per day"] };
function showTraffic() {
  if (!fleet.traffic) return put("chart", make("p", { class: "small quiet" }, "No traffic has been recorded yet."));
  const [, count, hours, each] = ranges[range], { hour, bytes: counted } = fleet.traffic, box = document.getElementById("chart");
  const values = Array.from({ length: count }, (_, i) => sum(counted.slice((count - 1 - i) * hours, (count - i) * hours))), highest = Math.max(...values, 1);
  put("ranges", Object.entries(ranges).map(([id, [name]]) => button(name, { "data-range": id, "aria-pressed": String(id === range) })));
  if (box.querySelector(".chart:is(:hover, :focus)")) return;   // don't redraw under someone who is reading
  const width = Math.max(260, box.clientWidth), height = 170, left = 52, top = 8, bottom = height - 20, slot = (width - left) / count;
  const unit = 1024 ** Math.floor(Math.log2(highest) / 10), step = [.25, .5, 1, 2, 5, 10, 20, 50, 100, 200, 500].map(factor => factor * unit).find(size => highest / size <= 3.2), limit = Math.ceil(highest / step) * step;
  const x = i => +(left + slot * (i + .5)).toFixed(1), y = value => +(bottom - (bottom - top) * value / limit).toFixed(1), timeOf = i => new Date(Date.parse(hour) - (count - 1 - i) * hours * 3600000);
  const describe = i => `${day(timeOf(i))}${hours < 24 ? `, ${clock(timeOf(i))}` : ""}: ${bytes(values[i])}`;
  const mark = i => hours === 1 ? i % 4 === 1 && clock(timeOf(i)) : i % (hours === 6 ? 4 : 5) === 2 && day(timeOf(i));
  put("chart",
    make("div", { class: "chart-title" }, make("b", {}, `Traffic ${each}`),
      make("output", { class: "quiet" }, `${bytes(sum(values))} in total`)),
    make("div", { class: "chart", tabindex: 0, role: "slider", "aria-label": "Traffic", "aria-valuemin": 0, "aria-valuemax": count - 1, "aria-valuenow": count - 1, "aria-valuetext": describe(count - 1),
      "data-values": JSON.stringify(values.map((_, i) => describe(i))), "data-left": left },
    make("svg", { width, height, "aria-hidden": "true" },
      Array.from({ length: Math.round(limit / step) + 1 }, (_, i) => [make("line", { class: "grid", x1: left, x2: width, y1: y(i * step), y2: y(i * step) }), make("text", { x: left - 8, y: y(i * step) + 4, "text-anchor": "end" }, bytes(i * step))]),
      make("path", { class: "bars", d: values.map((value, i) => `M${(x(i) - slot * .36).toFixed(1)} ${bottom}V${y(value)}h${(slot * .72).toFixed(1)}V${bottom}z`).join("") }),
      values.map((_, i) => mark(i) && make("text", { x: x(i), y: height - 4, "text-anchor": "middle" }, mark(i))),
      make("rect", { class: "cursor", x: -99, y: top, width: slot.toFixed(1), height: bottom - top }))));
}
function readChart(box, index) {
  const values = JSON.parse(box.dataset.values), i = Math.max(0, Math.min(values.length - 1, index)), cursor = box.querySelector(".cursor");
  cursor.setAttribute("x", +box.dataset.left + i * cursor.width.baseVal.value);
  box.setAttribute("aria-valuenow", i);
  box.setAttribute("aria-valuetext", values[i]);
  box.previousElementSibling.querySelector("output").textContent = values[i];
}
document.addEventListener("pointermove", event => {
  const box = event.target.closest?.("[data-values]");
  if (box) readChart(box, Math.floor((event.clientX - box.getBoundingClientRect().left - box.dataset.left) / box.querySelector(".cursor").width.baseVal.value));
});
document.addEventListener("keydown", event => {
  const box = event.target.closest?.("[data-values]"), by = { ArrowLeft: -1, ArrowRight: 1, Home: -999, End: 999 }[event.key];
  if (box && by) { event.preventDefault(); readChart(box, +box.getAttribute("aria-valuenow") + by) }
});

/* The mesh: its servers in a circle, a line for each link with its milliseconds, and the ways that lead through others. */
function showMesh() {
  const { mesh, servers } = fleet, size = 420, middle = size / 2, radius = middle - 48;
  document.getElementById("mesh").hidden = !mesh;
  if (!mesh) return;
  const place = Object.fromEntries(servers.map(({ id }, i) => [id, [0, 1].map(axis => +(middle + radius * [Math.sin, angle => -Math.cos(angle)][axis](2 * Math.PI * i / servers.length)).toFixed(1))]));
  if (mesh.links.some(({ one, other }) => !place[one] || !place[other])) return;   // the links are updated after the servers
  const slowest = Math.max(...mesh.links.map(link => link.ms), 1), between = (one, other, part) => place[one].map((start, axis) => +(start + (place[other][axis] - start) * part).toFixed(1));
  put("mesh-text", mesh.text);
  put("mesh-graph",
    mesh.links.length > 0 && make("svg", { class: "graph", viewBox: `0 0 ${size} ${size}`, role: "img", "aria-label": mesh.links.map(({ one, other, ms }) => `${one} to ${other}: ${ms.toFixed(1)} ms`).join("; ") },
      mesh.links.map(({ one, other, ms }) => make("line", { x1: place[one][0], y1: place[one][1], x2: place[other][0], y2: place[other][1], "stroke-width": (1 + 3 * (1 - ms / slowest)).toFixed(1) })),
      servers.length <= 8 && mesh.links.map(({ one, other, ms }) => { const [x, y] = between(one, other, .38); return make("text", { x, y, class: "latency", "text-anchor": "middle" }, `${ms < 10 ? ms.toFixed(1) : ms.toFixed(0)} ms`) }),
      servers.map(({ id }) => [make("circle", { cx: place[id][0], cy: place[id][1], r: 7 }), make("text", { x: place[id][0], y: place[id][1] + (place[id][1] < middle ? -14 : 24), "text-anchor": "middle" }, id)])),
    mesh.detours.length > 0 && make("ul", { class: "small" }, mesh.detours.slice(0, 24).map(way => make("li", {}, way.map((server, i) => [i > 0 && " → ", linkTo(server)])))));
}
