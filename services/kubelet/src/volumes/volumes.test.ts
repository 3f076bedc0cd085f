import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Pod } from "../pods/pod.ts";
import { writeAtomically } from "./atomic-writer.ts";
import { volumeFiles } from "./files.ts";
import { memoryDirBytes } from "./memory-size.ts";
import { planVolume, safeRelative } from "./plan.ts";

const entries = (files: Record<string, string>) =>
  new Map(Object.entries(files).map(([k, v]) => [k, { data: Buffer.from(v), mode: 0o640 }]));

test("files appear, change and disappear together, because they are linked through ..data", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-volume-"));
  try {
    assert.equal(await writeAtomically(dir, entries({ a: "1", "sub/b": "2" }), "v1"), true);
    assert.equal(readFileSync(join(dir, "a"), "utf8"), "1");
    assert.equal(readFileSync(join(dir, "sub/b"), "utf8"), "2");
    assert.equal(readlinkSync(join(dir, "a")), "..data/a");
    assert.equal(statSync(join(dir, "a")).mode & 0o777, 0o640);
    assert.equal(await writeAtomically(dir, entries({ a: "1", "sub/b": "2" }), "v2"), false);
    assert.equal(readlinkSync(join(dir, "..data")), "..v1");
    assert.equal(await writeAtomically(dir, entries({ a: "3" }), "v3"), true);
    assert.equal(readFileSync(join(dir, "a"), "utf8"), "3");
    assert.deepEqual(readdirSync(dir).sort(), ["..data", "..v3", "a"]);
  } finally {
    rmSync(dir, { recursive: true });
  }
});

test("paths that escape the volume are rejected", () => {
  assert.equal(safeRelative("a/../b"), "b");
  for (const path of ["..", "../x", "a/../../x", "/etc"]) {
    assert.equal(safeRelative(path), undefined, path);
  }
});

const pod = {
  metadata: { name: "p", namespace: "n", uid: "u", labels: { app: "x" } },
  spec: { containers: [] },
} as Pod;

test("a projected volume combines tokens, ConfigMaps and fields", async () => {
  const sources = {
    objects: {
      configMap: async () => ({ metadata: {}, data: { "ca.crt": "CA" } }),
      secret: async () => undefined,
    },
    token: async (_pod: Pod, audience: string | undefined, s: number) => `token ${audience} ${s}`,
    addresses: { podIPs: [], hostIPs: [] },
    allocatable: {},
  };
  const volume = {
    name: "kube-api-access",
    projected: {
      defaultMode: 0o600,
      sources: [
        { serviceAccountToken: { path: "token", expirationSeconds: 3607 } },
        { configMap: { name: "kube-root-ca.crt", items: [{ key: "ca.crt", path: "ca.crt" }] } },
        {
          downwardAPI: {
            items: [{ path: "namespace", fieldRef: { fieldPath: "metadata.namespace" } }],
          },
        },
      ],
    },
  };

  const files = await volumeFiles(pod, volume as never, sources);
  assert.deepEqual(
    [...files].map(([path, f]) => `${path}=${f.data} ${f.mode.toString(8)}`),
    ["token=token undefined 3607 600", "ca.crt=CA 600", "namespace=n 600"],
  );

  const missing = {
    name: "v",
    projected: { sources: [{ secret: { name: "a" } }, { secret: { name: "b" } }] },
  };
  await assert.rejects(volumeFiles(pod, missing, sources), {
    message: '[secret "a" not found, secret "b" not found]',
  });

  const secret = { name: "s", secret: { secretName: "nope" } };
  await assert.rejects(volumeFiles(pod, secret as never, sources), {
    message: 'secret "nope" not found',
  });
  assert.equal(
    (
      await volumeFiles(
        pod,
        { name: "s", secret: { secretName: "nope", optional: true } } as never,
        sources,
      )
    ).size,
    0,
  );
});

test("a token belongs to the user of the pod's containers if it is known, and no other user can read it", async () => {
  const sources = {
    objects: { configMap: async () => undefined, secret: async () => undefined },
    token: async () => "t",
    addresses: { podIPs: [], hostIPs: [] },
    allocatable: {},
  };
  const volume = {
    name: "v",
    projected: { defaultMode: 0o644, sources: [{ serviceAccountToken: { path: "token" } }] },
  };

  for (const [securityContext, users, expected] of [
    [{}, [], "644 undefined"],
    [{ runAsUser: 5 }, [], "600 5"],
    [{ runAsUser: 5 }, [5, 6], "644 undefined"],
    [{}, [7, 7], "600 7"],
    [{ fsGroup: 9 }, [], "600 undefined"],
  ] as const) {
    const containers =
      users.length === 0 ? [{}] : users.map((runAsUser) => ({ securityContext: { runAsUser } }));
    const files = await volumeFiles(
      { ...pod, spec: { containers, securityContext } } as never,
      volume as never,
      sources,
    );
    const { mode, uid } = files.get("token")!;
    assert.equal(`${mode.toString(8)} ${uid}`, expected);
  }
});

test("a downward API file can expose the resources of an init container", async () => {
  const spec = {
    containers: [],
    initContainers: [{ name: "init", resources: { limits: { cpu: "2" } } }],
  };
  const items = [
    { path: "cpu", resourceFieldRef: { containerName: "init", resource: "limits.cpu" } },
  ];
  const files = await volumeFiles({ ...pod, spec }, { name: "v", downwardAPI: { items } }, {
    allocatable: {},
  } as never);
  assert.equal(String(files.get("cpu")!.data), "2");
});

test("each volume type gets the right plan", () => {
  const plan = (volume: object) => planVolume("/root", pod, { name: "v", ...volume } as never);
  assert.deepEqual(plan({ emptyDir: {} }), {
    kind: "emptyDir",
    path: "/root/pods/u/volumes/kubernetes.io~empty-dir/v",
    memory: false,
    sizeLimit: undefined,
  });
  assert.deepEqual(plan({ hostPath: { path: "/x" } }), { kind: "hostPath", path: "/x", type: "" });
  assert.deepEqual(plan({ iscsi: {} }), { kind: "unsupported", plugin: "iscsi" });
});

test("the size of a memory-backed emptyDir is bounded by its sizeLimit, its pod and its node", () => {
  const withLimits = (...limits: (string | undefined)[]): Pod => ({
    metadata: { name: "p", namespace: "default", uid: "u" },
    spec: {
      containers: limits.map((memory, i) => ({
        name: `c${i}`,
        resources: memory ? { limits: { memory } } : {},
      })),
    },
  });
  const node = { memory: "100Mi" };
  const size = (pod: Pod, limit?: string) => memoryDirBytes(pod, limit, node) / 2 ** 20;
  assert.deepEqual(
    [
      size(withLimits(undefined)),
      size(withLimits(undefined), "10Mi"),
      size(withLimits(undefined), "1Gi"),
    ],
    [100, 10, 100],
  );
  assert.deepEqual(
    [size(withLimits("20Mi", "30Mi")), size(withLimits("20Mi", undefined))],
    [50, 100],
  );
});
