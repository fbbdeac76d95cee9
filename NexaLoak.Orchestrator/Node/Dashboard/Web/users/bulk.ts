import type { RequestOf } from "../api/client.js";
import type { BulkUsers } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { dropdown, numberField, type Values } from "../ui/fields.js";
import { forceFor, impactText } from "../ui/impact.js";
import { ask, type Preview } from "../ui/task.js";
import { facts, isolated, paragraph } from "../ui/widgets.js";
import { limitWarnings } from "./devices.js";
import { changedSettings, extension, extensionFields, extensionRules, settingFields } from "./editor.js";
import { currentFilter, selectedNames } from "./filter.js";
import { renewal, renewalFields, renewalRules, topUp, topUpFields, topUpRules } from "./renewal.js";

type Change = RequestOf<"POST /user-changes">;
type Kind = Change["action"] | NonNullable<Change["kind"]>;

interface Action {
  verb: string;
  text: string;
  danger?: boolean;
  fields?: () => Child;
  read?: (values: Values) => Partial<Change>;
}

const graceField = (value = "0") => numberField(t("Days to keep the old links"), "graceDays", { value, required: true });
const grace = (values: Values) => ({ graceDays: values.integer("graceDays") });

const kinds: Record<Kind, Action> = {
  extend: { verb: t("Extend"), text: extensionRules, fields: extensionFields, read: extension },
  renewal: { verb: t("Renew"), text: renewalRules, fields: renewalFields, read: renewal },
  top_up: { verb: t("Top up"), text: topUpRules, fields: topUpFields, read: topUp },
  edit: { verb: t("Edit"), text: t("Fields that you leave empty keep their values."), fields: settingFields, read: changedSettings },
  enable: { verb: t("Enable"), text: t("The same links work again, within the account's expiry and quota.") },
  disable: { verb: t("Disable"), text: t("They are disconnected, and cannot connect until you enable them."), danger: true },
  reset: { verb: t("Reset usage"), text: t("Their usage returns to zero. This cannot be undone."), danger: true },
  renew: {
    verb: t("Replace links"),
    text: t("After a leak, revoke the old links at once. An old subscription that you keep gives the new links to anyone who has it."),
    danger: true,
    fields: graceField,
    read: grace,
  },
  delete: { verb: t("Remove"), text: t("They are disconnected, and their links stop working. This cannot be undone."), danger: true },
};
const shortening: Action = { verb: t("Shorten"), text: t("Accounts with less time left expire."), danger: true };
const kindOf = (values: Values) => values.text("kind") as Kind;
const actionOf = (kind: Kind) => kind === "renewal" || kind === "top_up" ? "extend" : kind;

/** One change to the selected users, or to all who match the list's filter. Only the users of the preview change. */
export function changeUsers(): void {
  const filter = currentFilter();
  const [title, target]: [string, Partial<Change>] = selectedNames.size
    ? [t("Change the selected users"), { names: [...selectedNames] }]
    : Object.keys(filter).length ? [t("Change all users who match the filter"), filter] : [t("Change all users"), { all: true }];
  const fieldsOf = ({ text, fields }: Action) => make("div", { class: "fields" }, paragraph(text, "quiet"), fields?.());
  const variable = make("div", {}, fieldsOf(kinds.extend));
  const chooser = dropdown(t("Action"), "kind", Object.fromEntries(Object.entries(kinds).map(([kind, { verb }]) => [kind, verb])));
  chooser.oninput = ({ target }) => variable.replaceChildren(fieldsOf(kinds[(target as HTMLSelectElement).value as Kind]));
  askToChange(title, target, [chooser, variable]);
}

/** Replaces the links that a compromised server held. */
export const replaceExposedLinks = (graceDays?: string) => askToChange(kinds.renew.verb, { exposed: true },
  [make("input", { type: "hidden", name: "kind", value: "renew" }), graceField(graceDays)]);

function askToChange(title: string, target: Partial<Change>, content: Child): void {
  ask({
    route: "POST /user-changes",
    scope: "users",
    title,
    content,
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
  });
}

function preview({ action, changed, matched, names, impact, deviceWarnings }: BulkUsers, values: Values): Preview {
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
    ],
  };
}
