import assert from "node:assert/strict";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { FakeClock } from "@flotilla/testing";
import type Docker from "dockerode";
import { ContainerLists } from "./container-lists.ts";

/** A fake daemon that counts list requests and responds with the count. */
function setUp() {
  const clock = new FakeClock();
  const streams: PassThrough[] = [];
  const daemon = {
    queried: 0,
    listContainers: async () => [{ Id: String(++daemon.queried) }],
    getEvents: async () => {
      streams.push(new PassThrough());
      return streams.at(-1)!;
    },
  };
  const lists = new ContainerLists(daemon as unknown as Docker, clock, { node: "m1" });
  const get = async () => Number((await lists.get("container"))[0]!.Id);
  const event = async (action: string) => {
    streams.at(-1)!.write(`${JSON.stringify({ Type: "container", Action: action })}\n`);
    await settled();
  };
  return { clock, streams, lists, get, event };
}
const settled = () => new Promise((resolve) => setImmediate(resolve));

test("Docker is only queried again after an event that changes a list", async () => {
  const { get, event } = setUp();
  await get(); // the event stream isn't open yet, so this response can't be cached
  await settled();
  assert.deepEqual([await get(), await get(), await get()], [2, 2, 2]);
  await event("exec_start: sh -c true");
  assert.equal(await get(), 2);
  await event("die");
  assert.deepEqual([await get(), await get()], [3, 3]);
});

test("a response isn't cached if something changes while the request is in flight", async () => {
  const { get, lists } = setUp();
  await get();
  await settled();
  const queried = get();
  lists.changed();
  assert.equal(await queried, 2);
  assert.equal(await get(), 3);
});

test("a cached response expires after ten seconds", async () => {
  const { clock, get } = setUp();
  await get();
  await settled();
  assert.equal(await get(), 2);
  clock.advance(10_000);
  assert.equal(await get(), 3);
});

test("without an event stream Docker is queried every time, and the stream is reopened", async () => {
  const { get, streams } = setUp();
  await get();
  await settled();
  assert.equal(await get(), 2);
  streams[0]!.destroy();
  await settled();
  assert.equal(await get(), 3);
  await settled();
  assert.equal(streams.length, 2);
  assert.deepEqual([await get(), await get()], [4, 4]);
});

/** A fake daemon with containers, which records the IDs in each query. */
async function withContainers(...ids: string[]) {
  const states = new Map(ids.map((id) => [id, "created"]));
  const queried: (string[] | undefined)[] = [];
  const events = new PassThrough();
  let responses: (() => void)[] | undefined;
  const daemon = {
    listContainers: async ({ filters }: { filters: { id?: string[] } }) => {
      queried.push(filters.id);
      const found = [...states]
        .filter(([id]) => !filters.id || filters.id.includes(id))
        .map(([Id, State]) => ({ Id, State }));
      if (responses) await new Promise<void>((resolve) => responses!.push(resolve));
      return found;
    },
    getEvents: async () => events,
  };

  const lists = new ContainerLists(daemon as unknown as Docker, new FakeClock(), {});
  const get = async () =>
    Object.fromEntries((await lists.get("container")).map(({ Id, State }) => [Id, State]));

  await get(); // opens the event stream
  await settled();
  await get();
  queried.length = 0;

  /** Delays responses until the returned function is called. */
  const hold = () => {
    const held: (() => void)[] = [];
    responses = held;
    return () => {
      responses = undefined;
      for (const response of held) response();
    };
  };

  return { states, queried, lists, get, events, hold };
}

test("Docker is only queried for the containers that have changed", async () => {
  const { states, queried, lists, get, events } = await withContainers("a", "b", "c");
  states.set("b", "running");
  events.write(
    `${JSON.stringify({ Action: "start", Actor: { ID: "b", Attributes: { "flotilla.cri.kind": "container" } } })}\n`,
  );
  await settled();
  assert.deepEqual(await get(), { a: "created", b: "running", c: "created" });
  states.delete("a");
  states.set("d", "created");
  for (const id of ["a", "d"]) lists.changed("container", id);
  assert.deepEqual(await get(), { b: "running", c: "created", d: "created" });
  assert.deepEqual(queried, [["b"], ["a", "d"]]);
});

test("a container that changes during a request is queried again, and a stale response never replaces a newer one", async () => {
  const { states, lists, get, hold } = await withContainers("a", "b");
  lists.changed("container", "a");
  const response = hold();
  const first = get();
  const second = get();
  await settled();
  states.set("a", "running");
  lists.changed("container", "a");
  response();
  assert.deepEqual(await first, { a: "created", b: "created" });
  assert.deepEqual(await second, { a: "running", b: "created" });
  assert.deepEqual(await get(), { a: "running", b: "created" });
});
