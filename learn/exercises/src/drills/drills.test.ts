import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { KubeObject } from "@flotilla/api";
import { type DrillFiles, readCatalog } from "./catalog.ts";
import { advanceExam, buildExamView, DOMAINS, getDeadline, planExam } from "./exam.ts";
import { type Catalog, LEVELS } from "./format.ts";
import { areCompatible, createDrill, type Draw, findDraw, pickCauses } from "./generate.ts";
import {
  buildInventory,
  changedSince,
  deletedSince,
  findUserObjects,
  promotedSince,
} from "./inventory.ts";
import { computePoints, type DrillEntry, type DrillEvent, replayDrill } from "./journal.ts";
import { buildDrillView } from "./present.ts";
import { fillScript } from "./variables.ts";

const file = (kind: string, name: string, spec: object) =>
  JSON.stringify({ apiVersion: "flotilla.dev/v1alpha1", kind, metadata: { name }, spec });
const both = <T>(text: T) => ({ en: text, es: text });
const check = { run: "true", ...both("It works") };

const cause = (name: string, spec: object = {}) =>
  file("Cause", name, {
    level: 1,
    symptom: "down",
    touches: [name],
    break: `break ${name} $app`,
    detect: "true",
    solution: "repair",
    claims: [{ says: "Because of", run: "true" }],
    shortcuts: [{ name: "nothing", run: "true", fails: "symptoms" }],
    source: { title: "A postmortem" },
    ...both({
      title: `Title of ${name}`,
      hints: [`First of ${name}`, `Second of ${name}`],
      explanation: "Because of {{app}}",
    }),
    ...spec,
  });

const BASE: DrillFiles = {
  "app/app.yaml": file("DrillApplication", "shop", {
    values: { theme: ["a", "b", "c"].map((name) => ({ namespace: name, app: `${name}-web` })) },
    description: both("A shop"),
    checks: [check],
    restart: "true",
  }),
  "symptoms/down.yaml": file("Symptom", "down", {
    check,
    tickets: [both("{{app}} is down"), both("No orders")],
  }),
  "symptoms/slow.yaml": file("Symptom", "slow", { check, tickets: [both("Slow")] }),
};

/**
 * Returns a catalog whose causes vary in level, symptom, topic and needs. Every fourth touches the
 * same thing.
 */
function createCatalog(count: number): Catalog {
  const causes = Array.from({ length: count }, (_, i) => {
    const needs = { realNodes: i % 5 === 0 };
    const spec = {
      level: 1 + (i % 3),
      symptom: i % 2 ? "slow" : "down",
      needs,
      ...(i % 4 === 0 && { touches: ["shared"] }),
    };
    return [`causes/${i < 15 ? "storage" : "etcd"}/c${i}.yaml`, cause(`c${i}`, spec)];
  });
  return readCatalog({ ...BASE, ...Object.fromEntries(causes) });
}

const CATALOG = createCatalog(30);
const NODES = { controlPlanes: ["cp1"], workers: ["worker1", "worker2"] };
const PLAYGROUND = { controlPlanes: 3, workers: 2, realNodes: false, nodeDisks: false };
const SEEDS = Array.from({ length: 100 }, (_, seed) => seed);
const generate = (draw: Draw, catalog = CATALOG) =>
  createDrill(catalog, draw, pickCauses(catalog, draw), NODES);
const listNames = (items: readonly { name: string }[]) => items.map(({ name }) => name);

describe("the format", () => {
  const INVALID: [path: string, text: string, error: RegExp][] = [
    ["causes/etcd/x.yaml", cause("x", { solutoin: "typo" }), /spec\.solutoin/],
    ["causes/etcd/x.yaml", cause("y"), /must be the name of the file/],
    ["causes/etcd/x.yaml", cause("x", { symptom: "gone" }), /no such file in symptoms/],
    ["causes/etcd/x.yaml", cause("x", { shortcuts: [] }), /spec\.shortcuts/],
    [
      "causes/etcd/x.yaml",
      cause("x", { claims: [{ says: "Due to", run: "true" }] }),
      /claims\[0\]\.says.*must occur in/,
    ],
    ["causes/etcd/x.yaml", cause("x", { layer: "cluster" }), /spec\.cleanUp/],
    ["causes/etcd/x.yaml", cause("x", { values: { app: ["other"] } }), /Duplicate value: "app"/],
    [
      "causes/etcd/x.yaml",
      cause("x", { values: { pair: [{ a: 1 }, { b: 2 }] } }),
      /the same variables/,
    ],
    ["causes/etcd/x.yaml", cause("x", { values: { flag: [true] } }), /a string, a number/],
    [
      "causes/etcd/x.yaml",
      cause("x", { checks: [{ ...check, es: "{{typo}}" }] }),
      /spec\.checks\[0\]\.es.*no such variable/,
    ],
    ["app/manifests/x.yaml", "name: $app-$typo", /"\$typo": there is no such variable/],
    ["causes/cooking/x.yaml", cause("x"), /must be one of workloads/],
    ["causes/x.yaml", cause("x"), /causes\/TOPIC\/NAME\.yaml/],
  ];

  test("an invalid file is refused with its path and the field", () => {
    for (const [path, text, error] of INVALID) {
      assert.throws(() => readCatalog({ ...BASE, [path]: text }), error);
      assert.throws(
        () => readCatalog({ ...BASE, [path]: text }),
        new RegExp(`learn/drills/${path}`),
      );
    }
  });

  test("a script is shown with the drill's values, and keeps its own variables", () => {
    const script = ["kubectl get $app-0 $", "{app}x $other \\$app $constructor"].join("");
    assert.equal(
      fillScript(script, { app: "web" }),
      "kubectl get web-0 webx $other \\$app $constructor",
    );
  });
});

