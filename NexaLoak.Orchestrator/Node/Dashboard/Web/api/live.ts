import { redraw } from "../ui/dom.js";
import { setServerTime } from "../ui/format.js";
import { credentials, storedToken, tokenEvents } from "./client.js";
import type { LiveStatus } from "./schema.js";

export type Fleet = LiveStatus & { at: string };

/** The latest status. It stays while the page is disconnected. */
export let fleet: Fleet | undefined;

export let connection: "connecting" | "live" | "lost" | "needsLogin" = "connecting";

/** Aborts the current stream. */
export let stream: AbortController | undefined;

const silenceMs = 10000;
const reconnectMs = 5000;
let heardAt = Date.now();
let askedAt = Date.now();
let graceUntil = 0;

/** Reads the whole status, then patches. The browser's EventSource cannot send a token. */
export async function connect(): Promise<void> {
  stream?.abort();
  const own = stream = new AbortController();
  askedAt = Date.now();
  try {
    const response = await fetch("dashboard/events", { headers: credentials(), signal: own.signal, cache: "no-store" });
    if (response.status === 401) return onRefused();
    if (connection === "needsLogin") connection = "connecting";
    if (response.ok && response.body) await read(response.body);
  } catch (error) {
    // watchConnection reports a network error or an abort as silence.
    if (!(error instanceof TypeError || error instanceof DOMException)) throw error;
  }
  if (!own.signal.aborted) setTimeout(() => stream === own && !document.hidden && connect(), 1000);
}

function onRefused(): void {
  fleet = undefined;
  connection = "needsLogin";
  if (storedToken()) tokenEvents.dispatchEvent(new Event("refused"));
  redraw();
}

async function read(body: NonNullable<Response["body"]>): Promise<void> {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  const status = {};
  let rest = "";
  for (let part = await reader.read(); !part.done; part = await reader.read()) {
    const events = (rest + part.value).split("\n\n");
    rest = events.pop() ?? "";
    for (const event of events) {
      fleet = patched(status, JSON.parse(event.slice("data: ".length)) as object) as Fleet;
      connection = "live";
      heardAt = Date.now();
      setServerTime(fleet.at);
      redraw();
    }
  }
}

/** StatusPatches.cs describes the format. */
function patched(value: object, patch: object): unknown {
  if (Array.isArray(patch)) return patch[0];
  for (const [key, inner] of Object.entries(patch)) Reflect.set(value, key, patched(Reflect.get(value, key) as object, inner as object));
  return value;
}

/** Notices silence, and keeps a hidden page off the network. */
export function watchConnection(): void {
  setInterval(() => {
    const now = Date.now();
    if (document.hidden || connection === "needsLogin" || now - heardAt <= silenceMs) return;
    if (now - askedAt > reconnectMs) void connect();
    if (now > graceUntil) connection = "lost";
    redraw();
  }, 1000);

  document.addEventListener("visibilitychange", () => {
    graceUntil = Date.now() + 3000;
    if (document.hidden) stream?.abort();
    else void connect();
  });
}
