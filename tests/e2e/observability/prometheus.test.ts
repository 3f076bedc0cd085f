// Runs examples/monitoring in a real cluster, with the binary at $PROMETHEUS in place of its image.
// It must support Kubernetes service discovery, as the official releases and conda-forge's build
// do. Debian 12's package doesn't.
import assert from "node:assert/strict";
import { chmodSync, cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";
import { run } from "../../support/run.ts";

const EXAMPLE = join(import.meta.dirname, "../../../examples/monitoring");
const PROMETHEUS = process.env["PROMETHEUS"] ?? "";
const IMAGE = "prom/prometheus:v2.34.0";
const POLL_MS = 5000;

/**
 * A pod that is scheduled, mounts a volume, is probed, becomes an endpoint and queries the DNS, so
 * that all components have work.
 */
const WORKLOAD = `
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 8080}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: web
      image: ${IMAGE}
      command: [sh, -c, "httpd -p 8080; while sleep 5; do nslookup web.default.svc.cluster.local; done"]
      readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 5}
`;

const CLIENT = [
  "rest_client_requests_total",
  "rest_client_request_duration_seconds_sum",
  "kubernetes_build_info",
];
const WORK_QUEUE = ["workqueue_adds_total", "workqueue_queue_duration_seconds_sum"];

/**
 * For each job, metrics that must have a value above zero. The sum of a histogram shows that
 * something was really measured.
 */
const METRICS: Record<string, string[]> = {
  cadvisor: [
    "container_cpu_usage_seconds_total",
    "container_memory_working_set_bytes",
    "container_network_receive_bytes_total",
  ],
  etcd: [
    "etcd_server_has_leader",
    "etcd_disk_wal_fsync_duration_seconds_sum",
    "grpc_server_handling_seconds_sum",
  ],
  "kube-apiserver": [
    ...WORK_QUEUE,
    "apiserver_request_sli_duration_seconds_sum",
    "apiserver_client_certificate_expiration_seconds_sum",
    "etcd_request_duration_seconds_sum",
    "kubernetes_build_info",
  ],
  "kube-controller-manager": [...CLIENT, ...WORK_QUEUE],
  "kube-dns": [
    "coredns_build_info",
    "coredns_plugin_enabled",
    "coredns_dns_request_size_bytes_sum",
    "coredns_dns_response_size_bytes_sum",
  ],
  "kube-proxy": [
    ...CLIENT,
    "kubeproxy_sync_proxy_rules_duration_seconds_sum",
    "kubeproxy_network_programming_duration_seconds_sum",
  ],
  "kube-scheduler": [
    ...CLIENT,
    "scheduler_pod_scheduling_sli_duration_seconds_sum",
    "scheduler_scheduling_attempt_duration_seconds_sum",
  ],
  kubelet: [
    ...CLIENT,
    "kubelet_pod_worker_duration_seconds_sum",
    "storage_operation_duration_seconds_sum",
    "volume_manager_total_volumes",
  ],
  probes: ["prober_probe_total"],
};

interface Sample {
  metric: Record<string, string>;
  value: [number, string];
}

/** Creates a root file system with busybox, Prometheus and its shared libraries. */
async function prometheusRootfs(parent: string): Promise<string> {
  const root = busyboxRootfs(parent);
  chmodSync(root, 0o755);
  cpSync(PROMETHEUS, join(root, "bin/prometheus"), { dereference: true });
  // ldd fails for a static binary, which needs no libraries.
  const { stdout } = await run("ldd", [PROMETHEUS]);
  for (const library of stdout.match(/\/\S+/g) ?? []) {
    cpSync(library, join(root, library), { dereference: true });
  }
  return root;
}

describe("a cluster that Prometheus monitors", {
  concurrency: 1,
  skip: PROMETHEUS === "" && "set PROMETHEUS to the path of a Prometheus binary",
}, () => {
  const cluster = new TestCluster("observability");
  const ask = async (path: string) => {
    const url = `/api/v1/namespaces/monitoring/services/prometheus:9090/proxy/api/v1/${path}`;
    return JSON.parse(await cluster.fastKubectl("get", "--raw", url)).data;
  };
  const query = async (text: string): Promise<Sample[]> =>
    (await ask(`query?query=${encodeURIComponent(text)}`)).result;

  before(async () => {
    await cluster.flotilla([
      "up",
      "--runtime",
      "process",
      "--control-planes",
      "1",
      "--workers",
      "1",
      "--etcd-flag",
      "metrics=extensive",
    ]);

    await cluster.flotilla([
      "image",
      "add",
      IMAGE,
      "--path",
      await prometheusRootfs(cluster.home),
      "--env",
      "PATH=/bin",
    ]);

    await cluster.apply(readFileSync(join(EXAMPLE, "prometheus.yaml"), "utf8"));
    await cluster.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
    await cluster.apply(WORKLOAD);
    await cluster.fastKubectl(
      "wait",
      "-n",
      "monitoring",
      "--for=condition=Available",
      "deployment/prometheus",
      "--timeout=5m",
    );
  });
  after(() => cluster.destroy());

  test("every target is up", async () => {
    const pods = await cluster.json("get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-dns");
    const perNode = ["cadvisor", "kube-proxy", "kubelet", "probes"];
    const countTargets = (job: string) =>
      job === "kube-dns" ? pods.items.length : perNode.includes(job) ? 2 : 1;
    const expected = Object.keys(METRICS).flatMap((job) =>
      Array.from({ length: countTargets(job) }, () => `${job} up`),
    );

    await eventually(
      "all targets are up",
      async () => {
        const targets: { labels: { job: string }; health: string; lastError: string }[] = (
          await ask("targets?state=active")
        ).activeTargets;
        assert.deepEqual(
          targets
            .map(({ labels, health, lastError }) => `${labels.job} ${health}${lastError}`)
            .sort(),
          expected.sort(),
        );
        return true;
      },
      undefined,
      POLL_MS,
    );
  });

  test("each component has measured what the mixins query", async () => {
    const expected = Object.entries(METRICS).flatMap(([job, names]) =>
      names.map((name) => `${job} ${name}`),
    );
    const selector = `{__name__=~"${Object.values(METRICS).flat().join("|")}"}`;
    await eventually(
      "all metrics have a value",
      async () => {
        const found = (await query(`max by (job, __name__) (${selector}) > 0`)).map(
          ({ metric }) => `${metric["job"]} ${metric["__name__"]}`,
        );
        assert.deepEqual(
          expected.filter((each) => !found.includes(each)),
          [],
        );
        return true;
      },
      undefined,
      POLL_MS,
    );
  });

  test("an experiment passes if its alert fires", async (t) => {
    const output = await cluster.flotilla(["chaos", "run", join(EXAMPLE, "scheduler-alert.yaml")]);
    t.diagnostic(output);
    assert.match(output, /the alert NoScheduler is firing/);
  });
});
