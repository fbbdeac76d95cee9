import { call } from "../api/client.js";
import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, field, fillIn, numberField, pair, shortcuts, type Values } from "../ui/fields.js";
import { plainBytes } from "../ui/format.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { go, userLink } from "../ui/route.js";
import { ask } from "../ui/task.js";
import { details } from "../ui/widgets.js";
import { exactExpiry } from "./describe.js";
import { limitWarnings } from "./devices.js";

const credentials = {
  uuid: "UUID",
  vmessId: "VMess ID",
  trojanPassword: t("Trojan password"),
  shadowsocksPassword: t("Shadowsocks password"),
};
export const usualTerms = Object.fromEntries([30, 90, 365].map(count => [`${count}d`, t("{count:# day|# days}", { count })]));

/** The server parses sizes, durations and dates, as it does for the CLI. */
export function settingFields(user?: User): Child {
  const expires = user?.holdSeconds ? `${Number((user.holdSeconds / 86400).toFixed(4))}d` : user?.expiresAt && exactExpiry(user.expiresAt);
  const reset = user?.resetDayOfMonth ? `monthly:${user.resetDayOfMonth}` : user?.resetDays ? `${user.resetDays}d` : "";
  const calendar = make("input", {
    type: "date",
    "aria-label": t("Choose the last day"),
    oninput: event => fillIn(event, "expires", (event.target as HTMLInputElement).value),
  });
  return [
    field(t("Expires"), "expires", { value: expires, hint: t("30d from now, a date such as 2030-01-31, or never") }),
    shortcuts("expires", usualTerms, calendar),
    checkbox(t("On hold: count from the first connection"), "onHold", { checked: Boolean(user?.holdSeconds) }),
    pair(
      field(t("Quota"), "quota", { value: user?.quotaBytes ? plainBytes(user.quotaBytes) : "", hint: t("50GB, or unlimited") }),
      field(t("Usage resets"), "reset", { value: reset, hint: t("monthly, monthly:15, 30d, or never") }),
      numberField(t("Devices"), "devices", { value: user?.maxDevices, hint: t("0 for unlimited") }),
      field(t("Groups"), "groups", { value: user?.groups.join(", "), hint: t("Separated by commas") })),
    field(t("Note"), "note", { value: user?.note }),
  ];
}

/** Gives a bare number its unit. A date such as 31.12.2030 is no number. */
const withUnit = (text: string, unit: string) => /^[+-]?\p{Nd}*[.,٫]?\p{Nd}+$/u.test(text) && Number(text) !== 0 ? text + unit : text;

/** Only what differs from the form's first values is sent, so that a concurrent change to another field survives. */
export function changedSettings(values: Values) {
  const differs = (name: string) => values.isEdited(name);
  return {
    ...(differs("expires") || differs("onHold"))
      && { expiresText: withUnit(values.text("expires"), "d") || "never", onHold: values.isChecked("onHold") },
    ...differs("quota") && { quotaText: withUnit(values.text("quota"), "GB") || "0" },
    ...differs("reset") && { resetText: values.text("reset") || "never" },
    ...differs("devices") && { maxDevices: values.integer("devices") ?? 0 },
    ...differs("groups") && { groups: values.list("groups") },
    ...differs("note") && { note: values.text("note") },
  };
}

export const extensionRules = t("An expired account counts from now. What is unlimited stays unlimited.");

export const extensionFields = (): Child => [
  field(t("Time to add"), "time", { hint: t("Such as 30d, 2w or 3mo. A number means days, and -3d takes time back") }),
  shortcuts("time", usualTerms),
  field(t("Data to add"), "data", { hint: t("Such as 10GB or 500MB. A number means GB") }),
];

export function extension(values: Values): { by: string } {
  const by = `${withUnit(values.text("time"), "d")} ${withUnit(values.text("data"), "GB")}`.trim();
  if (!by) throw new Error(t("Enter the time or the data to add."));
  return { by };
}

/** While a dialog is open, the name may pass to another account. */
export async function requireSameAccount({ name, createdAt, uuid }: User): Promise<void> {
  const current = await call("GET /users/{name}", { name });
  if (current.createdAt !== createdAt || current.uuid !== uuid) {
    throw new Error(t("Nothing was changed, because {name} is now another account or has new links. Open the dialog again.", { name }));
  }
}

const savedText = ({ state, deviceWarnings }: User) =>
  state === "expired" ? t("Saved. The expiry date has passed, so the user cannot connect.")
    : deviceWarnings ? { title: t("Saved."), content: limitWarnings(deviceWarnings) }
      : t("Saved.");

export const addUser = () => ask({
  route: "POST /users",
  scope: "users",
  title: t("Add a user"),
  content: [
    field(t("Name"), "name", { required: true, hint: t("All other fields are optional") }),
    settingFields(),
    details(t("Use existing credentials"), Object.entries(credentials).map(([name, label]) => field(label, name))),
  ],
  confirm: t("Add"),
  request: values => ({
    name: values.text("name"),
    ...changedSettings(values),
    ...Object.fromEntries(Object.keys(credentials).map(name => [name, values.optional(name)])),
  }),
  done: user => {
    go(userLink(user.name));
    return savedText(user);
  },
});

export const editUser = (user: User) => ask({
  route: "PATCH /users/{name}",
  scope: "users",
  title: t("Edit {name}", { name: user.name }),
  content: settingFields(user),
  confirm: t("Save"),
  isEditor: true,
  request: (values, previewed) => ({ name: user.name, ...changedSettings(values), ...forceFor(previewed?.impact) }),
  verify: () => requireSameAccount(user),
  previewsOnlyRisks: true,
  preview: ({ impact }) => impact ? impactPreview(impact) : undefined,
  done: savedText,
});
