/** The faults, which repeat in a cycle and don't overlap. */
const FAULTS = [
  "kill etcd-leader",
  "kill scheduler-leader",
  "partition cp1 cp2 for 5s",
  "kill controller-manager-leader",
  "pause etcd@cp3 for 5s",
  "kill apiserver@cp2",
  "kill kubelet@worker1",
  "stop worker3",
  "start worker3",
];
const EVERY_SECONDS = 12;

const containers = [
  { name: "one", image: "busybox", command: ["sh", "-c", "echo begins; sleep 20"] },
];
/** Three new pods every minute, which are deleted a minute after they finish. */
const VISITORS = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "visitors" },
  spec: {
    schedule: "* * * * *",
    jobTemplate: {
      spec: {
        parallelism: 3,
        completions: 3,
        ttlSecondsAfterFinished: 60,
        template: { spec: { restartPolicy: "Never", containers } },
      },
    },
  },
};
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas: 6,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: { containers: [{ name: "web", image: "nginx" }] },
    },
  },
};

/**
 * Returns a scenario of this length with constant component failures and pod churn.
 * @param speed the ratio of cluster time to real time, if the browser can keep up
 */
export function busyHour(minutes: number, speed: number): string {
  const steps = Array.from(
    { length: (minutes * 60) / EVERY_SECONDS },
    (_, at) => `after ${EVERY_SECONDS}s ${FAULTS[at % FAULTS.length]}`,
  );
  return JSON.stringify({ speed, objects: [WEB, VISITORS], steps });
}
