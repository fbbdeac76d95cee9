import { ApiError, call, messageOf, storeToken } from "../api/client.js";
import { caller, endSessionEverywhere, logInWith, resumeSession } from "../api/session.js";
import { allTokens, endsLastLogin, lockoutWarning, risksLockout } from "../settings/lockout.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import { make, redraw } from "../ui/dom.js";
import { field } from "../ui/fields.js";
import { say } from "../ui/notification.js";
import { currentRoute } from "../ui/route.js";
import { actions, button, paragraph } from "../ui/widgets.js";

let problem = "";
let isLoggingIn = false;

/** The code of a login link that has not been used yet. In the history's state, it survives the reload for another language. */
export const loginCode = () => (history.state as { code?: string } | null)?.code;

/** Moves the code of a login link out of the address bar. */
export function takeLoginCode(): void {
  const { page, name } = currentRoute();
  if (page === "log-in") history.replaceState({ code: name }, "", location.pathname);
}

// Only a tap uses the link up, so that a messenger's preview of it does not.
async function useCode(code: string): Promise<void> {
  isLoggingIn = true;
  redraw();
  try {
    const { token } = await call("POST /login", { code });
    storeToken(token);
    await resumeSession();
    history.replaceState(null, "");
    problem = "";
  } catch (error) {
    const isSpent = error instanceof ApiError && error.status === 401;
    problem = isSpent ? t("This link has been used or has expired. Get a new one.") : messageOf(error);
    // An old link in a chat serves as a bookmark on a device that is still logged in.
    if (isSpent && caller) {
      history.replaceState(null, "");
      problem = "";
    }
  }
  isLoggingIn = false;
  redraw();
}

const howToLogIn = () => [
  t("To get a login link, run 'nexaloak dashboard', or send /login to your fleet's Telegram bot."),
  caller && ` ${t("A link from /login has only the permissions of your Telegram account.")}`,
];

export function loginPage(reason?: string): HTMLElement {
  const code = loginCode();
  return make("section", { id: "login" },
    make("h1", {}, code ? t("Welcome") : reason ?? t("Log in to see the fleet")),
    paragraph(code ? t("This link logs you in on this device. It works once.") : howToLogIn()),
    make("p", { role: "alert", class: "needs-you" }, problem),
    actions(code && button(t("Log in"), () => useCode(code), { class: "strong", disabled: isLoggingIn }),
      button(t("Use an API token"), () => askForToken())));
}

export function askForToken(reason?: string): void {
  openDialog({
    title: t("Log in"),
    content: [
      reason && paragraph(reason),
      paragraph(howToLogIn()),
      field(t("API token"), "token", { type: "password", required: true, pattern: " *[!-~]+ *" }),
    ],
    confirm: t("Log in"),
    submit: async values => {
      await logInWith(values.text("token"));
      history.replaceState(null, "");
      return undefined;
    },
  });
}

/** Asks first if this is the last admin login, or if the server cannot tell. */
export async function logOut(): Promise<void> {
  const name = caller?.name ?? "";
  const warning = risksLockout() && await Promise.all([call("GET /tokens", allTokens), call("GET /alert-config", {})]).then(
    ([{ items: tokens }, alerts]) => endsLastLogin({ tokens, alerts }, [name]) && lockoutWarning(),
    (error: unknown) => caller && [paragraph(messageOf(error)), lockoutWarning()]);
  if (!warning) return endLogin();
  openDialog({ title: t("Log out"), content: warning, confirm: t("Log out"), danger: true, submit: endLogin });
}

async function endLogin(): Promise<undefined> {
  const unlessRevoked = (error: unknown) => error instanceof ApiError && error.status === 401 ? undefined : messageOf(error);
  const failure = await call("POST /logout", {}).then(() => undefined, unlessRevoked);
  endSessionEverywhere();
  if (failure) say(`${t("This device is logged out, but the login is still valid. Revoke it in the settings.")} ${failure}`);
}
