// Runs the example for GitLab CI as its runner does with Docker: `npm test -- --suite packages`.
// Requires: root, docker, mmdebstrap
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { CLUSTER_PRIVILEGES } from "../../support/docker.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { debianImage, nodeImage, skipReason } from "../image/base-images.ts";

const IMAGES = { debian: "flotilla-gitlab-test/debian", node: "flotilla-gitlab-test/node" };
/** Where a runner puts the repository. */
const PROJECT = "/builds/example/project";
/**
 * A privileged runner mounts these read-write. With capabilities alone, Docker mounts them
 * read-only.
 */
const WRITABLE_KERNEL_FILES = `
for point in /proc/sys /sys /sys/fs/cgroup /sys/fs/cgroup/*; do
  if [ ! -L "$point" ] && mountpoint -q "$point"; then mount -o remount,bind,rw "$point"; fi
done`;

interface Job {
  readonly variables: Record<string, string>;
  readonly before_script: string[];
  readonly script: string[];
  readonly after_script: string[];
}

test("the job for GitLab CI has a cluster, and removes it", { skip: skipReason() }, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-gitlab-"));
  let container = "";
  t.after(async () => {
    if (container) await run("docker", ["rm", "--force", "--volumes", container]);
    await run("docker", ["rmi", "--force", IMAGES.node, IMAGES.debian]);
    rmSync(dir, { recursive: true, force: true });
  });
  await debianImage(IMAGES.debian, dir);
  await nodeImage(IMAGES.node, IMAGES.debian, dir);
  const packed = await ok(
    process.execPath,
    [join(ROOT, "tools/build/main.ts"), "packages", "--to", dir, "flotilla"],
    {
      timeoutMs: 300_000,
    },
  );
  const file = basename(packed.trim());
  const scripts = { test: "kubectl create configmap colors --from-literal=apple=green" };
  writeFileSync(join(dir, "package.json"), JSON.stringify({ private: true, scripts }));

  const job: Job = parse(readFileSync(join(ROOT, "examples/in-your-tests/gitlab-ci.yml"), "utf8"))[
    "integration-tests"
  ];
  const variables = Object.entries(job.variables).map(
    ([name, value]) => `--env=${name}=${value.replace("$CI_PROJECT_DIR", PROJECT)}`,
  );
  container = (
    await ok("docker", [
      "run",
      "--detach",
      ...CLUSTER_PRIVILEGES,
      `--workdir=${PROJECT}`,
      ...variables,
      IMAGES.node,
      "sleep",
      "infinity",
    ])
  ).trim();
  await ok("docker", ["exec", container, "sh", "-ec", WRITABLE_KERNEL_FILES]);
  for (const name of ["package.json", file]) {
    await ok("docker", ["cp", join(dir, name), `${container}:${PROJECT}/${name}`]);
  }
  /** The lines of a script share a shell, which exits at the first failure. */
  const runScript = (lines: string[]) => {
    // The package isn't published yet.
    const text = lines.join("\n").replace("--global flotilla", `--global ./${file}`);
    return ok("docker", ["exec", container, "bash", "-eo", "pipefail", "-c", `exec 2>&1\n${text}`]);
  };
  const printed = await runScript([...job.before_script, ...job.script]);
  assert.match(printed, /worker2 +Ready/);
  assert.match(printed, /configmap\/colors created/);
  assert.match(await runScript(job.after_script), /Cluster "flotilla" deleted/);
});
