import { ApiError, call, type RequestOf, type ResponseOf, type Route } from "../api/client.js";
import { refresh } from "../api/resources.js";
import type { Operations } from "../api/schema.js";
import { may, type Scope } from "../api/session.js";
import { askForToken } from "../shell/login.js";
import { t } from "../texts/translate.js";
import { openDialog, type Step } from "./dialog.js";
import { type Child, make, redraw } from "./dom.js";
import type { Values } from "./fields.js";
import { hideNotification, say } from "./notification.js";

/** What to show before a change is confirmed. Its missing parts are the task's. */
export type Preview = Partial<Pick<Step, "title" | "confirm" | "danger">> & { content: Child };

/** A change to the fleet: a form, the server's preview, a confirmation and the result. Only the call itself is required. */
export interface Task<R extends Route> {
  route: R;
  scope: Operations[R]["scope"] & Scope;
  title: string;
  /** Explanations and fields. */
  content?: Child;
  /** Undefined if the content has the buttons that submit. */
  confirm: string | undefined;
  danger?: boolean;
  /** The form edits stored settings, so saving it unchanged sends nothing. */
  isEditor?: boolean;
  /** The confirmed request also gets the preview's response. */
  request: (values: Values, previewed?: ResponseOf<R>) => RequestOf<R>;
  upload?: (values: Values) => Blob;
  /** Describes a dry run's response, or returns nothing if there is nothing to confirm. */
  preview?: (response: ResponseOf<R>, values: Values) => Preview | undefined | Promise<Preview>;
  /** The form's button applies the change, unless the preview finds something to confirm. */
  previewsOnlyRisks?: boolean;
  /** Throws if what the dialog was opened for has changed. */
  verify?: () => Promise<void>;
  /** Returns a notification, or a result to keep on the screen. */
  done?: (response: ResponseOf<R>, values: Values) => string | Step | Promise<string | Step>;
  onError?: Step["onError"];
}

/** Opens the dialog of a task, or asks for a login that may perform it. */
export function ask<R extends Route>(task: Task<R>): void {
  if (mayStart(task.scope)) openDialog(firstStep(task));
}

/** Opens the dialog of a task about users, whose form depends on what the server has now. */
export function askAfter<R extends Route>(title: string, prepare: () => Promise<Omit<Task<R>, "title">>): void {
  if (mayStart("users")) openDialog({ title, isAutomatic: true, submit: async () => firstStep({ ...await prepare(), title }) });
}

function mayStart(scope: Scope): boolean {
  // A notification would seem to be this dialog's result.
  if (may(scope)) hideNotification();
  else askForToken(t("This action needs a login with the scope {scope}.", { scope }));
  return may(scope);
}

function firstStep<R extends Route>(task: Task<R>): Step {
  const { title, content, confirm, danger, preview, onError } = task;

  // All attempts share the key, so a retry after a lost response changes nothing twice.
  const key = crypto.getRandomValues(new Uint32Array(4)).join("-");
  let mayBeApplied = false;

  function explainRetry(error: unknown): never {
    // The change may have been applied, or have failed because the page is out of date.
    void refresh();
    if (!(error instanceof ApiError) || (error.status > 0 && error.status < 500)) throw error;
    mayBeApplied = true;
    throw new Error(`${error.message}\n${t("If you confirm again in this dialog, the change is applied only once.")}`, { cause: error });
  }

  async function apply(values: Values, previewed?: ResponseOf<R>): Promise<Step | undefined> {
    const request = task.request(values, previewed);
    if (!mayBeApplied) await task.verify?.();
    const response = await call(task.route, request, { key, upload: task.upload?.(values) }).catch(explainRetry);
    const result = await task.done?.(response, values) ?? t("Saved.");
    // Drawing first drops the resources of a page that the change has removed.
    redraw();
    queueMicrotask(refresh);
    if (typeof result !== "string") return result;
    say(result);
    return undefined;
  }

  async function check(values: Values): Promise<Step | undefined> {
    const previewed = await call(task.route, task.request(values), { dryRun: true, upload: task.upload?.(values) });
    const shown = await preview?.(previewed, values);
    const submit = () => apply(values, previewed);
    return shown ? { title, confirm, danger, ...shown, submit } : submit();
  }

  async function start(values: Values): Promise<Step | undefined> {
    if (!task.isEditor || values.hasEdits() || mayBeApplied) return await (preview ? check(values) : apply(values));
    say(t("Nothing was changed."));
    return undefined;
  }

  if (!preview || task.previewsOnlyRisks) return { title, content, confirm, danger, submit: start, onError };
  const fields = make("div", { class: "fields" }, content);
  return { title, content: fields, confirm: t("Preview"), isAutomatic: !fields.querySelector("[name]"), submit: start, onError };
}
