// Takes one account after another through its life, without retries, until standard input ends. Prints each finished name.
import assert from "node:assert/strict";
import process from "node:process";
import { MarzbanSDK } from "marzban-sdk";

const month = 30 * 86_400;
const { NEXALOAK_API: baseUrl, NEXALOAK_TOKEN: password } = process.env;
const { user: users } = new MarzbanSDK({ baseUrl, username: "shop", password, retries: 0 });
process.stdin.resume();

for (let order = 1; !process.stdin.readableEnded; order++) {
  const username = `order_${order}`;
  const expire = Math.floor(Date.now() / 1000) + month;
  const created = await users.addUser({ username, expire, data_limit: 2 ** 30, proxies: { vless: {} } });
  assert.deepEqual([created.status, created.expire, created.data_limit], ["active", expire, 2 ** 30]);

  const read = await users.getUser(username);
  const extended = await users.modifyUser(username, { ...read, expire: read.expire + month });
  assert.deepEqual(extended, { ...created, expire: expire + month });
  assert.equal((await users.resetUserDataUsage(username)).used_traffic, 0);

  await users.removeUser(username);
  await assert.rejects(users.getUser(username), (error) => error.response.data.detail === "User not found");
  process.stdout.write(`${username}\n`);
}
