"use strict";
/* ---- Small tools -------------------------------------------------------------------------------------------------------------- */

/* Makes an element. Text goes in as text, never as markup; attributes and children that are null, undefined or false are left out. */
const svgTags = new Set(["svg", "path", "rect", "line", "circle", "text", "g"]);
const given = value => value !== null && value !== undefined && value !== false;
function make(tag, attributes = {}, ...children) {
  const element = svgTags.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) if (given(value)) element.setAttribute(name, value === true ? "" : value);
  element.append(...children.flat(Infinity).filter(given));
  return element;
}

/* Shows these children in the element with this id. Only what differs is touched, so focus, selection and scroll position stay. */
function put(id, ...children) {
  const element = document.getElementById(id), wanted = element.cloneNode(false);
  wanted.append(...children.flat(Infinity).filter(given));
  adapt(element, wanted);
}
function adapt(element, wanted) {
  if (element.isEqualNode(wanted)) return;
  for (const name of element.getAttributeNames()) if (!wanted.hasAttribute(name)) element.removeAttribute(name);
  for (const name of wanted.getAttributeNames()) {
    if (element.getAttribute(name) !== wanted.getAttribute(name)) element.setAttribute(name, wanted.getAttribute(name));
  }
  const present = [...element.childNodes], next = [...wanted.childNodes];
  next.forEach((child, i) => {
    const old = present[i];
    if (!old) element.append(child);
    else if (old.nodeName !== child.nodeName) old.replaceWith(child);
    else if (child.nodeType === Node.TEXT_NODE) { if (old.data !== child.data) old.data = child.data }
    else adapt(old, child);
  });
  for (const surplus of present.slice(next.length)) surplus.remove();
}

/* Times. The server's clock counts, since a phone's may be wrong. */
const timeFormat = style => { const format = new Intl.DateTimeFormat("en-GB", style); return time => format.format(new Date(time)) };
const clock = timeFormat({ hour: "2-digit", minute: "2-digit" }), day = timeFormat({ day: "numeric", month: "short" });
const utcTime = time => `${new Date(time).toISOString().slice(0, 16).replace("T", " ")} UTC`;
let clockDifference = 0;
const secondsSince = time => (Date.now() - clockDifference - new Date(time)) / 1000;
const moment = time => secondsSince(time) < 86400 ? clock(time) : day(time);
function duration(seconds) {   // in the words of the server and of the command
  const s = Math.max(0, Math.floor(seconds)), full = unit => Math.floor(s / unit);
  return s < 90 ? `${s} s` : s < 5400 ? `${full(60)} min` : s < 172800 ? `${full(3600)} h` : `${full(86400)} days`;
}

/* Numbers. */
const whole = new Intl.NumberFormat("en"), percent = share => `${Math.round(share * 100)} %`, sum = values => values.reduce((total, value) => total + value, 0);
const plural = (count, noun) => `${whole.format(count)} ${noun}${count === 1 ? "" : "s"}`;
function bytes(count) {   // as the server and the command have it
  const power = Math.min(4, Math.floor(Math.log2(Math.max(count, 1)) / 10)), value = count / 1024 ** power;
  return `${+value.toFixed(2)} ${["B", "KB", "MB", "GB", "TB"][power]}`;
}

/* Signs, 16 × 16: every state has a shape of its own. */
const signs = {
  healthy: "M3.5 8.5l3 3 6-7",
  new: "M8 3v10M3 8h10",
  crashed: "M3.5 3.5l9 9M12.5 3.5l-9 9",
  down: "M8 2.5v9.5M4 8.5l4 4 4-4",
  silent: "M4 8h8",
  drained: "M6 4v8M10 4v8",
  banned: "M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2M3.8 3.8l8.4 8.4",
  unknown: "M5.3 6a2.7 2.7 0 1 1 4 2.3c-.9.5-1.3 1-1.3 1.9M8 13.2v.1",
  well: "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M5 8.3l2.2 2.2L11 6",
  handled: "M13.5 8a5.5 5.5 0 0 1-10 3.1M2.5 8a5.5 5.5 0 0 1 10-3.1M12.8 1.8v3.3H9.5M3.2 14.2v-3.3h3.3",
  "needs-you": "M8 1.8L15 14H1zM8 6.3v3.4M8 11.9v.1",
};
const signOf = { crashed: "crashed", serviceLost: "down", controlLost: "silent", registered: "new", drained: "drained", removed: "drained", banned: "banned", voteGiven: "handled", rented: "new", returned: "drained" };   // by kind of incident
const colourOf = { healthy: "quiet", new: "handled", unknown: "quiet", drained: "quiet", crashed: "needs-you", down: "needs-you", silent: "needs-you", banned: "needs-you" };
const sign = (name, colour = "") => make("svg", { class: `sign ${colour}`, viewBox: "0 0 16 16", "aria-hidden": "true" }, make("path", { d: signs[name] ?? signs.unknown }));
const withSign = (name, colour, ...text) => make("span", { class: `with-sign ${colour}` }, sign(name), make("span", {}, text));

const isolated = text => make("bdi", {}, text);   // keeps its own writing direction
const button = (text, attributes) => make("button", { type: "button", ...attributes }, text);
const rowOf = (cells, attributes) => make("tr", attributes, cells);
const cell = (content, kind) => make("td", { class: kind }, content);
const headOf = (...columns) => make("thead", {}, rowOf(columns.map(([name, kind, width]) => make("th", { scope: "col", class: kind, width }, name))));
const bar = share => make("svg", { class: `bar ${share >= .9 ? "full" : ""}`, "aria-hidden": "true", preserveAspectRatio: "none", viewBox: "0 0 100 6" },
  make("rect", { width: 100, height: 6, rx: 1 }), make("rect", { width: Math.min(100, share * 100).toFixed(1), height: 6, rx: 1 }));
const facts = pairs => make("dl", { class: "facts" }, pairs.filter(([, value]) => given(value) && value !== "").map(([name, value]) => [make("dt", {}, name), make("dd", {}, value)]));
