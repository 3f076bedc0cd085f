import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  type Deployment,
  Deployments,
  Events,
  type HorizontalPodAutoscaler,
  HorizontalPodAutoscalers,
  Pods,
} from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { startControllers } from "../testing/controllers.ts";
import { startAutoscalerController } from "./controller.ts";

const labels = { app: "web" };

/** Creates a Deployment whose pods each request 100m of CPU and use as much as `cpu` says. */
async function setUp(spec: object, replicas = 2) {
  const c = startControllers([startAutoscalerController]);
  let cpu = "50m";
  const results = new Map<string, unknown>();
  const started = rfc3339(c.clock.now() - 3_600_000);
  const status = {
    phase: "Running",
    startTime: started,
    conditions: [{ type: "Ready", status: "True", lastTransitionTime: started }],
  };
  const containers = [{ name: "a", image: "i", resources: { requests: { cpu: "100m" } } }];
  const web = () => c.api.all(Deployments)[0]!;

  /** Acts as the Deployment's controller and the kubelets. */
  const follow = async () => {
    const size = web().spec!.replicas!;
    const pods = c.api.all(Pods);
    for (let i = pods.length; i < size; i++) {
      c.api.seed(Pods, {
        metadata: { name: `web-${i}`, namespace: "default", labels },
        spec: { containers },
        status,
      } as any);
    }
    for (const pod of pods.slice(size)) {
      await c.api.delete(Pods, pod.metadata.name!, { namespace: "default" });
    }
    await c.api.updateStatus(Deployments, { ...web(), status: { replicas: size } } as Deployment);
  };

  c.extensionServer.read = (path) => {
    const [where] = path.split("?");
    if (results.has(where!)) return results.get(where!);
    if (!where!.startsWith("/apis/metrics.k8s.io/") || cpu === "") {
      throw apiError("NotFound", "the server could not find the requested resource");
    }
    const measured = {
      timestamp: rfc3339(c.clock.now()),
      window: "15s",
      containers: [{ name: "a", usage: { cpu, memory: "1Mi" } }],
    };
    return {
      items: c.api.all(Pods).map(({ metadata: { name, namespace } }) => ({
        metadata: { name, namespace },
        ...measured,
      })),
    };
  };

  c.api.seed(Deployments, {
    metadata: { name: "web", namespace: "default" },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
    },
  } as any);
  await follow();

  const metrics = [
    {
      type: "Resource",
      resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } },
    },
  ];
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const autoscaler = {
    metadata: { name: "web", namespace: "default" },
    spec: { scaleTargetRef, minReplicas: 1, maxReplicas: 10, metrics, ...spec },
  };
  c.api.seed(HorizontalPodAutoscalers, autoscaler as HorizontalPodAutoscaler);

  const reconcile = async (times = 1) => {
    for (let i = 0; i < times; i++) {
      await c.run(15_000);
      await follow();
    }
  };

  const hpa = () => c.api.all(HorizontalPodAutoscalers)[0]!;
  const conditions = () =>
    (hpa().status?.conditions ?? []).map(
      ({ type, status, reason }) => `${type}=${status} ${reason}`,
    );
  const events = () => c.api.all(Events).map(({ reason, message }) => `${reason}: ${message}`);
  const size = () => web().spec!.replicas;
  const use = (next: string) => {
    cpu = next;
  };

  return { ...c, reconcile, hpa, conditions, events, size, use, responses: results };
}

test("the target scales up with the load immediately, and scales down after five minutes", async () => {
  const w = await setUp({});
  await w.reconcile();
  assert.equal(w.size(), 2);
  assert.deepEqual(w.conditions(), [
    "AbleToScale=True ReadyForNewScale",
    "ScalingActive=True ValidMetricFound",
    "ScalingLimited=False DesiredWithinRange",
  ]);
  assert.deepEqual(w.hpa().status!.currentMetrics, [
    {
      type: "Resource",
      resource: { name: "cpu", current: { averageUtilization: 50, averageValue: "50m" } },
    },
  ]);

  w.use("100m");
  await w.reconcile();
  assert.equal(w.size(), 4);
  assert.ok(
    w
      .events()
      .includes(
        "SuccessfulRescale: New size: 4; reason: cpu resource utilization (percentage of request) above target",
      ),
  );

  w.use("10m");
  await w.reconcile(15);
  assert.equal(w.size(), 4);
  assert.ok(w.conditions().includes("AbleToScale=True ScaleDownStabilized"));

  await w.reconcile(10);
  assert.equal(w.size(), 1);
  assert.ok(w.events().some((event) => event.endsWith("reason: All metrics below target")));
  w.stop.abort();
});

