// Creates, changes, lists and removes a user. Needs NEXALOAK_API, and in NEXALOAK_TOKEN a token with the scope "users".
import { randomUUID } from "node:crypto";
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";

type Problem = components["schemas"]["Problem"];

const api = createClient<paths>({
  baseUrl: process.env.NEXALOAK_API,
  headers: { Authorization: `Bearer ${process.env.NEXALOAK_TOKEN}` },
});

function unwrap<T>({ data, error }: { data?: T; error?: Problem }): T {
  if (data === undefined) {
    throw new Error(`${error?.code}: ${error?.detail}`);
  }
  return data;
}

const name = "shop/1042";
const params = { path: { name } };

// After a timeout or a 503, send the same request with the same key, to any voter.
const header = { "Idempotency-Key": randomUUID() };
const body = { name, quotaBytes: 50 * 2 ** 30, expiresAt: "2099-01-31T00:00:00Z" };
const created = unwrap(await api.POST("/api/v2/users", { params: { header }, body }));
const repeated = unwrap(await api.POST("/api/v2/users", { params: { header }, body }));
console.log(`created ${created.name}, ${created.state} until ${created.expiresAt}; same user on retry: ${repeated.uuid === created.uuid}`);

const changed = unwrap(await api.PATCH("/api/v2/users/{name}", { params, body: { enabled: false, quotaBytes: null } }));
console.log(`changed to ${changed.state}, quota ${changed.quotaBytes ?? "unlimited"}`);

let cursor: string | undefined;
do {
  const page = unwrap(await api.GET("/api/v2/users", { params: { query: { state: "disabled", cursor } } }));
  page.items.forEach((user) => console.log(`listed ${user.name}`));
  cursor = page.nextCursor ?? undefined;
} while (cursor);

unwrap(await api.DELETE("/api/v2/users/{name}", { params }));
const { error } = await api.GET("/api/v2/users/{name}", { params });
console.log(`after removal: ${error?.code}`);
