import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { intoPage, summary } from "./report.ts";
import { publish, ResultFile, type Results, readPublished } from "./results.ts";
import { countSkipped, skipReason } from "./skipped.ts";
import { getOutcome, type Spec } from "./suite.ts";

const spec = (name: string, conformance = true): Spec => ({ name, conformance, serial: false });
const POD = spec("[sig-node] Pods run");
const JOB = spec("[sig-apps] Job ends");
const FEATURE = spec("[sig-apps] Job is new", false);
const report = (State: string, Message?: string) => ({
  ContainerHierarchyTexts: [],
  ContainerHierarchyLabels: [],
  LeafNodeType: "It",
  LeafNodeText: "",
  LeafNodeLabels: [],
  State,
  RunTime: 2.4e9,
  ...(Message === undefined ? {} : { Failure: { Message } }),
});

test("the outcome of a spec has the suite's reason as one line", () => {
  assert.deepEqual(getOutcome(report("passed"), ""), { state: "passed", seconds: 2 });
  assert.deepEqual(getOutcome(report("timedout", "too\n  late"), ""), {
    state: "failed",
    seconds: 2,
    reason: "too late",
  });
  assert.deepEqual(getOutcome(report("skipped", "needs GCE"), ""), {
    state: "skipped",
    seconds: 2,
    reason: "needs GCE",
  });
  const refused =
    'Unexpected error: creating\n    ErrStatus: \n        code: 422\n        Message: "\\"a\\" is invalid",\n';
  assert.equal(
    getOutcome(report("failed", refused), "").reason,
    'Unexpected error: creating: "a" is invalid',
  );
});

test("specs that the suite did not run count as failed, with what stopped it", () => {
  const reason = "it did not run: no node is ready";
  assert.deepEqual(getOutcome(report("skipped"), "no node is ready"), {
    state: "failed",
    seconds: 2,
    reason,
  });
  assert.deepEqual(getOutcome(undefined, "no node is ready"), {
    state: "failed",
    seconds: 0,
    reason,
  });
});

test("results are kept from run to run, but not for another version of the suite", () => {
  const dir = mkdtempSync(join(tmpdir(), "conformance-test-"));
  try {
    const open = (version: string) =>
      new ResultFile(join(dir, "results/docker.json"), version, "docker");
    const first = open("v1");
    first.add("a", { state: "failed", seconds: 1, reason: "no" }, "2026-01-01");
    first.add("b", { state: "passed", seconds: 1 }, "2026-01-01");
    const second = open("v1");
    assert.equal(second.add("a", { state: "passed", seconds: 1 }, "2026-01-02").attempts, 2);
    assert.equal(second.add("b", { state: "passed", seconds: 1 }, "2026-01-02").attempts, 1);
    assert.deepEqual(open("v1").results, second.results);
    first.add("c", { state: "passed", seconds: 1 }, "2026-01-02");
    assert.deepEqual(Object.keys(open("v1").results.specs), ["a", "b", "c"]);
    assert.equal(
      open("v1").results.specs["a"]?.state,
      "passed",
      "two runs at the same time keep each other's results",
    );
    assert.deepEqual(open("v2").results.specs, {});
  } finally {
    rmSync(dir, { recursive: true });
  }
});

test("a new host resumes from published results", () => {
  const dir = mkdtempSync(join(tmpdir(), "conformance-test-"));
  try {
    const published = join(dir, "results.jsonl");
    assert.deepEqual(readPublished(published), []);
    publish(published, "v1.36.2", [docker, other]);
    assert.deepEqual(readPublished(published), [docker, other]);
    const open = (version: string, runtime: string) =>
      new ResultFile(join(dir, `${runtime}.json`), version, runtime, readPublished(published));
    assert.deepEqual(Object.keys(open("v1.36.2", "process").results.specs), [POD.name]);
    assert.deepEqual(open("v1.37.0", "docker").results.specs, {});
    assert.equal(
      open("v1.36.2", "docker").add(JOB.name, { state: "passed", seconds: 1 }, "2026-01-03")
        .attempts,
      3,
    );
    assert.equal(
      open("v1.36.2", "docker").results.specs[JOB.name]?.state,
      "passed",
      "newer results of this host count",
    );
  } finally {
    rmSync(dir, { recursive: true });
  }
});

