// Runs the Compose cluster on a real kernel with cgroup v2 that lacks what Docker Desktop's do.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { formatDesktopNft } from "@flotilla/testing/desktop-kernel.ts";
import { kernelFeatureTests } from "../../support/kernel-features.ts";
import { ok } from "../../support/run.ts";
import type { VmCluster } from "./cluster.ts";
import { ARCHITECTURES } from "./debian.ts";
import { boot, TIMEOUT_MS } from "./vm.ts";
import {
  describeComposeCluster,
  importImage,
  removeComposeCluster,
  startComposeCluster,
} from "./ways.ts";

/** Debian builds these options as modules. WSL 2 lacks the last one, and LinuxKit the others. */
const MISSING_MODULES = ["nft_fib*", "nft_numgen", "nft_fwd_netdev"];

describe("Docker Compose on Debian 13 without some kernel modules", {
  skip: process.getuid?.() !== 0 && "making a Debian system needs root",
}, () => {
  let booted: Awaited<ReturnType<typeof boot>>;
  let cluster: VmCluster;

  before(async () => {
    booted = await boot(ARCHITECTURES.amd64);
    const { vm } = booted;
    for (const name of MISSING_MODULES) {
      await vm.run("root", `find /lib/modules/*/kernel/net -name '${name}.ko*' -delete`);
    }
    await importImage(vm);

    // The module nf_tables contains the support for bridges, so only `nft` can hide that.
    const script = formatDesktopNft("/usr/sbin/nft", ["table bridge"]);
    const dockerfile = "FROM flotilla/node:dev\nCOPY nft /usr/local/sbin/\n";
    const build = "docker build --quiet --tag=flotilla/node:dev";
    await ok(...vm.ssh("root", "mkdir image; cat >image/nft; chmod +x image/nft"), {
      stdin: script,
    });
    await vm.run("root", `echo '${dockerfile}' >image/Dockerfile; ${build} image`);

    // Docker 26 loads this module. Newer versions don't.
    await vm.run("root", "modprobe --remove br_netfilter");
    cluster = await startComposeCluster(vm);
  });
  after(async () => {
    if (cluster) await removeComposeCluster(cluster);
    await booted?.stop();
  });

  test("the kernel rejects those expressions, and the start has loaded br_netfilter", async () => {
    const rules = [
      "ip t { chain c { fib daddr type local; }; }",
      "ip t { chain c { numgen random mod 2 == 0; }; }",
      "netdev t { chain c { fwd to lo; }; }",
    ];
    for (const rule of rules) {
      await assert.rejects(cluster.inVm(`nft --check 'table ${rule}'`), /No such file/);
    }
    assert.match(await cluster.inVm("lsmod"), /^br_netfilter /m);
  });

  kernelFeatureTests(() => describeComposeCluster(cluster), TIMEOUT_MS);
});
