import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import type { Credentials } from "../request/call.ts";
import { parseRequestInfo } from "../request/request-info.ts";
import { createAuthenticator } from "./authenticator.ts";

function setup(tokens: ReadonlySet<string>) {
  const clock = new FakeClock();
  const logged: string[] = [];
  const authenticator = createAuthenticator(
    [
      async (token, audiences) =>
        tokens.has(token) ? { user: { name: token, groups: [] }, audiences } : undefined,
    ],
    {
      clock,
      logRejection: (reason) => logged.push(reason),
      allowsAnonymous: () => true,
      audiences: ["api"],
      frontProxies: [],
    },
  );

  const info = parseRequestInfo("GET", "/api", new URLSearchParams());
  const identify = (credentials: Credentials) =>
    authenticator.authenticate({ credentials, info, annotations: {}, warnings: [] }).then(
      ({ name }) => name,
      ({ message }) => message,
    );
  return { clock, logged, identify };
}

test("a revoked token works for ten more seconds, and a rejection isn't remembered", async () => {
  const tokens = new Set<string>();
  const { clock, logged, identify } = setup(tokens);
  assert.equal(await identify({ bearerToken: "jane" }), "Unauthorized");
  assert.deepEqual(logged, ["invalid bearer token"]);

  tokens.add("jane");
  assert.equal(await identify({ bearerToken: "jane" }), "jane");
  tokens.clear();
  clock.advance(9999);
  assert.equal(await identify({ bearerToken: "jane" }), "jane");
  clock.advance(1);
  assert.equal(await identify({ bearerToken: "jane" }), "Unauthorized");
});

test("a certificate stops working when it expires, also on an open connection", async () => {
  const { clock, logged, identify } = setup(new Set());
  const notAfterMs = clock.now() + 1000;
  const certificate = { commonName: "jane", organizations: [], fingerprint: "", notAfterMs };
  assert.equal(await identify({ certificate }), "jane");
  clock.advance(1001);
  assert.equal(await identify({ certificate }), "Unauthorized");
  assert.match(logged.join(), /certificate has expired/);
});