describe("the generator", () => {
  test("a seed always gives the same drill, and seeds vary its causes, names, nodes and ticket", () => {
    assert.deepEqual(
      generate({ seed: 7, level: 3 }),
      generate({ seed: 7, level: 3 }, createCatalog(30)),
    );
    const drills = SEEDS.map((seed) => generate({ seed, level: 1 }));
    const distinct = (of: (drill: (typeof drills)[number]) => unknown) =>
      new Set(drills.map(of)).size;
    assert.equal(
      distinct(({ causes }) => causes[0]?.name),
      10,
    );
    assert.equal(
      distinct(({ namespace }) => namespace),
      3,
    );
    assert.equal(
      distinct(({ application }) => application.variables["worker"]),
      2,
    );
    assert.equal(
      distinct(({ symptoms }) => symptoms[0]?.ticket.en),
      3,
    );
  });

  test("a drill has compatible causes of its topic, and the hardest is at its level", () => {
    for (const level of LEVELS) {
      const drills = SEEDS.map((seed) => pickCauses(CATALOG, { seed, level, topic: "etcd" }));
      assert.deepEqual(
        new Set(drills.map((causes) => causes.length)),
        new Set({ 1: [1], 2: [1, 2], 3: [2, 3] }[level]),
      );
      for (const causes of drills) {
        assert.equal(Math.max(...causes.map((each) => each.level)), level);
        assert.ok(causes.every(({ topic }) => topic === "etcd"));
        const touched = causes.flatMap(({ touches }) => touches);
        assert.deepEqual(touched, [...new Set(touched)]);
      }
    }
  });

  test("a cause that touches everything is alone, and only one breaks the control plane", () => {
    const [, a, b] = CATALOG.causes;
    assert.ok(a && b);
    const layer = "control-plane";
    assert.equal(areCompatible({ ...a, layer }, b), true);
    assert.equal(areCompatible({ ...a, layer }, { ...b, layer }), false);
    assert.equal(areCompatible(a, { ...b, touches: ["*"] }), false);
  });

  test("a new cause only changes the drills that it takes part in", () => {
    const larger = createCatalog(31);
    for (const seed of SEEDS) {
      const after = listNames(pickCauses(larger, { seed, level: 3 }));
      if (!after.includes("c30")) {
        assert.deepEqual(after, listNames(pickCauses(CATALOG, { seed, level: 3 })));
      }
    }
  });

  test("the true cause hides at any position among others with its symptom", () => {
    const drills = SEEDS.map((seed) => generate({ seed, level: 1 }));
    for (const { choices, causes } of drills) {
      assert.ok(
        choices.length === 8 && choices.every(({ symptom }) => symptom === causes[0]?.symptom),
      );
    }
    const positions = drills.map(({ choices, causes }) =>
      choices.findIndex(({ name }) => name === causes[0]?.name),
    );
    assert.deepEqual(new Set(positions), new Set([0, 1, 2, 3, 4, 5, 6, 7]));
  });

  test("the search for an acceptable drill ends if there is none", () => {
    assert.equal(
      findDraw(CATALOG, { seed: 1, level: 1 }, () => false),
      undefined,
    );
  });
});

const MINUTE_MS = 60_000;
const PASS: DrillEvent = { type: "checked", sinceMs: 0 };

/** Returns a journal with one entry a minute. */
function createJournal(causes: string[], ...events: DrillEvent[]): DrillEntry[] {
  const started: DrillEvent = {
    type: "drill-started",
    run: "1",
    student: "Ana",
    seed: 1,
    level: 1,
    causes,
  };
  return [started, ...events].map((event, i) => ({ ...event, atMs: i * MINUTE_MS }));
}

