import { load } from "../api/resources.js";
import type { User, UserPage } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { byId, type Child, make, redraw } from "../ui/dom.js";
import { checkbox } from "../ui/fields.js";
import { ago } from "../ui/format.js";
import { userLink } from "../ui/route.js";
import { actions, bar, button, cell, isolated, loaded, pageHeader, paragraph, table } from "../ui/widgets.js";
import { changeUsers } from "./bulk.js";
import { expiryText, lastDay, limitBytes, stateBadge, usageText, usedBytes } from "./describe.js";
import { addUser } from "./editor.js";
import { attentionButtons, currentFilter, currentQuery, filterForm, offset, pageSize, selectedNames, turnTo } from "./filter.js";
import { rowButtons } from "./shortcuts.js";
import { exportUsers, importUsers } from "./transfer.js";

/** The list of users. The server searches, filters, sorts and pages. */
export const usersPage = (): Child => [
  pageHeader(t("Users"),
    button(t("Import…"), importUsers), button(t("Export…"), exportUsers), button(t("Add a user…"), addUser, { class: "strong" })),
  make("section", { id: "users", "aria-label": t("Users") }, attentionButtons(load("GET /user-attention", {}).value), filterForm(),
    loaded(load("GET /users", currentQuery(), { keepsPrevious: true }), list)),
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

const userTable = (users: readonly User[]) => table("users",
  [[checkbox(t("Select this page"), "all", selecting(users)), "select"], [t("Name")], [t("State")], [t("Used")], [t("Expires")],
    [t("Last seen")], [t("Action"), "buttons"]],
  users.map(user => make("tr", {},
    cell(make("input", { type: "checkbox", "aria-label": t("Select {name}", { name: user.name }), ...selecting([user]) }), "select"),
    make("th", { scope: "row" }, make("a", { href: userLink(user.name) }, isolated(user.name)),
      user.note && make("span", { class: "note", dir: "auto" }, user.note)),
    cell(stateBadge(user), "state"),
    cell([usageText(user), user.quotaBytes ? bar(usedBytes(user) / limitBytes(user)) : null], "used"),
    cell(expiryText(user, lastDay), user.expiresAt || user.holdSeconds ? "expires" : "wide"),
    cell(ago(user.lastSeenAt), "wide"),
    cell(rowButtons(user), "buttons"))));
