import { load } from "../api/resources.js";
import type { DnsName, DomainCertificate } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { checkbox, field } from "../ui/fields.js";
import { utcDay } from "../ui/format.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { actions, button, card, hint, isolated, loaded, note, paragraph, remarks, rows } from "../ui/widgets.js";

const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory";
const states: Partial<Record<DnsName["state"], string>> = {
  primary: t("primary"),
  standby: t("standby"),
  proxied: "CDN",
  admin: t("this dashboard and shop bots"),
  retiring: t("being retired"),
};

export const namesCard = () => card("names", t("Domain names"), button(t("Add a name…"), () => serve()),
  loaded(load("GET /dns/names", {}), ({ items }) => rows(items.map(({ name, state }) => [
    [isolated(name), note(states[state])],
    [
      state === "standby" && button(t("Make primary…"), () => serve(name)),
      (state === "standby" || state === "proxied") && button(t("Retire…"), () => retire(name)),
    ],
  ]))),
  loaded(load("GET /certificate", {}), certificate));

const certificate = ({ expiresAt, renewedBy, renewalError }: DomainCertificate): Child => [
  hint(expiresAt ? t("The TLS certificate is valid until {day}.", { day: utcDay(expiresAt) }) : t("There is no TLS certificate yet.")),
  remarks([renewalError], "needs-you"),
  !renewedBy && actions(button(t("Get a certificate…"), issueCertificate)),
];

const preview = ({ impact, warnings }: DnsName) => impactPreview(impact, remarks(warnings));

export const serve = (name?: string, isPrimary = Boolean(name)) => ask({
  route: "PUT /dns/names/{name}",
  scope: "admin",
  title: t("Domain names"),
  content: [
    paragraph(t("A standby name keeps users connected if the primary name is blocked. Existing names keep working.")),
    field(t("Name"), "name", { value: name, required: true, placeholder: "vpn.example.org" }),
    checkbox(t("Give this name to users from now on"), "primary", { checked: isPrimary }),
  ],
  confirm: t("Save"),
  request: (values, previewed) => ({ name: values.text("name"), primary: values.isChecked("primary"), ...forceFor(previewed?.impact) }),
  preview,
});

const retire = (name: string) => ask({
  route: "POST /dns/names/{name}/retire",
  scope: "admin",
  title: t("{action}: {name}", { action: t("Retire"), name }),
  confirm: t("Retire"),
  request: (_, previewed) => ({ name, ...forceFor(previewed?.impact) }),
  preview,
});

export const issueCertificate = () => ask({
  route: "POST /certificate/issue",
  scope: "admin",
  title: t("Get a certificate"),
  content: [
    paragraph(t("The fleet gets it, and renews it from now on. You accept the terms of the certificate authority.")),
    field(t("Certificate authority (ACME)"), "authority", { value: letsEncrypt, required: true }),
    field(t("E-mail"), "email", { type: "email", hint: t("Optional") }),
  ],
  confirm: t("Accept and continue"),
  request: values => ({ authority: values.text("authority"), email: values.optional("email") }),
});
