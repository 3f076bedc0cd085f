/** Every way in which a write can fail must leave quota, addresses and node ports as they were. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { servicesFixture } from "../testing/services.ts";

const SERVICES = "/api/v1/namespaces/ns/services";
const APPLY = "application/apply-patch+yaml";
const MERGE = "application/merge-patch+json";

const createPorts = (count: number) =>
  Array.from({ length: count }, (_, i) => ({ name: `p${i}`, port: i + 1 }));
const service = (name: string, spec: object = {}, metadata: object = {}) => ({
  kind: "Service",
  apiVersion: "v1",
  metadata: { name, namespace: "ns", ...metadata },
  spec: { type: "NodePort", ports: createPorts(2), ...spec },
});

/**
 * A namespace with the Services `one`, which has the node port 30001, and `two`, which gets more
 * ports from the requests below.
 */
async function setup() {
  const late = { name: "Late", refuses: false };
  const reject = () => {
    if (late.refuses) throw apiError("Forbidden", "a webhook refuses");
  };
  const fixture = servicesFixture({
    random: seededRandom(1),
    hard: { services: "9", "services.nodeports": "999" },
    cidr: "10.96.0.0/24",
    ports: { first: 30_000, last: 30_999, reserved: 0 },
    after: [{ name: late.name, validate: reject }],
  });
  await fixture.request(
    "POST",
    SERVICES,
    service("one", { ports: [{ port: 1, nodePort: 30_001 }] }),
  );
  await fixture.request("POST", SERVICES, service("two", { ports: createPorts(1) }));
  return { ...fixture, late };
}

type Setup = Awaited<ReturnType<typeof setup>>;

const isService = (key: string) => key.includes("/services/");

/** Runs `change` just before the server writes the Service, as another client might. */
const beforeWrite = (change: (w: Setup) => void) => (w: Setup) => {
  w.store.faults = (key) => {
    if (!isService(key)) return undefined;
    w.store.faults = () => undefined;
    change(w);
    return undefined;
  };
};

const notWritten = (w: Setup) => {
  w.store.faults = (key) => (isService(key) ? "not written" : undefined);
};
/** Another API server always wins the race for one of the chosen ports. */
const alwaysConflicts = ({ store }: Setup) => {
  const { swap } = store;
  store.swap = async (key, revision, ...rest) =>
    isService(key)
      ? { ok: false, current: store.cache("services").get(key) }
      : swap.call(store, key, revision, ...rest);
};
const lateRejection = ({ late }: Setup) => {
  late.refuses = true;
};
const nothing = () => {};

const THREE = service("three");
const LARGE = service("three", { ports: createPorts(150) });
const TAKEN = service("three", { ports: [{ port: 1, nodePort: 30_001 }] });
const GROWN = service("two", { ports: createPorts(3) });
const CLASHING = service("two", {
  ports: [...createPorts(1), { name: "x", port: 9, nodePort: 30_001 }],
});
const RIVAL = { ...service("three", { clusterIP: "None", type: "ClusterIP" }) };

const FAILURES: [
  what: string,
  method: string,
  uri: string,
  body: object,
  type: string,
  arrange: (w: Setup) => void,
  error: RegExp,
][] = [
  [
    "create: it is invalid",
    "POST",
    SERVICES,
    service("three", { ports: [{}] }),
    "",
    nothing,
    /^Invalid/,
  ],
  [
    "create: a plugin rejects it after it was charged",
    "POST",
    SERVICES,
    THREE,
    "",
    lateRejection,
    /^Forbidden/,
  ],
  [
    "create: its port belongs to another Service",
    "POST",
    SERVICES,
    TAKEN,
    "",
    nothing,
    /already allocated/,
  ],
  ["create: the name is taken", "POST", SERVICES, service("one"), "", nothing, /^AlreadyExists/],
  [
    "create: another client takes the name first",
    "POST",
    SERVICES,
    THREE,
    "",
    beforeWrite(({ store }) => store.seed("services", RIVAL)),
    /^AlreadyExists/,
  ],
  ["create: etcd fails", "POST", SERVICES, THREE, "", notWritten, /etcd is unavailable/],
  [
    "create: etcd fails after some of very many ports were recorded",
    "POST",
    SERVICES,
    LARGE,
    "",
    notWritten,
    /etcd is unavailable/,
  ],
  [
    "create: conflicts exhaust the retries",
    "POST",
    SERVICES,
    THREE,
    "",
    alwaysConflicts,
    /^ServerTimeout/,
  ],
  [
    "update: a plugin rejects it after it was charged",
    "PUT",
    `${SERVICES}/two`,
    GROWN,
    "",
    lateRejection,
    /^Forbidden/,
  ],
  [
    "update: its port belongs to another Service",
    "PUT",
    `${SERVICES}/two`,
    CLASHING,
    "",
    nothing,
    /already allocated/,
  ],
  ["update: etcd fails", "PUT", `${SERVICES}/two`, GROWN, "", notWritten, /etcd is unavailable/],
  [
    "update: conflicts exhaust the retries",
    "PUT",
    `${SERVICES}/two`,
    GROWN,
    "",
    alwaysConflicts,
    /^ServerTimeout/,
  ],
  [
    "patch: its port belongs to another Service",
    "PATCH",
    `${SERVICES}/two`,
    { spec: CLASHING.spec },
    MERGE,
    nothing,
    /already allocated/,
  ],
  [
    "patch: etcd fails",
    "PATCH",
    `${SERVICES}/two`,
    { spec: GROWN.spec },
    MERGE,
    notWritten,
    /etcd is unavailable/,
  ],
  [
    "apply: its port belongs to another Service",
    "PATCH",
    `${SERVICES}/three?fieldManager=m`,
    TAKEN,
    APPLY,
    nothing,
    /already allocated/,
  ],
  [
    "apply: etcd fails",
    "PATCH",
    `${SERVICES}/two?fieldManager=m&force=true`,
    GROWN,
    APPLY,
    notWritten,
    /etcd is unavailable/,
  ],
  ["delete: a plugin rejects it", "DELETE", `${SERVICES}/two`, {}, "", lateRejection, /^Forbidden/],
  ["delete: etcd fails", "DELETE", `${SERVICES}/two`, {}, "", notWritten, /etcd is unavailable/],
];

