import type { Fleet } from "../api/live.js";
import { load } from "../api/resources.js";
import type { Setup } from "../api/schema.js";
import { may } from "../api/session.js";
import { addOwnServer } from "../servers/page.js";
import { setUpTelegram } from "../settings/alerts.js";
import { createBackupKey } from "../settings/backups.js";
import { hasWayBack, loadEntrances, lockoutWarning, neededLogins } from "../settings/lockout.js";
import { issueCertificate } from "../settings/names.js";
import { createLink, createToken } from "../settings/tokens.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { secondsSince, utcTime } from "../ui/format.js";
import { withIcon } from "../ui/icons.js";
import { button, card, note, rows } from "../ui/widgets.js";
import { addUser } from "../users/sale.js";
import { applyPreset } from "../vpn/config.js";

type Step = [title: string, start: () => unknown, remark?: string];

const expiryWarningSeconds = 7 * 86400;

const steps: Record<Setup["steps"][number]["id"], Step> = {
  certificate: [t("Get a certificate"), issueCertificate],
  vpn: [t("Choose a VPN preset"), applyPreset],
  user: [t("Add the first user"), addUser],
  voters: [
    t("Run three servers, so that one may fail"),
    addOwnServer,
    t("A new server serves users at once. It votes only after 'nexaloak servers admit NAME' on the machine that has the fleet's keys."),
  ],
  alerts: [t("Get alerts in Telegram"), setUpTelegram],
  backup: [t("Turn on backups"), createBackupKey],
};

/** What a new fleet has left to set up. */
export function setupCard({ advice }: Fleet): Child {
  const declined = advice.filter(one => one.dismissed).map(({ id }) => id === "second-address" ? "voters" : id);
  const all = may("admin") ? load("GET /setup", {}).value?.steps ?? [] : [];
  const open = all.filter(step => !step.done && !declined.includes(step.id)).map(({ id }) => steps[id]);
  const entrances = loadEntrances();
  if (entrances && !hasWayBack(entrances)) {
    open.unshift([t("Keep a way to log in again"), () => createToken(entrances.tokens, { isForOwner: true })]);
  }
  return open.length > 0 && card("setup", t("Left to set up"), null, rows(open.map(([title, start, remark]) => [
    withIcon("circle", "quiet", title, remark && note(remark)),
    button(t("Set up…"), start, { "aria-label": `${t("Set up…")} ${title}` }),
  ])));
}

/** Asks for a new login before the last one expires. */
export function expiryCard(): Child {
  const entrances = loadEntrances();
  const ends = entrances ? neededLogins(entrances).map(({ expiresAt }) => expiresAt ? Date.parse(expiresAt) : Infinity) : [];
  const end = Math.max(...ends);
  return Number.isFinite(end) && -secondsSince(end) < expiryWarningSeconds && card("login-expiry",
    t("The last admin login ends at {time}", { time: utcTime(end) }), button(t("Create a login link…"), createLink), lockoutWarning());
}
