import { load } from "../api/resources.js";
import type { DevicePolicy } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { dropdown } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { button, card, hint, loaded, paragraph } from "../ui/widgets.js";

type Mode = DevicePolicy["hardwareIds"];

const modes: Record<Mode, string> = {
  off: t("Ignore hardware IDs"),
  count: t("Count them, and serve apps that send none"),
  require: t("Count them, and refuse apps that send none"),
};

export function devicePolicyCard(): HTMLElement {
  const policy = load("GET /device-policy", {});
  const { value } = policy;
  return card("hardware-ids", t("Hardware IDs"), value && button(t("Edit…"), () => edit(value)),
    loaded(policy, ({ hardwareIds }) => paragraph(modes[hardwareIds])));
}

const edit = ({ hardwareIds }: DevicePolicy) => ask({
  route: "PUT /device-policy",
  scope: "operate",
  title: t("Hardware IDs"),
  content: [
    dropdown(t("Hardware IDs"), "mode", modes, hardwareIds),
    hint(t("This affects only users with a device limit. A refused app loses its servers at its next update.")),
  ],
  confirm: t("Save"),
  isEditor: true,
  request: values => ({ hardwareIds: values.text("mode") as Mode }),
});
