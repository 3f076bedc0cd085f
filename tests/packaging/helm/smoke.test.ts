import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { FlotillaHost } from "./host-cluster.ts";

const TAG = "smoke-helm";
const IMAGE = `flotilla/node:${TAG}`;
const VALUES = `image.tag=${TAG},controlPlanes=1,workers=1,resources.requests.cpu=100m`;

test("helm install runs a cluster in a pod", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (t) => {
  const archive = join(tmpdir(), `flotilla-${TAG}-${process.pid}.tar`);
  const host = new FlotillaHost();
  t.after(async () => {
    await host.stop();
    await run("docker", ["rmi", IMAGE]);
    rmSync(archive, { force: true });
  });
  await host.start();
  await ok("sh", ["deploy/build-image.sh", IMAGE], { env: { KUBECTL: kubectl() } });
  await ok("docker", ["save", "--output", archive, IMAGE]);
  await host.load(archive);

  await host.sh(`helm install flotilla ${join(ROOT, "deploy/helm/flotilla")} --set ${VALUES}`);
  await host.sh("kubectl rollout status statefulset/flotilla --timeout=8m");
  const nodes = () => host.sh("kubectl exec flotilla-0 -- kubectl get nodes --request-timeout=10s");
  await eventually(
    "the inner cluster's worker is Ready",
    async () => /worker1 +Ready/.test(await nodes()),
    600_000,
  );
});
