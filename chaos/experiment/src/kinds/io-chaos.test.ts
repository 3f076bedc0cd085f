import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { Component } from "@flotilla/rpc/control";
import type { FaultContext } from "./fault-kind.ts";
import type { IoChaos } from "./io/schema.ts";
import { ioChaos } from "./io-chaos.ts";

const DB = { name: "db", volumeMounts: [{ name: "data", mountPath: "/data/" }] };
const pod = (name: string, spec: object = {}, metadata: object = {}) =>
  ({
    metadata: { name, namespace: "default", uid: name, labels: { app: "db" }, ...metadata },
    spec: { nodeName: "worker1", containers: [{ name: "proxy" }, DB], ...spec },
    status: { phase: "Running" },
  }) as unknown as Stored<Pod>;

const EIO = { action: "fault", errno: 5, volumePath: "/data", percent: 100, mode: "all" } as const;

function inject(target: Stored<Pod>, spec: Partial<IoChaos> = {}, components: Component[] = []) {
  const { namespace } = target.metadata;
  const context = {
    pods: [target],
    nodes: [],
    components,
    namespace,
    random: seededRandom(1),
  } as unknown as FaultContext;
  const [injection] = ioChaos.injections({ ...EIO, selector: {}, ...spec }, context);
  return injection?.kind === "sustained" ? injection.fault.kind : undefined;
}

test("the fault goes to the first container that mounts the volume", () => {
  const io = { path: "", methods: ["read"], percent: 100, action: { $case: "errno", value: 5 } };
  assert.deepEqual(inject(pod("db-0"), { methods: ["READ"] })?.value, {
    node: "worker1",
    namespace: "default",
    pod: "db-0",
    containers: ["db"],
    volumePath: "/data",
    kind: { $case: "io", value: io },
  });
});

test("a pod that can't have the fault is rejected with a remedy", () => {
  const nested = {
    ...DB,
    volumeMounts: [...DB.volumeMounts, { name: "conf", mountPath: "/data/conf" }],
  };
  const hostPath = { volumes: [{ name: "data", hostPath: { path: "/home" } }] };

  assert.throws(
    () => inject(pod("a"), { volumePath: "/var" }),
    /mounts no volume at \/var; it has \/data in db/,
  );
  assert.throws(
    () => inject(pod("a"), { containerNames: ["db", "proxy"] }),
    /mounts no volume at \/data in db and proxy/,
  );
  assert.throws(
    () => inject(pod("a", { restartPolicy: "Never" })),
    /with the annotation flotilla.dev\/disk-faults: \/data/,
  );
  assert.ok(
    inject(
      pod(
        "a",
        { restartPolicy: "Never" },
        { annotations: { "flotilla.dev/disk-faults": "/logs, /data" } },
      ),
    ),
  );
  assert.throws(() => inject(pod("a", { hostUsers: false })), /hostUsers: false/);
  assert.throws(
    () => inject(pod("a", { containers: [nested] })),
    /would unmount the volume at \/data\/conf/,
  );
  assert.throws(
    () => inject(pod("a", hostPath), { action: "corrupt", path: "**/*" }),
    /is a hostPath volume/,
  );
});

test("etcd members inject their faults themselves, and reject what they can't", () => {
  const etcd = (spec: Partial<IoChaos>) =>
    inject(pod("etcd-cp1", {}, { namespace: "kube-system" }), spec, [
      Component.create({ name: "etcd-cp1", component: "etcd", node: "cp1" }),
    ]);
  assert.equal(etcd({ percent: 10, methods: ["fsync"] })?.$case, "etcd");
  assert.throws(() => etcd({ errno: 30 }), /only supports the actions/);
  assert.throws(() => etcd({ errno: 28, methods: ["fsync"] }), /in the method write/);
  assert.throws(() => etcd({ errno: 28, percent: 10 }), /percent must be 100/);
});
