// Runs the commands of README.md, in order, on a cluster in Docker: `npm test -- --suite compose`.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { saveNodeImage } from "../../support/images.ts";
import { ROOT } from "../../support/run.ts";
import { dir, removeCluster, runFromHost, startCluster, workspace } from "./cluster.ts";

/** The first needs Docker Hub, so `startCluster` stands in for it. The second runs the tests. */
const FIRST_COMMANDS = ["docker compose up --build --wait", "npm test"];
const LAST_COMMAND = "docker compose down -v";

/** What the README says that each of the other commands shows, and its exit code if that isn't 0. */
const EXPECTED: [command: RegExp, output: RegExp, code?: number][] = [
  [/ get nodes$/, /(?:\sReady\s.*){6}/s],
  [/ get pods /, /etcd-cp3\s+1\/1\s+Running/],
  [/ open /, /^http:\/\/127\.0\.0\.1:\d+\//],
  [/ chaos run /, /^PASSED: .*^ +writes since the fault/ms],
  [/ lab start /, /Step 1 of/],
  [/ lab stop$/, /restored to its previous state/],
  [/ check /, /no-prestop \(web\), proved/, 1],
];

/** The lines of the code blocks. A block with a language shows output. */
const commands = [
  ...readFileSync(join(ROOT, "README.md"), "utf8").matchAll(/^```(\w*)\n(.*?)^```/gms),
]
  .filter(([, language]) => language === "")
  .flatMap(([, , block = ""]) => block.trim().split("\n"));

describe("the README's commands", { concurrency: 1 }, () => {
  before(async () => {
    const cluster = await startCluster({ FLOTILLA_FAILOVER: "default" });
    // The example of `check` would pull its image from Docker Hub.
    const target = "/tmp/node.tar";
    await cluster.copyFilesToContainer([{ source: await saveNodeImage(dir), target }]);
    await cluster.flotilla("image", "load", target);
  });
  after(removeCluster);

  test("they begin with the cluster's start and the tests, and end with its removal", () => {
    assert.deepEqual(commands.slice(0, FIRST_COMMANDS.length), FIRST_COMMANDS);
    assert.equal(commands.at(-1), LAST_COMMAND);
  });

  for (const command of commands.slice(FIRST_COMMANDS.length, -1)) {
    test(command, async () => {
      const [, output, expectedCode = 0] = EXPECTED.find(([each]) => each.test(command)) ?? [];
      assert.ok(output, "add what this command prints to EXPECTED");
      const [program, ...args] = command.split(" ");
      assert.equal(program, "./flotilla");

      const { code, stdout, stderr } = await runFromHost(args);
      assert.match(stdout, output, stdout + stderr);
      assert.equal(code, expectedCode, stdout + stderr);
    });
  }

  test("the experiment's report is in the workspace", () => {
    assert.match(readdirSync(join(workspace, "reports")).join(), /control-plane-off-\w+\.html/);
  });
});
