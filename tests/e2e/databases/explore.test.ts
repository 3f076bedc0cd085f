// `flotilla chaos explore` against the real Redis.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH } from "../../support/debian.ts";
import { ROOT } from "../../support/run.ts";

const EXAMPLES = join(ROOT, "examples/databases");
const TIMEOUT_MS = 1_800_000;
const LOST = /^FAILED: \d+ of \d+ acknowledged writes? (was|were) lost /m;

describe("experiments that nobody has written", {
  skip: process.getuid?.() !== 0 && "power failures need root",
}, () => {
  const cluster = new TestCluster("explore");
  let directory = "";

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), "flotilla-explore-"));
    const rootfs = await debianRootfs();
    await cluster.flotilla(
      ["up", "--runtime", "process", "--control-planes", "1", "--workers", "3"],
      { timeoutMs: TIMEOUT_MS },
    );
    await cluster.flotilla([
      "image",
      "add",
      "redis:7.0",
      "--path",
      rootfs,
      "--env",
      `PATH=${PATH}`,
    ]);
    await deploy("redis");
  });

  after(async () => {
    await cluster.destroy();
    rmSync(directory, { recursive: true, force: true });
  });

  async function deploy(system: string): Promise<void> {
    await cluster.kubectl("apply", "-f", join(EXAMPLES, system, `${system}.yaml`));
    await cluster.kubectl(
      "-n",
      system,
      "rollout",
      "status",
      `statefulset/${system}`,
      "--timeout=5m",
    );
  }

  /** Resolves to what the command has printed. */
  async function chaos(exitCode: number, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await cluster.tryFlotilla(["chaos", ...args], {
      timeoutMs: TIMEOUT_MS,
    });
    assert.equal(code, exitCode, stdout + stderr);
    return stdout;
  }

  test("explore finds that Redis loses writes, within ten minutes and without being told the fault", async () => {
    const found = join(directory, "found.yaml");
    const output = await chaos(
      1,
      "explore",
      join(EXAMPLES, "redis/explore.yaml"),
      "--for=10m",
      "--seed=1",
      "--runs=2",
      `--save=${found}`,
    );
    assert.match(output, LOST);
    assert.match(output, /^ {2}Reproduced in \d of \d runs?/m);
    assert.equal(readFileSync(found, "utf8").match(/templateType: \w+Chaos/g)?.length, 1, output);
  });
});
