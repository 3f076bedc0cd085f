import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { type Entry, readLab, valuesFor } from "@flotilla/exercises/labs";
import { fileArchive } from "../host/file-archive.ts";
import { SigningKey } from "../host/signing-key.ts";
import { Journal } from "./journal.ts";
import { listJournals, type Results, verifyResults } from "./results.ts";

const LAB = readLab(
  `
apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: heal}
spec:
  minutes: 5
  values: {app: [a, b, c, d]}
  steps:
  - {name: predict, predict: [{name: seconds, is: recorded.gap, within: 1}], solution: x}
  - {name: break, record: [{name: gap, value: "2"}], solution: x}
`,
  "lab.yaml",
);
const LABS = new Map([[LAB.name, LAB]]);
const dir = mkdtempSync(join(tmpdir(), "flotilla-results-"));
after(() => rmSync(dir, { recursive: true }));

let runs = 0;
/** Writes the journal of a complete run, and returns the results that the student submits. */
function recordResults(student: string, values = valuesFor(LAB.name, LAB.spec, student)): Results {
  const home = join(dir, student);
  const key = SigningKey.open(join(home, "key.pem"));
  const entries: Entry[] = [
    { atMs: 0, type: "started", run: String(++runs), lab: LAB.name, student, values },
    { atMs: 60_000, type: "answered", question: "seconds", value: "5" },
    { atMs: 60_000, type: "hinted", step: "predict" },
    { atMs: 60_000, type: "done", step: "predict" },
    { atMs: 90_000, type: "recorded", name: "gap", value: 2 },
    { atMs: 90_000, type: "done", step: "break" },
  ];
  const archive = fileArchive(home);
  new Journal(archive, archive.pathFor(`heal-${runs}`), key).append(entries);
  return {
    kind: "LabResults",
    student,
    key: key.public,
    runs: listJournals(archive, student).slice(-1),
  };
}
const problems = (...files: Results[]) => verifyResults(files, LABS).map(({ problem }) => problem);

test("an unmodified run is reported with its statistics", () => {
  assert.deepEqual(verifyResults([recordResults("ana")], LABS), [
    {
      student: "ana",
      lab: "heal",
      run: String(runs),
      steps: "2/2",
      predictions: "0/1",
      hints: 1,
      minutes: 1.5,
    },
  ]);
});

test("a changed answer, a removed hint and a different key are detected", () => {
  const unmodified = recordResults("luis");
  const lines = unmodified.runs[0]!;
  const changed = lines.map((line) => line.replace('"value":"5"', '"value":"2"'));
  assert.notDeepEqual(changed, lines);
  assert.deepEqual(problems({ ...unmodified, runs: [changed] }), ["changed"]);
  assert.deepEqual(
    problems({ ...unmodified, runs: [lines.filter((line) => !line.includes("hinted"))] }),
    ["changed"],
  );
  assert.deepEqual(problems({ ...unmodified, key: recordResults("eva").key }), ["changed"]);
});

test("a copied run is detected, even if the student name was changed", () => {
  const unmodified = recordResults("marta");
  assert.deepEqual(problems(unmodified, { ...unmodified, student: "pablo" }), [
    "copied",
    "other-values",
  ]);
});

test("another student's values are detected", () => {
  const studentValues = valuesFor(LAB.name, LAB.spec, "irene");
  const app = ["a", "b", "c", "d"].find((value) => value !== studentValues["app"])!;
  assert.deepEqual(problems(recordResults("irene", { app })), ["other-values"]);
});

test("two processes may append concurrently", () => {
  const archive = fileArchive(dir);
  const path = archive.pathFor("two");
  const key = SigningKey.open(join(dir, "key.pem"));
  const a = new Journal(archive, path, key);
  const b = new Journal(archive, path, key);
  a.append([
    {
      atMs: 0,
      type: "started",
      run: "x",
      lab: LAB.name,
      student: "s",
      values: valuesFor(LAB.name, LAB.spec, "s"),
    },
  ]);
  b.append([{ atMs: 1, type: "hinted", step: "predict" }]);
  a.append([{ atMs: 2, type: "hinted", step: "predict" }]);
  const [lines] = listJournals(archive, "s");
  assert.deepEqual(
    problems({ kind: "LabResults", student: "s", key: key.public, runs: [lines!] }),
    [undefined],
  );
});
