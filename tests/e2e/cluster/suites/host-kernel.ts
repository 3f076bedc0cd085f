import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCluster } from "../../../support/cluster.ts";

const OF_THE_POD = "/proc/sys/net/ipv4/ip_forward";
const READ_ONLY = ["/proc/sys/vm/swappiness", "/proc/sysrq-trigger", "/sys/class/net/lo/mtu"];

/** Tests that the init containers of databases' charts, which tune the kernel, can't reach it. */
export function hostKernelSuite(cluster: TestCluster, image: string): void {
  test("a privileged container can change its network's settings, but not the host's kernel", async () => {
    // The files are only opened for writing.
    const paths = [OF_THE_POD, ...READ_ONLY].join(" ");
    const script = `for path in ${paths}; do (: >>$path) 2>/dev/null && echo $path; done; true`;
    const options = [`--image=${image}`, "--privileged", "--restart=Never", "--command"];

    await cluster.kubectl("run", "tuner", ...options, "--", "sh", "-c", script);
    await cluster.becomes("pod/tuner", ".status.phase", "Succeeded");
    assert.equal(await cluster.kubectl("logs", "tuner"), `${OF_THE_POD}\n`);
    await cluster.fastKubectl("delete", "pod", "tuner", "--wait=false");
  });
}
