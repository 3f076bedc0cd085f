import assert from "node:assert/strict";
import { test } from "node:test";
import { explain, explainCluster } from "./explain.ts";
import { ClusterSnapshot } from "./snapshot.ts";
import { check, lines, NOW_MS, parseSnapshot } from "./testing/snapshots.ts";

const NODE = (name: string, more = "") => `
kind: Node
metadata: {name: ${name}}
${more || "spec: {}"}
status: {allocatable: {cpu: "2", memory: 4Gi}, conditions: [{type: Ready, status: "True"}]}
`;
const UNREACHABLE_NODE = `
kind: Node
metadata: {name: worker1}
spec: {}
status: {conditions: [{type: Ready, status: Unknown, reason: NodeStatusUnknown, message: Kubelet stopped posting node status.}]}
`;

check(
  "an unschedulable pod: what each node lacks",
  `
kind: Pod
metadata: {name: web}
spec: {containers: [{name: web, resources: {requests: {cpu: "3"}}}]}
status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: "0/3 nodes are available"}]}
---${NODE("cp1", "spec: {taints: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]}")}
---${NODE("worker1")}
---${NODE("worker2", "spec: {unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}")}`,
  [
    "pod/web problem: The scheduler has found no node for it.",
    "pod/web problem: Untolerated taint node-role.kubernetes.io/control-plane:NoSchedule: cp1.",
    "pod/web problem: Insufficient cpu (it requests 3): worker1 (2 left).",
    "pod/web problem: Cordoned: worker2.",
  ],
);

check(
  "a pod that no scheduler has seen: why, if the cluster's schedulers are known",
  `
kind: Pod
metadata: {name: web}
spec: {containers: [{name: web}]}
status: {phase: Pending}
---
kind: ComponentState
metadata: {name: kube-scheduler-cp1}
status: {component: kube-scheduler, node: cp1, state: paused}`,
  [
    "pod/web problem: Ningún planificador (scheduler) se ha ocupado de él todavía. No funciona ninguno de los del clúster.",
    "componentstate/kube-scheduler-cp1 problem: Está en pausa: no hace nada ni responde.",
  ],
  "es",
);

check(
  "a pod that no scheduler has seen: nothing is claimed about schedulers that nobody knows",
  `
kind: Pod
metadata: {name: web}
spec: {containers: [{name: web}]}
status: {phase: Pending}`,
  ["pod/web waiting: No scheduler has processed it yet."],
);

check(
  "a node that is unreachable because it is powered off",
  `${UNREACHABLE_NODE}
---
kind: ComponentState
metadata: {name: worker1}
status: {component: "", node: worker1, state: dead}`,
  [
    "node/worker1 problem: Its kubelet has stopped reporting.",
    "componentstate/worker1 problem: This node is powered off, so nothing on it is running.",
  ],
);

const READY_BUT_POWERED_OFF = `
kind: Node
metadata: {name: worker1}
status: {conditions: [{type: Ready, status: "True"}]}
---
kind: ComponentState
metadata: {name: worker1}
status: {component: "", node: worker1, state: dead}`;

check("a node that is powered off, during its grace period", READY_BUT_POWERED_OFF, [
  "node/worker1 problem: Its kubelet has stopped reporting. It stays Ready until the node lifecycle controller's grace period has passed.",
  "componentstate/worker1 problem: This node is powered off, so nothing on it is running.",
]);

check(
  "a pod whose node is powered off, during the node's grace period",
  `
kind: Pod
metadata: {name: web}
spec: {nodeName: worker1, containers: [{name: web}]}
status: {phase: Running}
---${READY_BUT_POWERED_OFF}`,
  [
    "pod/web problem: Its node worker1 is not running. The control plane hasn't noticed that yet, so the pod's status is out of date.",
    "pod/web fact: It is on worker1.",
    "componentstate/worker1 problem: This node is powered off, so nothing on it is running.",
  ],
);

const REPLICA_SET = `
kind: ReplicaSet
metadata: {name: web}
spec: {replicas: 2}
status: {replicas: 2, readyReplicas: 1}`;
const EVENT = (reason: string, time: string) => `
---
kind: Event
metadata: {name: ${reason}}
reason: ${reason}
message: about a pod
lastTimestamp: "2026-12-01T${time}Z"
involvedObject: {kind: ReplicaSet, namespace: default, name: web}`;

check(
  "a workload whose latest pod creation failed",
  REPLICA_SET + EVENT("SuccessfulCreate", "11:58:00") + EVENT("FailedCreate", "11:59:00"),
  [
    "replicaset/web waiting: 1 of 2 pods are ready.",
    "replicaset/web problem: Pods can't be created.",
  ],
);

