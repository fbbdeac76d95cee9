"use strict";
/* global make, button */
/* Dialogs, form fields, notifications, and the dispatch of buttons. */

/* A button with data-do="NAME" calls commands.NAME with its data attributes and itself. */
const commands = { close: (data, pressed) => pressed.closest("dialog").close() };
const closing = text => button(text, { "data-do": "close" });

let questionCount = 0;

/* Wraps what a response will show. If another dialog opens first, as after a double tap, the response must not replace or reopen it. */
function unlessOvertaken(show) {
  const count = questionCount;
  return value => count === questionCount && show(value);
}

function question(title, ...content) {
  questionCount++;
  const dialog = document.getElementById("question");
  dialog.replaceChildren(make("h2", { id: "question-title" }, title), ...content);
  if (!dialog.open) dialog.showModal();
  dialog.querySelector("input, select, button").focus();
}

const notice = (title, text) => question(title, make("p", {}, text), make("div", { class: "actions" }, closing("Close")));

/*
 * Shows a form, and passes its values and an idempotency key to "submit". All attempts share the key, so a retry after a lost response
 * changes nothing twice. After an error the form keeps its input.
 */
function openForm({ title, content, confirm, danger = false, submit }) {
  const key = crypto.getRandomValues(new Uint32Array(4)).join("-"), dialog = document.getElementById("question");
  const problem = make("p", { role: "alert", class: "needs-you" });
  const send = make("button", { class: danger ? "destroy" : "strong" }, confirm);
  const form = make("form", {}, content, problem, make("div", { class: "actions" }, closing("Cancel"), send));
  form.addEventListener("submit", async event => {
    event.preventDefault();
    if (send.disabled) return;
    send.disabled = true;
    problem.textContent = "";
    try {
      await submit(valuesOf(form), key);
      if (form.isConnected) dialog.close();
    } catch (error) {
      problem.textContent = error.message;
      send.disabled = false;
      if (form.isConnected && dialog.open) send.focus();
      else say(error.message);
    }
  });
  question(title, form);
  return form;
}

const valuesOf = form => Object.fromEntries([...form.querySelectorAll("[name]:enabled")]
  .map(input => [input.name, input.type === "checkbox" ? input.checked : input.value.trim()]));

const field = (label, name, { hint, ...attributes } = {}) => make("label", {}, make("span", {}, label),
  make("input", { name, dir: "auto", autocomplete: "off", autocapitalize: "off", ...attributes }), hint && make("small", {}, hint));
const checkbox = (label, name, checked) => make("label", { class: "check" }, make("input", { type: "checkbox", name, checked }), label);
const dropdown = (label, name, options) => make("label", {}, make("span", {}, label),
  make("select", { name }, options.map(([value, text]) => make("option", { value }, text))));

let notificationTimer;
function say(...text) {
  const said = document.getElementById("said");
  said.replaceChildren(...text);
  said.hidden = false;
  raiseNotification();
  clearTimeout(notificationTimer);
  notificationTimer = setTimeout(() => said.hidden = true, 8000);
}

/* On another user's page, a notification would seem to be about that user. */
addEventListener("hashchange", () => document.getElementById("said").hidden = true);

/* A modal dialog covers the rest of the page, also for screen readers. */
function raiseNotification() {
  const said = document.getElementById("said"), parent = document.querySelector("#page[open]") ?? document.body;
  if (said.parentNode !== parent) parent.append(said);
}

let lastTarget;
document.addEventListener("click", event => {
  const pressed = event.target.closest("button");

  // The second half of a double tap would hit whatever the first half has put under the finger.
  if (event.detail > 1 && event.target !== lastTarget) return event.preventDefault();
  lastTarget = event.target;
  commands[pressed?.dataset.do]?.(pressed.dataset, pressed);
});
