import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { test } from "node:test";
import { isAuthenticated } from "@flotilla/classroom/links.ts";
import { Authenticator } from "@flotilla/dashboard-server/http/auth.ts";

test("the classroom's proxy accepts the cookie that the dashboard sets", () => {
  const headers = new Authenticator("secret").login({ url: "/?token=secret" } as IncomingMessage)!;
  const cookie = headers["set-cookie"]!.split(";")[0];
  assert.equal(isAuthenticated({ url: headers["location"], headers: { cookie } }, "secret"), true);
});
