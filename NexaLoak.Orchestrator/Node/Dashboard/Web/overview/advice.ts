import { withControls } from "../advice/controls.js";
import { call, messageOf } from "../api/client.js";
import type { Fleet } from "../api/live.js";
import { may } from "../api/session.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { say } from "../ui/notification.js";
import { button, card, details, rows } from "../ui/widgets.js";

export const dismissButton = ({ id, dismissed }: Fleet["advice"][number]): Child =>
  may("operate") && button(dismissed ? t("Show") : t("Dismiss"), () =>
    call("PUT /advice/{id}", { id, dismissed: !dismissed }).catch((error: unknown) => say(messageOf(error))));

/** What is unprotected, apart from the open setup steps. Dismissed advice stays within reach while there is other advice. */
export function adviceCard(fleet: Fleet, steps: readonly string[]): Child {
  const list = (dismissed: boolean) => fleet.advice.filter(one => one.dismissed === dismissed && !steps.includes(one.id))
    .map((one): [Child, Child] => [withControls(fleet, one.message), dismissButton(one)]);
  const [open, hidden] = [list(false), list(true)];
  return open.length > 0 && card("advice", t("Advice"), null, rows(open), hidden.length > 0 && details(t("Dismissed"), rows(hidden)));
}
