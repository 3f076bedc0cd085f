import assert from "node:assert/strict";
import { test } from "node:test";
import {
  apiError,
  type EndpointSlice,
  EndpointSlices,
  EndpointsResource,
  Events,
  Nodes,
  type Pod,
  Pods,
  type Service,
  Services,
} from "@flotilla/api";
import { asStored } from "@flotilla/client/fake/index.ts";
import { startControllers } from "../testing/controllers.ts";
import { startEndpointsController } from "./endpoints-controller.ts";
import { planEndpoints } from "./endpoints-plan.ts";
import { FailedWrites } from "./failed-writes.ts";
import { startMirroringController } from "./mirroring-controller.ts";
import { startEndpointSliceController } from "./slice-controller.ts";
import { type EndpointGroup, planSlices } from "./slice-plan.ts";

const pod = (name: string, ip: string, ready: boolean, over: object = {}): Pod =>
  ({
    metadata: { name, namespace: "default", labels: { app: "web" } },
    spec: {
      nodeName: "n1",
      containers: [{ name: "c", ports: [{ name: "http", containerPort: 8080 }] }],
      ...over,
    },
    status: {
      phase: "Running",
      podIP: ip,
      podIPs: [{ ip }],
      conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
    },
  }) as Pod;
const service = (spec: object = {}): Service =>
  ({
    metadata: { name: "web", namespace: "default", labels: { team: "x" } },
    spec: {
      selector: { app: "web" },
      clusterIP: "10.96.0.5",
      clusterIPs: ["10.96.0.5"],
      ports: [{ port: 80, targetPort: "http", protocol: "TCP" }],
      ...spec,
    },
  }) as Service;

function setup() {
  const c = startControllers([
    startEndpointsController,
    startEndpointSliceController,
    startMirroringController,
  ]);
  c.api.seed(
    Nodes,
    { metadata: { name: "n1", labels: { "topology.kubernetes.io/zone": "z1" } } },
    { metadata: { name: "n2" } },
  );

  const endpoints = () =>
    c.api
      .all(EndpointsResource)
      .map((e) =>
        JSON.stringify(
          (e.subsets ?? []).map((s) => [
            s.addresses?.map((a) => a.ip),
            s.notReadyAddresses?.map((a) => a.ip),
            s.ports?.map((p) => p.port),
          ]),
        ),
      );

  const slices = () =>
    c.api.all(EndpointSlices).map((s) =>
      (s.endpoints ?? [])
        .map(
          (e) =>
            `${e.addresses[0]}${e.conditions?.ready ? "" : "!"}${e.conditions?.terminating ? "T" : ""}`,
        )
        .sort()
        .join(" "),
    );

  return { ...c, endpoints, slices };
}

test("a service's ready and unready pods become Endpoints and a slice, which follow changes", async () => {
  const c = setup();
  c.api.seed(Services, service());
  await c.run();
  assert.deepEqual([c.endpoints(), c.slices()], [["[]"], [""]]);
  const [a] = c.api.seed(Pods, pod("a", "10.0.0.1", true), pod("b", "10.0.0.2", false));
  await c.run();
  assert.deepEqual(c.endpoints(), ['[[["10.0.0.1"],["10.0.0.2"],[8080]]]']);
  assert.deepEqual(c.slices(), ["10.0.0.1 10.0.0.2!"]);
  const [slice] = c.api.all(EndpointSlices);
  assert.equal(slice!.metadata.labels?.["kubernetes.io/service-name"], "web");
  assert.deepEqual(slice!.ports, [{ name: "", port: 8080, protocol: "TCP" }]);
  await c.api.delete(Pods, a!.metadata.name!, { namespace: "default" });
  await c.run();
  assert.deepEqual(c.endpoints(), ['[[null,["10.0.0.2"],[8080]]]']);
  assert.deepEqual(c.slices(), ["10.0.0.1!T 10.0.0.2!"]);
  await c.api.delete(Services, "web", { namespace: "default" });
  await c.run();
  assert.deepEqual(c.endpoints(), []);
  c.stop.abort();
});