for (const [what, method, uri, body, type, arrange, error] of FAILURES) {
  test(`nothing stays reserved after a failed ${what}`, async () => {
    const w = await setup();
    const before = w.reserved();
    arrange(w);
    const response = await w
      .request(method, uri, method === "DELETE" ? undefined : body, type || undefined)
      .catch((failure: Error) => failure.message);
    assert.match(String(response), error);
    assert.deepEqual(w.reserved(), before);
  });
}

test("a conflict releases what was reserved for the old version", async () => {
  const w = await setup();
  const two = await w.request("GET", `${SERVICES}/two`);
  const before = w.reserved();
  beforeWrite(({ store }) =>
    store.seed("services", { ...two, metadata: { ...two.metadata, labels: { a: "b" } } }),
  )(w);
  assert.match(
    await w.request("PUT", `${SERVICES}/two`, {
      ...two,
      spec: { ...two.spec, ports: createPorts(3) },
    }),
    /^Conflict/,
  );
  assert.deepEqual(w.reserved(), before);
});

test("a write that is retried after a conflict is charged once", async () => {
  const w = await setup();
  const two = await w.request("GET", `${SERVICES}/two`);
  beforeWrite(({ store }) =>
    store.seed("services", { ...two, metadata: { ...two.metadata, labels: { a: "b" } } }),
  )(w);
  assert.equal(
    (await w.request("PATCH", `${SERVICES}/two`, { spec: { ports: createPorts(3) } }, MERGE)).spec
      .ports.length,
    3,
  );
  const { quota, ports } = w.reserved();
  assert.deepEqual([quota, ports.length], [{ services: "2", "services.nodeports": "4" }, 4]);
});

test("a dry run reserves nothing, whatever it would write", async () => {
  const w = await setup();
  const before = w.reserved();
  for (const [method, uri, body, type] of [
    ["POST", SERVICES, THREE],
    ["POST", SERVICES, LARGE],
    ["PUT", `${SERVICES}/two`, GROWN],
    ["PATCH", `${SERVICES}/two`, { spec: GROWN.spec }, MERGE],
    ["DELETE", `${SERVICES}/two`],
  ] as [string, string, object?, string?][]) {
    assert.equal((await w.request(method, `${uri}?dryRun=All`, body, type)).kind, "Service");
    assert.deepEqual(w.reserved(), before);
  }
});

test("creating a Service with very many ports a second time leaves the first one its ports", async () => {
  const w = await setup();
  const ports = LARGE.spec.ports.map((port, i) => ({ ...port, nodePort: 30_100 + i }));
  const large = service("three", { ports });
  assert.equal((await w.request("POST", SERVICES, large)).spec.ports.length, 150);
  const before = w.reserved();
  assert.match(await w.request("POST", SERVICES, large), /^AlreadyExists/);
  assert.deepEqual(w.reserved(), before);
});

test("reservations are kept if the write may have succeeded and only the response was lost", async () => {
  const w = await setup();
  w.store.faults = (key) => (isService(key) ? "no response" : undefined);
  await assert.rejects(w.request("POST", SERVICES, LARGE), /the response was lost/);
  const { quota, ports } = w.reserved();
  assert.deepEqual([quota, ports.length], [{ services: "3", "services.nodeports": "152" }, 152]);
  assert.equal((await w.request("GET", `${SERVICES}/three`)).spec.ports.length, 150);
});
