"use strict";
/* global make, put, button, request, commands, openForm, field, listen, refresh, say */
/* The login. The token is in the tab's session storage. A new tab gets it from the other tabs of the same origin. */

const tokenKey = "nexaloak", otherTabs = new BroadcastChannel(tokenKey);
let visitor = null;
const storedToken = () => sessionStorage.getItem(tokenKey);
const credentials = () => storedToken() ? { Authorization: `Bearer ${storedToken()}` } : {};
const may = scope => !!visitor && (visitor.scopes.includes(scope) || visitor.scopes.includes("admin"));

/* Logs in with the code of a link from 'nexaloak dashboard', with this tab's token, or with that of another tab. */
async function enter() {
  const code = location.hash.match(/^#log-in\/(\w+)$/)?.[1];
  if (code) history.replaceState(null, "", location.pathname);
  showVisitor();
  try {
    const token = code ? (await request("v2/login", { method: "POST", body: { code } })).token : storedToken();
    if (token) await startSession(token);
  } catch (error) {
    logIn(error.message);
  }
  if (!visitor) otherTabs.postMessage({ wantsToken: true });
}

async function startSession(token) {
  sessionStorage.setItem(tokenKey, token);
  try {
    visitor = await request("v2/caller");
  } catch (error) {
    if (error.status === 403) endSession();
    throw error.status === 401 ? new Error("This token is invalid or has expired.") : error;
  }
  document.querySelector("#question:has([name=token])")?.close();
  onSessionChange();
}

function endSession() {
  if (visitor) say("You are logged out.");
  sessionStorage.removeItem(tokenKey);
  visitor = null;
  onSessionChange();
}

function onSessionChange() {
  showVisitor();
  listen();
  refresh();
}

function showVisitor() {
  put("visitor", button(visitor ? "Log out" : "Log in", { "data-do": visitor ? "logOut" : "logIn", title: visitor?.name }));
}

function logIn(reason) {
  openForm({
    title: "Log in",
    content: [
      reason && make("p", {}, reason),
      make("p", {}, "Paste an API token, or run 'nexaloak dashboard' on a server to get a login link."),
      field("Token", "token", { type: "password", required: true, pattern: " *[!-~]+ *" }),
    ],
    confirm: "Log in",
    submit: ({ token }) => startSession(token),
  });
}

/* Whether the visitor has the scope. If not, asks for a token. */
function requireScope(scope) {
  if (!may(scope)) logIn(`This action needs a token with the scope ${scope}.`);
  return may(scope);
}

commands.logIn = () => logIn();
commands.logOut = () => {
  otherTabs.postMessage({ loggedOut: true });
  endSession();
};
otherTabs.addEventListener("message", ({ data }) => {
  if (data.wantsToken && visitor) otherTabs.postMessage({ token: storedToken() });
  if (data.token && !storedToken()) startSession(data.token).catch(error => logIn(error.message));
  if (data.loggedOut) endSession();
});
