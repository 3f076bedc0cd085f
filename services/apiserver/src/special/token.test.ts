import assert from "node:assert/strict";
import { test } from "node:test";
import type { ApiError } from "@flotilla/api";
import type { TokenSpec } from "../authn/service-account/claims.ts";
import type { ServiceAccountTokens } from "../authn/service-account/tokens.ts";
import { serverFixture } from "../registry/testing/fixture.ts";
import type { Call } from "../request/call.ts";
import type { Reply } from "../request/reply.ts";
import { type Lifetimes, tokenRequest } from "./token.ts";

interface TokenResponse {
  status: { expirationTimestamp: string };
  spec: { expirationSeconds: number };
}

const POD = { kind: "Pod", apiVersion: "v1", name: "web", uid: "p1" };
const YEAR = 31_536_000;

/**
 * Requests a token. Returns its lifetime, its warnafter time, the reported expiration, and
 * warnings; or the error.
 */
async function request(spec: object, lifetimes: Partial<Lifetimes> = {}, metadata: object = {}) {
  const { ctx, store, clock } = serverFixture();
  store.seed("serviceaccounts", { metadata: { name: "default", namespace: "ns", uid: "a1" } });
  store.seed("pods", {
    metadata: { name: "web", namespace: "ns", uid: "p1" },
    spec: { serviceAccountName: "default", nodeName: "w1" },
  });

  const issued: TokenSpec[] = [];
  const issue = async (requested: TokenSpec) => ({ token: "t", id: `${issued.push(requested)}` });
  const tokens = { audiences: ["api", "https://api"], issue } as unknown as ServiceAccountTokens;

  const body = { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", metadata, spec };
  const call = {
    info: { verb: "create", namespace: "ns", name: "default", subresource: "token" },
    query: new URLSearchParams(),
    user: { name: "jane", groups: [] },
    userAgent: "test",
    warnings: [],
    annotations: {},
    body: async () => Buffer.from(JSON.stringify(body)),
  } as unknown as Call;
  const accounts = ctx.definitions.get("", "v1", "serviceaccounts");
  const operation = tokenRequest(tokens, {
    maxExpirationSeconds: 0,
    extendExpiration: true,
    ...lifetimes,
  });

  try {
    const { object } = (await operation(ctx, call, accounts)) as Reply & { object: object };
    const { expirationSeconds, warnAfterSeconds, node } = issued[0]!;
    const renew =
      (Date.parse((object as TokenResponse).status.expirationTimestamp) - clock.now()) / 1000;
    return [
      expirationSeconds,
      warnAfterSeconds,
      renew,
      ...call.warnings,
      ...(node ? [node.name] : []),
    ];
  } catch (error) {
    return (error as ApiError).message;
  }
}

test("a token that admission injects into a pod is valid for a year, but should be renewed after an hour", async () => {
  const spec = { expirationSeconds: 3607, boundObjectRef: POD };
  assert.deepEqual(await request(spec), [YEAR, 3607, 3607, "w1"]);
  assert.deepEqual(await request({ ...spec, audiences: ["https://api"] }), [
    YEAR,
    3607,
    3607,
    "w1",
  ]);
  assert.deepEqual(await request(spec, { extendExpiration: false }), [3607, undefined, 3607, "w1"]);
});

test("all other tokens have the requested lifetime", async () => {
  assert.deepEqual(await request({ expirationSeconds: 3607 }), [3607, undefined, 3607]);
  assert.deepEqual(await request({ expirationSeconds: 3600, boundObjectRef: POD }), [
    3600,
    undefined,
    3600,
    "w1",
  ]);
  assert.deepEqual(
    await request({ expirationSeconds: 3607, boundObjectRef: POD, audiences: ["api", "vault"] }),
    [3607, undefined, 3607, "w1"],
  );
});

test("a configured limit shortens a token with a warning, but not the year of a pod's token", async () => {
  const warning = "requested expiration of 9000 seconds shortened to 3607 seconds";
  assert.deepEqual(await request({ expirationSeconds: 9000 }, { maxExpirationSeconds: 3607 }), [
    3607,
    undefined,
    3607,
    warning,
  ]);
  const spec = { expirationSeconds: 3607, boundObjectRef: POD };
  assert.deepEqual(await request(spec, { maxExpirationSeconds: 7200 }), [YEAR, 3607, 3607, "w1"]);
});

test("a request for another account, or for an earlier one of the same name, is rejected", async () => {
  assert.match(
    (await request({}, {}, { name: "other" })) as string,
    /must match the service account name if specified/,
  );
  assert.match(
    (await request({}, {}, { uid: "a0" })) as string,
    /\(a0\) does not match the UID of the service account \(a1\)/,
  );
  assert.match(
    (await request({ expirationSeconds: 599 })) as string,
    /may not specify a duration less than 10 minutes/,
  );
  assert.match(
    (await request({ boundObjectRef: { ...POD, uid: "p0" } })) as string,
    /does not match the UID in record/,
  );
});
