// Replays the recorded sessions with the real kubectl, in all versions that kubectlVersions()
// returns. Each session has its own namespace in a cluster with the process runtime. Sessions run
// concurrently, but the versions of one session run sequentially, because some of its objects are
// cluster-scoped. KUBECTLS=builtin uses our kubectl (packages/kubectl), whose output must match the
// newest real one. UPDATE_TESTDATA=1 overwrites the recorded output; review the diff afterwards.
// Requires: pinned-clients
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { FAST_STARTUP_ENV, kubectl, kubectlVersions } from "@flotilla/testing/clients.ts";
import { builtinKubectl } from "../../support/builtin-kubectl.ts";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { run } from "../../support/run.ts";
import { normalize, readTranscript, type Step, writeTranscript } from "../../support/transcript.ts";

const SESSIONS = join(import.meta.dirname, "sessions");
const UPDATE = process.env["UPDATE_TESTDATA"] === "1";

/**
 * How many sessions run concurrently. They mostly wait for kubectl, which uses one CPU at a time.
 */
const CONCURRENCY = 4;

/**
 * These sessions read or change cluster-scoped state (API discovery and nodes), so they run after
 * the others. kubectl's errors depend on its discovery cache, which any session may refresh.
 */
const SERIAL_SESSIONS = ["8-edit", "6-explain", "7-nodes"];

/** Sorts by the number at the beginning, so that "2-apply.txt" comes before "10-access.txt". */
const byNumber = (a: string, b: string) => Number.parseInt(a, 10) - Number.parseInt(b, 10);

/** The output of each session's steps, by version. */
const printed = new Map<string, Map<string, string[]>>();
const getTranscriptName = (file: string) => file.replace(/\.txt$/, "");
const files = readdirSync(SESSIONS).sort(byNumber);

describe("kubectl sessions", { concurrency: 1 }, () => {
  const cluster = new TestCluster("e2e-sessions");
  const rootfs = busyboxRootfs();
  before(async () => {
    // With --failover fast, nodes would briefly be NotReady on an overloaded host, which would
    // change the output.
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "1",
    ]);
    for (const image of ["busybox:1", "busybox:2"]) {
      await cluster.flotilla(["image", "add", image, "--path", rootfs]);
    }
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
    if (UPDATE) for (const file of files) rewrite(file);
  });

  const add = (name: string) => {
    describe(name, { concurrency: 1 }, () => {
      for (const version of kubectlVersions()) {
        test(`${name}, kubectl ${version}`, () => check(cluster, name, version));
      }
    });
  };
  const names = files.map(getTranscriptName);
  describe("concurrent sessions", { concurrency: CONCURRENCY }, () =>
    names.filter((name) => !SERIAL_SESSIONS.includes(name)).forEach(add),
  );
  SERIAL_SESSIONS.forEach(add);
});

function rewrite(file: string): void {
  const path = join(SESSIONS, file);
  writeTranscript(path, readTranscript(path), printed.get(getTranscriptName(file))!);
}

/** Replays a session with one kubectl version, and compares the output with the recording. */
async function check(cluster: TestCluster, name: string, version: string): Promise<void> {
  const steps = readTranscript(join(SESSIONS, `${name}.txt`));
  const outputs = await replaySession(cluster.within(`demo-${name.split("-")[0]}`), version, steps);
  printed.set(name, (printed.get(name) ?? new Map()).set(version, outputs));
  if (UPDATE) return;
  for (const [index, step] of steps.entries()) {
    const expected = step.outputs.get(version) ?? step.outputs.get("")!;
    assert.equal(outputs[index], expected, `$ ${step.command}`);
  }
}

/**
 * Replays a session in its own namespace and directory. Returns the output of each step, with the
 * namespace renamed to "demo".
 */
async function replaySession(
  cluster: TestCluster,
  version: string,
  steps: readonly Step[],
): Promise<string[]> {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-kubectl-"));
  // kubectl edit writes changes that could not be saved to a temporary file.
  const binDir = version === "builtin" ? builtinKubectl(dir) : dirname(kubectl(version));
  const env = {
    ...cluster.environment,
    ...FAST_STARTUP_ENV,
    PATH: `${binDir}:${process.env["PATH"]}`,
    TMPDIR: dir,
  };

  try {
    await cluster.createNamespace();
    const outputs: string[] = [];
    for (const { command } of steps) {
      const script = `exec 2>&1\n${command.replace(/\bdemo\b/g, cluster.namespace)}\n`;
      const { code, stdout } = await run("sh", ["-c", script], { cwd: dir, env });
      const printed = stdout.replaceAll(cluster.namespace, "demo");
      // If the command fails, its exit code is part of the output.
      outputs.push(normalize(code === 0 ? printed : `${printed.trimEnd()}\n(exit ${code})`));
    }

    // The pods are deleted at once, to save their grace period.
    await cluster.fastKubectl(
      "delete",
      "deployments,replicasets,pods",
      "--all",
      "--force",
      "--grace-period=0",
    );
    await cluster.fastKubectl("delete", "namespace", cluster.namespace, "--timeout=5m");
    return outputs;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
