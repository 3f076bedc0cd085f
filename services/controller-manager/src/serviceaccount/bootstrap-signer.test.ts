import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type Secret, Secrets } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { detachedSignature } from "@flotilla/pki";
import { startControllers } from "../testing/controllers.ts";
import { startBootstrapSigner } from "./bootstrap-signer.ts";

const base64 = (text: string) => Buffer.from(text).toString("base64");

test("a signature is the one that kubeadm expects", () => {
  const content = "Hello from the other side. I must have called a thousand times.";
  const signature = detachedSignature(content, { id: "joshua", secret: "my voice is my passcode" });
  assert.equal(
    signature,
    "eyJhbGciOiJIUzI1NiIsImtpZCI6Impvc2h1YSJ9..VShe2taLd-YTrmWuRkcL_8QTNDHYxQIEBsAYYiIj1_8",
  );
});

test("cluster-info has the signature of each valid token that may sign", async () => {
  const c = startControllers([startBootstrapSigner]);

  const token = (id: string, more: Record<string, string> = {}): Secret => {
    const fields = {
      "token-id": id,
      "token-secret": `secret-of-${id}`,
      "usage-bootstrap-signing": "true",
      ...more,
    };
    const data = Object.fromEntries(
      Object.entries(fields).map(([name, text]) => [name, base64(text)]),
    );
    return {
      metadata: { name: `bootstrap-token-${id}`, namespace: "kube-system" },
      type: "bootstrap.kubernetes.io/token",
      data,
    };
  };

  const expiration = rfc3339(c.clock.now() + 60_000);
  c.api.seed(
    Secrets,
    token("always"),
    token("minute", { expiration }),
    token("logins", { "usage-bootstrap-signing": "false" }),
  );
  c.api.seed(
    Secrets,
    token("broken", { expiration: "soon" }),
    token("rename", { "token-id": "others" }),
    token("too-long"),
  );
  const data = { kubeconfig: "config", "jws-kubeconfig-gone": "x" };
  c.api.seed(ConfigMaps, { metadata: { name: "cluster-info", namespace: "kube-public" }, data });

  const found = () => c.api.all(ConfigMaps)[0]!.data!;
  await c.run();
  assert.deepEqual(Object.keys(found()).sort(), [
    "jws-kubeconfig-always",
    "jws-kubeconfig-minute",
    "kubeconfig",
  ]);
  assert.equal(
    found()["jws-kubeconfig-always"],
    detachedSignature("config", { id: "always", secret: "secret-of-always" }),
  );

  await c.run(61_000);
  assert.deepEqual(Object.keys(found()).sort(), ["jws-kubeconfig-always", "kubeconfig"]);

  await c.api.delete(Secrets, "bootstrap-token-always", { namespace: "kube-system" });
  await c.run();
  assert.deepEqual(found(), { kubeconfig: "config" });
  c.stop.abort();
});
