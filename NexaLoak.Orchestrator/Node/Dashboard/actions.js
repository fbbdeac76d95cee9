"use strict";
/* ---- Actions: the fleet itself says beforehand what will happen ------------------------------------------------------------------------ */

function actionButton(text, path, { needs, query = "", danger = false } = {}) {
  const away = !fleet?.raft.leader || cutOff;
  return button(text, { class: danger && "danger", "data-do": "preview", "data-path": path, "data-query": query, "data-needs": needs,
    disabled: away, title: away && "Without a leader the fleet accepts no changes" });
}
commands.preview = async ({ path, query, needs }, pressed) => {
  const title = pressed.textContent.replace("…", "");
  if (!requireScope(needs)) return;
  const submit = async (values, key) => changed((await request(`v1/${path}?${query}`, { method: "POST", key })).message ?? `${title}: done`);
  const confirm = ({ message }) =>
    openForm({ title: `${title}?`, content: make("p", {}, message), confirm: title, danger: pressed.matches(".danger"), submit });
  await request(`v1/${path}?${query}&dryRun=true`, { method: "POST" })
    .then(unlessOvertaken(confirm), unlessOvertaken(error => notice(`${title}: not possible`, error.message)));
};
commands.announce = () => requireScope("operate") && openForm({
  title: "New announcement",
  content: [field("Text that all users see in their apps", "text", { required: true }),
    dropdown("Show it for", "hours", [[24, "1 day"], [72, "3 days"], [168, "7 days"], [720, "30 days"]])],
  confirm: "Announce",
  submit: async ({ text, hours }, key) => {
    await request("v2/announcements", { method: "POST", key, body: { text, hours: Number(hours) } });
    changed("The announcement is published.");
  },
});
commands.withdraw = ({ number, text }) => requireScope("operate") && openForm({
  title: "Withdraw this announcement?",
  content: [make("p", { dir: "auto" }, text), make("p", { class: "quiet" }, "Apps drop it at their next update. Messages in chats stay.")],
  confirm: "Withdraw",
  danger: true,
  submit: async (values, key) => {
    await request(`v2/announcements/${number}`, { method: "DELETE", key });
    changed("The announcement is withdrawn.");
  },
});

/* ---- Users and changes, for those who may see them -------------------------------------------------------------------------------------- */

function changed(message) {
  say(message);
  refresh();
  if (!linked("user")) showPage();
}
function refresh() {
  for (const part of document.querySelectorAll("[data-scope]")) part.hidden = !may(part.dataset.scope);
  return Promise.all([loadUsers(), loadChanges(), linked("user") && showPage()]);
}

