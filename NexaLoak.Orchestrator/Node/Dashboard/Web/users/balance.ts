import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { bytes, utcTime } from "../ui/format.js";
import { facts, isolated, note, paragraph } from "../ui/widgets.js";
import { expiryText, lastDay, scheduleText, stateText, usageText } from "./describe.js";

/** Null unless the account's time is running. */
export const daysLeftText = ({ balance: { expiresAt, daysLeft } }: User) =>
  expiresAt && daysLeft ? t("{count:# day|# days} left", { count: daysLeft }) : null;

const refusal = (user: User) => user.state !== "active" && user.state !== "on_hold"
  && t("The user cannot connect: {state}.", { state: stateText(user) });

/** What the account has left, and until when. */
export function balanceFacts(user: User): HTMLElement {
  const { leftBytes, extraBytes, resetsAt } = user.balance;
  const [days, schedule] = [daysLeftText(user), scheduleText(user)];
  return facts([
    [t("Plan"), user.plan && isolated(user.plan)],
    [t("Expires"), [expiryText(user), days && note(days)]],
    [t("Data left"), [leftBytes === null ? t("unlimited") : bytes(leftBytes), note(t("Used: {usage}", { usage: usageText(user) }))]],
    [t("Includes extra data"), extraBytes > 0 && [bytes(extraBytes), resetsAt && note(t("until {time}", { time: utcTime(resetsAt) }))]],
    [t("Usage resets"), schedule && [schedule, resetsAt && note(t("next on {day}", { day: utcTime(resetsAt) }))]],
  ]);
}

/** The balance in a few phrases, and whether the user is still unable to connect. */
export function balancePhrases(user: User): string[] {
  const { leftBytes, expiresAt } = user.balance;
  const [days, day, schedule] = [daysLeftText(user), expiryText(user, lastDay), scheduleText(user)];
  return [
    days ? t("{days}, until {day}", { days, day })
      : expiresAt ? t("until {time}", { time: day })
        : user.holdSeconds ? day : t("no expiry"),
    leftBytes === null ? t("unlimited data") : t("{size} left", { size: bytes(leftBytes) }),
    leftBytes !== null && schedule && t("refilled {schedule}", { schedule }),
    refusal(user),
  ].flatMap(phrase => phrase || []);
}

export const balanceText = (user: User) => balancePhrases(user).join(" · ");

/** The account as a change would leave it. */
export const outcome = (user: User, heading = t("The account will then be as follows.")): Child =>
  [paragraph(heading), balanceFacts(user), paragraph(refusal(user), "handled")];
