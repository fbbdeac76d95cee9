"use strict";
/* global make, button, facts, bar, rowOf, cell, headOf, isolated, bytes, plural, utcTime, request, userPath, commands, openForm, field */
/* global dropdown, say, changed, userState, usageText, lastSeen, lastDay, expiryText, selectedNames, userLink */
/* global unlessOvertaken */
/* One user's page, and its actions. */

let shownAccount = null;

async function fetchAccount(name) {
  const [user, usage] = await Promise.all([request(userPath(name)), request(`${userPath(name)}/usage`)]);
  const hasSameLink = shownAccount && shownAccount.user.links[0] === user.links[0];
  const { qr } = hasSameLink ? shownAccount : await request(`v1/users/one?name=${encodeURIComponent(user.name)}`);
  return { user, usage, qr };
}

const exactExpiry = time => Date.parse(time) % 86400000 === 0 ? lastDay(time) : utcTime(time);

function accountPage(account) {
  shownAccount = account;
  const { user, usage, qr } = account, action = (text, command, kind) => button(text, { "data-do": command, class: kind });
  const schedule = user.resetDayOfMonth ? `monthly on day ${user.resetDayOfMonth}` : `every ${plural(user.resetDays, "day")}`;
  const refused = user.refusedDevices ? `, ${user.refusedDevices} more refused` : "";
  const nextReset = user.resetsAt && make("span", { class: "note" }, `next on ${user.resetsAt.slice(0, 10)}`);
  return [
    userState(user),
    facts([
      ["Used", usageText(user)],
      ["Resets", (user.resetDayOfMonth || user.resetDays) && [schedule, nextReset]],
      ["Expires", expiryText(user, exactExpiry)],
      ["Last seen", [lastSeen(user), user.lastSeenAt && make("span", { class: "note" }, utcTime(user.lastSeenAt))]],
      ["Last fetch", user.lastFetchAt ? [utcTime(user.lastFetchAt), make("span", { class: "note" }, user.lastFetchApp)] : "never"],
      ["Devices", user.maxDevices && `${user.connectedDevices} of ${user.maxDevices}${refused}`],
      ["Groups", user.groups.join(", ")],
      ["Note", user.note && isolated(user.note)],
      ["Added", utcTime(user.createdAt)],
      ["UUID", make("code", {}, user.uuid)],
    ]),
    make("div", { class: "actions" },
      action("Extend…", "extendUser", "strong"), action("Edit…", "editUser"), action(user.enabled ? "Disable…" : "Enable…", "toggleUser"),
      action("Rename…", "renameUser"), action("Reset usage…", "resetUsage"), action("New links…", "rotateLinks"),
      action("Remove…", "removeUser", "danger")),
    make("h3", {}, "Links"),
    user.linkProblem && make("p", { class: "needs-you" }, user.linkProblem),
    user.linkWarning && make("p", { class: "handled" }, user.linkWarning),
    user.subscriptionProblem && make("p", { class: "quiet" }, `There is no subscription. ${user.subscriptionProblem}`),
    make("ul", { class: "links" }, user.links.map(link => make("li", {}, make("code", {}, link),
      action(link === user.subscriptionUrl ? "Copy subscription" : "Copy", "copyLink")))),
    qr && qrCode(qr),
    make("h3", {}, "Usage by day"),
    dailyUsage(usage),
  ];
}

function qrCode(rows) {
  const modules = rows.flatMap((row, y) => [...row].map((bit, x) => bit === "1" ? `M${x} ${y}h1v1h-1z` : ""));
  return make("svg", { class: "qr", viewBox: `0 0 ${rows.length} ${rows.length}`, role: "img", "aria-label": "QR code of the first link" },
    make("path", { d: modules.join(""), "shape-rendering": "crispEdges" }));
}

function dailyUsage({ days, totalBytes }) {
  if (!totalBytes) return make("p", { class: "quiet" }, `No traffic in the last ${days.length} days.`);
  const highest = Math.max(...days.map(day => day.bytes)), shown = days.slice(days.findIndex(day => day.bytes)).reverse();
  return [
    make("p", { class: "quiet" }, `${bytes(totalBytes)} in the last ${days.length} days`),
    make("table", { class: "days small" }, headOf(["Day (UTC)", "", "30%"], ["Traffic", "number"]), make("tbody", {}, shown.map(day =>
      rowOf([cell(day.date), cell(make("span", { class: "with-sign" }, bar(day.bytes / highest), make("span", {}, bytes(day.bytes))))])))),
  ];
}

