import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { dropdown, field } from "../ui/fields.js";
import { impactText } from "../ui/impact.js";
import { go, userLink } from "../ui/route.js";
import { ask } from "../ui/task.js";
import { actions, button, hint, paragraph } from "../ui/widgets.js";
import { limitsText, resultText, usageText } from "./describe.js";
import { editUser, extension, extensionFields, extensionRules, requireSameAccount } from "./editor.js";
import { selectedNames } from "./filter.js";
import { outcome, renewal, renewalFields, renewalRules, topUp, topUpFields, topUpRules, usualDays } from "./renewal.js";

/** The buttons of a user's page. */
export const userActions = (user: User): Child => [
  button(t("Renew…"), () => renew(user), { class: "strong" }),
  user.quotaBytes !== null && button(t("Top up…"), () => addTopUp(user)),
  button(t("Extend…"), () => extend(user)),
  button(t("Edit…"), () => editUser(user)),
  button(user.enabled ? t("Disable…") : t("Enable…"), () => toggle(user)),
  button(t("Rename…"), () => rename(user)),
  button(t("Reset usage…"), () => resetUsage(user)),
  button(t("New links…"), () => replaceLinks(user)),
  button(t("Remove…"), () => remove(user), { class: "danger" }),
];

/** The parts that all tasks about one user share. */
const about = (user: User, action: string, text: string, ...fields: Child[]) => ({
  scope: "users" as const,
  title: t("{action}: {name}", { action, name: user.name }),
  content: [paragraph(text), fields],
  confirm: action,
  request: () => ({ name: user.name }),
  verify: () => requireSameAccount(user),
});

/** Previews the usual term at once, so that the next tap renews. */
export const renew = (user: User) => ask({
  ...about(user, t("Renew"), renewalRules),
  route: "POST /users/{name}/extend",
  request: () => ({ name: user.name, by: `${usualDays(user)}d`, kind: "renewal" as const }),
  preview: renewed => ({
    confirm: t("Renew for {count:# day|# days}", { count: usualDays(user) }),
    content: [outcome(renewed).content, hint(renewalRules), actions(button(t("Other terms…"), () => renewOnOtherTerms(user)))],
  }),
  done: resultText,
});

const renewOnOtherTerms = (user: User) => ask({
  ...about(user, t("Renew"), renewalRules, renewalFields(user)),
  route: "POST /users/{name}/extend",
  request: values => ({ name: user.name, ...renewal(values) }),
  preview: outcome,
  done: resultText,
});

const addTopUp = (user: User) => ask({
  ...about(user, t("Top up"), topUpRules, topUpFields()),
  route: "POST /users/{name}/extend",
  request: values => ({ name: user.name, ...topUp(values) }),
  preview: outcome,
  done: resultText,
});

const extend = (user: User) => ask({
  ...about(user, t("Extend"), `${limitsText(user)} ${extensionRules}`, extensionFields()),
  route: "POST /users/{name}/extend",
  request: values => ({ name: user.name, ...extension(values) }),
  done: resultText,
});

export const toggle = (user: User) => ask({
  ...user.enabled
    ? about(user, t("Disable"), t("The user is disconnected, and cannot connect until you enable the account."))
    : about(user, t("Enable"), t("The same links work again, within the account's expiry and quota.")),
  route: "PATCH /users/{name}",
  danger: user.enabled,
  request: () => ({ name: user.name, enabled: !user.enabled }),
});

const rename = (user: User) => ask({
  ...about(user, t("Rename"), t("The links keep working. A shop bot knows the user only by the old name."),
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
  ...about(user, t("Reset usage"), t("The usage, {usage}, returns to zero.", { usage: usageText(user) })),
  route: "POST /users/{name}/reset-usage",
  danger: true,
});

const replaceLinks = (user: User) => ask({
  ...about(user, t("Replace links"),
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
  ...about(user, t("Remove"), t("The user is disconnected, and the links stop working. This cannot be undone.")),
  route: "DELETE /users/{name}",
  danger: true,
  done: ({ name }) => {
    selectedNames.delete(name);
    go("#users", "replaceState");
    return t("The user is removed.");
  },
});
