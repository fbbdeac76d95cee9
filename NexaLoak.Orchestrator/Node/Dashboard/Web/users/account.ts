import { load } from "../api/resources.js";
import type { User, UserUsage } from "../api/schema.js";
import { trafficByServer } from "../servers/month.js";
import { translated } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { ago, bytes, utcTime } from "../ui/format.js";
import { withIcon } from "../ui/icons.js";
import {
  actions, bar, card, cell, code, columns, facts, isolated, loaded, note, pageHeader, paragraph, table,
} from "../ui/widgets.js";
import { accountActions, balanceActions } from "./actions.js";
import { balanceFacts } from "./balance.js";
import { stateBadge } from "./describe.js";
import { devicesCard } from "./devices.js";
import { linksCard } from "./links.js";
import { purchasesCard } from "./purchases.js";

/** One user's page. */
export function accountPage(name: string): Child {
  const account = load("GET /users/{name}", { name });
  const usage = load("GET /users/{name}/usage", { name });
  return [
    pageHeader([isolated(account.value?.name ?? name), account.value && stateBadge(account.value)]),
    loaded(account, user => [
      columns([
        card("balance", t("Balance"), null, balanceFacts(user), actions(balanceActions(user))),
        card("diagnosis", t("Can this user connect?"), null, answer(user), activity(user)),
        user.maxDevices !== null && devicesCard(user),
        linksCard(user),
      ], [
        purchasesCard(user),
        card("account", t("Account"), null, accountFacts(user), actions(accountActions(user))),
        card("used-servers", t("Servers used"), null, loaded(usage, ({ byServer }) => trafficByServer(byServer))),
        card("usage", t("Usage by day"), null, loaded(usage, dailyUsage)),
      ]),
    ]),
  ];
}

const answer = ({ connectionProblems }: User): Child => connectionProblems?.length
  ? connectionProblems.map(problem => withIcon("warning", "handled", translated(problem)))
  : withIcon("check", "well", t("Yes. The fleet finds no problem."));

const activity = (user: User) => facts([
  [t("Last seen"), [ago(user.lastSeenAt), user.lastSeenAt && note(utcTime(user.lastSeenAt))]],
  [t("Subscription updated"), [ago(user.lastFetchAt), user.lastFetchApp && note(isolated(user.lastFetchApp))]],
  [t("Connected devices"), user.maxDevices ? [
    t("{used} of {limit}", { used: user.connectedDevices ?? 0, limit: user.maxDevices }),
    user.refusedDevices > 0 && note(t("{count} more refused", { count: user.refusedDevices })),
  ] : null],
]);

const accountFacts = (user: User) => facts([
  [t("Groups"), user.groups.join(", ")],
  [t("Note"), user.note && isolated(user.note)],
  [t("Added"), utcTime(user.createdAt)],
  ["UUID", user.uuid && code(user.uuid)],
]);

function dailyUsage({ days, totalBytes }: UserUsage): Child {
  const highest = Math.max(...days.map(day => day.bytes));
  const shown = days.slice(days.findIndex(day => day.bytes)).reverse();
  return [
    paragraph(t("{size} in the last {count:# day|# days}", { size: bytes(totalBytes), count: days.length }), "quiet"),
    totalBytes > 0 && table("days small", [[t("Day (UTC)")], [t("Traffic"), "number"]], shown.map(day => make("tr", {},
      cell(isolated(day.date)), cell(make("span", { class: "with-icon" }, bar(day.bytes / highest), make("span", {}, bytes(day.bytes))))))),
  ];
}
