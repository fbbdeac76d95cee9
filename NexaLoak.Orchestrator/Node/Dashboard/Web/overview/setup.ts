import { withControls } from "../advice/controls.js";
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
import { dismissButton } from "./advice.js";

type Step = [title: string, start: () => unknown, remark?: string];
type StepId = Setup["steps"][number]["id"];

const expiryWarningSeconds = 7 * 86400;

const steps: Record<StepId, Step> = {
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

export function openSteps({ advice }: Fleet): StepId[] {
  const declined = advice.filter(one => one.dismissed).map(({ id }) => id === "second-address" ? "voters" : id);
  const all = may("admin") ? load("GET /setup", {}).value?.steps ?? [] : [];
  return all.filter(step => !step.done && !declined.includes(step.id)).map(({ id }) => id);
}

/** What a new fleet has left to set up. A step includes the advice that asks for it. */
export function setupCard(fleet: Fleet): Child {
  const row = ([title, start, remark]: Step, advice?: Fleet["advice"][number]): [Child, Child] => [
    withIcon("circle", "quiet", title, advice && note(withControls(fleet, advice.message)), remark && note(remark)),
    [button(t("Set up…"), start, { "aria-label": `${t("Set up…")} ${title}` }), advice && dismissButton(advice)],
  ];
  const open = openSteps(fleet).map(id => row(steps[id], fleet.advice.find(one => one.id === id)));
  const entrances = loadEntrances();
  if (entrances && !hasWayBack(entrances)) {
    open.unshift(row([t("Keep a way to log in again"), () => createToken(entrances.tokens, { isForOwner: true })]));
  }
  return open.length > 0 && card("setup", t("Left to set up"), null, rows(open));
}

/** Asks for a new login before the last one expires. */
export function expiryCard(): Child {
  const entrances = loadEntrances();
  const ends = entrances ? neededLogins(entrances).map(({ expiresAt }) => expiresAt ? Date.parse(expiresAt) : Infinity) : [];
  const end = Math.max(...ends);
  return Number.isFinite(end) && -secondsSince(end) < expiryWarningSeconds && card("login-expiry",
    t("The last admin login ends at {time}", { time: utcTime(end) }), button(t("Create a login link…"), createLink), lockoutWarning());
}