test("the size is brought between its limits even without metrics, and zero disables the autoscaler", async () => {
  const low = await setUp({ minReplicas: 3, maxReplicas: 5 }, 1);
  await low.reconcile();
  assert.equal(low.size(), 3);
  assert.ok(
    low
      .events()
      .includes(
        "SuccessfulRescale: New size: 3; reason: Current number of replicas below Spec.MinReplicas",
      ),
  );
  low.stop.abort();
  const off = await setUp({}, 0);
  await off.reconcile();
  assert.deepEqual([off.size(), off.conditions()[1]], [0, "ScalingActive=False ScalingDisabled"]);
  off.stop.abort();
});

test("without metrics the replica count is unchanged, and a condition gives the reason", async () => {
  const w = await setUp({});
  w.use("");
  await w.reconcile();
  assert.equal(w.size(), 2);

  const why =
    "failed to get cpu utilization: unable to get metrics for resource cpu: unable to fetch metrics from resource metrics API: the server could not find the requested resource";
  const condition = w.hpa().status!.conditions!.find(({ type }) => type === "ScalingActive");
  assert.deepEqual(
    [condition?.reason, condition?.message],
    ["FailedGetResourceMetric", `the HPA was unable to compute the replica count: ${why}`],
  );
  assert.deepEqual(
    w.hpa().status!.currentMetrics,
    [{ type: "" }],
    "kubectl finds a metric by its position",
  );
  assert.ok(
    w
      .events()
      .includes(
        `FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get cpu resource metric value: ${why}`,
      ),
  );
  w.stop.abort();
});

test("each metric type has its own error message", async () => {
  const describedObject = { apiVersion: "v1", kind: "Service", name: "web" };
  const average = { type: "AverageValue", averageValue: "1" };
  const value = { type: "Value", value: "1" };
  const kinds: [metric: object, start: string][] = [
    [
      {
        type: "ContainerResource",
        containerResource: { name: "cpu", container: "a", target: average },
      },
      "failed to get a container metric value: failed to get cpu usage: ",
    ],
    [
      { type: "Object", object: { metric: { name: "hits" }, describedObject, target: average } },
      "failed to get object metric value: failed to get hits object metric: ",
    ],
    [
      { type: "External", external: { metric: { name: "queue" }, target: value } },
      "failed to get queue external metric value: failed to get external metric queue: ",
    ],
  ];

  for (const [metric, start] of kinds) {
    const w = await setUp({ metrics: [metric] });
    w.use("");
    await w.reconcile();
    const event = w.events().find((each) => each.startsWith("FailedComputeMetricsReplicas"))!;
    assert.match(event, new RegExp(`first error is: ${start}unable to get`));
    w.stop.abort();
  }
});

test("a container's metric is named as such, and memory is shown in binary units", async () => {
  const target = { type: "AverageValue", averageValue: "1Mi" };
  const memory = await setUp({
    metrics: [{ type: "Resource", resource: { name: "memory", target } }],
  });
  await memory.reconcile();
  assert.deepEqual(memory.hpa().status!.currentMetrics![0]!.resource!.current, {
    averageValue: "1Mi",
  });
  memory.stop.abort();

  const share = { type: "Utilization", averageUtilization: 10 };
  const cpu = await setUp({
    metrics: [
      {
        type: "ContainerResource",
        containerResource: { name: "cpu", container: "a", target: share },
      },
    ],
  });
  await cpu.reconcile();
  const reason = "cpu container resource utilization (percentage of request) above target";
  assert.ok(
    cpu.events().some((event) => event.startsWith("SuccessfulRescale") && event.endsWith(reason)),
  );
  cpu.stop.abort();
});

