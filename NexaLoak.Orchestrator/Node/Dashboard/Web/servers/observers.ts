import { load } from "../api/resources.js";
import type { Observer, ObserverConfig, Probe } from "../api/schema.js";
import { may } from "../api/session.js";
import { t } from "../texts/translate.js";
import { configText } from "../ui/configText.js";
import type { Child } from "../ui/dom.js";
import { field, pair } from "../ui/fields.js";
import { ago, countryName } from "../ui/format.js";
import { ask, type Preview } from "../ui/task.js";
import { button, card, copyable, facts, hint, isolated, loaded, note, paragraph, remarks, rows } from "../ui/widgets.js";

const example = { observers: [{ name: "volunteers", globalping: ["IR", "RU"] }] };

export const observersCard = () => card("observers", t("Observers"),
  [button(t("Add a probe…"), addProbe), button(t("Edit as text…"), editConfig)],
  hint(t("Observers test your servers from inside a censored country.")),
  loaded(load("GET /observers", {}), ({ items }) => rows(items.map(observer => [describe(observer)]))),
  may("operate") && loaded(load("GET /probes", {}), ({ items }) => rows(items.map(probeRow))));

const probeRow = ({ name, network, country, lastSeenAt }: Probe): [Child, Child] => [
  [isolated(name), note(isolated(network), country && ` · ${countryName(country)}`), note(t("Last seen"), ": ", ago(lastSeenAt))],
  button(t("Revoke…"), () => revokeProbe(name), { "aria-label": `${t("Revoke…")} ${name}` }),
];

export const revokeProbe = (name: string) => ask({
  route: "DELETE /probes/{name}",
  scope: "operate",
  title: t("{action}: {name}", { action: t("Revoke"), name }),
  content: paragraph(t("The device or program that uses it loses access at once.")),
  confirm: t("Revoke"),
  danger: true,
  request: () => ({ name }),
  done: () => t("Done."),
});

const describe = ({ name, networks, error, warning }: Observer): Child => [
  isolated(name),
  note(networks.map(({ network }) => network).join(", ")),
  remarks([error], "needs-you"),
  remarks([warning], "handled"),
];

export const addProbe = () => ask({
  route: "POST /probes",
  scope: "operate",
  title: t("Add a probe"),
  content: [
    paragraph(t("A probe is the program nexaloak on a computer inside the country. It tests every server as a user would.")),
    field(t("Name"), "name", { required: true }),
    pair(
      field(t("Network"), "network", { placeholder: "AS64501" }),
      field(t("Country"), "country", { pattern: " *[A-Za-z]{2} *", hint: t("Two letters, such as IR") })),
  ],
  confirm: t("Create the command"),
  request: values =>
    ({ name: values.text("name"), network: values.optional("network"), country: values.optional("country")?.toUpperCase() }),
  done: ({ token }) => ({
    title: t("Run this on that computer"),
    content: [copyable(`nexaloak bans probes run ${token}`), hint(t("It is shown only once."))],
  }),
});

const preview = ({ observers }: ObserverConfig): Preview => ({
  content: [facts([[t("Observers"), observers.join(", ") || t("none")]]), hint(t("Outside services learn your servers' addresses."))],
});

export const editConfig = () =>
  ask({ ...configText(example), route: "PUT /observer-config", scope: "operate", title: t("Observers"), preview });
