import assert from "node:assert/strict";
import { test } from "node:test";
import { advance, missingIn } from "./advance.ts";
import { buildLabRow, nextLab } from "./catalog.ts";
import { Expression, type Observation } from "./expression.ts";
import { gradePredictions } from "./grading.ts";
import { fill, parseChoices, readGuide } from "./guide.ts";
import { type Entry, replay } from "./journal.ts";
import { readLab } from "./read.ts";
import { valuesFor } from "./values.ts";
import { buildLabView } from "./view.ts";

const LAB = readLab(
  `
apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: heal}
spec:
  minutes: 5
  observe: [pods]
  values: {replicas: [2]}
  steps:
  - name: predict
    predict: [{name: seconds, is: recorded.gap, within: 1}]
    solution: answer seconds=1
  - name: break
    record:
    - {name: gone, value: pods.ready(), when: pods.ready() < my.replicas}
    - {name: back, value: pods.ready(), when: pods.ready() == my.replicas}
    - {name: gap, value: at.back - at.gone}
    ask: [{name: left, is: recorded.gone}]
    solution: kubectl delete pod a
`,
  "lab.yaml",
);

const pod = (name: string, { ready = true } = {}) => ({
  metadata: { name },
  status: { phase: "Running", conditions: [{ type: "Ready", status: ready ? "True" : "False" }] },
});
const observationAt = (atMs: number, ...pods: ReturnType<typeof pod>[]): Observation => ({
  atMs,
  objects: { pods },
});
const START: Entry = {
  atMs: 0,
  type: "started",
  run: "1",
  lab: "heal",
  student: "ana",
  values: { replicas: 2 },
};

test("a run: prediction, break, measurement, question", () => {
  const journal: Entry[] = [START];

  const observe = (observation: Observation) => {
    const entries = advance(LAB, replay(LAB, journal), observation);
    journal.push(...entries);
    return entries.map((entry) =>
      entry.type === "recorded" ? `${entry.name}=${entry.value}` : entry.type,
    );
  };
  const answer = (question: string, value: string) =>
    journal.push({ atMs: 1, type: "answered", question, value });

  assert.deepEqual(
    observe(observationAt(1000, pod("a"), pod("b"))),
    [],
    "nothing is predicted yet",
  );
  answer("seconds", "2,5 s");
  assert.deepEqual(observe(observationAt(2000, pod("a"))), ["done"]);

  assert.deepEqual(
    observe(observationAt(3000, pod("a"), pod("b"))),
    [],
    "both pods are ready, so nothing has broken yet",
  );
  assert.deepEqual(observe(observationAt(4000, pod("a"), pod("b", { ready: false }))), ["gone=1"]);
  assert.deepEqual(observe(observationAt(5500, pod("a"), pod("c"))), ["back=2", "gap=1.5"]);

  answer("left", "2");
  assert.deepEqual(observe(observationAt(6000, pod("a"), pod("c"))), [], "the answer is wrong");
  assert.deepEqual(missingIn(LAB.spec.steps[1]!, replay(LAB, journal), observationAt(6000)), [
    { kind: "wrong-answer", question: "left" },
  ]);
  answer("left", "1");
  assert.deepEqual(observe(observationAt(6500, pod("a"), pod("c"))), ["done"]);

  const run = replay(LAB, journal);
  assert.equal(run.step, 2);
  assert.deepEqual(run.answers.get("left"), { value: "1", tries: 2 });
  assert.deepEqual(
    gradePredictions(LAB, run).map(({ answer, actual, right }) => ({ answer, actual, right })),
    [{ answer: "2,5 s", actual: 1.5, right: true }],
  );
});

test("the view shows the current step, then the outcome of the prediction", () => {
  const guide = readGuide(
    `# Heal
Kill one of {{replicas}} pods.

## Predict
- \`seconds\`: How long?

### Hints
- Guess.
- Any number.

## Break it
Delete it.

- \`left\`: How many are left?

### Hints
- Count.

### What happened
It took {{gap}} s.`,
    "en",
  );
  const journal: Entry[] = [START, { atMs: 1, type: "hinted", step: "predict" }];
  const view = () => buildLabView(LAB, guide, replay(LAB, journal), "en");
  assert.deepEqual(view(), {
    name: "heal",
    namespace: "lab-heal",
    shows: "nodes",
    title: "Heal",
    intro:
      "Kill one of 2 pods.\n\nFailover shortcuts: none. Elections and timeouts take as long as in a kubeadm cluster.",
    count: 2,
    steps: [
      {
        title: "Predict",
        text: "",
        questions: [
          { name: "seconds", text: "How long?", choices: [], isPrediction: true, isWrong: false },
        ],
        hints: ["Guess."],
        hasMoreHints: true,
      },
    ],
  });
  journal.push(
    { atMs: 2, type: "answered", question: "seconds", value: "9" },
    { atMs: 3, type: "done", step: "predict" },
    { atMs: 4, type: "recorded", name: "gone", value: 1 },
    { atMs: 5, type: "answered", question: "left", value: "2" },
  );
  assert.deepEqual(view().steps[0]!.result, { predictions: [], explanation: "" });
  assert.deepEqual(view().steps[1]!.questions, [
    {
      name: "left",
      text: "How many are left?",
      choices: [],
      isPrediction: false,
      answer: "2",
      isWrong: true,
    },
  ]);
  assert.equal(view().steps[1]!.result, undefined);
  journal.push(
    { atMs: 6, type: "recorded", name: "gap", value: 1.5 },
    { atMs: 90_000, type: "done", step: "break" },
  );
  assert.deepEqual(view().steps[1]!.result, {
    predictions: [{ question: "How long?", answer: "9", actual: "1.5", right: false }],
    explanation: "It took 1.5 s.",
  });
  assert.equal(view().minutes, "1.5");
});

