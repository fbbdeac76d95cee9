// The dialogs that only advice opens.
import { call } from "../api/client.js";
import type { Common } from "../servers/actions.js";
import { t } from "../texts/translate.js";
import { openDialog } from "../ui/dialog.js";
import { secretField, textArea } from "../ui/fields.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { ask } from "../ui/task.js";
import { facts, paragraph, remarks } from "../ui/widgets.js";

const titled = (title: string) => ({ title, confirm: t("Apply"), request: () => ({}) });

export const startVpn = (task: Common) => ask({
  ...task,
  route: "POST /servers/{name}/service/start",
  preview: () => ({ content: paragraph(t("The server returns to DNS once it is healthy.")) }),
});

export const confirmServers = (title: string) => ask({
  ...titled(title),
  route: "POST /server-confirmations",
  scope: "admin",
  preview: ({ confirmed }) => ({ content: facts([[t("Servers"), confirmed.join(", ")]]) }),
});

export const decideOnCloudServer = (decision: "keep" | "forget", title: string, server: string) =>
  ask({ ...titled(title), route: `POST /cloud-servers/{server}/${decision}`, scope: "operate", request: () => ({ server }) });

export const deleteCloudServer = (title: string, server: string) => ask({
  ...titled(title),
  route: "DELETE /cloud-servers/{server}",
  scope: "operate",
  danger: true,
  request: () => ({ server }),
  preview: () => ({ content: paragraph(t("The server is deleted at its provider.")) }),
});

export const adoptRecords = (title: string) => ask({ ...titled(title), route: "POST /dns/unmanaged-records/adopt", scope: "admin" });

export const disableMesh = (title: string) => ask({ ...titled(title), route: "POST /mesh/disable", scope: "operate", danger: true });

export const deleteCountry = (title: string, country: string) =>
  ask({ ...titled(title), route: "DELETE /countries/{country}", scope: "operate", danger: true, request: () => ({ country }) });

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
  done: ({ warning }) => warning ? { title: t("Saved."), content: remarks([warning], "handled") } : t("Saved."),
});

export async function showWebhooks(title: string): Promise<void> {
  const { items } = await call("GET /webhooks", {});
  openDialog({ title, content: facts(items.map(({ name, url, error }) => [name, remarks([url, error])])) });
}
