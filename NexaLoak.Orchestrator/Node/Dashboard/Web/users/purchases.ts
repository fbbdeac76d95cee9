import type { Purchase, User } from "../api/schema.js";
import { isolate, t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { plainBytes, utcTime } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { button, card, isolated, note, paragraph, rows } from "../ui/widgets.js";
import { balanceText, outcome } from "./balance.js";
import { daysText } from "./describe.js";
import { aboutUser } from "./editor.js";

const kinds: Record<Purchase["kind"], string> = {
  sale: t("Sale"),
  renewal: t("Renewal"),
  top_up: t("Extra data"),
  extension: t("Days or data added"),
  reset: t("Usage reset"),
  edit: t("Limits changed"),
};

/** The account's last purchases. The latest can be undone. */
export const purchasesCard = (user: User) => card("purchases", t("Purchases"), null,
  rows((user.purchases ?? []).map(purchase =>
    [describe(purchase), purchase.canUndo && button(t("Undo…"), () => undo(user, purchase))]), t("None yet.")));

function describe({ kind, plan, days, bytes, at, by }: Purchase): Child {
  const sign = (amount: number) => amount < 0 ? "−" : kind === "sale" || kind === "renewal" ? "" : "+";
  const amounts = [
    plan && isolate(plan),
    days && sign(days) + daysText(Math.abs(days)),
    bytes && isolate(sign(bytes) + plainBytes(Math.abs(bytes))),
  ];
  return [make("b", {}, kinds[kind]), amounts.filter(Boolean).map(text => ` · ${text}`), note(utcTime(at), by && [" · ", isolated(by)])];
}

// With the purchase's ID, the server refuses to undo a later one that the page has not shown.
const undo = (user: User, purchase: Purchase) => ask({
  ...aboutUser(user, t("Undo"), ""),
  route: "POST /users/{name}/undo-purchase",
  danger: true,
  request: () => ({ name: user.name, purchase: purchase.id }),
  preview: restored => ({ content: [paragraph(describe(purchase)), outcome(restored)] }),
  done: balanceText,
});
