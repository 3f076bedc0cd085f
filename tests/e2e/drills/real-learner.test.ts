// A learner's session in a real cluster.
// Requires: root
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import type { DrillView } from "@flotilla/exercises/drills";
import { ok } from "../../support/run.ts";
import { useDrillCluster } from "./fixture.ts";

const { cluster, drill, succeeds } = useDrillCluster();
const view = async (...args: string[]): Promise<DrillView> =>
  JSON.parse((await drill(...args, "-o", "json")).stdout);

test("why and the timeline are locked until the learner gives up, and the debrief has what they did", async () => {
  const { namespace } = await view("--cause", "service-selector");
  for (const command of ["why", "timeline"]) {
    assert.match((await cluster.tryFlotilla([command])).stderr, /locked until the drill is over/);
  }
  assert.match(
    (await cluster.tryFlotilla(["lab", "start", "1", "--language", "en"])).stderr,
    /a drill is running/,
  );
  await cluster.kubectl("label", "serviceaccount", "default", "seen=yes");
  await ok(...cluster.command(["ssh", "worker1", "true"]), { env: cluster.environment });
  assert.equal((await drill("submit")).code, 1);
  await cluster.kubectl("label", "node", "worker1", "left=behind");
  await succeeds("reset");
  assert.equal(await cluster.kubectl("get", "nodes", "-l", "left", "-o", "name"), "node/worker1\n");

  const finished = await view("give-up");
  assert.ok(finished.state === "finished");
  const actions = finished.debrief.actions.map(({ text }) => text);
  const patches = [`patch serviceaccounts/default -n ${namespace}`, "patch nodes/worker1"];
  assert.deepEqual(actions, [
    patches[0],
    "ssh worker1 true",
    "drill submit",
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

test("neither a restart nor the audit log gives a cause away, or repairs it", async () => {
  const ssh = (script: string) =>
    ok(...cluster.command(["ssh", "cp1", script]), { env: cluster.environment });
  await view("--cause", "scheduler-manifest-moved");
  assert.equal(
    await ssh(`grep -c '"resource":"deployments"' /var/log/flotilla/audit.log || true`),
    "0\n",
  );

  await cluster.flotilla(["stop"]);
  for (const command of [["start"], ["start", "cp1"], ["up"]]) {
    const { code, stdout, stderr } = await cluster.tryFlotilla(command);
    assert.equal(code, 0, stderr);
    assert.match(stdout + stderr, /A drill is open/);
    assert.doesNotMatch(stdout + stderr, /scheduler/);
  }
  assert.doesNotMatch(await ssh("ls /etc/kubernetes/manifests"), /scheduler/);
  const changed = await cluster.tryFlotilla(["up", "--workers", "3"]);
  assert.match(changed.stderr, /can't be changed during a drill/);

  await succeeds("stop");
  assert.match(await ssh("ls /etc/kubernetes/manifests"), /scheduler/);
});
