import type { Readable } from "node:stream";
import { afterLast, type Clock } from "@flotilla/base";
import { ContainerEvents, type EventListener } from "@flotilla/cri";
import type Docker from "dockerode";
import type { ContainerInfo } from "dockerode";
import { daemon } from "./api.ts";
import { getKind, getSandboxId, type Kind, listFilter } from "./labels.ts";

/**
 * The cache TTL. Docker is queried again even without an event, so that a hung daemon is noticed.
 */
const CACHE_TTL_MS = 10_000;
/** Actions that don't change what a list contains. Probes cause many of them. */
const IGNORED_ACTIONS =
  /^(exec_|health_status|top|resize|attach|detach|export|copy|archive-path|extract-to-dir)/;

/** Maps Docker's event actions to CRI's event types. */
const KINDS = { create: "created", start: "started", die: "stopped", destroy: "deleted" } as const;

interface DockerEvent {
  Action?: string;
  status?: string;
  Actor?: { ID: string; Attributes: Record<string, string> };
}

/**
 * Caches this node's container lists and reports container events. The kubelet may relist every
 * second, but Docker is only queried after a change, and only for the changed containers. With
 * hundreds of containers, a full list costs more than starting one.
 *
 * A full list is cached if the event stream was open before the request was sent. Every later
 * change, from an event or one of our own calls, marks its container dirty. Docker may respond to a
 * call before it sends the event.
 */
export class ContainerLists {
  private readonly docker: Docker;
  private readonly clock: Clock;
  private readonly labels: Record<string, string>;
  private readonly cache = new Map<Kind, { found: ContainerInfo[]; atMs: number }>();
  /** The dirty containers, with the sequence number of their latest change. */
  private readonly dirty = {
    sandbox: new Map<string, number>(),
    container: new Map<string, number>(),
  };
  /**
   * The in-flight request of each kind. Requests are serialized, so that a stale response can't
   * replace a newer one.
   */
  private readonly inFlight = new Map<Kind, Promise<ContainerInfo[]>>();
  private readonly listeners = new ContainerEvents();
  /** The containers for which Docker has sent an OOM event, until they are removed. */
  private readonly oomEvents = new Set<string>();
  private changes = 0;
  /** The sequence number of the latest change that requires a full relist. */
  private lastUnknownChange = 0;
  private events: Readable | "opening" | undefined;
  private closed = false;

  constructor(docker: Docker, clock: Clock, labels: Record<string, string>) {
    this.docker = docker;
    this.clock = clock;
    this.labels = labels;
  }

  /**
   * Lists this node's containers of one kind, from the cache if possible.
   * @throws CriError with the daemon's message if the request fails
   */
  async get(kind: Kind): Promise<ContainerInfo[]> {
    // Its own caller gets the error.
    while (this.inFlight.has(kind)) await this.inFlight.get(kind)?.catch(() => {});
    const cached = this.cache.get(kind);
    const isFresh = cached && this.clock.monotonic() - cached.atMs < CACHE_TTL_MS;
    if (isFresh && this.dirty[kind].size === 0) return cached.found;
    const request = (isFresh ? this.update(kind, cached) : this.listAll(kind)).finally(() =>
      this.inFlight.delete(kind),
    );
    this.inFlight.set(kind, request);
    return request;
  }

  private async listAll(kind: Kind): Promise<ContainerInfo[]> {
    if (!this.events) void this.listen();
    const { changes, events } = this;
    const atMs = this.clock.monotonic();
    const found = await this.query(kind);
    this.clearDirty(kind, changes);
    // If the event stream wasn't open or has closed meanwhile, changes may have been missed.
    const isComplete =
      events && events !== "opening" && events === this.events && this.lastUnknownChange <= changes;
    if (isComplete) this.cache.set(kind, { found, atMs });
    return found;
  }

  /** Queries only the dirty containers. Those missing from the response have been removed. */
  private async update(
    kind: Kind,
    cached: { found: ContainerInfo[]; atMs: number },
  ): Promise<ContainerInfo[]> {
    const { changes } = this;
    const ids = new Set(this.dirty[kind].keys());
    const response = await this.query(kind, [...ids]);
    const found = [...response, ...cached.found.filter(({ Id }) => !ids.has(Id))];
    if (this.cache.get(kind) === cached) {
      this.cache.set(kind, { found, atMs: cached.atMs });
      this.clearDirty(kind, changes);
    }
    return found;
  }

