import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { resourcePrefix } from "../storage/keys.ts";
import { hasEtcdctl } from "./etcd.ts";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PLAIN = "/api/v1/namespaces/default/configmaps/plain";
const SECRETS = "/api/v1/namespaces/default/secrets";
const key = (fill: number) => Buffer.alloc(32, fill).toString("base64");
const config = (keys: [string, number][]) =>
  JSON.stringify({
    kind: "EncryptionConfiguration",
    apiVersion: "apiserver.config.k8s.io/v1",
    resources: [
      {
        resources: ["secrets"],
        providers: [
          { aesgcm: { keys: keys.map(([name, fill]) => ({ name, secret: key(fill) })) } },
          { identity: {} },
        ],
      },
      {
        resources: ["*.apps"],
        providers: [{ aesgcm: { keys: [{ name: "apps", secret: key(7) }] } }],
      },
    ],
  });

describe("encryption at rest", { skip: !hasEtcdctl() && "needs etcd" }, () => {
  const harness = new Harness({
    flags: (dir) => [
      `--encryption-provider-config=${join(dir, "encryption.json")}`,
      "--encryption-provider-config-automatic-reload",
    ],
  });
  const configure = (...keys: [string, number][]) =>
    writeFileSync(join(harness.dir, "encryption.json"), config(keys));
  let rest: Rest;
  before(async () => {
    configure(["key1", 1]);
    await harness.start(1);
    rest = new Rest(harness);
  });
  after(() => {
    rest?.close();
    harness.stop();
  });

  /** Returns the raw value in etcd. */
  function stored(dir: string, name: string): string {
    const key = resourcePrefix(dir, "default") + name;
    const { stdout } = spawnSync(
      "etcdctl",
      ["--endpoints", harness.etcdUrl, "get", "--print-value-only", key],
      {
        env: { ...process.env, ETCDCTL_API: "3" },
        encoding: "latin1",
      },
    );
    return stdout;
  }

  test("a secret is encrypted in etcd, and users with permission read it as plain text", async () => {
    await rest.call("POST", SECRETS, {
      metadata: { name: "a" },
      stringData: { password: "correct horse" },
    });
    const raw = stored("secrets", "a");
    assert.match(raw, /^k8s:enc:aesgcm:v1:key1:/);
    assert.ok(!raw.includes("password") && !raw.includes("default"), "nothing of it is readable");
    const { body } = await rest.call("GET", `${SECRETS}/a`);
    assert.equal(Buffer.from(body.data.password, "base64").toString(), "correct horse");
    await rest.call("POST", "/api/v1/namespaces/default/configmaps", {
      metadata: { name: "plain" },
    });
    assert.match(stored("configmaps", "plain"), /^\{/);
  });

  test("a new first key is used without a restart, and values of the old key stay readable and are encrypted again by any update", async () => {
    await rest.call("POST", SECRETS, { metadata: { name: "old" }, stringData: { n: "1" } });
    configure(["key2", 2], ["key1", 1]);
    let attempts = 0;
    await eventually("a new secret is encrypted with the new key", async () => {
      const name = `new-${attempts++}`;
      await rest.call("POST", SECRETS, { metadata: { name } });
      return stored("secrets", name).startsWith("k8s:enc:aesgcm:v1:key2:");
    });
    assert.match(stored("secrets", "old"), /^k8s:enc:aesgcm:v1:key1:/);
    await harness.restart(0);
    const { body } = await rest.call("GET", `${SECRETS}/old`);
    assert.equal(body.data.n, Buffer.from("1").toString("base64"));
    // This is `kubectl get secrets -o json | kubectl replace -f -`.
    // It changes nothing, but encrypts all secrets with the new key.
    const replaced = await rest.call("PUT", `${SECRETS}/old`, body);
    assert.equal(replaced.status, 200, JSON.stringify(replaced.body));
    assert.match(stored("secrets", "old"), /^k8s:enc:aesgcm:v1:key2:/);
  });

  test("if the key of a secret is missing, secrets can't be listed and the server isn't ready", async () => {
    configure(["key3", 3]);
    await harness.kill(0, "SIGKILL");
    harness.startReplica(0);
    const get = (path: string) => rest.call("GET", path);
    await eventually("the server to respond", async () => (await get(PLAIN)).status === 200);

    const { status, body } = await get(`${SECRETS}/old`);
    assert.deepEqual(
      [status, body.message],
      [500, "Internal error occurred: no matching prefix found"],
    );
    assert.match((await get(`${SECRETS}?limit=500`)).body.message, /unable to transform key "/);
    assert.equal((await get(SECRETS)).status, 429);
    assert.equal((await get("/readyz/informer-sync")).status, 500);
    assert.match(
      readFileSync(join(harness.dir, "apiserver-0.log"), "utf8"),
      /cacher \(secrets\): unexpected ListAndWatch error/,
    );
  });
});
