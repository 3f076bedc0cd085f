// Tests a cluster with IPv6 only. `npm test -- --suite ipv6` runs it, because another cluster would
// make every `.ci/run` longer.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { isIPv6 } from "node:net";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { connectivitySuite } from "../cluster/suites/connectivity.ts";
import { ingressSuite } from "../cluster/suites/ingress.ts";
import { networkSuite } from "../cluster/suites/network.ts";

const FILE = "kind: Cluster\napiVersion: flotilla.dev/v1alpha1\nnetworking: {ipFamily: ipv6}\n";

describe("a cluster with IPv6 only", {
  concurrency: 1,
  skip: process.getuid?.() !== 0 && "needs root",
}, () => {
  const cluster = new TestCluster("e2e-ipv6");
  const rootfs = busyboxRootfs();
  chmodSync(rootfs, 0o755);

  before(async () => {
    const size = ["--control-planes", "1", "--workers", "2"];
    await cluster.flotilla(["up", "--runtime", "process", ...size, "--config", "-"], {
      stdin: FILE,
    });
    await cluster.flotilla(["image", "add", "busybox:1", "--path", rootfs]);
  });
  after(async () => {
    await cluster.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("Kubernetes shows no IPv4 address", async () => {
    const nodes = (await cluster.json("get", "nodes")).items.flatMap(({ status }: any) =>
      status.addresses.flatMap(({ type, address }: any) =>
        type === "InternalIP" ? [address] : [],
      ),
    );
    const pods = (await cluster.json("get", "pods", "-A")).items.flatMap(({ status }: any) =>
      status.podIPs.map(({ ip }: any) => ip),
    );
    const services = (await cluster.json("get", "services", "-A")).items.flatMap(
      ({ spec }: any) => spec.clusterIPs,
    );
    const endpoints = (await cluster.json("get", "endpointslices", "-A")).items.flatMap(
      (slice: any) => (slice.endpoints ?? []).flatMap(({ addresses }: any) => addresses),
    );
    assert.equal(nodes.length, 3);
    for (const address of [...nodes, ...pods, ...services, ...endpoints]) {
      assert.ok(isIPv6(address), address);
    }
  });

  const leftovers = connectivitySuite(cluster, "busybox:1");
  networkSuite(cluster, "busybox:1");
  ingressSuite(cluster, "busybox:1");

  test("a LoadBalancer Service is reachable at an IPv6 address", async () => {
    await cluster.kubectl(
      "expose",
      "pod",
      "reach",
      "--name=balanced",
      "--type=LoadBalancer",
      "--port=80",
      "--target-port=8080",
    );
    const [{ ip }] = await eventually("an address", async () => {
      return (await cluster.json("get", "service", "balanced")).status.loadBalancer.ingress;
    });
    assert.ok(isIPv6(ip));
    await eventually(
      "a response",
      async () => (await (await fetch(`http://[${ip}]/`)).text()) === "from inside\n",
    );
  });

  test("down leaves nothing behind", async () => {
    await cluster.flotilla(["down"]);
    assert.deepEqual(await leftovers(), [], "the host's network has leftovers of the cluster");
  });
});
