import { ApiError, call } from "../api/client.js";
import type { Fleet } from "../api/live.js";
import { load } from "../api/resources.js";
import type { VpnFeature, VpnInbound, VpnTemplate, VpnTemplateUpdate } from "../api/schema.js";
import { may } from "../api/session.js";
import { withServerLinks } from "../servers/state.js";
import { english } from "../texts/messages.js";
import { language, t } from "../texts/translate.js";
import { codeEditor } from "../ui/codeEditor.js";
import { type Child, make } from "../ui/dom.js";
import { dropdown, field } from "../ui/fields.js";
import { moment } from "../ui/format.js";
import { withIcon } from "../ui/icons.js";
import { forceFor, impactPreview } from "../ui/impact.js";
import { go } from "../ui/route.js";
import { ask, type Preview } from "../ui/task.js";
import { button, card, details, facts, hint, isolated, loaded, paragraph, remarks } from "../ui/widgets.js";

export function configCard(fleet: Fleet): HTMLElement {
  const { document: config, state, text, error } = fleet.vpn;
  const template = config && may("admin") ? load("GET /vpn/template", {}) : undefined;
  const service = language === "en" || state === "elsewhere" ? english(text) : state === "running" ? t("running") : t("stopped");
  return card("vpn-config", t("Config"),
    [
      button(t("Choose a preset…"), applyPreset, { class: "strong" }),
      // An editor that opened before the text has arrived would replace the config with an empty one.
      button(t("Edit as text…"), () => editText(template?.value), { disabled: template && !template.value }),
    ],
    config
      ? paragraph(withServerLinks(fleet, t("Version {version}, set by {author} on {server} at {time}",
        { version: config.version, author: config.author ?? "?", server: config.node ?? "?", time: moment(config.setAt) })))
      : paragraph(t("There is no VPN config yet. A preset is the quickest way to one.")),
    hint([withServerLinks(fleet, t("VPN service of {server}:", { server: fleet.servedBy })), " ", service]),
    remarks([error], "needs-you"),
    template && loaded(template, ({ content }) => details(t("Show the text"), make("pre", { dir: "ltr", tabindex: 0 }, content))));
}

export const applyPreset = () => ask({
  route: "POST /vpn/presets/{name}",
  scope: "admin",
  title: t("Choose a VPN preset"),
  content: [
    dropdown(t("Preset"), "name", { reality: t("VLESS with REALITY (recommended, needs Xray)"), tls: t("VLESS over TLS") }),
    hint(t("A preset replaces the whole config, including your routing rules.")),
    details(t("REALITY options"),
      field(t("Site to imitate"), "target", { placeholder: "www.example.org", hint: t("Empty keeps the current one. own is your domain") }),
      dropdown(t("Apps such as sing-box"), "olderClients", { "": t("Unchanged"), allow: t("Allow"), refuse: t("Refuse") })),
  ],
  confirm: t("Roll out"),
  request: (values, previewed) => ({
    name: values.text("name") as "reality" | "tls",
    target: values.optional("target"),
    olderClients: values.optional("olderClients") as "allow" | "refuse" | undefined,
    ...forceFor(previewed?.template.impact),
  }),
  preview: ({ template, notes }) => previewTemplate(template, notes),
  done: ({ template }) => started(template),
});

export function editText(opened?: VpnTemplate): void {
  const editor = codeEditor(t("Xray or V2Ray config"), "content", opened?.content ?? "");
  ask({
    route: "PUT /vpn/template",
    scope: "admin",
    title: t("Edit the VPN config"),
    content: editor.field,
    isEditor: true,
    confirm: t("Roll out"),
    // The server must count the same lines as the editor.
    request: (values, previewed) => ({ content: values.untrimmed("content"), ...forceFor(previewed?.impact) }),
    preview: async update => {
      const preview = previewTemplate(update);
      const isOvertaken = opened && (await call("GET /vpn/template", {})).content !== opened.content;
      const warning = paragraph(t("The config has changed since you opened it. Your text replaces that change."), "needs-you");
      return isOvertaken ? { content: [warning, preview.content], danger: true } : preview;
    },
    done: started,
    onError: error => error instanceof ApiError && error.line && editor.goTo(error.line),
  });
}

export function started({ changed }: { changed: boolean }): string {
  go("#vpn", "replaceState");
  return changed ? t("Saved. The rollout has started.") : t("Nothing was changed.");
}

export function previewTemplate(update: VpnTemplateUpdate, notes?: readonly string[]): Preview {
  const { impact, warning, engineWarnings, inbounds, unreachedServers } = update;
  return impactPreview(impact,
    remarks([impact ? null : warning, ...engineWarnings ?? []], "handled"),
    remarks(notes),
    unreached(unreachedServers),
    paragraph(t("One server tests the change first. If it fails, the fleet rolls back by itself.")),
    inbounds && details(t("What works with each inbound"), inbounds.filter(inbound => inbound.hasUsers).map(inboundFeatures)));
}

export const unreached = (servers: readonly string[] | null): Child =>
  servers?.length ? paragraph(t("These servers get changes later: {servers}", { servers: servers.join(", ") }), "handled") : null;

function inboundFeatures(inbound: VpnInbound): Child {
  const support = ({ works, detail }: VpnFeature) =>
    withIcon(works ? "check" : "cross", works ? "well" : "handled", works ? t("yes") : t("no"), detail && [" · ", english(detail)]);
  return [
    make("h3", {}, isolated(inbound.name)),
    facts([
      [t("Links"), [inbound.link, ...inbound.furtherLinks ?? []].map(link => make("div", {}, support(link)))],
      [t("Subscription"), support(inbound.subscription)],
      ["Xray", support(inbound.xray)],
      ["sing-box", support(inbound.singBox)],
      ["Clash", support(inbound.clash)],
      [t("Quota"), support(inbound.quota)],
      [t("Devices"), support(inbound.devices)],
    ]),
    inbound.unusedSettings?.map(setting => paragraph([t("Not used:"), " ", english(setting)], "handled")),
  ];
}
