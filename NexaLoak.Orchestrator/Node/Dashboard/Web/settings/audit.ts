import { load } from "../api/resources.js";
import type { AuditEntry } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { make, redraw } from "../ui/dom.js";
import { moment, plainBytes, plainUtcTime } from "../ui/format.js";
import { actions, button, card, hint, isolated, loaded, note } from "../ui/widgets.js";
import { operationNames } from "./operationNames.js";

const pageSize = 12;
let shown = pageSize;

function showMore(): void {
  shown *= 4;
  redraw();
}

export const auditCard = () => card("audit", t("Audit log"), null,
  loaded(load("GET /audit-entries", { last: shown, limit: Math.min(shown, 1000) }, { keepsPrevious: true }), ({ items }) => [
    items.length ? make("ol", { class: "audit" }, items.toReversed().map(entryItem)) : hint(t("None yet.")),
    items.length === shown && shown < 500 && actions(button(t("Show more"), showMore)),
  ]));

// Sizes are recorded in bytes, and old entries have times in Unix milliseconds.
const readable = (action: string) => action
  .replace(/(?<=\bexpires=)\d{12,14}\b/, time => plainUtcTime(Number(time)))
  .replace(/(?<=\b(?:quota|quotaBytes|bytes)='?)\d{4,}\b/, count => plainBytes(Number(count)));

function entryItem({ number, occurredAt, caller, action }: AuditEntry): HTMLElement {
  const [operation = ""] = action.split(" (");
  // An old entry may have a route of API v1 instead, which is shown as it is.
  const kind = operationNames[operation]?.join(": ") ?? isolated(operation);
  const subject = /\bname='?([^,')&]+)/.exec(action)?.[1];
  return make("li", { id: `audit/${number}` },
    make("time", { datetime: occurredAt, class: "quiet" }, moment(occurredAt)),
    make("details", {}, make("summary", {}, kind, subject && [" · ", isolated(subject)]),
      make("p", { dir: "ltr" }, readable(action).split(/(=|, |\)$)/).map(isolated)),
      note(isolated(caller))));
}
