// Verifies the verdicts of `flotilla chaos run` on a real cluster: each broken setup must fail, and
// its healthy counterpart must pass. chaos/runner/src/run/injected-bugs.test.ts does the same for
// every limit, in virtual time.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { extname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";

const TIMEOUT_MS = 900_000;
/**
 * Healthy runs end as soon as everything works, so this limit only has to be long enough for a busy
 * host.
 */
const RELAXED_LIMITS = { recovery: "5m" };
const OUTPUT = "lost 443 of 570 acknowledged writes";

const KILL = {
  name: "kill",
  templateType: "PodChaos",
  podChaos: { action: "pod-kill", mode: "one", selector: { labelSelectors: { app: "db" } } },
};

const serial = (...steps: { name: string; [field: string]: unknown }[]) => ({
  entry: "all",
  templates: [
    { name: "all", templateType: "Serial", children: steps.map(({ name }) => name) },
    ...steps,
  ],
});

describe("verdicts", () => {
  const cluster = new TestCluster("verdicts");
  const rootfs = busyboxRootfs();

  before(async () => {
    await cluster.flotilla(
      ["up", "--runtime", "process", "--control-planes", "3", "--workers", "1"],
      { timeoutMs: TIMEOUT_MS },
    );
    await cluster.flotilla(["image", "add", "busybox:1", "--path", rootfs]);
    await cluster.kubectl("create", "deployment", "db", "--image=busybox:1", "--", "sleep", "9999");
  });

  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true });
  });

  /**
   * Runs an experiment. Resolves to its exit code, what it printed, and its reports by their
   * extension.
   */
  async function run(spec: object) {
    await cluster.kubectl("rollout", "status", "deployment/db", "--timeout=5m");
    const directory = mkdtempSync(join(cluster.home, "experiment-"));
    const file = join(directory, "experiment.yaml");
    writeFileSync(
      file,
      JSON.stringify({
        apiVersion: "flotilla.dev/v1alpha1",
        kind: "Experiment",
        metadata: { name: "test" },
        spec,
      }),
    );
    const { code, stdout, stderr } = await cluster.tryFlotilla(
      ["chaos", "run", file, "--allow-host-commands", "--report", directory],
      {
        timeoutMs: TIMEOUT_MS,
      },
    );
    const names = readdirSync(directory).filter((name) => name.startsWith("test-"));
    const reports = new Map(
      names.map((name) => [extname(name), readFileSync(join(directory, name), "utf8")]),
    );
    return { code, printed: stdout + stderr, reports };
  }

  type Result = Awaited<ReturnType<typeof run>>;

  function assertReported({ printed, reports }: Result, ...texts: string[]): void {
    assert.deepEqual([...reports.keys()].sort(), [".html", ".json", ".md", ".xml"], printed);
    for (const report of [printed, ...reports.values()]) {
      for (const text of texts) assert.ok(report.includes(text), `${text} in ${report}`);
    }
  }

  test("a slow checker is judged by an attempt that began after the fault, and all reports have its output", async () => {
    await cluster.kubectl("rollout", "status", "deployment/db", "--timeout=5m");
    const checker = (object: string) => ({
      load: [],
      steadyState: [
        {
          name: "my-checker",
          timeout: "5m",
          command: [
            "sh",
            "-c",
            `"$0" get ${object}; code=$?; sleep 8; [ $code = 0 ] || echo ${OUTPUT}; exit $code`,
            kubectl(),
          ],
        },
      ],
      faults: serial(KILL),
    });

    const pod = (await cluster.kubectl("get", "pods", "-l", "app=db", "-o", "name")).trim();
    const broken = await run({ ...checker(pod), expect: { recovery: "10s" } });
    // On a busy host, a failed probe makes the result inconclusive.
    assert.equal(broken.code, /the host was busy/.test(broken.printed) ? 2 : 1, broken.printed);
    assertReported(broken, "probe my-checker still fails", OUTPUT);

    const healthy = await run({ ...checker("deployment/db"), expect: RELAXED_LIMITS });
    assert.equal(healthy.code, 0, healthy.printed);
  });

  test("a Task that exits with 1 fails the experiment, unless a branch handles it", async () => {
    const container = {
      name: "verify",
      image: "busybox:1",
      command: ["sh", "-c", `echo ${OUTPUT}; exit 1`],
    };
    const task = { name: "verify", templateType: "Task", task: { container } };
    const broken = await run({ load: [], faults: serial(KILL, task), expect: RELAXED_LIMITS });
    assert.equal(broken.code, 1, broken.printed);
    assertReported(broken, "task verify exited with code 1", OUTPUT);
    const faults = serial(KILL, {
      ...task,
      conditionalBranches: [{ target: "wait", expression: "exitCode == 1" }],
    });
    faults.templates.push({ name: "wait", templateType: "Suspend", deadline: "1s" });
    const handled = await run({ load: [], faults, expect: RELAXED_LIMITS });
    assert.equal(handled.code, 0, handled.printed);
  });

  test("stale reads from a partitioned etcd member are not linearizable, and quorum reads are", async () => {
    const etcd = { namespaces: ["kube-system"], labelSelectors: { component: "etcd" } };
    const leader = {
      ...etcd,
      labelSelectors: { ...etcd.labelSelectors, "flotilla.dev/leader": "true" },
    };
    const networkChaos = {
      action: "partition",
      direction: "both",
      mode: "one",
      selector: leader,
      target: { mode: "all", selector: etcd },
    };
    const reading = (reads: string) => ({
      // With six clients, each member has one that only reads.
      load: [{ name: "etcd", etcd: { reads }, clients: 6, perSecond: 60 }],
      faults: serial({ name: "cut", templateType: "NetworkChaos", deadline: "20s", networkChaos }),
      expect: { ...RELAXED_LIMITS, linearizable: true, watches: "complete" },
    });
    const broken = await run(reading("serializable"));
    assert.equal(broken.code, 1, broken.printed);
    assertReported(broken, "not linearizable");
    const healthy = await run(reading("linearizable"));
    assert.equal(healthy.code, 0, healthy.printed);
  });
});
