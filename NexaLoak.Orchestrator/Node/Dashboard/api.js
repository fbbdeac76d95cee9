"use strict";
/* global credentials, endSession */
/* Requests to the API, and polling within a fixed bandwidth. */

const headerBytes = 1500, pollBytesPerSecond = 400, minPollSeconds = 15, timeoutMs = 45000;
let transferredBytes = 0;

/* Returns the JSON of the response, or throws an error with a message for the operator and the HTTP status. */
async function request(path, { method = "GET", body, key } = {}) {
  const headers = { Accept: "application/json", ...credentials(), ...key && { "Idempotency-Key": key } };
  let response, content;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    response = await fetch(`api/${path}`, { method, headers, signal, body: body && JSON.stringify(body), cache: "no-store" });
    content = await response.blob();
  } catch (cause) {
    throw new Error(`The server did not answer. Try again${key ? " in this dialog: the change is applied only once" : ""}.`, { cause });
  }
  transferredBytes += content.size + path.length + headerBytes;
  const json = content.type.includes("json") ? JSON.parse(await content.text()) : null;
  if (response.ok && json) return json;
  if (response.status === 401 && headers.Authorization) endSession();
  throw Object.assign(new Error(json?.detail ?? json?.title ?? `The server answered ${response.status}.`), { status: response.status });
}

/* Browsers resolve "." and ".." in a path, also when they are percent-encoded. */
function userPath(name) {
  if (/^\.\.?$/.test(name)) throw new Error("This name cannot be part of a URL. Select the user in the list to make changes.");
  return `v2/users/${encodeURIComponent(name)}`;
}

/* The more a refresh has transferred, the later the next one starts. */
async function poll(refresh) {
  const before = transferredBytes;
  try {
    if (!document.hidden) await refresh();
  } finally {
    setTimeout(poll, 1000 * Math.max(minPollSeconds, (transferredBytes - before) / pollBytesPerSecond), refresh);
  }
}

/* Returns a function that loads and shows, and that drops a result if it has been called again meanwhile. */
function latestOnly(load, show, fail) {
  let calls = 0;
  return () => {
    const call = ++calls;
    return load().then(result => call === calls && show(result), error => call === calls && fail(error));
  };
}
