import { load } from "../api/resources.js";
import type { AlertConfig } from "../api/schema.js";
import { t } from "../texts/translate.js";
import { configText } from "../ui/configText.js";
import { make } from "../ui/dom.js";
import { dropdown, numberField, secretField } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { actions, button, card, facts, hint, loaded, paragraph } from "../ui/widgets.js";
import { scopeNames } from "./tokens.js";

const example = { webhooks: ["https://hooks.slack.com/services/…"], telegram: { token: "TOKEN", people: [{ id: 11111111, may: "read" }] } };

const channelList = ({ channels }: AlertConfig) => facts([[t("Alerts go to"), channels.join(", ") || t("none")]]);

export const alertsCard = () => card("alerts", t("Alerts"),
  [button(t("Connect Telegram…"), setUpTelegram), button(t("Edit as text…"), editConfig)],
  loaded(load("GET /alert-config", {}), config => config.channels.length
    ? [channelList(config), actions(button(t("Send a test…"), sendTest))]
    : hint(t("The fleet can tell you when it needs your help."))));

export const setUpTelegram = () => ask({
  route: "PUT /alert-config/telegram",
  scope: "admin",
  title: t("Connect Telegram"),
  content: [
    make("ol", { class: "steps" },
      make("li", {}, t("Send /newbot to @BotFather, which gives you a bot token.")),
      make("li", {}, t("Open your new bot, and press Start.")),
      make("li", {}, t("Get your user ID from @userinfobot."))),
    secretField(t("Bot token"), "token"),
    numberField(t("Your user ID"), "user", { required: true }),
    dropdown(t("In the chat, you may"), "scope", scopeNames),
  ],
  confirm: t("Save"),
  request: values => ({
    token: values.text("token"),
    accountId: String(values.integer("user")),
    scopes: [values.text("scope") as keyof typeof scopeNames],
  }),
  done: () => ({ title: t("Saved."), content: actions(button(t("Send a test…"), sendTest, { class: "strong" })) }),
});

const editConfig = () => ask({
  ...configText(example),
  route: "PUT /alert-config",
  scope: "admin",
  title: t("Alerts"),
  preview: config => ({ content: channelList(config) }),
});

const sendTest = () => ask({
  route: "POST /alert-config/test",
  scope: "admin",
  title: t("Alerts"),
  content: paragraph(t("Every channel gets a test message.")),
  confirm: t("Send"),
  request: () => ({}),
  done: () => t("The test message is sent."),
});
