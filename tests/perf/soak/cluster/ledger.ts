import { Redis } from "../../../../examples/dockercoins/shared/redis.ts";

/** A Redis that fsyncs every write before acknowledging it. */
export const LEDGER = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ledger}
spec:
  serviceName: ledger
  selector: {matchLabels: {app: ledger}}
  template:
    metadata: {labels: {app: ledger}}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: redis
          image: dockercoins/redis:v0.1
          command: [/bin/redis-server, /etc/redis.conf, --dir, /data, --appendonly, "yes", --appendfsync, always]
          readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: ledger}
spec: {type: NodePort, selector: {app: ledger}, ports: [{port: 6379}]}
`;

const POLL_INTERVAL_MS = 50;
const KEYS_AT_ONCE = 500;

/**
 * Writes numbered keys into Redis, one after another, and remembers which of them were
 * acknowledged.
 */
export class LedgerClient {
  readonly acknowledged: number[] = [];
  failures = 0;
  private readonly redis: Redis;
  private stopped = false;
  private running: Promise<void> | undefined;

  constructor(host: string, port: number) {
    this.redis = new Redis(host, port);
  }

  start(): void {
    this.running = this.write();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.running;
  }

  /**
   * Returns the acknowledged numbers whose keys are missing or have another value.
   * @throws Error if Redis doesn't respond
   */
  async lost(): Promise<number[]> {
    const lost: number[] = [];
    for (let i = 0; i < this.acknowledged.length; i += KEYS_AT_ONCE) {
      const numbers = this.acknowledged.slice(i, i + KEYS_AT_ONCE);
      const values = await Promise.all(
        numbers.map((number) => this.redis.call("GET", getEntryKey(number))),
      );
      lost.push(...numbers.filter((number, n) => values[n] !== String(number)));
    }
    return lost;
  }

  private async write(): Promise<void> {
    for (let number = 1; !this.stopped; number++) {
      try {
        if ((await this.redis.call("SET", getEntryKey(number), number)) === "OK") {
          this.acknowledged.push(number);
        }
      } catch {
        this.failures += 1; // the write may have taken effect or not
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
  }
}

const getEntryKey = (number: number): string => `entry:${number}`;
