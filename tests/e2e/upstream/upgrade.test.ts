// Requires: root, micromamba

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { DISTRIBUTED_COMPONENTS, FLOTILLA_PATHS } from "@flotilla/cluster-spec";
import { until } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { CURRENT_RELEASE, fetchRelease, PREVIOUS_RELEASE } from "../../support/releases.ts";
import { ok } from "../../support/run.ts";

/** conda-forge's etcd is too old to restore snapshots. */
const ETCD_BIN = process.env["ETCD_BIN"];
const skipSnapshots = !ETCD_BIN && "set ETCD_BIN to a directory with etcd and etcdutl 3.5 or later";

/** Without etcdutl, the cluster can't be saved before an upgrade. */
const DISCARD = ETCD_BIN ? [] : ["--discard"];

const cluster = new TestCluster("upgrade");
const previous = join(cluster.home, PREVIOUS_RELEASE);
const current = join(cluster.home, CURRENT_RELEASE);

/** Nodes don't see `current`, but its installed copy. */
function locateCurrent(program: string): string {
  const installed = readdirSync(join(cluster.stateDir, cluster.name, "releases"));
  const [release = ""] = installed.filter((name) => name.startsWith(`${CURRENT_RELEASE}-`)).sort();
  return join(FLOTILLA_PATHS.releases, release, program);
}

/** Asks the running programs, not their manifests. */
async function listVersions(): Promise<string[]> {
  const versions = new Set<string>();
  for (const { component, pid } of (await cluster.status()).components) {
    if (/^kube-(?!dns)/.test(component)) {
      versions.add((await ok(`/proc/${pid}/exe`, ["--version"])).trim());
    }
  }
  return [...versions].map((text) => text.replace("Kubernetes v", "")).sort();
}

before(async () => {
  for (const version of [PREVIOUS_RELEASE, CURRENT_RELEASE]) {
    for (const source of [await fetchRelease(version), ETCD_BIN ?? []].flat()) {
      cpSync(source, join(cluster.home, version), { recursive: true });
    }
  }
  await cluster.flotilla(["up", "--runtime=process", "--workers=1", `--upstream=${previous}`]);
  await cluster.kubectl("create", "configmap", "before");
  if (ETCD_BIN) await cluster.flotilla(["snapshot", "save", "before"]);
});
after(() => cluster.destroy());

test("an upgrade that skips or undoes a minor version is refused", async () => {
  await assert.rejects(cluster.flotilla(["upgrade", "1.35.0"]), /upgrade to 1.34 first/);
  await assert.rejects(cluster.flotilla(["upgrade", "1.32.0"]), /can't be downgraded/);
});

test("an interrupted upgrade stops, and must be finished before another", async () => {
  if (!ETCD_BIN) {
    await assert.rejects(cluster.flotilla(["upgrade", current]), /etcdutl.*add --discard/);
  }
  const command = spawn(...cluster.command(["upgrade", current, ...DISCARD]), {
    env: cluster.environment,
  });
  const exited = once(command, "exit");
  await until(async () => /partly upgraded/.test(await cluster.flotilla(["status"]))).finally(() =>
    command.kill("SIGINT"),
  );
  await exited;

  await assert.rejects(cluster.flotilla(["upgrade", previous]), /finish the upgrade/);
  assert.ok((await until(listVersions)).includes(PREVIOUS_RELEASE));
});

test("a component that crashes is rolled back, and reaches no other node", async () => {
  const broken = join(cluster.home, "broken");
  mkdirSync(broken);
  symlinkSync(join(current, "etcd"), join(broken, "etcd"));
  for (const name of DISTRIBUTED_COMPONENTS.filter((each) => each !== "etcd")) {
    const start =
      name === "kube-scheduler" ? "sleep 1; exit 1" : `exec ${locateCurrent(name)} "$@"`;
    writeFileSync(
      join(broken, name),
      `#!/bin/sh\n[ "$1" = --version ] && echo Kubernetes v1.34.0 && exit\n${start}\n`,
    );
  }

  await assert.rejects(
    cluster.flotilla(["upgrade", broken, ...DISCARD]),
    /kube-scheduler on cp1 keeps crashing.*rolled back/,
  );
  assert.deepEqual(await until(listVersions), [PREVIOUS_RELEASE, CURRENT_RELEASE]);
});

test("an experiment resumes it under load, and loses no write", async (t) => {
  const file = join(cluster.home, "upgrade.yaml");
  writeFileSync(
    file,
    `
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: upgrade}
spec:
  faults:
    entry: upgrade
    templates: [{name: upgrade, templateType: Upgrade, upgrade: {to: ${current}}}]
  expect: {recovery: 15m}
`,
  );

  const output = await cluster.flotilla([
    "chaos",
    "run",
    file,
    "--allow-host-commands",
    ...DISCARD,
  ]);
  t.diagnostic(output);
  assert.match(output, /^PASSED/m);
  assert.deepEqual(await listVersions(), [CURRENT_RELEASE]);
});

test("the original command of up still works, and changes nothing", async () => {
  await cluster.flotilla(["up", `--upstream=${previous}`]);
  assert.deepEqual(await listVersions(), [CURRENT_RELEASE]);
});

test("etcd's last member isn't rolled back to another minor version, and can be repaired", async () => {
  const minor = Number(/etcd 3\.(\d+)/.exec((await cluster.status()).distribution)?.[1]) + 1;
  const createRelease = (patch: number, failingMember: string) => {
    const directory = join(cluster.home, `etcd-${patch}`);
    mkdirSync(directory);
    for (const name of readdirSync(current).filter((each) => each !== "etcd")) {
      symlinkSync(join(current, name), join(directory, name));
    }
    const script = `#!/bin/sh
case "$*" in
  --version) echo etcd Version: 3.${minor}.${patch} ;;
  *--name=${failingMember}*) exit 1 ;;
  *) exec ${locateCurrent("etcd")} "$@" ;;
esac
`;
    writeFileSync(join(directory, "etcd"), script);
    return directory;
  };

  await assert.rejects(
    cluster.flotilla(["upgrade", createRelease(0, "cp3"), ...DISCARD]),
    ({ message }) =>
      /etcd on cp3 keeps crashing.*To resume/s.test(message) && !/rolled back/.test(message),
  );
  await cluster.flotilla(["upgrade", createRelease(1, "none"), ...DISCARD]);
  assert.ok((await cluster.status()).distribution.includes(`etcd 3.${minor}.1, with`));
});

test("a snapshot undoes the upgrade and later writes", { skip: skipSnapshots }, async () => {
  const later = await cluster.json("create", "configmap", "later");
  await cluster.flotilla(["snapshot", "restore", "before", "--timeout=600"]);

  const restored = await cluster.json("get", "configmap", "before");
  assert.ok(Number(restored.metadata.resourceVersion) > Number(later.metadata.resourceVersion));
  await assert.rejects(cluster.kubectl("get", "configmap", "later"), /not found/);
  assert.deepEqual(await until(listVersions), [PREVIOUS_RELEASE]);
});
