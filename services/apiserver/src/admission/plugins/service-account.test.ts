import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import {
  admit,
  attributesFor,
  buildPod,
  filledPod,
  MemoryStore,
  PODS,
} from "../testing/fixture.ts";
import { serviceAccount } from "./service-account.ts";

test("a container that was added later uses the existing token volume; a mirror pod can't refer to secrets", async () => {
  const store = new MemoryStore().seed("serviceaccounts", {
    metadata: { name: "default", namespace: "ns" },
  });
  const plugin = serviceAccount({ store: store as never, random: seededRandom(1) });

  const spec = await filledPod(plugin, {});
  spec["containers"].push({ name: "late" });
  await admit(plugin, PODS, { metadata: { name: "x" }, spec });
  assert.equal(spec["volumes"].length, 1);
  assert.deepEqual(
    spec["containers"].map(({ volumeMounts }: any) => volumeMounts.map(({ name }: any) => name)),
    [[spec["volumes"][0].name], [spec["volumes"][0].name]],
  );

  const mirror = (volume: object) =>
    admit(
      plugin,
      PODS,
      buildPod(
        { volumes: [{ name: "v", ...volume }] },
        { annotations: { "kubernetes.io/config.mirror": "x" } },
      ),
    );
  assert.match(
    await mirror({ secret: { secretName: "s" } }),
    /a mirror pod may not reference secrets/,
  );
  assert.match(
    await mirror({ projected: { sources: [{ serviceAccountToken: { path: "t" } }] } }),
    /may not use ServiceAccountToken volume projections/,
  );
  assert.equal(await mirror({ emptyDir: {} }), "");
});

test("a service account can limit its pods to the secrets that it lists", async () => {
  const account = (name: string, enforce: string) => ({
    metadata: {
      name,
      namespace: "ns",
      annotations: { "kubernetes.io/enforce-mountable-secrets": enforce },
    },
    secrets: [{ name: "own" }],
    imagePullSecrets: [{ name: "registry" }],
  });
  const store = new MemoryStore().seed(
    "serviceaccounts",
    account("default", "true"),
    account("free", "false"),
  );
  const plugin = serviceAccount({ store: store as never, random: seededRandom(1) });
  const create = (spec: object) => admit(plugin, PODS, buildPod(spec));
  const volumes = (secretName: string) => [{ name: "v", secret: { secretName } }];
  const env = (name: string) => [
    { name: "c", env: [{ name: "E", valueFrom: { secretKeyRef: { name, key: "k" } } }] },
  ];
  const envFrom = (name: string) => [{ name: "c", envFrom: [{ secretRef: { name } }] }];
  assert.equal(
    await create({
      volumes: volumes("own"),
      containers: env("own"),
      initContainers: envFrom("own"),
    }),
    "",
  );
  assert.equal(await create({ volumes: volumes("other"), serviceAccountName: "free" }), "");
  assert.equal(
    await create({ volumes: volumes("other") }),
    'pods "x" is forbidden: volume with secret.secretName="other" is not allowed because service account default does not reference that secret',
  );
  assert.match(
    await create({ containers: env("other") }),
    /: container c with envVar E referencing secret.secretName="other"/,
  );
  assert.match(
    await create({ initContainers: envFrom("other") }),
    /: init container c with envFrom referencing/,
  );
  assert.match(
    await create({ imagePullSecrets: [{ name: "own" }] }),
    /imagePullSecrets\[0\].name="own" is not allowed/,
  );

  const debug = (ephemeralContainers: object[]) => {
    const pod = buildPod({
      serviceAccountName: "default",
      volumes: volumes("other"),
      ephemeralContainers,
    });
    return admit(
      plugin,
      { ...PODS, operation: "UPDATE", subresource: "ephemeralcontainers" },
      pod,
      pod,
    );
  };
  assert.equal(await debug(env("own")), "");
  assert.match(await debug(envFrom("other")), /: ephemeral container c with envFrom referencing/);
});

test("a service account set by a webhook must also exist", async () => {
  const plugin = serviceAccount({ store: new MemoryStore() as never, random: seededRandom(1) });
  const validate = async () =>
    plugin.validate!(
      attributesFor(PODS),
      buildPod({ serviceAccountName: "gone" }) as never,
      undefined,
    );
  await assert.rejects(validate, /serviceaccount "gone" not found/);
});
