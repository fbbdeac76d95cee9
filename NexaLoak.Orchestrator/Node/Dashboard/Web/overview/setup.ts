import { load } from "../api/resources.js";
import type { Setup } from "../api/schema.js";
import { may } from "../api/session.js";
import { addOwnServer } from "../servers/page.js";
import { setUpTelegram } from "../settings/alerts.js";
import { createBackupKey } from "../settings/backups.js";
import { issueCertificate } from "../settings/names.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { withIcon } from "../ui/icons.js";
import { button, card, note, rows } from "../ui/widgets.js";
import { addUser } from "../users/editor.js";
import { applyPreset } from "../vpn/config.js";

const steps: Record<Setup["steps"][number]["id"], [title: string, start: () => unknown, remark?: string]> = {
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
export function setupCard(): Child {
  const open = may("admin") ? load("GET /setup", {}).value?.steps.filter(step => !step.done) ?? [] : [];
  return open.length > 0 && card("setup", t("Left to set up"), null, rows(open.map(({ id }) => {
    const [title, start, remark] = steps[id];
    return [
      withIcon("circle", "quiet", title, remark && note(remark)),
      button(t("Set up…"), start, { "aria-label": `${t("Set up…")} ${title}` }),
    ];
  })));
}