check(
  "a workload whose latest pod creation succeeded",
  REPLICA_SET + EVENT("FailedCreate", "11:58:00") + EVENT("SuccessfulCreate", "11:59:00"),
  ["replicaset/web waiting: 1 of 2 pods are ready."],
);

check(
  "a container that runs again since its node has come back, and one that has just crashed",
  `
kind: Pod
metadata: {name: web}
spec: {nodeName: worker1, containers: [{name: a}, {name: b}]}
status:
  phase: Running
  containerStatuses:
  - {name: a, restartCount: 1, ready: true, state: {running: {startedAt: "2026-12-01T11:58:10Z"}}, lastState: {terminated: {reason: Error, exitCode: 137, finishedAt: "2026-12-01T11:58:00Z"}}}
  - {name: b, restartCount: 1, ready: true, state: {running: {startedAt: "2026-12-01T11:59:31Z"}}, lastState: {terminated: {reason: Error, exitCode: 3, finishedAt: "2026-12-01T11:59:30Z"}}}`,
  [
    'pod/web fact: Container "a" was restarted once, last 2m ago. Its process was terminated by signal 9.',
    'pod/web problem: Container "b" was restarted once, last 30s ago. Its process exited with code 3.',
    "pod/web fact: It is on worker1.",
  ],
);

check(
  "a container that crashes, and one that was OOM-killed",
  `
kind: Pod
metadata: {name: web}
spec: {nodeName: worker1, containers: [{name: a}, {name: b, resources: {limits: {memory: 64Mi}}}]}
status:
  phase: Running
  containerStatuses:
  - {name: a, restartCount: 4, state: {waiting: {reason: CrashLoopBackOff, message: back-off 1m20s}}, lastState: {terminated: {reason: Error, exitCode: 3, finishedAt: "2026-12-01T11:59:30Z"}}}
  - {name: b, restartCount: 1, ready: true, state: {running: {}}, lastState: {terminated: {reason: OOMKilled, exitCode: 137, finishedAt: "2026-12-01T10:00:00Z"}}}`,
  [
    'pod/web problem: Container "a" was restarted 4 times, last 30s ago. Its process exited with code 3. The kubelet restarts it with an exponential backoff.',
    'pod/web fact: Container "b" was restarted once, last 120m ago. It needed more memory than allowed (64Mi), and was OOM-killed.',
    "pod/web fact: It is on worker1.",
  ],
);

check(
  "a pod that isn't ready because its probe fails",
  `
kind: Pod
metadata: {name: web}
spec: {nodeName: worker1, containers: [{name: web}]}
status: {phase: Running, containerStatuses: [{name: web, ready: false, restartCount: 0, state: {running: {}}}]}
---
kind: Event
metadata: {name: e}
type: Warning
reason: Unhealthy
message: "Readiness probe failed: HTTP probe failed with statuscode: 503"
lastTimestamp: "2026-12-01T11:59:58Z"
involvedObject: {kind: Pod, namespace: default, name: web, uid: pod/web, fieldPath: "spec.containers{web}"}`,
  [
    'pod/web problem: Container "web" is running, but its probe is failing. Until it succeeds, Services send the pod no requests.',
    "pod/web fact: It is on worker1.",
  ],
);

check(
  "a Service whose selector has a typo",
  `
kind: Service
metadata: {name: web}
spec: {selector: {app: wbe}, ports: [{port: 80}]}
---
kind: Pod
metadata: {name: web-1, labels: {app: web}}
spec: {nodeName: worker1, containers: [{name: web}]}`,
  [
    "service/web problem: No tiene endpoints: ningún pod coincide con su selector. Los pods de aquí tienen app=web.",
  ],
  "es",
);

check(
  "a Service without pods that waits for its address",
  `
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, type: LoadBalancer, ports: [{port: 80}]}`,
  [
    "service/web problem: It has no endpoints: no pod matches its selector.",
    "service/web waiting: It is waiting for an address from a load balancer.",
  ],
);
test("a kind that could not be listed is not treated as empty", () => {
  const service = {
    kind: "Service",
    metadata: { name: "web", namespace: "default" },
    spec: { selector: { app: "web" } },
  };
  assert.deepEqual(
    explain(service, new ClusterSnapshot(new Map([["Service", [service]]]), NOW_MS)),
    [],
  );
});

