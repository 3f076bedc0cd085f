// Runs the experiments of examples/databases against the real databases, and checks the verdicts
// that their README promises. FLOTILLA_TEST_RUNS repeats each experiment.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { debianRootfs, PATH } from "../../support/debian.ts";
import { ROOT } from "../../support/run.ts";

const EXAMPLES = join(ROOT, "examples/databases");
const TIMEOUT_MS = 900_000;
const RUNS = Number(process.env["FLOTILLA_TEST_RUNS"] ?? 1);
assert.ok(Number.isInteger(RUNS) && RUNS >= 1, "FLOTILLA_TEST_RUNS must be a positive integer");

const VALID = /^ {2}[-\w]+: valid /m;
const ALL_REPLICAS = /read back through \d clients and from \w+-0, \w+-1, \w+-2/;
const INTERRUPTED = / s {2}[-\w]+: \w+ (failed|has an unknown outcome): /;
const lost = (circumstances: string) =>
  new RegExp(`^FAILED: \\d+ of \\d+ acknowledged writes? (was|were) lost ${circumstances}`, "m");

describe("the examples", { skip: process.getuid?.() !== 0 && "power failures need root" }, () => {
  const cluster = new TestCluster("databases");
  const images = new Set<string>();
  let rootfs = "";

  before(async () => {
    rootfs = await debianRootfs();
    await cluster.flotilla(
      ["up", "--runtime", "process", "--control-planes", "1", "--workers", "3"],
      { timeoutMs: TIMEOUT_MS },
    );
  });

  after(() => cluster.destroy());

  async function addManifestImages(file: string): Promise<void> {
    for (const [, image = ""] of readFileSync(file, "utf8").matchAll(/^ +image: (\S+)$/gm)) {
      if (!images.has(image)) {
        await cluster.flotilla(["image", "add", image, "--path", rootfs, "--env", `PATH=${PATH}`]);
      }
      images.add(image);
    }
  }

  const rolledOut = (system: string) =>
    cluster.kubectl("-n", system, "rollout", "status", `statefulset/${system}`, "--timeout=5m");

  /** Defines the tests of one system, which only runs while they do. */
  function describeSystem(system: string, tests: () => void): void {
    describe(system, () => {
      before(async () => {
        const manifest = join(EXAMPLES, system, `${system}.yaml`);
        await addManifestImages(manifest);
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
    await addManifestImages(file);
    const env = { PATH: `${join(kubectl(), "..")}:${process.env["PATH"]}` };
    const { code, stdout, stderr } = await cluster.tryFlotilla(["chaos", "run", file], {
      env,
      timeoutMs: TIMEOUT_MS,
    });
    assert.equal(code, exitCode, stdout + stderr);
    assert.equal(
      await cluster.kubectl(
        "get",
        "pods,secrets",
        "-A",
        "-l",
        "flotilla.dev/workload",
        "-o",
        "name",
      ),
      "",
    );
    return stdout;
  }

  /**
   * Defines the test of one verdict.
   * @param before runs before each run
   */
  function expectVerdict(
    title: string,
    example: string,
    exitCode: number,
    lines: RegExp[],
    before?: () => Promise<unknown>,
  ): void {
    test(title, async (t) => {
      for (let i = 1; i <= RUNS; i++) {
        await before?.();
        const printed = await run(example, exitCode);
        for (const line of lines) assert.match(printed, line);
        t.diagnostic(`run ${i} of ${RUNS}: ${/^(PASSED|FAILED).*/m.exec(printed)?.[0]}`);
      }
    });
  }

  /**
   * @param evidence shows that the fault has disturbed the system, so that the experiment could
   *   have failed
   */
  const passes = (title: string, example: string, ...evidence: RegExp[]) =>
    expectVerdict(title, example, 0, [VALID, ...evidence]);
  const fails = (
    title: string,
    example: string,
    finding: RegExp,
    before?: () => Promise<unknown>,
  ) => expectVerdict(title, example, 1, [finding], before);

  describeSystem("redis", () => {
    passes(
      "a kill of a replica loses no write",
      "redis/replica-killed.yaml",
      /redis has 2 of 3 pods ready/,
      ALL_REPLICAS,
    );
    fails(
      "a split brain loses writes",
      "redis/split-brain.yaml",
      lost("while redis-\\d was partitioned from redis-\\d and "),
    );
  });

  describeSystem("postgres", () => {
    const kubectl = (...args: string[]) => cluster.kubectl("-n", "postgres", ...args);

    passes("a power failure loses no commit", "postgres/power-failure.yaml", INTERRUPTED);
    passes(
      "a client in shell, and a Job as a check",
      "clients/shell.yaml",
      /check no-duplicates passed/,
    );
    passes(
      "a failing fsync loses no commit",
      "postgres/fsync-fails.yaml",
      /failed \d+ operations? with EIO/,
    );

    describe("with fsync=off", () => {
      before(async () => {
        await kubectl("set", "env", "statefulset/postgres", "FSYNC=off");
        await rolledOut("postgres");
      });

      passes(
        "a kill of its processes loses no commit",
        "postgres/process-killed.yaml",
        INTERRUPTED,
        /check indexes passed/,
      );

      // If the kernel had written back only some files of an earlier recovery, the server might
      // never start again.
      const sync = () => kubectl("exec", "postgres-0", "--", "sync", "-f", "/data");
      fails(
        "a power failure loses commits",
        "postgres/power-failure.yaml",
        lost("when worker\\d lost power"),
        sync,
      );
    });
  });

  describeSystem("patroni", () => {
    const kubectl = (...args: string[]) => cluster.kubectl("-n", "patroni", ...args);
    const example = "patroni/primary-cut-off.yaml";

    fails(
      "asynchronous replication loses commits",
      example,
      lost("while patroni-\\d was partitioned from patroni-\\d and "),
    );

    describe("in strict synchronous mode", () => {
      before(async () => {
        const settings = [
          "--set",
          "synchronous_mode=true",
          "--set",
          "synchronous_mode_strict=true",
        ];
        await kubectl(
          "exec",
          "patroni-0",
          "--",
          "patronictl",
          "edit-config",
          "--force",
          ...settings,
        );
        await kubectl("wait", "endpoints/patroni-sync", "--for=create", "--timeout=5m");
        await kubectl(
          "wait",
          "endpoints/patroni-sync",
          "--for=jsonpath={.metadata.annotations.sync_standby}",
          "--timeout=5m",
        );
      });

      passes("a partition loses no commit", example, INTERRUPTED, ALL_REPLICAS);
      passes(
        "a power failure of the primary's node loses no commit",
        "patroni/power-failure.yaml",
        INTERRUPTED,
      );
    });
  });

  describeSystem("etcd", () => {
    fails(
      "serializable reads are stale",
      "etcd/serializable-reads.yaml",
      /^FAILED: .* out of date while etcd-\d was partitioned/m,
    );
    passes(
      "it is linearizable under partitions, kills and power failures",
      "etcd/linearizable.yaml",
      INTERRUPTED,
      ALL_REPLICAS,
    );
    passes("clients in Python and TypeScript", "clients/python-and-typescript.yaml");
  });

  describeSystem("nats", () => {
    passes(
      "a kill of the stream's leader loses no message",
      "nats/leader-killed.yaml",
      INTERRUPTED,
      ALL_REPLICAS,
    );
    fails(
      "a power failure of all servers loses messages",
      "nats/power-failure.yaml",
      lost("when worker1, worker2 and worker3 lost power"),
    );
  });
});
