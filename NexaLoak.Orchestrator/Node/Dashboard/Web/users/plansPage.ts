import { load } from "../api/resources.js";
import type { Plan } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, field, shortcuts, type Values } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { button, hint, isolated, loaded, note, pageHeader, paragraph, rows } from "../ui/widgets.js";
import { changedLimits, limitFields, usualTerms, withUnit } from "./editor.js";
import { allPlans, planText } from "./plans.js";

const laterOnly = t("A change applies to later sales and renewals. Accounts keep what they have.");

/** The list of plans. */
export const plansPage = (): Child => [
  pageHeader(t("Plans"), button(t("Add a plan…"), addPlan, { class: "strong" })),
  make("section", { id: "plans", "aria-label": t("Plans") },
    hint(t("A sale or a renewal chooses a plan, and the account remembers it.")),
    loaded(load("GET /plans", allPlans), ({ items }) => rows(items.map(planRow), t("None yet.")))),
];

const planRow = (plan: Plan): [Child, Child] => [
  [make("b", {}, isolated(plan.name)), note(planText(plan))],
  [
    button(t("Edit…"), () => editPlan(plan), { "aria-label": `${t("Edit…")} ${plan.name}` }),
    button(t("Remove…"), () => removePlan(plan), { "aria-label": `${t("Remove…")} ${plan.name}` }),
  ],
];

const planFields = (plan?: Plan): Child => [
  field(t("Duration"), "duration", {
    value: plan && (plan.days === null ? "never" : `${Number(plan.days.toFixed(4))}d`),
    required: true,
    hint: t("Such as 30d or 1y, or never"),
  }),
  shortcuts("duration", usualTerms),
  checkbox(t("On hold: count from the first connection"), "onHold", { checked: plan?.onHold }),
  limitFields(plan),
];

const changedTerms = (values: Values) => ({
  ...values.isEdited("duration") && { durationText: withUnit(values.text("duration"), "d") },
  ...values.isEdited("onHold") && { onHold: values.isChecked("onHold") },
  ...changedLimits(values),
});

const addPlan = () => ask({
  route: "POST /plans",
  scope: "users",
  title: t("Add a plan"),
  content: [field(t("Name"), "name", { required: true }), planFields()],
  confirm: t("Add"),
  request: values => ({ name: values.text("name"), ...changedTerms(values) }),
});

const editPlan = (plan: Plan) => ask({
  route: "PATCH /plans/{name}",
  scope: "users",
  title: t("Edit {name}", { name: plan.name }),
  content: [hint(laterOnly), planFields(plan)],
  confirm: t("Save"),
  isEditor: true,
  request: values => ({ name: plan.name, ...changedTerms(values) }),
});

const removePlan = ({ name }: Plan) => ask({
  route: "DELETE /plans/{name}",
  scope: "users",
  title: t("{action}: {name}", { action: t("Remove"), name }),
  content: paragraph(t("Its accounts keep their limits, and a renewal repeats their last term.")),
  confirm: t("Remove"),
  danger: true,
  request: () => ({ name }),
});
