import { call, messageOf } from "../api/client.js";
import { load } from "../api/resources.js";
import type { BackupSchedule } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { checkbox, field, numberField, pair } from "../ui/fields.js";
import { say } from "../ui/notification.js";
import { ask } from "../ui/task.js";
import { actions, button, card, facts, hint, loaded, paragraph, save } from "../ui/widgets.js";

export function backupsCard(): HTMLElement {
  const schedule = load("GET /backup/schedule", {});
  return card("backups", t("Backups"), null, schedule.isMissing
    ? [hint(t("A backup and its key rebuild a fleet that has lost all its servers.")), actions(button(t("Turn on…"), createBackupKey))]
    : loaded(schedule, summary));
}

const summary = (schedule: BackupSchedule): Child => [
  facts([
    [t("Hours between backups"), schedule.everyHours],
    [t("Backups to keep"), schedule.keep],
    [t("Uploaded to"), schedule.uploadHost ?? t("none")],
    [t("Telegram chat"), schedule.telegramChat ?? t("none")],
  ]),
  actions(button(t("Download a backup…"), downloadBackup), button(t("Change the schedule…"), () => editSchedule(schedule))),
];

export const createBackupKey = () => ask({
  route: "POST /backup/key",
  scope: "admin",
  title: t("Turn on backups"),
  content: [
    paragraph(t("Backups are encrypted with a new key, which you get only once. Without it, no backup can be restored.")),
    paragraph(t("The key and a backup reveal all of the fleet's secrets."), "needs-you"),
  ],
  confirm: t("Create the key"),
  request: () => ({}),
  done: ({ key }) => {
    // Closing the dialog must not lose the only copy.
    const file = new File([key ?? ""], "backup.key");
    save(file);
    return {
      title: t("Keep the backup key in a safe place"),
      content: [
        paragraph(t("Check that backup.key is in your downloads. You cannot get it again after closing this dialog.")),
        actions(button(t("Download the key"), () => save(file))),
      ],
    };
  },
});

// The revision is read first, so the file has at least its changes.
export const downloadBackup = () => call("GET /backup/copy", {}).then(({ revision }) => download(revision), report);

const report = (error: unknown) => say(messageOf(error));

const download = (revision: number) => ask({
  route: "GET /backup",
  scope: "admin",
  title: t("Download a backup"),
  content: paragraph(t("It is encrypted. To restore it, you need the backup key or the recovery file.")),
  confirm: t("Download"),
  request: () => ({}),
  done: file => {
    save(file);
    call("PUT /backup/copy", { revision }).catch(report);
    return t("Downloaded.");
  },
});

const editSchedule = ({ everyHours, keep, uploadHost, telegramChat }: BackupSchedule) => ask({
  route: "PATCH /backup/schedule",
  scope: "admin",
  title: t("Backups"),
  content: [
    pair(
      numberField(t("Hours between backups"), "everyHours", { value: everyHours, required: true }),
      numberField(t("Backups to keep"), "keep", { value: keep, required: true })),
    field(t("Upload URL"), "upload", {
      placeholder: uploadHost ? t("Unchanged") : "https://USER:PASSWORD@dav.example.org/backups/",
      hint: t("It may contain a password, so it is never shown. A new URL is tested first"),
    }),
    uploadHost && checkbox(t("Stop uploading to {host}", { host: uploadHost }), "stop"),
    field(t("Telegram chat"), "telegramChat", {
      value: telegramChat ?? "",
      placeholder: "123456789",
      hint: t("The bot of the alerts sends the backups to this account or group"),
    }),
  ],
  confirm: t("Save"),
  isEditor: true,
  request: values => ({
    ...values.onlyEdited({
      everyHours: values.integer("everyHours"),
      keep: values.integer("keep"),
      telegramChat: values.optional("telegramChat") ?? null,
    }),
    upload: values.optional("upload") ?? (values.isChecked("stop") ? null : undefined),
  }),
});
