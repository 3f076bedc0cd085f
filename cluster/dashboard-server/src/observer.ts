import type { Clock, Logger, Random, Timer } from "@flotilla/base";
import {
  type ClusterEvent,
  LiveTable,
  listEntries,
  Recording,
  type SegmentFiles,
} from "@flotilla/recording";
import type { Collector, Sources } from "./collector.ts";
import { type FrameListener, FrameStream, type ViewerSocket } from "./http/stream.ts";
import { Poller } from "./poller.ts";
import { UnlistedPods } from "./unlisted-pods.ts";

/** Changes are batched for this long. */
const FRAME_MS = 50;
/**
 * A browser's work for a frame grows with the table, so a larger table has fewer frames: two per
 * second with 10,000 entries.
 */
const FRAME_MS_PER_ENTRY = 0.05;
/** After one of these events, collectors poll faster for a while. */
const DISRUPTIVE_EVENTS = new Set<ClusterEvent["type"]>([
  "fault-started",
  "fault-ended",
  "acted",
  "process-exited",
  "node-changed",
  "role-changed",
]);

export interface ObserverDeps {
  clock: Clock;
  random: Random;
  log: Logger;
  files: (stream: "frames" | "objects" | "events") => SegmentFiles;
  /**
   * Returns a multiplier for poll intervals while nothing happens. Simulated time may pass faster
   * than real time.
   */
  pace?: () => number;
  /** Whether a drill is running. */
  isLocked?: () => boolean;
}

/** Observes a cluster, and sends each change to the recording and to connected browsers. */
export class Observer {
  readonly live = new LiveTable(() => this.changed());
  readonly nodes: Sources["nodes"] = new Map();
  readonly unlisted = new UnlistedPods(this.live);
  readonly recording: Recording;
  private readonly deps: ObserverDeps;
  private readonly poller: Poller;
  private readonly stream: FrameStream;
  private timer: Timer | undefined;
  private lost = 0;

  /** @param bytesMax the recording's size limit */
  constructor(deps: ObserverDeps, bytesMax?: number) {
    const { clock, log, files, pace } = deps;
    this.deps = deps;
    this.recording = new Recording(files, () => this.live.table, bytesMax);
    this.poller = new Poller(clock, log, pace);
    this.stream = new FrameStream(clock, this.live);
  }

  /** Starts streaming to a browser. */
  addViewer(socket: ViewerSocket): void {
    socket.on("close", this.poller.watch());
    this.stream.add(socket);
  }

  /** Streams to a dashboard in this process. Returns a function that unsubscribes. */
  subscribe(listener: FrameListener): () => void {
    const unwatch = this.poller.watch();
    const unsubscribe = this.stream.subscribe(listener);
    return () => {
      unwatch();
      unsubscribe();
    };
  }

  /** Whether a drill is running, so that browsers must not see the cluster's past. */
  isLocked(): boolean {
    return this.deps.isLocked?.() ?? false;
  }

  /** Polls faster because a change is imminent, so that it is observed from the start. */
  boost(): void {
    this.poller.boost();
  }

  /**
   * Creates the collectors, and starts polling them.
   * @param cluster returns the cluster, or undefined if it is stopped
   */
  start<C>(
    make: (sources: Sources) => readonly Collector<C>[],
    cluster: () => C | undefined,
  ): void {
    const { clock, random, log } = this.deps;
    const sources: Sources = {
      clock,
      random,
      log,
      live: this.live,
      nodes: this.nodes,
      unlisted: this.unlisted,
      unknown: new Set(["objects", "etcd"]),
      host: { isOverloaded: false },
      recordObject: (key, object) =>
        this.record(() => this.recording.addObject(clock.now(), key, object ?? null)),
      isWatched: () => this.poller.isWatched,
      isDisrupted: () => this.poller.isDisrupted,
      isLocked: () => this.isLocked(),
      sinceMs: clock.now(),
    };
    this.poller.start(make(sources), cluster);
  }

  stop(): void {
    this.poller.stop();
    this.timer?.cancel();
    this.flush();
  }

  private changed(): void {
    if (this.timer) return;
    const frameMs = Math.max(FRAME_MS, this.live.table.size * FRAME_MS_PER_ENTRY);
    this.timer = this.deps.clock.setTimeout(
      () => this.flush(),
      frameMs * this.poller.intervalFactor,
    );
  }

  private flush(): void {
    this.timer = undefined;
    const frame = this.live.take(this.deps.clock.now());
    if (!frame) return;
    this.stream.send(frame);
    this.record(() => this.recording.add(frame));
    const [cluster] = listEntries(this.live.table, "cluster");
    // A cluster that is starting needs all the CPU itself.
    if (
      cluster?.[1].state === "running" &&
      frame.events.some(({ type }) => DISRUPTIVE_EVENTS.has(type))
    ) {
      this.poller.boost();
    }
  }

  /**
   * Writes to the recording. If the disk is full, the recording has a gap and the dashboard keeps
   * working.
   */
  private record(write: () => void): void {
    try {
      write();
      this.lost = 0;
    } catch (error) {
      if (this.lost++ === 0) this.deps.log.warn("could not write to the recording", { error });
    }
  }
}
