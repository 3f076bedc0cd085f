import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { bootstrapTokenAuthenticator } from "./bootstrap-token.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

test("a bootstrap token is only accepted if all fields of its Secret are valid", async () => {
  const clock = new FakeClock();

  const buildToken = (more: Record<string, string>) => {
    const fields = {
      "token-id": "abcdef",
      "token-secret": "0123456789abcdef",
      "usage-bootstrap-authentication": "true",
      ...more,
    };
    const data = Object.fromEntries(
      Object.entries(fields).map(([name, text]) => [name, base64(text)]),
    );
    const metadata = { name: "bootstrap-token-abcdef", namespace: "kube-system" };
    const store = new MemoryStore().seed("secrets", {
      metadata,
      type: "bootstrap.kubernetes.io/token",
      data,
    });
    return bootstrapTokenAuthenticator(store, clock)("abcdef.0123456789abcdef");
  };

  assert.deepEqual(await buildToken({}), {
    name: "system:bootstrap:abcdef",
    groups: ["system:bootstrappers"],
  });
  const groups = "system:bootstrappers:kubeadm:default-node-token";
  assert.deepEqual((await buildToken({ "auth-extra-groups": groups }))!.groups, [
    "system:bootstrappers",
    groups,
  ]);

  assert.equal(await buildToken({ "auth-extra-groups": `${groups},system:masters` }), undefined);
  assert.equal(await buildToken({ "token-secret": "ä".repeat(16) }), undefined);
  assert.equal(await buildToken({ expiration: "2024-12-31T00:00:00Z" }), undefined);
  assert.equal(await buildToken({ expiration: "soon" }), undefined);
  assert.equal(
    await buildToken({ expiration: "2999-01-01" }),
    undefined,
    "a date without a time is no valid expiration",
  );
  assert.ok(await buildToken({ expiration: "2999-01-01T00:00:00+01:00" }));
});
