import { messageOf } from "../api/client.js";
import { withAdvice } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { byId, type Child, make } from "./dom.js";
import { Values } from "./fields.js";
import { say } from "./notification.js";
import { actions, button } from "./widgets.js";

/** One view of the dialog. Without "submit", it shows a result. */
export interface Step {
  title: string;
  content?: Child;
  /** Without it, the content has the buttons that submit. */
  confirm?: string;
  danger?: boolean;
  /** Submits at once, so that the first thing to read is the next step. */
  isAutomatic?: boolean;
  /** Returns the next step, or nothing to close the dialog. After an error, the form keeps its input. */
  submit?: (values: Values) => Promise<Step | undefined>;
  /** Points at the input that an error is about. */
  onError?: (error: unknown) => void;
}

const dialog = byId("question") as HTMLDialogElement;

// A result may contain a secret.
dialog.addEventListener("close", () => dialog.open || dialog.replaceChildren());

export function openDialog(step: Step, previous?: HTMLFormElement): void {
  const { title, content, confirm, danger, isAutomatic, submit } = step;
  const progress = make("output", { class: "small quiet" });
  const problem = make("p", { role: "alert", class: "needs-you" });
  const send = make("button", { class: danger ? "destroy" : "strong" }, isAutomatic ? t("Try again") : confirm);
  const form = make("form", {}, make("h2", { id: "question-title" }, title), content, progress, problem, actions(
    previous && button(t("Back"), () => show(previous)),
    button(submit ? t("Cancel") : t("Close"), () => dialog.close()),
    submit && (confirm || isAutomatic) && send));
  const initial = new Values(form);
  const isShown = () => form.isConnected && dialog.open;

  form.addEventListener("submit", async event => {
    event.preventDefault();
    if (!submit || send.disabled) return;
    send.disabled = true;
    problem.textContent = "";
    progress.textContent = t("Please wait…");
    let failure: unknown;
    try {
      const next = await submit(new Values(form, initial, event.submitter));
      // A preview that arrives late must not reopen the dialog, or replace another one. A result may be the only copy of a token.
      if (next?.submit && isShown()) openDialog(next, isAutomatic || next.isAutomatic ? undefined : form);
      else if (next && !next.submit) showResult(next, isShown());
      else if (isShown()) dialog.close();
    } catch (error) {
      problem.append(make("span", {}, withAdvice(messageOf(error))));
      if (!isShown() && !isAutomatic) say(messageOf(error));
      failure = error;
    } finally {
      progress.textContent = "";
      send.disabled = false;
      if (isShown()) send.focus();
    }
    if (!failure || !isShown()) return;
    problem.scrollIntoView({ block: "nearest" });
    step.onError?.(failure);
  });

  show(form);
  if (isAutomatic) form.requestSubmit();
}

/** A result waits for a dialog that was opened in the meantime. */
function showResult(result: Step, isAwaited: boolean): void {
  if (isAwaited || !dialog.open) openDialog(result);
  else dialog.addEventListener("close", () => showResult(result, false), { once: true });
}

function show(form: HTMLFormElement): void {
  dialog.replaceChildren(form);
  if (!dialog.open) dialog.showModal();
  form.querySelector<HTMLElement>("input, select, textarea, button")?.focus({ preventScroll: true });
  dialog.scrollTo(0, 0);
}
