import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { columns, pageHeader } from "../ui/widgets.js";
import { alertsCard } from "./alerts.js";
import { auditCard } from "./audit.js";
import { backupsCard } from "./backups.js";
import { brandingCard } from "./branding.js";
import { devicePolicyCard } from "./devices.js";
import { namesCard } from "./names.js";
import { secretsCard } from "./secrets.js";
import { accessCards } from "./tokens.js";
import { upgradeCard } from "./upgrade.js";

export const settingsPage = (): Child => [
  pageHeader(t("Settings")),
  columns(
    [alertsCard(), backupsCard(), accessCards(), namesCard(), brandingCard(), devicePolicyCard(), upgradeCard()],
    [secretsCard(), auditCard()]),
];
