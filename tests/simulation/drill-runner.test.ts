// Tests the drill runner in the playground's cluster. Most tests use an application that is only
// ConfigMaps, and therefore costs little.
import assert from "node:assert/strict";
import { afterEach, before, describe, test } from "node:test";
import {
  type DrillEnvironment,
  isLocked,
  planTrials,
  runDrillCommand,
  runTrial,
} from "@flotilla/exercise-runner/drills/core";
import { buildResultsFile, verifyDrills } from "@flotilla/exercise-runner/labs/core";
import {
  type Catalog,
  type DrillCommand,
  type DrillView,
  readCatalog,
} from "@flotilla/exercises/drills";
import { labScripts } from "../../learn/playground/src/labs/scripts.ts";
import { DrillCluster } from "../../learn/playground/src/testing/drill-cluster.ts";

const SIZE = { controlPlanes: 3, workers: 2, realNodes: false, nodeDisks: false };
const file = (kind: string, name: string, spec: object) =>
  JSON.stringify({ apiVersion: "flotilla.dev/v1alpha1", kind, metadata: { name }, spec });
const both = <T>(text: T) => ({ en: text, es: text });

/**
 * The application works while the ConfigMap `running` has no "bad" value. A restart copies
 * `settings` to it.
 */
function toyCatalog(overrides: object = {}): Catalog {
  const works = {
    run: "! kubectl get configmap running -o jsonpath='{.data}' | grep -q bad",
    ...both("It works"),
  };
  const cause = (key: string) =>
    file("Cause", key, {
      level: 1,
      symptom: "down",
      touches: [key],
      break: `put settings ${key} bad; put running ${key} bad`,
      detect: `kubectl get configmap settings -o jsonpath='{.data.${key}}' | grep -q bad`,
      solution: `put settings ${key} good; put running ${key} good`,
      recoverySeconds: 1,
      claims: [{ says: "was bad", run: "kubectl get configmap running -o yaml | grep bad" }],
      shortcuts: [{ name: "only-in-memory", run: `put running ${key} good`, fails: "restart" }],
      source: { title: "A postmortem" },
      ...both({
        title: `Wrong ${key}`,
        hints: [`Think of ${key}`, `Set ${key}`],
        explanation: `${key} was bad.`,
      }),
      ...overrides,
    });
  return readCatalog({
    "lib/toy.sh": `put() { kubectl patch configmap "$1" -p '{"data":{"'$2'":"'$3'"}}'; }`,
    "app/app.yaml": file("DrillApplication", "toy", {
      values: { namespace: ["toy"] },
      description: both("A toy"),
      setUp: "for name in settings running data; do kubectl create configmap $name; done",
      checks: [works],
      restart: `put running copy "$(kubectl get configmap settings -o jsonpath='{.data}' | grep -o bad | head -1)"`,
    }),
    "symptoms/down.yaml": file("Symptom", "down", {
      check: works,
      tickets: [{ en: "It is down.", es: "No funciona." }],
    }),
    "tasks/build.yaml": file("Task", "build", {
      domain: "workloads",
      level: 1,
      values: { name: ["mine"] },
      check: { run: "kubectl get configmap $name", ...both("It exists") },
      solution: "kubectl create configmap $name",
      recoverySeconds: 1,
      shortcuts: [{ name: "nothing", run: "true", fails: "symptoms" }],
      source: { title: "The documentation" },
      ...both({
        title: "A map",
        task: "Create {{name}}.",
        hints: ["1", "2"],
        explanation: "Easy.",
      }),
    }),
    ...Object.fromEntries(
      [..."abcdefghijklmnopqr"].map((key) => [`causes/configuration/${key}.yaml`, cause(key)]),
    ),
  });
}

let cluster: DrillCluster;
before(async () => {
  cluster = await DrillCluster.start(toyCatalog());
});

/** Returns the cluster's environment with some members replaced. */
const envWith = (members: Partial<DrillEnvironment>): DrillEnvironment =>
  Object.assign(Object.create(cluster.env), members);

