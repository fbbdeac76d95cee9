import { call, messageOf, type RequestOf } from "../api/client.js";
import type { Plan, User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { dropdown, field, shortcuts, type Values, withVariants } from "../ui/fields.js";
import { ask, askAfter } from "../ui/task.js";
import { actions, button, hint, isolated } from "../ui/widgets.js";
import { dataField, timeAndData } from "./addition.js";
import { balancePhrases, balanceText, outcome } from "./balance.js";
import { aboutUser, requireSameAccount, usualDays, usualTerms } from "./editor.js";
import { chosenPlan, fetchPlans, planOptions } from "./plans.js";

/** One way to renew an account. */
interface Offer {
  days: number | null;
  name?: string;
  /** It is the account's own plan or term. */
  isOwn?: boolean;
  terms: Pick<RequestOf<"POST /users/{name}/extend">, "plan" | "by">;
}

// Each offer costs a request for its preview.
const maxOffers = 8;

export const renewalRules =
  t("A new period starts with the full quota. Time and data that are left are kept, unless the account has expired.");

/** The account's own plan or term comes first. With neither that nor any plan, the seller chooses among the usual terms. */
function offersFor(user: User, plans: readonly Plan[]): Offer[] {
  const named = plans.map(({ name, days }): Offer => ({ days, name, isOwn: name === user.plan, terms: { plan: name } }));
  const own = named.find(offer => offer.isOwn)
    ?? (user.canRenew ? { days: user.renewalDays, name: t("as last time"), isOwn: true, terms: {} } : undefined);
  const offers = [...own ? [own] : [], ...named.filter(offer => offer !== own)];
  return offers.length ? offers.slice(0, maxOffers) : usualDays.map(days => ({ days, terms: { by: `${days}d` } }));
}

/** Each offer is a button that shows the resulting balance, so the next tap renews. */
export const renew = (user: User) => askAfter(t("{action}: {name}", { action: t("Renew"), name: user.name }), async () => {
  const [plans, current] = await Promise.all([fetchPlans(), call("GET /users/{name}", { name: user.name })]);
  const offers = offersFor(current, plans);
  const requestFor = (offer?: Offer) => ({ name: user.name, kind: "renewal" as const, ...offer?.terms });
  const previews = await Promise.allSettled(offers.map(offer => call("POST /users/{name}/extend", requestFor(offer), { dryRun: true })));
  return {
    ...aboutUser(user, t("Renew"), t("Now: {balance}", { balance: balanceText(current) }),
      make("div", { class: "offers" }, offers.map((offer, index) => offerButton(offer, index, previews[index]))),
      hint(renewalRules),
      actions(button(t("Other terms…"), () => renewOnOtherTerms(current, plans)))),
    route: "POST /users/{name}/extend",
    confirm: undefined,
    verify: () => requireSameAccount(current, { withPurchases: true }),
    request: values => requestFor(offers[Number(values.text("offer"))]),
    done: balanceText,
  };
});

const offerButton = ({ days, name, isOwn }: Offer, index: number, preview?: PromiseSettledResult<User>) =>
  make("button", { name: "offer", value: index, class: isOwn && "strong", disabled: preview?.status !== "fulfilled" },
    make("b", {}, days === null ? t("Renew") : t("Renew for {count:# day|# days}", { count: days }), name && [" · ", isolated(name)]),
    make("span", { class: "phrases" }, preview?.status === "fulfilled"
      ? balancePhrases(preview.value).map(phrase => make("span", {}, phrase))
      : messageOf(preview?.reason)));

const renewOnOtherTerms = (user: User, plans: readonly Plan[]) => ask({
  ...aboutUser(user, t("Renew"), renewalRules, plans.length ? renewalFields(plans, user) : termFields(user)),
  route: "POST /users/{name}/extend",
  request: values => ({ name: user.name, ...renewal(values) }),
  preview: renewed => ({ content: outcome(renewed) }),
  done: balanceText,
});

const termFields = (user?: User): Child => [
  field(t("Time to add"), "time", { value: user?.renewalDays && `${Number(user.renewalDays.toFixed(4))}d` }),
  shortcuts("time", usualTerms),
  dataField(t("Quota"), t("Unchanged")),
];

/** The form for one user, or for many, who by default each repeat their own plan or term. */
export function renewalFields(plans: readonly Plan[], user?: User): Child {
  const [named, other] = [planOptions(plans.map(plan => plan.name)), { other: t("Other terms") }];
  const options = user ? { ...other, ...named } : { own: t("Each account's own plan or term"), ...named, ...other };
  return withVariants(dropdown(t("Plan"), "plan", options), user ? "other" : "own", choice => choice === "other" && termFields(user));
}

export function renewal(values: Values) {
  const plan = chosenPlan(values);
  return { kind: "renewal" as const, ...plan === null ? values.text("plan") !== "own" && timeAndData(values) : { plan } };
}
