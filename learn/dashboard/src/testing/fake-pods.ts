import { randomName } from "@flotilla/base";
import type { Key, RequestServed, Trace } from "@flotilla/recording";
import type { FakeWorld } from "./fake-world.ts";

const APPS = ["web", "rng", "hasher", "worker", "redis"];
const DEPLOY_EVERY_MS = 6000;
const getAppName = (pod: Key<"pod">) => pod.split("/")[2]!.split("-")[0]!;
const getReplicaSetKey = (app: string): Key<"replicaset"> => `replicaset/default/${app}-7d4b9c6f5`;

/** The pods of a fake cluster, whose Deployments are scaled up and down periodically. */
export class FakePods {
  readonly traces = new Map<string, Trace>();
  private readonly world: FakeWorld;
  private created = 0;
  private readonly etcdLeader: () => string | undefined;

  constructor(
    world: FakeWorld,
    workers: readonly string[],
    podsPerWorker: number,
    etcdLeader: () => string | undefined,
  ) {
    this.world = world;
    this.etcdLeader = etcdLeader;
    const nodeOfPod = workers.flatMap((worker) =>
      Array.from({ length: podsPerWorker }, () => worker),
    );
    const pods = nodeOfPod.map((worker, at) => this.create(APPS[at % APPS.length]!, worker));
    for (const app of APPS) this.count(app);
    if (pods.length > 0) world.later(2500, () => this.scale(1));
  }

  /** Updates an app's Deployment, ReplicaSet and Service from its pods. */
  private count(app: string): void {
    const { world } = this;
    const pods = world
      .all("pod")
      .filter(([key, { status }]) => getAppName(key) === app && status !== "Terminating");
    const ready = pods.filter(([, pod]) => pod.ready);
    const counts = { desired: pods.length, ready: ready.length };
    const owner = `workload/default/Deployment/${app}` as const;
    world.set(owner, { ...counts, updated: pods.length });
    world.set(getReplicaSetKey(app), { ...counts, revision: 1, owner });
    world.set(`service/default/${app}`, {
      type: "ClusterIP",
      address: `10.96.7.${APPS.indexOf(app) + 3}`,
      endpoints: ready.map(([key]) => key),
      notReady: pods.filter(([, pod]) => !pod.ready).map(([key]) => key),
      hasSelector: true,
      hosts: app === "web" ? ["web.default.svc.localhost"] : [],
    });
    for (const [key] of app === "worker" ? ready.slice(0, 1) : []) {
      world.set(`calls/${key.slice("pod/".length)}`, {
        destinations: { "10.96.7.4": "working", "10.96.7.5": "working", "10.96.7.7": "failing" },
      });
    }
    if (app !== "hasher") return;
    world.set(`connections/default/${app}`, {
      perSecond: Object.fromEntries(ready.map(([, { addresses }]) => [addresses?.[0], 4.5])),
    });
  }

  restart(pod: Key<"pod">): void {
    const restarts = this.world.get(pod)!.restarts + 1;
    this.world.emit({
      type: "container-exited",
      pod,
      container: "main",
      exitCode: 137,
      reason: "Error",
    });
    this.world.change(pod, { status: "Error", ready: false });
    this.world.later(800, () =>
      this.world.change(pod, { status: "Running", ready: true, restarts }),
    );
  }

  /** Replaces a lost node's pods on other nodes. */
  replaceOn(node: string): void {
    for (const [key, pod] of this.world.all("pod")) {
      if (pod.node !== node) continue;
      this.remove(key);
      this.start(this.create(getAppName(key), ""));
    }
  }

  private create(app: string, node: string): Key<"pod"> {
    const { random, now } = this.world;
    const pod: Key<"pod"> = `pod/default/${app}-7d4b9c6f5-${randomName(random)}`;
    const ready = node !== "";
    const status = ready ? "Running" : "Pending";
    const addresses = [`10.244.${++this.created >> 8}.${this.created & 255}`];
    const owners = {
      owner: `workload/default/Deployment/${app}`,
      replicaSet: getReplicaSetKey(app),
    } as const;
    this.world.set(pod, { node, status, ready, restarts: 0, ...owners, addresses, createdAt: now });
    return pod;
  }
  private remove(pod: Key<"pod">): void {
    this.world.emit({ type: "pod-deleted", pod });
    this.world.change(pod, { status: "Terminating", ready: false });
    this.count(getAppName(pod));
    this.world.later(1200, () => this.world.set(pod, null));
  }

  /** Schedules and starts a new pod, and returns the steps of its trace. */
  private start(pod: Key<"pod">): Trace["steps"] {
    const world = this.world;
    const workers = world
      .all("node")
      .filter(([, { role, state, pool }]) => role === "worker" && state === "running" && !pool);
    const node = workers[world.below(workers.length)]?.[0].slice("node/".length) ?? "";
    const service: Key<"service"> = `service/default/${getAppName(pod)}`;
    const begin = world.now;
    const steps: Trace["steps"] = [{ at: begin, what: "created", subject: pod }];

    const step = (afterMs: number, what: Trace["steps"][number]["what"], run: () => void) => {
      steps.push({
        at: begin + afterMs,
        what,
        subject: what === "endpoint" ? service : pod,
        ...(what !== "endpoint" && { node }),
      });
      world.later(afterMs, run);
    };

    world.emit({
      type: "pod-created",
      pod,
      owner: `workload/default/Deployment/${getAppName(pod)}`,
    });
    this.count(getAppName(pod));

    step(14, "scheduled", () => {
      world.change(pod, { node, status: "ContainerCreating" });
      world.emit({ type: "pod-scheduled", pod, node });
    });
    step(430, "container-started", () => {
      world.change(pod, { status: "Running" });
      world.emit({ type: "container-started", pod, container: "main" });
    });
    step(780, "ready", () => {
      world.change(pod, { ready: true });
      world.emit({ type: "pod-ready", pod });
      this.count(getAppName(pod));
    });
    step(802, "endpoint", () =>
      world.emit({ type: "endpoints-changed", service, added: [pod], removed: [] }),
    );
    return steps;
  }

  private scale(round: number): void {
    const world = this.world;
    world.later(DEPLOY_EVERY_MS, () => this.scale(round + 1));
    const leader = this.etcdLeader();
    if (!leader) return;

    const name = APPS[Math.floor(round / 2) % APPS.length]!;
    const who = { node: "cp1", user: "admin", client: "kubectl" };
    const what = {
      verb: "patch",
      resource: "deployments",
      namespace: "default",
      name,
      code: 200,
      durationMs: 7,
    };
    const request: RequestServed = {
      at: world.now,
      type: "request",
      id: `audit-${round}`,
      ...who,
      ...what,
    };
    world.emit(request);

    const subject = `workload/default/Deployment/${name}` as const;
    const desired = (world.get<"workload">(subject)?.desired ?? 0) + (round % 2 === 1 ? 1 : -1);
    world.emit({
      type: "replicaset-scaled",
      replicaSet: getReplicaSetKey(name),
      desired,
      owner: subject,
    });

    const steps: Trace["steps"] = [
      { at: world.now - 7, what: "received", subject, node: "cp1" },
      { at: world.now - 3, what: "written", subject, node: leader },
    ];
    if (round % 2 === 1) {
      steps.push(...this.start(this.create(name, "")));
    } else {
      const [pod] = world.all("pod").findLast(([key]) => getAppName(key) === name) ?? [];
      if (pod) this.remove(pod);
    }
    this.traces.set(request.id, { request, steps });
  }
}
