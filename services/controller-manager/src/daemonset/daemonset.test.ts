import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ControllerRevisions,
  type DaemonSet,
  DaemonSets,
  Events,
  type Node,
  Nodes,
  type Pod,
  Pods,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { runPod } from "../testing/pods.ts";
import { startDaemonSetController } from "./controller.ts";
import { daemonPod, targetNode } from "./template.ts";

const labels = { app: "d" };
const node = (name: string, over: object = {}): Node =>
  ({
    metadata: { name, labels: { disk: name === "n3" ? "hdd" : "ssd" } },
    spec: {},
    ...over,
  }) as Node;
const set = (image: string, over: object = {}): DaemonSet => {
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image }] } };
  return {
    metadata: { name: "d", namespace: "default" },
    spec: { selector: { matchLabels: labels }, template, ...over },
  } as DaemonSet;
};

function cluster(...seed: Node[]) {
  const c = startControllers([startDaemonSetController]);
  c.api.seed(Nodes, ...seed);
  const placement = () =>
    c.api
      .all(Pods)
      .map((p) => `${targetNode(p)}:${p.spec!.containers[0]!.image}`)
      .sort()
      .join(" ");
  const ready = async () => {
    for (const pod of c.api.all(Pods)) {
      const conditions = [
        { type: "Ready", status: "True", lastTransitionTime: rfc3339(c.clock.now()) },
      ];
      await c.api.updateStatus(Pods, { ...pod, status: { phase: "Running", conditions } } as Pod);
    }
    await c.run();
  };
  const change = async (edit: (s: DaemonSet) => DaemonSet) => {
    await c.api.update(DaemonSets, edit(c.api.all(DaemonSets)[0]!));
    await c.run();
  };
  return { ...c, placement, ready, change };
}

test("each matching node gets one pod: selector, taints, new and removed nodes", async () => {
  const tainted = node("n2", { spec: { taints: [{ key: "x", effect: "NoSchedule" }] } });
  const c = cluster(
    node("n1"),
    tainted,
    node("n3"),
    node("n4", {
      spec: {
        unschedulable: true,
        taints: [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }],
      },
    }),
  );
  const spec = set("a").spec!;
  spec.template.spec!.nodeSelector = { disk: "ssd" };

  await c.api.create(DaemonSets, { ...set("a"), spec });
  await c.run();
  assert.equal(c.placement(), "n1:a n4:a");

  await c.ready();
  const status = c.api.all(DaemonSets)[0]!.status!;
  assert.deepEqual(
    [
      status.desiredNumberScheduled,
      status.currentNumberScheduled,
      status.numberReady,
      status.numberAvailable,
    ],
    [2, 2, 2, 2],
  );

  await c.api.create(Nodes, node("n5"));
  await c.run();
  assert.equal(c.placement(), "n1:a n4:a n5:a");

  await c.api.patch(Nodes, "n1", {
    type: "merge",
    body: { spec: { taints: [{ key: "x", effect: "NoExecute" }] } },
  });
  await c.run();
  assert.equal(c.placement(), "n4:a n5:a");
  c.stop.abort();
});

test("a rolling update replaces at most maxUnavailable pods at a time", async () => {
  const c = cluster(node("n1"), node("n2"), node("n3"));
  await c.api.create(DaemonSets, set("a"));
  await c.run();
  await c.ready();
  await c.change((s) => ({ ...s, spec: set("b").spec }));
  const steps: string[] = [c.placement()];
  for (let i = 0; i < 3; i++) {
    await c.ready();
    steps.push(c.placement());
  }
  assert.deepEqual(
    steps.map((s) => s.split(":b").length - 1),
    [1, 2, 3, 3],
  );
  assert.equal(c.api.all(DaemonSets)[0]!.status!.updatedNumberScheduled, 3);
  c.stop.abort();
});

test("with maxSurge the new pod is created first, and with OnDelete nothing is replaced until a user deletes a pod", async () => {
  const c = cluster(node("n1"));
  const updateStrategy = {
    type: "RollingUpdate",
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 },
  };
  await c.api.create(DaemonSets, set("a", { updateStrategy }));
  await c.run();
  await c.ready();
  await c.run(2_000);

  await c.change((s) => ({ ...s, spec: set("b", { updateStrategy }).spec }));
  assert.equal(c.placement(), "n1:a n1:b");
  const { numberReady, updatedNumberScheduled = 0 } = c.api.all(DaemonSets)[0]!.status!;
  assert.deepEqual(
    [numberReady, updatedNumberScheduled],
    [1, 0],
    "the old pod counts as long as it is there",
  );

  await c.ready();
  assert.equal(c.placement(), "n1:b");

  await c.change((s) => ({ ...s, spec: set("c", { updateStrategy: { type: "OnDelete" } }).spec }));
  await c.ready();
  assert.equal(c.placement(), "n1:b");

  await c.api.delete(Pods, c.api.all(Pods)[0]!.metadata.name!, { namespace: "default" });
  await c.run();
  assert.equal(c.placement(), "n1:c");
  c.stop.abort();
});

