import type { ImportedUser, ImportedValues, UserImport } from "../api/schema.js";
import { english } from "../texts/messages.js";
import { isolate, t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, dropdown, field } from "../ui/fields.js";
import { bytes, number } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { details, facts, hint, isolated, note, paragraph, remarks, rows, save } from "../ui/widgets.js";
import { devicesText, limitsText, scheduleText } from "./describe.js";

const maxListed = 200;
const results: Record<ImportedUser["result"], string> = {
  added: t("Added"),
  updated: t("Updated"),
  unchanged: t("Unchanged"),
  removed: t("Removed"),
  skipped: t("Skipped"),
};

export const importUsers = () => ask({
  route: "POST /user-imports",
  scope: "users",
  title: t("Import users"),
  content: [
    field(t("File"), "file", {
      type: "file",
      required: true,
      hint: t("A database, backup or export of 3x-ui, Marzban, PasarGuard or Remnawave, or a CSV table"),
    }),
    field(t("Its -wal file, if there is one"), "wal", { type: "file", hint: t("It holds the database's latest changes") }),
    dropdown(t("Users from an earlier import"), "mode", {
      keep: t("Leave them as they are"),
      update: t("Update them, but keep changes made here"),
      overwrite: t("Overwrite them"),
    }),
    checkbox(t("If a name is taken, import the user as NAME~2"), "rename"),
  ],
  confirm: t("Import"),
  request: values => ({
    update: values.text("mode") === "update",
    overwrite: values.text("mode") === "overwrite",
    rename: values.isChecked("rename"),
    walBytes: values.file("wal").size || undefined,
  }),
  upload: values => new Blob([values.file("wal"), values.file("file")]),
  preview: result => ({ content: [hint(t("Nothing has been changed yet.")), report(result)] }),
  done: result => ({ title: t("The import has finished"), content: report(result) }),
});

function report({ users, total, imported, updated, skipped, complete, warnings }: UserImport): Child {
  const remarkable = users.filter(user => user.result === "skipped" || user.lost.length + user.notes.length > 0);
  const read = users.flatMap(({ name, read }) => read ? [[[isolated(name), note(rowText(read))]] as const] : []);
  return [
    facts([
      [t("In the file"), number(total)],
      [results.added, number(imported)],
      [results.updated, number(updated)],
      [results.skipped, number(skipped.length)],
    ]),
    !complete && paragraph(t("Some users or settings cannot be imported."), "needs-you"),
    remarks(warnings, "handled"),
    read.length > 0 && [
      make("h3", {}, t("Read from the table")),
      make("div", { class: "listing", tabindex: 0 }, rows(read.slice(0, maxListed))),
      read.length > maxListed && hint(t("and {count} more", { count: read.length - maxListed })),
    ],
    remarkable.length > 0 && details(t("Details"),
      rows(remarkable.slice(0, maxListed).map(user =>
        [[isolated(user.name), ` · ${results[user.result]}`, [...user.lost, ...user.notes].map(text => note(english(text)))]])),
      remarkable.length > maxListed && hint(t("and {count} more", { count: remarkable.length - maxListed }))),
  ];
}

const rowText = (row: ImportedValues) => [
  !row.enabled && t("disabled"),
  row.plan && isolate(row.plan),
  limitsText(row),
  row.extraBytes > 0 && `${t("Extra data")}: ${bytes(row.extraBytes)}`,
  row.usedBytes > 0 && t("Used: {usage}", { usage: bytes(row.usedBytes) }),
  scheduleText(row),
  row.maxDevices && devicesText(row.maxDevices),
  row.groups.join(", "),
  row.note && isolate(row.note),
].filter(Boolean).join(" · ");

export const exportUsers = () => ask({
  route: "GET /user-exports/csv",
  scope: "users",
  title: t("Export users"),
  content: paragraph(t("The table opens in a spreadsheet, and has all users.")),
  confirm: t("Download"),
  request: () => ({}),
  done: file => {
    save(file);
    return t("Downloaded.");
  },
});
