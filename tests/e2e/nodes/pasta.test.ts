// The uplink of a rootless cluster on a host that has pasta, but not slirp4netns.
// Requires: root, pasta
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { readRecord } from "@flotilla/supervisor";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { isAlive, ok } from "../../support/run.ts";
import { ROOTLESS_USER } from "../../support/users.ts";
import { connectivitySuite } from "../cluster/suites/connectivity.ts";

const HIDE_SLIRP4NETNS =
  'if path=$(command -v slirp4netns); then mount --bind /dev/null "$path"; fi; exec "$@"';

const { uid, skip } = ROOTLESS_USER;

describe("a rootless cluster with pasta", { concurrency: 1, skip }, () => {
  const cluster = new TestCluster("pasta", uid);

  before(async () => {
    const options = ["--runtime=process", "--control-planes=1", "--workers=1"];
    const up = cluster.command(["up", `--name=${cluster.name}`, ...options]).flat();
    await ok("unshare", ["--mount", "sh", "-ec", HIDE_SLIRP4NETNS, "sh", ...up], {
      env: cluster.environment,
    });

    const rootfs = busyboxRootfs(cluster.home);
    await ok("chown", ["-R", `${uid}:${uid}`, rootfs]);
    await cluster.flotilla(["image", "add", BUSYBOX, "--path", rootfs]);
  });
  after(() => cluster.destroy());

  connectivitySuite(cluster, BUSYBOX);

  test("the uplink is pasta, and down ends it", async () => {
    const uplink = readRecord(join(cluster.stateDir, cluster.name, "run/uplink.json"));
    assert.ok(uplink);
    assert.match(readFileSync(`/proc/${uplink.pid}/cmdline`, "utf8"), /^[^\0]*pasta/);

    await cluster.keepLogs();
    await cluster.flotilla(["down"]);
    await eventually("pasta has ended", () => !isAlive(uplink.pid));
  });
});