test("a daemon pod that fails is replaced with increasing delays", async () => {
  const c = cluster(node("n1"));
  await c.api.create(DaemonSets, set("a"));
  await c.run();
  const fail = async () => {
    const [pod] = c.api.all(Pods);
    await c.api.updateStatus(Pods, { ...pod!, status: { phase: "Failed" } });
    await c.run();
  };
  const name = () => c.api.all(Pods)[0]!.metadata.name;
  const first = name();
  await fail();
  const second = name();
  assert.notEqual(first, second);
  await fail();
  assert.equal(name(), second);
  await c.run(1_500);
  assert.notEqual(name(), second);
  c.stop.abort();
});

test("a template that is used again becomes the newest revision, and pods of another controller's revision are kept", async () => {
  const c = cluster(node("n1"));
  // This revision has upstream's hash, which we cannot compute.
  const [seeded] = c.api.seed(DaemonSets, {
    ...set("a"),
    metadata: { ...set("a").metadata, uid: "u" },
  });
  const { template } = seeded!.spec!;
  const hash = { "controller-revision-hash": "5f6d7c8b9" };
  const owner = { apiVersion: "apps/v1", kind: "DaemonSet", name: "d", uid: "u", controller: true };
  const metadata = {
    namespace: "default",
    labels: { ...labels, ...hash },
    ownerReferences: [owner],
  };

  c.api.seed<any>(ControllerRevisions, {
    metadata: { ...metadata, name: "d-5f6d7c8b9" },
    data: { spec: { template: { $patch: "replace", ...template } } },
    revision: 1,
  });
  c.api.seed<any>(Pods, {
    metadata: { ...metadata, name: "d-x" },
    spec: { ...template.spec, nodeName: "n1" },
  });

  await c.run();
  await c.ready();
  assert.deepEqual(
    c.api.all(Pods).map((p) => p.metadata.name),
    ["d-x"],
  );

  await c.change((s) => ({ ...s, spec: set("b").spec }));
  await c.change((s) => ({ ...s, spec: set("a").spec }));
  const revisions = c.api
    .all(ControllerRevisions)
    .map((r) => [(r.data as any).spec.template.spec.containers[0].image, r.revision]);
  assert.deepEqual(revisions, [
    ["a", 3],
    ["b", 2],
  ]);
  c.stop.abort();
});

const SURGE = {
  updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
};

/** Returns a cluster whose nodes have ready pods with the image "a". */
async function running(nodes: string[], over: object = {}) {
  const c = cluster(...nodes.map((name) => node(name)));
  await c.api.create(DaemonSets, set("a", over));
  await c.run();
  await c.ready();
  const on = (name: string) => c.api.all(Pods).find((pod) => targetNode(pod) === name)!;
  const end = async (name: string, phase: "Failed" | "Succeeded") => {
    await c.api.updateStatus(Pods, { ...on(name), status: { phase } });
    await c.run();
  };
  /** Deletes a pod that a finalizer then holds. */
  const deleteWithFinalizer = async (name: string) => {
    const pod = on(name);
    await c.api.update(Pods, {
      ...pod,
      metadata: { ...pod.metadata, finalizers: ["example.com/hold"] },
    });
    await c.api.delete(Pods, pod.metadata.name!, { namespace: "default" });
    await c.run();
  };
  return { ...c, on, end, deleteWithFinalizer };
}

for (const [name, over] of Object.entries({ maxUnavailable: {}, maxSurge: SURGE })) {
  test(`an update with ${name} removes the old pod from a node that has got a NoSchedule taint`, async () => {
    const c = await running(["n1", "n2"], over);
    await c.api.patch(Nodes, "n2", {
      type: "merge",
      body: { spec: { taints: [{ key: "x", effect: "NoSchedule" }] } },
    });
    await c.run();
    assert.equal(c.placement(), "n1:a n2:a");
    await c.change((s) => ({ ...s, spec: set("b", over).spec }));
    for (let i = 0; i < 3; i++) await c.ready();
    assert.equal(c.placement(), "n1:b");
    c.stop.abort();
  });
}

test("a new template doesn't wait for the backoff of a pod that failed with the old one", async () => {
  const c = await running(["n1"]);
  await c.end("n1", "Failed");
  await c.end("n1", "Failed");
  await c.change((s) => ({ ...s, spec: set("b").spec }));
  assert.equal(c.placement(), "n1:b");
  c.stop.abort();
});

