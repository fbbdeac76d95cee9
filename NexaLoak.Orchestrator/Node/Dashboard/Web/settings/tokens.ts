import { load } from "../api/resources.js";
import type { Token } from "../api/schema.js";
import { caller } from "../api/session.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { field, numberField } from "../ui/fields.js";
import { clock, utcDay } from "../ui/format.js";
import { qrCode } from "../ui/qr.js";
import { ask } from "../ui/task.js";
import { button, card, copyable, facts, hint, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";
import { allTokens, loadEntrances } from "./lockout.js";
import { revoke } from "./revoke.js";
import { scopeFields, scopesOf, scopesText } from "./scopes.js";

// A login is a token, and so is a login link that has not been used.
const isLogin = (token: Token) => /^(login|link)-/.test(token.name);

export function accessCards(): Child {
  const tokens = load("GET /tokens", allTokens);
  const existing = tokens.value?.items;
  const entrances = loadEntrances();
  const list = (logins: boolean) => loaded(tokens, ({ items }) => rows(
    items.filter(token => isLogin(token) === logins).map(token => tokenRow(token, () => revoke(token.name, items, entrances))),
    t("None yet.")));
  return [
    card("logins", t("Logins"), button(t("Log in another device…"), createLink), list(true)),
    card("tokens", t("API tokens"), existing && button(t("Create a token…"), () => createToken(existing)), list(false)),
  ];
}

const tokenRow = ({ name, scopes, expiresAt, createdBy }: Token, onRevoke: () => void): [Child, Child] => [
  [
    isolated(name),
    name === caller?.name && ` · ${t("this device")}`,
    note(scopesText(scopes), expiresAt && ` · ${t("until {day}", { day: utcDay(expiresAt) })}`),
    note(t("created by {name}", { name: createdBy })),
  ],
  button(t("Revoke…"), onRevoke, { "aria-label": `${t("Revoke…")} ${name}` }),
];

export const createToken = (existing: readonly Token[], { isForOwner = false } = {}) => ask({
  route: "PUT /tokens/{name}",
  scope: "admin",
  title: t("Create a token"),
  content: [
    isForOwner && paragraph(t("Keep this token in a password manager. It logs you in on any device.")),
    field(t("Name"), "name", { required: true, value: isForOwner && "owner" }),
    scopeFields(isForOwner ? ["admin"] : []),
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

export const createLink = () => ask({
  route: "POST /login-links",
  scope: "admin",
  title: t("Log in another device"),
  content: [field(t("Name"), "name", { hint: t("Optional"), placeholder: "anna-phone" }), scopeFields(["admin"])],
  confirm: t("Create"),
  request: values => ({ name: values.optional("name"), scopes: scopesOf(values) }),
  done: ({ url, code, qrCode: picture, expiresAt }, values) => ({
    title: t("Open this link on the other device"),
    content: [
      facts([[t("Permissions"), scopesText(scopesOf(values))]]),
      picture && qrCode(picture),
      copyable(url ?? new URL(`#log-in/${code}`, location.href).href),
      hint(t("It works once, until {time}.", { time: clock(expiresAt) })),
    ],
  }),
});
