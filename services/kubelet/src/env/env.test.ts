import assert from "node:assert/strict";
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Container, Service } from "@flotilla/api";
import type { Pod } from "../pods/pod.ts";
import { expand } from "./expand.ts";
import { availableTo, fieldValue, resourceValue } from "./fields.ts";
import { variableInFile } from "./file.ts";
import { parseEnvFile } from "./parse-file.ts";
import { resolveEnv } from "./resolve.ts";
import { serviceEnv, visibleServices } from "./services.ts";

test("$(NAME) is replaced by its value, unknown names stay, and $$ stands for $", () => {
  const values = new Map([["A", "1"]]);
  const cases: [string, string][] = [
    ["$(A)", "1"],
    ["x$(A)y$(A)", "x1y1"],
    ["$(B)", "$(B)"],
    ["$$(A)", "$(A)"],
    ["$A {A} $", "$A {A} $"],
    ["$(A", "$(A"],
  ];
  for (const [text, expected] of cases) assert.equal(expand(text, values), expected, text);
});

const pod = {
  metadata: { name: "p", namespace: "n", uid: "u", labels: { b: "2", a: 'x"y' } },
  spec: { nodeName: "node", serviceAccountName: "sa" },
} as unknown as Pod;
const addresses = { podIPs: ["10.0.0.1", "fd::1"], hostIPs: ["1.2.3.4", "fd::4"] };

test("fieldRef returns fields of a pod", () => {
  const value = (path: string) => fieldValue(pod, path, addresses);
  assert.equal(value("metadata.name"), "p");
  assert.equal(value("metadata.labels['b']"), "2");
  assert.equal(value("metadata.labels"), 'a="x\\"y"\nb="2"');
  assert.equal(value("status.podIPs"), "10.0.0.1,fd::1");
  assert.equal(value("status.hostIP"), "1.2.3.4");
  assert.equal(value("status.hostIPs"), "1.2.3.4,fd::4");
  assert.equal(value("spec.unknown"), undefined);
});

test("resources are expressed in units of the divisor and rounded up, and the node's capacity replaces a missing limit", () => {
  const container = {
    resources: { limits: { cpu: "250m" }, requests: { memory: "100Mi" } },
  } as unknown as Container;
  const node = { cpu: "2", memory: "4Gi" };
  assert.equal(resourceValue(container, { resource: "limits.cpu" }, node), "1");
  assert.equal(resourceValue(container, { resource: "limits.cpu", divisor: "1m" }, node), "250");
  assert.equal(
    resourceValue(container, { resource: "requests.memory", divisor: "1Mi" }, node),
    "100",
  );
  assert.equal(resourceValue(container, { resource: "limits.memory", divisor: "1Gi" }, node), "4");
  const limited = availableTo(
    {
      metadata: { name: "p", namespace: "default", uid: "u" },
      spec: { containers: [], resources: { limits: { memory: "2Gi" } } },
    },
    node,
  );
  assert.equal(
    resourceValue(container, { resource: "limits.memory", divisor: "1Gi" }, limited),
    "2",
  );
});

const service = (name: string, namespace: string, spec: object) =>
  ({ metadata: { name, namespace }, spec }) as Service;

test("variables exist for services of the pod's namespace and for kubernetes, but not for headless ones", () => {
  const all = [
    service("kubernetes", "default", {
      clusterIP: "10.96.0.1",
      ports: [{ name: "https", port: 443 }],
    }),
    service("my-db", "n", { clusterIP: "10.96.0.2", ports: [{ port: 5432 }] }),
    service("bare", "n", { clusterIP: "None", ports: [{ port: 1 }] }),
    service("other", "m", { clusterIP: "10.96.0.3", ports: [{ port: 1 }] }),
  ];
  const env = serviceEnv(visibleServices(all, "n", true));
  assert.equal(env.get("KUBERNETES_SERVICE_PORT_HTTPS"), "443");
  assert.equal(env.get("MY_DB_PORT"), "tcp://10.96.0.2:5432");
  assert.equal(env.get("MY_DB_PORT_5432_TCP_ADDR"), "10.96.0.2");
  assert.ok(![...env.keys()].some((k) => k.startsWith("BARE") || k.startsWith("OTHER")));
  assert.ok(!serviceEnv(visibleServices(all, "n", false)).has("MY_DB_PORT"));
});

test("a reference to a missing object is a configuration error unless it is optional", async () => {
  const objects = { configMap: async () => undefined, secret: async () => undefined };
  const resolve = (optional: boolean) => {
    const ref = { name: "X", valueFrom: { configMapKeyRef: { name: "c", key: "k", optional } } };
    return resolveEnv(pod, { name: "a", env: [ref] } as Container, {
      objects,
      services: [],
      addresses,
      allocatable: {},
      volumes: new Map(),
      variableInFile,
    });
  };
  await assert.rejects(resolve(false), {
    reason: "CreateContainerConfigError",
    message: 'configmap "c" not found',
  });
  assert.equal((await resolve(true)).has("X"), false);
});

test("a file of variables may have quoted values and comments, and the first of equal names wins", () => {
  const text = "# made by init\nA='1' # one\n\n  B='two\nlines = #2'  \nA='3'\nE= 'x'\nnonsense";
  assert.deepEqual(Object.fromEntries(parseEnvFile(text, "E")), {
    A: "1",
    B: "two\nlines = #2",
    E: "",
  });
  for (const wrong of ["A=1", 'A="1"', "A='1' B='2'", "A='1", "='1'", "A ='1'"]) {
    assert.throws(
      () => parseEnvFile(`C='x'\n${wrong}`),
      /invalid environment variable format at line 2/,
      wrong,
    );
  }
});

test("an empty variable in a file counts as missing, and a malformed file is an error", async () => {
  const resolve = (read: () => Promise<string>, optional = false) => {
    const env = [
      {
        name: "X",
        valueFrom: { fileKeyRef: { volumeName: "v", path: "env", key: "K", optional } },
      },
    ];
    const input = { services: [], volumes: new Map([["v", { path: "/v" }]]), variableInFile: read };
    return resolveEnv(pod, { name: "a", env }, input as never);
  };
  await assert.rejects(
    resolve(async () => ""),
    { message: 'environment variable key "K" not found in file "/v/env"' },
  );
  assert.equal((await resolve(async () => "", true)).has("X"), false);
  await assert.rejects(
    resolve(() => Promise.reject(new Error("line 1"))),
    { message: "couldn't parse env file" },
  );
});

test("a limit of 0 is replaced like a missing one, but a missing limit for huge pages is 0", () => {
  const container = { name: "c", resources: { limits: { cpu: "0" } } };
  const node = { cpu: "2", "hugepages-2Mi": "4Mi" };
  assert.equal(resourceValue(container, { resource: "limits.cpu" }, node), "2");
  assert.equal(resourceValue(container, { resource: "limits.hugepages-2Mi" }, node), "0");
});

test("symlinks in the volume can't lead to files outside of it, and a missing file is an error", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-env-"));
  writeFileSync(join(dir, "f"), "A='1'");
  symlinkSync("f", join(dir, "inside"));
  symlinkSync("/etc/hostname", join(dir, "outside"));
  const read = (path: string) => variableInFile(dir, path, "A");
  assert.deepEqual(
    [await read("f"), await read("inside"), await variableInFile(dir, "f", "B")],
    ["1", "1", undefined],
  );
  await assert.rejects(read("outside"), /outside of its volume|ENOENT/);
  await assert.rejects(read("none"), /ENOENT/);
  rmSync(dir, { recursive: true });
});
