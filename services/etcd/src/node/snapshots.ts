import type { Logger } from "@flotilla/base";
import { Reader } from "@flotilla/base/protobuf/reader.ts";
import type { InstallSnapshot, NodeId, SnapshotMeta } from "@flotilla/raft";
import { Code, RpcError } from "@flotilla/rpc";
import type { StreamCall } from "@flotilla/rpc/transport";
import { frame, Writer } from "@flotilla/rpc/transport";
import { readMessage, writeMessage } from "../peer/codec.ts";
import { PEER_PATH } from "../peer/peer.ts";
import type { PeerTransport } from "../peer/transport.ts";
import type { Replica } from "./replica.ts";
import { exportSnapshot, SnapshotImporter } from "./snapshot.ts";
import type { SnapshotFiles, SnapshotWriter } from "./snapshot-files.ts";
import type { StateMachine } from "./state-machine.ts";

/**
 * Bounds the in-memory log. Beyond this, its older half is compacted. The rest lets slightly
 * lagging followers catch up without a snapshot.
 */
const MAX_LOG_ENTRIES = 20_000;
const MAX_LOG_BYTES = 24 << 20;

export interface SnapshotsOptions {
  readonly replica: Replica;
  readonly files: SnapshotFiles;
  readonly peers: PeerTransport;
  readonly log: Logger;
  readonly clusterId: string;
  readonly snapshotCount: number;
  readonly minTtlSeconds: number;
  readonly purgeWal: (index: number) => void;
  readonly defer: (fn: () => void) => void;
  /** The index of the snapshot from which this member has started. */
  readonly from: number;
  /** The most entries to keep in memory (default 20,000). */
  readonly maxLogEntries?: number | undefined;
}

/**
 * Writes a snapshot to disk every `snapshotCount` entries, sends snapshots to followers that need
 * one, and receives them from the leader. All of this is done in small chunks, so that it doesn't
 * block the event loop.
 */
export class Snapshots {
  private readonly options: SnapshotsOptions;
  private last: number;
  private writing = false;
  private readonly sending = new Set<NodeId>();
  /** A snapshot that was received from the leader, until Raft accepts it. */
  private received: { index: number; stateMachine: StateMachine } | undefined;

  constructor(options: SnapshotsOptions) {
    this.options = options;
    this.last = options.from;
  }

  /** Writes a snapshot if enough entries have been applied since the last one. */
  applied(): void {
    const { replica, snapshotCount, log } = this.options;
    this.trimLog();
    if (this.writing || replica.stateMachine.applied - this.last < snapshotCount) return;
    this.writing = true;
    this.write()
      .catch((error) => log.error("snapshot failed", { error }))
      .finally(() => {
        this.writing = false;
      });
  }

  /**
   * Drops old entries from memory. They are still on disk, and a follower that needs them gets a
   * snapshot instead.
   */
  private trimLog(): void {
    const { node, stateMachine } = this.options.replica;
    const { offset, bytes } = node.log;
    const count = stateMachine.applied - offset;
    if (
      count > (this.options.maxLogEntries ?? MAX_LOG_ENTRIES) ||
      (bytes > MAX_LOG_BYTES && count > 1)
    ) {
      node.compact(offset + (count >> 1));
    }
  }

  private meta(): SnapshotMeta {
    const { stateMachine, node } = this.options.replica;
    return { index: stateMachine.applied, term: stateMachine.appliedTerm, conf: node.conf };
  }

  private async write(): Promise<void> {
    const { replica, files, log, purgeWal, clusterId } = this.options;
    const meta = this.meta();
    this.last = meta.index;
    const chunks = exportSnapshot(replica.stateMachine, meta, clusterId);
    try {
      await this.copy(chunks, await files.create(meta.index, meta.term));
    } finally {
      chunks.return(undefined);
    }
    const oldest = files.prune();
    purgeWal(oldest);
    log.info("snapshot written", {
      index: meta.index,
      revision: replica.stateMachine.store.revision,
    });
  }

  private async copy(chunks: Generator<Buffer>, file: SnapshotWriter): Promise<void> {
    try {
      for (const chunk of chunks) {
        await file.write(chunk);
        await this.yield();
      }
      await file.commit();
    } catch (error) {
      await file.abort();
      throw error;
    }
  }

  /** Sends the current state to a follower that needs compacted entries. */
  send(message: InstallSnapshot): void {
    const { to } = message;
    const { replica, log } = this.options;
    if (this.sending.has(to)) return;
    this.sending.add(to);
    const meta = this.meta();
    this.stream({ ...message, snapshot: meta })
      .then(
        () => {
          log.info("snapshot sent", { to, index: meta.index });
          replica.node.reportSnapshot(to, meta.index);
        },
        (error) => {
          log.warn("failed to send snapshot", { to, error: (error as Error).message });
          replica.node.reportSnapshot(to, undefined);
        },
      )
      .finally(() => {
        this.sending.delete(to);
        replica.schedule();
      });
  }

