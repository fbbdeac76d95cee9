import { load } from "../api/resources.js";
import type { User } from "../api/schema.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make, redraw } from "../ui/dom.js";
import { qrCode } from "../ui/qr.js";
import { button, card, copyable, hint, loaded, note, remarks } from "../ui/widgets.js";

/** The link whose QR code is shown, unless that is the first. */
let chosen: string | undefined;

function choose(link: string): void {
  chosen = link;
  redraw();
}

/** What to hand over to a user. */
export function linksCard(user: User): HTMLElement {
  const links = user.links ?? [];
  const shown = Math.max(0, links.findIndex(link => link === chosen));
  const item = (link: string, index: number) => make("li", {},
    make("div", { class: "toolbar" }, make("b", {}, labelOf(user, index)),
      index !== shown && button(t("QR code"), () => choose(link))),
    index === shown && picture(user, link, index),
    copyable(link, link === user.subscriptionUrl ? t("Copy subscription") : t("Copy")));
  return card("links", t("Links"), null,
    remarks([user.linkProblem], "needs-you"),
    remarks([user.linkWarning], "handled"),
    user.subscriptionProblem && [hint(t("There is no subscription.")), remarks([user.subscriptionProblem], "quiet")],
    make("ul", { class: "links" }, links.map(item)));
}

function labelOf(user: User, index: number): Child {
  const details = user.linkDetails?.find(one => one.link === index);
  if (!details) return [t("Subscription"), note(t("Recommended: the app keeps its list of servers up to date"))];
  return [t("Single link"), note(english(details.summary)), note(t("Apps: {apps}", { apps: details.apps.join(", ") || t("none") }))];
}

const picture = ({ name }: User, link: string, index: number) =>
  loaded(load("GET /users/{name}/qr-code", { name, link: index }, { version: link }), qrCode);
