import { call } from "../api/client.js";
import { load } from "../api/resources.js";
import type { AlertConfig, ChatAccount } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { configText } from "../ui/configText.js";
import { openDialog, type Step } from "../ui/dialog.js";
import { type Child, make } from "../ui/dom.js";
import { field, numberField, secretField } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { actions, button, card, facts, hint, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";
import { scopeFields, scopesOf, scopesText } from "./scopes.js";

const example = { webhooks: ["https://hooks.slack.com/services/…"], telegram: { token: "TOKEN", people: [{ id: 11111111, may: "read" }] } };

const channelList = ({ channels, dailySummary }: AlertConfig) =>
  facts([[t("Alerts go to"), channels.join(", ") || t("none")], [t("Daily summary"), dailySummary && isolated(`${dailySummary} UTC`)]]);

export const alertsCard = () => card("alerts", t("Alerts"), button(t("Edit as text…"), editConfig),
  loaded(load("GET /alert-config", {}), config => [
    config.channels.length ? channelList(config) : hint(t("The fleet can tell you when it needs your help.")),
    rows(config.telegramAccounts.map(accountRow)),
    actions(
      config.channels.includes("telegram")
        ? [
          button(t("Add a Telegram account…"), () => setAccount()),
          button(t("Replace the bot token…"), replaceToken),
          button(t("Daily summary…"), () => setSummary(config)),
        ]
        : button(t("Connect Telegram…"), setUpTelegram),
      config.channels.length > 0 && button(t("Send a test"), () => openDialog(testStep(t("Alerts"))))),
  ]));

const accountRow = (account: ChatAccount): [Child, Child] => [
  [isolated(`Telegram ${account.id}`), note(scopesText(account.scopes))],
  [
    button(t("Edit…"), () => setAccount(account), { "aria-label": `${t("Edit…")} ${account.id}` }),
    button(t("Remove…"), () => removeAccount(account), { "aria-label": `${t("Remove…")} ${account.id}` }),
  ],
];

// Only a message shows whether the token and the accounts work.
const testStep = (title: string): Step => ({
  title,
  content: paragraph(t("Every channel gets a test message.")),
  isAutomatic: true,
  submit: async () => {
    await call("POST /alert-config/test", {});
    return { title, content: paragraph(t("The test message is sent."), "well") };
  },
});

const telegram = { route: "PUT /alert-config/telegram", scope: "admin", confirm: t("Save"), done: () => testStep(t("Saved.")) } as const;

export const setUpTelegram = () => ask({
  ...telegram,
  title: t("Connect Telegram"),
  content: [
    make("ol", { class: "steps" },
      make("li", {}, t("Send /newbot to @BotFather, which gives you a bot token.")),
      make("li", {}, t("Open your new bot, and press Start.")),
      make("li", {}, t("Get your user ID from @userinfobot."))),
    secretField(t("Bot token"), "token", { isStored: false }),
    numberField(t("Your user ID"), "user", { required: true }),
    scopeFields(["admin"]),
    hint(t("A link from /login has only the permissions of your Telegram account.")),
  ],
  request: values => ({ token: values.text("token"), accountId: String(values.integer("user")), scopes: scopesOf(values) }),
});

const replaceToken = () => ask({
  ...telegram,
  title: t("Replace the bot token"),
  content: secretField(t("Bot token"), "token", { isStored: true }),
  isEditor: true,
  request: values => ({ token: values.text("token") }),
});

const setSummary = ({ dailySummary }: AlertConfig) => ask({
  ...telegram,
  title: t("Daily summary"),
  content: [
    paragraph(t("Once a day, the bot counts the users who have lapsed, or soon will.")),
    field(t("Time in UTC"), "time", { value: dailySummary, hint: t("Such as 09:00. Leave it empty for no summary") }),
  ],
  isEditor: true,
  request: values => ({ dailySummary: values.text("time") }),
  done: undefined,
});

const setAccount = (account?: ChatAccount) => ask({
  ...telegram,
  title: account ? t("Edit {name}", { name: account.id }) : t("Add a Telegram account"),
  content: [
    !account && numberField(t("User ID"), "user", { required: true, hint: t("That person must first open the bot, and press Start") }),
    scopeFields(account?.scopes ?? []),
  ],
  isEditor: Boolean(account),
  request: values => ({ accountId: account?.id ?? String(values.integer("user")), scopes: scopesOf(values) }),
  done: account ? undefined : telegram.done,
});

const removeAccount = ({ id }: ChatAccount) => ask({
  ...telegram,
  title: t("{action}: {name}", { action: t("Remove"), name: id }),
  content: paragraph(t("It gets no more alerts, and the bot ignores it. Revoke its logins to this dashboard separately.")),
  confirm: t("Remove"),
  danger: true,
  request: () => ({ accountId: id, scopes: [] }),
  done: undefined,
});

const editConfig = () => ask({
  ...configText(example),
  route: "PUT /alert-config",
  scope: "admin",
  title: t("Alerts"),
  preview: config => ({ content: channelList(config) }),
});
