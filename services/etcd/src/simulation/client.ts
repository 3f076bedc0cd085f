import {
  execute,
  type KvInput,
  type KvOutput,
  type Operation,
  type WatchedEvent,
  type WatchStream,
} from "@flotilla/checkers";
import * as rpc from "@flotilla/rpc/etcd";
import type { Event } from "@flotilla/rpc/etcd/kv";
import { callOnce, frame } from "@flotilla/rpc/transport";
import type { SimConnection } from "../virtual/connection.ts";
import type { SimNetwork } from "../virtual/network.ts";
import type { Simulator } from "../virtual/simulator.ts";

const KEYS = ["a", "b", "c"];
const CALL_TIMEOUT_MS = 2500;
const THINK_MS = [2, 80] as const;
/** Some values are this long, so that log segments fill up and slow watchers fall behind. */
const LONG_BYTES = 1500;

/** What watchers watch: usually everything. */
const WATCHED: readonly Pick<WatchStream, "key" | "end" | "noPut" | "noDelete">[] = [
  { key: "\0", end: "\0" },
  { key: "\0", end: "\0" },
  { key: "\0", end: "\0" },
  { key: "a" },
  { key: "b", end: "m" },
  { key: "\0", end: "\0", noPut: true },
  { key: "\0", end: "\0", noDelete: true },
];
const FILTERS = rpc.WatchCreateRequest_FilterType;
/** How often watchers send progress requests. */
const PROGRESS_MS = [50, 1000] as const;

/** Everything that the clients have done and seen, for the checks at the end. */
export class Recording {
  readonly operations: Operation<KvInput, KvOutput>[] = [];
  readonly watches: (WatchStream & {
    responses: { revision: number; events: WatchedEvent[]; fragment?: boolean }[];
  })[] = [];
  private stamp = 0;

  /** Returns the next logical timestamp. Each call and each response gets its own. */
  tick(): number {
    return ++this.stamp;
  }
}

/**
 * A client that runs one operation at a time on a random member. After a failure it chooses a
 * member again.
 */
export class SimClient {
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  readonly name: string;
  private readonly urls: () => readonly string[];
  private readonly recording: Recording;
  private connection: SimConnection | undefined;
  private serial = 0;
  private stopped = false;
  /** The last known value of each key, which compare-and-swap operations use. */
  private readonly lastKnown = new Map<string, { value: string | null; mod: number }>();
  completed = 0;
  /** A multiplier for the client's think time between two operations. */
  thinkFactor = 1;

  constructor(
    simulator: Simulator,
    network: SimNetwork,
    name: string,
    urls: () => readonly string[],
    recording: Recording,
  ) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.urls = urls;
    this.recording = recording;
  }

  stop(): void {
    this.stopped = true;
  }

  async run(): Promise<void> {
    while (!this.stopped) {
      await this.simulator.sleep(this.simulator.between(...THINK_MS) * this.thinkFactor);
      if (!this.connection?.usable) {
        this.connection = this.network.connect(this.name, this.simulator.pick(this.urls()));
      }
      if (this.connection) await this.runOperation(this.connection);
    }
    this.connection?.close();
  }

  private async runOperation(connection: SimConnection): Promise<void> {
    const { recording, simulator } = this;
    const input = this.choose();
    const call = recording.tick();

    const client = {
      call: (path: string, request: Uint8Array) => callOnce(connection, path, request),
    };
    const timeout = simulator.sleep(CALL_TIMEOUT_MS).then((): undefined => undefined);
    const output = await Promise.race([
      execute(client, input).catch((): undefined => undefined),
      timeout,
    ]);

    recording.operations.push({
      client: this.name,
      call,
      return: output ? recording.tick() : Infinity,
      input,
      output,
    });
    simulator.note(
      this.name,
      `${input.kind} ${"key" in input ? input.key : input.compare[0]!.key} ${output ? `at ${output.revision}` : "indeterminate"}`,
    );

    if (!output) {
      connection.close();
      return;
    }
    this.completed++;
    if (input.kind === "get" && output.kind === "get") {
      this.lastKnown.set(input.key, { value: output.value, mod: output.mod ?? 0 });
    }
  }

  private choose(): KvInput {
    const { simulator } = this;
    const key = simulator.pick(KEYS);
    const value = () => {
      const text = `${this.name}-${++this.serial}`;
      return simulator.chance(0.1) ? text.padEnd(LONG_BYTES, ".") : text;
    };
    const roll = simulator.random.next();
    if (roll < 0.35) return { kind: "get", key };
    if (roll < 0.75) return { kind: "put", key, value: value() };
    if (roll < 0.8) return { kind: "delete", key };
    const last = this.lastKnown.get(key);
    const compare = [{ key, target: "mod" as const, operand: last?.mod ?? 0 }];
    // Sometimes the transaction writes a second key, so that the checkers can tell whether a
    // revision is atomic.
    const second = simulator.pick(KEYS.filter((k) => k !== key));
    const success = [
      { kind: "put" as const, key, value: value() },
      ...(simulator.chance(0.3) ? [{ kind: "put" as const, key: second, value: value() }] : []),
    ];
    return { kind: "txn", compare, success, failure: [{ kind: "get", key }] };
  }
}

