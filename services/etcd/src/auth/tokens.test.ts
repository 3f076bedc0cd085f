import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { JwtTokens } from "./jwt.ts";
import { parseTokenSpec } from "./provider.ts";
import { readSigned, sign } from "./signed.ts";
import { SimpleTokens, tokenIndex, tokenPrefix } from "./simple-tokens.ts";

test("a simple token stays valid while it is used, and is invalidated with its user", () => {
  const clock = new FakeClock();
  const tokens = new SimpleTokens(clock, 300);
  const prefix = tokenPrefix(seededRandom(1));
  assert.match(prefix, /^[a-zA-Z]{16}$/);
  tokens.assign(`${prefix}.7`, "alice");
  tokens.assign("other.8", "bob");
  assert.equal(tokenIndex(`${prefix}.7`), 7);
  assert.ok(Number.isNaN(tokenIndex("header.body.signature")));
  for (let i = 0; i < 3; i++) {
    clock.advance(299_000);
    assert.deepEqual(tokens.verify(`${prefix}.7`, 5), { user: "alice", revision: 5 });
  }
  assert.equal(tokens.verify("other.8", 5), undefined, "an unused token expires");
  assert.equal(tokens.verify("guess.7", 5), undefined);
  tokens.invalidateUser("alice");
  assert.equal(tokens.verify(`${prefix}.7`, 5), undefined);
});

const pair = ({ publicKey, privateKey }: { publicKey: KeyObject; privateKey: KeyObject }) => ({
  publicKey: Buffer.from(publicKey.export({ type: "spki", format: "pem" })),
  privateKey: Buffer.from(privateKey.export({ type: "pkcs8", format: "pem" })),
});
const rsa = pair(generateKeyPairSync("rsa", { modulusLength: 2048 }));
const KEYS: Record<string, { publicKey: Buffer | undefined; privateKey: Buffer }> = {
  RS256: rsa,
  PS384: rsa,
  ES256: pair(generateKeyPairSync("ec", { namedCurve: "P-256" })),
  EdDSA: pair(generateKeyPairSync("ed25519")),
  HS512: { publicKey: undefined, privateKey: Buffer.from("a secret of some length") },
};

for (const [method, keys] of Object.entries(KEYS)) {
  test(`${method} tokens contain the user and the revision, and cannot be changed`, async () => {
    const clock = new FakeClock();
    const tokens = new JwtTokens(clock, { ...keys, method, ttlMs: 60_000 });
    const token = await tokens.issue({ user: "alice", revision: 9 });
    assert.equal(tokens.cached(token), undefined);
    assert.deepEqual(await tokens.verify(token), { user: "alice", revision: 9 });
    assert.deepEqual(tokens.cached(token), { user: "alice", revision: 9 });

    const [head, , signature] = token.split(".");
    const forged = Buffer.from(
      JSON.stringify({ username: "root", revision: 9, exp: 9e9 }),
    ).toString("base64url");
    const none = Buffer.from(JSON.stringify({ alg: "none" })).toString("base64url");
    for (const wrong of [
      `${head}.${forged}.${signature}`,
      `${none}.${forged}.`,
      `${none}.${forged}.${signature}`,
      "x",
      "a.b.c",
      `${token}.x`,
    ]) {
      assert.equal(await tokens.verify(wrong), undefined, wrong);
    }

    clock.advance(61_000);
    assert.equal(tokens.cached(token), undefined, "expired");
    assert.equal(await tokens.verify(token), undefined, "expired");
  });
}

test("a member that has only the public key can check tokens but not issue them", async () => {
  const clock = new FakeClock();
  const signer = new JwtTokens(clock, { ...rsa, method: "RS256", ttlMs: 60_000 });
  const verifyOnly = new JwtTokens(clock, {
    publicKey: rsa.publicKey,
    privateKey: undefined,
    method: "RS256",
    ttlMs: 60_000,
  });
  assert.deepEqual(await verifyOnly.verify(await signer.issue({ user: "a", revision: 1 })), {
    user: "a",
    revision: 1,
  });
  await assert.rejects(verifyOnly.issue({ user: "a", revision: 1 }), /priv-key/);
});

test("a key that doesn't match the sign method is rejected at startup", () => {
  for (const method of ["ES256", "EdDSA"]) {
    assert.throws(
      () => new JwtTokens(new FakeClock(), { ...rsa, method, ttlMs: 1000 }),
      /sign-method \w+ needs an/,
    );
  }
});

test("--auth-token is parsed as in etcd", () => {
  assert.deepEqual(parseTokenSpec("simple"), { kind: "simple" });
  assert.deepEqual(parseTokenSpec("jwt,pub-key=a,priv-key=b,sign-method=RS256,ttl=10m"), {
    kind: "jwt",
    method: "RS256",
    ttlMs: 600_000,
    publicKeyFile: "a",
    privateKeyFile: "b",
  });
  for (const wrong of [
    "magic",
    "jwt",
    "jwt,sign-method=RS256,x=1",
    "jwt,sign-method=RS256,ttl=x",
    "jwt,sign-method=a,sign-method=b",
  ]) {
    assert.throws(() => parseTokenSpec(wrong), /--auth-token/, wrong);
  }
});

test("a signed command keeps its user, its kind and its payload", () => {
  const authInfo = { user: "ällice", revision: 2 ** 40 };
  assert.deepEqual(readSigned(sign(authInfo, "put", Buffer.from([1, 2, 3]))), {
    kind: "put",
    authInfo,
    payload: Buffer.from([1, 2, 3]),
  });
});