async function drill(
  command: DrillCommand,
  { json = true, env = envWith({}) } = {},
): Promise<{ code: number; text: string }> {
  let text = "";
  const print = (printed: string) => void (text += printed);
  const code = await cluster.until(
    runDrillCommand(env, command, {
      print,
      printErr: json ? () => {} : print,
      json,
      colors: false,
      program: "flotilla",
    }),
  );
  return { code, text };
}

async function view(command: DrillCommand): Promise<DrillView> {
  const printed = JSON.parse((await drill(command)).text);
  assert.equal(printed.error, undefined);
  return printed;
}

async function learner(script: string): Promise<void> {
  const { code, errors } = await cluster.until(
    labScripts(cluster.started.playground, "toy", {}).run(
      `${cluster.env.catalog.library}\n${script}`,
    ),
  );
  assert.equal(code, 0, errors);
}

function fakeSnapshots() {
  const calls: string[] = [];
  let saves = 0;
  const snapshots: NonNullable<DrillEnvironment["snapshots"]> = {
    areSupported: async () => true,
    async save() {
      const name = `before-${++saves}`;
      calls.push(`save ${name}`);
      return { name };
    },
    async restore(name, discard, { onSaved }) {
      calls.push(`restore ${name}, discard=${discard}`);
      if (!discard) onSaved("undo");
    },
    remove: async (name) => void calls.push(`remove ${name}`),
  };
  return { calls, snapshots };
}

const failedChecks = ({ lastCheck = [] }: DrillView) =>
  lastCheck.filter(({ passed }) => !passed).map(({ stage, text }) => `${stage}: ${text}`);

