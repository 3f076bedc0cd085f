import assert from "node:assert/strict";
import { createHmac, createSign } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { createCa, issue } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { expectRejection, expectSuccess, prepareVictim, SECRETS } from "./attacks.ts";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";

const env = () => ({ nowMs: Date.now(), random: systemRandom });
const base64url = (value: object | string | Buffer) =>
  Buffer.from(
    typeof value === "object" && !Buffer.isBuffer(value) ? JSON.stringify(value) : value,
  ).toString("base64url");

describe("attacks on the API server with wrong credentials", () => {
  const harness: Harness = new Harness({
    flags: (dir) => {
      writeFileSync(join(dir, "tokens.csv"), "static-token,robot,7,robots\n");
      return [`--token-auth-file=${join(dir, "tokens.csv")}`, "--enable-bootstrap-token-auth"];
    },
  });
  let admin: Caller;
  let nobody: Caller;
  before(async () => {
    await harness.start(1);
    admin = await prepareVictim(harness);
    nobody = new Caller(harness);
  });
  after(() => harness.stop());

  const withToken = (token: string) => new Caller(harness, { token });

  test("without credentials: anonymous users can read very little", async () => {
    await expectRejection(
      403,
      nobody.request(SECRETS),
      /User "system:anonymous" cannot list resource "secrets"/,
    );
    assert.equal((await nobody.request("/version")).status, 200);
    assert.equal((await nobody.request("/healthz")).status, 200);
    await expectRejection(403, nobody.request("/metrics"));
    await expectRejection(403, nobody.request("/api"));
  });

  test("certificates: of another CA, expired, not yet valid, or for servers", async () => {
    const otherCa = createCa("kubernetes", env());
    const masters = {
      subject: { commonName: "root", organizations: ["system:masters"] },
      usages: ["client" as const],
    };
    await expectRejection(
      401,
      new Caller(harness, issue(otherCa, masters, env())).request(SECRETS),
    );

    const { ca } = harness.cas;
    const past = { ...env(), nowMs: Date.now() - 10 * 86_400_000 };
    await expectRejection(
      401,
      new Caller(harness, issue(ca, { ...masters, validityMs: 86_400_000 }, past)).request(SECRETS),
    );
    const future = { ...env(), nowMs: Date.now() + 10 * 86_400_000 };
    await expectRejection(401, new Caller(harness, issue(ca, masters, future)).request(SECRETS));
    await expectRejection(
      401,
      new Caller(harness, issue(ca, { ...masters, usages: ["server"] }, env())).request(SECRETS),
    );

    assert.equal(
      (await new Caller(harness, issue(ca, masters, env())).request(SECRETS)).status,
      200,
    );
  });

  /** Waits until the server no longer remembers that it has accepted a token. */
  const waitUntilRejected = (token: string) =>
    eventually("a 401", async () => (await withToken(token).request(SECRETS)).status === 401);

  test("tokens: unknown, forged, expired, for another audience, or of deleted objects", async () => {
    await expectSuccess(
      admin.post("/api/v1/namespaces/own/serviceaccounts", { metadata: { name: "bot" } }),
    );
    const path = "/api/v1/namespaces/own/serviceaccounts/bot/token";
    const good = (await expectSuccess(admin.post(path, { spec: {} }))).json.status.token as string;
    await expectRejection(403, withToken(good).request(SECRETS), /system:serviceaccount:own:bot/);

    const [head, body, signature] = good.split(".") as [string, string, string];
    const claims = JSON.parse(Buffer.from(body, "base64url").toString());
    const header = JSON.parse(Buffer.from(head, "base64url").toString());
    const key = harness.cas.serviceAccount;
    const sign = (expected: object, pem = key.privatePem) => {
      const text = `${base64url(header)}.${base64url(expected)}`;
      const dsa = header.alg.startsWith("ES")
        ? { key: pem, dsaEncoding: "ieee-p1363" as const }
        : pem;
      return `${text}.${createSign("SHA256").update(text).sign(dsa).toString("base64url")}`;
    };

    const other = issue(
      createCa("x", env()),
      { subject: { commonName: "x" }, usages: ["client"] },
      env(),
    );
    const masters = { ...claims, sub: "system:serviceaccount:kube-system:admin" };
    const none = base64url({ ...header, alg: "none" });
    const hmac = `${base64url({ ...header, alg: "HS256" })}.${body}`;
    const table: Record<string, string> = {
      garbage: "abc",
      "no JWT": "a.b.c",
      "another body under the signature": `${head}.${base64url(masters)}.${signature}`,
      "no algorithm": `${none}.${body}.`,
      "the public key as a secret": `${hmac}.${createHmac("sha256", key.publicPem).update(hmac).digest("base64url")}`,
      expired: sign({ ...claims, exp: Math.floor(Date.now() / 1000) - 60 }),
      "not yet valid": sign({ ...claims, nbf: Math.floor(Date.now() / 1000) + 3_600 }),
      "another audience": sign({ ...claims, aud: ["vault"] }),
      "another issuer": sign({ ...claims, iss: "https://elsewhere" }),
      "a service account with another UID": sign({
        ...claims,
        "kubernetes.io": { ...claims["kubernetes.io"], serviceaccount: { name: "bot", uid: "0" } },
      }),
      "an unknown bootstrap token": "abcdef.0123456789abcdef",
    };
    if (header.alg.startsWith("ES") === other.key.includes("EC")) {
      table["signed with another key"] = sign(claims, other.key);
    }

    assert.equal(
      (await withToken(sign(claims)).request(SECRETS)).status,
      403,
      "the test signs as the server does",
    );
    for (const [what, token] of Object.entries(table)) {
      assert.equal((await withToken(token).request(SECRETS)).status, 401, what);
    }

    await expectSuccess(admin.delete("/api/v1/namespaces/own/serviceaccounts/bot"));
    await waitUntilRejected(good);
  });

  test("a token for a pod or a secret becomes invalid when that is deleted, and TokenReview checks audiences", async () => {
    const own = "/api/v1/namespaces/own";
    await expectSuccess(admin.post(`${own}/secrets`, { metadata: { name: "bound" } }));
    const spec = { audiences: ["vault", "https://kubernetes.default.svc.cluster.local"] };
    const boundObjectRef = { kind: "Secret", apiVersion: "v1", name: "bound" };
    const { json } = await expectSuccess(
      admin.post(`${own}/serviceaccounts/default/token`, { spec: { ...spec, boundObjectRef } }),
    );
    const { token } = json.status;
    await expectRejection(403, withToken(token).request(SECRETS));

    const review = async (expected: object) =>
      (
        await expectSuccess(
          admin.post("/apis/authentication.k8s.io/v1/tokenreviews", {
            spec: { token, ...expected },
          }),
        )
      ).json.status;
    assert.deepEqual((await review({ audiences: ["vault", "bank"] })).audiences, ["vault"]);
    assert.equal((await review({ audiences: ["bank"] })).authenticated, undefined);
    assert.equal((await review({})).user.username, "system:serviceaccount:own:default");

    const robot = { token: "static-token" };
    assert.equal((await review({ ...robot })).user.username, "robot");
    assert.equal(
      (await review({ ...robot, audiences: ["bank"] })).authenticated,
      undefined,
      "a static token is for the API alone",
    );

    await expectSuccess(admin.delete(`${own}/secrets/bound`));
    await waitUntilRejected(token);
  });
});
