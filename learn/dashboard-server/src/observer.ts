import type { Clock, Logger, Random, Timer } from "@flotilla/base";
import { type ClusterEvent, entriesOf, LiveTable, Recording, type SegmentFiles } from "@flotilla/recording";
import type { Collector, Sources } from "./collector.ts";
import { type Follower, FrameStream, type ViewerSocket } from "./http/stream.ts";
import { Pacer } from "./poller.ts";

/** Changes are collected for this time and sent together. */
const FRAME_MS = 50;
/** After one of these, the cluster is observed more closely for a while. */
const EVENTFUL = new Set<ClusterEvent["type"]>([
  "fault-started",
  "fault-ended",
  "acted",
  "process-exited",
  "machine-changed",
  "role-changed",
]);

export interface ObservationPorts {
  clock: Clock;
  random: Random;
  log: Logger;
  files: (part: "frames" | "objects" | "events") => SegmentFiles;
  /** By how much the cluster may be looked at more rarely while nothing happens. Its time may pass faster than that of its viewers. */
  pace?: () => number;
}

/** Observes a cluster. Each change goes to the recording and to the browsers that show the page. */
export class Observation {
  readonly live = new LiveTable(() => this.changed());
  readonly recording: Recording;
  private readonly ports: ObservationPorts;
  private readonly pacer: Pacer;
  private readonly stream: FrameStream;
  private timer: Timer | undefined;
  private lost = 0;

  /** @param bytesMax how large the recording may get */
  constructor(ports: ObservationPorts, bytesMax?: number) {
    const { clock, log, files, pace } = ports;
    this.ports = ports;
    this.recording = new Recording(files, () => this.live.table, bytesMax);
    this.pacer = new Pacer(clock, log, pace);
    this.stream = new FrameStream(clock, this.live);
  }

  /** Sends everything to a browser from now on. */
  show(socket: ViewerSocket): void {
    socket.on("close", this.pacer.watch());
    this.stream.add(socket);
  }

  /** Hands everything to a page that runs in this process. Returns a function that ends this. */
  follow(follower: Follower): () => void {
    const [leave, end] = [this.pacer.watch(), this.stream.follow(follower)];
    return () => {
      leave();
      end();
    };
  }

  /** Tells that something will happen, so that it is seen from the first moment on. */
  stir(): void {
    this.pacer.stir();
  }

  /** @param cluster returns the cluster if it is supposed to run */
  start<C>(make: (sources: Sources) => readonly Collector<C>[], cluster: () => C | undefined): void {
    const { clock, random, log } = this.ports;
    const sources: Sources = {
      ...{ clock, random, log },
      live: this.live,
      nodes: new Map(),
      unknown: new Set(["objects", "store"]),
      keep: (key, object) => this.record(() => this.recording.addObject(clock.now(), key, object ?? null)),
      isWatched: () => this.pacer.isWatched,
      isEventful: () => this.pacer.isEventful,
      since_ms: clock.now(),
    };
    this.pacer.start(make(sources), cluster);
  }

  stop(): void {
    this.pacer.stop();
    this.timer?.cancel();
    this.flush();
  }

  private changed(): void {
    this.timer ??= this.ports.clock.setTimeout(() => this.flush(), FRAME_MS * this.pacer.slowness);
  }

  private flush(): void {
    this.timer = undefined;
    const frame = this.live.take(this.ports.clock.now());
    if (!frame) return;
    this.stream.send(frame);
    this.record(() => this.recording.add(frame));
    const [cluster] = entriesOf(this.live.table, "cluster");
    // While a cluster starts, it needs all processor time itself.
    if (cluster?.[1].state === "running" && frame.events.some(({ type }) => EVENTFUL.has(type))) this.pacer.stir();
  }

  /** Writes to the recording. If the disk is full, that part is missing in it, and the page goes on. */
  private record(write: () => void): void {
    try {
      write();
      this.lost = 0;
    } catch (error) {
      if (this.lost++ === 0) this.ports.log.warn("could not record", { error });
    }
  }
}