/* Asks before it changes the user whose page is open. */
function confirmChange(verb, text, { path = "", method = "POST", fields, body, done, ...form }) {
  const { name } = shownAccount.user;
  return openForm({
    title: [`${verb} `, isolated(name), "?"],
    content: [make("p", {}, text), fields],
    confirm: verb,
    submit: async (values, key) => changed(done(await request(userPath(name) + path, { method, key, body: body?.(values) }))),
    ...form,
  });
}

const extensionFields = () => [
  field("Time to add", "time", { hint: "Such as 30d, 2w or 3mo. A number means days, and -3d takes time back" }),
  field("Data to add", "data", { hint: "Such as 10GB or 500MB. A number means GB" }),
];
const withUnit = (text, unit) => /^\+?[\p{Nd}.,٫]+$/u.test(text) && Number(text) !== 0 ? text + unit : text;

function extension({ time, data }) {
  if (!time && !data) throw new Error("Enter the time or the data to add.");
  return { by: `${withUnit(time, "d")} ${withUnit(data, "GB")}`.trim() };
}

const limitsText = user => `Expires: ${expiryText(user, exactExpiry)}. Quota: ${user.quotaBytes ? bytes(user.quotaBytes) : "unlimited"}.`;
const extensionRules = "An expired account counts from now. What is unlimited stays unlimited.";

commands.extendUser = () => confirmChange("Extend", `${limitsText(shownAccount.user)} ${extensionRules}`,
  { path: "/extend", fields: extensionFields(), body: extension, done: limitsText });

commands.toggleUser = () => shownAccount.user.enabled
  ? confirmChange("Disable", "The user is disconnected, and cannot connect until you enable the account.",
    { method: "PATCH", danger: true, body: () => ({ enabled: false }), done: () => "The user is disabled." })
  : confirmChange("Enable", "The same links work again, within the account's expiry and quota.",
    { method: "PATCH", body: () => ({ enabled: true }), done: () => "The user is enabled." });

commands.renameUser = () => confirmChange("Rename", "The links keep working. A shop bot knows the user only by the old name.", {
  path: "/rename",
  fields: field("New name", "newName", { value: shownAccount.user.name, required: true }),
  body: ({ newName }) => ({ newName }),
  done: ({ name }) => {
    if (selectedNames.delete(shownAccount.user.name)) selectedNames.add(name);
    history.replaceState(null, "", userLink(name));
    return "The user is renamed.";
  },
});

commands.resetUsage = () => confirmChange("Reset the usage of", `The usage, ${usageText(shownAccount.user)}, returns to zero.`,
  { path: "/reset-usage", confirm: "Reset usage", danger: true, done: () => "The usage is reset." });

/* The paragraphs that say whom a change affects, and why. */
function impactText(impact) {
  if (!impact) return [];
  const counts = [[impact.loseAccess, "will lose all access"], [impact.mustUpdate, "must update the subscription to connect again"],
    [impact.loseSubscription, "will lose the subscription URL"], [impact.loseSomeLinks, "will lose some links"],
    [impact.atRisk, "may lose access"]].filter(([users]) => users).map(([users, effect]) => `${plural(users, "user")} ${effect}.`);
  return [make("p", { class: "needs-you" }, counts.join(" ")), make("p", {}, impact.reasons.join(" "))];
}

commands.rotateLinks = () => request(`${userPath(shownAccount.user.name)}/rotate-links?dryRun=true`,
  { method: "POST", body: { graceDays: 3 } }).then(unlessOvertaken(({ impact }) => confirmRotation(impact)), error => say(error.message));

const confirmRotation = impact => confirmChange("Replace the links of",
  "After a leak, revoke the old links at once. An old subscription that you keep returns the new links to anyone who has it.", {
    path: "/rotate-links",
    fields: [...impactText(impact), dropdown("Old links", "graceDays", [[0, "Revoke at once"], [3, "Keep for 3 days"]])],
    confirm: "Replace links",
    danger: true,
    body: ({ graceDays }) => ({ graceDays: Number(graceDays) }),
    done: () => "The user has new links.",
  });

commands.removeUser = () => confirmChange("Remove", "The user is disconnected, and the links stop working. This cannot be undone.", {
  method: "DELETE",
  danger: true,
  done: ({ name }) => {
    selectedNames.delete(name);
    history.replaceState(null, "", location.pathname);
    return "The user is removed.";
  },
});

commands.copyLink = async (data, pressed) => {
  const link = pressed.previousElementSibling;
  try {
    await navigator.clipboard.writeText(link.textContent);
    say("Copied.");
  } catch {
    getSelection().selectAllChildren(link);
    say("The browser denies access to the clipboard. Copy the selected link yourself.");
  }
};
