// Plays solutions of labs in the browser's cluster, as `flotilla lab test` does in a real one: every step must be open before its
// solution, and done after it.
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { LabCluster } from "../testing/lab-cluster.ts";
import { labFiles } from "../testing/lab-files.ts";

/** These need little processor time. `npm test -- --labs --in-browser` plays all. */
const PLAYED = ["01", "02", "03", "06", "09", "10", "12", "13", "20", "30", "31"];

let cluster: LabCluster;
before(async () => {
  cluster = await LabCluster.start(1, labFiles());
});

for (const lab of PLAYED) {
  test(`lab ${lab} works in a browser's tab`, async () => {
    const [folder] = cluster.labs([lab]);
    assert.equal(await cluster.play(folder!), undefined);
  });
}

test("at least 24 labs work in a browser's tab, and the others name the command that brings up real machines", async () => {
  const { desk } = cluster;
  assert.ok(cluster.labs([]).length >= 24);
  const other = desk.folders.find((folder) => desk.load(folder).lab.spec.needs.realMachines)!;
  assert.match((await cluster.play(other)) ?? "", /this lab needs real nodes; .*npm start/);
});
