import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { field, shortcuts, type Values } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { hint } from "../ui/widgets.js";
import { balanceText, outcome } from "./balance.js";
import { aboutUser, withUnit } from "./editor.js";

const usualGifts = Object.fromEntries([1, 3, 7].map(count => [`${count}d`, t("{count:# day|# days}", { count })]));

export const additionRules =
  t("The usage and the plan stay as they are. Added data lasts for the present period only. What is unlimited stays unlimited.");

export const dataField = (label: string, placeholder?: string) =>
  field(label, "data", { placeholder, hint: t("Such as 10GB or 500MB. A number means GB") });

export const additionFields = (): Child => [
  field(t("Time to add"), "time", { hint: t("Such as 30d, 2w or 3mo. A number means days, and -3d takes time back") }),
  shortcuts("time", usualGifts),
  dataField(t("Data to add")),
];

export function timeAndData(values: Values): { by: string } {
  const by = `${withUnit(values.text("time"), "d")} ${withUnit(values.text("data"), "GB")}`.trim();
  if (!by) throw new Error(t("Enter the time or the data to add."));
  return { by };
}

/** Data is always a top-up, which leaves the quota of later periods alone. */
export const addition = (values: Values) => ({ ...timeAndData(values), ...values.text("data") && { kind: "top_up" as const } });

export const addDaysOrData = (user: User) => ask({
  ...aboutUser(user, t("Add days or data"), t("Now: {balance}", { balance: balanceText(user) }), additionFields(), hint(additionRules)),
  route: "POST /users/{name}/extend",
  confirm: t("Add"),
  request: values => ({ name: user.name, ...addition(values) }),
  preview: changed => ({ content: outcome(changed) }),
  done: balanceText,
});
