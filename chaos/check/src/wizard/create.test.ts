import assert from "node:assert/strict";
import { test } from "node:test";
import { readExperiment } from "@flotilla/chaos-experiment";
import { compose, LOADS, TARGETS } from "./compose.ts";
import { complete } from "./wizard.ts";

test("every combination of answers is a valid experiment", async () => {
  for (const [target, { actions }] of Object.entries(TARGETS)) {
    for (const action of actions) {
      for (const load of Object.keys(LOADS)) {
        const { metadata } = readExperiment(
          compose(await complete({ target, action, load }, undefined)),
          "new.yaml",
        );
        assert.equal(metadata.name, `${target}-${action}`);
      }
    }
  }
});

test("a name that YAML could parse as a boolean stays a string", async () => {
  const answers = await complete({ target: "worker1", action: "pause", name: "off" }, undefined);
  assert.equal(readExperiment(compose(answers), "new.yaml").metadata.name, "off");
});

test("only --target and --action are required without a terminal", async () => {
  const answers = await complete({ target: "etcd-leader", action: "kill" }, undefined);
  assert.equal(answers.load, "writes");
});

test("the wizard prompts for missing values, and repeats the prompt after an invalid answer", async () => {
  const inputs = ["9", "scheduler-leader", "2", "soon", "20s", "", "", ""];
  const answers = await complete({}, async () => inputs.shift()!);
  assert.deepEqual(answers, {
    name: "scheduler-leader-pause",
    target: "scheduler-leader",
    action: "pause",
    duration: "20s",
    load: "writes",
    recovery: "1m",
  });
});

test("without a terminal, the error lists the valid values", async () => {
  await assert.rejects(complete({}, undefined), /specify --target with one of etcd-leader/);
  await assert.rejects(
    complete({ target: "api-server", action: "slow-disk" }, undefined),
    /--action can't be "slow-disk" here; use kill, pause, isolate/,
  );
});