test("Endpoints have a managed-by label, and are deleted with their service even if that event was missed", async () => {
  const c = setup();
  c.api.seed(Services, service());
  await c.run();
  const [created] = c.api.all(EndpointsResource);
  assert.equal(
    created!.metadata.labels?.["endpoints.kubernetes.io/managed-by"],
    "endpoint-controller",
  );
  c.stop.abort();

  const later = setup();
  const { labels } = created!.metadata;
  later.api.seed(
    EndpointsResource,
    { metadata: { name: "left-over", namespace: "default", labels } },
    { metadata: { name: "of-a-user", namespace: "default" } },
  );
  await later.run();
  assert.deepEqual(
    later.api.all(EndpointsResource).map(({ metadata }) => metadata.name),
    ["of-a-user"],
  );
  later.stop.abort();
});

test("headless services give pods their hostnames, and publishNotReadyAddresses includes unready pods", async () => {
  const c = setup();
  c.api.seed(
    Services,
    service({ clusterIP: "None", publishNotReadyAddresses: true, ports: undefined }),
  );
  c.api.seed(Pods, pod("a", "10.0.0.1", false, { hostname: "a-0", subdomain: "web" }));
  await c.run();
  const [slice] = c.api.all(EndpointSlices);
  assert.deepEqual(
    [slice!.endpoints![0]!.hostname, slice!.endpoints![0]!.conditions?.ready],
    ["a-0", true],
  );
  assert.equal(slice!.metadata.labels?.["service.kubernetes.io/headless"], "");
  assert.deepEqual(c.endpoints(), ['[[["10.0.0.1"],null,null]]']);
  c.stop.abort();
});

test("a traffic distribution adds hints to ready endpoints, and its removal removes them", async () => {
  const c = setup();
  const [created] = c.api.seed(Services, service({ trafficDistribution: "PreferSameNode" }));
  c.api.seed(
    Pods,
    pod("a", "10.0.0.1", true),
    pod("b", "10.0.0.2", false),
    pod("c", "10.0.0.3", true, { nodeName: "n2" }),
  );

  const hints = async (trafficDistribution?: string) => {
    const current = await c.api.get(Services, "web", { namespace: "default" });
    await c.api.update(Services, { ...current, spec: { ...created!.spec, trafficDistribution } });
    await c.run();
    return c.api.all(EndpointSlices).flatMap((s) => (s.endpoints ?? []).map((e) => e.hints));
  };

  const onNode = { forNodes: [{ name: "n1" }] };
  const inZone = { forZones: [{ name: "z1" }] };
  assert.deepEqual(await hints("PreferSameNode"), [
    { ...onNode, ...inZone },
    undefined,
    { forNodes: [{ name: "n2" }] },
  ]);
  assert.deepEqual(await hints("PreferSameZone"), [inZone, undefined, undefined]);
  assert.deepEqual(await hints("PreferClose"), [inZone, undefined, undefined]);
  assert.deepEqual(await hints(undefined), [undefined, undefined, undefined]);
  c.stop.abort();
});

test("Endpoints that a user writes for a service without a selector are mirrored", async () => {
  const c = setup();
  c.api.seed(Services, service({ selector: undefined }));
  const metadata = { name: "web", namespace: "default" };
  c.api.seed(EndpointsResource, {
    metadata,
    subsets: [{ addresses: [{ ip: "1.2.3.4" }], ports: [{ port: 9 }] }],
  });
  await c.run();
  assert.deepEqual(c.slices(), ["1.2.3.4"]);
  await c.api.delete(EndpointsResource, "web", { namespace: "default" });
  await c.run();
  assert.deepEqual(c.slices(), []);
  c.stop.abort();
});

