import type { LiveServerStatus } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { field } from "../ui/fields.js";
import { ask } from "../ui/task.js";

export const editLocation = ({ id: name, title, country }: LiveServerStatus) => ask({
  route: "PATCH /servers/{name}",
  scope: "operate",
  title: t("Edit {name}", { name }),
  isEditor: true,
  content: [
    field(t("Title"), "title",
      { value: title ?? "", hint: t("Users see it in their apps. Servers with the same title and country form one location.") }),
    field(t("Country"), "country",
      { value: country ?? "", hint: t("Two letters, such as DE, or a flag. Leave it empty to use the server's own setting.") }),
  ],
  confirm: t("Save"),
  request: values => ({ name, ...values.onlyEdited({ title: values.text("title"), country: values.text("country") }) }),
});
