import type { Fleet } from "../api/live.js";
import { load } from "../api/resources.js";
import type { CloudCheck, Clouds, LiveRentedStatus } from "../api/schema.js";
import { english } from "../texts/messages.js";
import { language, t } from "../texts/translate.js";
import { configText } from "../ui/configText.js";
import type { Child } from "../ui/dom.js";
import { dropdown, field, numberField, pair, secretField, type Values } from "../ui/fields.js";
import { moment, money, sum } from "../ui/format.js";
import { type Icon, type Tone, withIcon } from "../ui/icons.js";
import { ask, type Preview } from "../ui/task.js";
import { actions, button, card, facts, hint, isolated, loaded, note, paragraph, remarks, rows } from "../ui/widgets.js";
import { withServerLinks } from "./state.js";

const providers = { hetzner: "Hetzner", digitalocean: "DigitalOcean", vultr: "Vultr" };
const example = { limits: { servers: 10, monthly: 60 }, clouds: [{ name: "hetzner", hetzner: "TOKEN", regions: ["fsn1", "hel1"] }] };
const checkResults: Record<CloudCheck["state"], [Icon, Tone]> = {
  ok: ["check", "well"],
  note: ["question", "quiet"],
  failed: ["cross", "needs-you"],
  unreachable: ["dash", "handled"],
};

export function cloudsCard(fleet: Fleet): HTMLElement {
  const clouds = load("GET /clouds", {});
  const { value } = clouds;
  return card("clouds", t("Cloud accounts"),
    [value && button(t("Add a cloud account…"), () => addAccount(value)), button(t("Edit as text…"), editConfig)],
    loaded(clouds, accounts),
    managedServers(fleet));
}

function accounts({ providers, pauses, obstacles, limits }: Clouds): Child {
  if (!providers.length) return hint(t("With a provider's API token, the fleet replaces crashed and banned servers by itself."));
  return [
    rows(providers.map(({ name, regions, managedServers: count }) => [
      [isolated(name), note(regions.join(", "), " · ", t("{count:# server|# servers}", { count }))],
      [button(t("Edit…"), () => editAccount(name, regions, limits)), button(t("Remove…"), () => removeAccount(name))],
    ])),
    limits && hint(t("At most {count:# server|# servers}", { count: limits.servers })),
    remarks([...pauses.map(pause => `${pause.target}: ${pause.reason}`), ...obstacles ?? []], "handled"),
    actions(button(t("Order a server…"), () => orderServer()), pauses.length > 0 && button(t("Resume…"), resume)),
  ];
}

// A server that serves is in the table already.
function managedServers(fleet: Fleet): Child {
  const { rented } = fleet;
  const costIn = (currency: string | null) =>
    money(100 * sum(rented.filter(one => one.currency === currency).map(one => one.monthly)), currency);
  const cost = [...new Set(rented.map(server => server.currency))].map(costIn).join(" + ");
  const progress = ({ name, place, stage, since, note: remark }: LiveRentedStatus) => [
    withServerLinks(fleet, name), " · ", isolated(place), ": ", language === "en" ? stage : t("In progress"), " ",
    t("since {time}", { time: moment(since) }), remark && note(english(remark)),
  ];
  return rented.length > 0 && [
    paragraph(t("Managed: {count:# server|# servers} for {cost} a month", { count: rented.length, cost })),
    rows(rented.filter(server => server.stage !== "serving").map(server => [progress(server)])),
  ];
}

const checkList = (checks: readonly CloudCheck[] | null) =>
  rows(checks?.map(({ state, target, message }) => [withIcon(...checkResults[state], english(`${target}: ${message}`))]) ?? []);

const preview = ({ providers, limits, checks }: Clouds): Preview => ({
  content: [
    facts([[t("Cloud accounts"), providers.map(provider => provider.name).join(", ")], [t("Most servers"), limits?.servers]]),
    checkList(checks),
    hint(t("The fleet will order servers by itself, within these limits. The provider bills you for them.")),
  ],
});

const accountName = (values: Values) => values.text("name") || values.text("provider");

const settingFields = (regions: readonly string[], limits: Clouds["limits"]): Child => [
  field(t("Regions"), "regions", { required: true, value: regions.join(", "), placeholder: "fsn1, hel1", hint: t("Separated by commas") }),
  pair(
    numberField(t("Most servers"), "maxServers", { required: true, value: limits?.servers ?? 3 }),
    numberField(t("Monthly budget"), "maxMonthly", { required: true, value: (limits?.monthlyCents ?? 3000) / 100 })),
];

const settingsOf = (values: Values) =>
  ({ regions: values.list("regions"), maxServers: values.integer("maxServers"), maxMonthly: values.integer("maxMonthly") });

const editAccount = (name: string, regions: readonly string[], limits: Clouds["limits"]) => ask({
  route: "PUT /clouds/accounts/{name}",
  scope: "operate",
  title: t("Edit {name}", { name }),
  content: settingFields(regions, limits),
  confirm: t("Save"),
  isEditor: true,
  request: values => ({ name, ...values.onlyEdited(settingsOf(values)) }),
  preview,
});

const addAccount = (current: Clouds) => ask({
  route: "PUT /clouds/accounts/{name}",
  scope: "operate",
  title: t("Add a cloud account"),
  content: [
    pair(dropdown(t("Provider"), "provider", providers), field(t("Name"), "name", { hint: t("Optional") })),
    secretField(t("API token"), "token",
      { isStored: false, hint: t("Create it, with write access, in a project that only this fleet uses") }),
    settingFields([], current.limits),
  ],
  confirm: t("Save"),
  request: values => ({
    name: accountName(values),
    provider: values.text("provider") as keyof typeof providers,
    token: values.text("token"),
    ...current.providers.length ? values.onlyEdited(settingsOf(values)) : settingsOf(values),
  }),
  preview: (clouds, values) => ({
    content: [
      current.providers.some(({ name }) => name === accountName(values))
        && paragraph(t("This replaces the token and the regions of the account {name}.", { name: accountName(values) }), "needs-you"),
      preview(clouds).content,
    ],
  }),
});

const removeAccount = (name: string) => ask({
  route: "DELETE /clouds/accounts/{name}",
  scope: "operate",
  title: t("{action}: {name}", { action: t("Remove"), name }),
  confirm: t("Remove"),
  danger: true,
  request: () => ({ name }),
  preview: () => ({ content: paragraph(t("The fleet forgets this account's token.")) }),
});

const editConfig = () =>
  ask({ ...configText(example), route: "PUT /clouds/config", scope: "operate", title: t("Cloud accounts"), preview });

export const resume = () => ask({
  route: "POST /clouds/resume",
  scope: "operate",
  title: t("Resume ordering at all providers?"),
  confirm: t("Resume"),
  request: () => ({}),
});

export const orderServer = (replaces?: string) => ask({
  route: "POST /orders",
  scope: "operate",
  title: replaces ? t("{action}: {name}", { action: t("Replace"), name: replaces }) : t("Order a server"),
  confirm: t("Order"),
  request: () => ({ replaces }),
  preview: ({ state, failure, note: remark, cloud, region, monthlyCents, checks }) => {
    if (state === "failed") throw new Error(failure ?? remark ?? "");
    const offer = facts([[t("Provider"), isolated(`${cloud}/${region}`)], [t("Price per month"), money(monthlyCents)]]);
    return { content: [offer, remarks([remark]), checkList(checks)] };
  },
  done: () => t("The server is ordered. Follow it under Cloud accounts."),
});
