import { connection, fleet } from "../api/live.js";
import { caller, may, type Scope } from "../api/session.js";
import { overviewPage } from "../overview/page.js";
import { serversPage } from "../servers/page.js";
import { serverPage } from "../servers/server.js";
import { settingsPage } from "../settings/page.js";
import { chooseLanguage, language, languages, t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { clock } from "../ui/format.js";
import { icon, withIcon } from "../ui/icons.js";
import { currentRoute } from "../ui/route.js";
import { button, isolated, paragraph } from "../ui/widgets.js";
import { accountPage } from "../users/account.js";
import { usersPage } from "../users/page.js";
import { plansPage } from "../users/plansPage.js";
import { vpnPage } from "../vpn/page.js";
import { askForToken, loginCode, loginPage, logOut } from "./login.js";
import { verdict } from "./verdict.js";

const tabs = { overview: t("Overview"), users: t("Users"), servers: t("Servers"), vpn: t("VPN"), settings: t("Settings") };
type Tab = keyof typeof tabs;

export function layout(): Child {
  const { page, name } = currentRoute();
  const tab = page === "plans" ? "users" : (Object.keys(tabs) as Tab[]).find(one => one === page || one === `${page}s`) ?? "overview";
  const hasPages = fleet && !loginCode();
  return [
    topBar(),
    hasPages && make("nav", { "aria-label": t("Pages") }, (Object.keys(tabs) as Tab[]).map(one =>
      make("a", { href: `#${one}`, "aria-current": one === tab && "page" }, icon(one), tabs[one]))),
    make("main", { class: connection === "lost" && "disconnected" }, content(tab, page === tab ? "" : name)),
  ];
}

function content(tab: Tab, name: string): Child {
  if (loginCode() || connection === "needsLogin") return loginPage();
  if (!fleet) return waitingPage();
  const live = fleet;
  const needs = (scope: Scope, page: () => Child) =>
    may(scope) ? page() : loginPage(t("This page needs a login with the scope {scope}.", { scope }));
  const pages: Record<Tab, () => Child> = {
    overview: () => overviewPage(live),
    users: () => needs("users", () => currentRoute().page === "plans" ? plansPage() : name ? accountPage(name) : usersPage()),
    servers: () => name ? serverPage(live, name) : serversPage(live),
    vpn: () => vpnPage(live),
    settings: () => needs("admin", settingsPage),
  };
  return [verdict(live, tab === "overview"), make("div", { id: `page/${tab}/${name}`, class: "page" }, pages[tab]())];
}

const waitingPage = () => make("section", { id: "waiting" }, connection === "lost"
  ? [make("h1", {}, t("No answer")), paragraph(t("Check that the server is running, or open this page on another server."))]
  : make("h1", {}, t("Connecting to the server")));

function topBar(): HTMLElement {
  const state = fleet && (connection === "lost"
    ? withIcon("cross", "needs-you", t("Disconnected since {time}", { time: clock(fleet.at) }))
    : withIcon("check", "quiet", t("Live, from {server}", { server: fleet.servedBy })));
  const oninput = ({ target }: Event) => chooseLanguage((target as HTMLSelectElement).value);
  const chooser = make("select", { "aria-label": t("Language"), oninput },
    Object.entries(languages).map(([value, text]) => make("option", { value, lang: value, selected: value === language }, text)));
  return make("header", { class: "top" },
    make("b", {}, icon("vpn"), "NexaLoak"),
    make("span", { class: "small quiet wide" }, fleet && isolated(fleet.domain.name)),
    make("span", { id: "connection", class: "small" }, state),
    chooser,
    caller ? button(t("Log out"), logOut, { title: caller.name }) : fleet && !loginCode() && button(t("Log in"), () => askForToken()));
}
