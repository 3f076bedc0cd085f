import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { readLab } from "@flotilla/exercises/labs";
import { FakeClock } from "@flotilla/testing";
import type { Control } from "../lab/control.ts";
import { LabWatcher, type LabWatcherDeps } from "./lab-watcher.ts";

const LAB = readLab(
  `
apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: leads}
spec:
  minutes: 5
  observe: [pods]
  steps:
  - name: find
    record: [{name: first, value: etcdLeader, when: etcdLeader != ''}]
    solution: "true"
`,
  "lab.yaml",
);

test("an unresponsive source is reported until it responds", async () => {
  const clock = new FakeClock();
  let respond = async (): Promise<string> => Promise.reject(new Error("flotillad ended meanwhile"));
  const control = { leader: () => respond() } as unknown as Control;
  const deps: LabWatcherDeps = {
    clock,
    random: seededRandom(1),
    log: silentLogger,
    api: new FakeApiClient(clock),
    control,
    scripts: { run: async () => ({ code: 0, output: "", errors: "" }) },
    httpGet: async () => "",
    namespace: "lab-leads",
    values: {},
  };

  const labWatcher = new LabWatcher(deps, LAB, () => {});
  assert.deepEqual(labWatcher.unobserved, ["pods"]);

  labWatcher.follow(LAB.spec.steps[0]!);
  assert.equal(labWatcher.hasStarted, false);
  await clock.advanceAsync(100);
  assert.deepEqual(labWatcher.unobserved, ["etcdLeader: flotillad ended meanwhile"]);
  assert.ok(labWatcher.hasStarted, "a failed poll also counts as an observation");

  respond = async () => "cp2_5";
  await clock.advanceAsync(100);
  assert.deepEqual([labWatcher.unobserved, labWatcher.observation().etcdLeader], [[], "cp2"]);
  labWatcher[Symbol.dispose]();
});
