import type { advice } from "./advice.js";
import type { common } from "./common.js";
import type { overview } from "./overview.js";
import type { servers } from "./servers.js";
import type { settings } from "./settings.js";
import type { users } from "./users.js";
import type { vpn } from "./vpn.js";

/** Each English text with its translations. `{name}` is an argument, and `{count:# day|# days}` has the language's plural forms. */
export type Catalog = Record<string, [russian: string, persian: string, chinese: string]>;
type Key = keyof (typeof common & typeof overview & typeof users & typeof servers & typeof vpn & typeof settings & typeof advice);

export const languages = { en: "English", ru: "Русский", fa: "فارسی", zh: "中文" };
const storageKey = "nexaloak-language";

export const language = [localStorage.getItem(storageKey), ...navigator.languages.map(tag => tag.slice(0, 2))]
  .find(code => code !== null && Object.hasOwn(languages, code)) ?? "en";
export const direction = language === "fa" ? "rtl" : "ltr";

/** Persian gets Latin digits, like the names, addresses and versions beside them. */
export const locale = `${language === "en" ? "en-GB" : language}-u-nu-latn`;

export function chooseLanguage(code: string): void {
  localStorage.setItem(storageKey, code);
  location.reload();
}

/** Keeps a text's writing direction apart from that of the sentence around it. */
export const isolate = (text: string) => direction === "rtl" || /[\u0590-\u08ff\u202a-\u202e]/.test(text) ? `\u2068${text}\u2069` : text;

type NameOf<Placeholder> = Placeholder extends `${infer Name}:${string}` ? Name : Placeholder;
type Names<Text> = Text extends `${string}{${infer Placeholder}}${infer Rest}` ? NameOf<Placeholder> | Names<Rest> : never;
type Arguments<Text> = [Names<Text>] extends [never] ? [] : [Record<Names<Text> & string, string | number>];

const numbers = new Intl.NumberFormat(locale);
const plurals = new Intl.PluralRules(locale);
const pluralColumns: Record<string, number> = { one: 0, few: 1 };

/** Loads the reader's language from a folder. The page is still usable in English if that fails. */
export async function loadTranslations(folder: "texts" | "messages"): Promise<Record<string, string>> {
  if (language === "en") return {};
  const response = await fetch(`dashboard/${folder}/${language}.json`).catch(() => undefined);
  return response?.ok ? await response.json() as Record<string, string> : {};
}

// The build divides the catalogs by language.
const translations = await loadTranslations("texts");

/** The text in the reader's language. One that is not in the catalog, or lacks an argument, does not compile. It may end in an ellipsis. */
export function t<Text extends Key | `${Key}…`>(text: Text, ...args: Arguments<Text>): string {
  const values: Record<string, string | number> = args[0] ?? {};
  const key = text.replace(/…$/, "");
  const template = (translations[key] ?? key) + text.slice(key.length);
  return template.replace(/\{(\w+)(?::([^}]+))?\}/g, (_, name: string, forms?: string) => {
    const value = values[name] ?? "";
    if (typeof value === "string") return isolate(value);
    const form = forms?.split("|").at(pluralColumns[plurals.select(value)] ?? -1) ?? "#";
    return form.replace("#", numbers.format(value));
  });
}
