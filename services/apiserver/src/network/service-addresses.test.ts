import assert from "node:assert/strict";
import { test } from "node:test";
import type { IPAddress } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import { MemoryStore } from "../admission/testing/fixture.ts";
import { cachedObject, cachedObjects } from "../storage/cached.ts";
import type { AuxiliaryWrite, EtcdStore } from "../storage/etcd-store.ts";
import { resourcePrefix } from "../storage/keys.ts";
import { numberRecords } from "./allocation-records.ts";
import { Allocator } from "./allocator.ts";
import { ReservationRepair } from "./reservation-repair.ts";
import { ServiceAddresses } from "./service-addresses.ts";

const range = (name: string, cidrs: string[], ready = "True") => ({
  metadata: { name },
  spec: { cidrs },
  status: { conditions: [{ type: "Ready", status: ready }] },
});
const service = (name: string, clusterIP: string) => ({
  metadata: { name, namespace: "ns" },
  spec: { clusterIP },
});

function setUp(...ranges: object[]) {
  const memory = new MemoryStore().seed("servicecidrs", ...ranges);
  const store = memory as unknown as EtcdStore;
  const clock = new FakeClock();
  const deps = { store, clock, random: seededRandom(3), log: silentLogger };
  const addresses = new ServiceAddresses(deps);

  const taken = () =>
    cachedObjects(store, "ipaddresses").map(
      ({ metadata, spec }) => `${metadata.name} ${spec?.parentRef?.name}`,
    );

  /** Advances the clock, and lets pending storage requests finish. */
  const advance = async (timeMs: number) => {
    await clock.advanceAsync(timeMs);
    for (let i = 0; i < 5; i++) await new Promise(setImmediate);
  };

  /**
   * Writes an allocation record, as the server does together with the Service. Returns false on a
   * conflict.
   */
  const write = async ({ key, revision, value }: AuxiliaryWrite) =>
    (await (value ? store.swap(key, revision, value) : store.remove(key, revision))).ok;

  const nodePorts = new Allocator(store, seededRandom(3), numberRecords("node-ports"), {
    first: 30_000,
    last: 30_100,
    reserved: 8,
  });
  const repair = new ReservationRepair(deps, { families: ["IPv4"], addresses, ports: nodePorts });
  return { memory, store, advance, deps, addresses, nodePorts, taken, write, repair };
}

test("several servers choose different addresses at the same time, from all ready ranges", async () => {
  const w = setUp(
    range("a", ["10.0.0.0/29", "fd00::/64"]),
    range("b", ["10.0.1.0/30"]),
    range("c", ["10.0.2.0/24"], "False"),
  );
  const other = new ServiceAddresses({ ...w.deps, random: seededRandom(4) });
  /** On a conflict, another address is chosen, as when a Service is written. */
  const allocate = async (from: ServiceAddresses, owner: string) => {
    for (;;) {
      const choice = await from.claimAny(owner, "IPv4", []);
      if (!choice || (await w.write(choice.claim))) return choice?.chosen;
    }
  };
  const given = await Promise.all(
    Array.from({ length: 10 }, (_, i) => allocate(i % 2 ? w.addresses : other, `ns/s${i}`)),
  );
  const whole = [1, 2, 3, 4, 5, 6].map((n) => `10.0.0.${n}`).concat("10.0.1.1", "10.0.1.2");
  assert.deepEqual(given.filter((address) => address !== undefined).sort(), whole);
  assert.equal(await w.addresses.release("10.0.0.4", "ns/somebody-else"), undefined);
  assert.equal(await w.addresses.claimAny("ns/last", "IPv4", []), undefined, "all are taken");
});

test("an address is claimed by creating an object that names its owner", async () => {
  const w = setUp(range("a", ["10.0.0.0/24"]));
  await w.write((await w.addresses.claim("10.0.0.9", "ns/web")) as AuxiliaryWrite);
  assert.equal(await w.addresses.claim("10.0.0.9", "ns/other"), "taken");
  assert.equal(
    await w.addresses.claim("10.0.0.255", "ns/web"),
    "outside",
    "the range's broadcast address",
  );
  assert.equal(await w.addresses.claim("10.0.1.1", "ns/web"), "outside");
  const { metadata, spec } = cachedObject(w.store, "ipaddresses", "", "10.0.0.9") as IPAddress;
  assert.deepEqual(spec, { parentRef: { resource: "services", namespace: "ns", name: "web" } });
  assert.deepEqual(metadata.labels, {
    "ipaddress.kubernetes.io/ip-family": "IPv4",
    "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
  });
});

test("IPv6 ranges may be too large to count, and an IPAddress always has the short form as its name", async () => {
  const w = setUp(range("a", ["fd00::/64"]));
  const any = await w.addresses.claimAny("ns/web", "IPv6", []);
  assert.match(any!.chosen, /^fd00::/);
  await w.write(any!.claim);
  assert.equal(await w.addresses.claimAny("ns/web", "IPv4", []), undefined);
  await w.write((await w.addresses.claim("FD00:0:0:0:8000::00a", "ns/db")) as AuxiliaryWrite);
  assert.equal(await w.addresses.claim("fd00::8000:0:0:a", "ns/other"), "taken");
  assert.equal(
    await w.addresses.claim("fd00::", "ns/other"),
    "outside",
    "the address that stands for all routers of the network",
  );
  assert.ok(w.taken().includes("fd00::8000:0:0:a db"));
  await w.write((await w.addresses.release("FD00:0:0:0:8000::a", "ns/db"))!);
  assert.equal(w.taken().length, 1);
});

test("Services without an IPAddress get one before new addresses are allocated", async () => {
  const w = setUp(range("a", ["10.0.0.0/24"]));
  w.memory.seed("services", service("web", "10.0.0.7"), service("headless", "None"));
  const stop = new AbortController();
  await w.repair.start(stop.signal);
  assert.deepEqual(w.taken(), ["10.0.0.7 web"]);
  stop.abort();
});

test("a deleted IPAddress is recreated, and one without a Service is removed after a minute", async () => {
  const w = setUp(range("a", ["10.0.0.0/24"]));
  w.memory.seed("services", service("web", "10.0.0.7"));
  const stop = new AbortController();
  await w.repair.start(stop.signal);
  await w.memory.remove(`${resourcePrefix("ipaddresses")}10.0.0.7`);
  await w.write((await w.addresses.claim("10.0.0.8", "ns/never-written")) as AuxiliaryWrite);
  await w.advance(50_000);
  assert.deepEqual(w.taken(), ["10.0.0.7 web", "10.0.0.8 never-written"]);
  await w.advance(20_000);
  assert.deepEqual(w.taken(), ["10.0.0.7 web"]);
  await w.memory.remove(`${resourcePrefix("services", "ns")}web`);
  await w.advance(70_000);
  assert.deepEqual(w.taken(), []);
  stop.abort();
});

test("a node port without a Service becomes free, and a lost record is written again", async () => {
  const w = setUp(range("a", ["10.0.0.0/24"]));
  w.memory.seed("services", {
    ...service("web", "None"),
    spec: { clusterIP: "None", type: "NodePort", ports: [{ port: 80, nodePort: 30_007 }] },
  });
  await w.write((await w.nodePorts.claim(30_008, "ns/gone")) as AuxiliaryWrite);
  const stop = new AbortController();
  await w.repair.start(stop.signal);
  await w.advance(70_000);
  assert.equal(await w.nodePorts.claim(30_007, "ns/other"), "taken");
  assert.ok(w.nodePorts.isFree(30_008));
  stop.abort();
});
