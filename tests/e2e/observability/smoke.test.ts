// Requires: root
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { TRACED_AT, TRACEPARENT } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { OtlpReceiver } from "../../support/otlp-receiver.ts";

const CLUSTER = `
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
runtime: process
# Otherwise its watches delay the API server's restart by 30 s.
flags: {apiServer: {shutdown-watch-termination-grace-period: 1s}}
nodes: [{role: control-plane, taints: []}]
`;

const DEPLOYMENT = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: "${BUSYBOX}", command: [sleep, "3600"]}]
`;

const APPS = "/apis/apps/v1/namespaces/{:namespace}";
const PODS = "/api/v1/namespaces/{:namespace}/pods";
const COMMIT = ["apiserver: etcdserverpb.KV/Txn", "etcd: etcdserverpb.KV/Txn", "etcd: Raft commit"];

/** The spans of a component's request, from its own to the server's. */
const call = (component: string, method: string, route: string) => [
  `${component}: flotilla.api.v1.Api/${method}`,
  `apiserver: ${route}`,
];

/** Returns the paths that a trace must have from the write of a ReplicaSet on. */
function podPaths(setWritten: string[]): string[][] {
  const created = [
    ...setWritten,
    "kube-controller-manager: reconcile ReplicaSet",
    ...call("kube-controller-manager", "Create", `POST ${PODS}`),
  ];

  return [
    [...created, "apiserver: Mutating admission"],
    [...created, "apiserver: Validating admission"],
    [...created, ...COMMIT],
    [...created, "kube-scheduler: schedule Pod"],
    [
      ...created,
      "kube-scheduler: bind Pod",
      ...call("kube-scheduler", "Create", `POST ${PODS}/{:name}/binding`),
      ...COMMIT,
    ],
    [...created, "kubelet: syncPod", "kubelet: runtime.v1.RuntimeService/RunPodSandbox"],
    [...created, "kubelet: syncPod", "kubelet: runtime.v1.RuntimeService/StartContainer"],
    [
      ...created,
      "kubelet: syncPod",
      ...call("kubelet", "Patch", `PATCH ${PODS}/{:name}/status`),
      ...COMMIT,
    ],
  ];
}

describe("a cluster with tracing", { concurrency: 1 }, () => {
  const cluster = new TestCluster("tracing");
  const receiver = new OtlpReceiver();
  const deployment = () => cluster.json("get", "deployment/web", "--show-managed-fields");

  /** Waits until the trace of the Deployment's last change has these paths. */
  async function traceHas(paths: string[][]): Promise<void> {
    const [, traceId] = (await deployment()).metadata.annotations[TRACEPARENT].split("-");
    await eventually("the trace is complete", async () => {
      const found = receiver.paths(traceId);
      assert.deepEqual(
        paths.map((path) => path.join(" > ")).filter((path) => !found.includes(path)),
        [],
      );
      return true;
    });
  }

  before(async () => {
    const port = await receiver.listen();
    const file = join(cluster.home, "cluster.yaml");
    writeFileSync(file, CLUSTER);
    await cluster.flotilla(["up", "--config", file, "--tracing", `host.flotilla.internal:${port}`]);
    await cluster.flotilla([
      "image",
      "add",
      BUSYBOX,
      "--path",
      busyboxRootfs(cluster.home),
      "--env",
      "PATH=/bin",
    ]);
  });
  after(async () => {
    await cluster.destroy();
    receiver.close();
  });

  test("one trace leads from the request through admission, Raft, the controllers and the scheduler to the container's start", async () => {
    await cluster.apply(DEPLOYMENT);
    const request = `apiserver: POST ${APPS}/deployments`;
    const setCreated = [
      request,
      "kube-controller-manager: reconcile Deployment",
      ...call("kube-controller-manager", "Create", `POST ${APPS}/replicasets`),
    ];
    await traceHas([
      [request, "apiserver: Validating admission"],
      [request, ...COMMIT],
      ...podPaths(setCreated),
    ]);
  });

  test("the annotations cause no write, rollout or conflict", async () => {
    await cluster.fastKubectl("rollout", "status", "deployment/web", "--timeout=5m");
    const before = await deployment();
    await cluster.apply(DEPLOYMENT);
    await cluster.fastKubectl("label", "deployment/web", "team=a");
    const { metadata, spec } = await deployment();
    assert.equal(metadata.generation, 1);
    assert.equal(metadata.annotations[TRACEPARENT], before.metadata.annotations[TRACEPARENT]);
    assert.equal(spec.template.metadata.annotations, undefined);
    assert.doesNotMatch(JSON.stringify(metadata.managedFields), /traceparent|traced-at/);
    assert.equal((await cluster.json("get", "replicasets")).items.length, 1);
  });

  test("scaling begins a new trace", async () => {
    await cluster.fastKubectl("scale", "deployment/web", "--replicas=2");
    const request = `apiserver: PATCH ${APPS}/deployments/{:name}/scale`;
    await traceHas(
      podPaths([
        request,
        "kube-controller-manager: reconcile Deployment",
        ...call("kube-controller-manager", "Update", `PUT ${APPS}/replicasets/{:name}`),
      ]),
    );
  });

  test("up rejects an invalid endpoint, and turns tracing off", async () => {
    const { code, stderr } = await cluster.tryFlotilla([
      "up",
      "--tracing",
      "http://collector:4317",
    ]);
    assert.equal(code, 2);
    assert.match(stderr, /must be HOST:PORT/);
    await cluster.flotilla(["up", "--tracing=off"]);
    const count = receiver.spans.length;
    await cluster.fastKubectl("run", "untraced", `--image=${BUSYBOX}`, "--", "sleep", "3600");
    await cluster.becomes("pod/untraced", "status.phase", "Running");
    const { annotations = {} } = (await cluster.json("get", "pod/untraced")).metadata;
    assert.deepEqual([annotations[TRACEPARENT], annotations[TRACED_AT]], [undefined, undefined]);
    assert.deepEqual(receiver.spans.slice(count), []);
  });
});
