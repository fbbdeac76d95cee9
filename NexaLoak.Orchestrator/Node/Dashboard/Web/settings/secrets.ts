import { load } from "../api/resources.js";
import { t } from "../texts/translate.js";
import { secretField } from "../ui/fields.js";
import { utcDay } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { button, card, code, details, facts, hint, loaded, remarks } from "../ui/widgets.js";

export const secretsCard = () => card("secrets", t("Secrets"), button(t("Cloudflare token…"), setCloudflareToken),
  hint(t("Secrets can be replaced, but are never shown. A backup contains them, encrypted with the backup key.")),
  loaded(load("GET /secrets", {}), ({ items }) =>
    details(t("Details"), facts(items.map(({ name, updatedAt }) => [code(name), utcDay(updatedAt)])))));

export const setCloudflareToken = () => ask({
  route: "PUT /secrets/{name}",
  scope: "admin",
  title: t("Replace the Cloudflare token"),
  content: secretField(t("API token"), "value",
    { isStored: true, hint: t("It must be allowed to edit DNS in the zones of all your names") }),
  isEditor: true,
  confirm: t("Save"),
  request: values => ({ name: "cloudflare", value: values.text("value") }),
  done: ({ warning }) => warning ? { title: t("Saved."), content: remarks([warning], "handled") } : t("Saved."),
});
