// Rootless clusters on hosts that differ from the test's own. `up` runs in a mount namespace that
// makes the difference.
// Requires: root, pasta
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { readRecord } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { isAlive, ok, run } from "../../support/run.ts";
import { ROOTLESS_USER } from "../../support/users.ts";
import { connectivitySuite } from "../cluster/suites/connectivity.ts";
import { adaptTestCluster, filesContract } from "./contract.ts";

/** A file that isn't executable covers it. */
const HIDE_SLIRP4NETNS = `mkdir "$HOME/layer"; touch "$HOME/layer/slirp4netns"
mount -t overlay -o "lowerdir=$HOME/layer:/usr/bin" overlay /usr/bin`;
/** Everybody may write to it. WSL 2 has mounts at this depth. */
const ADD_MOUNT = "mount -t tmpfs tmpfs /usr/share/doc";

const { uid, skip } = ROOTLESS_USER;

function upAfter(script: string, cluster: TestCluster) {
  const options = ["--runtime=process", "--control-planes=1", "--workers=1"];
  const up = cluster.command(["up", `--name=${cluster.name}`, ...options]).flat();
  return run("unshare", ["--mount", "sh", "-ec", `${script}; exec "$@"`, "sh", ...up], {
    env: cluster.environment,
  });
}

test("a mount in /usr/bin fails the start, with the reason", { skip }, async (t) => {
  const cluster = new TestCluster("bin-mount", uid);
  t.after(() => cluster.destroy());

  const { code, stderr } = await upAfter("mount --bind /usr/bin/env /usr/bin/env", cluster);
  assert.equal(code, 1);
  assert.match(stderr, /nothing may be mounted below \/usr\/bin/);
});

test("with the state directory on an overlay, a node can add CNI plugins", { skip }, async (t) => {
  const cluster = new TestCluster("overlay-state", uid);
  t.after(() => cluster.destroy());
  await cluster.useOverlay();
  await cluster.flotilla(["up", "--runtime=process", "--control-planes=1", "--workers=0"]);

  await cluster.flotilla(["ssh", "cp1"], {
    stdin: "test -x /opt/cni/bin/host-local && touch /opt/cni/bin/canary",
  });
  // This proves that the node's overlays have no writable layer.
  const { stderr } = await cluster.tryFlotilla(["ssh", "cp1"], { stdin: "touch /usr/canary" });
  assert.match(stderr, /Read-only file system/);
});

describe("with a mount below /usr, and pasta instead of slirp4netns", {
  concurrency: 1,
  skip,
}, () => {
  const cluster = new TestCluster("pasta", uid);

  before(async () => {
    const { code, stderr } = await upAfter(`${HIDE_SLIRP4NETNS}; ${ADD_MOUNT}`, cluster);
    assert.equal(code, 0, stderr);

    const rootfs = busyboxRootfs(cluster.home);
    await ok("chown", ["-R", `${uid}:${uid}`, rootfs]);
    await cluster.flotilla(["image", "add", BUSYBOX, "--path", rootfs]);
  });
  after(() => cluster.destroy());

  connectivitySuite(cluster, BUSYBOX);
  filesContract(adaptTestCluster(cluster));

  test("a node can't write to the host's mount", async () => {
    const { stderr } = await cluster.tryFlotilla(["ssh", "cp1"], {
      stdin: "touch /usr/share/doc/canary",
    });
    assert.match(stderr, /Read-only file system/);
  });

  test("the uplink is pasta, and down ends it", async () => {
    const uplink = readRecord(join(cluster.stateDir, cluster.name, "run/uplink.json"));
    assert.ok(uplink);
    assert.match(readFileSync(`/proc/${uplink.pid}/cmdline`, "utf8"), /^[^\0]*pasta/);

    await cluster.keepLogs();
    await cluster.flotilla(["down"]);
    await eventually("pasta has ended", () => !isAlive(uplink.pid));
  });
});
