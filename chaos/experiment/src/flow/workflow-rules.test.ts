import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "@flotilla/api";
import { checkRules } from "../kinds/rules.ts";
import { WORKFLOW } from "./schema.ts";

/**
 * The errors that `kubectl apply` reports for a Workflow. The API server also adds the invalid
 * names to the messages.
 */
function problems(templates: object[], entry = "a"): string[] {
  const errors = new FieldErrors();
  checkRules(WORKFLOW, { entry, templates }, "spec", errors);
  return errors.list.map(
    ({ field, message }) => `${field}: ${message.replace(/Invalid value: .*: /, "")}`,
  );
}

const pause = { name: "b", templateType: "Suspend", deadline: "1s" };
const kill = { action: "pod-kill", mode: "one", selector: {} };
const task = { name: "a", templateType: "Task", task: { container: {} } };

test("names of steps must be names of templates", () => {
  const serial = (...children: string[]) => ({ name: "a", templateType: "Serial", children });
  assert.deepEqual(problems([serial("b", "b"), pause]), []);
  assert.deepEqual(problems([serial("b"), pause], "c"), [
    "spec.entry: must be the name of a template",
  ]);
  assert.deepEqual(problems([serial("b", "c"), pause]), [
    "spec.templates: children must name templates",
  ]);
  assert.deepEqual(problems([{ ...task, conditionalBranches: [{ target: "b" }] }, pause]), []);
  assert.deepEqual(
    problems([{ ...task, conditionalBranches: [{ target: "b" }, { target: "c" }] }, pause]),
    ["spec.templates: conditionalBranches must name templates"],
  );
});

test("a template has the fields of its type, and no others", () => {
  const first = (template: object) =>
    problems([{ name: "a", ...template }]).map((text) => text.replace("spec.templates[0].", ""));
  assert.deepEqual(first({ templateType: "Suspend" }), ["deadline: Required value: for Suspend"]);
  assert.deepEqual(first({ templateType: "Parallel" }), [
    "children: Required value: for Serial and Parallel",
  ]);
  assert.deepEqual(first({ templateType: "PodChaos" }), ["podChaos: Required value: for PodChaos"]);
  assert.deepEqual(first({ ...task, abortWithStatusCheck: true }), [
    "abortWithStatusCheck: Forbidden: the templateType isn't StatusCheck",
  ]);
  assert.deepEqual(
    first({
      templateType: "Schedule",
      schedule: { schedule: "often", type: "PodChaos", podChaos: kill },
    }),
    [
      "schedule.schedule: must be a cron expression with five fields (six with seconds), or a descriptor such as @hourly or @every 5m",
    ],
  );
});