test("a pod that keeps failing on one node only takes its share of maxUnavailable", async () => {
  const over = { updateStrategy: { type: "RollingUpdate", rollingUpdate: { maxUnavailable: 2 } } };
  const c = await running(["n1", "n2", "n3"], over);
  await c.change((s) => ({ ...s, spec: set("b", over).spec }));
  await c.end("n1", "Failed");
  await c.end("n1", "Failed");
  assert.equal(c.placement(), "n1:b n2:b n3:a");
  await runPod(c, c.on("n2"));
  await c.run();
  assert.equal(c.placement(), "n1:b n2:b n3:b");
  c.stop.abort();
});

test("a pod that has succeeded is replaced without a delay or a warning", async () => {
  const c = await running(["n1"]);
  await c.end("n1", "Succeeded");
  await c.end("n1", "Succeeded");
  assert.notEqual(c.on("n1").status?.phase, "Succeeded");
  const found = c.api.all(Events).filter(({ message }) => message!.startsWith("Found"));
  assert.deepEqual(
    new Set(found.map(({ type, reason }) => `${type} ${reason}`)),
    new Set(["Normal SucceededDaemonPod"]),
  );
  c.stop.abort();
});

test("a deleted pod is replaced as soon as it is terminal, even if a finalizer holds it", async () => {
  const c = await running(["n1"]);
  await c.deleteWithFinalizer("n1");
  assert.equal(c.placement(), "n1:a");
  await c.end("n1", "Failed");
  assert.equal(c.placement(), "n1:a n1:a");
  c.stop.abort();
});

test("with maxSurge a deleted pod is replaced while it is still terminating", async () => {
  const c = await running(["n1"], SURGE);
  await c.deleteWithFinalizer("n1");
  assert.equal(c.placement(), "n1:a n1:a");
  c.stop.abort();
});

test("of two pods for one node, the one that has been scheduled stays", async () => {
  const c = await running(["n1"]);
  await c.run(2_000);
  const { labels, ownerReferences } = c.on("n1").metadata;
  const metadata = { name: "younger", namespace: "default", labels, ownerReferences };
  await c.api.create(Pods, {
    metadata,
    spec: { ...set("a").spec!.template.spec!, nodeName: "n1" },
  });
  await c.run();
  assert.deepEqual(
    c.api.all(Pods).map(({ metadata }) => [metadata.name, metadata.deletionTimestamp]),
    [["younger", undefined]],
  );
  c.stop.abort();
});

test("a daemon pod tolerates an unreachable node forever, regardless of its template", () => {
  const daemons = set("a");
  const toleration = {
    key: "node.kubernetes.io/unreachable",
    operator: "Exists",
    effect: "NoExecute",
  } as const;
  daemons.spec!.template.spec!.tolerations = [{ ...toleration, tolerationSeconds: 30 }];
  const { tolerations } = daemonPod(daemons, "h", "n1").spec!;
  assert.deepEqual(
    tolerations!.filter(({ key }) => key === toleration.key),
    [toleration],
  );
});

test("a daemon pod's required node affinity is replaced with its node's name", () => {
  const daemons = set("a");
  const nodeSelectorTerms = [{ matchExpressions: [{ key: "disk", operator: "Exists" as const }] }];
  daemons.spec!.template.spec!.affinity = {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  };
  assert.deepEqual(
    daemonPod(daemons, "h", "n1").spec!.affinity!.nodeAffinity!
      .requiredDuringSchedulingIgnoredDuringExecution,
    {
      nodeSelectorTerms: [
        { matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] },
      ],
    },
  );
});

test("a deleted revision of the current template is recreated", async () => {
  const c = cluster();
  await c.api.create(DaemonSets, set("a"));
  await c.run();
  const { name } = c.api.all(ControllerRevisions)[0]!.metadata;
  await c.api.delete(ControllerRevisions, name!, { namespace: "default" });
  await c.run();
  assert.equal(c.api.all(ControllerRevisions)[0]?.metadata.name, name);
  c.stop.abort();
});

test("a quantity that is only written in another way makes a new revision, but replaces no pod", async () => {
  const c = cluster(node("n1"));
  const requesting = (memory: string) => {
    const containers = [{ name: "c", image: "a", resources: { requests: { memory } } }];
    return set("a", { template: { metadata: { labels }, spec: { containers } } });
  };
  const requests = () =>
    c.api.all(Pods).map(({ spec }) => spec!.containers[0]!.resources!.requests!["memory"]);
  await c.api.create(DaemonSets, requesting("1Ki"));
  await c.run();
  await c.ready();
  await c.change((s) => ({ ...s, spec: requesting("1024").spec }));
  assert.deepEqual(requests(), ["1Ki"]);
  assert.deepEqual(
    [
      c.api.all(ControllerRevisions).length,
      c.api.all(DaemonSets)[0]!.status!.updatedNumberScheduled,
    ],
    [2, 1],
  );
  await c.change((s) => ({ ...s, spec: requesting("2Ki").spec }));
  assert.deepEqual(requests(), ["2Ki"]);
});
