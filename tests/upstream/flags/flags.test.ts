// Compares the defaults of our flags with upstream's, and our manifests with kubeadm's.
// `npm run compare -- flags` records upstream's side. That Flotilla recovers sooner or fails less
// is no reason for an exception: make that a failover shortcut.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import {
  type ClusterSpec,
  DEFAULT_NETWORK,
  defaultNodes,
  listNodes,
  NODE_PATHS,
} from "@flotilla/cluster-spec";
import { controlPlanePods } from "@flotilla/cluster-spec/manifests/index.ts";
import { withDefaultAudit } from "../../../services/apiserver/src/flags/audit.ts";
import {
  type FlagTable,
  parseArguments,
  parseHelp,
  RECORDING,
  type Recording,
  SERVICES,
} from "./help.ts";

type Exceptions = Record<string, Record<string, [ours: string, reason: string]>>;

/** Upstream's names for flags that we renamed. */
const RENAMED: Record<string, FlagTable> = {
  "kube-proxy": {
    "min-sync-period": "iptables-min-sync-period",
    "sync-period": "iptables-sync-period",
  },
};

/** Upstream's values that the recorded --help doesn't show, from the source of 1.36. */
const FROM_SOURCE: Record<string, FlagTable> = {
  "kube-apiserver": {
    "audit-log-maxage": "366",
    "audit-log-maxbackup": "100",
    "audit-log-maxsize": "100",
    "authorization-mode": "AlwaysAllow",
    "endpoint-lease-ttl": "15s",
  },
  // The defaults of a KubeletConfiguration. Those of the flags only apply without --config.
  kubelet: {
    "anonymous-auth": "",
    "authentication-token-webhook": "true",
    "authorization-mode": "Webhook",
    "container-log-monitor-interval": "10s",
    "eviction-hard":
      "memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%",
    "image-pull-credentials-verification-policy": "NeverVerifyPreloadedImages",
    "max-container-restart-period": "300s",
    "maximum-image-ttl-duration": "",
    "node-lease-duration-seconds": "40",
    "pod-logs-dir": "/var/log/pods",
    "shutdown-grace-period": "",
    "shutdown-grace-period-critical-pods": "",
  },
};

const DERIVED = "it is derived from other flags";
const NO_EFFECT = "it has no effect, as its help explains";
const KUBEADM = "it is the value that kubeadm sets";

const DEFAULT_EXCEPTIONS: Exceptions = {
  etcd: {
    "advertise-client-urls": ["", DERIVED],
    "data-dir": ["NAME.etcd", DERIVED],
    "experimental-compaction-batch-limit": ["", NO_EFFECT],
    "experimental-warning-apply-duration": ["", NO_EFFECT],
    "initial-advertise-peer-urls": ["", DERIVED],
    "initial-cluster": ["", DERIVED],
    "log-outputs": ["", NO_EFFECT],
  },
  "kube-apiserver": {
    "kubelet-preferred-address-types": ["InternalIP,ExternalIP,Hostname", KUBEADM],
    profiling: ["", "Node.js has no Go profiles"],
    "service-account-issuer": ["https://kubernetes.default.svc.cluster.local", KUBEADM],
    "service-cluster-ip-range": ["10.96.0.0/12", KUBEADM],
  },
  kubelet: { "cluster-domain": ["cluster.local", KUBEADM] },
  "kube-proxy": { "proxy-mode": ["userspace", "it is Flotilla's design, and reports name it"] },
};

const SCRAPED = "Prometheus scrapes it on the cluster's private network";
const AUDIT = "the dashboard reads the audit log";

const MANIFEST_EXCEPTIONS: Exceptions = {
  etcd: {
    "experimental-fault-injection": ["true", "it does nothing until a fault is injected"],
    "feature-gates": ["", "InitialCorruptCheck isn't implemented"],
    "initial-cluster-token": ["kubernetes", "it gives each cluster of a host its own ID"],
    "listen-metrics-urls": ["http://0.0.0.0:2381", SCRAPED],
    "snapshot-count": ["100000", "our snapshots write all keys, and upstream's only an index"],
    "watch-progress-notify-interval": ["", "our API server asks for no progress notifications"],
  },
  "kube-apiserver": {
    "audit-log-maxbackup": ["1", AUDIT],
    "audit-log-maxsize": ["4", AUDIT],
    "audit-log-path": ["/var/log/flotilla/audit.log", AUDIT],
    "audit-policy-file": ["/etc/kubernetes/flotilla-audit-policy.yaml", AUDIT],
    "etcd-servers": ["https://172.30.0.11:2379", "it is the same member, at its other address"],
  },
  "kube-controller-manager": {
    "bind-address": ["0.0.0.0", SCRAPED],
    "load-balancer-addresses": ["172.30.0.200-172.30.0.250", "there is no cloud to assign them"],
    "requestheader-client-ca-file": ["", "no front proxy connects to it"],
  },
  "kube-scheduler": {
    "bind-address": ["0.0.0.0", SCRAPED],
    "client-ca-file": ["/etc/kubernetes/pki/ca.crt", "upstream reads the same CA from a ConfigMap"],
  },
};

const SPEC: ClusterSpec = {
  name: "kubernetes",
  nodes: defaultNodes(1, 0),
  network: DEFAULT_NETWORK,
  flags: {},
  runtime: "process",
  failover: "default",
  apiPort: 6443,
  loadBalancer: "172.30.0.1",
  dockerEndpoint: "",
};

/** Asserts that exactly the exceptions differ from `expected`, with their stated values. */
function assertFlags(ours: FlagTable, expected: FlagTable, exceptions: Exceptions[string] = {}) {
  const different = Object.keys(expected).filter((name) => (ours[name] ?? "") !== expected[name]);
  const describe = (name: string, value = "") => `--${name}=${value} (upstream: ${expected[name]})`;
  assert.deepEqual(
    different.map((name) => describe(name, ours[name])).sort(),
    Object.entries(exceptions)
      .map(([name, [value]]) => describe(name, value))
      .sort(),
  );
}

for (const [component, service] of Object.entries(SERVICES)) {
  test(`${component} has upstream's defaults, and kubeadm's flags if it is a static pod`, async () => {
    const { defaults, kubeadm }: Recording = JSON.parse(readFileSync(RECORDING, "utf8"));
    const main = join(import.meta.dirname, "../../../services", service, "src/main.ts");
    const { stdout } = await promisify(execFile)(process.execPath, [main, "--help"]);
    const ours = parseHelp(stdout);

    const shared: FlagTable = {};
    for (const name of Object.keys(ours)) {
      const value = defaults[component]?.[RENAMED[component]?.[name] ?? name];
      if (value !== undefined) shared[name] = value;
    }
    assert.ok(Object.keys(shared).length >= 10, "the help could not be parsed");
    for (const name of Object.keys(RENAMED[component] ?? {})) assert.ok(name in shared, name);
    assertFlags(ours, { ...shared, ...FROM_SOURCE[component] }, DEFAULT_EXCEPTIONS[component]);

    const pods = controlPlanePods(SPEC, listNodes(SPEC)[0]!, NODE_PATHS);
    const args = pods.find((pod) => pod.component === component)?.args ?? [];
    assertFlags(
      { ...ours, ...parseArguments(withDefaultAudit(args)) },
      { ...ours, ...kubeadm[component] },
      MANIFEST_EXCEPTIONS[component],
    );
  });
}
