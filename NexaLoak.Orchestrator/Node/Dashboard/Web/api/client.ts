import { templateOf, translated } from "../texts/messages.js";
import { isolate, t } from "../texts/translate.js";
import type { Operations, Problem } from "./schema.js";

export type Route = keyof Operations;
export type RequestOf<R extends Route> = Operations[R]["request"];
export type ResponseOf<R extends Route> = Operations[R]["response"];

export interface CallOptions {
  /** Attempts that share this idempotency key are applied only once. */
  key?: string;
  dryRun?: boolean;
  upload?: Blob;
}

/** A failed request, with a message for the operator. The status is 0 if there was no response. */
export class ApiError extends Error {
  /** The line of the sent text that the error is about. */
  readonly line: number | undefined;

  constructor(message: string, readonly status = 0, options?: ErrorOptions & { problem?: Problem }) {
    super(message, options);
    this.line = Number(options?.problem?.message?.args?.line?.text) || undefined;
  }
}

export const messageOf = (error: unknown) => error instanceof Error ? error.message : String(error);

const timeoutMs = 45000;
const headerBytes = 1500;
const tokenKey = "nexaloak";

// The server's texts for these are about idempotency keys, which the operator never sees.
const repeatCodes: Problem["code"][] = ["idempotency_key_reused", "credential_already_issued", "result_unavailable"];

// Over plain HTTP the origin is a tunnel's local port, which another program may get later.
const tokenStorage = location.protocol === "https:" ? localStorage : sessionStorage;

export const storedToken = () => tokenStorage.getItem(tokenKey);
export const storeToken = (token: string | null) => token ? tokenStorage.setItem(tokenKey, token) : tokenStorage.removeItem(tokenKey);
export const credentials = (): Record<string, string> => storedToken() ? { Authorization: `Bearer ${storedToken()}` } : {};

/** An estimate of all bytes that requests have transferred. */
export let transferredBytes = 0;

/** Gets the event "refused" when the server rejects the stored token. */
export const tokenEvents = new EventTarget();

/** Calls an operation. Each field of the request goes into the path, the query or the body, as the API expects it. */
export async function call<R extends Route>(route: R, request: RequestOf<R>, options: CallOptions = {}): Promise<ResponseOf<R>> {
  const [method = "", template = ""] = route.split(" ");
  const fields = Object.entries(request).filter(([name, value]) => value !== undefined && !template.includes(`{${name}}`));
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => pathSegment(String(Reflect.get(request, name))));
  const hasJsonBody = !options.upload && method !== "GET" && method !== "DELETE";
  const query = new URLSearchParams(hasJsonBody ? [] : fields.map(([name, value]) => [name, String(value)]));
  if (options.dryRun) query.set("dryRun", "true");

  // The form for tokens shows its own warning, which the operator can accept.
  const handling = route === "PUT /tokens/{name}" ? "lenient" : "strict";
  const { response, content } = await send(`api/v2${path}${String(query) && `?${query}`}`, {
    method,
    headers: { ...credentials(), Prefer: `handling=${handling}`, ...options.key && { "Idempotency-Key": options.key } },
    body: hasJsonBody ? JSON.stringify(Object.fromEntries(fields)) : options.upload,
  });
  const fileName = /filename="?([^";]+)/.exec(response.headers.get("Content-Disposition") ?? "")?.[1];
  if (response.ok && fileName) return new File([content], fileName) as ResponseOf<R>;
  const json: unknown = content.type.includes("json") ? JSON.parse(await content.text()) : undefined;
  if (response.ok && json) return json as ResponseOf<R>;
  throw new ApiError(json ? describe(json as Problem) : t("The server answered {status}. Try again.", { status: response.status }),
    response.status, { problem: json as Problem | undefined });
}

async function send(url: string, init: RequestInit): Promise<{ response: Response; content: Blob }> {
  const token = storedToken();
  const timeout = new AbortController();
  // Files take as long as the connection needs, so the limit covers neither an upload nor a response that has begun.
  const timer = init.body instanceof Blob ? undefined : setTimeout(() => timeout.abort(), timeoutMs);
  try {
    const response = await fetch(url, { ...init, signal: timeout.signal, cache: "no-store" });
    if (response.headers.has("Content-Disposition")) clearTimeout(timer);
    const content = await response.blob();
    transferredBytes += content.size + url.length + headerBytes;
    if (response.status === 401 && token && token === storedToken() && !url.endsWith("/login")) {
      tokenEvents.dispatchEvent(new Event("refused"));
    }
    return { response, content };
  } catch (cause) {
    throw new ApiError(t("The server did not answer. Try again."), 0, { cause });
  } finally {
    clearTimeout(timer);
  }
}

function pathSegment(name: string): string {
  // Browsers resolve "." and ".." in a path, also when they are percent-encoded.
  if (/^\.\.?$/.test(name)) throw new ApiError(t("This name cannot be part of a URL. Select the user in the list to make changes."), 400);
  return encodeURIComponent(name);
}

function describe({ code, detail, message }: Problem): string {
  if (repeatCodes.includes(code)) return t("An earlier attempt in this dialog was applied. Close the dialog, and check the result.");
  if (code === "unauthorized" && !message?.code) return t("You are logged out.");
  if (message && (message.parts ?? [message]).some(part => templateOf(part.code))) return translated(message);
  const title = templateOf(`error_${code}`);
  return title ? `${title}\n${isolate(detail)}` : detail;
}
