// Tests that `flotilla hosts`, `init` and `reset` don't touch what they don't own. It needs root.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, type TestContext, test } from "node:test";
import { ok, ROOT, run } from "../../support/run.ts";
import { Lan } from "./lan.ts";

const hosts = (directory: string, ...args: string[]) =>
  run("sh", [join(ROOT, "examples/hosts/hosts.sh"), ...args], { env: { HOSTS_DIR: directory } });

function temporaryDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "flotilla it's-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

describe("ownership on hosts", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  test("hosts off and down spare a process that has reused a pid", async (t) => {
    const directory = temporaryDirectory(t);
    const bystander = spawn("sleep", ["1000"]);
    const exited = once(bystander, "exit");
    t.after(() => bystander.kill());
    mkdirSync(join(directory, "berlin"));
    const files = {
      ".flotilla-hosts": "",
      "berlin/number": "1",
      "berlin/pid": `${bystander.pid}`,
      "berlin/started": "another-boot 1",
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
    assert.equal((await hosts(directory, "off", "berlin")).code, 0);
    assert.equal((await hosts(directory, "down")).code, 0);
    bystander.kill("SIGTERM");
    assert.deepEqual(await exited, [null, "SIGTERM"], "hosts.sh would have sent SIGKILL");
    assert.equal(existsSync(directory), false);
  });

  test("hosts up and down refuse a directory with other files", async (t) => {
    const directory = temporaryDirectory(t);
    writeFileSync(join(directory, "thesis.txt"), "");
    for (const args of [["down"], ["up", "berlin"]]) {
      assert.match(
        (await hosts(directory, ...args)).stderr,
        /wasn't created by 'flotilla hosts up'/,
      );
    }
    assert.deepEqual(readdirSync(directory), ["thesis.txt"]);
  });

  test("the directory of the hosts may have any name", async (t) => {
    const directory = temporaryDirectory(t);
    const up = await hosts(directory, "up", "oslo");
    const entered = await hosts(directory, "enter", "oslo", "cat", "/etc/hostname");
    await hosts(directory, "down");
    assert.equal(entered.stdout, "oslo\n", up.stderr);
    assert.equal(existsSync(directory), false);
  });

  test("a host reaches this computer's networks, and not its loopback address", {
    skip: spawnSync("slirp4netns", ["--version"]).error !== undefined && "needs slirp4netns",
  }, async (t) => {
    const server = createServer((_request, response) => response.end("outside")).listen(0);
    await once(server, "listening");
    t.after(() => server.close());
    const { port } = server.address() as AddressInfo;
    const [address] = (await ok("hostname", ["-I"])).split(" ");

    const directory = temporaryDirectory(t);
    const get = (host: string | undefined) =>
      hosts(directory, "enter", "oslo", "curl", "-sm5", "--noproxy", "*", `${host}:${port}`);
    await hosts(directory, "up", "oslo");
    const [outside, loopback] = [await get(address), await get("169.254.78.2")];
    await hosts(directory, "down");

    assert.deepEqual([outside.stdout, loopback.stdout], ["outside", ""]);
    assert.equal(existsSync(directory), false);
  });

  test("init rejects a host of another Kubernetes cluster, and reset leaves it unchanged", async (t) => {
    const lan = new Lan();
    t.after(() => lan.destroy());
    const host = await lan.addHost("lisbon");
    await host.sh(`for file in /var/lib/etcd/member/db /var/lib/kubelet/pods/k3s/data /etc/kubernetes/pki/ca.key /var/lib/flotilla/dev/cluster.json; do
  mkdir -p $(dirname $file); echo mine >$file
done
ip link add cni0 type bridge; nft add table ip kube-proxy`);
    const before = await host.traces();
    const { stderr } = await host.flotilla("init");
    for (const check of [
      "DirAvailable--var-lib-kubelet-pods",
      "LinkAvailable-cni0",
      "FileAvailable--etc-kubernetes-pki-ca.key",
    ]) {
      assert.ok(stderr.includes(`[ERROR ${check}]`), stderr);
    }
    assert.match((await host.flotilla("reset", "--force")).stdout, /Nothing was changed/);
    assert.deepEqual(await host.traces(), before);
  });

  test("reset deletes nothing while a user's directory is mounted among the node's files", async (t) => {
    const lan = new Lan();
    t.after(() => lan.destroy());
    const host = await lan.addHost("porto");
    assert.equal((await host.flotilla("init")).code, 0);
    await host.sh(`mkdir /var/lib/disk /var/lib/etcd/backups && echo mine >/var/lib/disk/canary
mount --bind /var/lib/disk /var/lib/etcd/backups`);

    const { stderr } = await host.flotilla("reset", "--force");
    assert.match(stderr, /still mounted: \/var\/lib\/etcd\/backups$/m);
    assert.equal((await host.sh("cat /var/lib/disk/canary")).trim(), "mine");
  });
});
