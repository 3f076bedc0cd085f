import { type Clock, errorMessage, type Logger, type Random, raceAbort } from "@flotilla/base";
import type { Load } from "@flotilla/chaos-experiment";
import {
  EtcdWatcher,
  execute,
  OperationChooser,
  Recording,
  validateHistory,
} from "@flotilla/checkers";
import { DeleteRangeRequest } from "@flotilla/rpc/etcd";
import type { HistoryResult } from "../measure/verdict.ts";
import type { LoadClient } from "../watch/loads.ts";
import { callAnyMember, type EtcdMembers } from "./etcd-members.ts";

const MAX_WATCHERS = 3;
const WATCH_TIMEOUT_MS = 20_000;

/**
 * etcd clients that record their operations and watch events, to be checked for linearizability and
 * watch guarantees.
 */
export class EtcdHistory {
  private readonly clock: Clock;
  private readonly random: Random;
  private readonly log: Logger;
  private readonly members: EtcdMembers;
  private readonly load: Load;
  private readonly prefix: string;
  private readonly recording: Recording;
  private readonly watchers: EtcdWatcher[] = [];
  private watching: Promise<void>[] = [];

  constructor(
    deps: { clock: Clock; random: Random; log: Logger; members: EtcdMembers },
    load: Load,
    experiment: string,
  ) {
    this.clock = deps.clock;
    this.random = deps.random;
    this.log = deps.log;
    this.members = deps.members;
    this.load = load;
    this.prefix = `/flotilla.dev/chaos/${experiment}/${load.name}/${deps.clock.now()}/`;
    this.recording = new Recording(deps.clock);
  }

  /** Starts watching the keys on different members. */
  async start(): Promise<void> {
    const first = await callAnyMember(this.clock, this.members, (client) =>
      execute(client, { kind: "get", key: this.prefix }),
    );
    const range = {
      key: this.prefix,
      end: `${this.prefix}\xff`,
      start: first.revision! + 1,
      connect: this.members.connect,
    };
    for (let i = 0; i < Math.min(MAX_WATCHERS, this.members.count); i++) {
      this.watchers.push(
        new EtcdWatcher(this.clock, this.recording, {
          ...range,
          name: `watch ${i + 1}`,
          first: i,
          log: this.log,
        }),
      );
    }
    this.watching = this.watchers.map((watcher) => watcher.run());
  }

  /**
   * Creates the load's clients. Each has its own connection, and fails over to the next member
   * after an error.
   */
  clients(): LoadClient[] {
    const isSerializable = this.load.etcd?.reads === "serializable";

    return Array.from({ length: this.load.clients }, (_, i) => {
      const name = `c${i + 1}`;
      const chooser = new OperationChooser(name, this.prefix, this.random);
      // With serializable reads, every other client is read-only, like a client that reads from its
      // nearest member.
      const onlyReads = isSerializable && i % 2 === 1;
      let member = i;
      let client = this.members.connect(member);

      return {
        attempt: async (signal) => {
          let input = chooser.choose(this.recording.nowMs());
          while (onlyReads && input.kind !== "get") input = chooser.choose(this.recording.nowMs());
          try {
            const output = await this.recording.operate(name, input, () =>
              raceAbort(signal, execute(client, input, isSerializable)),
            );
            chooser.remember(input, output);
          } catch (error) {
            client.close();
            client = this.members.connect(++member);
            throw error;
          }
        },
        finish: async () => {
          client.close();
          return undefined;
        },
      };
    });
  }

  /** Checks the recorded history. Call after all clients have stopped. */
  async check(): Promise<HistoryResult> {
    const { name } = this.load;

    try {
      const last = await this.lastWrite();
      await Promise.all(
        this.watchers.map((watcher) => watcher.waitForRevision(last, WATCH_TIMEOUT_MS)),
      );
      return this.withoutPrefix({
        name,
        ...validateHistory(this.recording.operations, this.recording.streams),
      });
    } catch (error) {
      const undecided = `the history is incomplete: ${(error as Error).message}`;
      return {
        name,
        operations: this.recording.operations.length,
        events: 0,
        violations: [],
        watches: [],
        undecided,
      };
    } finally {
      for (const watcher of this.watchers) watcher.stop();
      await Promise.all(this.watching);
      await this.removeKeys().catch((error) =>
        this.log.warn("can't delete the keys of a load", {
          prefix: this.prefix,
          error: errorMessage(error),
        }),
      );
    }
  }

  /** Strips the key prefix from all messages, for readability. */
  private withoutPrefix(result: HistoryResult): HistoryResult {
    return JSON.parse(JSON.stringify(result).replaceAll(this.prefix, "")) as HistoryResult;
  }

  /** Makes a final write, and returns its revision, which marks the end of the history. */
  private async lastWrite(): Promise<number> {
    const last = await callAnyMember(this.clock, this.members, (client, n) => {
      const input = { kind: "put", key: `${this.prefix}end`, value: `end.${n}` } as const;
      return this.recording.operate("final read", input, () => execute(client, input));
    });
    return last.revision!;
  }

  private async removeKeys(): Promise<void> {
    const request = DeleteRangeRequest.create({
      key: Buffer.from(this.prefix),
      rangeEnd: Buffer.from(`${this.prefix}\xff`, "latin1"),
    });
    await callAnyMember(this.clock, this.members, (client) =>
      client.call("/etcdserverpb.KV/DeleteRange", DeleteRangeRequest.encode(request).finish()),
    );
  }
}
