import assert from "node:assert/strict";
import { test } from "node:test";
import {
  applyDefaults,
  beforeCreate,
  beforeUpdate,
  builtinDefinitions,
  cloneJson,
  type KubeObject,
  type Service,
  type WriteContext,
} from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { removeObject, writeObject } from "../registry/writes/transaction.ts";
import type { EtcdStore } from "../storage/etcd-store.ts";
import { resourcePrefix } from "../storage/keys.ts";
import { MemoryStore } from "../storage/testing/memory-store.ts";
import { numberRecords } from "./allocation-records.ts";
import { Allocator } from "./allocator.ts";
import { type ClusterFamilies, withIpFamilies } from "./ip-families.ts";
import { ServiceAddresses } from "./service-addresses.ts";
import { serviceHook } from "./service-hook.ts";

const IPV4: ClusterFamilies = ["IPv4"];
const BOTH: ClusterFamilies = ["IPv4", "IPv6"];
const definitionFor = (families: ClusterFamilies) =>
  builtinDefinitions(withIpFamilies(families)).find("", "v1", "services")!;
const definition = definitionFor(IPV4);
const context: WriteContext = {
  nowMs: 0,
  newUid: () => "uid",
  randomSuffix: () => "abcde",
  namespace: "ns",
};

function fixture(families = IPV4) {
  const cidrs = families.map((family) => (family === "IPv4" ? "10.96.0.0/12" : "fd00:10:96::/112"));
  const memory = new MemoryStore().seed("servicecidrs", {
    metadata: { name: "kubernetes" },
    spec: { cidrs },
  });
  const store = memory as unknown as EtcdStore;
  const random = seededRandom(1);

  const hook = serviceHook({
    families,
    addresses: new ServiceAddresses({ store, random, clock: new FakeClock() }),
    ports: new Allocator(store, random, numberRecords("node-ports"), {
      first: 30_000,
      last: 32_767,
      reserved: 86,
    }),
  });

  const owned = () =>
    ["ipaddresses", "allocations"].flatMap((resource) =>
      Array.from(store.cache(resource).scan(resourcePrefix(resource)), ({ key }) =>
        key.split("/").at(-1),
      ),
    );
  const ctx = { store, hooks: new Map([["services", hook]]) };
  const getKey = ({ metadata }: KubeObject) =>
    resourcePrefix("services", metadata.namespace) + metadata.name;
  const stored = (object: KubeObject) => store.cache("services").get(getKey(object));

  /**
   * Creates or updates the Service. Returns it as it is stored, or undefined if it couldn't be
   * created because it exists.
   */
  const write = async (object: KubeObject, old?: KubeObject): Promise<KubeObject | undefined> => {
    const result = await writeObject(
      ctx,
      definition,
      object,
      old ? { stored: stored(object)!, old } : {},
    );
    return result.ok ? result.entry.object : undefined;
  };

  const remove = (object: KubeObject) =>
    removeObject(ctx, definition, stored(object)!, stored(object)!.object);
  return { hook, owned, memory, write, remove };
}

const service = (spec: Service["spec"]): KubeObject =>
  ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "s", namespace: "ns" },
    spec: { ports: [{ port: 80 }], ...spec },
  }) as KubeObject;

/** Returns the spec as it is stored, or the error that rejects it. */
async function createService(
  spec: Service["spec"],
): Promise<NonNullable<Service["spec"]> | string> {
  const object = service(spec);
  try {
    applyDefaults(definition, object);
    beforeCreate(definition, object, context);
    return (await fixture().write(object))!["spec"] as NonNullable<Service["spec"]>;
  } catch (error) {
    return (error as Error).message.replace('Service "s" is invalid: ', "");
  }
}

test("an IPv4 cluster rejects other families with upstream's messages", async () => {
  for (const [spec, expected] of [
    [
      { ipFamilies: ["IPv6"] },
      'spec.ipFamilies[0]: Invalid value: "IPv6": not configured on this cluster',
    ],
    [
      { ipFamilyPolicy: "RequireDualStack" },
      'spec.ipFamilyPolicy: Invalid value: "RequireDualStack": this cluster is not configured for dual-stack services',
    ],
    [
      { clusterIP: "fd00::1" },
      'spec.clusterIPs[0]: Invalid value: ["fd00::1"]: IPv6 is not configured on this cluster',
    ],
    [
      { clusterIP: "None", selector: { a: "b" }, ipFamilies: ["IPv6"] },
      'spec.ipFamilies[0]: Invalid value: "IPv6": not configured on this cluster',
    ],
  ] as [Service["spec"], string][]) {
    assert.equal(await createService(spec), expected);
  }
});

