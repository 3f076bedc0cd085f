// Follows docs/guides/helm.md: `npm test -- --suite helm` installs the chart in a Flotilla cluster,
// and in upstream Kubernetes if KUBERNETES_BIN names the directory with its binaries.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { missingBinaries } from "../../e2e/hosts/upstream-node.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { classroomSuite } from "./classroom-suite.ts";
import { CURL, whileForwarded } from "./forward.ts";
import { FlotillaHost, type HostCluster, UPSTREAM_BINARIES, UpstreamHost } from "./host-cluster.ts";

const IMAGE = "flotilla/node:test-helm";
const CHART = join(ROOT, "deploy/helm/flotilla");
const ARCHIVE = join(tmpdir(), `flotilla-helm-${process.pid}.tar`);
const KUBECONFIG = join(tmpdir(), `flotilla-helm-${process.pid}.yaml`);
const IN_POD = "kubectl exec -n lab flotilla-0 --";
/** Small clusters start faster, and the workers are what `helm upgrade` changes. */
const SIZE =
  "--set image.tag=test-helm --set controlPlanes=1 --set failover=fast --set resources.requests.cpu=100m";
const PORTS = "-n lab service/flotilla 16443:6443 17069:7069";

const isRoot = process.getuid?.() === 0;

before(async () => {
  if (!isRoot) return;
  await ok("sh", ["deploy/build-image.sh", IMAGE], { env: { KUBECTL: kubectl() } });
  await ok("docker", ["save", "--output", ARCHIVE, IMAGE]);
});
after(async () => {
  if (isRoot) await run("docker", ["rmi", IMAGE]);
  for (const file of [ARCHIVE, KUBECONFIG]) rmSync(file, { force: true });
});

function chartSuite(cluster: HostCluster): void {
  before(async () => {
    await cluster.start();
    await cluster.load(ARCHIVE);
  });
  after(() => cluster.stop());

  test("helm install brings up a cluster, whose nodes kubectl sees from outside", async () => {
    const notes = await cluster.sh(
      `helm install flotilla ${CHART} -n lab --create-namespace ${SIZE} --set workers=1`,
    );
    assert.match(notes, /kubectl port-forward -n lab service\/flotilla 16443:6443 7069 7080/);
    await cluster.sh("kubectl rollout status -n lab statefulset/flotilla --timeout=5m");
    await cluster.sh(
      `${IN_POD} flotilla kubeconfig --server https://127.0.0.1:16443 >${KUBECONFIG}`,
    );
    const nodes = () => cluster.sh(`kubectl --kubeconfig ${KUBECONFIG} get nodes`);
    await whileForwarded(cluster, PORTS, () =>
      eventually(
        "both nodes are Ready",
        async () => (await nodes()).match(/\sReady\s/g)?.length === 2,
        300_000,
      ),
    );
  });

  test("helm test passes", async () => {
    assert.match(await cluster.sh("helm test flotilla -n lab --timeout 5m"), /Phase:\s+Succeeded/);
  });

  test("the dashboard, a lab and an experiment work in it", async () => {
    const link = (await cluster.sh(`${IN_POD} flotilla open --print`))
      .trim()
      .replace(":7069", ":17069");
    assert.match(
      await whileForwarded(cluster, PORTS, () => cluster.sh(`${CURL} '${link}'`)),
      /set-cookie: flotilla=/i,
    );
    assert.match(await cluster.sh(`${IN_POD} flotilla lab test 1`), /✓ components/);
    assert.match(await cluster.sh(`${IN_POD} flotilla chaos run etcd-leader --runs 1`), /PASSED/);
  });

  test("helm upgrade adds a worker without restarting the pod", async () => {
    const uid = () => cluster.sh("kubectl get pod -n lab flotilla-0 -o jsonpath={.metadata.uid}");
    const before = await uid();
    await cluster.sh(`helm upgrade flotilla ${CHART} -n lab ${SIZE} --set workers=2`);
    const names = () => cluster.sh(`${IN_POD} kubectl get nodes -o name`);
    await eventually(
      "the new worker",
      async () => (await names()).includes("node/worker2"),
      300_000,
    );
    assert.equal(await uid(), before);
  });

  test("a paused cluster resumes with its data", async () => {
    await cluster.sh(`${IN_POD} kubectl create configmap kept`);
    for (const replicas of [0, 1]) {
      await cluster.sh(`kubectl scale -n lab statefulset/flotilla --replicas=${replicas}
kubectl rollout status -n lab statefulset/flotilla --timeout=5m
kubectl wait -n lab pod/flotilla-0 --for=${replicas ? "condition=Ready" : "delete"} --timeout=5m`);
    }
    assert.match(
      await cluster.sh(`${IN_POD} kubectl get configmap kept -o name`),
      /configmap\/kept/,
    );
  });

  test("helm uninstall leaves nothing but the claim", async () => {
    await cluster.sh(
      "helm uninstall flotilla -n lab --wait && kubectl wait -n lab pod/flotilla-0 --for=delete --timeout=2m",
    );
    const left = await cluster.sh(
      "kubectl get all,pvc,configmap,secret,role -n lab -l app.kubernetes.io/instance=flotilla -o name",
    );
    assert.equal(left.trim(), "persistentvolumeclaim/state-flotilla-0");
    await cluster.sh("kubectl delete pvc -n lab state-flotilla-0");
  });

  classroomSuite(cluster, CHART, "test-helm");
}

describe("the chart in a Flotilla cluster", { concurrency: 1, skip: !isRoot && "needs root" }, () =>
  chartSuite(new FlotillaHost()),
);

describe(
  "the chart in upstream Kubernetes",
  { concurrency: 1, skip: missingBinaries(...UPSTREAM_BINARIES) },
  () => chartSuite(new UpstreamHost()),
);