describe("scoring", () => {
  const hint: DrillEvent = { type: "hinted", sinceMs: 0, cause: "a" };
  const answer = (...causes: string[]): DrillEvent => ({ type: "answered", causes });

  const CASES: [title: string, events: DrillEvent[], outcome: string, points: number][] = [
    ["both causes named", [PASS, answer("b", "a")], "solved", 100],
    ["one of two named", [PASS, answer("a")], "misdiagnosed", 85],
    ["one cause named twice", [PASS, answer("a", "a")], "misdiagnosed", 85],
    ["all choices named", [PASS, answer("a", "b", "c", "d", "e")], "misdiagnosed", 70],
    ["a second answer", [PASS, answer("c"), answer("a", "b")], "misdiagnosed", 70],
    ["an answer before the repair", [answer("a", "b")], "broken", 100],
    [
      "hints that outlast a reset",
      [hint, { type: "reset", sinceMs: 0 }, hint, PASS, answer("a", "b")],
      "solved",
      80,
    ],
    [
      "a check with symptoms",
      [{ ...PASS, failed: "symptoms" }, PASS, answer("a", "b")],
      "solved",
      100,
    ],
    [
      "a rejected shortcut",
      [{ ...PASS, failed: "safeguards" }, PASS, answer("a", "b")],
      "solved",
      95,
    ],
    ["a repair after giving up", [{ type: "gave-up" }, PASS, answer("a", "b")], "gave-up", 0],
    ["a timeout after the repair", [PASS, { type: "timed-out" }], "timed-out", 70],
  ];

  for (const [title, events, outcome, points] of CASES) {
    test(`${title}: ${points} points`, () => {
      const attempt = replayDrill(createJournal(["a", "b"], ...events));
      assert.equal(
        attempt.progress.state === "finished" ? attempt.progress.outcome : attempt.progress.state,
        outcome,
      );
      assert.equal(computePoints(attempt), points);
    });
  }
});

describe("the view", () => {
  const drill = generate({ seed: 1, level: 1 });
  const [name = ""] = listNames(drill.causes);
  const record = { drill, isChosen: false, lastCheck: [], actions: [], exam: undefined };

  test("says nothing about the cause of a broken cluster, except in hints that were bought", () => {
    assert.ok(
      !JSON.stringify(
        buildDrillView({ ...record, entries: createJournal([name]) }, "en", 0),
      ).includes(name),
    );
    const { hints, hasMoreHints } = buildDrillView(
      { ...record, entries: createJournal([name], { type: "hinted", sinceMs: 0, cause: name }) },
      "en",
      0,
    );
    assert.deepEqual({ hints, hasMoreHints }, { hints: [`First of ${name}`], hasMoreHints: true });
  });

  test("the debrief explains the library's functions that a script calls", () => {
    const library =
      "# Functions.\n\n# Repairs it.\nrepair() { :; }\n\n# break NAME: breaks it.\nbreak() { :; }\n\n# Unused.\nrep() { :; }\n";
    const view = buildDrillView(
      {
        ...record,
        drill: { ...drill, library },
        entries: createJournal([name], { type: "gave-up" }),
      },
      "en",
      0,
    );
    assert.ok(view.state === "finished");
    assert.equal(view.debrief.causes[0]?.solution, "# repair: Repairs it.\nrepair");
    assert.match(
      view.debrief.causes[0]?.break ?? "",
      /^# break NAME: breaks it.\nbreak c\d+ .-web$/,
    );
  });

  test("the debrief has the learner's actions in order, without those of grading", () => {
    const entries = createJournal(
      [name],
      { type: "checked", sinceMs: 50_000, failed: "restart" },
      { type: "gave-up" },
    );
    const actions = [10_000, 55_000, 70_000].map((atMs) => ({ atMs, text: `at ${atMs}` }));
    const view = buildDrillView({ ...record, entries, actions }, "en", 0);
    assert.ok(view.state === "finished");
    assert.deepEqual(
      view.debrief.actions.map(({ text }) => text),
      ["at 10000", "drill submit", "at 70000"],
    );
  });
});

