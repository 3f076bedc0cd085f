import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps, type StatefulSet, StatefulSets } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { LabRow } from "@flotilla/exercises/labs";
import { FakeClock } from "@flotilla/testing";
import { dashboardToken } from "../links.ts";
import { clusterRenderer } from "../plan/template.ts";
import type { ClusterLocator } from "../proxy/cluster-locator.ts";
import { classroom, KEY, NAMESPACE, TEMPLATE } from "../testing/classroom.ts";
import { ResultsCollector } from "./collector.ts";
import type { LabResults } from "./lab-client.ts";
import { labsDone } from "./progress.ts";

test("results of running clusters are saved, and those of other clusters are retained", async () => {
  const clock = new FakeClock();
  const client = new FakeApiClient(clock);
  const stop = new AbortController();
  const deps = { clock, client, log: silentLogger };
  const informers = createInformerFactory({ ...deps, random: seededRandom(1) });
  for (const student of ["ana", "ben", "eva"]) {
    const { objects } = clusterRenderer(TEMPLATE, KEY, classroom([student]))(student);
    client.seed(StatefulSets, objects.find(({ kind }) => kind === "StatefulSet") as StatefulSet);
  }

  const requests: string[][] = [];
  const rows = [{ number: "01", name: "parts", done: 4, steps: 4 }] as LabRow[];
  const fetchResults = async (
    server: string,
    token: string,
    student: string,
  ): Promise<LabResults> => {
    requests.push([server, token, student]);
    if (student === "eva") throw new Error("it doesn't respond");
    return { classroom: { student, labs: rows }, results: "{}" };
  };
  const locator = {
    findServer: (cluster: string) => (cluster === "math-ben" ? undefined : `${cluster}:7069`),
  } as unknown as ClusterLocator;

  const collecting = new ResultsCollector(
    { ...deps, informers, locator, fetchResults },
    NAMESPACE,
    KEY,
  ).run(stop.signal);
  informers.start(stop.signal);
  await clock.advanceAsync(130_000);

  assert.deepEqual(requests[0], ["math-ana:7069", dashboardToken(KEY, "math-ana"), "ana"]);
  const kept = client.all(ConfigMaps);
  assert.deepEqual(
    kept.map(({ metadata }) => metadata.name),
    ["math-ana-results"],
  );
  assert.equal(labsDone(kept[0], ["1"]), 1);

  const writes = client.writes("configmaps").length;
  await clock.advanceAsync(240_000);
  assert.equal(
    client.writes("configmaps").length,
    writes,
    "unchanged results are not written again",
  );

  stop.abort();
  await collecting;
});
