import type { Loaded } from "../api/resources.js";
import { english } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Attributes, type Child, make } from "./dom.js";
import type { Tone } from "./icons.js";
import { say } from "./notification.js";

export const isolated = (text: string) => make("bdi", {}, text);
export const code = (text: string) => make("code", { dir: "ltr" }, text);
export const note = (...text: Child[]) => make("span", { class: "note" }, text);
export const paragraph = (text: Child, tone?: Tone) => make("p", { class: tone }, text);
export const hint = (text: Child) => make("p", { class: "small quiet" }, text);
export const actions = (...buttons: Child[]) => make("div", { class: "actions" }, buttons);
export const details = (summary: string, ...content: Child[]) => make("details", {}, make("summary", {}, summary), content);

/** A paragraph for each text that the server has given. */
export const remarks = (texts: readonly (string | null | undefined)[] | null | undefined, tone?: Tone) =>
  texts?.map(text => text && paragraph(english(text), tone));

export const button = (text: Child, onclick: () => unknown, attributes?: Attributes) =>
  make("button", { type: "button", onclick, ...attributes }, text);

export const card = (id: string, title: string, buttons: Child, ...content: Child[]) =>
  make("section", { id, "aria-labelledby": `${id}-title` },
    make("header", {}, make("h2", { id: `${id}-title` }, title), actions(buttons)), content);

export const pageHeader = (title: Child, ...buttons: Child[]) =>
  make("header", { id: "page-header" }, make("h1", {}, title), actions(buttons));

export const columns = (wide: Child, narrow: Child) =>
  make("div", { id: "columns" }, make("div", { class: "column" }, wide), make("div", { class: "column" }, narrow));

/** A list whose items have a text and, optionally, buttons. */
export const rows = (items: readonly (readonly [text: Child, buttons?: Child])[], empty?: string) => items.length
  ? make("ul", { class: "rows" }, items.map(([text, buttons]) => make("li", {}, make("div", {}, text), actions(buttons))))
  : empty && hint(empty);

/** Names with their values. Those without a value are left out. */
export const facts = (pairs: readonly (readonly [Child, Child])[]) => make("dl", { class: "facts" },
  pairs.map(([name, value]) => value != null && value !== false && value !== "" && [make("dt", {}, name), make("dd", {}, value)]));

export const cell = (content: Child, kind?: string) => make("td", { class: kind }, content);

export const table = (kind: string, headings: readonly (readonly [Child, string?])[], body: Child) => make("table", { class: kind },
  make("thead", {}, make("tr", {}, headings.map(([name, kind]) => make("th", { scope: "col", class: kind }, name)))),
  make("tbody", {}, body));

export const bar = (share: number) =>
  make("svg", { class: share >= .9 ? "bar full" : "bar", "aria-hidden": "true" },
    make("rect", { width: "100%", height: "100%", rx: 2 }),
    make("rect", { width: `${Math.min(100, share * 100).toFixed(1)}%`, height: "100%", rx: 2 }));

/** Shows a resource once it has arrived, and why it could not be loaded or refreshed. */
export function loaded<Value>({ value: last, error, isMissing }: Loaded<Value>, view: (value: Value) => Child): Child {
  const value = isMissing ? undefined : last;
  const problem = error && (value ? `${t("This is out of date.")} ${error}` : error);
  const waiting = !error && make("p", { class: "small quiet", "aria-busy": "true" }, t("Loading…"));
  return [value ? view(value) : waiting, problem && make("p", { class: "small needs-you", role: "alert" }, problem)];
}

/** A text with a button that copies it. */
export function copyable(text: string, label = t("Copy")): HTMLElement {
  const copy = async ({ currentTarget }: Event) => {
    const shown = (currentTarget as Element).previousElementSibling;
    try {
      await navigator.clipboard.writeText(text);
      say(t("Copied."));
    } catch {
      if (shown) getSelection()?.selectAllChildren(shown);
      say(t("The browser denies access to the clipboard. Copy the selected text yourself."));
    }
  };
  return make("div", { class: "copyable" }, code(text), make("button", { type: "button", onclick: copy }, label));
}

/** Offers a file to the browser's downloads. */
export function save(file: File): void {
  const url = URL.createObjectURL(file);
  make("a", { href: url, download: file.name }).click();
  // The browser reads the file after this function has returned.
  setTimeout(() => URL.revokeObjectURL(url), 60000);
}
