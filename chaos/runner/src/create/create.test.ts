import assert from "node:assert/strict";
import { test } from "node:test";
import { readExperiment } from "../experiment/read.ts";
import { complete } from "./ask.ts";
import { compose, LOADS, TARGETS } from "./compose.ts";

test("every combination of answers is a valid experiment", async () => {
  for (const [target, { actions }] of Object.entries(TARGETS)) {
    for (const action of actions) {
      for (const load of Object.keys(LOADS)) {
        const { metadata } = readExperiment(compose(await complete({ target, action, load }, undefined)), "new.yaml");
        assert.equal(metadata.name, `${target}-${action}`);
      }
    }
  }
});

test("a name that YAML could take for a boolean stays a text", async () => {
  const answers = await complete({ target: "worker1", action: "pause", name: "off" }, undefined);
  assert.equal(readExperiment(compose(answers), "new.yaml").metadata.name, "off");
});

test("a script only has to say what to break and how", async () => {
  const answers = await complete({ target: "etcd-leader", action: "kill" }, undefined);
  assert.equal(answers.load, "writes");
});

test("what no flag says is asked, and wrong answers are asked again", async () => {
  const typed = ["9", "scheduler-leader", "2", "soon", "20s", "", "", ""];
  const answers = await complete({}, async () => typed.shift()!);
  assert.deepEqual(answers, {
    name: "scheduler-leader-pause",
    target: "scheduler-leader",
    action: "pause",
    lasting: "20s",
    load: "writes",
    recovery: "1m",
  });
});

test("a script gets an error that says what is possible", async () => {
  await assert.rejects(complete({}, undefined), /specify --break with one of etcd-leader/);
  await assert.rejects(
    complete({ target: "api-server", action: "slow-disk" }, undefined),
    /--how can't be "slow-disk" here; use kill, pause, cut-off/,
  );
});