test("missing IP families are filled in", async () => {
  for (const [spec, families, policy] of [
    [{}, ["IPv4"], "SingleStack"],
    [{ ipFamilyPolicy: "PreferDualStack" }, ["IPv4"], "PreferDualStack"],
    [{ clusterIP: "None", selector: { a: "b" } }, ["IPv4"], "SingleStack"],
    // The owner of a headless service without a selector may choose addresses of any family.
    [{ clusterIP: "None" }, ["IPv4", "IPv6"], "RequireDualStack"],
  ] as [Service["spec"], string[], string][]) {
    const stored = await createService(spec);
    assert.ok(typeof stored === "object", String(stored));
    assert.deepEqual([stored.ipFamilies, stored.ipFamilyPolicy], [families, policy]);
  }
});

/**
 * Creates a Service in a dual-stack cluster and applies the changes one after another. Returns what
 * each write led to.
 */
async function changes(
  first: Service["spec"],
  ...updates: ((spec: NonNullable<Service["spec"]>) => void)[]
) {
  const dual = definitionFor(BOTH);
  const { write, owned } = fixture(BOTH);
  const createService = service(first);
  applyDefaults(dual, createService);
  beforeCreate(dual, createService, context);
  let object = (await write(createService))!;

  const families = ({ spec }: Service) =>
    [
      spec!.ipFamilyPolicy,
      ...spec!.ipFamilies!,
      ...spec!.clusterIPs!.map((ip) => (ip.includes(":") ? 6 : 4)),
    ].join(" ");
  const seen = [families(object as Service)];

  for (const update of updates) {
    const next = cloneJson(object);
    update((next as Service).spec!);
    try {
      beforeUpdate(dual, undefined, next, object, context);
      object = (await write(next, object))!;
      seen.push(families(object as Service));
    } catch (error) {
      seen.push((error as Error).message.replace('Service "s" is invalid: ', ""));
    }
  }
  return { seen, owned: owned().length };
}

test("a dual-stack cluster allocates addresses according to ipFamilyPolicy", async () => {
  for (const [spec, expected] of [
    [{}, "SingleStack IPv4 4"],
    [{ ipFamilies: ["IPv6"] }, "SingleStack IPv6 6"],
    [{ clusterIP: "fd00:10:96::5" }, "SingleStack IPv6 6"],
    [{ ipFamilyPolicy: "PreferDualStack" }, "PreferDualStack IPv4 IPv6 4 6"],
    [
      { ipFamilyPolicy: "RequireDualStack", ipFamilies: ["IPv6"] },
      "RequireDualStack IPv6 IPv4 6 4",
    ],
  ] as [Service["spec"], string][]) {
    assert.deepEqual((await changes(spec)).seen, [expected]);
  }
});

test("a Service gets a second address and loses it again when its policy changes", async () => {
  const { seen, owned } = await changes(
    {},
    (spec) => (spec.ipFamilyPolicy = "RequireDualStack"),
    (spec) => (spec.clusterIPs = spec.clusterIPs!.slice(0, 1)),
    (spec) => (spec.ipFamilyPolicy = "SingleStack"),
  );
  assert.deepEqual(seen, [
    "SingleStack IPv4 4",
    "RequireDualStack IPv4 IPv6 4 6",
    "spec.ipFamilyPolicy: Invalid value: \"RequireDualStack\": must be set to 'SingleStack' when releasing the secondary clusterIP",
    "SingleStack IPv4 4",
  ]);
  assert.equal(owned, 1, "the second address is free");
});

test("a load balancer with externalTrafficPolicy Local gets a port for health checks, and releases it", async () => {
  const { write, owned } = fixture();
  const createService = service({
    type: "LoadBalancer",
    externalTrafficPolicy: "Local",
    allocateLoadBalancerNodePorts: false,
  });
  applyDefaults(definition, createService);
  beforeCreate(definition, createService, context);
  const object = (await write(createService))!;
  const { spec } = object as Service;
  assert.equal(spec!.ports![0]!.nodePort, undefined);
  assert.ok(owned().includes(String(spec!.healthCheckNodePort)));
  const next = cloneJson(object);
  (next as Service).spec!.externalTrafficPolicy = "Cluster";
  beforeUpdate(definition, undefined, next, object, context);
  assert.equal(((await write(next, object)) as Service).spec!.healthCheckNodePort, undefined);
  assert.equal(owned().length, 1);
});

const WANTED = {
  type: "NodePort",
  clusterIP: "10.96.0.77",
  ports: [{ port: 80, nodePort: 30_123 }],
};

test("if the same Service is created twice, the first one keeps its address", async () => {
  const { write, owned } = fixture();
  assert.ok(await write(service(WANTED)));
  assert.equal(await write(service(WANTED)), undefined, "the name exists");
  assert.deepEqual(owned(), ["10.96.0.77", "30123"]);
});

