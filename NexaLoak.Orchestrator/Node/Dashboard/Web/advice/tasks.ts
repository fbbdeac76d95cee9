// The dialogs that only advice opens.
import { call } from "../api/client.js";
import type { Webhook } from "../api/schema.js";
import { type Common, explaining } from "../servers/actions.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import { field, secretField, textArea } from "../ui/fields.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { button, facts, paragraph, remarks } from "../ui/widgets.js";

const titled = (title: string) => ({ title, confirm: t("Apply"), request: () => ({}) });

export const startVpn = (task: Common) => ask({
  ...task,
  route: "POST /servers/{name}/service/start",
  preview: explaining(t("The server returns to DNS once it is healthy.")),
});

export const confirmServers = (title: string) => ask({
  ...titled(title),
  route: "POST /server-confirmations",
  scope: "admin",
  preview: ({ confirmed }) => ({ content: facts([[t("Servers"), confirmed.join(", ")]]) }),
});

export const decideOnCloudServer = (decision: "keep" | "forget", title: string, server: string) => ask({
  ...titled(title),
  route: `POST /cloud-servers/{server}/${decision}`,
  scope: "operate",
  request: () => ({ server }),
  preview: explaining(decision === "keep"
    ? t("The fleet will not delete it, and the provider keeps billing it.")
    : t("The fleet stops trying to delete it. Delete it at the provider first.")),
});

export const allowDeletions = (title: string) => ask({
  ...titled(title),
  route: "POST /clouds/allow-deletions",
  scope: "operate",
  danger: true,
  preview: explaining(t("The fleet may again delete cloud servers that it does not use.")),
});

export const deleteCloudServer = (title: string, server: string) => ask({
  ...titled(title),
  route: "DELETE /cloud-servers/{server}",
  scope: "operate",
  danger: true,
  request: () => ({ server }),
  preview: explaining(t("The server is deleted at its provider.")),
});

export const adoptRecords = (title: string) => ask({
  ...titled(title),
  route: "POST /dns/unmanaged-records/adopt",
  scope: "admin",
  preview: ({ records }) => ({
    content: [
      paragraph(t("The fleet will manage these records, and delete one if its server fails.")),
      facts(records.map(({ name, address }) => [name, address])),
    ],
  }),
});

export const disableMesh = (title: string) => ask({
  ...titled(title),
  route: "POST /mesh/disable",
  scope: "operate",
  danger: true,
  preview: explaining(t("Connections through the mesh are interrupted.")),
});

export const enableMesh = (title: string) => ask({
  ...titled(title),
  route: "POST /mesh/enable",
  scope: "operate",
  preview: explaining(t("The servers connect to each other with new keys.")),
});

export const deletePeer = (title: string, name: string) => ask({
  ...titled(title),
  route: "DELETE /mesh/external-peers/{name}",
  scope: "operate",
  danger: true,
  request: () => ({ name }),
  preview: explaining(t("Everything that depends on it stops working.")),
});

export const setEtherGuardConfig = (title: string) => ask({
  ...titled(title),
  route: "PUT /mesh/etherguard-config",
  scope: "admin",
  content: textArea("EtherGuard", "content", ""),
  isEditor: true,
  request: values => ({ content: values.text("content") }),
  preview: explaining(t("The stored value is replaced on all servers.")),
});

export const deleteCountry = (title: string, country: string) => ask({
  ...titled(title),
  route: "DELETE /countries/{country}",
  scope: "operate",
  danger: true,
  request: () => ({ country }),
  preview: explaining(t("Links with this country's name stop working.")),
});

export const deleteSecret = (title: string, name: string) => ask({
  ...titled(title),
  route: "DELETE /secrets/{name}",
  scope: "admin",
  danger: true,
  request: () => ({ name }),
  preview: explaining(t("Everything that depends on it stops working.")),
});

export const pinEngine = (title: string, name: string) => ask({
  ...titled(title),
  route: "PUT /vpn/engine",
  scope: "operate",
  request: (_, previewed) => ({ name, ...forceFor(previewed?.impact) }),
  preview: ({ impact }) => impactPreview(impact),
});

export const importKey = (title: string) => ask({
  ...titled(title),
  route: "PUT /vpn/key",
  scope: "admin",
  content: secretField(t("REALITY key"), "key", { isStored: false }),
  request: (values, previewed) => ({ privateKey: values.text("key"), ...forceFor(previewed?.impact) }),
  preview: ({ impact, warning }) => impactPreview(impact, remarks([warning])),
});

/** Asks for the value unless the advice has it. */
export const setSecret = (title: string, name: string, value?: string) => ask({
  ...titled(title),
  route: "PUT /secrets/{name}",
  scope: "admin",
  content: !value && textArea(name, "value", ""),
  isEditor: !value,
  request: values => ({ name, value: value ?? values.text("value") }),
  preview: value ? undefined : explaining(t("The stored value is replaced on all servers.")),
  done: ({ warning }) => warning ? { title: t("Saved."), content: remarks([warning], "handled") } : t("Saved."),
});

const editWebhook = (title: string, { name, url, usagePercents, daysLeft, events }: Webhook) => ask({
  ...titled(title),
  route: "PUT /webhooks/{name}",
  scope: "admin",
  content: [field("URL", "url", { value: url, required: true }), secretField("X-Webhook-Secret", "secret", { isStored: false })],
  request: values => ({ name, url: values.text("url"), secret: values.text("secret"), usagePercents, daysLeft, events }),
  preview: explaining(t("The stored value is replaced on all servers.")),
});

export async function showWebhooks(title: string): Promise<void> {
  const { items } = await call("GET /webhooks", {});
  const describe = (webhook: Webhook) =>
    [remarks([webhook.url, webhook.error]), button(t("Replace…"), () => editWebhook(webhook.name, webhook))];
  openDialog({ title, content: facts(items.map(webhook => [webhook.name, describe(webhook)])) });
}
