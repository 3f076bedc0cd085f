// Requires: root
// Attacks the graded steps of the labs that need real nodes.
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { FAST_STARTUP_ENV, kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import {
  type Attempt,
  assertGrade,
  describeAttempt,
  readAttempts,
  withSolution,
} from "../../support/lab-attempts.ts";
import { ROOT } from "../../support/run.ts";

const LABS = join(ROOT, "learn/labs");
/** How long a step must stay incomplete after a wrong attempt. */
const REJECTION_MS = 15_000;
const POLL_INTERVAL_MS = 500;

const cluster = new TestCluster("a");
before(() => cluster.flotilla(["up", "--runtime=process", "--workers=2", "--failover=fast"]));
after(() => cluster.destroy());

/** Copies a lab, with the attempt as a solution that ends by creating the file `attempted` there. */
function copyWithAttempt({ lab, step, run }: Attempt): string {
  const original = readdirSync(LABS).find((name) => Number.parseInt(name, 10) === lab)!;
  const dir = join(mkdtempSync(join(cluster.home, "lab-")), original);
  cpSync(join(LABS, original), dir, { recursive: true });

  const path = join(dir, "lab.yaml");
  const solution = `${run}touch ${join(dir, "attempted")}\n`;
  writeFileSync(path, withSolution(readFileSync(path, "utf8"), step, solution));
  return dir;
}

for (const attempt of readAttempts(join(import.meta.dirname, "real-lab-attempts.yaml"))) {
  test(describeAttempt(attempt), async () => {
    const dir = copyWithAttempt(attempt);
    const env = { ...FAST_STARTUP_ENV, PATH: `${dirname(kubectl())}:${process.env["PATH"]}` };
    const stop = new AbortController();
    const playing = cluster
      .tryFlotilla(["lab", "test", dir, "--language=en"], { env, interrupt: stop.signal })
      .finally(() => stop.abort());

    // `lab test` would wait two minutes for the step.
    if (!attempt.isRight) {
      while (!stop.signal.aborted && !existsSync(join(dir, "attempted"))) {
        await setTimeout(POLL_INTERVAL_MS);
      }
      await setTimeout(REJECTION_MS);
      stop.abort();
    }

    const { code, stdout, stderr } = await playing;
    assertGrade(attempt, code === 0 ? "" : stdout + stderr);
  });
}
