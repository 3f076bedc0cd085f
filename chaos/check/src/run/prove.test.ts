import assert from "node:assert/strict";
import { test } from "node:test";
import type { Deployment } from "@flotilla/api";
import { applyPatches } from "../copies/relocate.ts";
import type { Hypothesis } from "../diagnoses/diagnosis.ts";
import type { Cause, CauseName } from "../diagnoses/index.ts";
import { patchWorkload } from "../diagnoses/patches.ts";
import { readConfig } from "../input/config.ts";
import { formatTitle, getAdvice, listPatchFiles } from "../report/report.ts";
import { createWorkload, fail } from "../testing/fixtures.ts";
import { testHypotheses } from "./prove.ts";
import { acceptConclusions, decideVerdict, listFindings, type ScenarioResult } from "./result.ts";

const web = createWorkload("web");
const scenario = { name: "rollout-web", type: "rollout", title: "a rollout" } as const;

/** Each hypothesis sets a number of replicas, by which a test recognizes it. */
const scaleTo = (replicas: number, fields: Partial<Hypothesis> = {}): Hypothesis => ({
  change: `${replicas} replicas`,
  advice: `Run ${replicas}.`,
  patches: [patchWorkload(web, { replicas })],
  ...fields,
});

const cause = (name: CauseName, fields: Partial<Cause> = {}): Cause => ({
  name,
  workload: "web",
  isUnavoidable: false,
  failures: [fail(0)],
  text: name,
  ...fields,
});

const result = (...causes: Cause[]): ScenarioResult => ({
  scenario,
  verdict: causes.length > 0 ? "failed" : "passed",
  requests: 100,
  failedRequests: causes.length,
  causes,
  wasAlone: true,
  durationMs: 0,
});

/** Returns each finding's title, advice, and number of patch files. */
async function prove(causes: Cause[], rerun: (replicas: number | undefined) => ScenarioResult) {
  const findings = listFindings([result(...causes)]);
  await testHypotheses(findings, [scenario], [web.object], {
    onRound() {},
    async rerun(patches) {
      const [object] = applyPatches([web.object], patches);
      return [rerun((object as Deployment).spec.replicas)];
    },
  });
  return findings.map((each) => [formatTitle(each), getAdvice(each), listPatchFiles(each).length]);
}

test("hypotheses are tried in order, and only the advice of the one that helps is given", async () => {
  const flaw = cause("container-exits-early", { hypotheses: [scaleTo(3), scaleTo(4), scaleTo(5)] });
  assert.deepEqual(await prove([flaw], (replicas) => (replicas === 4 ? result() : result(flaw))), [
    ["container-exits-early (web), proved", "Run 4.", 1],
  ]);
});

test("a cause whose own remedy fails is withdrawn", async () => {
  const suspected = cause("grace-period-too-short", { hypotheses: [scaleTo(3)] });
  assert.deepEqual(await prove([suspected], () => result(suspected)), [
    ["unknown (web)", undefined, 0],
  ]);

  const observed = cause("no-prestop", { hypotheses: [scaleTo(3)], isObserved: true });
  assert.deepEqual(await prove([observed], () => result(observed)), [
    ["no-prestop (web), suspected", undefined, 0],
  ]);
});

test("an experiment may show another cause than the diagnosis", async () => {
  const flaw = cause("requests-cut-off", {
    advice: "Drain.",
    hypotheses: [scaleTo(3, { proves: "no-prestop" })],
  });
  assert.deepEqual(await prove([flaw], () => result()), [
    ["no-prestop (web), proved", "Run 3.", 1],
  ]);
  assert.deepEqual(await prove([flaw], () => result(flaw)), [
    ["requests-cut-off (web), suspected", "Drain.", 0],
  ]);
});

test("a longer grace period proves nothing unless a pod has used it", async () => {
  const hypotheses = [scaleTo(3, { proves: "grace-period-too-short", minShutdownMs: 15_000 })];
  const flaw = cause("keep-alive-pins-pod", { hypotheses });
  const getTitle = async (toMs: number) => {
    const phases = [{ name: "terminating" as const, fromMs: 0, toMs }];
    const pods = [{ name: "web-1", workload: "web", phases, removedMs: 0, exits: [] }];
    const [finding] = await prove([flaw], () => ({ ...result(), pods }));
    return finding?.[0];
  };

  assert.equal(await getTitle(20_000), "grace-period-too-short (web), proved");
  assert.equal(await getTitle(4000), "keep-alive-pins-pod (web), suspected");
});

test("a patch with effects that no request exercises isn't proved", async () => {
  const flaw = cause("single-replica", { hypotheses: [scaleTo(3, { caveat: "Sessions" })] });
  assert.deepEqual(await prove([flaw], () => result()), [
    ["single-replica (web), observed", "Run 3.", 1],
  ]);
});

test("a patch takes the findings that it removes too, and may reveal the next", async () => {
  const causes = [
    cause("no-prestop", { hypotheses: [scaleTo(3)], failures: [fail(0), fail(1)] }),
    cause("requests-cut-off", { hypotheses: [scaleTo(9)] }),
  ];
  const hidden = cause("no-budget", { hypotheses: [scaleTo(4)] });
  assert.deepEqual(
    await prove(causes, (replicas) => (replicas === 3 ? result(hidden) : result())),
    [
      ["no-prestop (web), proved", "Run 3.", 1],
      ["no-budget (web), proved", "Run 4.", 1],
    ],
  );
});

test("a patch isn't handed out if it breaks something, or the run has no verdict", async () => {
  const flaw = cause("no-budget", { hypotheses: [scaleTo(3)] });
  const reruns = [
    result(cause("unschedulable", { failures: [], isBlocking: true })),
    result(cause("unknown")),
    result(cause("requests-cut-off")),
    { ...result(), isDown: true },
    { ...result(), verdict: "inconclusive" as const },
  ];
  for (const rerun of reruns) {
    const [[title, , files] = []] = await prove([flaw], () => rerun);
    assert.deepEqual([/proved/.test(String(title)), files], [false, 0]);
  }
});

test("a finding is accepted by the cause that its trial has shown", async () => {
  const results = [
    result(cause("unknown", { hypotheses: [scaleTo(3, { proves: "no-prestop" })] })),
  ];
  const findings = listFindings(results);
  await testHypotheses(findings, [scenario], [web.object], {
    onRound() {},
    rerun: async () => [result()],
  });

  const config = readConfig(undefined, []);
  acceptConclusions(findings, results, config);
  assert.equal(decideVerdict(results, findings), "failed");
  acceptConclusions(findings, results, {
    ...config,
    accept: [{ cause: "no-prestop", reason: "no" }],
  });
  assert.equal(decideVerdict(results, findings), "passed");
});
