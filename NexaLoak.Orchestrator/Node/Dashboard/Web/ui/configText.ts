import { t } from "../texts/translate.js";
import { textArea, type Values } from "./fields.js";
import { hint } from "./widgets.js";

/** The form of a config that contains secrets, so that the server never returns it. */
export const configText = (example: object) => ({
  content: [
    hint(t("The saved text contains secrets, so it is never shown. The new text replaces all of it.")),
    textArea(t("Config as JSON"), "content", "", JSON.stringify(example, null, 2)),
  ],
  isEditor: true,
  confirm: t("Save"),
  request: (values: Values) => ({ content: values.text("content") }),
});
