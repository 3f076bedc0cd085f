import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { encodeFault, parseFault } from "@flotilla/faults";
import { ControlService } from "@flotilla/rpc/control";
import { until } from "@flotilla/testing";
import type { TestCluster } from "../../support/cluster.ts";
import { type Application, IMAGE } from "./application.ts";

export const LEASE_HOLDERS = ["kube-scheduler", "kube-controller-manager"] as const;

const API_CLIENTS = ["write", "read", "readyz"] as const;
const TCP_CLIENTS = ["service", "keep-alive"] as const;

export type ClientName =
  | (typeof API_CLIENTS)[number]
  | (typeof TCP_CLIENTS)[number]
  | "load-balancer"
  | "aggregated"
  | "udp"
  | "dns";

/** The targets of a run. They are found before it, so that finding them takes none of its time. */
export interface Stage {
  cluster: TestCluster;
  /** The control plane node that fails, and the other two. */
  target: string;
  others: string[];
  /** The application's pod on worker2. Clients connect through worker1. */
  pod?: string;
  nodePort?: number;
}

type Step = (stage: Stage) => Promise<unknown>;

export interface Scenario {
  /**
   * The only component that is known to lead on the target. Otherwise, runs would differ by where
   * the leaders happen to be.
   */
  leader?: "etcd" | (typeof LEASE_HOLDERS)[number];
  clients: readonly ClientName[];
  /** Deploys the application, and watches its pods, endpoints, events and worker2. */
  application?: Application;
  /** Flags of `flotilla up`. Defaults to `NO_BACKOFF`. */
  flags?: string[];
  /** Runs before the clients start. */
  prepare?: Step;
  /** Causes the failure. The clients stop when it resolves. */
  run: Step;
  cleanUp?: Step;
}

/** Without it, each scenario would wait longer for its components than the one before. */
export const NO_BACKOFF = "--kubelet-flag=max-container-restart-period=1s";

const wait =
  (seconds: number): Step =>
  () =>
    sleep(seconds * 1000);

const inOrder =
  (...steps: Step[]): Step =>
  async (stage) => {
    for (const step of steps) await step(stage);
  };

/** Splits a command into words, and fills in TARGET, OTHER1, OTHER2 and POD. */
function expand(command: string, { target, others, pod }: Stage): string[] {
  const values: Record<string, unknown> = {
    TARGET: target,
    OTHER1: others[0],
    OTHER2: others[1],
    POD: pod,
  };
  return command.replaceAll(/TARGET|OTHER\d|POD/g, (name) => String(values[name])).split(" ");
}

const kubectl =
  (command: string): Step =>
  (stage) =>
    stage.cluster.fastKubectl(...expand(command, stage));

const apply =
  (manifest: string): Step =>
  ({ cluster }) =>
    cluster.apply(manifest);

/** Injects faults, which are written as for `flotilla chaos inject`, and doesn't wait for them. */
const inject =
  (seconds: number, ...faults: string[]): Step =>
  (stage) =>
    Promise.all(
      faults.map((command) => {
        const fault = encodeFault(parseFault(expand(command, stage)));
        const request = { fault, leaseMs: seconds * 1000, owner: "compare", interactive: true };
        return stage.cluster.withControl((control) => control.call(ControlService.inject, request));
      }),
    );

/** Injects faults, and observes them and the first seconds of the recovery. */
const fail = (seconds: number, ...faults: string[]): Step =>
  inOrder(inject(seconds, ...faults), wait(seconds + 4));

const signalApiServer =
  (signal: NodeJS.Signals): Step =>
  async ({ cluster, target }) => {
    const { components } = await cluster.status();
    const pid = components.find(({ name }) => name === `kube-apiserver-${target}`)?.pid;
    if (!pid) throw new Error(`no API server runs on ${target}`);
    process.kill(pid, signal);
  };

async function fillEtcd({ cluster }: Stage): Promise<void> {
  const stdin = "x".repeat(1_400_000);
  await until(async () => {
    const { stderr } = await cluster.etcdctl(["put", "filler"], { stdin });
    return stderr.includes("database space exceeded");
  });
}

