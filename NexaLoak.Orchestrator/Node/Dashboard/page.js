"use strict";
/* The stream: the whole status first, then patches. It is read by hand, because the browser's own reader of events sends no token. */

let stream, askedAt = 0, needsLogin = false;
async function listen() {
  stream?.abort();
  const mine = stream = new AbortController();
  askedAt = Date.now();
  try {
    const answer = await fetch("dashboard/events", { headers: credentials(), signal: mine.signal, cache: "no-store" });
    needsLogin = answer.status === 401;
    if (needsLogin) return refused();
    if (!answer.ok) throw new Error(answer.statusText);
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = "", status = {}, part = await reader.read(); !part.done; part = await reader.read()) {
      const events = (rest + part.value).split("\n\n");
      rest = events.pop();
      for (const event of events) take(patched(status, JSON.parse(event.slice("data: ".length))));
    }
  } catch {
    // Silence is noticed below.
  }
  if (!mine.signal.aborted) setTimeout(() => stream === mine && !document.hidden && listen(), 1000);
}
function refused() {
  if (storedToken()) return endSession();
  if (fleet) return location.reload();   // clears what only the token could show
  put("verdict-text", make("h1", {}, "Log in to see the fleet"));
  if (!document.getElementById("question").open) logIn();
}
function patched(value, patch) {   // StatusPatches.cs has the format
  if (Array.isArray(patch)) return patch[0];
  for (const [key, inner] of Object.entries(patch)) value[key] = patched(value[key], inner);
  return value;
}
function take(status) {
  fleet = status;
  heardAt = Date.now();
  clockDifference = heardAt - Date.parse(fleet.at);
  cutOff = false;
  showAll();
  if (linked("server")) showPage();
}
function showAll() {
  for (const show of [showVerdict, showOperations, showFigures, showServers, showRented, showVpn, showNetworks, showDomain, showIncidents, showAnnouncements, showTraffic, showMesh]) show();
  for (const panel of document.querySelectorAll("section[hidden]:not(#users, #changes, #mesh), nav[hidden]")) panel.hidden = false;
}
function look() {   // times go on, and silence is noticed
  const now = Date.now(), silent = now - heardAt > 10000;
  if (document.hidden || needsLogin) return;
  if (silent && now - askedAt > 5000) listen();
  if (fleet) { cutOff = silent && now > patientUntil; showVerdict(); showIncidents() }
  else if (silent && !document.getElementById("question").open) put("verdict-text", make("h1", {}, "No answer"),
    make("p", {}, "The server does not return the fleet's status. Check that it is running, or open this page on another server."));
}
document.addEventListener("visibilitychange", () => {
  if (document.hidden) stream?.abort();
  else { patientUntil = Date.now() + 3000; listen(); refresh() }
});
document.addEventListener("click", event => {
  const chosen = event.target.closest("[data-range]")?.dataset.range;
  if (chosen) { range = chosen; showTraffic() }
});
new ResizeObserver(() => fleet && showTraffic()).observe(document.getElementById("chart"));
enter().finally(() => stream ?? listen());
poll(refresh);
setInterval(look, 1000);
