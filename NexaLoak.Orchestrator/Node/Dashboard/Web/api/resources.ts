import { redraw } from "../ui/dom.js";
import { ApiError, call, messageOf, type RequestOf, type ResponseOf, type Route, transferredBytes } from "./client.js";

/** What is known of a resource. After a failed refresh, it has both its last value and the error. */
export interface Loaded<Value> {
  value?: Value;
  error?: string;
  /** The server says that the resource does not exist. */
  isMissing?: boolean;
}

interface Options<Value> {
  /** Show the previous request's value until this one's arrives, as when a list is filtered. */
  keepsPrevious?: boolean;
  /** The value changes only together with this text, so it needs no other refresh. */
  version?: string;
  /** While this holds, the resource is refreshed every few seconds. */
  isInProgress?: (value: Value) => boolean;
}

interface Entry extends Loaded<unknown> {
  request: string;
  calls: number;
  isUsed: boolean;
  isConstant?: boolean;
  fetch: () => Promise<void>;
}

const pollBytesPerSecond = 400;
const minPollSeconds = 15;
const progressMs = 3000;
const entries = new Map<string, Entry>();

/** Returns a resource for the page that is being drawn. It is fetched, and kept current for as long as the page asks for it. */
export function load<R extends Route>(route: R, request: RequestOf<R>, options: Options<ResponseOf<R>> = {}): Loaded<ResponseOf<R>> {
  const text = JSON.stringify([request, options.version]);
  const key = options.keepsPrevious ? route : route + text;
  let entry = entries.get(key);
  if (entry?.request !== text) {
    const created: Entry = { request: text, calls: 0, isUsed: true, isConstant: "version" in options, value: entry?.value, fetch };
    entries.set(key, entry = created);
    void fetch();

    async function fetch(): Promise<void> {
      const number = ++created.calls;
      const isLatest = () => number === created.calls && entries.get(key) === created;
      const result: Loaded<ResponseOf<R>> = await call(route, request).then(
        value => ({ value, error: undefined, isMissing: false }),
        (error: unknown) => ({ error: messageOf(error), isMissing: error instanceof ApiError && error.status === 404 }));
      if (!isLatest()) return;
      Object.assign(created, result);
      redraw();
      if (result.value && options.isInProgress?.(result.value)) setTimeout(() => isLatest() && !document.hidden && fetch(), progressMs);
    }
  }
  entry.isUsed = true;
  return entry as Loaded<ResponseOf<R>>;
}

/** Drops the resources that the page did not ask for while it was drawn. */
export function sweep(): void {
  for (const [key, entry] of entries) {
    if (!entry.isUsed) entries.delete(key);
    entry.isUsed = false;
  }
}

export const forget = () => entries.clear();

export async function refresh(): Promise<void> {
  await Promise.all([...entries.values()].filter(entry => !entry.isConstant || entry.error).map(entry => entry.fetch()));
}

/** Refreshes within a fixed bandwidth: the more one round transfers, the later the next starts. */
export async function poll(): Promise<void> {
  const before = transferredBytes;
  if (!document.hidden) await refresh();
  setTimeout(poll, 1000 * Math.max(minPollSeconds, (transferredBytes - before) / pollBytesPerSecond));
}
