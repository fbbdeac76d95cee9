import type { Plan, User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { field, radio, withVariants } from "../ui/fields.js";
import { go, userLink } from "../ui/route.js";
import { askAfter } from "../ui/task.js";
import { details, isolated, note } from "../ui/widgets.js";
import { changedSettings, savedText, termsFields } from "./editor.js";
import { chosenPlan, fetchPlans, planText, planValue } from "./plans.js";

const credentials = {
  uuid: "UUID",
  vmessId: "VMess ID",
  trojanPassword: t("Trojan password"),
  shadowsocksPassword: t("Shadowsocks password"),
};

/** Sells an account, copies its link and opens its page. */
export const addUser = () => askAfter(t("Add a user"), async () => ({
  route: "POST /users",
  scope: "users",
  content: [
    field(t("Name"), "name", { required: true, hint: t("All other fields are optional") }),
    planChooser(await fetchPlans()),
    field(t("Note"), "note"),
    details(t("Use existing credentials"), Object.entries(credentials).map(([name, label]) => field(label, name))),
  ],
  confirm: t("Add and copy the link"),
  request: values => ({
    name: values.text("name"),
    ...changedSettings(values),
    plan: chosenPlan(values) ?? undefined,
    ...Object.fromEntries(Object.keys(credentials).map(name => [name, values.optional(name)])),
  }),
  done: async user => {
    const text = await copyLink(user);
    go(userLink(user.name));
    return savedText(user, text);
  },
}));

function planChooser(plans: readonly Plan[]): Child {
  const [first] = plans;
  if (!first) return termsFields();
  const choices = make("fieldset", {}, make("legend", {}, t("Plan")),
    plans.map(plan => radio([isolated(plan.name), note(planText(plan))], "plan", planValue(plan.name), plan === first)),
    radio(t("Other terms"), "plan", "other"));
  return withVariants(choices, planValue(first.name), choice => choice === "other" && termsFields());
}

async function copyLink({ links }: User): Promise<string> {
  if (!links?.[0]) return t("Saved.");
  try {
    await navigator.clipboard.writeText(links[0]);
    return t("Saved. The link is copied.");
  } catch {
    // Safari denies the clipboard after a request.
    return t("Saved. The browser denies access to the clipboard, so copy the link on this page.");
  }
}