test("slices are filled up to a hundred endpoints, with as few writes as possible", () => {
  const group = (count: number): EndpointGroup => ({
    addressType: "IPv4",
    ports: [{ name: "", port: 1, protocol: "TCP" }],
    endpoints: Array.from({ length: count }, (_, i) => ({
      addresses: [`10.0.${i >> 8}.${i & 255}`],
    })),
  });
  const base = { labels: { a: "b" } };
  const sizes = (writes: { kind: string; slice: EndpointSlice }[]) =>
    writes.map((w) => `${w.kind} ${w.slice.endpoints?.length}`);

  const first = planSlices([group(250)], [], base);
  assert.deepEqual(sizes(first), ["create 100", "create 100", "create 50"]);

  const existing = first.map((w, i) =>
    asStored({ ...w.slice, metadata: { name: `s${i}`, labels: base.labels } }),
  );
  assert.deepEqual(sizes(planSlices([group(250)], existing, base)), []);
  assert.deepEqual(sizes(planSlices([group(260)], existing, base)), ["update 60"]);
  assert.deepEqual(sizes(planSlices([group(100)], existing, base)), ["delete 100", "delete 50"]);
  assert.deepEqual(sizes(planSlices([], existing, base)), [
    "delete 100",
    "delete 100",
    "delete 50",
  ]);

  const [other] = planSlices(
    [{ ...group(3), ports: [{ name: "", port: 2, protocol: "TCP" }] }],
    existing.slice(0, 1),
    base,
  );
  assert.deepEqual(
    [other!.kind, other!.slice.metadata.name, other!.slice.ports![0]!.port],
    ["update", "s0", 2],
    "other ports, the same slice",
  );
});

test("endpoints contain the time of their last change", async () => {
  const c = setup();
  const at = (second: number) => `2026-01-01T00:00:0${second}Z`;
  const ready = (name: string, second: number, is = true): Pod => {
    const created = pod(name, `10.0.0.${second}`, is);
    created.status!.conditions![0]!.lastTransitionTime = at(second);
    return created;
  };
  const since = () =>
    [...c.api.all(EndpointsResource), ...c.api.all(EndpointSlices)].map(
      ({ metadata }) => metadata.annotations?.["endpoints.kubernetes.io/last-change-trigger-time"],
    );

  c.api.seed(Services, {
    ...service(),
    metadata: { ...service().metadata, creationTimestamp: at(1) },
  });
  await c.run();
  assert.deepEqual(since(), [at(1), at(1)]);

  c.api.seed(Pods, ready("a", 4), ready("b", 3));
  await c.run();
  assert.deepEqual(since(), [at(3), at(3)], "the earliest of what changed");

  await c.api.delete(Pods, "a", { namespace: "default", gracePeriodSeconds: 0 });
  await c.run();
  assert.deepEqual(since(), [undefined, undefined], "a pod that is gone has no time");
  c.stop.abort();
});

test("a service that is recreated gets slices of its own", async () => {
  const c = setup();
  c.api.seed(Services, service());
  await c.run();
  await c.api.delete(Services, "web", { namespace: "default" });
  const { metadata } = await c.api.create(Services, service());
  await c.run();
  const owners = c.api.all(EndpointSlices).map((slice) => slice.metadata.ownerReferences![0]!.uid);
  assert.deepEqual(owners, [metadata.uid]);
  c.stop.abort();
});

test("a slice that is being deleted is replaced, unless its service is being deleted, too", async () => {
  const c = setup();
  const withFinalizer = <T extends { metadata: object }>(object: T): T => ({
    ...object,
    metadata: { ...object.metadata, finalizers: ["a/b"] },
  });
  const remaining = () =>
    c.api.all(EndpointSlices).filter(({ metadata }) => !metadata.deletionTimestamp);
  const deleteSlice = async () => {
    const { metadata } = await c.api.update(EndpointSlices, withFinalizer(remaining()[0]!));
    await c.api.delete(EndpointSlices, metadata.name!, { namespace: "default" });
    await c.run();
  };
  c.api.seed(Services, withFinalizer(service()));
  await c.run();
  await deleteSlice();
  assert.equal(remaining().length, 1);
  await c.api.delete(Services, "web", { namespace: "default" });
  await c.run();
  await deleteSlice();
  assert.equal(remaining().length, 0);
  c.stop.abort();
});