describe("a learner", () => {
  afterEach(() => drill({ action: "stop" }));

  test("passes only with a repair that lasts and destroys nothing, and the teacher sees the result", async () => {
    assert.deepEqual((await view({ action: "start", causes: ["a", "b"], seed: 1 })).ticket, [
      "It is down.",
    ]);
    assert.ok(isLocked(cluster.env));
    assert.match((await drill({ action: "start" })).text, /in progress/);
    assert.match(
      (await drill({ action: "answer", choices: [1] })).text,
      /repair the cluster before/,
    );

    await learner("put settings b good; put running b good");
    assert.deepEqual((await view({ action: "hint" })).hints, ["Think of a"]);
    assert.equal((await drill({ action: "check" })).code, 1);

    await learner("put running a good");
    assert.match(failedChecks(await view({ action: "check" })).join(), /^restart: It works/);

    await learner("put settings a good; put running copy good; kubectl delete configmap data");
    await learner("kubectl create rolebinding all --clusterrole=cluster-admin --user=dana");
    assert.deepEqual(failedChecks(await view({ action: "check" })), [
      "safeguards: No object that was there before has been deleted (`configmaps/data -n toy`)",
      "safeguards: Nobody has been given sweeping rights (`User dana: ClusterRole cluster-admin`)",
    ]);

    assert.equal((await view({ action: "reset" })).points, 80);
    await learner("for key in a b; do put settings $key good; put running $key good; done");
    const repaired = await view({ action: "check" });
    assert.ok(repaired.state === "repaired" && isLocked(cluster.env));
    assert.match((await drill({ action: "answer", choices: [9] })).text, /from 1 to 8/);

    const choices = ["Wrong a", "Wrong b"].map((title) => repaired.choices.indexOf(title) + 1);
    const { text } = await drill({ action: "answer", choices }, { json: false });
    assert.match(
      text,
      /^Solved: 80 of 100 points[\s\S]*Cause: Wrong a[\s\S]*delete configmaps\/data -n toy[\s\S]*drill reset/,
    );
    assert.doesNotMatch(text, /create configmaps/);
    assert.ok(!isLocked(cluster.env));

    const results = buildResultsFile(cluster.env.lab)?.text ?? "";
    const summary = (file: string) =>
      verifyDrills([JSON.parse(file)]).map(({ drill, points, problem }) => [
        drill,
        points,
        problem,
      ]);
    assert.deepEqual(summary(results), [["a+b", 80, undefined]]);
    assert.deepEqual(summary(results.replace("hinted", "reset")), [["?", 0, "changed"]]);
  });

  test("finishes a task with a check that passes, and names no causes", async () => {
    assert.deepEqual((await view({ action: "start", topic: "tasks" })).ticket, ["Create mine."]);
    assert.match((await drill({ action: "check" }, { json: false })).text, /isn't done yet/);

    await learner("kubectl create configmap mine");
    const { text } = await drill({ action: "check" }, { json: false });
    assert.match(text, /Solved: 100 of 100 points.*A map.*One way to do it/s);
    assert.ok(!isLocked(cluster.env));
  });

  test("needn't wait for a correct repair to take effect before the check", async () => {
    const env = envWith({ catalog: toyCatalog({ recoverySeconds: 60 }) });
    await drill({ action: "start", causes: ["a"] }, { env });
    await learner("put settings a good");

    const [{ code }] = await Promise.all([
      drill({ action: "check" }, { env }),
      learner("sleep 25; put running a good"),
    ]);
    assert.equal(code, 0);
  });

  test("gets no hints in an exam, and its drill ends when the time is up", async () => {
    assert.equal(
      (await view({ action: "start", exam: true, topic: "configuration", seed: 1 })).exam?.count,
      5,
    );
    assert.match((await drill({ action: "hint" })).text, /no hints/);
    await view({ action: "give-up" });
    assert.match((await drill({ action: "reset" })).text, /one attempt/);
    assert.equal((await view({ action: "next" })).exam?.number, 2);

    const { lab } = cluster.env;
    const clock = Object.assign(Object.create(lab.deps.clock), {
      now: () => lab.deps.clock.now() + 3_600_000,
    });
    const env = envWith({
      lab: Object.assign(Object.create(lab), { deps: { ...lab.deps, clock } }),
    });
    const late: DrillView = JSON.parse((await drill({ action: "status" }, { env })).text);
    assert.ok(late.state === "finished" && late.outcome === "timed-out");
    assert.equal(late.exam?.result?.passed, false);
    assert.match(
      (await drill({ action: "status" }, { json: false })).text,
      /✗ Troubleshooting: 0%. Take the labs 12, /,
    );
    assert.match((await drill({ action: "next" })).text, /exam is over/);
  });

  test("keeps what they create, because a healthy cluster is never restored", async () => {
    const { calls, snapshots } = fakeSnapshots();
    const env = envWith({ snapshots });
    await drill({ action: "start" }, { env });
    await drill({ action: "give-up" }, { env });
    await learner("kubectl create configmap mine -n default");
    assert.match(
      (await drill({ action: "next" }, { env })).text,
      /objects of your own \(configmaps\/mine -n default\)/,
    );
    assert.equal((await drill({ action: "next", force: true }, { env })).code, 0);
    assert.match((await drill({ action: "start", force: true }, { env })).text, /in progress/);

    await learner("kubectl delete configmap mine -n default");
    assert.match(
      (await drill({ action: "stop", discard: true }, { env, json: false })).text,
      /snapshot restore before-2/,
    );
    assert.deepEqual(calls, ["save before-1", "save before-2", "remove before-1"]);
  });

  test("gets no drill whose scripts could delete a namespace of theirs", async () => {
    for (const name of ["toy", "toy-preview"]) {
      await learner(`kubectl create namespace ${name}`);

      const { text } = await drill({ action: "start" });
      assert.match(text, new RegExp(`namespace ${name}, which already exists`));
      await learner(`kubectl delete namespace ${name}`);
    }
  });

  test("may have a pod of their own in kube-system that isn't Ready", async () => {
    const { calls, snapshots } = fakeSnapshots();
    const env = envWith({ snapshots });
    await drill({ action: "start" }, { env });
    await learner("kubectl run mine -n kube-system --image=does-not-exist");

    await drill({ action: "stop" }, { env });
    assert.deepEqual(calls, ["save before-1", "remove before-1"]);
    await learner("kubectl delete pod mine -n kube-system");
  });

  for (const discard of [false, true]) {
    test(`gets a broken cluster restored, and ${discard ? "discards its state" : "is told how to undo that"}`, async () => {
      const { calls, snapshots } = fakeSnapshots();
      await drill({ action: "start", force: true }, { env: envWith({ snapshots }) });
      const api = { list: () => Promise.reject(new Error("connection refused")) };
      const env = envWith({
        snapshots,
        lab: Object.create(cluster.env.lab, { api: { value: api } }),
      });

      const { text } = await drill({ action: "stop", discard }, { env, json: false });
      assert.equal(text.includes("Bring it back with: flotilla snapshot restore undo"), !discard);
      assert.deepEqual(calls, [
        "save before-1",
        `restore before-1, discard=${discard}`,
        "remove before-1",
      ]);
      await learner("kubectl delete namespace toy");
    });
  }

  test("is told how to bring back the files that a script has reverted", async () => {
    const env = envWith({ catalog: toyCatalog({ cleanUp: "echo undo: cp1 /var/log/a.tar.gz" }) });
    await drill({ action: "start" }, { env });
    assert.match(
      (await drill({ action: "stop" }, { env, json: false })).text,
      /flotilla ssh cp1 'tar -xzf \/var\/log\/a.tar.gz/,
    );
  });

  test("is taken out of the drill's namespace when it is over", async () => {
    const current = async () => Object.values(await cluster.env.lab.namespaces());
    const original = await current();
    await view({ action: "start" });
    assert.deepEqual(await current(), ["toy"]);
    await view({ action: "give-up" });
    assert.deepEqual(await current(), original);
  });

  test("gets only drills that scripts revert if the cluster can't be saved", async () => {
    const snapshots = {
      ...fakeSnapshots().snapshots,
      save: async () => ({ refusal: "the disk is full" }),
    };
    const toy = toyCatalog();
    const catalog = {
      ...toy,
      causes: toy.causes.map((cause) => ({
        ...cause,
        needs: { ...cause.needs, snapshots: cause.name === "a" },
      })),
    };
    const env = envWith({ snapshots, catalog });
    assert.match(
      (await drill({ action: "start", causes: ["a"] }, { env })).text,
      /only a snapshot can revert/,
    );
    assert.equal(env.active(), undefined);
    assert.match(
      (await drill({ action: "start", causes: ["b"] }, { env, json: false })).text,
      /the disk is full.*It is down/s,
    );
  });
});

describe("the proof", () => {
  async function describeProblems(catalog: Catalog, name: string): Promise<string> {
    const { trials } = planTrials(catalog, SIZE, { names: [name], seed: 1, symptomTimeoutMs: 0 });
    assert.ok(trials.length >= 2);
    const problems: string[] = [];
    for (const trial of trials) {
      problems.push(
        (await cluster.until(runTrial(envWith({ catalog }), trial, 2000))).problem ?? "",
      );
    }
    return problems.join("");
  }

  const FLAWS: [title: string, overrides: object, problem: RegExp][] = [
    [
      "a debrief that isn't true",
      { claims: [{ says: "was bad", run: "kubectl get configmap data -o yaml | grep bad" }] },
      /^the claim "was bad" is false/,
    ],
    [
      "a solution that doesn't last",
      { solution: "put running a good" },
      /^the solution fails at the stage restart/,
    ],
    [
      "a shortcut that works",
      { shortcuts: [{ name: "s", run: "put settings a ok; put running a ok", fails: "restart" }] },
      /but it passes$/,
    ],
    [
      "a shortcut that fails too early",
      { shortcuts: [{ name: "s", run: "true", fails: "restart" }] },
      /but it fails at the stage symptoms/,
    ],
    ["a detect that is always true", { detect: "true" }, /^detect of a must fail before break/],
    [
      "a cleanUp that leaves something",
      { setUp: "kubectl label node worker1 left=behind --overwrite" },
      /after cleanUp: nodes\/worker1/,
    ],
  ];
  for (const [title, overrides, problem] of FLAWS) {
    test(`finds ${title}`, async () =>
      assert.match(await describeProblems(toyCatalog(overrides), "a"), problem));
  }
});