/** Watches some or all keys. After a failure it continues at the revision where it was. */
export class SimWatcher {
  private readonly simulator: Simulator;
  private readonly network: SimNetwork;
  readonly name: string;
  private readonly urls: () => readonly string[];
  private readonly recording: Recording;
  private stopped = false;
  private connection: SimConnection | undefined;
  /** The first revision that the watcher has not seen yet. */
  next = 2;

  constructor(
    simulator: Simulator,
    network: SimNetwork,
    name: string,
    urls: () => readonly string[],
    recording: Recording,
  ) {
    this.simulator = simulator;
    this.network = network;
    this.name = name;
    this.urls = urls;
    this.recording = recording;
  }

  stop(): void {
    this.stopped = true;
    this.connection?.close();
  }

  async run(): Promise<void> {
    while (!this.stopped) {
      await this.simulator.sleep(this.simulator.between(...THINK_MS));
      this.connection = this.network.connect(this.name, this.simulator.pick(this.urls()));
      if (this.connection) await this.watch(this.connection);
    }
  }

  /** Closes the connection, so that the watcher continues at another member. */
  move(): void {
    this.connection?.close();
  }

  private watch(connection: SimConnection): Promise<void> {
    const { simulator, recording } = this;
    const responses: { revision: number; events: WatchedEvent[]; fragment?: boolean }[] = [];
    const spec = simulator.pick(WATCHED);
    recording.watches.push({
      name: `${this.name}#${recording.watches.length}`,
      start: this.next,
      ...spec,
      responses,
    });

    return new Promise((resolve) => {
      const call = connection.call(
        { path: "/etcdserverpb.Watch/Watch", metadata: {} },
        {
          onMessage: (m) => this.handleResponse(rpc.WatchResponse.decode(m), responses, call),
          onClose: () => resolve(),
        },
      );

      const requestProgress = () => {
        if (!connection.usable) return;
        call.write(
          frame(
            rpc.WatchRequest.encode({
              requestUnion: { $case: "progressRequest", value: {} },
            }).finish(),
          ),
          false,
        );
        simulator.after(simulator.between(...PROGRESS_MS), requestProgress);
      };

      simulator.after(simulator.between(...PROGRESS_MS), requestProgress);

      const value = rpc.WatchCreateRequest.create({
        key: Buffer.from(spec.key),
        rangeEnd: Buffer.from(spec.end ?? ""),
        filters: [
          ...(spec.noPut ? [FILTERS.NOPUT] : []),
          ...(spec.noDelete ? [FILTERS.NODELETE] : []),
        ],
        startRevision: this.next,
        prevKv: true,
        progressNotify: true,
        fragment: true,
      });
      call.write(
        frame(
          rpc.WatchRequest.encode({ requestUnion: { $case: "createRequest", value } }).finish(),
        ),
        false,
      );
    });
  }

  private handleResponse(
    r: rpc.WatchResponse,
    responses: { revision: number; events: WatchedEvent[]; fragment?: boolean }[],
    call: { cancel(): void },
  ): void {
    if (r.canceled) {
      // The missing revisions have been compacted, so the watcher continues after them.
      if (r.compactRevision > 0) this.next = r.compactRevision;
      return call.cancel();
    }
    if (r.created) return;
    const { revision } = r.header!;
    responses.push({ revision, events: r.events.map(toWatchedEvent), fragment: r.fragment });
    const last = r.events.at(-1)?.kv?.modRevision;
    if (last === undefined) {
      this.next = Math.max(this.next, revision + 1);
    } else if (!r.fragment) {
      this.next = Math.max(this.next, last + 1);
    }
    this.simulator.note(
      this.name,
      r.events.length > 0 ? `sees up to ${last}` : `gets a progress notification at ${revision}`,
    );
  }
}

const text = (bytes: Uint8Array) => Buffer.from(bytes).toString("latin1");

/**
 * Returns an event for the checker. `prev` is left out if a compaction may have removed the
 * previous value.
 */
function toWatchedEvent({ type, kv, prevKv }: Event): WatchedEvent {
  const prev = prevKv ? { prev: text(prevKv.value) } : kv!.version === 1 ? { prev: null } : {};
  const base = { key: text(kv!.key), mod: kv!.modRevision, ...prev };
  return type === 1
    ? { type: "delete", ...base }
    : { type: "put", value: text(kv!.value), ...base };
}