  private async stream(message: InstallSnapshot): Promise<void> {
    const { peers, replica, clusterId } = this.options;
    const connection = peers.connection(message.to);
    if (!connection) throw new Error("not connected");

    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // prevents an unhandled rejection, since the promise is awaited only at the end
    promise.catch(() => {});
    let closed = false;
    const call = connection.call(
      { path: `${PEER_PATH}/InstallSnapshot`, metadata: { "flotilla-cluster-id": clusterId } },
      {
        onMessage() {},
        onClose(error) {
          closed = true;
          error ? reject(error) : resolve();
        },
      },
    );

    const head = new Writer();
    head.message(0x0a, () => writeMessage(head, message));
    call.write(frame(head.finish()), false);

    const chunks = exportSnapshot(replica.stateMachine, message.snapshot, clusterId);
    for (const chunk of chunks) {
      if (closed) {
        chunks.return(undefined);
        break;
      }
      // Backpressure: the next chunk is encoded only after this one has been sent, so that a slow
      // follower costs no memory.
      const framed = frame(new Writer(chunk.length + 16).bytes(0x12, chunk).finish());
      await new Promise<void>((written) => call.write(framed, false, written));
      await this.yield();
    }

    call.write(Buffer.alloc(0), true);
    await promise;
  }

  /**
   * Receives a snapshot from the leader. It is written to disk, loaded into a new state machine,
   * and then passed to Raft. If the call closes early, the file is removed.
   */
  receive(call: StreamCall): void {
    const { files, replica, log } = this.options;
    let message: InstallSnapshot | undefined;
    let file: SnapshotWriter | undefined;
    let closed = false;
    const importer = new SnapshotImporter(
      this.options.minTtlSeconds,
      this.options.replica.stateMachine.values,
    );

    let work: Promise<void> = Promise.resolve();
    const enqueue = (step: () => Promise<void>) => {
      work = work.then(() => (closed ? undefined : step()));
      work.catch((error) => call.fail(error));
    };

    call.onMessage = (bytes) => {
      // The connection reuses the memory of the frame, so the chunk is copied.
      const chunk = Buffer.from(bytes);
      enqueue(async () => {
        const r = new Reader(chunk);
        for (let tag = r.tag(); tag !== 0; tag = r.tag()) {
          if (tag === 0x0a) {
            const m = readMessage(r.message());
            if (m.type !== "snapshot") throw new RpcError(Code.INVALID_ARGUMENT, "not a snapshot");
            message = m;
            file = await files.create(m.snapshot.index, m.snapshot.term);
          } else if (tag === 0x12 && file) {
            const record = r.bytes();
            await file.write(record);
            for (let at = importer.read(record, 0); at !== 0;) at = importer.read(record, at);
          } else {
            r.skip(tag);
          }
        }
      });
    };

    call.onEnd = () =>
      enqueue(async () => {
        if (!message || !file || !importer.complete) {
          throw new RpcError(Code.DATA_LOSS, "the snapshot is incomplete");
        }
        await file.commit();
        file = undefined;

        const { index } = message.snapshot;
        log.info("snapshot received", { index });
        replica.step([message]);
        // Raft has rejected the snapshot if its log doesn't begin there now. An earlier one may
        // still be waiting for the next Ready.
        if (replica.node.log.offset === index) {
          this.received?.stateMachine.store.discard();
          this.received = { index, stateMachine: importer.stateMachine };
        }

        call.send(Buffer.alloc(0));
        call.end();
      });

    call.onClose = () => {
      closed = true;
      // The last step may still be writing to the file.
      const cleanUp = () => {
        if (
          this.received?.stateMachine !== importer.stateMachine &&
          replica.stateMachine.store !== importer.stateMachine.store
        ) {
          importer.stateMachine.store.discard();
        }
        return file?.abort();
      };

      work
        .then(cleanUp, cleanUp)
        .catch((error) =>
          log.warn("failed to remove snapshot", { error: (error as Error).message }),
        );
    };
  }

  takeInstalled(index: number): StateMachine {
    const { received } = this;
    if (received?.index !== index) {
      throw new Error(`Raft accepted a snapshot at ${index} that was not received`);
    }
    this.received = undefined;
    this.last = index;
    return received.stateMachine;
  }

  private yield(): Promise<void> {
    return new Promise((resolve) => this.options.defer(resolve));
  }
}
