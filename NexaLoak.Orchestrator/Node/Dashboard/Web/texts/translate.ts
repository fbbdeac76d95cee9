import { advice } from "./advice.js";
import { common } from "./common.js";
import { overview } from "./overview.js";
import { servers } from "./servers.js";
import { settings } from "./settings.js";
import { users } from "./users.js";
import { vpn } from "./vpn.js";

/** Each English text with its translations. `{name}` is an argument, and `{count:# day|# days}` has the language's plural forms. */
export type Catalog = Record<string, [russian: string, persian: string, chinese: string]>;
export const catalog = { ...common, ...overview, ...users, ...servers, ...vpn, ...settings, ...advice };

export const languages = { en: "English", ru: "Русский", fa: "فارسی", zh: "中文" };
const columns: Record<string, number> = { ru: 0, fa: 1, zh: 2 };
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

type Key = keyof typeof catalog;

/** The text in the reader's language. One that is not in the catalog, or lacks an argument, does not compile. It may end in an ellipsis. */
export function t<Text extends Key | `${Key}…`>(text: Text, ...args: Arguments<Text>): string {
  const values: Record<string, string | number> = args[0] ?? {};
  const key = text.replace(/…$/, "") as Key;
  const template = (catalog[key][columns[language] ?? -1] ?? key) + text.slice(key.length);
  return template.replace(/\{(\w+)(?::([^}]+))?\}/g, (_, name: string, forms?: string) => {
    const value = values[name] ?? "";
    if (typeof value === "string") return isolate(value);
    const form = forms?.split("|").at(pluralColumns[plurals.select(value)] ?? -1) ?? "#";
    return form.replace("#", numbers.format(value));
  });
}
