import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { field, shortcuts, type Values } from "../ui/fields.js";
import { bytes } from "../ui/format.js";
import { facts, paragraph } from "../ui/widgets.js";
import { expiryText, stateBadge, usageText } from "./describe.js";
import { extension, usualTerms } from "./editor.js";

export const renewalRules =
  t("A new period starts with the full quota. Time and data that are left are kept, unless the account has expired.");
export const topUpRules = t("The data is added to the present period only. The quota stays as it is.");

export const usualDays = (user?: User) => user?.resetDays ?? 30;

export const renewalFields = (user?: User): Child => [
  field(t("Time to add"), "time", { value: `${usualDays(user)}d` }),
  shortcuts("time", usualTerms),
  field(t("Quota"), "data", { placeholder: t("Unchanged"), hint: t("Such as 10GB or 500MB. A number means GB") }),
];

export const topUpFields = (): Child =>
  field(t("Data to add"), "data", { required: true, hint: t("Such as 10GB or 500MB. A number means GB") });

export const renewal = (values: Values) => ({ ...extension(values), kind: "renewal" as const });
export const topUp = (values: Values) => ({ ...extension(values), kind: "top_up" as const });

/** The account as a purchase would leave it. */
export const outcome = (user: User) => ({
  content: [paragraph(t("The account will then be as follows.")), facts([
    [t("State"), stateBadge(user)],
    [t("Expires"), expiryText(user)],
    [t("Used"), usageText(user)],
    [t("Quota"), user.quotaBytes ? bytes(user.quotaBytes) : t("unlimited")],
  ])],
});