  private query(kind: Kind, ids?: string[]): Promise<ContainerInfo[]> {
    const filters = { ...listFilter(this.labels, kind), ...(ids ? { id: ids } : {}) };
    return daemon(
      `list ${kind === "sandbox" ? "sandboxes" : "containers"}`,
      this.docker.listContainers({ all: true, filters }),
    );
  }

  /** Clears the dirty marks of changes made before the request was sent. */
  private clearDirty(kind: Kind, changes: number): void {
    for (const [id, change] of this.dirty[kind]) if (change <= changes) this.dirty[kind].delete(id);
  }

  /**
   * Subscribes to container events, and returns a function that unsubscribes.
   * @see Backend.watch
   */
  watch(listener: EventListener): () => void {
    if (!this.events) void this.listen();
    return this.listeners.subscribe(listener);
  }

  /**
   * Returns whether Docker has sent an OOM event for a container. Its exit and the OOM kill reach
   * Docker as two events, in any order. If the exit comes first, Docker 20.10 never sets
   * `State.OOMKilled`, and the event is the only trace.
   */
  hasOomEvent(id: string): boolean {
    return this.oomEvents.has(id);
  }

  /**
   * Invalidates the cache. It must be called after each call that changes a container or a sandbox.
   * Without its id, all of them are listed again.
   */
  changed(kind?: Kind, id?: string): void {
    this.changes++;
    if (kind && id) return void this.dirty[kind].set(id, this.changes);
    this.lastUnknownChange = this.changes;
    this.cache.clear();
  }

  /** Awaits a call that changes a container or a sandbox, and invalidates its cache entry. */
  afterChange<T>(kind: Kind, id: string, call: Promise<T>): Promise<T> {
    return call.finally(() => this.changed(kind, id));
  }

  /**
   * Waits for a call that creates a container or a sandbox, and returns its id. If it fails, it may
   * have left something behind.
   */
  async afterCreation(kind: Kind, call: Promise<string>): Promise<string> {
    if (!this.events) void this.listen(); // an OOM event can't be requested afterwards
    try {
      const id = await call;
      this.changed(kind, id);
      return id;
    } catch (error) {
      this.changed();
      throw error;
    }
  }

  close(): void {
    this.closed = true;
    if (this.events && this.events !== "opening") this.events.destroy();
  }

  private async listen(): Promise<void> {
    this.events = "opening";
    const label = Object.entries(this.labels).map(([key, value]) => `${key}=${value}`);
    try {
      const events = (await this.docker.getEvents({
        filters: { type: ["container"], label },
      })) as Readable;
      if (this.closed) return void events.destroy();
      let rest = "";
      events.on("data", (chunk: Buffer) => {
        const text = rest + chunk.toString();
        rest = afterLast(text, "\n");
        const lines = text.split("\n").slice(0, -1);
        for (const line of lines) {
          if (line !== "") void this.handleEvent(JSON.parse(line) as DockerEvent);
        }
      });
      events.on("error", () => {}); // "close" follows
      events.on("close", () => this.lost());
      this.events = events;
    } catch (error) {
      this.lost(error);
    }
  }

  private async handleEvent({ Action, status, Actor }: DockerEvent): Promise<void> {
    const action = Action ?? status ?? "";
    if (IGNORED_ACTIONS.test(action)) return;
    if (Actor && action === "oom") this.oomEvents.add(Actor.ID);
    if (Actor && action === "destroy") this.oomEvents.delete(Actor.ID);
    const kind = Actor && getKind(Actor.Attributes);
    this.changed(kind, Actor?.ID);
    const eventKind = KINDS[action as keyof typeof KINDS];
    if (!eventKind || !Actor) return;
    if (eventKind === "stopped") {
      // Docker may send the exit event before its lists reflect it. An inspect only returns once
      // they do.
      await this.docker
        .getContainer(Actor.ID)
        .inspect()
        .catch(() => {}); // only the wait matters, and the next list reports a daemon that is down
      this.changed(kind, Actor.ID);
    }
    this.listeners.emit(eventKind, Actor.ID, getSandboxId(Actor.Attributes) || Actor.ID);
  }

  private lost(cause?: unknown): void {
    this.events = undefined;
    this.changed();
    this.listeners.lost(new Error("Docker's event stream was closed", { cause }));
  }
}
