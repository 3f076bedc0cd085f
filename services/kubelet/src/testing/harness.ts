import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Event,
  Events,
  type Node,
  Nodes,
  type PodSpec,
  Pods,
  podQosClass,
} from "@flotilla/api";
import { type Logger, seededRandom, silentLogger } from "@flotilla/base";
import { createInformerFactory } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { systemClock, ZPages } from "@flotilla/process";
import { createKubelet } from "../app.ts";
import type { KubeletConfig } from "../config.ts";
import type { Exec } from "../exec.ts";
import type { Pod } from "../pods/pod.ts";
import { FakeRuntime } from "./fake-runtime.ts";

export const NODE = "n1";

export interface HarnessOptions {
  config?: Partial<KubeletConfig>;
  runtime?: FakeRuntime;
  api?: FakeApiClient;
  root?: string;
  log?: Logger;
  exec?: Exec;
}

/**
 * The directories that the harness has created. `stop` can't always delete them for good, because a
 * test may keep one, and a sync that is under way can create it again.
 */
const roots: string[] = [];
process.once("exit", () => {
  for (const root of roots) rmSync(root, { recursive: true, force: true });
});

function createRoot(): string {
  const root = mkdtempSync(join(tmpdir(), "kubelet-test-"));
  roots.push(root);
  return root;
}

/** Starts a complete kubelet with a runtime and an API server in memory. It runs in real time. */
export async function startHarness(options: HarnessOptions = {}) {
  const root = options.root ?? createRoot();
  const runtime = options.runtime ?? new FakeRuntime();
  const api = options.api ?? new FakeApiClient(systemClock);
  const deps = { clock: systemClock, random: seededRandom(7), log: options.log ?? silentLogger };

  const commands: string[] = [];
  const recorded = async (command: string, args: string[]) => {
    commands.push([command, ...args].join(" "));
    return "";
  };

  const informers = createInformerFactory({ ...deps, client: api });
  const kubelet = await createKubelet(
    {
      ...deps,
      zPages: new ZPages(systemClock, "kubelet", {}),
      runtime,
      exec: options.exec ?? recorded,
      api: { client: api, informers },
    },
    { ...config(root), ...options.config },
  );

  return {
    root,
    runtime,
    api,
    kubelet,
    commands,
    pod: (name: string, namespace = "default") =>
      api.all(Pods).find((p) => p.metadata.name === name && p.metadata.namespace === namespace),
    node: (): Node | undefined => api.all(Nodes).find((n) => n.metadata.name === NODE),
    events: (reason: string): Event[] => api.all(Events).filter((e) => e.reason === reason),
    async stop(keep = false) {
      await kubelet.stop();
      if (!keep) rmSync(root, { recursive: true, force: true });
    },
  };
}

/** Settings that allow all requests, for tests that aren't about authorization. */
export const OPEN = {
  authentication: { anonymous: true, webhook: { enabled: true, cacheTTLMs: 0 } },
  authorization: { mode: "AlwaysAllow", authorizedTTLMs: 0, unauthorizedTTLMs: 0 },
} as const;

function config(root: string): KubeletConfig {
  return {
    nodeName: NODE,
    nodeIPs: ["172.30.0.21"],
    reachedByPodNetwork: false,
    rootDirectory: join(root, "kubelet"),
    podLogsDirectory: join(root, "logs"),
    cniConfDirectory: join(root, "cni"),
    secretsInMemory: false,
    manifestPath: join(root, "manifests"),
    clusterDNS: ["10.96.0.10"],
    clusterDomain: "cluster.local",
    resolvConf: "/dev/null",
    hostsFile: "/dev/null",
    nodeLabels: { role: "worker" },
    registerTaints: [],
    registerNode: true,
    consistentPodList: true,
    podCIDRs: [],
    podRoutes: true,
    maxPods: 110,
    nodeCapacity: { cpu: "2", memory: "2Gi" },
    systemReserved: {},
    kubeReserved: {},
    allowedUnsafeSysctls: [],
    eviction: { thresholds: [], pressureTransitionMs: 300_000, softGraceSeconds: 0 },
    nodeStatusFrequencyMs: 1_000,
    leaseDurationSeconds: 40,
    syncFrequencyMs: 60_000,
    starts: { dir: "", count: 4, limitMs: 120_000 },
    fileCheckFrequencyMs: 20_000,
    maxContainerRestartPeriodMs: 300_000,
    enableSystemLogQuery: false,
    imageVerification: { policy: "NeverVerifyPreloadedImages", allowlist: [] },
    imageCollection: { highPercent: 100, lowPercent: 80, minAgeMs: 0, maxAgeMs: 0 },
    logRotation: { maxBytes: 10 * 1024 * 1024, maxFiles: 5, periodMs: 10_000 },
    shutdownSteps: [],
    cgroupRoot: "",
    defaultRuntimeHandler: "",
    staticPodRuntimeHandler: "plain",
    server: { address: "127.0.0.1", port: 0, healthzAddress: "127.0.0.1", healthzPort: 0, ...OPEN },
  };
}

/** Returns a pod on this node, with the defaults that the API server would set. */
export function makePod(name: string, changes: Partial<PodSpec> = {}): Pod {
  const spec = {
    nodeName: NODE,
    restartPolicy: "Always",
    terminationGracePeriodSeconds: 5,
    containers: [{ name: "app", image: "app:v1", imagePullPolicy: "IfNotPresent" }],
    ...changes,
  } as PodSpec;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", uid: `uid-${name}`, labels: { app: name } },
    spec,
    // The API server has set the class when the pod was created, and rejects a status with another
    // one.
    status: { phase: "Pending", qosClass: podQosClass(spec) },
  };
}

/** Returns a pod whose container mounts a claim as the volume "d". */
export function makePodWithClaim(name: string, claimName: string): Pod {
  const pod = makePod(name, { volumes: [{ name: "d", persistentVolumeClaim: { claimName } }] });
  pod.spec!.containers[0]!.volumeMounts = [{ name: "d", mountPath: "/d" }];
  return pod;
}