/** The steps of etcd's maintenance guide. */
async function reclaimSpace({ cluster }: Stage): Promise<void> {
  const etcdctl = (...args: string[]) => cluster.flotilla(["etcdctl", ...args]);
  const { header } = JSON.parse(await etcdctl("del", "filler", "-w", "json"));
  await etcdctl("compact", "--physical", String(header.revision));
  await etcdctl("defrag", "--cluster");
  await etcdctl("alarm", "disarm");
}

const ETCD_FAULTS = {
  killed: "down etcd@TARGET",
  paused: "pause etcd@TARGET",
  partitioned: "partition TARGET OTHER1 OTHER2",
};

const ETCD: Record<string, Scenario> = {
  ...Object.fromEntries(
    Object.entries(ETCD_FAULTS).flatMap(([name, fault]) => [
      [`etcd-leader-${name}`, { leader: "etcd", clients: API_CLIENTS, run: fail(10, fault) }],
      [`etcd-follower-${name}`, { clients: API_CLIENTS, run: fail(10, fault) }],
    ]),
  ),
  "etcd-no-quorum": {
    leader: "etcd",
    clients: API_CLIENTS,
    run: fail(20, "pause etcd@OTHER1", "pause etcd@OTHER2"),
  },
  "etcd-slow-disk": {
    leader: "etcd",
    clients: API_CLIENTS,
    run: fail(10, "slow-disk TARGET --latency 700ms"),
  },
  "etcd-no-space": {
    clients: API_CLIENTS,
    flags: [NO_BACKOFF, "--etcd-flag=quota-backend-bytes=8000000"],
    prepare: fillEtcd,
    run: wait(2),
    cleanUp: reclaimSpace,
  },
};

const DEAD_WEBHOOK = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: dead}
webhooks:
  - name: dead.example.com
    clientConfig: {service: {namespace: default, name: empty}}
    rules: [{apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [CREATE]}]
    admissionReviewVersions: [v1]
    sideEffects: None
    timeoutSeconds: 2
`;

const DEAD_API_SERVICE = `
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.example.com}
spec:
  group: example.com
  version: v1
  service: {namespace: default, name: empty}
  insecureSkipTLSVerify: true
  groupPriorityMinimum: 100
  versionPriority: 100