// API v1 records times in Unix milliseconds, and both versions record sizes in bytes.
const readable = action => action.replace(/(?<=\bexpires=)\d{12,14}\b/, time => utcTime(Number(time)))
  .replace(/(?<=\b(?:quota|quotaBytes|bytes)='?)\d{4,}\b/, count => bytes(Number(count)));
const showChanges = changes => put("change-list", changes.length
  ? make("ul", { class: "changes" }, changes.reverse().map(({ occurredAt, caller, action }) => make("li", {},
    make("time", { datetime: occurredAt, class: "quiet" }, moment(occurredAt)),
    make("span", {}, readable(action).split(/(=|, |\)$)/).map(isolated), make("span", { class: "note" }, isolated(caller))))))
  : make("p", { class: "small quiet" }, "The audit log is empty."));
const loadChanges = latestOnly(async () => may("admin") ? (await request("v2/audit-entries?last=12")).items : [], showChanges,
  error => put("change-list", make("p", { class: "small needs-you" }, error.message)));

/* ---- A server's or a user's page: #server/… or #user/…, so that a link in an alert leads straight to it ---------------------------------- */

function linked(kind) {
  const name = location.hash.startsWith(`#${kind}/`) ? location.hash.slice(kind.length + 2) : "";
  try { return decodeURIComponent(name) } catch { return name }   // a typed link may have a bare %
}
let shownLog = null;
const linkedServer = () => fleet?.servers.find(server => server.id === linked("server"));
const showPage = latestOnly(async () => linked("user") && may("users") && fetchAccount(linked("user")), account => {
  const server = linkedServer();
  if (account) openPage(account.user.name, accountPage(account));
  else if (server) openPage(server.id, serverPage(server));
  else document.getElementById("page").close();
}, error => openPage(linked("user"), make("p", { role: "alert" }, error.message)));
function openPage(title, content) {
  const page = document.getElementById("page");
  put("page-content", make("header", {}, make("h2", { id: "page-title" }, isolated(title)), closing("Close")), content);
  if (!page.open) page.showModal();
  raiseNotification();
}
function serverPage(server) {
  const { id, state, since } = server, path = verb => `servers/${encodeURIComponent(id)}/${verb}`;
  const seen = fleet.networks.flatMap(network => network.bans.filter(ban => ban.server === id).map(ban => make("li", {}, make("b", {}, network.name), `: ${ban.reach}${ban.since ? ` since ${moment(ban.since)}` : ""}`, ban.evidence && make("span", { class: "note" }, ban.evidence))));
  return [
    make("p", {}, withSign(state, colourOf[state] ?? "quiet", `${state}${since ? `, since ${moment(since)}` : ""}`)),
    make("p", { class: "quiet" }, server.why !== state && server.why),
    facts([["Address", server.address], ["IPv6", server.ipv6], ["Country", server.country && countryName(server.country)],
      ["Provider", server.provider], ["Relayed through", server.through.join(", ")], ["Users", server.users],
      ["CPU", given(server.processor) ? percent(server.processor) : null],
      ["Memory", given(server.memory) ? percent(server.memory) : null],
      ["Latency", given(server.responseMs) ? `${server.responseMs} ms` : null],
      ["Raft", server.term ? `term ${server.term}, log ${whole.format(server.logIndex)}` : server.role === "exit" ? "exit node" : null]]),
    make("div", { class: "actions" },
      state === "drained"
        ? actionButton(`Undrain ${id}`, path("undrain"), { needs: "operate" })
        : actionButton(`Drain ${id}`, path("drain"), { needs: "operate" }),
      actionButton(`Restart ${id}'s VPN service`, path("service/restart"), { needs: "operate" }),
      !server.through.length && actionButton(server.relays ? `Stop using ${id} as a relay` : `Use ${id} as a relay`,
        `relays/${server.relays ? "stop" : "serve"}`, { needs: "operate", query: `server=${encodeURIComponent(id)}` }),
      actionButton(`Replace ${id}`, "machines", { needs: "operate", query: `replaces=${encodeURIComponent(id)}` }),
      state === "banned" ? actionButton("Clear the ban", `bans/${encodeURIComponent(id)}/clear`, { needs: "operate" }) : seen.length > 0
        && actionButton("Confirm the ban", `bans/${encodeURIComponent(id)}/confirm`, { needs: "operate" }),
      actionButton(`Remove ${id}`, path("remove"), { needs: "operate", danger: true })),
    make("h3", {}, "Bans"), seen.length ? make("ul", {}, seen) : make("p", { class: "quiet" }, "No network is known to block it."),
    make("h3", {}, "Log"), button("Show the last lines", { "data-do": "showLog", "data-server": id }),
    shownLog?.server === id && may("operate") && make("pre", { id: "log", tabindex: 0 }, shownLog.lines.join("\n")),
  ];
}
commands.showLog = async ({ server }) => {
  if (!requireScope("operate")) return;
  const lines = await request(`v1/servers/${encodeURIComponent(server)}/log`).catch(error => [error.message]);
  if (linked("server") !== server) return;
  shownLog = { server, lines };
  await showPage();
  const log = document.getElementById("log");
  log?.scrollTo(0, log.scrollHeight);
  log?.scrollIntoView({ block: "nearest" });
};

document.getElementById("page").addEventListener("close", () => {
  history.replaceState(null, "", location.pathname + location.search);
  shownLog = null;
  put("page-content");
  raiseNotification();
  showPage();   // drops a response that is still on its way
});
addEventListener("hashchange", () => linked("log-in") ? enter() : showPage());
