import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { dropdown, field } from "../ui/fields.js";
import { impactText } from "../ui/impact.js";
import { go, userLink } from "../ui/route.js";
import { ask } from "../ui/task.js";
import { button } from "../ui/widgets.js";
import { addDaysOrData } from "./addition.js";
import { balanceText } from "./balance.js";
import { usageText } from "./describe.js";
import { aboutUser, editUser } from "./editor.js";
import { selectedNames } from "./filter.js";
import { renew } from "./renewal.js";

/** The buttons below a user's balance. */
export const balanceActions = (user: User): Child => [
  button(t("Renew…"), () => renew(user), { class: "strong" }),
  button(t("Add days or data…"), () => addDaysOrData(user)),
  button(t("Edit…"), () => editUser(user)),
];

/** The buttons that a seller needs less often. */
export const accountActions = (user: User): Child => [
  button(user.enabled ? t("Disable…") : t("Enable…"), () => toggle(user)),
  button(t("Rename…"), () => rename(user)),
  button(t("Reset usage…"), () => resetUsage(user)),
  button(t("New links…"), () => replaceLinks(user)),
  button(t("Remove…"), () => remove(user), { class: "danger" }),
];

export const toggle = (user: User) => ask({
  ...user.enabled
    ? aboutUser(user, t("Disable"), t("The user is disconnected, and cannot connect until you enable the account."))
    : aboutUser(user, t("Enable"), t("The same links work again, within the account's expiry and quota.")),
  route: "PATCH /users/{name}",
  danger: user.enabled,
  request: () => ({ name: user.name, enabled: !user.enabled }),
});

const rename = (user: User) => ask({
  ...aboutUser(user, t("Rename"), t("The links keep working. A shop bot knows the user only by the old name."),
    field(t("New name"), "newName", { value: user.name, required: true })),
  route: "POST /users/{name}/rename",
  isEditor: true,
  request: values => ({ name: user.name, newName: values.text("newName") }),
  done: ({ name }) => {
    if (selectedNames.delete(user.name)) selectedNames.add(name);
    go(userLink(name), "replaceState");
    return t("Saved.");
  },
});

const resetUsage = (user: User) => ask({
  ...aboutUser(user, t("Reset usage"), t("The usage, {usage}, returns to zero.", { usage: usageText(user) })),
  route: "POST /users/{name}/reset-usage",
  danger: true,
  done: balanceText,
});

const replaceLinks = (user: User) => ask({
  ...aboutUser(user, t("Replace links"),
    t("After a leak, revoke the old links at once. An old subscription that you keep gives the new links to anyone who has it."),
    dropdown(t("Old links"), "graceDays", { 0: t("Revoke at once"), 3: t("Keep for 3 days") })),
  route: "POST /users/{name}/rotate-links",
  danger: true,
  request: values => ({ name: user.name, graceDays: Number(values.text("graceDays")) }),
  previewsOnlyRisks: true,
  // Without a grace period, the loss of the old links is what the operator has asked for.
  preview: ({ impact }, values) => impact && values.text("graceDays") !== "0" ? { content: impactText(impact) } : undefined,
  done: () => t("The user has new links."),
});

const remove = (user: User) => ask({
  ...aboutUser(user, t("Remove"), t("The user is disconnected, and the links stop working. This cannot be undone.")),
  route: "DELETE /users/{name}",
  danger: true,
  done: ({ name }) => {
    selectedNames.delete(name);
    go("#users", "replaceState");
    return t("The user is removed.");
  },
});
