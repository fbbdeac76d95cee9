import { byId } from "./dom.js";

const shownMs = 8000;
let timer: number | undefined;

/** Shows a short message for a few seconds. */
export function say(text: string): void {
  // A modal dialog covers the rest of the page, also for screen readers.
  const inDialog = document.querySelector("#question[open] output");
  if (inDialog) inDialog.textContent = text;
  const notification = byId("said");
  notification.textContent = text;
  notification.hidden = false;
  clearTimeout(timer);
  timer = setTimeout(hideNotification, shownMs);
}

export function hideNotification(): void {
  byId("said").hidden = true;
}
