import type { RequestOf } from "../api/client.js";
import type { UserAttention } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { byId, make, redraw } from "../ui/dom.js";
import { dropdown, field, Values } from "../ui/fields.js";
import { button } from "../ui/widgets.js";

type Query = RequestOf<"GET /users">;
type Filter = Pick<Query, "state" | "group" | "search" | "online" | "expiringDays" | "inactiveDays" | "lowOnData">;

/** The filters for the users who need attention, by the name of their count. */
const attention: Record<keyof UserAttention, [string, Filter]> = {
  expiring: [t("Expiring in {count:# day|# days}", { count: 3 }), { state: "active", expiringDays: 3 }],
  lowOnData: [t("Low on data"), { lowOnData: true }],
  expired: [t("Expired"), { state: "expired" }],
  quotaExceeded: [t("Over quota"), { state: "quota_exceeded" }],
};
const filters: [string, Filter][] = [
  [t("All users"), {}],
  [t("Online"), { online: true }],
  [t("Active"), { state: "active" }],
  attention.expiring,
  [t("Expiring in {count:# day|# days}", { count: 7 }), { expiringDays: 7 }],
  attention.expired,
  attention.quotaExceeded,
  [t("On hold"), { state: "on_hold" }],
  [t("Disabled"), { state: "disabled" }],
  [t("Not seen for 30 days"), { inactiveDays: 30 }],
  attention.lowOnData,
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

/** A button for each group that has users. It shows exactly that group, or everybody again. */
export function attentionButtons(counts: UserAttention | undefined): HTMLElement {
  const groups = (Object.keys(attention) as (keyof UserAttention)[]).filter(group => counts?.[group]);
  return make("div", { id: "attention", role: "group", "aria-label": t("Needs attention") }, groups.map(group => {
    const index = String(filters.indexOf(attention[group]));
    const isShown = values.text("show") === index;
    return button([attention[group][0], " ", make("b", {}, counts?.[group])], () => show(isShown ? "0" : index),
      { "aria-pressed": String(isShown) });
  }));
}

function show(index: string): void {
  const form = byId("user-filter") as HTMLFormElement;
  for (const [name, value] of Object.entries({ search: "", group: "", show: index })) {
    (form.elements.namedItem(name) as HTMLInputElement | HTMLSelectElement).value = value;
  }
  clearTimeout(typingTimer);
  values = new Values(form);
  turnTo(0);
}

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