test("a missing target is reported", async () => {
  const w = await setUp({
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "other" },
  });
  await w.reconcile();
  assert.deepEqual(w.conditions(), ["AbleToScale=False FailedGetScale"]);
  w.stop.abort();
});

test("for pods, object and external metrics, the one that needs most replicas decides", async () => {
  const at = { timestamp: "2026-01-01T00:00:00Z" };
  const metric = (name: string) => ({ metric: { name } });
  const metrics = [
    {
      type: "Pods",
      pods: { ...metric("requests"), target: { type: "AverageValue", averageValue: "10" } },
    },
    {
      type: "Object",
      object: {
        ...metric("hits"),
        describedObject: { apiVersion: "v1", kind: "Service", name: "web" },
        target: { type: "Value", value: "100" },
      },
    },
    {
      type: "External",
      external: { ...metric("queue"), target: { type: "AverageValue", averageValue: "30" } },
    },
  ];

  const w = await setUp({ metrics });
  const pods = ["web-0", "web-1"].map((name) => ({
    describedObject: { name },
    value: "12500m",
    ...at,
  }));
  w.responses.set("/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/pods/*/requests", {
    items: pods,
  });
  w.responses.set("/apis/custom.metrics.k8s.io/v1beta1/namespaces/default/services/web/hits", {
    items: [{ describedObject: { name: "web" }, value: "50", ...at }],
  });
  w.responses.set("/apis/external.metrics.k8s.io/v1beta1/namespaces/default/queue", {
    items: [
      { value: "60", ...at },
      { value: "30", ...at },
    ],
  });

  await w.reconcile();
  assert.equal(w.size(), 3);
  const current = w.hpa().status!.currentMetrics!;
  assert.deepEqual(
    [current[0]!.pods!.current, current[1]!.object!.current, current[2]!.external!.current],
    [{ averageValue: "12500m" }, { value: "50" }, { averageValue: "45" }],
  );
  w.stop.abort();
});

test("a single container's usage as an absolute amount, with its own tolerance", async () => {
  const target = { type: "AverageValue", averageValue: "40m" };
  const metrics = [
    { type: "ContainerResource", containerResource: { name: "cpu", container: "a", target } },
  ];
  const policies = [{ type: "Pods", value: 10, periodSeconds: 60 }];
  const rules = (tolerance: string) => ({
    policies,
    selectPolicy: "Max",
    stabilizationWindowSeconds: 0,
    tolerance,
  });

  const tolerant = await setUp({
    metrics,
    behavior: { scaleUp: rules("0.3"), scaleDown: rules("0.3") },
  });
  await tolerant.reconcile();
  assert.equal(tolerant.size(), 2, "a quarter above its target is within 0.3");
  assert.deepEqual(tolerant.hpa().status!.currentMetrics![0]!.containerResource!.current, {
    averageValue: "50m",
  });
  tolerant.stop.abort();

  const eager = await setUp({
    metrics,
    behavior: { scaleUp: rules("0.05"), scaleDown: rules("0.05") },
  });
  await eager.reconcile();
  assert.equal(eager.size(), 3);
  eager.stop.abort();
});

test("if two autoscalers select the same pods, both report it", async () => {
  const w = await setUp({});
  const { metadata, spec } = w.hpa();
  await w.api.create(HorizontalPodAutoscalers, {
    metadata: { ...metadata, name: "rival", uid: undefined, resourceVersion: undefined },
    spec,
  } as never);
  await w.reconcile(2);
  assert.ok(
    w
      .events()
      .some((event) =>
        event.startsWith(
          "AmbiguousSelector: pods by selector app=web are controlled by multiple HPAs: [",
        ),
      ),
  );
  w.stop.abort();
});

