// Runs the experiments of examples/databases against the real databases, and checks the verdicts that their README promises.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { ROOT } from "../../support/run.ts";
import { debianRootfs, PATH } from "./debian.ts";

const EXAMPLES = join(ROOT, "examples/databases");
const TIMEOUT_MS = 900_000;
const LOST = /^FAILED: \d+ of \d+ acknowledged writes? (was|were) lost /m;

describe("the examples", { skip: process.getuid?.() !== 0 && "power failures need root" }, () => {
  const cluster = new TestCluster("databases");
  const images = new Set<string>();
  let rootfs = "";

  before(async () => {
    rootfs = await debianRootfs();
    await cluster.flotilla(["up", "--runtime", "process", "--control-planes", "1", "--workers", "3"], { timeout_ms: TIMEOUT_MS });
  });

  after(() => cluster.destroy());

  async function addImagesOf(file: string): Promise<void> {
    for (const [, image = ""] of readFileSync(file, "utf8").matchAll(/^ +image: (\S+)$/gm)) {
      if (!images.has(image)) await cluster.flotilla(["image", "add", image, "--path", rootfs, "--env", `PATH=${PATH}`]);
      images.add(image);
    }
  }

  const rolledOut = (system: string) => cluster.kubectl("-n", system, "rollout", "status", `statefulset/${system}`, "--timeout=5m");

  /** Defines the tests of one system, which only runs while they do. */
  function describeSystem(system: string, tests: () => void): void {
    describe(system, () => {
      before(async () => {
        const manifest = join(EXAMPLES, system, `${system}.yaml`);
        await addImagesOf(manifest);
        await cluster.kubectl("apply", "-f", manifest);
        await rolledOut(system);
      });
      after(() => cluster.kubectl("delete", "namespace", system));
      tests();
    });
  }

  /** Resolves to what the experiment has printed. */
  async function run(example: string, exitCode: number): Promise<string> {
    const file = join(EXAMPLES, example);
    await addImagesOf(file);
    const env = { PATH: `${join(kubectl(), "..")}:${process.env["PATH"]}` };
    const { code, stdout, stderr } = await cluster.tryFlotilla(["chaos", "run", file], { env, timeout_ms: TIMEOUT_MS });
    assert.equal(code, exitCode, stdout + stderr);
    assert.equal(await cluster.kubectl("get", "pods,secrets", "-A", "-l", "flotilla.dev/workload", "-o", "name"), "");
    return stdout;
  }

  const passes = async (example: string) => assert.match(await run(example, 0), /^ {2}[-\w]+: valid /m);
  const fails = async (example: string, finding: RegExp) => assert.match(await run(example, 1), finding);

  describeSystem("redis", () => {
    test("a split brain loses writes", () =>
      fails(
        "redis/split-brain.yaml",
        /^FAILED: \d+ of \d+ acknowledged writes were lost while redis-\d was partitioned from redis-\d and /m,
      ));
    test("a kill of a replica loses none", () => passes("redis/replica-killed.yaml"));
  });

  describeSystem("postgres", () => {
    test("a power failure loses no commit", () => passes("postgres/power-failure.yaml"));
    test("a client in shell, and a Job as a check", () => passes("clients/shell.yaml"));
    describe("with fsync=off", () => {
      before(async () => {
        await cluster.kubectl("-n", "postgres", "set", "env", "statefulset/postgres", "FSYNC=off");
        await rolledOut("postgres");
      });
      test("a kill of its processes loses no commit", () => passes("postgres/process-killed.yaml"));
      test("a power failure loses commits or the database", () =>
        fails("postgres/power-failure.yaml", new RegExp(`${LOST.source}when worker\\d lost power$|probe postgres still fails`, "m")));
    });
  });

  describeSystem("etcd", () => {
    test("serializable reads are stale", () =>
      fails("etcd/serializable-reads.yaml", /^FAILED: .* out of date while etcd-\d was partitioned/m));
    test("clients in Python and TypeScript", () => passes("clients/python-and-typescript.yaml"));
  });

  describeSystem("nats", () => {
    test("a kill of the stream's leader loses no message", () => passes("nats/leader-killed.yaml"));
    test("a power failure of all servers loses messages", () => fails("nats/power-failure.yaml", LOST));
  });
});
