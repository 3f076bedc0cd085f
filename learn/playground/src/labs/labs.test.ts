// Runs lab solutions in the playground's cluster, as `flotilla lab test` does in a real one: every
// step's check must fail before its solution and pass after it.
import assert from "node:assert/strict";
import { before, test } from "node:test";
import { SHORTCUTS } from "@flotilla/cluster-spec/failover.ts";
import { fill, parseChoices } from "@flotilla/exercises/labs";
import { LabCluster } from "../testing/lab-cluster.ts";
import { labFiles } from "../testing/lab-files.ts";

/** These need little CPU time. `npm test -- --labs --in-browser` runs all labs. */
const FAST_LABS = ["01", "02", "03", "06", "09", "10", "12", "13", "20", "30", "31"];

let cluster: LabCluster;
before(async () => {
  cluster = await LabCluster.start(1, labFiles());
});

for (const lab of FAST_LABS) {
  test(`lab ${lab} works in a browser's tab`, async () => {
    const [dir] = cluster.labs([lab]);
    assert.equal(await cluster.play(dir!), undefined);
  });
}

test("each lab has a topic, a summary and claims, and both translations have the same choices and conditions", () => {
  const { env } = cluster;
  const names = SHORTCUTS.map(({ name }) => name);
  for (const dir of env.dirs) {
    const [en, es] = (["en", "es"] as const).map((language) => {
      const { lab, guide } = env.load(dir, language);
      assert.ok(lab.spec.topic !== "other" && guide.summary !== "", dir);
      assert.ok(
        lab.spec.steps.some(({ claims }) => claims.length > 0),
        `${dir} tests none of its claims`,
      );
      const text = JSON.stringify(guide);
      assert.doesNotMatch(
        fill(text, { values: {}, recorded: {}, failoverShortcuts: [] }, language),
        /\{\{[#^/]/,
        dir,
      );
      const conditions = [...text.matchAll(/\{\{[#^]([\w-]+)/g)].map(([, name = ""]) => name);
      for (const name of conditions) {
        assert.ok(names.includes(name), `${dir}: "${name}" is no failover shortcut`);
      }
      const questions = guide.sections.flatMap((section) => Object.values(section.questions));
      return {
        conditions,
        choices: questions.map((question) => parseChoices(question).choices.length),
      };
    });
    assert.deepEqual(es, en, dir);
  }
});

test("at least 24 labs work in a browser tab, and the others name the command that starts real nodes", async () => {
  const { env } = cluster;
  assert.ok(cluster.labs([]).length >= 24);
  const other = env.dirs.find((dir) => env.load(dir).lab.spec.needs.realNodes)!;
  assert.match((await cluster.play(other)) ?? "", /this lab needs real nodes; .*npm start/);
});
