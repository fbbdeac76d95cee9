import { isolate, locale, t } from "../texts/translate.js";

const clockFormat = new Intl.DateTimeFormat(locale, { hour: "2-digit", minute: "2-digit", hourCycle: "h23" });
const dayFormat = new Intl.DateTimeFormat(locale, { day: "numeric", month: "short" });
const numberFormat = new Intl.NumberFormat(locale);
const regions = new Intl.DisplayNames(locale, { type: "region" });
const secondsPerDay = 86400;

type Time = string | number;
let clockDifference = 0;

/** The server's clock counts, because a phone's may be wrong. */
export function setServerTime(time: string): void {
  clockDifference = Date.now() - Date.parse(time);
}

export const secondsSince = (time: Time) => (Date.now() - clockDifference - new Date(time).getTime()) / 1000;
export const clock = (time: Time) => clockFormat.format(new Date(time));
export const day = (time: Time) => dayFormat.format(new Date(time));
export const moment = (time: Time) => Math.abs(secondsSince(time)) < secondsPerDay ? clock(time) : day(time);
export const plainUtcTime = (time: Time) => `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`;
export const utcTime = (time: Time) => isolate(plainUtcTime(time));
export const utcDay = (time: Time) => isolate(new Date(time).toISOString().slice(0, 10));

/** Rounded as in the CLI. */
export function duration(seconds: number): string {
  const whole = (unit: number) => ({ count: Math.floor(Math.max(0, seconds) / unit) });
  if (seconds < 90) return t("{count} s", whole(1));
  if (seconds < 5400) return t("{count} min", whole(60));
  return seconds < 2 * secondsPerDay ? t("{count} h", whole(3600)) : t("{count:# day|# days}", whole(secondsPerDay));
}

export const ago = (time: string | null) => time ? t("{time} ago", { time: duration(secondsSince(time)) }) : t("never");

/** As the CLI prints it, and as the server parses it. */
export function plainBytes(count: number): string {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(count, 1)) / 10));
  return `${Number((count / 1024 ** power).toFixed(2))} ${["B", "KB", "MB", "GB", "TB"][power]}`;
}

export const bytes = (count: number) => isolate(plainBytes(count));
export const number = (count: number) => numberFormat.format(count);
export const percent = (share: number) => isolate(`${Math.round(share * 100)} %`);
export const milliseconds = (count: number) => isolate(`${count} ms`);
export const money = (cents: number, currency?: string | null) => isolate(`${(cents / 100).toFixed(2)} ${currency ?? ""}`.trim());
export const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);
export const countryName = (code: string) => /^[a-z]{2}$/i.test(code) ? regions.of(code.toUpperCase()) ?? code : code;

export const rate = (megabits: number) =>
  isolate(megabits >= 1000 ? `${(megabits / 1000).toFixed(2)} Gbit/s` : `${megabits.toFixed(megabits < 10 ? 1 : 0)} Mbit/s`);
