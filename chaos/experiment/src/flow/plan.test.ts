import assert from "node:assert/strict";
import { test } from "node:test";
import { type EndReason, planWorkflow, type Step, type Work } from "./plan.ts";
import type { Template } from "./types.ts";

/** A workflow whose plans are applied immediately. Deadlines are in seconds. */
class WorkflowDriver {
  now = 0;
  isAborted = false;
  readonly templates: Template[];
  readonly steps: Step[] = [];
  readonly work = new Map<string, Work>();

  constructor(templates: Template[]) {
    this.templates = templates;
  }

  /** Advances time, and applies plans until nothing changes. */
  tick(seconds: number): this {
    this.now += seconds;
    for (let rounds = 0; rounds < 20; rounds++) {
      const { templates, steps, work, isAborted } = this;
      const workflow = { entry: templates[0]!.name, templates };
      const plan = planWorkflow({ workflow, uid: "u", steps, work, isAborted, nowMs: this.now });
      for (const { name, template } of plan.begin) {
        const {
          templateType: type,
          children = [],
          deadline,
        } = templates.find((each) => each.name === template)!;
        const deadlineMs = deadline ? this.now + Number.parseInt(deadline, 10) : undefined;
        steps.push({ name, uid: name, template, type, children, deadlineMs, end: undefined });
      }
      for (const { name } of plan.start) work.set(name, { needsCleanup: true });
      for (const { name } of plan.stop) work.get(name)!.needsCleanup = false;
      const ended = plan.steps.filter(({ step, end }) => end && !step.end);
      for (const { step, end } of ended) step.end = end;
      if (plan.begin.length + plan.start.length + plan.stop.length + ended.length === 0) {
        return this;
      }
    }
    throw new Error("the workflow never comes to rest");
  }

  step(template: string): Step {
    return this.steps.find((step) => step.template === template)!;
  }

  get running(): string[] {
    return this.steps.filter(({ end }) => !end).map(({ template }) => template);
  }

  /** The number of active faults. */
  get faults(): number {
    return [...this.work.values()].filter(({ needsCleanup }) => needsCleanup).length;
  }

  get end(): EndReason | undefined {
    return this.steps[0]!.end;
  }
}

const fault = (name: string, deadline?: string): Template => ({
  name,
  templateType: "PodChaos",
  ...(deadline ? { deadline } : {}),
});

test("steps of Serial run sequentially, and each fault is healed at its deadline", () => {
  const driver = new WorkflowDriver([
    { name: "all", templateType: "Serial", children: ["a", "wait", "b"] },
    fault("a", "10s"),
    { name: "wait", templateType: "Suspend", deadline: "5s" },
    fault("b", "10s"),
  ]);
  assert.deepEqual([driver.tick(0).running, driver.faults], [["all", "a"], 1]);
  assert.deepEqual([driver.tick(10).running, driver.faults], [["all", "wait"], 0]);
  assert.deepEqual(
    [driver.tick(5).running, driver.faults, driver.end],
    [["all", "b"], 1, undefined],
  );
  assert.deepEqual([driver.tick(10).running, driver.faults, driver.end], [[], 0, "Accomplished"]);
});

test("steps of Parallel run concurrently, and end with their parent", () => {
  const driver = new WorkflowDriver([
    { name: "all", templateType: "Parallel", children: ["a", "b"], deadline: "10s" },
    fault("a"),
    fault("b", "5s"),
  ]);
  assert.deepEqual([driver.tick(0).running, driver.faults], [["all", "a", "b"], 2]);
  assert.deepEqual([driver.tick(5).running, driver.faults], [["all", "a"], 1]);
  assert.deepEqual([driver.tick(5).running, driver.faults, driver.end], [[], 0, "DeadlineExceed"]);
  assert.equal(driver.step("a").end, "DeadlineExceed");
});

test("a fault that has finished completes before its deadline", () => {
  const driver = new WorkflowDriver([
    { name: "all", templateType: "Serial", children: ["a", "b"] },
    fault("a"),
    fault("b", "5s"),
  ]).tick(0);
  Object.assign(driver.work.get(driver.step("a").name)!, { end: "Accomplished" });
  assert.deepEqual(driver.tick(0).running, ["all", "b"]);
});

test("the outcome of a task decides what follows", () => {
  const driver = new WorkflowDriver([
    { name: "ask", templateType: "Task" },
    fault("good", "1s"),
    fault("bad", "1s"),
  ]);
  assert.deepEqual(driver.tick(0).running, ["ask"]);
  Object.assign(driver.work.get(driver.step("ask").name)!, { end: "Accomplished", next: ["bad"] });
  assert.deepEqual(driver.tick(0).running, ["ask", "bad"]);
  assert.deepEqual([driver.tick(1).running, driver.end], [[], "Accomplished"]);
});

test("an abort stops all steps, and no new ones start", () => {
  const parallel = { name: "two", templateType: "Parallel", children: ["a", "b"] };
  const driver = new WorkflowDriver([
    { name: "all", templateType: "Serial", children: ["two", "c"] },
    parallel,
    fault("a"),
    fault("b"),
    fault("c"),
  ]);
  assert.equal(driver.tick(0).faults, 2);
  driver.isAborted = true;
  assert.deepEqual([driver.tick(0).running, driver.faults, driver.end], [[], 0, "Aborted"]);
  assert.equal(driver.step("c"), undefined);
});

test("a status check that fails can abort the workflow", () => {
  const check = { name: "check", templateType: "StatusCheck" };
  const driver = new WorkflowDriver([
    { name: "all", templateType: "Parallel", children: ["a", "check"] },
    fault("a"),
    check,
  ]).tick(0);
  Object.assign(driver.work.get(driver.step("check").name)!, { end: "Aborted" });
  assert.deepEqual([driver.tick(0).running, driver.faults, driver.end], [[], 0, "Aborted"]);
});
