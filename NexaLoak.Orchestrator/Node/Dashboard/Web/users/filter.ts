import type { RequestOf } from "../api/client.js";
import { t } from "../texts/translate.js";
import { make, redraw } from "../ui/dom.js";
import { dropdown, field, Values } from "../ui/fields.js";

type Query = RequestOf<"GET /users">;
type Filter = Pick<Query, "state" | "group" | "search" | "online" | "expiringDays" | "inactiveDays">;

const filters: [string, Filter][] = [
  [t("All users"), {}],
  [t("Online"), { online: true }],
  [t("Active"), { state: "active" }],
  [t("Expiring in {count:# day|# days}", { count: 3 }), { expiringDays: 3 }],
  [t("Expiring in {count:# day|# days}", { count: 7 }), { expiringDays: 7 }],
  [t("Expired"), { state: "expired" }],
  [t("Over quota"), { state: "quota_exceeded" }],
  [t("On hold"), { state: "on_hold" }],
  [t("Disabled"), { state: "disabled" }],
  [t("Not seen for 30 days"), { inactiveDays: 30 }],
];
const orders: [string, Query][] = [
  [t("Name"), {}],
  [t("Name, reversed"), { descending: true }],
  [t("Newest"), { sort: "created", descending: true }],
  [t("Oldest"), { sort: "created" }],
  [t("Earliest expiry"), { sort: "expires" }],
  [t("Latest expiry"), { sort: "expires", descending: true }],
  [t("Most used"), { sort: "usage", descending: true }],
  [t("Least used"), { sort: "usage" }],
  [t("Largest quota"), { sort: "quota", descending: true }],
  [t("Recently seen"), { sort: "lastSeen", descending: true }],
  [t("Longest unseen"), { sort: "lastSeen" }],
];

export const pageSize = 25;
const typingPauseMs = 250;

// The filter, the page and the selection stay while another page is open.
let values = new Values();
let typingTimer: number | undefined;
export let offset = 0;
export const selectedNames = new Set<string>();

export function turnTo(page: number): void {
  offset = Math.max(0, page) * pageSize;
  redraw();
}

export function currentFilter(): Filter {
  const [search, group] = [values.text("search"), values.text("group")];
  return { ...filters[Number(values.text("show"))]?.[1], ...search && { search }, ...group && { group } };
}

export const currentQuery = (): Query => ({ ...currentFilter(), ...orders[Number(values.text("order"))]?.[1], offset, limit: pageSize });

function onInput({ target, currentTarget }: Event): void {
  const typed = new Values(currentTarget as HTMLFormElement);
  clearTimeout(typingTimer);
  typingTimer = setTimeout(() => {
    values = typed;
    turnTo(0);
  }, target instanceof HTMLSelectElement ? 0 : typingPauseMs);
}

const choice = (label: string, name: string, options: [string, unknown][]) =>
  dropdown(label, name, Object.fromEntries(options.map(([text], index) => [index, text])), values.text(name));

export const filterForm = () => make("form",
  { id: "user-filter", role: "search", oninput: onInput, onsubmit: event => event.preventDefault() },
  field(t("Search"), "search", { type: "search", value: values.text("search"), placeholder: t("Name, note, UUID, link") }),
  field(t("Group"), "group", { type: "search", value: values.text("group") }),
  choice(t("Show"), "show", filters),
  choice(t("Sort by"), "order", orders));
