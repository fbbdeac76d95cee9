import { call, type RequestOf } from "../api/client.js";
import type { BulkUsers, Plan } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { dropdown, numberField, type Values, withVariants } from "../ui/fields.js";
import { forceFor, impactText } from "../ui/impact.js";
import { askAfter, type Preview } from "../ui/task.js";
import { facts, isolated, paragraph } from "../ui/widgets.js";
import { addition, additionFields, additionRules } from "./addition.js";
import { outcome } from "./balance.js";
import { limitWarnings } from "./devices.js";
import { changedSettings, settingFields } from "./editor.js";
import { currentFilter, selectedNames } from "./filter.js";
import { fetchPlans } from "./plans.js";
import { renewal, renewalFields, renewalRules } from "./renewal.js";

type Change = RequestOf<"POST /user-changes">;
type Kind = Change["action"] | "renewal";

interface Action {
  verb: string;
  text: string;
  danger?: boolean;
  fields?: (plans: readonly Plan[]) => Child;
  read?: (values: Values) => Partial<Change>;
}

const graceField = (value = "0") => numberField(t("Days to keep the old links"), "graceDays", { value, required: true });
const grace = (values: Values) => ({ graceDays: values.integer("graceDays") });

const kinds: Record<Kind, Action> = {
  extend: { verb: t("Add days or data"), text: additionRules, fields: additionFields, read: addition },
  renewal: { verb: t("Renew"), text: renewalRules, fields: renewalFields, read: renewal },
  edit: { verb: t("Edit"), text: t("Fields that you leave empty keep their values."), fields: settingFields, read: changedSettings },
  enable: { verb: t("Enable"), text: t("The same links work again, within the account's expiry and quota.") },
  disable: { verb: t("Disable"), text: t("They are disconnected, and cannot connect until you enable them."), danger: true },
  reset: { verb: t("Reset usage"), text: t("Their usage returns to zero."), danger: true },
  renew: {
    verb: t("Replace links"),
    text: t("After a leak, revoke the old links at once. An old subscription that you keep gives the new links to anyone who has it."),
    danger: true,
    fields: () => graceField(),
    read: grace,
  },
  delete: { verb: t("Remove"), text: t("They are disconnected, and their links stop working. This cannot be undone."), danger: true },
};
const shortening: Action = { verb: t("Shorten"), text: t("Accounts with less time left expire."), danger: true };
const kindOf = (values: Values) => values.text("kind") as Kind;
const actionOf = (kind: Kind) => kind === "renewal" ? "extend" : kind;

/** One change to the selected users, or to all who match the list's filter. Only the users of the preview change. */
export function changeUsers(): void {
  const filter = currentFilter();
  const [title, target]: [string, Partial<Change>] = selectedNames.size
    ? [t("Change the selected users"), { names: [...selectedNames] }]
    : Object.keys(filter).length ? [t("Change all users who match the filter"), filter] : [t("Change all users"), { all: true }];
  askToChange(title, target, async () => {
    const plans = await fetchPlans();
    const chooser = dropdown(t("Action"), "kind", Object.fromEntries(Object.entries(kinds).map(([kind, { verb }]) => [kind, verb])));
    return withVariants(chooser, "extend", kind => [paragraph(kinds[kind as Kind].text, "quiet"), kinds[kind as Kind].fields?.(plans)]);
  });
}

/** Replaces the links that a compromised server held. */
export const replaceExposedLinks = (graceDays?: string) => askToChange(kinds.renew.verb, { exposed: true },
  () => [make("input", { type: "hidden", name: "kind", value: "renew" }), graceField(graceDays)]);

function askToChange(title: string, target: Partial<Change>, form: () => Child | Promise<Child>): void {
  askAfter(title, async () => ({
    route: "POST /user-changes",
    scope: "users",
    content: await form(),
    confirm: t("Apply"),
    request: (values, previewed) => ({
      action: actionOf(kindOf(values)),
      ...target,
      ...kinds[kindOf(values)].read?.(values),
      ...previewed && { selection: previewed.selection, ...forceFor(previewed.impact) },
    }),
    preview,
    done: ({ action, changed: count }) => {
      selectedNames.clear();
      return action === "delete" ? t("Removed {count:# user|# users}.", { count }) : t("Changed {count:# user|# users}.", { count });
    },
  }));
}

/** The balance that the first of the users would have. */
async function example(names: readonly string[], { by, kind, plan }: Partial<Change>): Promise<Child> {
  // No URL can refer to a name of dots.
  const name = names.find(one => !/^\.\.?$/.test(one));
  return name && outcome(await call("POST /users/{name}/extend", { name, by, kind, plan }, { dryRun: true }),
    t("For example, {name} will then be as follows.", { name }));
}

async function preview({ action, changed, matched, names, impact, deviceWarnings }: BulkUsers, values: Values): Promise<Preview> {
  if (!changed) throw new Error(t("This would have no effect on {count:# user|# users}.", { count: matched }));
  const { verb, text, danger } = action === "shorten" ? shortening : kinds[kindOf(values)];
  const change = kinds[kindOf(values)].read?.(values) ?? {};
  const confirm = t("{action}: {count:# user|# users}", { action: verb, count: changed });
  const typed = (value: string | null | undefined) => value && isolated(value);
  return {
    title: confirm,
    confirm,
    danger: danger || Boolean(impact?.loseAccess),
    content: [
      paragraph(text),
      impactText(impact),
      limitWarnings(deviceWarnings),
      facts([
        [t("Plan"), change.plan === null ? t("No plan") : typed(change.plan)],
        [t("Add"), typed(change.by)],
        [t("Expires"), typed(change.expiresText)],
        [t("On hold"), change.onHold && t("yes")],
        [t("Quota"), typed(change.quotaText)],
        [t("Usage resets"), typed(change.resetText)],
        [t("Devices"), change.maxDevices],
        [t("Groups"), typed(change.groups?.join(", "))],
        [t("Note"), typed(change.note)],
        [t("Days to keep the old links"), change.graceDays],
        [t("No effect on"), matched > changed && t("{count:# user|# users}", { count: matched - changed })],
      ]),
      make("ul", { class: "names" }, names.map(name => make("li", {}, isolated(name))),
        changed > names.length && make("li", {}, t("and {count} more", { count: changed - names.length }))),
      actionOf(kindOf(values)) === "extend" && await example(names, change),
    ],
  };
}
