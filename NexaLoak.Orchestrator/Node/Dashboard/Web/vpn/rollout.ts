import type { Fleet } from "../api/live.js";
import { load } from "../api/resources.js";
import type { VpnRollout } from "../api/schema.js";
import { linkTo } from "../servers/state.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { withIcon } from "../ui/icons.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { actions, button, card, facts, loaded, paragraph, remarks } from "../ui/widgets.js";
import { previewTemplate, started, unreached } from "./config.js";

export function rolloutCard({ servers, vpn }: Fleet): HTMLElement {
  const rollout = load("GET /vpn/rollout", {}, { isInProgress: ({ change }) => change !== null });
  const versions = servers.filter(server => server.documentVersion > 0)
    .map(({ id, documentVersion }) => [linkTo(id), t("version {version}", { version: documentVersion })] as const);
  // A change that has not become stable is discarded instead.
  const mayRollBack = (vpn.document?.version ?? 0) > 1 && rollout.value?.change === null;
  return card("rollout", t("Rollout"), mayRollBack && button(t("Roll back…"), rollBack), loaded(rollout, progress), facts(versions));
}

function progress({ change, progress, rolledBack, cause, unreachedServers }: VpnRollout): Child {
  return [
    change && [withIcon("cycle", "handled", t("In progress")), remarks([change, progress])],
    rolledBack && [withIcon("warning", "needs-you", t("The last change failed, and was rolled back.")), remarks([rolledBack, cause])],
    unreached(unreachedServers),
    change ?? rolledBack
      ? actions(button(t("Discard the change…"), discard), button(t("Apply without checks…"), force, { class: "danger" }))
      : withIcon("check", "well", t("No change is pending.")),
  ];
}

export const rollBack = () => ask({
  route: "POST /vpn/rollback",
  scope: "admin",
  title: t("Return to the previous config?"),
  confirm: t("Roll back"),
  request: (_, previewed) => forceFor(previewed?.impact),
  preview: update => previewTemplate(update),
  done: started,
});

export const discard = () => ask({
  route: "POST /vpn/rollout/cancel",
  scope: "admin",
  title: t("Discard the change?"),
  content: [
    paragraph(t("All servers keep the last config that worked.")),
    paragraph(t("Apps that updated their subscription during the change may have to update it again.")),
  ],
  confirm: t("Discard"),
  request: () => ({}),
});

export const force = () => ask({
  route: "POST /vpn/rollout/force",
  scope: "admin",
  title: t("Apply the change without checks?"),
  content: paragraph(t("All servers take it at once. If it is faulty, nobody can connect."), "needs-you"),
  confirm: t("Apply"),
  danger: true,
  request: () => ({}),
  previewsOnlyRisks: true,
  preview: ({ impact }) => impact ? impactPreview(impact) : undefined,
});
