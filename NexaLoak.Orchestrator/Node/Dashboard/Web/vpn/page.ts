import type { Fleet } from "../api/live.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { columns, pageHeader } from "../ui/widgets.js";
import { configCard } from "./config.js";
import { engineCard } from "./engine.js";
import { inboundsCard } from "./inbounds.js";
import { rolloutCard } from "./rollout.js";

export const vpnPage = (fleet: Fleet): Child =>
  [pageHeader(t("VPN")), columns([inboundsCard(), configCard(fleet), rolloutCard(fleet)], engineCard())];