test("a Service that is deleted and immediately recreated keeps its address and node port", async () => {
  const { write, remove, owned, memory } = fixture();
  await write(service(WANTED));
  // `kubectl replace --force` creates the new Service as soon as the old one can't be read any
  // more.
  const gone = new Promise<void>((resolve) => {
    memory
      .cache("services")
      .subscribe(memory.revision, ({ type }) => type === "DELETED" && resolve());
  });
  const [again] = await Promise.all([gone.then(() => write(service(WANTED))), remove(service({}))]);
  assert.equal((again as Service).spec!.ports![0]!.nodePort, 30_123);
  assert.deepEqual(owned(), ["10.96.0.77", "30123"]);
  const thief = { ...service(WANTED), metadata: { name: "thief", namespace: "ns" } };
  await assert.rejects(write(thief), /provided IP is already allocated/);
});

test("a Service with hundreds of node ports gets and returns all of them", async () => {
  const { write, remove, owned } = fixture();
  const ports = Array.from({ length: 300 }, (_, i) => ({ name: `p${i}`, port: i + 1 }));
  const createService = await write(service({ type: "NodePort", ports }));
  assert.equal(
    new Set((createService as Service).spec!.ports!.map(({ nodePort }) => nodePort)).size,
    300,
  );
  assert.equal(owned().length, 301);
  await remove(createService!);
  assert.deepEqual(owned(), []);
});

test("the protocols of a port share a node port, which stays when the port gets another number", async () => {
  const { write } = fixture();
  const ports = [53, 53, 80].map((port, i) => ({
    name: `p${i}`,
    port,
    protocol: i === 1 ? "UDP" : "TCP",
  }));
  const object = (await write(service({ type: "NodePort", ports })))!;
  const nodePorts = (of: KubeObject) =>
    (of as Service).spec!.ports!.map(({ nodePort }) => nodePort!);
  const [tcp, udp, web] = nodePorts(object);
  assert.equal(tcp, udp);
  assert.notEqual(tcp, web);
  const next = service({ type: "NodePort", ports: [{ name: "p2", port: 8080 }] });
  applyDefaults(definition, next);
  next.metadata = { ...object.metadata };
  beforeUpdate(definition, undefined, next, object, context);
  assert.deepEqual(nodePorts((await write(next, object))!), [web]);
});

test("a dry run returns the fields that a Service would have, and reserves nothing", async () => {
  const { hook, owned, write } = fixture(BOTH);
  await write(service(WANTED));
  const before = owned();

  const shown = async (spec: Service["spec"]) => {
    const object = service(spec);
    applyDefaults(definition, object);
    try {
      await hook.beforeDryRun!(object, undefined);
    } catch (error) {
      return (error as Error).message.replace('Service "s" is invalid: ', "");
    }
    const { clusterIPs, ipFamilies, ports } = (object as Service).spec!;
    return [clusterIPs, ipFamilies, ports!.flatMap(({ nodePort }) => nodePort ?? [])];
  };

  assert.deepEqual(await shown({}), [["10.96.0.0"], ["IPv4"], []]);
  assert.deepEqual(await shown({ ipFamilyPolicy: "RequireDualStack" }), [
    ["10.96.0.0", "fd00:10:96::"],
    ["IPv4", "IPv6"],
    [],
  ]);
  assert.deepEqual(await shown({ type: "NodePort", ports: [{ port: 80 }, { port: 81 }] }), [
    ["10.96.0.0"],
    ["IPv4"],
    [32_769, 32_770],
  ]);

  const partly = {
    type: "NodePort",
    ports: [{ port: 80, nodePort: 30_500 }, { port: 81 }],
  } as Service["spec"];
  assert.deepEqual(await shown(partly), [["10.96.0.0"], ["IPv4"], [30_500, 30_501]]);

  assert.match(
    String(await shown({ clusterIP: "9.9.9.9" })),
    /the provided network does not match the current range/,
  );
  assert.match(
    String(await shown({ type: "NodePort", ports: [{ port: 80, nodePort: 30_123 }] })),
    /provided port is already allocated/,
  );
  assert.deepEqual(owned(), before);

  // Only a real write requires the port to be in range.
  const outside = { type: "NodePort", ports: [{ port: 80, nodePort: 80 }] } as Service["spec"];
  assert.deepEqual(await shown(outside), [["10.96.0.0"], ["IPv4"], [80]]);
  await assert.rejects(
    hook.checkWrite!(service({ ...outside, clusterIP: "None" }), undefined),
    /not in the valid range/,
  );
});
