// The control plane's static pods. The real kubelet runs them and creates their mirror pods, but
// the components themselves are supervised in `cluster.ts`, which starts them much sooner. So each
// container stands in for one run of its component: it has that run's log and ports, and exits with
// it.
import { type StaticPod, staticPodManifest } from "@flotilla/cluster-spec/manifests/index.ts";
import type { StaticPods } from "../components/kubelet/host.ts";
import type { ContainerProgram } from "../containers/image.ts";
import { etcdctlProgram } from "../containers/images/etcd.ts";
import type { ImageStore } from "../containers/registry.ts";
import type { Server } from "../network/pod-network.ts";
import { getLogName, type NodeComponent } from "./component.ts";
import type { LoggingSimulator } from "./logs.ts";

export interface StaticPodDeps {
  readonly simulator: LoggingSimulator;
  readonly components: readonly NodeComponent[];
  readonly images: ImageStore;
  /** The node's IP address. */
  readonly address: string;
  /** The client URL of the node's etcd member. */
  readonly etcdUrl: string;
  readonly apiServer: Server;
}

const TAG = "simulated";
const POLL_INTERVAL_MS = 500;
/**
 * How long after the cluster's creation the manifests appear, so that their pods don't compete with
 * its start.
 */
const MANIFESTS_AT_MS = 1500;
/**
 * How long after a component's exit the kubelet applies no backoff, since the component's
 * supervisor has none either.
 */
const NO_BACKOFF_MS = 5000;
const KILLED = 137;

interface ControlPlanePod {
  readonly port: number;
  readonly requests: StaticPod["requests"];
  /** The path of the readiness probe. */
  readonly path?: string;
  readonly server?: Server;
  readonly tools?: readonly ContainerProgram[];
}

/**
 * Returns the static pods of a control plane node, and loads their images. Ports and requests are
 * the same as in kubeadm.
 */
export function controlPlanePods({
  simulator,
  components,
  images,
  address,
  etcdUrl,
  apiServer,
}: StaticPodDeps): StaticPods {
  const pods: Record<string, ControlPlanePod> = {
    etcd: {
      port: 2379,
      requests: { cpu: "100m", memory: "100Mi" },
      server: { grpc: etcdUrl },
      tools: [etcdctlProgram],
    },
    "kube-apiserver": { port: 6443, requests: { cpu: "250m" }, path: "/readyz", server: apiServer },
    "kube-controller-manager": { port: 10_257, requests: { cpu: "200m" }, path: "/healthz" },
    "kube-scheduler": { port: 10_259, requests: { cpu: "100m" }, path: "/healthz" },
  };

  const nowMs = () => simulator.epochMs + simulator.nowMs;
  let lastExitMs = Number.NEGATIVE_INFINITY;
  const manifests = new Map<string, string>();
  for (const component of components) {
    const name = component.component;
    const pod = pods[name];
    if (!pod) continue;

    const { port, requests, path, tools = [] } = pod;
    const program = standIn(simulator, component, pod, () => (lastExitMs = nowMs()));
    const image = `flotilla/${name}:${TAG}`;
    images.preload(image, {
      names: [`flotilla/${name}`],
      tags: new RegExp(`^${TAG}$`),
      sizeMb: 1,
      command: [name],
      programs: [program, ...tools],
      isBare: true,
    });

    const readiness = {
      httpGet: { host: address, port, path, scheme: "HTTPS" },
      periodSeconds: 5,
      timeoutSeconds: 5,
      failureThreshold: 2,
    };
    const probes = path ? { readiness } : {};
    manifests.set(
      `${name}.yaml`,
      staticPodManifest({ component: name, args: [], readsFiles: false, requests, probes }, image),
    );
  }

  return {
    async manifests() {
      await simulator.sleep(Math.max(0, MANIFESTS_AT_MS - simulator.nowMs));
      return manifests;
    },
    suspendsBackoff: (atMs) => atMs < lastExitMs + NO_BACKOFF_MS,
  };
}

function standIn(
  simulator: LoggingSimulator,
  component: NodeComponent,
  { port, server }: ControlPlanePod,
  onExit: () => void,
): ContainerProgram {
  const logName = getLogName(component);
  /** The time up to which the component's lines are in the logs of earlier containers. */
  let loggedUntilMs = 0;
  const isRunning = () => component.state !== "exited";

  // A paused process accepts connections, but doesn't respond.
  const healthz: Server = {
    http: () =>
      component.state === "running" ? { status: 200, body: "ok" } : new Promise(() => {}),
  };

  return {
    names: [component.component],
    async run(process, api) {
      api.listen(process, port, server ?? healthz);
      while (!isRunning()) await process.sleep(POLL_INTERVAL_MS);

      const log = (text: string) => process.errors.write(`${text}\n`);
      for (const { at, text } of simulator.listLines(logName)) if (at > loggedUntilMs) log(text);
      process.onExit(simulator.follow(logName, log));
      process.onExit(() => {
        loggedUntilMs = process.system.clock.now();
        onExit();
      });

      process.traps.set("TERM", () => component.kill());
      const { starts } = component;
      while (isRunning() && component.starts === starts) await process.sleep(POLL_INTERVAL_MS);
      return KILLED;
    },
  };
}
