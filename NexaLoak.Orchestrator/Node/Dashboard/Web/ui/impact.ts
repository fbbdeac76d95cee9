import type { AccessImpact } from "../api/schema.js";
import { language, t } from "../texts/translate.js";
import type { Child } from "./dom.js";
import type { Preview } from "./task.js";
import { details, paragraph, remarks } from "./widgets.js";

/** The paragraphs that say whom a change affects, and why. */
export function impactText(impact: AccessImpact | null | undefined): Child {
  if (!impact) return undefined;
  const { loseAccess, mustUpdate, loseSubscription, loseSomeLinks, atRisk } = impact;
  const effects = [
    loseAccess > 0 && t("{count:# user|# users} will lose all access.", { count: loseAccess }),
    mustUpdate > 0 && t("{count:# user|# users} must update the subscription to connect again.", { count: mustUpdate }),
    loseSubscription > 0 && t("{count:# user|# users} will lose the subscription URL.", { count: loseSubscription }),
    loseSomeLinks > 0 && t("{count:# user|# users} will lose some links.", { count: loseSomeLinks }),
    atRisk > 0 && t("{count:# user|# users} may lose access.", { count: atRisk }),
  ];
  const reasons = remarks(impact.reasons);
  return [paragraph(effects.filter(Boolean).join(" "), "needs-you"), language === "en" ? reasons : details(t("Details"), reasons)];
}

/** The preview of a change that can lock users out. */
export const impactPreview = (impact: AccessImpact | null | undefined, ...content: Child[]): Preview => ({
  content: [impactText(impact) ?? paragraph(t("No user loses access."), "well"), content],
  danger: Boolean(impact),
});

/** The server refuses to lock out everyone, unless the request says that the operator has seen this. */
export const forceFor = (impact: AccessImpact | null | undefined) => impact?.locksOutEveryone ? { force: true } : {};
