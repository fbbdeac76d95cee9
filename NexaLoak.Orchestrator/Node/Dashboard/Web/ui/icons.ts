import { type Child, make } from "./dom.js";

/** Paths in a 16 × 16 box. Every state has its own shape, so that none depends on color. */
export const paths = {
  check: "M3.5 8.5l3 3 6-7",
  plus: "M8 3v10M3 8h10",
  cross: "M3.5 3.5l9 9M12.5 3.5l-9 9",
  down: "M8 2.5v9.5M4 8.5l4 4 4-4",
  dash: "M4 8h8",
  pause: "M6 4v8M10 4v8",
  ban: "M8 2a6 6 0 1 0 0 12A6 6 0 0 0 8 2M3.8 3.8l8.4 8.4",
  question: "M5.3 6a2.7 2.7 0 1 1 4 2.3c-.9.5-1.3 1-1.3 1.9M8 13.2v.1",
  well: "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M5 8.3l2.2 2.2L11 6",
  cycle: "M13.5 8a5.5 5.5 0 0 1-10 3.1M2.5 8a5.5 5.5 0 0 1 10-3.1M12.8 1.8v3.3H9.5M3.2 14.2v-3.3h3.3",
  warning: "M8 1.8L15 14H1zM8 6.3v3.4M8 11.9v.1",
  circle: "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13",
  copy: "M5.5 5.5H14V14H5.5zM2 10.5V2h8.5",
  qr: "M2 2h4v4H2zM10 2h4v4h-4zM2 10h4v4H2zM10 10h.1M14 10h.1M12 12h.1M10 14h.1M14 14h.1",
  on: "M5 4a4 4 0 0 0 0 8h6a4 4 0 0 0 0-8zM11 7a1 1 0 1 0 0 2 1 1 0 0 0 0-2",
  off: "M5 4a4 4 0 0 0 0 8h6a4 4 0 0 0 0-8zM5 7a1 1 0 1 0 0 2 1 1 0 0 0 0-2",
  overview: "M2 2h5v5H2zM9 2h5v5H9zM2 9h5v5H2zM9 9h5v5H9z",
  users: "M8 2a2.8 2.8 0 1 0 0 5.6A2.8 2.8 0 0 0 8 2M2.5 14c.4-2.8 2.5-4 5.5-4s5.1 1.2 5.5 4",
  servers: "M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1",
  vpn: "M8 1.5l5.5 2v4c0 3.5-2.2 5.8-5.5 7-3.3-1.2-5.5-3.5-5.5-7v-4zM5.7 8l1.7 1.7 3-3.4",
  settings: "M2 4h12M2 8h12M2 12h12M5.5 2.5v3M10.5 6.5v3M6.5 10.5v3",
};

export type Icon = keyof typeof paths;

/** Who has to act: nobody (well or quiet), the fleet (handled), or the operator (needs-you). */
export type Tone = "well" | "quiet" | "handled" | "needs-you";

export const icon = (name: Icon, tone?: Tone) =>
  make("svg", { class: `icon ${tone ?? ""}`, viewBox: "0 0 16 16", "aria-hidden": "true" }, make("path", { d: paths[name] }));

export const withIcon = (name: Icon, tone: Tone, ...text: Child[]) =>
  make("span", { class: `with-icon ${tone}` }, icon(name), make("span", {}, text));

export const badge = (name: Icon, tone: Tone, text: string) => make("span", { class: `badge ${tone}` }, icon(name), text);
