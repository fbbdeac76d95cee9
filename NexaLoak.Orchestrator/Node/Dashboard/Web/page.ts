import { withQuotedControls } from "./advice/controls.js";
import { connect, watchConnection } from "./api/live.js";
import { forget, poll, refresh, sweep } from "./api/resources.js";
import { onSessionChange, resumeSession } from "./api/session.js";
import { layout } from "./shell/layout.js";
import { takeLoginCode } from "./shell/login.js";
import { showLevelInTab } from "./shell/verdict.js";
import { showAdviceWith } from "./texts/messages.js";
import { direction, language } from "./texts/translate.js";
import { byId, drawWith, patchChildren, redraw } from "./ui/dom.js";
import { hideNotification } from "./ui/notification.js";

document.documentElement.lang = language;
document.documentElement.dir = direction;

showAdviceWith(withQuotedControls);

drawWith(() => {
  patchChildren(byId("app"), layout());
  showLevelInTab();
  sweep();
});

onSessionChange(() => {
  forget();
  void connect();
  redraw();
});

addEventListener("hashchange", () => {
  takeLoginCode();
  // On another user's page, a notification would seem to be about that user.
  hideNotification();
  scrollTo(0, 0);
  redraw();
});

document.addEventListener("visibilitychange", () => document.hidden || refresh());

// The second half of a double tap would hit whatever the first half has put under the finger.
let lastTarget: EventTarget | null = null;
document.addEventListener("click", event => {
  if (event.detail > 1 && event.target !== lastTarget && !(event.target instanceof HTMLInputElement)) {
    event.preventDefault();
    event.stopPropagation();
  } else {
    lastTarget = event.target;
  }
}, { capture: true });

takeLoginCode();
redraw();
watchConnection();
void resumeSession();
void poll();
