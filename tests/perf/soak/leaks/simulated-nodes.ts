import { eventually } from "@flotilla/testing";
import type { ApiAccess } from "../../bench/api-access.ts";

const LABEL = "soak.flotilla.dev/simulated";
const NODES = 4;
/** Upstream's kubelets renew their lease this often. */
const HEARTBEAT_MS = 10_000;
const POLL_INTERVAL_MS = 100;
const TIMEOUT_MS = 180_000;

/**
 * Fake nodes. Their pods have no containers but are real to the control plane: the scheduler binds
 * them, and this class reports their status as a kubelet would. Two cores can process fifty such
 * pods in the time of one with a container.
 */
export class SimulatedNodes {
  private readonly api: ApiAccess;
  private readonly heartbeat: NodeJS.Timeout;

  private constructor(api: ApiAccess) {
    this.api = api;
    this.heartbeat = setInterval(() => void this.renew().catch(() => {}), HEARTBEAT_MS);
  }

  static async create(api: ApiAccess): Promise<SimulatedNodes> {
    const size = { cpu: "64", memory: "256Gi", pods: "500" };
    for (const name of NAMES) {
      await send(api, "POST", "/api/v1/nodes", {
        metadata: { name, labels: { [LABEL]: "", "kubernetes.io/hostname": name } },
        spec: { taints: [{ key: LABEL, effect: "NoSchedule" }] },
      });
      const conditions = [
        { type: "Ready", status: "True", reason: "Simulated", lastTransitionTime: now() },
      ];
      await send(api, "PATCH", `/api/v1/nodes/${name}/status`, {
        status: { capacity: size, allocatable: size, conditions },
      });
      await send(api, "POST", LEASES, {
        metadata: { name },
        spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: micro() },
      });
    }
    return new SimulatedNodes(api);
  }

  /** Scales a Deployment up to some pods, waits until they are Ready, and deletes it with them. */
  async run(namespace: string, name: string, count: number, eventsPerPod: number): Promise<void> {
    const labels = { app: name, soak: "pod" };
    const spec = {
      nodeSelector: { [LABEL]: "" },
      tolerations: [{ key: LABEL, operator: "Exists" }],
      containers: [{ name: "c", image: "soak/simulated:1", ports: [{ containerPort: 80 }] }],
    };
    const deployments = `/apis/apps/v1/namespaces/${namespace}/deployments`;
    await send(this.api, "POST", deployments, {
      metadata: { name },
      spec: {
        replicas: count,
        selector: { matchLabels: { app: name } },
        template: { metadata: { labels }, spec },
      },
    });

    const pods = `/api/v1/namespaces/${namespace}/pods`;
    const list = async (): Promise<any[]> =>
      (await send(this.api, "GET", `${pods}?labelSelector=app%3D${name}`)).items;
    const started = async () => {
      const all = await list();
      const scheduled = all.filter(
        ({ spec, status }) => spec.nodeName && status.phase === "Pending",
      );
      await Promise.all(scheduled.map((pod) => this.start(pod, eventsPerPod)));
      return all.length === count && all.every(({ status }) => status.phase === "Running");
    };
    await eventually(`${count} simulated pods run`, started, TIMEOUT_MS, POLL_INTERVAL_MS);

    await send(this.api, "DELETE", `${deployments}/${name}?propagationPolicy=Background`);
    const allDeleted = async () => {
      const all = await list();
      const terminating = all.filter(({ metadata }) => metadata.deletionTimestamp);
      await Promise.all(
        terminating.map(({ metadata }) =>
          this.api.call("DELETE", `${pods}/${metadata.name}?gracePeriodSeconds=0`),
        ),
      );
      return all.length === 0;
    };
    await eventually(`${count} simulated pods are gone`, allDeleted, TIMEOUT_MS, POLL_INTERVAL_MS);
  }

  close(): void {
    clearInterval(this.heartbeat);
  }

  /** Reports that a pod runs, with as many events as a kubelet creates. */
  private async start({ metadata, spec }: any, events: number): Promise<void> {
    const { namespace, name, uid } = metadata;
    const involvedObject = { apiVersion: "v1", kind: "Pod", namespace, name, uid };
    for (let i = 0; i < events; i++) {
      const reason = REASONS[i % REASONS.length]!;
      const firstTimestamp = now();
      const lastTimestamp = now();
      await send(this.api, "POST", `/api/v1/namespaces/${namespace}/events`, {
        metadata: { name: `${name}.${i}` },
        involvedObject,
        reason,
        type: "Normal",
        message: `${reason} container c`,
        count: 1,
        firstTimestamp,
        lastTimestamp,
        source: { component: "kubelet", host: spec.nodeName },
      });
    }

    const podIP = `10.99.${Math.floor(Math.random() * 250)}.${1 + Math.floor(Math.random() * 250)}`;
    const state = { running: { startedAt: now() } };
    const status = {
      phase: "Running",
      podIP,
      podIPs: [{ ip: podIP }],
      conditions: ["Initialized", "ContainersReady", "Ready"].map((type) => ({
        type,
        status: "True",
        lastTransitionTime: now(),
      })),
      containerStatuses: [
        {
          name: "c",
          image: "soak/simulated:1",
          imageID: "soak",
          ready: true,
          started: true,
          restartCount: 0,
          state,
        },
      ],
    };
    await send(this.api, "PATCH", `/api/v1/namespaces/${namespace}/pods/${name}/status`, {
      status,
    });
  }

  private async renew(): Promise<void> {
    for (const name of NAMES) {
      await send(this.api, "PATCH", `${LEASES}/${name}`, { spec: { renewTime: micro() } });
    }
  }
}

const NAMES = Array.from({ length: NODES }, (_, i) => `simulated${i + 1}`);
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
const REASONS = ["Pulled", "Created", "Started", "Killing"];

const micro = () => new Date().toISOString().replace("Z", "000Z");
const now = () => new Date().toISOString().replace(/\.\d+/, "");

/**
 * How long a request is retried. On a busy host, all API servers may be unresponsive for many
 * seconds.
 */
const RETRY_TIMEOUT_MS = 120_000;

/**
 * Sends a request, and retries if the server is busy or the etcd leader changes.
 * @throws Error if the final status isn't 2xx
 */
export async function send(
  api: ApiAccess,
  method: string,
  path: string,
  body?: object,
): Promise<any> {
  const beganMs = performance.now();
  for (let attempt = 1; ; attempt++) {
    const reply = await api
      .call(method, path, body)
      .catch((error: Error) => ({ status: 0, body: error.message }));
    if (reply.status >= 200 && reply.status < 300) return reply.body;
    // An earlier attempt may have succeeded although its response was lost.
    if (
      attempt > 1 &&
      ((method === "POST" && reply.status === 409) || (method === "DELETE" && reply.status === 404))
    ) {
      return reply.body;
    }
    const isFinal = reply.status >= 400 && reply.status < 500 && reply.status !== 429;
    if (isFinal || performance.now() - beganMs > RETRY_TIMEOUT_MS) {
      throw new Error(`${method} ${path}: ${reply.status} ${JSON.stringify(reply.body)}`);
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(100 * attempt, 2000)));
  }
}
