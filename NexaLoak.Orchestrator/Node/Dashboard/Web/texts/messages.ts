import type { Message } from "../api/schema.js";
import { type Child, make } from "../ui/dom.js";
import { isolate, language, loadTranslations } from "./translate.js";

const templates = await loadTranslations("messages");

/** The translation of a code of the server, if there is one. */
export const templateOf = (code: string | null | undefined) => code ? templates[code] : undefined;

/** A message of the server in the reader's language. */
export function translated({ text, code, args, parts }: Message): string {
  if (parts) return parts.map(translated).join("");
  const argument = (_: string, name: string) => args?.[name] ? isolate(translated(args[name])) : "";
  return templateOf(code)?.replace(/\{(\w+)\}/g, argument) ?? (language === "en" ? text : isolate(text));
}

/** A text of the server, with controls for its advice. The page supplies the function, because the controls import every module. */
export let withAdvice = (text: string): Child => text;

export function showAdviceWith(render: typeof withAdvice): void {
  withAdvice = render;
}

/** Text that the server has only in English, such as a provider's error. */
export const english = (text: string | null) => make("bdi", { lang: "en" }, text && withAdvice(text));
