import { Counter, Gauge, Histogram, type Registry } from "prom-client";

/** client-go's buckets, from 10 nanoseconds to 10 seconds. */
const BUCKETS_SECONDS = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10];

/**
 * Registers client-go's metrics of work queues.
 * @returns a function that creates the recorder of the queue with this name. Queues with the same
 *   name share their series
 */
export function registerWorkQueueMetrics(registry: Registry) {
  const common = { labelNames: ["name"], registers: [registry] };
  const histogram = (name: string, help: string) =>
    new Histogram({ name, help, buckets: BUCKETS_SECONDS, ...common });

  const depth = new Gauge({
    name: "workqueue_depth",
    help: "Keys that wait in the queue.",
    ...common,
  });
  const adds = new Counter({
    name: "workqueue_adds_total",
    help: "Keys that were added to the queue.",
    ...common,
  });
  const retries = new Counter({
    name: "workqueue_retries_total",
    help: "Keys that were added again after a failure.",
    ...common,
  });

  const waits = histogram(
    "workqueue_queue_duration_seconds",
    "How long a key waits in the queue, in seconds.",
  );
  const work = histogram(
    "workqueue_work_duration_seconds",
    "How long it takes to process a key, in seconds.",
  );

  return (name: string) => {
    const labels = { name };
    // The series exist from the start, so that rate() sees the first increase.
    for (const metric of [depth, adds, retries]) metric.inc(labels, 0);

    return {
      added(): void {
        adds.inc(labels);
        depth.inc(labels);
      },
      taken(waitedSeconds: number): void {
        depth.dec(labels);
        waits.observe(labels, waitedSeconds);
      },
      dropped: (count: number): void => depth.dec(labels, count),
      retried: (): void => retries.inc(labels),
      processed: (seconds: number): void => work.observe(labels, seconds),
    };
  };
}
