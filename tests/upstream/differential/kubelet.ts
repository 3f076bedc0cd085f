import { type Api, ApiError, type Json } from "./api.ts";

const SYNC_INTERVAL_MS = 150;
const LEASE_RENEW_INTERVAL_MS = 2_000;

/** Pods that are deleted end as if they had this image. */
const KILLED = "exit-137";

/** Returns the exit code with which this image ends at once, or undefined if it doesn't. */
function exitCode(image: string): number | undefined {
  if (image === "succeed") return 0;
  if (image === "fail") return 1;
  return image.startsWith("exit-") ? Number(image.slice("exit-".length)) : undefined;
}

/**
 * A fake kubelet for all nodes, identical on both sides. A container's image determines its pod's
 * behavior: `run` becomes ready, `unready` runs but never becomes ready, `stuck` never starts,
 * `succeed`, `fail` and `exit-N` (an exit code) exit immediately, and `linger` doesn't terminate
 * until its pod has the annotation `end`.
 */
export class Kubelet {
  /** Names of nodes that no longer report. */
  readonly silent = new Set<string>();
  private readonly api: Api;
  private addresses = 0;
  private stopped = false;
  private leasesAt = 0;
  private readonly running: Promise<void>;

  constructor(api: Api) {
    this.api = api;
    this.running = this.run();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.running;
  }

  private async run(): Promise<void> {
    while (!this.stopped) {
      // If an object has changed meanwhile, the next round handles it.
      await this.round().catch((error: Error) => {
        if (!(error instanceof ApiError) && !this.stopped) {
          console.error(`fake kubelet: ${error.message}`);
        }
      });
      await new Promise((resolve) => setTimeout(resolve, SYNC_INTERVAL_MS));
    }
  }

  private async round(): Promise<void> {
    if (performance.now() - this.leasesAt > LEASE_RENEW_INTERVAL_MS) {
      this.leasesAt = performance.now();
      for (const node of await this.api.list("api/v1/nodes")) {
        if (!this.silent.has(node.metadata.name)) await this.renew(node.metadata.name);
      }
    }
    const pods = await this.api.list("api/v1/pods?fieldSelector=spec.nodeName!=");
    pods.sort((a, b) => a.metadata.name.localeCompare(b.metadata.name, "en", { numeric: true }));
    for (const pod of pods) {
      if (!this.silent.has(pod.spec.nodeName)) await this.sync(pod).catch(ignoreNotFoundOrConflict);
    }
  }

  private async sync(pod: Json): Promise<void> {
    const { name, namespace, uid, deletionTimestamp } = pod.metadata;
    const path = `api/v1/namespaces/${namespace}/pods/${name}`;
    const image = pod.spec.containers[0].image;
    if (deletionTimestamp) {
      if (image === "linger" && !pod.metadata.annotations?.end) return;
      // With a grace period of 0 the pod has already been ended, and only a finalizer keeps it.
      if (!(pod.metadata.deletionGracePeriodSeconds > 0)) return;
      // A kubelet reports the final container statuses before it deletes the pod.
      if (["Running", "Pending"].includes(pod.status.phase)) {
        await this.api.patch(`${path}/status`, { status: this.status(pod, KILLED) });
      }
      await this.api.remove(path, { gracePeriodSeconds: 0, preconditions: { uid } });
      return;
    }
    if (pod.status.message === image) return;
    const ended = exitCode(image) !== undefined;
    if (ended && pod.status.phase !== "Pending") return;
    await this.api.patch(`${path}/status`, { status: this.status(pod, image) });
  }

  private status(pod: Json, image: string): object {
    const time = now();
    const ready = image === "run" || image === "linger";
    const reason = ready
      ? {}
      : { reason: image === "succeed" ? "PodCompleted" : "ContainersNotReady" };
    const condition = (type: string, holds: boolean) => ({
      type,
      status: holds ? "True" : "False",
      lastTransitionTime: time,
      ...(holds ? {} : reason),
    });
    const scheduled =
      pod.status.conditions?.find((each: Json) => each.type === "PodScheduled") ??
      condition("PodScheduled", true);

    const terminated = {
      exitCode: exitCode(image),
      startedAt: time,
      finishedAt: time,
      reason: exitCode(image) === 0 ? "Completed" : "Error",
    };
    const state = {
      run: { running: { startedAt: time } },
      linger: { running: { startedAt: time } },
      unready: { running: { startedAt: time } },
      stuck: { waiting: { reason: "ImagePullBackOff" } },
    }[image] ?? { terminated };
    const phase =
      {
        run: "Running",
        linger: "Running",
        unready: "Running",
        stuck: "Pending",
        succeed: "Succeeded",
      }[image] ?? "Failed";

    this.addresses++;
    const podIP = `10.1.${this.addresses >> 8}.${this.addresses & 255}`;

    return {
      phase,
      // Records that this image has been handled. Nothing else writes this field.
      message: image,
      startTime: time,
      podIP,
      podIPs: [{ ip: podIP }],
      conditions: [
        condition("Initialized", true),
        condition("Ready", ready),
        condition("ContainersReady", ready),
        scheduled,
      ],
      containerStatuses: pod.spec.containers.map((container: Json) => ({
        name: container.name,
        image: container.image,
        imageID: "",
        ready,
        restartCount: 0,
        state,
      })),
    };
  }

  private async renew(node: string): Promise<void> {
    const leases = "apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    const spec = {
      holderIdentity: node,
      leaseDurationSeconds: 40,
      renewTime: new Date().toISOString().replace("Z", "000Z"),
    };
    const found = await this.api.find(`${leases}/${node}`);
    if (found) {
      await this.api.patch(`${leases}/${node}`, { spec });
    } else {
      await this.api.post(leases, { metadata: { name: node }, spec });
    }
  }
}

const now = () => new Date().toISOString().replace(/\.\d+/, "");

function ignoreNotFoundOrConflict(error: Error): void {
  if (!(error instanceof ApiError) || (error.status !== 404 && error.status !== 409)) throw error;
}
