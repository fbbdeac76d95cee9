import { t } from "../texts/translate.js";
import { dropdown, field, numberField } from "../ui/fields.js";
import { forceFor } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { details, hint } from "../ui/widgets.js";
import { previewTemplate, started } from "./config.js";

export const addPath = () => ask({
  route: "POST /vpn/paths",
  scope: "admin",
  title: t("Add a path"),
  content: [
    hint(t("Apps use it when the other paths fail. Existing links keep working.")),
    field("SNI", "serverName", { placeholder: "www.example.org", hint: t("A name that your users' network allows") }),
    dropdown(t("TLS fingerprint"), "fingerprint", { "": t("Unchanged"), firefox: "Firefox", safari: "Safari", edge: "Edge", ios: "iOS" }),
    details(t("More options"),
      field(t("Fragmentation (bytes, milliseconds)"), "fragment", { placeholder: "100-200,10-20" }),
      field(t("Address of a proxy or CDN"), "address"),
      numberField(t("Port"), "port"),
      field(t("Inbound"), "inbound")),
  ],
  confirm: t("Roll out"),
  request: values => ({
    serverName: values.optional("serverName"),
    fingerprint: values.optional("fingerprint"),
    fragment: values.optional("fragment"),
    address: values.optional("address"),
    port: values.integer("port"),
    inbound: values.optional("inbound"),
  }),
  preview: update => previewTemplate(update),
  done: started,
});

export const addReserves = () => ask({
  route: "POST /vpn/reserves",
  scope: "admin",
  title: t("Add reserves"),
  content: numberField(t("Port"), "port", { placeholder: "2087", hint: t("Open it for TCP and UDP at the hosting company") }),
  confirm: t("Roll out"),
  request: values => ({ port: values.integer("port") }),
  preview: update => previewTemplate(update),
  done: started,
});

export const removePath = (id: string, description: string) => ask({
  route: "POST /vpn/paths/remove",
  scope: "admin",
  title: t("Remove a path"),
  confirm: t("Roll out"),
  request: (_, previewed) => ({ id, ...forceFor(previewed?.impact) }),
  preview: update => previewTemplate(update, [description]),
  done: started,
});
