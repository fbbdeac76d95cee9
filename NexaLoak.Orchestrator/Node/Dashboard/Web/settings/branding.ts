import { load } from "../api/resources.js";
import type { Branding } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { dropdown, field } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { button, card, facts, isolated, loaded } from "../ui/widgets.js";

export function brandingCard(): HTMLElement {
  const branding = load("GET /branding", {});
  const { value } = branding;
  return card("branding", t("What users see"), value && button(t("Edit…"), () => edit(value)),
    loaded(branding, ({ title, supportUrl, app }) => facts([
      [t("Title"), isolated(title ?? t("none"))],
      [t("Support link"), isolated(supportUrl ?? t("none"))],
      [t("Recommended app"), app ?? t("Default")],
    ])));
}

const edit = ({ title, supportUrl, app, availableApps }: Branding) => ask({
  route: "PATCH /branding",
  scope: "operate",
  title: t("What users see"),
  content: [
    field(t("Title"), "title", { value: title }),
    field(t("Support link"), "supportUrl", { value: supportUrl, placeholder: "https://t.me/…" }),
    dropdown(t("Recommended app"), "app", { "": t("Default"), ...Object.fromEntries(availableApps.map(name => [name, name])) }, app ?? ""),
  ],
  confirm: t("Save"),
  isEditor: true,
  request: values => values.onlyEdited({ title: values.text("title"), supportUrl: values.text("supportUrl"), app: values.text("app") }),
});