const IMAGE_PULL = (name: string) => `
kind: Pod
metadata: {name: ${name}, labels: {app: web}, ownerReferences: [{kind: ReplicaSet, name: web-1, uid: replicaset/web-1, controller: true}]}
spec: {nodeName: worker1, containers: [{name: web}]}
status: {phase: Pending, containerStatuses: [{name: web, image: "web:v9", restartCount: 0, state: {waiting: {reason: ImagePullBackOff}}}]}
`;
check(
  "a Deployment is explained by its pods, and equal pods only once",
  `
kind: Deployment
metadata: {name: web}
spec: {replicas: 2}
status: {readyReplicas: 0}
---
kind: ReplicaSet
metadata: {name: web-1, ownerReferences: [{kind: Deployment, name: web, uid: deployment/web, controller: true}]}
spec: {replicas: 2}
status: {readyReplicas: 0}
---${IMAGE_PULL("web-1-a")}
---${IMAGE_PULL("web-1-b")}`,
  [
    "deployment/web waiting: 0 of 2 pods are ready.",
    "pod/web-1-a problem: Container \"web\" can't start, because its image web:v9 can't be pulled. (+1)",
  ],
);

check(
  "a pod whose node is lost stays Terminating",
  `
kind: Pod
metadata: {name: db-0, deletionTimestamp: "2026-12-01T11:58:00Z"}
spec: {nodeName: worker1, containers: [{name: db}]}
status: {phase: Running}
---${UNREACHABLE_NODE}`,
  [
    "pod/db-0 problem: It stays Terminating because only the kubelet of worker1 can confirm that its containers have terminated, and that kubelet is not reporting. If the node is really down, the pod can be force deleted. Otherwise it may run twice.",
    "pod/db-0 fact: It is on worker1.",
  ],
);

check(
  "a namespace that can't be deleted, because an API group doesn't answer",
  `
kind: Namespace
metadata: {name: old, deletionTimestamp: "2026-12-01T11:58:00Z"}
status: {phase: Terminating, conditions: [{type: NamespaceDeletionDiscoveryFailure, status: "True", reason: DiscoveryFailed, message: "unable to retrieve the complete list of server APIs: metrics.example/v1"}]}
---
kind: APIService
metadata: {name: v1.metrics.example}
status: {conditions: [{type: Available, status: "False", reason: ServiceNotFound, message: service/x in "default" is not present}]}`,
  [
    "namespace/old problem: It can't be deleted, because the server of an API group is not responding, so it is unknown whether objects of that group remain.",
    'apiservice/v1.metrics.example problem: Its condition "Available" is False.',
  ],
);

check(
  "a finalizer, and who has set it",
  `
kind: ConfigMap
metadata:
  name: settings
  deletionTimestamp: "2026-12-01T11:58:00Z"
  finalizers: [example.com/guard]
  managedFields:
  - {manager: guard-operator, operation: Update, time: "2026-12-01T11:00:00Z", fieldsV1: {"f:metadata": {"f:finalizers": {".": {}, 'v:"example.com/guard"': {}}}}}
  - {manager: kubectl-edit, operation: Update, time: "2026-12-01T11:30:00Z", fieldsV1: {"f:data": {"f:size": {}}}}`,
  [
    'configmap/settings problem: It is being deleted, and stays until the finalizer "example.com/guard" is removed. "guard-operator" added it and is responsible for removing it.',
    'configmap/settings fact: "kubectl-edit" last updated it 30m ago.',
  ],
);

check(
  "a claim that waits for its first pod, and one without a StorageClass",
  `
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: standard}
status: {phase: Pending}
---
kind: StorageClass
metadata: {name: standard}
volumeBindingMode: WaitForFirstConsumer`,
  ["persistentvolumeclaim/data waiting: It gets a volume as soon as a pod uses it."],
);

test("cluster-wide: root causes come first, and pods of a lost node are not repeated", () => {
  const pod = (name: string) => `
kind: Pod
metadata: {name: ${name}}
spec: {nodeName: worker1, containers: [{name: a}]}
status: {phase: Running}`;
  const found = explainCluster(parseSnapshot([pod("a"), pod("b"), UNREACHABLE_NODE].join("\n---")));
  assert.deepEqual(lines(found), [
    "node/worker1 problem: Its kubelet has stopped reporting. The node may be down, paused or partitioned, or only the kubelet may have exited.",
  ]);
});

test("every finding has its sentence in both languages, and each piece of evidence names its source", () => {
  for (const explanation of explainCluster(parseSnapshot(UNREACHABLE_NODE))) {
    assert.notEqual(explanation.text.en, explanation.text.es);
    assert.deepEqual(explanation.evidence[0], {
      kind: "condition",
      of: "node/worker1",
      name: "Ready",
      text: "Unknown, NodeStatusUnknown, Kubelet stopped posting node status.",
    });
  }
});
