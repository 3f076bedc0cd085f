import assert from "node:assert/strict";
import { test } from "node:test";
import { type ClusterEntry, type FaultEntry, type Frame, LiveTable } from "@flotilla/recording";
import { FakeClock } from "@flotilla/testing/sim/clock.ts";
import { lockRoutes } from "./drill-lock.ts";
import type { RouteHandler } from "./http/handler.ts";
import { FrameStream } from "./http/stream.ts";

const CLUSTER: ClusterEntry = {
  name: "a",
  state: "running",
  server: "",
  failover: "default",
  unknown: [],
};
const FAULT: FaultEntry = { kind: "network", action: "partition", targets: [], since: 0, hits: 0 };

test("during a drill, requests for the past and for explanations are refused", async () => {
  let isLocked = true;
  const frame: Frame = { at: 1, entries: { "cluster/a": CLUSTER, "fault/f1": FAULT }, events: [] };
  const handler: RouteHandler = async () => frame;
  const names = ["history", "trace", "file", "why", "table", "object", "logs"];
  const routes = lockRoutes(
    Object.fromEntries(names.map((name) => [`GET ${name}`, handler])),
    () => isLocked,
  );
  const get = async (target: string) => {
    const [name, query] = target.split("?");
    return routes[`GET ${name}`]?.(new URLSearchParams(query), undefined, "");
  };
  const revealing = ["history", "trace", "file", "why", "table?at=1", "object?at=1"];
  for (const target of revealing) {
    await assert.rejects(get(target), /locked during a drill/, target);
  }
  for (const target of ["object", "logs"]) assert.equal(await get(target), frame);
  assert.deepEqual(await get("table"), { ...frame, entries: { "cluster/a": CLUSTER } });
  isLocked = false;
  for (const target of revealing) assert.equal(await get(target), frame);
});

test("during a drill, frames have no events and no faults, and afterward the faults are back", () => {
  const live = new LiveTable(() => {});
  const stream = new FrameStream(new FakeClock(), live);
  const seen: string[] = [];

  const note = ({ full, entries, events }: Frame) =>
    seen.push(
      [full && "full", ...Object.keys(entries), ...events.map(({ type }) => type)]
        .filter(Boolean)
        .join(" "),
    );

  const step = (cluster: ClusterEntry, hits: number) => {
    live.set("cluster/a", cluster);
    live.set("fault/f1", { ...FAULT, hits });
    live.report({ type: "acted", at: 0, action: "kill", targets: [] });
    const frame = live.take(0);
    assert.ok(frame);
    stream.send(frame);
  };

  stream.subscribe(note);
  step(CLUSTER, 1);
  step({ ...CLUSTER, isLocked: true }, 2);
  step({ ...CLUSTER, isLocked: true }, 3);
  stream.subscribe((frame) => note(frame))();
  step(CLUSTER, 3);

  assert.deepEqual(seen, [
    "full",
    "cluster/a fault/f1 acted",
    "full cluster/a",
    "",
    "full cluster/a",
    "full cluster/a fault/f1",
  ]);
});