test("mirrored slices follow the annotations of their Endpoints", async () => {
  const c = setup();
  c.api.seed(Services, service({ selector: undefined }));
  const annotations = { a: "1", "kubectl.kubernetes.io/last-applied-configuration": "{}" };
  const metadata = { name: "web", namespace: "default", annotations };
  c.api.seed(EndpointsResource, {
    metadata,
    subsets: [{ addresses: [{ ip: "1.2.3.4" }], ports: [{ port: 9 }] }],
  });
  await c.run();
  assert.deepEqual(c.api.all(EndpointSlices)[0]!.metadata.annotations, { a: "1" });
  const body = { metadata: { annotations: { a: null, b: "2" } } };
  await c.api.patch(EndpointsResource, "web", { type: "merge", body }, { namespace: "default" });
  await c.run();
  assert.deepEqual(c.api.all(EndpointSlices)[0]!.metadata.annotations, { b: "2" });
  c.stop.abort();
});

test("Endpoints with too many addresses keep the ready ones, and no empty subset", () => {
  const unready = Array.from({ length: 1_000 }, (_, i) =>
    pod(`p${i}`, `10.0.${i >> 8}.${i & 255}`, false),
  );
  const onPort = (containerPort: number) => ({
    containers: [{ name: "c", ports: [{ name: "http", containerPort }] }],
  });
  const pods = [
    ...unready,
    pod("a", "10.1.0.1", true, onPort(9090)),
    pod("b", "10.1.0.2", false, onPort(9091)),
  ];
  const sizes = planEndpoints(service(), pods, undefined)!.subsets!.map(
    (s) => `${s.addresses?.length ?? 0}+${s.notReadyAddresses?.length ?? 0}`,
  );
  assert.deepEqual(sizes, ["0+999", "1+0"]);
});

test("a pod whose node is missing stays out of the slices until the node appears", async () => {
  const c = setup();
  c.api.seed(Pods, pod("a", "10.0.0.1", true), pod("b", "10.0.0.2", true, { nodeName: "n3" }));
  await c.run();
  c.api.seed(Services, service());
  await c.run();
  assert.deepEqual(
    [c.slices(), c.endpoints()],
    [["10.0.0.1"], ['[[["10.0.0.1","10.0.0.2"],null,[8080]]]']],
  );
  assert.deepEqual(
    c.api.all(Events).map(({ reason, message }) => `${reason}: ${message}`),
    [
      "FailedToUpdateEndpointSlices: Error updating Endpoint Slices for Service default/web: skipping Pod b for Service default/web: Node n3 Not Found",
    ],
  );
  c.api.seed(Nodes, { metadata: { name: "n3" } });
  await c.run();
  assert.deepEqual(c.slices(), ["10.0.0.1 10.0.0.2"]);
  c.stop.abort();
});

test("publishNotReadyAddresses includes pods whose node is missing", async () => {
  const c = setup();
  c.api.seed(Services, service({ publishNotReadyAddresses: true }));
  c.api.seed(Pods, pod("a", "10.0.0.1", true, { nodeName: "n3" }));
  await c.run();
  assert.deepEqual([c.slices(), c.api.all(Events)], [["10.0.0.1"], []]);
  c.stop.abort();
});

test("the slices of a service with a cluster IP don't inherit the label of headless services", async () => {
  const c = setup();
  c.api.seed(Services, {
    ...service(),
    metadata: { ...service().metadata, labels: { "service.kubernetes.io/headless": "" } },
  });
  await c.run();
  assert.equal(
    c.api.all(EndpointSlices)[0]!.metadata.labels!["service.kubernetes.io/headless"],
    undefined,
  );
  c.stop.abort();
});

