// Runs real addons in one cluster, from their own charts and manifests, and uses each of them after
// every failure.
// Requires: root, micromamba, mmdebstrap, pinned-clients, github
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { TestRegistry } from "@flotilla/oci/testing/registry.ts";
import { TestCluster } from "../../support/cluster.ts";
import { mirrorImages } from "../../support/mirror.ts";
import type { Addon } from "./addon.ts";
import { argoCd } from "./argo-cd.ts";
import { deployClient, getClientImages } from "./client.ts";
import { coredns } from "./coredns.ts";
import { nodeExporter } from "./node-exporter.ts";
import { traefik } from "./traefik.ts";

/** Argo CD is last, because it must cope with the CRDs of the others. */
const ADDONS = [traefik, coredns, nodeExporter, argoCd];

const cluster = new TestCluster("e2e-addons");
const within = ({ namespace }: Addon) => cluster.within(namespace);
let registry: TestRegistry | undefined;

async function useAll(unique: string): Promise<void> {
  for (const addon of ADDONS) await addon.use(within(addon), unique);
}

before(async () => {
  const images = getClientImages(cluster);
  for (const addon of ADDONS) Object.assign(images, await addon.getImages());
  registry = await mirrorImages(cluster, images);

  await cluster.flotilla(["up", "--runtime=process", "--workers=2"]);
  await deployClient(cluster);
  for (const addon of ADDONS) {
    await within(addon).createNamespace();
    await addon.install(within(addon));
  }
});

after(async () => {
  registry?.close();
  await cluster.destroy();
});

test("the addons work together", () => useAll("installed"));

test("they work after the etcd leader was killed", async () => {
  await cluster.flotilla(["kill", "etcd-leader"]);
  await useAll("leader-killed");
});

test("they work after a power failure of the node of Argo CD's controller", async () => {
  const pod = await within(argoCd).json("get", "pod/argocd-application-controller-0");
  const { nodeName } = pod.spec;

  await cluster.flotilla(["kill", nodeName]);
  await cluster.kubectl(
    "wait",
    `node/${nodeName}`,
    "--for=condition=Ready=Unknown",
    "--timeout=5m",
  );
  await cluster.flotilla(["start", nodeName]);

  // Git doesn't fsync its objects, so the clone in this pod's emptyDir may be corrupt now. Argo CD
  // doesn't repair that.
  await within(argoCd).kubectl("delete", "pod", "-l", "app.kubernetes.io/name=argocd-repo-server");
  await useAll("power-failed");
});

test("they work after stop and start", async () => {
  await cluster.flotilla(["stop"]);
  await cluster.flotilla(["start"]);
  await useAll("restarted");
});

test("they can be uninstalled, and a snapshot brings them back", async () => {
  await cluster.flotilla(["snapshot", "save", "installed"]);

  for (const addon of ADDONS) await addon.uninstall(within(addon));
  await cluster.kubectl("delete", "namespace", ...ADDONS.map(({ namespace }) => namespace));
  assert.doesNotMatch(await cluster.kubectl("api-versions"), /argoproj/);

  await cluster.flotilla(["snapshot", "restore", "installed", "--timeout=600"]);
  await useAll("restored");
});