const passed = { state: "passed", seconds: 1, attempts: 1 } as const;
const docker: Results = {
  version: "v1.36.2",
  runtime: "docker",
  specs: {
    [POD.name]: { ...passed, date: "2026-01-02" },
    [JOB.name]: { state: "failed", reason: "late", seconds: 1, attempts: 2, date: "2026-01-01" },
    [FEATURE.name]: { ...passed, date: "2026-01-01" },
  },
};
const other: Results = {
  version: "v1.36.2",
  runtime: "process",
  specs: { [POD.name]: { ...passed, date: "2026-01-02" } },
};

test("a run ends with a table by area and the reasons", () => {
  const text = summary([POD, JOB], docker, "logs");
  assert.match(text, /^\| apps \| 1 \| 0 \| 1 \| 0 \| 0 \|$/m);
  assert.match(text, /^\| all \| 2 \| 1 \| 1 \| 0 \| 0 \|$/m);
  assert.match(text, /failed: \[sig-apps\] Job ends\n {2}late\n {2}logs\/sig-apps-Job-ends.log/);
});

test("a host-dependent failure is explained", () => {
  const name =
    "[sig-node] PrivilegedPod [NodeConformance] should enable privileged commands [LinuxOnly]";
  const failed = { ...docker, specs: { [name]: { ...docker.specs[JOB.name]! } } };
  assert.match(summary([spec(name)], failed, "logs"), /It creates a dummy network interface/);
  assert.match(
    intoPage("", [spec(name)], [failed]),
    /\(docker: failed\)\. It creates a dummy network interface/,
  );
});

test("what no cluster without a cloud can run is left out, with the reason, but nothing of Conformance", () => {
  const windows = spec("[sig-windows] Services work", false);
  const alpha = spec("[sig-node] Pods [FeatureGate:New] [Alpha] [Feature:OffByDefault] run", false);
  const local = (pattern: string) =>
    spec(`[sig-storage] Volumes [Driver: local] [Testpattern: ${pattern}] can be read`, false);
  assert.match(skipReason(windows) ?? "", /Windows/);
  assert.equal(skipReason({ ...windows, conformance: true }), undefined);
  assert.equal(skipReason(local("Pre-provisioned PV (ext4)")), undefined);
  const counts = countSkipped([windows, alpha, local("Dynamic PV (ext4)"), alpha, FEATURE]).map(
    ([, count]) => count,
  );
  assert.deepEqual(counts, [2, 1, 1]);
});

test("specs that the suite skips are only counted, with its reason", () => {
  const skipped = {
    state: "skipped",
    reason: "Only for gce",
    seconds: 0,
    attempts: 1,
    date: "2026-01-01",
  } as const;
  const some = {
    ...docker,
    specs: { [POD.name]: docker.specs[POD.name]!, [FEATURE.name]: skipped },
  };
  assert.match(
    summary([POD, FEATURE], some, "logs"),
    /skipped by the suite: 1 spec\. Only for gce/,
  );
  const page = intoPage("", [POD, FEATURE], [some]);
  assert.match(page, /^- 1 spec: Only for gce$/m);
  assert.doesNotMatch(page, /Job is new/);
});

test("a page gets the results of all runtimes in place of the old ones", () => {
  const once = intoPage("# Title\ntext\n", [POD, JOB, FEATURE], [docker, other]);
  assert.match(once, /^# Title\ntext\n\n<!--/);
  assert.match(once, /^\| node \| 1 \| all 1 \| all 1 \|$/m);
  assert.match(once, /^\| apps \| 1 \| 0 of 1 \| {2}\|$/m);
  assert.match(once, /^- docker: suite v1\.36\.2, 2026-01-01 to 2026-01-02$/m);
  assert.match(once, /^- \[sig-apps\] Job ends \(docker: failed\)\. late$/m);
  assert.match(once, /### Other specs of the suite\n\n[\s\S]*\| apps \| 1 \| all 1 \|/);
  const more = `${once}\nmore text\n`;
  assert.equal(intoPage(more, [POD, JOB, FEATURE], [docker, other]), more);
});
