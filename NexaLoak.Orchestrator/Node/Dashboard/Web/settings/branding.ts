import { load } from "../api/resources.js";
import type { Branding } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { field } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { button, card, facts, isolated, loaded } from "../ui/widgets.js";

export function brandingCard(): HTMLElement {
  const branding = load("GET /branding", {});
  const { value } = branding;
  return card("branding", t("What users see"), value && button(t("Edit…"), () => edit(value)), loaded(branding, ({ title, supportUrl }) =>
    facts([[t("Title"), isolated(title ?? t("none"))], [t("Support link"), isolated(supportUrl ?? t("none"))]])));
}

const edit = ({ title, supportUrl }: Branding) => ask({
  route: "PATCH /branding",
  scope: "operate",
  title: t("What users see"),
  content: [
    field(t("Title"), "title", { value: title }),
    field(t("Support link"), "supportUrl", { value: supportUrl, placeholder: "https://t.me/…" }),
  ],
  confirm: t("Save"),
  request: values => ({ title: values.optional("title") ?? null, supportUrl: values.optional("supportUrl") ?? null }),
});
