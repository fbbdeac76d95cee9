import { load } from "../api/resources.js";
import type { Message, User, UserDevice, UserDevices } from "../api/schema.js";
import { translated, withAdvice } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { ago } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { button, card, facts, hint, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";

/** The devices that hold the user's slots, and where the limit cannot hold. */
export const devicesCard = ({ name }: User) => card("devices", t("Devices"), null,
  loaded(load("GET /users/{name}/devices", { name }), list => deviceList(name, list)));

const deviceList = (name: string, { countsHardwareIds, devices, lastRefusedAt, warnings }: UserDevices): Child => [
  countsHardwareIds
    ? rows(devices.map(device => deviceRow(name, device)), t("No app has sent a hardware ID."))
    : hint(t("Hardware IDs do not count for this user.")),
  lastRefusedAt && facts([[t("Further device refused"), ago(lastRefusedAt)]]),
  limitWarnings(warnings),
];

export const limitWarnings = (warnings: readonly Message[] | null): Child =>
  warnings?.map(warning => paragraph(withAdvice(translated(warning)), "handled"));

const titleOf = (device: UserDevice) => device.model ?? device.id;

const deviceRow = (name: string, device: UserDevice): [Child, Child] => [
  [
    isolated(titleOf(device)),
    note(device.app && [isolated(device.app), " · "], ago(device.lastFetchAt), !device.admitted && [" · ", t("over the limit")]),
  ],
  button(t("Remove…"), () => remove(name, device), { "aria-label": `${t("Remove…")} ${titleOf(device)}` }),
];

const remove = (name: string, device: UserDevice) => ask({
  route: "DELETE /users/{name}/devices/{id}",
  scope: "users",
  title: t("{action}: {name}", { action: t("Remove"), name: titleOf(device) }),
  content: paragraph(t("The next device that updates the subscription takes the slot. To lock this one out, replace the links.")),
  confirm: t("Remove"),
  request: () => ({ name, id: device.id }),
});
