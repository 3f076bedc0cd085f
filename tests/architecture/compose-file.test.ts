import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { ok, ROOT } from "../support/run.ts";

const read = (path: string) => readFileSync(join(ROOT, path), "utf8");

test("no volume, network or container has a name that two Compose projects would share", () => {
  const file: Record<string, Record<string, object | null>> = parse(read("docker-compose.yml"), {
    merge: true,
  });

  assert.ok(!("name" in file));
  for (const section of ["services", "volumes", "networks"]) {
    for (const [name, settings] of Object.entries(file[section] ?? {})) {
      for (const key of ["name", "container_name", "external"]) {
        assert.ok(!(key in (settings ?? {})), `${section}.${name}.${key}`);
      }
    }
  }
});

test("Git for Windows checks out the image's scripts and labs with LF", async () => {
  for (const path of ["deploy/start.sh", "deploy/bashrc", "learn/labs/18-inconsistency/lab.yaml"]) {
    assert.doesNotMatch(
      await ok("git", ["-c", "core.autocrlf=true", "cat-file", "--filters", `:${path}`]),
      /\r/,
      path,
    );
  }
});

test("Git ignores the credentials and settings of a Compose project", async () => {
  const paths = [".env", "kubeconfig.yaml", "workspace/kubeconfig-compose-b.yaml"];

  assert.deepEqual((await ok("git", ["check-ignore", ...paths])).trim().split("\n"), paths);
});

test("the workspace's kubeconfig never replaces a symbolic link", {
  skip: process.platform !== "linux" && "needs linux",
}, async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-workspace-"));
  t.after(() => rmSync(dir, { recursive: true }));
  mkdirSync(join(dir, "c"));
  writeFileSync(join(dir, "c/admin.conf"), "name: flotilla-c\n");
  symlinkSync("elsewhere", join(dir, "kubeconfig.yaml"));

  const env = {
    WORKSPACE: dir,
    FLOTILLA_HOME: dir,
    FLOTILLAD_COMPOSE_CLUSTER: "c",
    FLOTILLA_PROJECT: "p",
  };
  await ok("sh", ["-c", ". deploy/compose.sh; share_kubeconfig"], { env });

  assert.equal(readlinkSync(join(dir, "kubeconfig.yaml")), "elsewhere");
  assert.equal(readFileSync(join(dir, "kubeconfig-compose-p.yaml"), "utf8"), "name: compose-p\n");
});