`;

const failApiServer = (run: Step): Scenario => ({
  leader: "kube-controller-manager",
  clients: [...API_CLIENTS, "load-balancer"],
  run,
});

const API_SERVER: Record<string, Scenario> = {
  "apiserver-killed": failApiServer(inOrder(inject(23, "down kube-apiserver@TARGET"), wait(22))),
  "apiserver-paused": failApiServer(fail(22, "pause kube-apiserver@TARGET")),
  "apiserver-shut-down": {
    clients: [...API_CLIENTS, "load-balancer"],
    run: inOrder(signalApiServer("SIGTERM"), wait(10)),
    // The open watches of its clients would keep it running for a minute.
    cleanUp: signalApiServer("SIGKILL"),
  },
  "apiserver-cut-off-from-etcd": failApiServer(fail(22, "pause etcd@TARGET")),
  "apiserver-dead-webhook": {
    clients: API_CLIENTS,
    prepare: inOrder(apply(DEAD_WEBHOOK), wait(1)),
    run: wait(2),
    cleanUp: kubectl("delete validatingwebhookconfiguration dead"),
  },
  "apiserver-dead-apiservice": {
    clients: [...API_CLIENTS, "aggregated"],
    prepare: inOrder(apply(DEAD_API_SERVICE), wait(1)),
    run: wait(2),
    cleanUp: kubectl("delete apiservice v1.example.com"),
  },
};

/** A pod is deleted while nobody leads, so the Service shows how long the takeover takes. */
const failLeader = (leader: (typeof LEASE_HOLDERS)[number], fault: string): Scenario => ({
  leader,
  clients: ["service"],
  application: {},
  run: inOrder(
    inject(20, `${fault} ${leader}@TARGET`),
    kubectl("delete pod POD --wait=false"),
    // A leader that wakes up tries to renew its lease for ten seconds.
    wait(fault === "pause" ? 33 : 26),
  ),
});

const LEADERS: Record<string, Scenario> = {
  "scheduler-killed": failLeader("kube-scheduler", "down"),
  "scheduler-paused": failLeader("kube-scheduler", "pause"),
  "controller-manager-killed": failLeader("kube-controller-manager", "down"),
  "controller-manager-paused": failLeader("kube-controller-manager", "pause"),
};

const ZONE = "topology.kubernetes.io/zone";

/** Observes faults for as long as they last. */
const failNodes = (seconds: number, fault: string): Step =>
  inOrder(inject(seconds + 3, fault), wait(seconds));

const NODES: Record<string, Scenario> = {
  "node-power-failure": {
    clients: ["service"],
    application: {},
    run: failNodes(90, "power-off worker2"),
  },
  // Its pod still works, and is removed from the Service nevertheless.
  "node-partitioned": {
    clients: ["service"],
    application: {},
    run: failNodes(62, "partition worker2 TARGET OTHER1 OTHER2"),
  },
  "node-returns-after-eviction": {
    clients: ["service"],
    application: { tolerationSeconds: 1 },
    run: inOrder(inject(65, "power-off worker2"), wait(80)),
  },
  "node-drained": {
    clients: TCP_CLIENTS,
    application: {},
    run: inOrder(kubectl("drain worker2 --pod-selector=app=web"), wait(4)),
    cleanUp: kubectl("uncordon worker2"),
  },
  "zone-lost": {
    clients: ["service", "write"],
    application: { tolerationSeconds: 1 },
    prepare: kubectl(`label node TARGET worker2 ${ZONE}=lost`),
    run: failNodes(75, "power-off TARGET worker2"),
    cleanUp: kubectl(`label node TARGET worker2 ${ZONE}-`),
  },
  "container-crash-loop": {
    clients: [],
    application: {},
    flags: [],
    run: inOrder(
      kubectl(`run crash --image=${IMAGE} --overrides={"spec":{"nodeName":"TARGET"}} -- false`),
      wait(60),
    ),
    cleanUp: kubectl("delete pod crash"),
  },
};

const rollOut = inOrder(
  kubectl("rollout restart deploy/web"),
  kubectl("rollout status deploy/web --timeout=3m"),
  wait(2),
);

const SERVICES: Record<string, Scenario> = {
  "service-rollout": {
    clients: TCP_CLIENTS,
    application: {},
    run: inOrder(rollOut, rollOut, rollOut),
  },
  "service-rollout-with-prestop": {
    clients: TCP_CLIENTS,
    application: { preStopSeconds: 3 },
    run: inOrder(rollOut, wait(2)),
  },
  "service-unready-endpoint": {
    clients: TCP_CLIENTS,
    application: {},
    run: inOrder(kubectl("exec POD -- kill -USR2 1"), wait(7)),
  },
  "service-dead-endpoint": {
    clients: TCP_CLIENTS,
    application: {},
    run: inOrder(kubectl("exec POD -- kill -HUP 1"), wait(7)),
  },
  "service-kube-proxy-killed": {
    clients: TCP_CLIENTS,
    application: {},
    run: fail(5, "down kube-proxy@worker1"),
  },
  "service-stale-udp": {
    clients: ["udp"],
    application: {},
    run: inOrder(kubectl("delete pod -l app=web --wait=false"), wait(8)),
  },
  "service-dns-down": {
    clients: ["dns"],
    run: inOrder(kubectl("-n kube-system scale deploy/coredns --replicas=0"), wait(7)),
    cleanUp: inOrder(
      kubectl("-n kube-system scale deploy/coredns --replicas=2"),
      kubectl("-n kube-system rollout status deploy/coredns --timeout=3m"),
    ),
  },
};

export const SCENARIOS = { ...ETCD, ...API_SERVER, ...LEADERS, ...NODES, ...SERVICES };

export const getScenario = (name: string): Scenario =>
  SCENARIOS[name] ?? assert.fail(`no scenario is named ${name}`);
