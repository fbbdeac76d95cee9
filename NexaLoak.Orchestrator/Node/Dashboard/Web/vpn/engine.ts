import { load } from "../api/resources.js";
import type { Engine } from "../api/schema.js";
import { linkTo } from "../servers/state.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { dropdown, field, pair } from "../ui/fields.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { button, card, facts, hint, isolated, loaded, paragraph, remarks } from "../ui/widgets.js";
import { started } from "./config.js";

const keyAdvice = t("Replace the key after a server was compromised. Every REALITY link changes.");

export const engineCard = (): Child => [
  card("engine", t("Engine"), button(t("Install a version…"), install), loaded(load("GET /vpn/engine", {}), versions)),
  card("reality-key", t("REALITY key"), button(t("Replace…"), rotateKey, { class: "danger" }),
    hint(keyAdvice)),
];

const versions = ({ name, installations, failure, missing }: Engine): Child => [
  name ? paragraph(isolated(name)) : hint(t("Each server uses the engine that is installed on it.")),
  facts(installations.map(({ server, name }) => [linkTo(server), isolated(name)])),
  remarks([failure, ...missing.map(({ server, error }) => `${server}: ${error}`)], "needs-you"),
];

export const install = () => ask({
  route: "POST /vpn/engine/release",
  scope: "admin",
  title: t("Install an engine version"),
  content: pair(
    dropdown(t("Engine"), "engine", { xray: "Xray", v2ray: "V2Ray" }),
    field(t("Version"), "version", { value: "latest", required: true })),
  confirm: t("Roll out"),
  request: (values, previewed) =>
    ({ engine: values.text("engine") as "xray" | "v2ray", version: values.text("version"), ...forceFor(previewed?.impact) }),
  preview: ({ impact, requested }) => impactPreview(impact, facts([[t("Version"), requested]])),
  done: () => started({ changed: true }),
});

export const rotateKey = () => ask({
  route: "POST /vpn/key/rotate",
  scope: "admin",
  title: t("Replace the REALITY key?"),
  confirm: t("Replace"),
  request: (_, previewed) => forceFor(previewed?.impact),
  preview: ({ impact }) => impactPreview(impact, paragraph(keyAdvice)),
  done: started,
});
