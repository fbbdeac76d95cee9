import type { Fleet } from "../api/live.js";
import { t } from "../texts/translate.js";
import { make } from "../ui/dom.js";
import { dropdown, field } from "../ui/fields.js";
import { moment } from "../ui/format.js";
import { ask } from "../ui/task.js";
import { button, card, hint, note, rows } from "../ui/widgets.js";

const quoted = (text: string) => make("p", { dir: "auto" }, text);

export const announcementsCard = ({ announcements }: Fleet) => card("announcements", t("Announcements"), button(t("Announce…"), announce),
  rows(announcements.map(({ number, at, text }) => [
    [quoted(text), note(moment(at))],
    button(t("Withdraw…"), () => withdraw(number, text)),
  ]), t("There are no announcements.")));

export const announce = () => ask({
  route: "POST /announcements",
  scope: "operate",
  title: t("New announcement"),
  content: [
    field(t("Text that all users see in their apps"), "text", { required: true }),
    dropdown(t("Show it for"), "days", Object.fromEntries([1, 3, 7, 30].map(count => [count, t("{count:# day|# days}", { count })]))),
  ],
  confirm: t("Announce"),
  request: values => ({ text: values.text("text"), hours: 24 * Number(values.text("days")) }),
});

const withdraw = (number: number, text: string) => ask({
  route: "DELETE /announcements/{number}",
  scope: "operate",
  title: t("Withdraw this announcement?"),
  content: [quoted(text), hint(t("Apps drop it at their next update. Messages in chats stay."))],
  confirm: t("Withdraw"),
  danger: true,
  request: () => ({ number }),
});
