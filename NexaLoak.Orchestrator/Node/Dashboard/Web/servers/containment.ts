import { load } from "../api/resources.js";
import type { Containment, Suspect, SuspectBan, SuspectPage } from "../api/schema.js";
import { may } from "../api/session.js";
import { translated } from "../texts/messages.js";
import { t } from "../texts/translate.js";
import { type Child, make } from "../ui/dom.js";
import { checkbox, field, numberField, pair } from "../ui/fields.js";
import { duration, percent, utcTime } from "../ui/format.js";
import { userLink } from "../ui/route.js";
import { ask } from "../ui/task.js";
import { actions, button, card, details, facts, hint, isolated, loaded, note, paragraph } from "../ui/widgets.js";

const maxSuspects = 25;
const explanation = t("Each user sees only one or two servers. After bans, the fleet narrows down who gave their addresses away.");
const statuses: Record<Suspect["status"], string> = {
  suspected: t("suspected"),
  quarantined: t("in quarantine"),
  trusted: t("trusted"),
  cleared: t("cleared"),
};
const decisions = {
  quarantine: { verb: t("Quarantine"), leadsTo: "quarantined", text: t("The user gets no private server but the quarantine server.") },
  release: { verb: t("Release"), leadsTo: "cleared", text: t("Earlier bans no longer count against the user, but new ones do.") },
  trust: { verb: t("Trust"), leadsTo: "trusted", text: t("The fleet never suspects this user again.") },
};
type Decision = keyof typeof decisions;

/** Leak containment, and the users who may have given addresses to a censor. */
export function containmentCard(): HTMLElement {
  const containment = load("GET /containment", {});
  const { value } = containment;
  const buttons = value?.enabled
    ? [button(t("Edit…"), () => configure(value)), button(t("Turn off…"), turnOff)]
    : value && button(t("Turn on…"), () => configure(value));
  return card("containment", t("Leak containment"), buttons,
    loaded(containment, state => state.enabled ? [summary(state), may("users") && suspects()] : hint(explanation)));
}

const summary = (state: Containment): Child => [
  facts([
    [t("Private servers"), isolated(state.privateServers.join(", ") || t("none"))],
    [t("Public servers"), isolated(state.publicServers.join(", "))],
    [t("Quarantine server"), state.quarantineServer],
    [t("New addresses left for 24 hours"), t("{used} of {limit}", { used: state.addressesLeft, limit: state.addressesPerDay })],
    [t("Waiting for an address"), state.waitingUsers > 0 && t("{count:# user|# users}", { count: state.waitingUsers })],
  ]),
  state.problems.map(problem => paragraph(translated(problem), "handled")),
];

const suspects = (): Child => [
  make("h3", {}, t("Suspects")),
  loaded(load("GET /containment/suspects", { limit: maxSuspects }), suspectList),
  actions(button(t("Quarantine a user…"), () => decide("quarantine"))),
];

const suspectList = ({ items, total }: SuspectPage): Child => [
  items.length ? make("ul", { class: "suspects" }, items.map(suspectItem)) : hint(t("No user is suspected.")),
  total > items.length && hint(t("and {count} more", { count: total - items.length })),
];

const suspectItem = ({ name, status, suspicion, byOperator, bans, waiting }: Suspect) => make("li", { id: `suspect/${name}` },
  make("div", {}, make("a", { href: userLink(name) }, isolated(name)), ` · ${statuses[status]}`,
    waiting && ` · ${t("Waiting for an address")}`,
    note(t("Suspicion: {share}", { share: percent(suspicion) }), byOperator && ` · ${t("decided by an operator")}`)),
  bans.length > 0 && details(t("Knew {count:# banned address|# banned addresses}", { count: bans.length }), bans.map(evidence)),
  actions((Object.keys(decisions) as Decision[]).filter(decision => decisions[decision].leadsTo !== status).map(decision =>
    button(`${decisions[decision].verb}…`, () => decide(decision, name), { "aria-label": `${decisions[decision].verb}… ${name}` }))));

const evidence = ({ address, bannedAt, knownSince, users }: SuspectBan) =>
  hint(t("{address} was banned at {time}, {delay} after this user got it. Known to {count:# user|# users}.",
    { address, time: utcTime(bannedAt), delay: duration((Date.parse(bannedAt) - Date.parse(knownSince)) / 1000), count: users }));

const decide = (action: Decision, name?: string) => ask({
  route: "PUT /containment/suspects/{name}",
  scope: "users",
  title: name ? t("{action}: {name}", { action: decisions[action].verb, name }) : t("Quarantine a user"),
  content: [paragraph(decisions[action].text), !name && field(t("Name"), "name", { required: true })],
  confirm: decisions[action].verb,
  request: values => ({ name: name ?? values.text("name"), action }),
});

export const configure = ({ enabled, addressesPerDay, usersPerServer, allowDomain }: Containment) => ask({
  route: "PATCH /containment",
  scope: "operate",
  title: t("Leak containment"),
  content: [
    paragraph(explanation),
    pair(
      numberField(t("New addresses per day"), "addresses", { value: addressesPerDay, required: true }),
      numberField(t("Users per server"), "users", { value: usersPerServer, hint: t("0 for unlimited") })),
    checkbox(t("Let private servers show the fleet's domain, although one scan then finds them all"), "domain", { checked: allowDomain }),
  ],
  confirm: enabled ? t("Save") : t("Turn on"),
  isEditor: enabled,
  request: values => ({
    ...!enabled && { enabled: true },
    ...values.isEdited("addresses") && { addressesPerDay: values.integer("addresses") },
    ...values.isEdited("users") && { usersPerServer: values.integer("users") ?? 0 },
    ...values.isEdited("domain") && { allowDomain: values.isChecked("domain") },
  }),
  preview: state => ({
    content: [
      summary(state),
      !enabled && paragraph(t("Exit nodes restart their VPN. Users who hold only a link to the domain must import their subscription.")),
    ],
  }),
});

const turnOff = () => ask({
  route: "PATCH /containment",
  scope: "operate",
  title: t("Leak containment"),
  content: paragraph(t("All servers return to DNS and to every subscription. The evidence and your decisions are deleted."), "needs-you"),
  confirm: t("Turn off"),
  danger: true,
  request: () => ({ enabled: false }),
});
