import { ConfigMaps, isExpired } from "@flotilla/api";
import { assert, type Clock, errorMessage, type Logger, sleep, waitFor } from "@flotilla/base";
import {
  checkWatch,
  EtcdWatcher,
  execute,
  Recording,
  type WatchedEvent,
  type WatchResponse,
  type WatchStream,
} from "@flotilla/checkers";
import type { ApiClient } from "@flotilla/client";
import type { HistoryResult } from "../measure/verdict.ts";
import { EXPERIMENT_LABEL, NAMESPACE } from "../watch/loads.ts";
import { callAnyMember, type EtcdMembers } from "./etcd-members.ts";

const WATCHERS = 2;
const RETRY_MS = 50;
const POLL_INTERVAL_MS = 50;
const CATCH_UP_TIMEOUT_MS = 20_000;
const KEYS = `/registry/configmaps/${NAMESPACE}/`;

/**
 * Watches an experiment's ConfigMaps on the API servers and in etcd. The etcd watch is the source
 * of truth for detecting missing, duplicate or reordered events.
 */
export class ApiWatches {
  private readonly clock: Clock;
  private readonly log: Logger;
  private readonly connectApi: () => ApiClient;
  private readonly labelSelector: string;
  private readonly prefix: string;
  private readonly reference: Recording;
  private readonly members: EtcdMembers;
  private etcd: EtcdWatcher | undefined;
  private readonly streams: WatchStream[][] = [];
  private readonly stopped = new AbortController();
  private running: Promise<void>[] = [];

  constructor(
    deps: { clock: Clock; log: Logger; connectApi: () => ApiClient; members: EtcdMembers },
    experiment: string,
  ) {
    this.clock = deps.clock;
    this.log = deps.log;
    this.connectApi = deps.connectApi;
    this.members = deps.members;
    this.labelSelector = `${EXPERIMENT_LABEL}=${experiment}`;
    this.prefix = `${KEYS}chaos-${experiment}-`;
    this.reference = new Recording(deps.clock);
  }

  /** Starts the watches. Call it before the first ConfigMap is created. */
  async start(): Promise<void> {
    const { revision } = await callAnyMember(this.clock, this.members, (client) =>
      execute(client, { kind: "get", key: this.prefix }),
    );
    const range = { key: this.prefix, end: `${this.prefix}\xff`, start: revision! + 1 };
    this.etcd = new EtcdWatcher(this.clock, this.reference, {
      name: "etcd",
      ...range,
      connect: this.members.connect,
      first: 0,
      log: this.log,
    });
    for (let i = 0; i < WATCHERS; i++) this.streams.push([]);
    this.running = [
      this.etcd.run(),
      ...this.streams.map((streams, i) => this.watchLoop(`API watch ${i + 1}`, streams)),
    ];
  }

  /** Compares the API watches with etcd's. Call it after all writes have stopped. */
  async check(): Promise<HistoryResult> {
    const etcd = this.etcd;
    assert(etcd, "start() was called");

    await sleep(this.clock, RETRY_MS); // the last events may be in flight
    const polling = { timeoutMs: CATCH_UP_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
    await waitFor(this.clock, polling, () => haveCaughtUp(etcd.shown, this.streams));

    this.stopped.abort();
    etcd.stop();
    await Promise.all(this.running);

    const until = etcd.shown;
    const history = this.reference.streams
      .flatMap(({ responses }) => responses)
      .flatMap(({ events }) => events.map(withoutValue));
    const all = this.streams.flatMap((streams) =>
      streams.map((stream, i) => (i === streams.length - 1 ? { ...stream, until } : stream)),
    );
    const watches = [
      ...this.streams
        .map((streams, i) => ({ streams, number: i + 1 }))
        .filter(({ streams }) => streams.length === 0)
        .map(({ number }) => `API watch ${number} could never be started`),
      ...all
        .map((stream) => checkWatch(stream, history))
        .filter((violation) => violation !== undefined),
    ];

    return {
      name: "API server watches",
      operations: 0,
      events: history.length,
      violations: [],
      watches,
    };
  }

  /** Resumes the watch from its last resourceVersion, and only relists if that has expired. */
  private async watchLoop(name: string, streams: WatchStream[]): Promise<void> {
    const { signal } = this.stopped;
    const options = { namespace: NAMESPACE, labelSelector: this.labelSelector, signal };
    let next: number | undefined;

    while (!signal.aborted) {
      const api = this.connectApi();
      try {
        next ??= Number((await api.list(ConfigMaps, options)).resourceVersion) + 1;
        const responses: WatchResponse[] = [];
        streams.push({
          name: `${name}/${streams.length}`,
          key: this.prefix,
          end: `${this.prefix}\xff`,
          start: next,
          responses,
        });

        for await (const event of api.watch(ConfigMaps, {
          ...options,
          resourceVersion: String(next - 1),
          allowBookmarks: true,
        })) {
          const revision = Number(
            event.type === "BOOKMARK"
              ? event.resourceVersion
              : event.object.metadata.resourceVersion,
          );
          const events: WatchedEvent[] =
            event.type === "BOOKMARK"
              ? []
              : [
                  {
                    type: event.type === "DELETED" ? "delete" : "put",
                    key: KEYS + event.object.metadata.name,
                    mod: revision,
                  },
                ];
          responses.push({ revision, events });
          next = revision + 1;
        }
      } catch (error) {
        // Faults break watches. `check` detects any missed events.
        this.log.debug("watch failed", { name, error: errorMessage(error) });
        if (isExpired(error)) next = undefined;
      } finally {
        api.close();
      }
      await sleep(this.clock, RETRY_MS, signal);
    }
  }
}

/**
 * Returns whether all watches have caught up with each other, so that they can be compared. Any of
 * them may lag, including the etcd watch, which must fail over if its member was killed.
 * @param etcdRevision the latest revision delivered by the etcd watch
 * @param watchers the streams of each API watcher
 */
export function haveCaughtUp(
  etcdRevision: number,
  watchers: readonly (readonly WatchStream[])[],
): boolean {
  const revisions = (streams: readonly WatchStream[]) =>
    streams.flatMap(({ responses, start }) => responses.at(-1)?.revision ?? start - 1);
  const changed = (streams: readonly WatchStream[]) =>
    streams.flatMap(
      ({ responses }) => responses.findLast(({ events }) => events.length > 0)?.revision ?? 0,
    );
  return watchers.every(
    (streams) =>
      Math.max(0, ...revisions(streams)) >= etcdRevision &&
      Math.max(0, ...changed(streams)) <= etcdRevision,
  );
}

/**
 * Reduces an event to its type, key and revision, since API servers store objects in their own
 * encoding.
 */
const withoutValue = ({ type, key, mod }: WatchedEvent): WatchedEvent => ({ type, key, mod });