test("Endpoints report whether they were truncated, even if their addresses stay the same", () => {
  const pods = Array.from({ length: 1_000 }, (_, i) =>
    pod(`p${i}`, `10.0.${i >> 8}.${i & 255}`, true),
  );
  const full = planEndpoints(service(), pods, undefined);
  const truncate = planEndpoints(service(), [...pods, pod("last", "10.9.0.1", true)], full);
  assert.deepEqual(truncate?.metadata.annotations, {
    "endpoints.kubernetes.io/over-capacity": "truncated",
  });
  assert.deepEqual(planEndpoints(service(), pods, truncate)?.metadata.annotations, {});
});

test("at most a thousand addresses with the same ports are mirrored, the ready ones first", async () => {
  const c = setup();
  const addresses = (net: number, length: number) =>
    Array.from({ length }, (_, i) => ({ ip: `10.${net}.${i >> 8}.${i & 255}` }));
  const subsets = [
    { addresses: addresses(1, 500), notReadyAddresses: addresses(2, 5), ports: [{ port: 9 }] },
    { addresses: addresses(3, 498), ports: [{ port: 9 }] },
    { addresses: addresses(4, 7), ports: [{ port: 10 }] },
  ];
  c.api.seed(Services, service({ selector: undefined }));
  c.api.seed(EndpointsResource, { metadata: { name: "web", namespace: "default" }, subsets });
  await c.run();

  const mirrored = c.slices().flatMap((slice) => slice.split(" "));
  assert.deepEqual(
    [mirrored.length, mirrored.filter((ip) => ip.endsWith("!"))],
    [1_007, ["10.2.0.0!", "10.2.0.1!"]],
  );
  assert.deepEqual(
    c.api
      .all(Events)
      .map(({ involvedObject, reason, message }) => `${involvedObject.kind} ${reason}: ${message}`),
    [
      "Endpoints TooManyAddressesToMirror: A max of 1000 addresses can be mirrored to EndpointSlices per Endpoints subset. 3 addresses were skipped",
    ],
  );
  c.stop.abort();
});

test("a rejected slice is reported on its service", async () => {
  const c = setup();
  c.api.react("create", "endpointslices", () => {
    throw apiError("Forbidden", "exceeded quota");
  });
  await c.api.create(Services, service());
  await c.run();
  const why = "failed to create EndpointSlice for Service default/web: exceeded quota";
  assert.equal(
    c.api.all(Events)[0]?.message,
    `Error updating Endpoint Slices for Service default/web: ${why}`,
  );
  c.stop.abort();
});

test("a conflict with another writer is reported, and the write is repeated", async () => {
  const c = setup();
  c.api.seed(Services, service());
  await c.run();

  let isContested = true;
  for (const resource of ["endpoints", "endpointslices"]) {
    c.api.react("update", resource, () => {
      if (isContested) throw apiError("Conflict", "modified");
      return undefined;
    });
  }
  c.api.seed(Pods, pod("a", "10.0.0.1", true));
  await c.run();
  const events = c.api.all(Events).map((e) => `${e.involvedObject.kind} ${e.reason}: ${e.message}`);
  assert.match(
    events.sort().join("\n"),
    /^Endpoints FailedToUpdateEndpoint: Failed to update endpoint default\/web: modified\nService FailedToUpdateEndpointSlices: .* modified$/,
  );

  isContested = false;
  await c.run(60_000);
  assert.deepEqual([c.endpoints(), c.slices()], [['[[["10.0.0.1"],null,[8080]]]'], ["10.0.0.1"]]);
  c.stop.abort();
});

test("a conflict with the controller's own last write is not reported", () => {
  const failures = new FailedWrites();
  const cached = {};
  failures.markOverwritten(cached);
  assert.equal(failures.shouldReport(apiError("Conflict", "modified"), cached), false);
  assert.equal(failures.shouldReport(apiError("Forbidden", "denied"), cached), true);
});
