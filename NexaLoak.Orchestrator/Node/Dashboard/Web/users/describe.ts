import type { User } from "../api/schema.js";
import { isolate, language, locale, t } from "../texts/translate.js";
import { bytes, duration, plainUtcTime } from "../ui/format.js";
import { badge, type Icon, type Tone } from "../ui/icons.js";

const states: Record<User["state"] | "online", [Icon, Tone, string]> = {
  online: ["check", "well", t("online")],
  active: ["circle", "quiet", t("active")],
  on_hold: ["plus", "quiet", t("on hold")],
  disabled: ["pause", "handled", t("disabled")],
  expired: ["ban", "handled", t("expired")],
  quota_exceeded: ["down", "handled", t("over quota")],
};

// Persian readers type and think in dates of the solar calendar.
const solarDay = new Intl.DateTimeFormat(locale, { calendar: "persian", dateStyle: "medium", timeZone: "UTC" });

export const stateBadge = (user: User) => badge(...states[user.state === "active" && user.online ? "online" : user.state]);
export const stateText = (user: User) => states[user.state][2];

export const usageText = ({ balance: { usedBytes, limitBytes } }: User) =>
  limitBytes ? t("{used} of {limit}", { used: bytes(usedBytes), limit: bytes(limitBytes) }) : bytes(usedBytes);

/** An account that expires at midnight is shown with its last day, as it was typed. */
export const lastDay = (time: string) => new Date(Date.parse(time) - 1).toISOString().slice(0, 10);
export const exactExpiry = (time: string) => Date.parse(time) % 86400000 === 0 ? lastDay(time) : plainUtcTime(time);

export const daysText = (days: number) =>
  days < 1 ? duration(Math.round(days * 86400)) : t("{count:# day|# days}", { count: Number(days.toFixed(1)) });
export const devicesText = (count: number) => t("{count:# device|# devices}", { count });

export const scheduleText = ({ resetDays, resetDayOfMonth }: Pick<User, "resetDays" | "resetDayOfMonth">) => resetDayOfMonth
  ? t("monthly on day {day}", { day: resetDayOfMonth })
  : resetDays ? t("every {count:# day|# days}", { count: resetDays }) : null;

export function expiryText(user: Pick<User, "expiresAt" | "holdSeconds">, format = exactExpiry): string {
  if (user.holdSeconds) return t("{time} after first use", { time: duration(user.holdSeconds) });
  if (!user.expiresAt) return t("never");
  return isolate(format(user.expiresAt)) + (language === "fa" ? ` (${solarDay.format(Date.parse(user.expiresAt) - 1)})` : "");
}

export const limitsText = (user: Pick<User, "expiresAt" | "holdSeconds" | "quotaBytes">) =>
  t("Expires: {expiry}. Quota: {quota}.", { expiry: expiryText(user), quota: user.quotaBytes ? bytes(user.quotaBytes) : t("unlimited") });
