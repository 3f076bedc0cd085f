import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type StatefulSet, StatefulSets } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { LabRow } from "@flotilla/labs";
import { FakeClock } from "@flotilla/testing";
import type { Places } from "../door/places.ts";
import { pageToken } from "../links.ts";
import { clusterMaker } from "../plan/template.ts";
import { classroom, KEY, NAMESPACE, TEMPLATE } from "../testing/classroom.ts";
import { ResultsCollector } from "./collector.ts";
import type { LabNews } from "./page-labs.ts";
import { labsDone } from "./progress.ts";

test("the results of running clusters are kept, and those of others stay", async () => {
  const clock = new FakeClock();
  const client = new FakeApiClient(clock);
  const stop = new AbortController();
  const ports = { clock, client, log: silentLogger };
  const informers = createInformerFactory({ ...ports, random: seededRandom(1) });
  for (const student of ["ana", "ben", "eva"]) {
    const { objects } = clusterMaker(TEMPLATE, KEY, classroom([student]))(student);
    client.seed(StatefulSets, objects.find(({ kind }) => kind === "StatefulSet") as StatefulSet);
  }
  const asked: string[][] = [];
  const rows = [{ number: "01", name: "parts", done: 4, steps: 4 }] as LabRow[];
  const ask = async (server: string, token: string, student: string): Promise<LabNews> => {
    asked.push([server, token, student]);
    if (student === "eva") throw new Error("it doesn't answer");
    return { classroom: { student, labs: rows }, results: "{}" };
  };
  const places = { serverOf: (cluster: string) => (cluster === "math-ben" ? undefined : `${cluster}:7069`) } as unknown as Places;
  const collecting = new ResultsCollector({ ...ports, informers, places, ask }, NAMESPACE, KEY).run(stop.signal);
  informers.start(stop.signal);
  await clock.advanceAsync(130_000);
  assert.deepEqual(asked[0], ["math-ana:7069", pageToken(KEY, "math-ana"), "ana"]);
  const kept = client.all(ConfigMaps);
  assert.deepEqual(
    kept.map(({ metadata }) => metadata.name),
    ["math-ana-results"],
  );
  assert.equal(labsDone(kept[0], ["1"]), 1);
  const writes = client.writes("configmaps").length;
  await clock.advanceAsync(240_000);
  assert.equal(client.writes("configmaps").length, writes, "unchanged results are not written again");
  stop.abort();
  await collecting;
});
