"use strict";
/* global make, facts, isolated, plural, whole, request, commands, openForm, dropdown, changed */
/* global selectedNames, currentFilter, extensionFields, extension, extensionRules, settingFields, changedSettings, impactText */
/* One change to the selected users, or to all who match the list's filter. Only users of the preview change. */

const bulkActions = {
  extend: { verb: "Extend", text: extensionRules, fields: extensionFields, body: extension },
  edit: { verb: "Edit", text: "Fields that you leave empty keep their values.", fields: settingFields, body: changedSettings },
  enable: { verb: "Enable", text: "Their links work again, within each account's expiry and quota." },
  disable: { verb: "Disable", text: "They are disconnected, and cannot connect until you enable them.", danger: true },
  reset: { verb: "Reset", text: "Their usage returns to zero. This cannot be undone.", danger: true },
  delete: { verb: "Remove", text: "They are disconnected, and their links stop working. This cannot be undone.", danger: true },
};
const shortening = { verb: "Shorten", text: "Accounts with less time left expire.", danger: true };

commands.changeUsers = () => {
  const filter = currentFilter(), details = make("div", { class: "fields" });
  const [whom, target] = selectedNames.size ? [plural(selectedNames.size, "selected user"), { names: [...selectedNames] }]
    : Object.keys(filter).length ? ["all users who match the filter", filter] : ["all users", { all: true }];
  const form = openForm({
    title: `Change ${whom}`,
    content: [dropdown("Action", "kind", Object.entries(bulkActions).map(([action, { verb }]) => [action, verb])), details],
    confirm: "Preview",
    submit: values => previewBulk({ action: values.kind, ...target, ...bulkActions[values.kind].body?.(values) }),
  });
  const showDetails = () => {
    const { text, fields } = bulkActions[form.elements.kind.value];
    details.replaceChildren(make("p", { class: "quiet" }, text), ...fields?.() ?? []);
  };
  form.elements.kind.addEventListener("input", showDetails);
  showDetails();
};

async function previewBulk(body) {
  const preview = await request("v2/user-changes?dryRun=true", { method: "POST", body });
  if (!preview.changed) throw new Error(`This would have no effect on the ${plural(preview.matched, "user")}.`);
  const { verb, text, danger } = preview.action === "shorten" ? shortening : bulkActions[body.action];
  const confirm = `${verb} ${plural(preview.changed, "user")}`;
  const unnamed = preview.changed - preview.names.length, unaffected = preview.matched - preview.changed;
  openForm({
    title: `${confirm}?`,
    content: [
      make("p", {}, text),
      ...impactText(preview.impact),
      facts([
        ["Add", body.by], ["Expires", body.expiresText], ["On hold", body.onHold && "yes"], ["Quota", body.quotaText],
        ["Usage resets", body.resetText], ["Devices", body.maxDevices], ["Groups", body.groups && (body.groups.join(", ") || "none")],
        ["Note", body.note && isolated(body.note)], ["No effect on", unaffected > 0 && plural(unaffected, "other user")],
      ]),
      make("ul", { class: "names" }, preview.names.map(name => make("li", {}, isolated(name))),
        unnamed > 0 && make("li", {}, `and ${whole.format(unnamed)} more`)),
    ],
    confirm,
    danger: danger || preview.impact?.loseAccess > 0,
    submit: async (values, key) => {
      const confirmed = { ...body, selection: preview.selection, force: preview.impact?.locksOutEveryone };
      const result = await request("v2/user-changes", { method: "POST", key, body: confirmed });
      selectedNames.clear();
      changed(`${body.action === "delete" ? "Removed" : "Changed"} ${plural(result.changed, "user")}.`);
    },
  });
}
