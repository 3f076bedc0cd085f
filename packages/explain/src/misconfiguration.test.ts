import assert from "node:assert/strict";
import { test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { explain } from "./explain.ts";
import { similarName } from "./similar.ts";
import { check, lines, parseSnapshot } from "./testing/snapshots.ts";

const SERVICE_WITH_POD = (sockets: string, port = "{port: 80, targetPort: 80}") => `
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [${port}]}
---
kind: Pod
metadata: {name: web-1, labels: {app: web}}
spec: {nodeName: worker1, containers: [{name: web, ports: [{name: http, containerPort: 8080}]}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
---
kind: PodSocket
metadata: {name: web-1}
status: {ports: [${sockets}]}`;
const ENDPOINTS_FACT = "service/web fact: Its requests go to 1 of 1 selected pods: web-1.";

check(
  "a Service with the wrong targetPort: reports where its pods listen",
  SERVICE_WITH_POD("{port: 8080}, {port: 9000, loopbackOnly: true}"),
  [
    ENDPOINTS_FACT,
    "service/web problem: Port 80 targets port 80 of its pods, which does not accept connections. The process there listens on 8080.",
  ],
);

check(
  "a Service whose backend listens only on loopback",
  SERVICE_WITH_POD("{port: 80, loopbackOnly: true}"),
  [
    ENDPOINTS_FACT,
    "service/web problem: Port 80 targets port 80 of its pods, which does not accept connections. The process listens only on 127.0.0.1, which is unreachable from outside the pod. Make it listen on all addresses (0.0.0.0).",
  ],
);

check(
  "a Service with a named target port on which the backend listens",
  SERVICE_WITH_POD("{port: 8080}", "{port: 80, targetPort: http}"),
  [ENDPOINTS_FACT],
);

check(
  "a pod with an ephemeral volume of a StorageClass that doesn't exist",
  `
kind: Pod
metadata: {name: db}
spec: {containers: [{name: db}], volumes: [{name: data, ephemeral: {volumeClaimTemplate: {}}}]}
status: {phase: Pending}
---
kind: PersistentVolumeClaim
metadata: {name: db-data}
spec: {storageClassName: standart}
status: {phase: Pending}
---
kind: StorageClass
metadata: {name: standard}`,
  [
    "pod/db waiting: No scheduler has processed it yet.",
    'pod/db problem: Its volume "data" is waiting for the claim db-data, which can\'t get a volume, because the StorageClass standart doesn\'t exist. There is one called "standard".',
    'persistentvolumeclaim/db-data problem: It has no volume, because the StorageClass standart doesn\'t exist. There is one called "standard".',
  ],
);

check(
  "a pod that needs a ConfigMap whose name has a typo",
  `
kind: Pod
metadata: {name: web}
spec: {nodeName: worker1, containers: [{name: web}]}
status: {phase: Pending, containerStatuses: [{name: web, state: {waiting: {reason: CreateContainerConfigError, message: 'configmap "setings" not found'}}}]}
---
kind: ConfigMap
metadata: {name: settings}`,
  [
    'pod/web problem: It can\'t start, because it needs the ConfigMap "setings", which doesn\'t exist in its namespace. There is one called "settings".',
    "pod/web fact: It is on worker1.",
  ],
);

test("an event is omitted if a condition has the same message", () => {
  const message = "0/1 nodes are available";
  const snapshot = parseSnapshot(`
kind: Pod
metadata: {name: web}
spec: {containers: [{name: web}]}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: ${message}}]}
---
kind: Event
metadata: {name: e}
type: Warning
reason: FailedScheduling
message: ${message}
lastTimestamp: "2026-12-01T11:59:58Z"
involvedObject: {kind: Pod, namespace: default, name: web, uid: pod/web}`);
  assert.deepEqual(
    lines(explain(snapshot.all({ kind: "Pod" } as any)![0] as KubeObject, snapshot)),
    ["pod/web problem: The scheduler has found no node for it."],
  );
});

test("similarName tolerates a few typos", () => {
  const similar = (name: string) => similarName(name, ["settings", "web", "kube-root-ca.crt"]);
  assert.deepEqual(["setings", "Settings", "settigns", "wbe", "db", "kube-root"].map(similar), [
    "settings",
    "settings",
    "settings",
    "web",
    undefined,
    undefined,
  ]);
});
