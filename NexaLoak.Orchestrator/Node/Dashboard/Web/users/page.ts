import { load } from "../api/resources.js";
import type { User, UserPage } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { byId, type Child, make, redraw } from "../ui/dom.js";
import { checkbox } from "../ui/fields.js";
import { ago } from "../ui/format.js";
import { go, userLink } from "../ui/route.js";
import { actions, bar, button, cell, isolated, loaded, note, pageHeader, paragraph, table } from "../ui/widgets.js";
import { daysLeftText } from "./balance.js";
import { changeUsers } from "./bulk.js";
import { expiryText, lastDay, stateBadge, usageText } from "./describe.js";
import { attentionButtons, currentFilter, currentQuery, filterForm, offset, pageSize, selectedNames, turnTo } from "./filter.js";
import { addUser } from "./sale.js";
import { rowButtons } from "./shortcuts.js";
import { exportUsers, importUsers } from "./transfer.js";

/** The list of users. The server searches, filters, sorts and pages. */
export const usersPage = (): Child => [
  pageHeader(t("Users"), button(t("Plans"), () => go("#plans")), button(t("Add a user…"), addUser, { class: "strong" })),
  make("section", { id: "users", "aria-label": t("Users") }, attentionButtons(load("GET /user-attention", {}).value), filterForm(),
    loaded(load("GET /users", currentQuery(), { keepsPrevious: true }), list)),
  actions(button(t("Import…"), importUsers), button(t("Export…"), exportUsers)),
];

/** The offset at which each response was requested, since one stays on the screen until the next arrives. */
const offsets = new WeakMap<UserPage, number>();

function list(page: UserPage): Child {
  const { items, total } = page;
  const first = offsets.get(page) ?? offset;
  if (!offsets.has(page) && first > 0 && !items.length) turnTo(Math.ceil(total / pageSize) - 1);
  offsets.set(page, first);

  const count = t("{count:# user|# users}", { count: total });
  const isFiltered = Object.keys(currentFilter()).length > 0;
  return [
    make("div", { class: "toolbar" },
      make("span", { id: "user-count", class: "small quiet", role: "status" },
        total > pageSize ? t("{first}–{last} of {total}", { first: first + 1, last: first + items.length, total: count }) : count),
      actions(bulkButtons(total))),
    items.length
      ? userTable(items)
      : paragraph(isFiltered ? t("No user matches.") : t("There are no users yet."), "quiet"),
    total > pageSize && pager(first / pageSize, Math.ceil(total / pageSize) - 1),
  ];
}

function bulkButtons(total: number): Child {
  if (!selectedNames.size) return total > 0 && button(t("Change all {count}…", { count: total }), changeUsers);
  return [
    button(t("Change {count} selected…", { count: selectedNames.size }), changeUsers),
    button(t("Deselect"), () => {
      selectedNames.clear();
      redraw();
    }),
  ];
}

function pager(page: number, last: number): HTMLElement {
  const turn = (text: string, to: number) => button(text, () => {
    turnTo(to);
    byId("users").scrollIntoView();
  }, { disabled: to === page || to < 0 || to > last });
  return make("div", { id: "user-pages", class: "actions" },
    turn(t("First"), 0), turn(t("Previous"), page - 1), turn(t("Next"), page + 1), turn(t("Last"), last));
}

/** The attributes of a checkbox that selects these users. */
function selecting(users: readonly User[]) {
  const checked = users.every(user => selectedNames.has(user.name));
  const oninput = () => {
    for (const user of users) selectedNames[checked ? "delete" : "add"](user.name);
    redraw();
  };
  return { checked, oninput };
}

function timeLeft(user: User): Child {
  const { expiresAt, daysLeft } = user.balance;
  if (!expiresAt) return daysLeft === null ? t("no expiry") : expiryText(user);
  return [daysLeftText(user) ?? ago(expiresAt), note(expiryText(user, lastDay))];
}

const userTable = (users: readonly User[]) => table("users",
  [[checkbox(t("Select this page"), "all", selecting(users)), "select"], [t("Name")], [t("State")], [t("Used")], [t("Expires")],
    [t("Plan")], [t("Last seen")], [t("Action"), "buttons"]],
  users.map(user => make("tr", {},
    cell(make("input", { type: "checkbox", "aria-label": t("Select {name}", { name: user.name }), ...selecting([user]) }), "select"),
    make("th", { scope: "row" }, make("a", { href: userLink(user.name) }, isolated(user.name)),
      user.note && make("span", { class: "note", dir: "auto" }, user.note)),
    cell(stateBadge(user), "state"),
    cell([usageText(user), user.balance.limitBytes && bar(user.balance.usedBytes / user.balance.limitBytes)], "used"),
    cell(timeLeft(user), user.balance.daysLeft === null ? "wide" : "expires"),
    cell(user.plan && isolated(user.plan), "plan"),
    cell(ago(user.lastSeenAt), "wide"),
    cell(rowButtons(user), "buttons"))));
