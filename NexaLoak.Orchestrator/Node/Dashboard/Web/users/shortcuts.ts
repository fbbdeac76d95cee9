import { call } from "../api/client.js";
import type { User } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import type { Child } from "../ui/dom.js";
import { type Icon, icon, type Tone } from "../ui/icons.js";
import { say } from "../ui/notification.js";
import { qrCode } from "../ui/qr.js";
import { button, copyable } from "../ui/widgets.js";
import { toggle } from "./actions.js";
import { renew } from "./renewal.js";

/** The buttons in a user's row. */
export function rowButtons(user: User): Child {
  const { name } = user;
  const offer = (action: string, start: () => unknown, shape: Icon, tone?: Tone) =>
    button(icon(shape, tone), start, { title: action, "aria-label": t("{action}: {name}", { action, name }) });
  return [
    offer(t("Copy"), () => copyLink(name), "copy"),
    offer(t("QR code"), () => showLink(name), "qr"),
    offer(t("Renew"), () => renew(user), "cycle", user.state === "expired" || user.state === "quota_exceeded" ? "handled" : undefined),
    user.enabled ? offer(t("Disable"), () => toggle(user), "on", "well") : offer(t("Enable"), () => toggle(user), "off", "quiet"),
  ];
}

/** The subscription, or else the first single link. The list has neither. */
async function firstLink(name: string): Promise<string> {
  const { links, linkProblem } = await call("GET /users/{name}", { name });
  if (!links?.[0]) throw new Error(linkProblem ?? t("There is no subscription."));
  return links[0];
}

async function copyLink(name: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(await firstLink(name));
    say(t("Copied."));
  } catch {
    // Safari denies the clipboard after a request. The dialog has a button for it, or shows the request's error.
    showLink(name);
  }
}

const showLink = (name: string) => openDialog({
  title: name,
  isAutomatic: true,
  submit: async () => {
    const link = await firstLink(name);
    return { title: name, content: [qrCode(await call("GET /users/{name}/qr-code", { name, link: 0 })), copyable(link)] };
  },
});