describe("an exam", () => {
  test("repeats no cause, fits the cluster, and is refused if there are too few causes", () => {
    const causes =
      planExam(createCatalog(60), 1, "etcd", PLAYGROUND)?.drills.flatMap(({ draw }) =>
        pickCauses(createCatalog(60), draw),
      ) ?? [];
    assert.ok(
      causes.length >= 7 &&
        new Set(listNames(causes)).size === causes.length &&
        causes.every(({ needs }) => !needs.realNodes),
    );
    assert.equal(planExam(createCatalog(4), 1, undefined, PLAYGROUND), undefined);
  });

  test("shares its time between its drills, and counts those that weren't reached as 0", () => {
    const first = planExam(createCatalog(60), 1, "etcd", PLAYGROUND);
    assert.ok(first);
    const second = advanceExam(
      first,
      replayDrill(createJournal(["a"], PASS, { type: "answered", causes: ["a"] })),
      99 * MINUTE_MS,
    );
    const open = createJournal(["b"]);
    assert.equal(getDeadline(second, replayDrill(open)), 58 * MINUTE_MS);
    assert.equal(buildExamView(second, replayDrill(open), MINUTE_MS, "en").result, undefined);
    const late = replayDrill([...open, { type: "timed-out", atMs: 58 * MINUTE_MS }]);
    assert.deepEqual(buildExamView(second, late, 99 * MINUTE_MS, "en").result, {
      percent: 20,
      passed: false,
      domains: [
        {
          name: "troubleshooting",
          title: "Troubleshooting",
          percent: 20,
          labs: DOMAINS.troubleshooting.labs,
        },
      ],
    });
  });
});

describe("inventories", () => {
  const object = (name: string, namespace: string, rest: object = {}): KubeObject => ({
    metadata: { name, namespace },
    ...rest,
  });
  const of = (lists: Record<string, KubeObject[]>) =>
    buildInventory(new Map(Object.entries(lists)));
  const binding = (kind: string, name: string) =>
    object("b", "shop", { roleRef: { kind, name }, subjects: [{ kind: "User", name: "dana" }] });
  const role = (verbs: string[]) =>
    object("reader", "shop", { rules: [{ verbs, resources: ["pods"] }] });

  test("an object that is being deleted is missing", () => {
    const terminating = {
      metadata: { name: "a", namespace: "shop", deletionTimestamp: "2026-01-01T00:00:00Z" },
    };
    assert.deepEqual(
      deletedSince(of({ secrets: [object("a", "shop")] }), of({ secrets: [terminating] })),
      ["secrets/a -n shop"],
    );
  });

  test("what is left in a terminating namespace needn't be kept", () => {
    const namespaces = [{ metadata: { name: "lab", deletionTimestamp: "2026-01-01T00:00:00Z" } }];
    const before = of({ namespaces, secrets: [object("a", "lab"), object("a", "shop")] });
    assert.deepEqual(deletedSince(before, of({})), ["secrets/a -n shop"]);
  });

  test("binding a sweeping role, and widening a bound one, both promote its subjects", () => {
    const before = of({ roles: [role(["get"])], rolebindings: [binding("Role", "reader")] });
    assert.deepEqual(
      promotedSince(
        before,
        of({ roles: [role(["get", "list"])], rolebindings: [binding("Role", "reader")] }),
      ),
      [],
    );
    assert.deepEqual(
      promotedSince(
        before,
        of({ roles: [role(["*"])], rolebindings: [binding("Role", "reader")] }),
      ),
      ["User dana: Role reader"],
    );
    assert.deepEqual(
      promotedSince(before, of({ rolebindings: [binding("ClusterRole", "edit")] })),
      ["User dana: ClusterRole edit"],
    );
  });

  test("status, order and empty fields are no change", () => {
    const node = (rest: object) => of({ nodes: [object("n", "", rest)] });
    assert.deepEqual(
      changedSince(
        node({ spec: { a: 1, b: 2 } }),
        node({ spec: { b: 2, a: 1, taints: [] }, status: { x: 1 } }),
      ),
      [],
    );
    assert.deepEqual(changedSince(node({ spec: {} }), node({ spec: { unschedulable: true } })), [
      "nodes/n",
    ]);
  });

  test("what the controller manager creates on demand is no change", () => {
    const serviceaccounts = [object("namespace-controller", "kube-system")];
    const pods = [object("helper-pod-delete-pvc-1", "kube-system")];
    assert.deepEqual(changedSince(of({}), of({ serviceaccounts, pods })), []);
    assert.deepEqual(changedSince(of({ serviceaccounts, pods }), of({})), [
      "serviceaccounts/namespace-controller -n kube-system",
    ]);
  });

  test("a user's objects are those outside the system's namespaces", () => {
    const configmaps = [
      object("kube-root-ca.crt", "default"),
      object("dns", "kube-system"),
      object("env", "kube-prometheus"),
      object("mine", "default"),
    ];
    assert.deepEqual(findUserObjects(of({ configmaps })), [
      "configmaps/env -n kube-prometheus",
      "configmaps/mine -n default",
    ]);
  });
});
