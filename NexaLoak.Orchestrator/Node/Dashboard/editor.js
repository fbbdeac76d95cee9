"use strict";
/* global make, isolated, bytes, request, userPath, commands, openForm, field, checkbox, valuesOf, changed, say */
/* global shownAccount, exactExpiry, withUnit, userLink, impactText */
/* The forms that add and edit a user. The server parses sizes, durations and dates, as it does for the CLI. */

function settingFields(user = {}) {
  const expires = user.holdSeconds ? `${+(user.holdSeconds / 86400).toFixed(4)}d` : user.expiresAt && exactExpiry(user.expiresAt);
  const reset = user.resetDayOfMonth ? `monthly:${user.resetDayOfMonth}` : user.resetDays && `${user.resetDays}d`;
  return [
    field("Expires", "expires", { value: expires, hint: "30d from now, a date such as 2030-01-31, or never" }),
    checkbox("On hold: count from the first connection", "onHold", user.holdSeconds > 0),
    make("div", { class: "pair" },
      field("Quota", "quota", { value: user.quotaBytes && bytes(user.quotaBytes), hint: "50GB, or unlimited" }),
      field("Usage resets", "reset", { value: reset, hint: "monthly, monthly:15, 30d, or never" }),
      field("Devices", "devices", { value: user.maxDevices, inputmode: "numeric", hint: "0 for unlimited" }),
      field("Groups", "groups", { value: user.groups?.join(", "), hint: "Separated by commas" })),
    field("Note", "note", { value: user.note }),
  ];
}

const credentialLabels = {
  uuid: "UUID",
  vmessId: "VMess ID",
  trojanPassword: "Trojan password",
  shadowsocksPassword: "Shadowsocks password",
};
const credentialFields = () => make("details", {}, make("summary", {}, "Use existing credentials"),
  Object.entries(credentialLabels).map(([name, label]) => field(label, name)));

function deviceLimit(text) {
  // The code points of Persian and Arabic digits end in their values.
  const digits = text.normalize("NFKC").replace(/[۰-۹٠-٩]/g, digit => digit.charCodeAt(0) % 16);
  if (!/^\d{0,9}$/.test(digits)) throw new Error("Devices must be a whole number, such as 3.");
  return Number(digits);
}

/* Only what differs from the form's first values is sent, so that a concurrent change to another field survives. */
function changedSettings(values, before = {}) {
  const differs = name => (values[name] || "") !== (before[name] || "");
  return {
    ...(differs("expires") || differs("onHold")) && { expiresText: withUnit(values.expires, "d") || "never", onHold: values.onHold },
    ...differs("quota") && { quotaText: withUnit(values.quota, "GB") || "0" },
    ...differs("reset") && { resetText: values.reset || "never" },
    ...differs("devices") && { maxDevices: deviceLimit(values.devices) },
    ...differs("groups") && { groups: values.groups.split(/[\s,،，]+/).filter(Boolean) },
    ...Object.fromEntries(["note", ...Object.keys(credentialLabels)].filter(differs).map(name => [name, values[name]])),
  };
}

const savedText = user => user.state === "expired" ? "Saved. The expiry date has passed, so the user cannot connect." : "Saved.";

commands.addUser = () => openForm({
  title: "Add a user",
  content: [field("Name", "name", { required: true, hint: "All other fields are optional" }), settingFields(), credentialFields()],
  confirm: "Add",
  submit: async (values, key) => {
    const user = await request("v2/users", { method: "POST", key, body: { name: values.name, ...changedSettings(values) } });
    history.pushState(null, "", userLink(user.name));
    changed(savedText(user));
  },
});

commands.editUser = () => {
  const { user } = shownAccount;
  const before = valuesOf(openForm({
    title: ["Edit ", isolated(user.name)],
    content: settingFields(user),
    confirm: "Save",
    submit: async (values, key) => {
      const body = changedSettings(values, before);
      if (!Object.keys(body).length) return say("Nothing was changed.");
      const save = async force =>
        changed(savedText(await request(userPath(user.name), { method: "PATCH", key, body: { ...body, force } })));
      const { impact } = body.groups ? await request(`${userPath(user.name)}?dryRun=true`, { method: "PATCH", body }) : {};
      if (!impact) return save();
      const content = impactText(impact);
      return openForm({ title: "Change the groups?", content, confirm: "Save", danger: true, submit: () => save(true) });
    },
  }));
};
