import { load } from "../api/resources.js";
import type { Token } from "../api/schema.js";
import { caller, type Scope } from "../api/session.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, field, numberField, type Values } from "../ui/fields.js";
import { clock, utcDay } from "../ui/format.js";
import { qrCode } from "../ui/qr.js";
import { ask } from "../ui/task.js";
import { button, card, copyable, hint, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";

export const scopeNames: Record<Scope, string> = {
  read: t("See the status"),
  operate: t("Manage servers"),
  users: t("Manage users"),
  admin: t("Do everything"),
};

// A login is a token, and so is a login link that has not been used.
const isLogin = (token: Token) => /^(login|link)-/.test(token.name);

export function accessCards(): Child {
  const tokens = load("GET /tokens", { limit: 1000 });
  const list = (logins: boolean) =>
    loaded(tokens, ({ items }) => rows(items.filter(token => isLogin(token) === logins).map(tokenRow), t("None yet.")));
  return [
    card("logins", t("Logins"), button(t("Log in another device…"), createLink), list(true)),
    card("tokens", t("API tokens"), button(t("Create a token…"), () => createToken(tokens.value?.items ?? [])), list(false)),
  ];
}

const tokenRow = ({ name, scopes, expiresAt }: Token): [Child, Child] => [
  [
    isolated(name),
    name === caller?.name && ` · ${t("this device")}`,
    note(scopes.includes("admin") ? scopeNames.admin : scopes.map(scope => scopeNames[scope]).join(", "),
      expiresAt && ` · ${t("until {day}", { day: utcDay(expiresAt) })}`),
  ],
  button(t("Revoke…"), () => revoke(name), { "aria-label": `${t("Revoke…")} ${name}` }),
];

const scopeFields = (chosen: Scope) => make("fieldset", {}, make("legend", {}, t("Permissions")),
  Object.entries(scopeNames).map(([scope, text]) => checkbox(text, scope, { checked: scope === chosen })));

const scopesOf = (values: Values) => (Object.keys(scopeNames) as Scope[]).filter(scope => scope === "read" || values.isChecked(scope));

const createToken = (existing: readonly Token[]) => ask({
  route: "PUT /tokens/{name}",
  scope: "admin",
  title: t("Create a token"),
  content: [
    field(t("Name"), "name", { required: true }),
    scopeFields("read"),
    numberField(t("Days of validity"), "days", { hint: t("Optional") }),
  ],
  confirm: t("Create"),
  request: values => ({ name: values.text("name"), scopes: scopesOf(values), validDays: values.integer("days") }),
  previewsOnlyRisks: true,
  preview: ({ name }) => existing.some(token => token.name === name)
    ? { content: paragraph(t("A token has this name already. It will stop working."), "needs-you"), danger: true }
    : undefined,
  done: ({ token }) => ({ title: t("The new token"), content: [copyable(token ?? ""), hint(t("It is shown only once."))] }),
});

const createLink = () => ask({
  route: "POST /login-links",
  scope: "admin",
  title: t("Log in another device"),
  content: scopeFields("admin"),
  confirm: t("Create"),
  request: values => ({ scopes: scopesOf(values) }),
  done: ({ url, code, qrCode: picture, expiresAt }) => ({
    title: t("Open this link on the other device"),
    content: [
      picture && qrCode(picture),
      copyable(url ?? new URL(`#log-in/${code}`, location.href).href),
      hint(t("It works once, until {time}.", { time: clock(expiresAt) })),
    ],
  }),
});

const revoke = (name: string) => ask({
  route: "DELETE /tokens/{name}",
  scope: "admin",
  title: t("{action}: {name}", { action: t("Revoke"), name }),
  content: paragraph(t("Whoever uses it loses access at once.")),
  confirm: t("Revoke"),
  danger: true,
  request: () => ({ name }),
  done: () => t("Done."),
});
