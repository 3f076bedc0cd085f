import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { SpecError } from "@flotilla/cluster-spec";
import { encodeFault } from "@flotilla/faults";
import { systemClock } from "@flotilla/process";
import { bind, Channel, Code, startServer } from "@flotilla/rpc";
import {
  ControlService,
  InjectRequest,
  LogsRequest,
  ServiceUrlRequest,
  StatusReply,
  UpRequest,
} from "@flotilla/rpc/control";
import { FakeClock } from "@flotilla/testing";
import type { ControlBackend } from "./backend.ts";
import { FaultLeases } from "./faults/leases.ts";
import { controlHandlers } from "./handlers.ts";

const PARTITION = InjectRequest.create({
  fault: encodeFault({ action: "partition", targets: ["cp1", "cp2"] }),
  leaseMs: 60_000,
  interactive: true,
  owner: "test",
});

/**
 * Serves a backend that has only the required methods and `optional`. `events` lists what happened
 * to its faults.
 */
async function serve(t: TestContext, optional: Partial<ControlBackend> = {}) {
  const events: string[] = [];
  const clock = new FakeClock();
  const leases = new FaultLeases({
    clock,
    random: seededRandom(1),
    log: silentLogger,
    pinTarget: async (fault) => fault,
    prepare: async () => ({
      apply: async () => void events.push("injected"),
      heal: async () => void events.push("healed"),
      effect: async () => ({ hits: 1, text: "1 packet lost" }),
      sinceMs: 1,
    }),
    save() {},
  });
  const backend: ControlBackend = {
    clock,
    faults: { leases },
    act: async () => ({ components: [], message: "", atMs: 0 }),
    beforeFault: () => void events.push("announced"),
    status: async () => StatusReply.create({}),
    leader: async (component) => (component === "etcd" ? "cp1_7" : undefined),
    ...optional,
  };

  const directory = mkdtempSync(join(tmpdir(), "control-"));
  const address = `unix://${directory}/control.sock`;
  const server = await startServer({
    address,
    services: [bind(ControlService, controlHandlers(backend))],
  });
  const channel = new Channel(address, { clock: systemClock });

  t.after(async () => {
    channel.close();
    await server.stop();
    rmSync(directory, { recursive: true });
  });
  return { channel, events };
}

async function collect<T>(replies: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const reply of replies) all.push(reply);
  return all;
}

test("a fault is injected, listed and healed, and its owner can't renew it afterwards", async (t) => {
  const { channel, events } = await serve(t);
  const { id } = await channel.call(ControlService.inject, PARTITION);
  const listed = await channel.call(ControlService.listFaults, {});
  assert.deepEqual(
    listed.faults.map((fault) => fault.id),
    [id],
  );
  assert.equal((await channel.call(ControlService.heal, { ids: [] })).faults.length, 1);
  assert.deepEqual(events, ["announced", "injected", "healed"]);
  await assert.rejects(channel.call(ControlService.renew, { ids: [id], leaseMs: 1000 }), {
    code: Code.ABORTED,
  });
  await assert.rejects(channel.call(ControlService.renew, { ids: ["unknown"], leaseMs: 1000 }), {
    code: Code.NOT_FOUND,
  });
});

test("invalid requests are rejected before they reach the backend", async (t) => {
  const { channel } = await serve(t, { up: () => assert.fail("not validated") });
  const refused = (message: RegExp) => ({ code: Code.FAILED_PRECONDITION, message });
  await assert.rejects(
    channel.call(ControlService.inject, InjectRequest.create({})),
    refused(/give a fault/),
  );
  await assert.rejects(
    channel.call(ControlService.leader, { component: "kubelet" }),
    refused(/has no leader/),
  );
  await assert.rejects(
    collect(channel.replies(ControlService.up, UpRequest.create({}))),
    refused(/cluster is missing/),
  );
});

test("a component without a leader has an empty identity", async (t) => {
  const { channel } = await serve(t);
  assert.equal(
    (await channel.call(ControlService.leader, { component: "etcd" })).identity,
    "cp1_7",
  );
  assert.equal(
    (await channel.call(ControlService.leader, { component: "kube-scheduler" })).identity,
    "",
  );
});

test("RPCs that the backend lacks fail with UNIMPLEMENTED", async (t) => {
  const { channel } = await serve(t);
  await assert.rejects(channel.call(ControlService.nodeShell, { node: "cp1" }), {
    code: Code.UNIMPLEMENTED,
  });
  await assert.rejects(collect(channel.replies(ControlService.logs, LogsRequest.create({}))), {
    code: Code.UNIMPLEMENTED,
  });
});

test("optional RPCs get defaults, and an invalid spec is INVALID_ARGUMENT", async (t) => {
  const { channel } = await serve(t, {
    serviceUrls: async ({ namespace, name }) => [`http://${name}.${namespace}`],
    up() {
      throw new SpecError("too many nodes");
    },
  });
  assert.deepEqual(
    (await channel.call(ControlService.serviceUrl, ServiceUrlRequest.create({ name: "web" }))).urls,
    ["http://web.default"],
  );
  const up = channel.replies(ControlService.up, UpRequest.create({ cluster: { patch: "{}" } }));
  await assert.rejects(collect(up), { code: Code.INVALID_ARGUMENT, message: "too many nodes" });
});
