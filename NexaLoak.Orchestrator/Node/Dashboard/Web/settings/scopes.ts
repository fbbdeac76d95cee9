import type { Scope } from "../api/session.js";
import { t } from "../texts/translate.js";
import { make } from "../ui/dom.js";
import { checkbox, type Values } from "../ui/fields.js";

const scopeNames: Record<Scope, string> = {
  read: t("See the status"),
  operate: t("Manage servers"),
  users: t("Manage users"),
  admin: t("Do everything"),
};

const allScopes = Object.keys(scopeNames) as Scope[];

export const scopesText = (scopes: readonly Scope[]) =>
  scopes.includes("admin") ? scopeNames.admin : scopes.map(scope => scopeNames[scope]).join(", ");

// Checking a narrower scope would have no effect beside "admin".
function narrow({ target }: Event): void {
  const box = target as HTMLInputElement;
  if (box.checked && box.name !== "admin") (box.form?.elements.namedItem("admin") as HTMLInputElement).checked = false;
}

/** Every scope includes "read", so that one cannot be unchecked. */
export const scopeFields = (chosen: readonly Scope[]) => make("fieldset", { oninput: narrow }, make("legend", {}, t("Permissions")),
  allScopes.map(scope =>
    checkbox(scopeNames[scope], scope, { checked: scope === "read" || chosen.includes(scope), disabled: scope === "read" })));

export const scopesOf = (values: Values) => allScopes.filter(scope => scope === "read" || values.isChecked(scope));
