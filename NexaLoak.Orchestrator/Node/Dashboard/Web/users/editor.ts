import { call } from "../api/client.js";
import type { Plan, User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, dropdown, field, fillIn, numberField, pair, shortcuts, type Values } from "../ui/fields.js";
import { plainBytes } from "../ui/format.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { askAfter } from "../ui/task.js";
import { paragraph } from "../ui/widgets.js";
import { exactExpiry } from "./describe.js";
import { limitWarnings } from "./devices.js";
import { chosenPlan, fetchPlans, planOptions, planValue } from "./plans.js";

export const usualDays = [30, 90, 365];
export const usualTerms = Object.fromEntries(usualDays.map(count => [`${count}d`, t("{count:# day|# days}", { count })]));

/** The fields that users and plans share. */
export function limitFields(limits?: User | Plan): Child {
  const reset = limits?.resetDayOfMonth ? `monthly:${limits.resetDayOfMonth}` : limits?.resetDays ? `${limits.resetDays}d` : "";
  return pair(
    field(t("Quota"), "quota", { value: limits?.quotaBytes ? plainBytes(limits.quotaBytes) : "", hint: t("50GB, or unlimited") }),
    field(t("Usage resets"), "reset", { value: reset, hint: t("monthly, monthly:15, 30d, or never") }),
    numberField(t("Devices"), "devices", { value: limits?.maxDevices, hint: t("0 for unlimited") }),
    field(t("Groups"), "groups", { value: limits?.groups.join(", "), hint: t("Separated by commas") }));
}

/** The server parses sizes, durations and dates, as it does for the CLI. */
export function termsFields(user?: User): Child {
  const expires = user?.holdSeconds ? `${Number((user.holdSeconds / 86400).toFixed(4))}d` : user?.expiresAt && exactExpiry(user.expiresAt);
  const calendar = make("input", {
    type: "date",
    "aria-label": t("Choose the last day"),
    oninput: event => fillIn(event, "expires", (event.target as HTMLInputElement).value),
  });
  return [
    field(t("Expires"), "expires", { value: expires, hint: t("30d from now, a date such as 2030-01-31, or never") }),
    shortcuts("expires", usualTerms, calendar),
    checkbox(t("On hold: count from the first connection"), "onHold", { checked: Boolean(user?.holdSeconds) }),
    limitFields(user),
  ];
}

/** The form that edits one user, or many. */
export function settingFields(plans: readonly Plan[], user?: User): Child {
  // The account's plan may have been removed.
  const names = [...plans.map(plan => plan.name), ...user?.plan ? [user.plan] : []];
  const options = { ...!user && { "": t("Unchanged") }, none: t("No plan"), ...planOptions(names) };
  return [
    termsFields(user),
    names.length > 0 && dropdown(t("Plan for the next renewal"), "plan", options, user?.plan ? planValue(user.plan) : undefined),
    field(t("Note"), "note", { value: user?.note }),
  ];
}

/** Gives a bare number its unit. A date such as 31.12.2030 is no number. */
export const withUnit = (text: string, unit: string) =>
  /^[+-]?\p{Nd}*[.,٫]?\p{Nd}+$/u.test(text) && Number(text) !== 0 ? text + unit : text;

/** Only what differs from the form's first values is sent, so that a concurrent change to another field survives. */
export const changedLimits = (values: Values) => ({
  ...values.isEdited("quota") && { quotaText: withUnit(values.text("quota"), "GB") || "0" },
  ...values.isEdited("reset") && { resetText: values.text("reset") || "never" },
  ...values.isEdited("devices") && { maxDevices: values.integer("devices") ?? 0 },
  ...values.isEdited("groups") && { groups: values.list("groups") },
});

export const changedSettings = (values: Values) => ({
  ...(values.isEdited("expires") || values.isEdited("onHold"))
    && { expiresText: withUnit(values.text("expires"), "d") || "never", onHold: values.isChecked("onHold") },
  ...changedLimits(values),
  ...values.isEdited("plan") && { plan: chosenPlan(values) },
  ...values.isEdited("note") && { note: values.text("note") },
});

/** While a dialog is open, the name may pass to another account, or a shop bot may book the same payment. */
export async function requireSameAccount({ name, createdAt, uuid, purchases }: User, { withPurchases = false } = {}): Promise<void> {
  const current = await call("GET /users/{name}", { name });
  if (current.createdAt !== createdAt || current.uuid !== uuid) {
    throw new Error(t("Nothing was changed, because {name} is now another account or has new links. Open the dialog again.", { name }));
  }
  if (withPurchases && current.purchases?.[0]?.id !== purchases?.[0]?.id) {
    throw new Error(t("Nothing was changed, because the purchases of {name} have just changed. Open the dialog again.", { name }));
  }
}

/** The parts that all tasks about one user share. */
export const aboutUser = (user: User, action: string, text: string, ...fields: Child[]) => ({
  scope: "users" as const,
  title: t("{action}: {name}", { action, name: user.name }),
  content: [paragraph(text), fields],
  confirm: action,
  request: () => ({ name: user.name }),
  verify: () => requireSameAccount(user),
});

export const savedText = ({ state, deviceWarnings }: User, saved = t("Saved.")) =>
  state === "expired" ? t("Saved. The expiry date has passed, so the user cannot connect.")
    : deviceWarnings ? { title: saved, content: limitWarnings(deviceWarnings) }
      : saved;

export const editUser = (user: User) => askAfter(t("Edit {name}", { name: user.name }), async () => ({
  route: "PATCH /users/{name}",
  scope: "users",
  content: settingFields(await fetchPlans(), user),
  confirm: t("Save"),
  isEditor: true,
  request: (values, previewed) => ({ name: user.name, ...changedSettings(values), ...forceFor(previewed?.impact) }),
  verify: () => requireSameAccount(user),
  previewsOnlyRisks: true,
  preview: ({ impact }) => impact ? impactPreview(impact) : undefined,
  done: changed => savedText(changed),
}));
