import { load } from "../api/resources.js";
import type { AlertConfig, Token } from "../api/schema.js";
import { may } from "../api/session.js";
import { t } from "../texts/translate.js";
import { paragraph } from "../ui/widgets.js";

/** All the ways to log in without SSH. */
export interface Entrances {
  tokens: readonly Token[];
  alerts: AlertConfig;
}

export const allTokens = { limit: 1000 };
const isAdmin = ({ scopes }: Pick<Token, "scopes">) => scopes.includes("admin");

/** An operator who uses a tunnel has SSH, and cannot be locked out. */
export const risksLockout = () => may("admin") && location.protocol === "https:";

export function loadEntrances(): Entrances | undefined {
  if (!risksLockout()) return undefined;
  const [tokens, alerts] = [load("GET /tokens", allTokens).value?.items, load("GET /alert-config", {}).value];
  return tokens && alerts && { tokens, alerts };
}

/** Logins expire, so only the bot and a permanent token count. */
export const hasWayBack = ({ tokens, alerts }: Entrances) =>
  alerts.telegramAccounts.some(isAdmin) || tokens.some(token => isAdmin(token) && !token.expiresAt);

/** The admin logins, unless the bot can replace them. An API token may be a program's, which the owner does not have at hand. */
export const neededLogins = ({ tokens, alerts }: Entrances) =>
  alerts.telegramAccounts.some(isAdmin) ? [] : tokens.filter(token => isAdmin(token) && token.name.startsWith("login-"));

export function endsLastLogin(entrances: Entrances, ended: readonly string[]): boolean {
  const logins = neededLogins(entrances);
  return logins.length > 0 && logins.every(({ name }) => ended.includes(name));
}

export const lockoutWarning = () =>
  paragraph(t("Once the last admin login ends, you need SSH or a saved admin token to log in again."), "needs-you");
