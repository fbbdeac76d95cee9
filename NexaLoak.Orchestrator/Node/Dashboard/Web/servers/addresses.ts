import { load } from "../api/resources.js";
import type { LiveServerStatus, SpareAddress } from "../api/schema.js";
import { t } from "../texts/translate.js";
import type { Child } from "../ui/dom.js";
import { field } from "../ui/fields.js";
import { ask } from "../ui/task.js";
import { button, card, hint, isolated, loaded, note, paragraph, rows } from "../ui/widgets.js";

const maxSpares = 1000;

const states: Record<SpareAddress["state"], string> = {
  untested: t("Not tested yet"),
  ready: t("Ready for use"),
  unreachable: t("It does not reach the server. Check the server's network configuration and firewall."),
  in_use: t("The server has moved here"),
};

const addressField = (label: string, name: string, value?: string) => field(label, name, { value, dir: "ltr", required: true });

/** Needs no leader, because new addresses may be the reason why there is none. */
export const setAddresses = (servers: readonly LiveServerStatus[]) => ask({
  route: "PUT /server-addresses",
  scope: "operate",
  title: t("Set addresses"),
  content: [
    paragraph(t("The fleet usually finds a new address by itself. Set it if the server is behind NAT, or all voters changed at once.")),
    servers.map(({ id, address }) => addressField(id, `address-${id}`, address)),
    hint(t("The fleet uses an address only after the server has answered there.")),
  ],
  confirm: t("Save"),
  request: values => {
    const changed = servers.flatMap(({ id: name, address: old }) => {
      const address = values.text(`address-${name}`);
      return address === old ? [] : [{ name, address }];
    });
    if (!changed.length) throw new Error(t("Enter a new address."));
    return { servers: changed };
  },
});

export function sparesCard(name: string): HTMLElement {
  const spares = load("GET /spare-addresses", { limit: maxSpares },
    { isInProgress: ({ items }) => items.some(({ state }) => state === "untested") });
  return card("spare-addresses", t("Spare addresses"), button(`${t("Add a spare address")}…`, () => addSpare(name)),
    hint(t("A spare address stays unpublished until the server is banned, and then replaces the blocked one.")),
    loaded(spares, ({ items }) => rows(items.filter(({ server }) => server === name).map(spareRow))));
}

const spareRow = ({ server, address, state }: SpareAddress): [Child, Child] => [
  [isolated(address), state === "unreachable" ? paragraph(states[state], "needs-you") : note(states[state])],
  state !== "in_use" && button(`${t("Remove")}…`, () => removeSpare(server, address), { "aria-label": `${t("Remove")}… ${address}` }),
];

export const addSpare = (name: string) => ask({
  route: "PUT /servers/{name}/spare-addresses/{address}",
  scope: "operate",
  title: t("{action}: {name}", { action: t("Add a spare address"), name }),
  content: [
    paragraph(t("First get an additional IPv4 address from the host, and add it to the server's network configuration.")),
    addressField(t("Address"), "address"),
  ],
  confirm: t("Save"),
  request: values => ({ name, address: values.text("address") }),
});

const removeSpare = (name: string, address: string) => ask({
  route: "DELETE /servers/{name}/spare-addresses/{address}",
  scope: "operate",
  title: t("{action}: {name}", { action: t("Remove"), name: address }),
  content: paragraph(t("The fleet will not use this address after a ban.")),
  confirm: t("Remove"),
  request: () => ({ name, address }),
  done: () => t("Done."),
});
