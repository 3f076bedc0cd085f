// Runs drills in a real cluster: a learner's session, the proof of each cause, and random
// combinations.
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { DrillView } from "@flotilla/exercises/drills";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import { drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";
import { TestCluster } from "../../support/cluster.ts";

const skip = process.getuid?.() === 0 ? false : "needs root";
const TIMEOUT_MS = 3_600_000;
const COMBINATIONS = 20;

describe("drills in a real cluster", { skip }, () => {
  const cluster = new TestCluster("d");
  const env = { ...FAST_STARTUP_ENV, PATH: `${dirname(kubectl())}:${process.env["PATH"]}` };
  const drill = (...args: string[]) =>
    cluster.tryFlotilla(["drill", ...args, "--language", "en"], { env, timeoutMs: TIMEOUT_MS });
  const view = async (...args: string[]): Promise<DrillView> =>
    JSON.parse((await drill(...args, "-o", "json")).stdout);
  const succeeds = async (...args: string[]) => {
    const { code, stdout, stderr } = await drill(...args);
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  };

  before(() =>
    cluster.flotilla(["up", "--runtime", "process", "--control-planes", "3", "--workers", "2"]),
  );
  after(() => cluster.destroy());

  test("why and the timeline are locked until the learner gives up, and the debrief has what they did", async () => {
    const { namespace } = await view("--cause", "service-selector");
    for (const command of ["why", "timeline"])
      assert.match((await cluster.tryFlotilla([command])).stderr, /locked until the drill is over/);
    assert.match(
      (await cluster.tryFlotilla(["lab", "start", "1", "--language", "en"])).stderr,
      /a drill is running/,
    );
    await cluster.kubectl("label", "serviceaccount", "default", "seen=yes");
    await cluster.flotilla(["ssh", "worker1", "true"]);
    assert.equal((await drill("check")).code, 1);
    await cluster.kubectl("label", "node", "worker1", "left=behind");
    await succeeds("reset");
    assert.equal(
      await cluster.kubectl("get", "nodes", "-l", "left", "-o", "name"),
      "node/worker1\n",
    );

    const finished = await view("give-up");
    assert.ok(finished.state === "finished");
    const actions = finished.debrief.actions.map(({ text }) => text);
    const patches = [`patch serviceaccounts/default -n ${namespace}`, "patch nodes/worker1"];
    assert.deepEqual(actions, [
      patches[0],
      "ssh worker1 true",
      "drill check",
      patches[1],
      "drill reset",
    ]);
    await cluster.flotilla(["why"]);

    const file = join(cluster.home, "results.json");
    await cluster.flotilla(["lab", "results", "--file", file]);
    assert.match(
      await cluster.flotilla(["lab", "verify", file, "--language", "en"]),
      /service-selector .* gave up +0 /,
    );
  });

  test("stop leaves a healthy cluster alone, and keeps the snapshot that reverts the learner's changes", async () => {
    const { stdout, stderr } = await drill("stop", "-o", "json");
    assert.deepEqual(JSON.parse(stdout), {
      stopped: true,
      restored: false,
      changes: ["nodes/worker1"],
    });
    await cluster.flotilla([
      "snapshot",
      "restore",
      /snapshot restore (\S+)/.exec(stderr)?.[1] ?? "",
      "--timeout",
      "600",
    ]);
    assert.equal(await cluster.kubectl("get", "nodes", "-l", "left", "-o", "name"), "");
  });

  // The other causes are proven in virtual time. Here, their solutions show that the playground is
  // true to a real cluster.
  for (const { name, needs } of drillCatalog().causes) {
    test(
      name,
      async () =>
        void (await succeeds(
          "test",
          name,
          "--discard",
          ...(needs.realNodes ? [] : ["--only", "solution"]),
        )),
    );
  }

  test(`${COMBINATIONS} random combinations with a cause on a node or in the control plane`, async () => {
    await succeeds(
      "test",
      "nodes",
      "control-plane",
      "etcd",
      "--discard",
      "--combinations",
      String(COMBINATIONS),
    );
  });
});
