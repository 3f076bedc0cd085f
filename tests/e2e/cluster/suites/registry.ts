import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { parse } from "yaml";
import type { TestCluster } from "../../../support/cluster.ts";
import { busyboxRootfs } from "../../../support/images.ts";
import { ok, run } from "../../../support/run.ts";

/** Tests the registry of a cluster that has one. */
export function registrySuite(cluster: Pick<TestCluster, "kubectl">): void {
  test("an image that Docker pushes to the advertised registry runs in a pod under the same name", async (t) => {
    const { data } = JSON.parse(
      await cluster.kubectl(
        "get",
        "configmap",
        "local-registry-hosting",
        "-n",
        "kube-public",
        "-o",
        "json",
      ),
    );
    const image = `${parse(data["localRegistryHosting.v1"]).host}/pushed:1`;

    const rootfs = busyboxRootfs();
    t.after(() => rmSync(rootfs, { recursive: true }));
    t.after(() => run("docker", ["rmi", "--force", image]));
    await ok("sh", [
      "-c",
      `tar -C ${rootfs} -c . | docker import --change 'CMD ["/bin/echo", "pulled"]' - ${image}`,
    ]);
    await ok("docker", ["push", image]);
    await ok("docker", ["rmi", image]);

    await cluster.kubectl("run", "pushed", `--image=${image}`, "--restart=Never");
    assert.equal(
      await eventually("the pod has run", () => cluster.kubectl("logs", "pushed")),
      "pulled\n",
    );
    await cluster.kubectl("delete", "pod", "pushed");
  });
}
