import { t } from "../texts/translate.js";
import { type Attributes, type Child, make } from "./dom.js";

/** What a form held when it was submitted. */
export class Values {
  private readonly data: FormData;

  constructor(form?: HTMLFormElement, private readonly initial?: Values, submitter?: HTMLElement | null) {
    this.data = new FormData(form, submitter);
  }

  isEdited(name: string): boolean {
    return this.text(name) !== (this.initial?.text(name) ?? "");
  }

  hasEdits(): boolean {
    return [...this.data.keys(), ...this.initial?.data.keys() ?? []].some(name => this.isEdited(name));
  }

  /** Leaves out the settings whose fields were not edited, so that a concurrent change to them survives. */
  onlyEdited<Settings extends object>(settings: Settings): Partial<Settings> {
    return Object.fromEntries(Object.entries(settings).filter(([name]) => this.isEdited(name))) as Partial<Settings>;
  }

  text(name: string): string {
    return this.untrimmed(name).trim();
  }

  untrimmed(name: string): string {
    const value = this.data.get(name);
    return typeof value === "string" ? value : "";
  }

  optional(name: string): string | undefined {
    return this.text(name) || undefined;
  }

  isChecked(name: string): boolean {
    return this.data.has(name);
  }

  list(name: string): string[] {
    return this.text(name).split(/[\s,،，]+/).filter(Boolean);
  }

  /** Accepts Persian, Arabic and full-width digits too. Undefined for an empty field. */
  integer(name: string): number | undefined {
    // The code points of Persian and Arabic digits end in their values.
    const digits = this.text(name).normalize("NFKC").replace(/[۰-۹٠-٩]/g, digit => String(digit.charCodeAt(0) % 16));
    if (!/^\d{0,15}$/.test(digits)) throw new Error(t("{text} is not a whole number, such as 3.", { text: this.text(name) }));
    return digits ? Number(digits) : undefined;
  }

  /** An empty file without a name if none was chosen. */
  file(name: string): File {
    const value = this.data.get(name);
    return value instanceof File ? value : new File([], "");
  }
}

export const plainText = { dir: "auto", autocomplete: "off", autocapitalize: "off", spellcheck: "false" };

const labeled = (label: string, control: Child, hint?: string) =>
  make("label", {}, make("span", {}, label), control, hint && make("small", {}, hint));

export const field = (label: string, name: string, { hint, ...attributes }: Attributes & { hint?: string } = {}) =>
  labeled(label, make("input", { name, ...plainText, ...attributes }), hint);

export const numberField = (label: string, name: string, attributes?: Attributes & { hint?: string }) =>
  field(label, name, { inputmode: "numeric", ...attributes });

/** A secret is only ever sent, so its field is never filled in. Left empty, it keeps a stored secret. */
export const secretField = (label: string, name: string, { isStored, hint }: { isStored: boolean; hint?: string }) => field(label, name,
  { type: "password", dir: "ltr", autocomplete: "new-password", required: !isStored, placeholder: isStored && t("Unchanged"), hint });

export const textArea = (label: string, name: string, text: string, placeholder?: string) =>
  labeled(label, make("textarea", { name, ...plainText, dir: "ltr", rows: 14, placeholder }, text));

export const checkbox = (label: string, name: string, attributes?: Attributes) =>
  make("label", { class: "check" }, make("input", { type: "checkbox", name, ...attributes }), make("span", {}, label));

export const radio = (label: Child, name: string, value: string, checked?: boolean) =>
  make("label", { class: "check" }, make("input", { type: "radio", name, value, checked }), make("span", {}, label));

/** A choice, followed by the fields that belong to its present value. */
export function withVariants(chooser: HTMLElement, first: string, fieldsFor: (value: string) => Child): Child {
  const fields = (value: string) => make("div", { class: "fields" }, fieldsFor(value));
  let shown = fields(first);
  chooser.oninput = ({ target }) => shown.replaceWith(shown = fields((target as HTMLInputElement | HTMLSelectElement).value));
  return [chooser, shown];
}

/** The options are labels by value. */
export const dropdown = (label: string, name: string, options: Record<string, string>, chosen?: string) =>
  labeled(label, make("select", { name },
    Object.entries(options).map(([value, text]) => make("option", { value, selected: value === chosen }, text))));

export const pair = (...fields: Child[]) => make("div", { class: "pair" }, fields);

/** Sets a field of the form in which the event occurred. */
export function fillIn(event: Event, name: string, value: string): void {
  const input = (event.target as Element).closest("form")?.elements.namedItem(name);
  if (input instanceof HTMLInputElement) input.value = value;
}

/** Buttons that fill in a field. The choices are labels by value. */
export const shortcuts = (name: string, choices: Record<string, string>, ...more: Child[]) => make("div", { class: "shortcuts" },
  Object.entries(choices).map(([value, text]) => make("button", { type: "button", onclick: event => fillIn(event, name, value) }, text)),
  more);
