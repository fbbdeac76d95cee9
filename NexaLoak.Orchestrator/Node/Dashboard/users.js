"use strict";
/* global make, put, button, rowOf, cell, headOf, bar, withSign, isolated, bytes, whole, plural, duration, secondsSince */
/* global request, latestOnly, commands, valuesOf, may */
/* The list of users. The server searches, filters, sorts and pages. */

const pageSize = 25, filterForm = document.getElementById("user-filter"), selectedNames = new Set();
let userOffset = 0, listedUsers = { items: [], total: 0, offset: 0 }, searchTimer;

const userStates = {
  online: ["healthy", "well", "online"],
  active: ["silent", "quiet", "offline"],
  on_hold: ["new", "quiet", "on hold"],
  disabled: ["drained", "handled", "disabled"],
  expired: ["banned", "handled", "expired"],
  quota_exceeded: ["down", "handled", "over quota"],
};
const userState = user => withSign(...userStates[user.state === "active" && user.online ? "online" : user.state]);
const usedBytes = user => user.uploadBytes + user.downloadBytes;
const usageText = user => `${bytes(usedBytes(user))}${user.quotaBytes ? ` of ${bytes(user.quotaBytes)}` : ""}`;
const lastSeen = user => user.lastSeenAt ? `${duration(secondsSince(user.lastSeenAt))} ago` : "never";
const userLink = name => `#user/${encodeURIComponent(name)}`;

/* An account that expires at midnight is shown with its last day, as it was typed. */
const lastDay = time => new Date(Date.parse(time) - 1).toISOString().slice(0, 10);
const expiryText = (user, format) =>
  user.holdSeconds ? `${duration(user.holdSeconds)} after first use` : user.expiresAt ? format(user.expiresAt) : "never";

const userFilters = {
  "All users": {},
  "Online": { online: true },
  "Active": { state: "active" },
  "Expiring in 3 days": { expiringDays: 3 },
  "Expiring in 7 days": { expiringDays: 7 },
  "Expired": { state: "expired" },
  "Over quota": { state: "quota_exceeded" },
  "On hold": { state: "on_hold" },
  "Disabled": { state: "disabled" },
  "Not seen for 30 days": { inactiveDays: 30 },
};
const userOrders = {
  "Name": {},
  "Name, reversed": { descending: true },
  "Newest": { sort: "created", descending: true },
  "Oldest": { sort: "created" },
  "Earliest expiry": { sort: "expires" },
  "Latest expiry": { sort: "expires", descending: true },
  "Most used": { sort: "usage", descending: true },
  "Least used": { sort: "usage" },
  "Largest quota": { sort: "quota", descending: true },
  "Recently seen": { sort: "lastSeen", descending: true },
  "Longest unseen": { sort: "lastSeen" },
};

function currentFilter() {
  const { search, group, show } = valuesOf(filterForm);
  return { ...userFilters[show], ...search && { search }, ...group && { group } };
}

async function fetchUsers() {
  const offset = userOffset;
  const query = new URLSearchParams({ ...currentFilter(), ...userOrders[valuesOf(filterForm).order], offset, limit: pageSize });
  return { ...may("users") ? await request(`v2/users?${query}`) : { items: [], total: 0 }, offset };
}

const loadUsers = latestOnly(fetchUsers, page => {
  if (page.offset > 0 && !page.items.length) return turnTo(Math.ceil(page.total / pageSize) - 1);
  listedUsers = page;
  put("user-problem");
  showUsers();
}, error => put("user-problem", `This list is out of date. ${error.message}`));

function turnTo(page) {
  userOffset = Math.max(0, page) * pageSize;
  return loadUsers();
}

function showUsers() {
  const { items, total, offset } = listedUsers, page = offset / pageSize, last = Math.ceil(total / pageSize) - 1;
  const turn = (text, to) => button(text, { "data-do": "turnPage", "data-page": to, disabled: to === page || to < 0 || to > last });
  const selectAll = make("label", { class: "check" }, make("input", { type: "checkbox" }), make("span", {}, "Select this page"));
  put("user-table", items.length
    ? make("table", {},
      headOf([selectAll, "select"], ["Name"], ["State", "", "15%"], ["Used", "", "21%"], ["Expires", "", "14%"], ["Last seen", "", "14%"]),
      make("tbody", {}, items.map(userRow)))
    : make("p", { class: "quiet" }, Object.keys(currentFilter()).length ? "No user matches." : "There are no users yet."));
  put("user-count", total > pageSize && `${whole.format(offset + 1)}–${whole.format(offset + items.length)} of `, plural(total, "user"));
  put("user-pages", last > 0 && [turn("First", 0), turn("Previous", page - 1), turn("Next", page + 1), turn("Last", last)]);
  put("user-bulk", selectedNames.size
    ? [button(`Change ${selectedNames.size} selected…`, { "data-do": "changeUsers" }), button("Deselect", { "data-do": "deselect" })]
    : total > 0 && button(`Change all ${whole.format(total)}…`, { "data-do": "changeUsers" }));
  for (const box of document.querySelectorAll("#user-table input")) box.checked = namesOf(box).every(name => selectedNames.has(name));
}

const namesOf = box => "user" in box.dataset ? [box.dataset.user] : listedUsers.items.map(user => user.name);
const userRow = user => rowOf([
  cell(make("input", { type: "checkbox", "data-user": user.name, "aria-label": `Select ${user.name}` }), "select"),
  make("th", { scope: "row" }, make("a", { class: "id", href: userLink(user.name) }, isolated(user.name)),
    user.note && make("span", { class: "note", dir: "auto" }, user.note)),
  cell(userState(user), "state"),
  cell([usageText(user), user.quotaBytes > 0 && bar(usedBytes(user) / user.quotaBytes)], "used"),
  cell(expiryText(user, lastDay), "expires"),
  cell(lastSeen(user), "seen"),
]);

commands.turnPage = async ({ page }) => {
  await turnTo(Number(page));
  document.getElementById("users").scrollIntoView({ behavior: "instant" });
};
commands.deselect = () => {
  selectedNames.clear();
  showUsers();
};
document.getElementById("user-table").addEventListener("change", ({ target }) => {
  for (const name of namesOf(target)) selectedNames[target.checked ? "add" : "delete"](name);
  showUsers();
});
filterForm.elements.show.append(...Object.keys(userFilters).map(text => new Option(text)));
filterForm.elements.order.append(...Object.keys(userOrders).map(text => new Option(text)));
filterForm.addEventListener("submit", event => event.preventDefault());
filterForm.addEventListener("input", ({ target }) => {
  clearTimeout(searchTimer);
  searchTimer = setTimeout(() => turnTo(0), target.matches("select") ? 0 : 250);
});
