import { t } from "../texts/translate.js";
import { say } from "../ui/notification.js";
import { ApiError, call, storedToken, storeToken, tokenEvents } from "./client.js";
import type { Caller } from "./schema.js";

export type Scope = Caller["scopes"][number];

/** Who is logged in. */
export let caller: Caller | undefined;

export const may = (scope: Scope) => caller !== undefined && (caller.scopes.includes(scope) || caller.scopes.includes("admin"));

const retryMs = 2000;
const otherTabs = new BroadcastChannel("nexaloak");
let notify: (() => void) | undefined;

export function onSessionChange(listener: () => void): void {
  notify = listener;
}

/** Logs in with the stored token, or asks the other tabs for theirs. A server that does not answer is asked again. */
export async function resumeSession(): Promise<void> {
  if (!storedToken()) {
    otherTabs.postMessage({ wantsToken: true });
    notify?.();
    return;
  }
  try {
    await identify();
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.status === 401 || error.status === 403) {
      endSession();
      say(error.message);
    } else {
      setTimeout(resumeSession, retryMs);
      notify?.();
    }
  }
}

export async function logInWith(token: string): Promise<void> {
  storeToken(token);
  try {
    await identify();
  } catch (error) {
    endSession();
    throw error instanceof ApiError && error.status === 401 ? new Error(t("This token is invalid or has expired.")) : error;
  }
}

async function identify(): Promise<void> {
  caller = await call("GET /caller", {});
  notify?.();
}

/** Forgets the token in all tabs. */
export function endSessionEverywhere(): void {
  otherTabs.postMessage({ loggedOut: true });
  endSession();
}

function endSession(): void {
  if (caller) say(t("You are logged out."));
  storeToken(null);
  caller = undefined;
  notify?.();
}

tokenEvents.addEventListener("refused", endSession);

otherTabs.addEventListener("message", ({ data }: MessageEvent<{ wantsToken?: true; token?: string; loggedOut?: true }>) => {
  if (data.wantsToken && caller) otherTabs.postMessage({ token: storedToken() });
  if (data.loggedOut) endSession();
  if (data.token && !storedToken()) {
    storeToken(data.token);
    void resumeSession();
  }
});
