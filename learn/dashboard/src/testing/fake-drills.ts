import type {
  DrillCommand,
  Drills,
  DrillUpdate,
  DrillView,
} from "@flotilla/exercises/drills/view.ts";
import type { WebSocket } from "ws";
import type { FakeCluster } from "./fake-cluster.ts";

const TOPICS: Drills["topics"] = [
  { name: "workloads", title: "Workloads", causes: 14, available: 14, solved: 3 },
  { name: "networking", title: "Services and networking", causes: 18, available: 18, solved: 1 },
  { name: "storage", title: "Storage", causes: 7, available: 7, solved: 0 },
  { name: "etcd", title: "etcd", causes: 6, available: 0, solved: 0 },
];
const ELAPSED_MS = 245_000;

const BROKEN = {
  state: "broken",
  seed: 4711,
  level: 2,
  topic: "networking",
  namespace: "default",
  ticket: ["Customers only get an error from `web` since this morning."],
  application: "`web` reads from `redis`. Keep its data.",
  elapsedMs: ELAPSED_MS,
  points: 90,
  hints: ["Does the Service have endpoints?"],
  hasMoreHints: true,
  lastCheck: [
    { stage: "symptoms", text: "The site responds", passed: false },
    { stage: "symptoms", text: "All pods are ready", passed: true },
  ],
} satisfies Partial<DrillView>;

const CAUSE = {
  name: "service-selector",
  title: "A Service's selector matches no pods",
  explanation: "The Service selected `app=redis-prod`, but the pods have the label `app=redis`.",
  break: "kubectl set selector service redis app=redis-prod",
  solution: "kubectl set selector service redis app=redis",
  named: false,
  source: { title: "CKA curriculum" },
};

/**
 * One drill for screenshots, which is four minutes old as soon as it has started, and can only be
 * given up.
 */
export class FakeDrills {
  private readonly cluster: FakeCluster;
  private readonly now: () => number;
  private drill: DrillView | undefined;

  constructor(cluster: FakeCluster, now: () => number) {
    this.cluster = cluster;
    this.now = now;
  }

  connect(socket: WebSocket): void {
    const send = (update: DrillUpdate) => socket.send(JSON.stringify(update));
    const show = () =>
      send({
        drills: {
          student: "ana",
          topics: TOPICS,
          ...(this.drill && { drill: this.drill, health: "down" }),
        },
      });
    socket.on("message", (text) => {
      const { action } = JSON.parse(String(text)) as DrillCommand;
      if (action === "start") {
        this.start();
      } else if (action === "give-up") {
        this.giveUp();
      } else if (action === "stop") {
        this.set(undefined);
      } else {
        return send({ problem: `the fake server has no command "${action}"` });
      }
      show();
    });
    show();
  }

  start(): void {
    this.set({ ...BROKEN, startedMs: this.now() - ELAPSED_MS });
  }

  giveUp(): void {
    const startedMs = this.now() - ELAPSED_MS;
    const actions = [
      { atMs: startedMs + 95_000, text: "delete pods/redis-7d4b9c6f5-zq29j -n default" },
    ];
    const debrief = { causes: [CAUSE], wrongChoices: [], actions };
    this.set({ ...BROKEN, startedMs, points: 0, state: "finished", outcome: "gave-up", debrief });
  }

  private set(drill: DrillView | undefined): void {
    this.drill = drill;
    this.cluster.lock(drill?.state === "broken");
  }
}
