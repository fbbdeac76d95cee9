import { load } from "../api/resources.js";
import type { Upgrade } from "../api/schema.js";
import { caller } from "../api/session.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { field } from "../ui/fields.js";
import { type Icon, type Tone, withIcon } from "../ui/icons.js";
import { ask } from "../ui/task.js";
import { actions, button, card, facts, hint, loaded, paragraph, remarks } from "../ui/widgets.js";

const states: Record<Upgrade["state"], [Icon, Tone, string]> = {
  none: ["check", "well", t("No upgrade is under way.")],
  running: ["cycle", "handled", t("In progress")],
  failed: ["warning", "needs-you", t("The upgrade has stopped, because a server failed.")],
  awaiting_finish: ["warning", "handled", t("Check that all is well, then finish the upgrade.")],
};

export const upgradeCard = () => card("upgrade", t("Upgrade"), caller?.mayRunPrograms && button(t("Upload a package…"), start),
  loaded(load("GET /upgrade", {}, { isInProgress: ({ state }) => state === "running" }), progress),
  loaded(load("GET /status", {}), ({ node }) => facts([[t("Installed version"), node.version]])),
  !caller?.mayRunPrograms && hint(t("To upgrade from this page, run 'nexaloak dashboard enable --allow-scripts' over SSH once.")));

const progress = ({ state, version, currentServer, pendingServers, outdatedServers, error }: Upgrade): Child => [
  withIcon(...states[state]),
  facts([
    [t("New version"), version],
    [t("Server"), currentServer],
    [t("Waiting"), pendingServers.join(", ")],
    [t("Out of date"), outdatedServers.join(", ")],
  ]),
  remarks([error], "needs-you"),
  (state === "awaiting_finish" || state === "failed") && actions(button(t("Finish…"), finish)),
];

export const start = () => ask({
  route: "POST /upgrade",
  scope: "admin",
  title: t("Upgrade"),
  content: [
    paragraph(t("Servers install it one at a time, and users stay connected. To roll back, upload the previous package.")),
    field(t("Debian package"), "package", { type: "file", required: true, hint: "nexaloak_0.2.0_amd64.deb" }),
  ],
  confirm: t("Install"),
  request: values => {
    const [, version, architecture] = /_([^_]+)_([a-z0-9]+)/.exec(values.file("package").name) ?? [];
    if (!version || !architecture) throw new Error(t("The file must have its original name, such as nexaloak_0.2.0_amd64.deb."));
    return { version, architecture };
  },
  upload: values => values.file("package"),
  done: () => t("Saved. The rollout has started."),
});

export const finish = () => ask({
  route: "POST /upgrade/finish",
  scope: "admin",
  title: t("Finish the upgrade?"),
  content: paragraph(t("This turns on the new features. You cannot roll back afterwards.")),
  confirm: t("Finish"),
  danger: true,
  request: () => ({}),
  done: ({ activated, reason }) => activated ? t("Done.") : { title: t("The new features stay off"), content: remarks([reason]) },
});