test("duplicate entries from concurrent processes count once", () => {
  const answered: Entry = { atMs: 1, type: "answered", question: "seconds", value: "1" };
  const done: Entry = { atMs: 2, type: "done", step: "predict" };
  assert.equal(replay(LAB, [START, answered, done, done]).step, 1);
});

test("expressions accept a measured time that happens to be an integer", () => {
  const variables = { recorded: { silence: 2 }, at: { silence: 7.5, agents: 1 } };
  assert.equal(
    Expression.compile("at.silence - recorded.silence - at.agents").evaluate(variables),
    4.5,
  );
  assert.equal(Expression.compile("recorded.silence + at.silence").evaluate(variables), 9.5);
});

test("terminating and terminal pods don't count as ready", () => {
  const deleted = {
    ...pod("a"),
    metadata: { name: "a", deletionTimestamp: "2026-12-01T12:00:00Z" },
  };
  const succeeded = { ...pod("b"), status: { ...pod("b").status, phase: "Succeeded" } };
  const run = replay(LAB, [
    START,
    { atMs: 1, type: "answered", question: "seconds", value: "1" },
    { atMs: 2, type: "done", step: "predict" },
  ]);
  assert.match(
    JSON.stringify(advance(LAB, run, observationAt(3000, deleted, succeeded))),
    /"name":"gone","value":0/,
  );
});

test("a question that ends with alternatives in parentheses has choices", () => {
  assert.deepEqual(parseChoices("Will it? (yes or no)"), {
    text: "Will it?",
    choices: ["yes", "no"],
  });
  assert.deepEqual(parseChoices("¿Cuál? (etcd-0, etcd-1 o etcd-2)").choices, [
    "etcd-0",
    "etcd-1",
    "etcd-2",
  ]);
  for (const text of [
    "How many? (0 means never)",
    "How long? (one second or more)",
    "Is it (a or b) here?",
  ]) {
    assert.deepEqual(parseChoices(text), { text, choices: [] });
  }
});

test("a text only explains the failover that the cluster has", () => {
  const text =
    "{{#early-election}}No timeout.{{/early-election}}{{^early-election}}It waited {{gap}} s.{{/early-election}}";
  const textWith = (...failoverShortcuts: string[]) =>
    fill(text, { values: {}, recorded: { gap: 1.5 }, failoverShortcuts }, "en");
  assert.equal(textWith("early-election"), "No timeout.");
  assert.equal(textWith("proposal-retry"), "It waited 1.5 s.");
});

test("the next lab is the first unfinished one from where the learner is", () => {
  const row = buildLabRow(
    { number: "1", lab: LAB, guide: readGuide("# Heal\nText.", "en") },
    0,
    "en",
  );
  const next = (progress: number[], current?: string) => {
    const labs = progress.map((done, i) => ({ ...row, name: `lab${i}`, done }));
    return nextLab(labs, current)?.name;
  };
  assert.equal(next([0, 0, 0]), "lab0");
  assert.equal(next([0, 1, 0]), "lab1", "an unfinished lab is resumed");
  assert.equal(next([0, 2, 0]), "lab2");
  assert.equal(next([0, 0, 2, 0], "lab1"), "lab3");
  assert.equal(next([2, 0, 0], "lab2"), "lab1", "a skipped lab comes after the last one");
  assert.equal(next([2, 2, 0], "lab2"), undefined);
});

test("a student always gets the same values, and others get different ones", () => {
  const spec = { values: { app: ["a", "b", "c", "d", "e"], replicas: [2, 3, 4] } };
  // These must never change: old results are checked with them.
  assert.deepEqual(valuesFor("heal", spec, "ana"), valuesFor("heal", spec, "ana"));
  const students = Array.from({ length: 30 }, (_, i) =>
    JSON.stringify(valuesFor("heal", spec, `student ${i}`)),
  );
  assert.ok(new Set(students).size > 8, `only ${new Set(students).size} different sets`);
});

test("an invalid lab is rejected with the field path of each error", () => {
  const wrong = `
apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: heal}
spec:
  minutes: 5
  steps:
  - {name: a, done: pods.size() > 0, solution: x}
  - {name: a, predict: [{name: q, is: "now > 1.0"}], solution: x}`;
  assert.throws(
    () => readLab(wrong, "lab.yaml"),
    (error: Error) =>
      /steps\[0\]\.done.*pods/s.test(error.message) &&
      /steps\[1\]\.predict\[0\]\.is.*now/s.test(error.message) &&
      /Duplicate/.test(error.message),
  );
});

test("readGuide parses questions, hints and the explanation, and values are substituted", () => {
  const guide = readGuide(
    "# Título\n> Resumen.\n\nHola.\n\n## Uno\nHaz esto.\n\n- `seconds`: ¿Cuántos?\n\n### Pistas\n- Primera\n- Segunda\n\n### Qué ha pasado\n{{gap}} s\n",
    "es",
  );
  assert.deepEqual(guide, {
    title: "Título",
    summary: "Resumen.",
    intro: "Hola.",
    sections: [
      {
        title: "Uno",
        text: "Haz esto.",
        questions: { seconds: "¿Cuántos?" },
        hints: ["Primera", "Segunda"],
        explanation: "{{gap}} s",
      },
    ],
  });

  assert.equal(
    fill(
      guide.sections[0]!.explanation,
      { values: {}, recorded: { gap: 0.456 }, failoverShortcuts: [] },
      "es",
    ),
    "0,46 s",
  );

  assert.throws(
    () => readGuide("# A\n\n## B\nx\n\n### Pistas\n- c\n", "en"),
    /unknown section "Pistas"/,
  );
});