test("a pod whose metrics lack the container doesn't stop the autoscaler", async () => {
  const containerResource = {
    name: "cpu",
    container: "a",
    target: { type: "Utilization", averageUtilization: 50 },
  };
  const w = await setUp({ metrics: [{ type: "ContainerResource", containerResource }] });
  const item = (name: string, container: string) => ({
    metadata: { name },
    timestamp: rfc3339(w.clock.now()),
    window: "15s",
    containers: [{ name: container, usage: { cpu: "200m" } }],
  });
  w.responses.set("/apis/metrics.k8s.io/v1beta1/namespaces/default/pods", {
    items: [item("web-0", "a"), item("web-1", "other")],
  });
  await w.run(15_000);
  assert.equal(w.size(), 4);
  w.stop.abort();
});

test("a rescale that hits a conflict is retried immediately", async () => {
  const w = await setUp({});
  let conflicts = 2;
  w.api.react("update", "*", ({ subresource }) => {
    if (subresource === "scale" && conflicts-- > 0) {
      throw apiError("Conflict", "the object has been modified");
    }
  });
  w.use("100m");
  await w.run(1_000);
  assert.equal(w.size(), 4);
  assert.ok(conflicts < 0 && !w.events().some((event) => event.startsWith("FailedRescale")));
  w.stop.abort();
});

const hits = (target: object) => ({
  type: "Object",
  object: {
    metric: { name: "hits" },
    describedObject: { apiVersion: "v1", kind: "Service", name: "web" },
    target,
  },
});
const HITS = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/default/services/web/hits";

test("the type of an object's target chooses between its two values", async () => {
  const w = await setUp({ metrics: [hits({ type: "Value", value: "100", averageValue: "1" })] });
  w.responses.set(HITS, { items: [{ value: "150" }] });
  await w.reconcile();
  assert.equal(w.size(), 3);
  w.stop.abort();
  const wrong = await setUp({ metrics: [hits({ type: "Value", averageValue: "1" })] });
  await wrong.reconcile();
  assert.match(wrong.events()[0]!, /^FailedGetObjectMetric: invalid object metric source/);
  wrong.stop.abort();
});

test("a missing adapter is distinguished from one that lacks the metric", async () => {
  const w = await setUp({ metrics: [hits({ type: "Value", value: "1" })] });
  const start =
    "FailedGetObjectMetric: unable to get metric hits: Service on default web/unable to fetch metrics from custom metrics API";
  await w.reconcile();
  assert.ok(
    w.events().includes(`${start}: no custom metrics API (custom.metrics.k8s.io) registered`),
  );
  w.extensionServer.read = (path) =>
    Promise.reject(apiError("NotFound", path === HITS ? "no metric hits" : "404 page not found"));
  await w.reconcile();
  assert.ok(w.events().includes(`${start}: no metric hits`));
  w.stop.abort();
});

test("a selector that can't be parsed is reported", async () => {
  const w = await setUp({});
  const scale = {
    metadata: { name: "web", namespace: "default" },
    spec: { replicas: 2 },
    status: { replicas: 2, selector: "map[a:b]" },
  };
  w.api.react("get", "*", ({ subresource }) => (subresource === "scale" ? scale : undefined));
  await w.reconcile();
  assert.deepEqual(w.conditions(), [
    "AbleToScale=True SucceededGetScale",
    "ScalingActive=False InvalidSelector",
  ]);
  w.stop.abort();
});

test("an external metric is requested in lower case, and named as written if there is no adapter", async () => {
  const external = {
    metric: { name: "queueLength" },
    target: { type: "AverageValue", averageValue: "10" },
  };
  const w = await setUp({ metrics: [{ type: "External", external }] });
  await w.reconcile();
  assert.ok(
    w
      .events()[0]!
      .endsWith(
        "the server could not find the requested resource (get queueLength.external.metrics.k8s.io)",
      ),
  );
  w.responses.set("/apis/external.metrics.k8s.io/v1beta1/namespaces/default/queuelength", {
    items: [{ value: "30" }],
  });
  await w.reconcile();
  assert.equal(w.size(), 3);
  w.stop.abort();
});
