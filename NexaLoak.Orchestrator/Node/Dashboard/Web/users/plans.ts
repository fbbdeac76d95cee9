import { call } from "../api/client.js";
import type { Plan } from "../api/schema.js";
import { isolate, t } from "../texts/translate.js";
import type { Values } from "../ui/fields.js";
import { bytes } from "../ui/format.js";
import { daysText, devicesText, scheduleText } from "./describe.js";

/** A fleet has at most this many plans, so one page lists them all. */
export const allPlans = { limit: 100 };
export const fetchPlans = async () => (await call("GET /plans", allPlans)).items;

/** What a plan gives, in one line. */
export function planText(plan: Plan): string {
  const time = plan.days === null ? t("no expiry") : daysText(plan.days);
  const schedule = scheduleText(plan);
  return [
    plan.onHold ? t("{time} after first use", { time }) : time,
    plan.quotaBytes ? bytes(plan.quotaBytes) : t("unlimited data"),
    schedule && t("refilled {schedule}", { schedule }),
    plan.maxDevices && devicesText(plan.maxDevices),
    plan.groups.length > 0 && isolate(plan.groups.join(", ")),
  ].filter(Boolean).join(" · ");
}

// In a form, the prefix keeps a plan's name apart from the other choices.
const prefix = "plan:";
export const planValue = (name: string) => prefix + name;
export const planOptions = (names: readonly string[]) => Object.fromEntries(names.map(name => [planValue(name), name]));
export const chosenPlan = (values: Values) => values.text("plan").startsWith(prefix) ? values.text("plan").slice(prefix.length) : null;
