import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { FakeClock } from "@flotilla/testing";
import type { DockerContext } from "./context.ts";
import { listStats } from "./stats.ts";

test("a container without statistics is omitted, and the others are listed", async () => {
  const getContainer = (id: string) => ({
    async stats() {
      if (id === "broken") throw new Error("socket hang up");
      return {
        cpu_stats: { cpu_usage: { total_usage: 7 } },
        memory_stats: { usage: 100, stats: { inactive_file: 40 } },
      };
    },
  });
  const context = { docker: { getContainer }, clock: new FakeClock(), log: silentLogger };
  const containers = ["broken", "web"].map((id) => ({
    id,
    metadata: undefined,
    labels: {},
    annotations: {},
  }));

  const stats = await listStats(context as unknown as DockerContext, containers);

  assert.deepEqual(
    stats.map(({ attributes, cpu, memory }) => [
      attributes?.id,
      cpu?.usageCoreNanoSeconds?.value,
      memory?.workingSetBytes?.value,
    ]),
    [["web", 7, 60]],
  );
});
