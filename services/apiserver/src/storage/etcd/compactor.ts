import type { Clock, Logger, Timer } from "@flotilla/base";
import {
  Compare_CompareResult,
  Compare_CompareTarget,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from "@flotilla/rpc/etcd";
import type { EtcdClient } from "./client.ts";
import { getRevision } from "./requests.ts";

const KEY = Buffer.from("compact_rev_key");

/**
 * Deletes etcd's history that is older than one interval. All replicas use the same key to agree on
 * who compacts, and its version counts the rounds. In each round only one replica can write the
 * key, and that replica compacts (upstream's storage/etcd3 compactor):
 *
 *   round 7: replica a writes the key (version 7 → 8), and compacts up to the revision that it saw in round 6
 *            replica b fails to write it, reads the version 8, and retries in the next round
 */
export class Compactor {
  private readonly client: Pick<EtcdClient, "txn" | "compact">;
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly intervalMs: number;
  private timer: Timer | undefined;
  private round = 0;
  private revision = 0;

  constructor(
    client: Pick<EtcdClient, "txn" | "compact">,
    clock: Clock,
    log: Logger,
    intervalMs: number,
  ) {
    this.client = client;
    this.clock = clock;
    this.log = log;
    this.intervalMs = intervalMs;
  }

  start(): void {
    if (this.intervalMs > 0) {
      this.timer = this.clock.setInterval(() => void this.run(), this.intervalMs);
    }
  }

  stop(): void {
    this.timer?.cancel();
  }

  private async run(): Promise<void> {
    try {
      await this.compact();
    } catch (error) {
      this.log.warn("failed to compact etcd", { error: (error as Error).message });
    }
  }

  private async compact(): Promise<void> {
    const { response } = await this.client.txn(
      TxnRequest.create({
        compare: [
          {
            result: Compare_CompareResult.EQUAL,
            target: Compare_CompareTarget.VERSION,
            key: KEY,
            targetUnion: { $case: "version", value: this.round },
          },
        ],
        success: [
          {
            request: {
              $case: "requestPut",
              value: PutRequest.create({ key: KEY, value: Buffer.from(String(this.revision)) }),
            },
          },
        ],
        failure: [{ request: { $case: "requestRange", value: RangeRequest.create({ key: KEY }) } }],
      }),
    );

    const before = this.revision;
    this.revision = getRevision(response);
    if (!response.succeeded) {
      const [first] = response.responses;
      const kv =
        first?.response?.$case === "responseRange" ? first.response.value.kvs[0] : undefined;
      this.round = kv?.version ?? 0;
      return;
    }

    this.round++;
    if (before === 0) return;
    await this.client.compact(before);
    this.log.debug("compacted etcd", { revision: before });
  }
}
