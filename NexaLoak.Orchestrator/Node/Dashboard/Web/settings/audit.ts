import { load } from "../api/resources.js";
import type { AuditEntry } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { make, redraw } from "../ui/dom.js";
import { moment, plainBytes, plainUtcTime } from "../ui/format.js";
import { actions, button, card, hint, isolated, loaded, note } from "../ui/widgets.js";

const pageSize = 12;
let shown = pageSize;

/** An action begins with the ID of an operation in API v2, or with a route of v1. The first match names it. */
const kinds: [RegExp, string][] = [
  [/^createUser|^users\/add/, t("Added a user")],
  [/^deleteUser|^users\/remove/, t("Removed a user")],
  [/^extendUser|^users\/extend/, t("Extended a user")],
  [/import.*users|users.*import/i, t("Imported users")],
  [/export/i, t("Exported users")],
  [/^changeUsers|^users\/bulk/, t("Changed several users")],
  [/user/i, t("Changed a user")],
  [/undrain/, t("Undrained a server")],
  [/drain/, t("Drained a server")],
  [/log-?(in|out)/i, t("Logins")],
  [/join/i, t("Invited a server")],
  [/token/i, t("API tokens")],
  [/backup|snapshot/i, t("Backups")],
  [/alert/i, t("Alerts")],
  [/announce/i, t("Announcements")],
  [/cloud|order|machine|scale|provision/i, t("Cloud accounts")],
  [/vpn|engine|reality/i, t("VPN")],
  [/dns|certificate/i, t("Domain names")],
  [/observer|probe/i, t("Observers")],
  [/ban/i, t("Bans")],
  [/upgrade/i, t("Upgrade")],
  [/secret/i, t("Secrets")],
  [/server|relay/i, t("Servers")],
];

function showMore(): void {
  shown *= 4;
  redraw();
}

export const auditCard = () => card("audit", t("Audit log"), null,
  loaded(load("GET /audit-entries", { last: shown, limit: Math.min(shown, 1000) }, { keepsPrevious: true }), ({ items }) => [
    items.length ? make("ol", { class: "audit" }, items.toReversed().map(entryItem)) : hint(t("None yet.")),
    items.length === shown && shown < 500 && actions(button(t("Show more"), showMore)),
  ]));

// API v1 records times in Unix milliseconds, and both versions record sizes in bytes.
const readable = (action: string) => action
  .replace(/(?<=\bexpires=)\d{12,14}\b/, time => plainUtcTime(Number(time)))
  .replace(/(?<=\b(?:quota|quotaBytes|bytes)='?)\d{4,}\b/, count => plainBytes(Number(count)));

function entryItem({ number, occurredAt, caller, action }: AuditEntry): HTMLElement {
  const operation = action.split(/[\s(?]/)[0] ?? "";
  const kind = kinds.find(([pattern]) => pattern.test(operation))?.[1] ?? t("Settings");
  const subject = /\bname='?([^,')&]+)/.exec(action)?.[1];
  return make("li", { id: `audit/${number}` },
    make("time", { datetime: occurredAt, class: "quiet" }, moment(occurredAt)),
    make("details", {}, make("summary", {}, kind, subject && [" · ", isolated(subject)]),
      make("p", { dir: "ltr" }, readable(action).split(/(=|, |\)$)/).map(isolated)),
      note(isolated(caller))));
}
