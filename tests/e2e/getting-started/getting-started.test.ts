// Runs the commands in the section "On Linux" of docs/getting-started.md, in order.
// `npm test -- --suite getting-started` runs it.
// Requires: curl
import assert from "node:assert/strict";
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { ok } from "../../support/run.ts";
import { readBlocks } from "./guide.ts";

const IMAGE = "web:1";
const BODY = "hello from the pod";

/**
 * What the guide says that a command shows. Commands with an entry are retried, because pods start
 * and elections take time.
 */
const EXPECTED: [command: RegExp, output: RegExp][] = [
  [/^kubectl get nodes/, /(?:\sReady\s.*){6}/s],
  [/^kubectl get pods/, /etcd-cp3\s+1\/1\s+Running/],
  [/^curl /, new RegExp(BODY)],
  [/^\.\/flotilla open/, /http:\/\//],
  [/^\.\/flotilla status/, /leader/],
];

test("the commands of the getting started guide work on Linux", async (t) => {
  const cluster = new TestCluster("e2e-guide");
  const rootfs = busyboxRootfs();
  writeFileSync(join(rootfs, "www/index.html"), BODY);
  t.after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });
  const env = {
    FLOTILLA_HOME: cluster.stateDir,
    KUBECONFIG: cluster.kubeconfig,
    KUBECTL: kubectl(),
    no_proxy: "localhost",
  };
  const shell = (command: string) =>
    ok("bash", ["-c", `kubectl() { "$KUBECTL" "$@"; }; ${command}`], { env, timeoutMs: 1_200_000 });

  const [start, ...commands] = readBlocks("getting-started.md", "On Linux").join("\n").split("\n");
  assert.equal(start, "npm start");
  for (const [pattern] of EXPECTED) {
    assert.ok(
      commands.some((command) => pattern.test(command)),
      `the guide has no ${pattern}`,
    );
  }

  // The name keeps the cluster apart from the user's. The process runtime can run an image without
  // a registry.
  await shell(`${start} -- --name ${cluster.name} --runtime process --timeout 600`);
  await cluster.flotilla([
    "image",
    "add",
    IMAGE,
    "--path",
    rootfs,
    "--entrypoint=/bin/httpd",
    "--cmd=-f",
    "--cmd=-h",
    "--cmd=/www",
  ]);
  // The port is 7080 unless another cluster uses it.
  const port = (await cluster.status()).config?.servicesPort;

  for (const command of commands) {
    const run = () => shell(command.replace("IMAGE", IMAGE).replace(":7080", `:${port}`));
    const expected = EXPECTED.find(([pattern]) => pattern.test(command))?.[1];
    if (expected) {
      await eventually(`${command} prints ${expected}`, async () => expected.test(await run()));
    } else {
      await run();
    }
  }
  assert.equal(
    existsSync(join(cluster.stateDir, cluster.name)),
    false,
    "the guide's last command deletes the cluster",
  );
});
