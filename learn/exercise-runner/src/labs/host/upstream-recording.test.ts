import assert from "node:assert/strict";
import { basename, join } from "node:path";
import { test } from "node:test";
import { readLab } from "@flotilla/exercises/labs";
import { labDirs, loadLab } from "./lab-dirs.ts";
import { compareWithRecording, listComparedFacts, readRecording } from "./upstream-recording.ts";

const LAB = readLab(
  `
apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: outage}
spec:
  minutes: 5
  steps:
  - name: break
    record:
    - {name: node, value: "'cp1'"}
    - {name: lost, value: "4", compare: exact}
    - {name: seconds, value: now, compare: 5}
    solution: "true"
`,
  "lab.yaml",
);
const UPSTREAM = { distribution: "upstream", recorded: { lost: 4, seconds: 30 } };

const compare = (recorded: Record<string, unknown>, failoverShortcuts: string[] = []) =>
  compareWithRecording(LAB, { recorded, failoverShortcuts }, UPSTREAM);

test("facts must equal upstream's, and durations must be close to them", () => {
  assert.deepEqual(compare({ node: "cp2", lost: 4, seconds: 34 }), {
    alike: ["lost", "seconds"],
    differences: [],
  });
  assert.deepEqual(compare({ lost: 3, seconds: 24 }).differences, [
    '"lost" is 3, but was 4 on upstream',
    '"seconds" is 24, but was 30 on upstream',
  ]);
});

test("with a failover shortcut, durations aren't compared", () => {
  assert.deepEqual(compare({ lost: 4, seconds: 2 }, ["early-election"]), {
    alike: ["lost"],
    differences: [],
  });
});

for (const dir of labDirs(join(import.meta.dirname, "../../../../labs"))) {
  const { lab } = loadLab(dir, "en");
  if (lab.spec.topic !== "outages") continue;

  test(`${basename(dir)}: upstream's recording has the facts that the lab compares`, () => {
    const names = listComparedFacts(lab).map(({ name }) => name);
    assert.notDeepEqual(names, []);
    assert.deepEqual(Object.keys(readRecording(dir).recorded), names);
  });
}
