import type { Readable } from "node:stream";
import type { Clock } from "@flotilla/base";
import { ContainerEvents, type EventListener } from "@flotilla/cri";
import type Docker from "dockerode";
import type { ContainerInfo } from "dockerode";
import { daemon } from "./api.ts";
import { type Kind, kindOf, listFilter, sandboxIdOf } from "./labels.ts";

/** After this time Docker is asked again even without an event, so that a daemon that hangs doesn't go unnoticed. */
const AGE_MS_MAX = 10_000;
/** Actions that don't change what a list contains. Probes cause many of them. */
const HARMLESS = /^(exec_|health_status|top|resize|attach|detach|export|copy|archive-path|extract-to-dir)/;

/** CRI's names of the events that CRI has, too. */
const KINDS = { create: "created", start: "started", die: "stopped", destroy: "deleted" } as const;

interface DockerEvent {
  Action?: string;
  status?: string;
  Actor?: { ID: string; Attributes: Record<string, string> };
}

/**
 * Lists the containers of this machine and reports what happens to them. Kubelets may ask every second, but Docker only gets the question
 * if something has changed, and then only about the containers that have changed. With hundreds of containers, a whole list takes Docker
 * and this process longer than to start one.
 *
 * A whole list is kept if Docker's events were being received before the question was asked. Each change after that, whether an event or
 * a call of ours reports it, marks its container. Docker may answer a call before it reports the event.
 */
export class ContainerLists {
  private readonly docker: Docker;
  private readonly clock: Clock;
  private readonly labels: Record<string, string>;
  private readonly kept = new Map<Kind, { found: ContainerInfo[]; at_ms: number }>();
  /** The containers about which Docker must be asked again, with the number of their latest change. */
  private readonly marked = { sandbox: new Map<string, number>(), container: new Map<string, number>() };
  /** The question of each kind that Docker is answering. There is one at a time, so that no old answer replaces a newer one. */
  private readonly questions = new Map<Kind, Promise<ContainerInfo[]>>();
  private readonly listeners = new ContainerEvents();
  /** The containers for which Docker has sent an OOM event, until they are removed. */
  private readonly oomEvents = new Set<string>();
  private changes = 0;
  /** The number of the latest change after which all containers must be listed again. */
  private lastUnknownChange = 0;
  private events: Readable | "opening" | undefined;
  private closed = false;

  constructor(docker: Docker, clock: Clock, labels: Record<string, string>) {
    this.docker = docker;
    this.clock = clock;
    this.labels = labels;
  }

  /** @throws CriError with the daemon's message if the daemon can't answer */
  async get(kind: Kind): Promise<ContainerInfo[]> {
    while (this.questions.has(kind)) await this.questions.get(kind)?.catch(() => {}); // its own caller gets the error
    const kept = this.kept.get(kind);
    const isFresh = kept && this.clock.monotonic() - kept.at_ms < AGE_MS_MAX;
    if (isFresh && this.marked[kind].size === 0) return kept.found;
    const question = (isFresh ? this.update(kind, kept) : this.listAll(kind)).finally(() => this.questions.delete(kind));
    this.questions.set(kind, question);
    return question;
  }

  private async listAll(kind: Kind): Promise<ContainerInfo[]> {
    if (!this.events) void this.listen();
    const { changes, events } = this;
    const at_ms = this.clock.monotonic();
    const found = await this.ask(kind);
    this.unmark(kind, changes);
    // Without events, or if they have ended meanwhile, changes may have been missed.
    const isComplete = events && events !== "opening" && events === this.events && this.lastUnknownChange <= changes;
    if (isComplete) this.kept.set(kind, { found, at_ms });
    return found;
  }

  /** Asks only about the marked containers. Those that Docker doesn't mention are gone. */
  private async update(kind: Kind, kept: { found: ContainerInfo[]; at_ms: number }): Promise<ContainerInfo[]> {
    const { changes } = this;
    const ids = new Set(this.marked[kind].keys());
    const answer = await this.ask(kind, [...ids]);
    const found = [...answer, ...kept.found.filter(({ Id }) => !ids.has(Id))];
    if (this.kept.get(kind) === kept) {
      this.kept.set(kind, { found, at_ms: kept.at_ms });
      this.unmark(kind, changes);
    }
    return found;
  }

  private ask(kind: Kind, ids?: string[]): Promise<ContainerInfo[]> {
    const filters = { ...listFilter(this.labels, kind), ...(ids ? { id: ids } : {}) };
    return daemon(`list ${kind === "sandbox" ? "sandboxes" : "containers"}`, this.docker.listContainers({ all: true, filters }));
  }

  /** Removes the marks of changes that Docker knew when it was asked. */
  private unmark(kind: Kind, changes: number): void {
    for (const [id, change] of this.marked[kind]) if (change <= changes) this.marked[kind].delete(id);
  }

  /** @see Backend.watch */
  watch(listener: EventListener): () => void {
    if (!this.events) void this.listen();
    return this.listeners.subscribe(listener);
  }

  /**
   * Whether Docker has sent an OOM event for a container. Its exit and the OOM kill reach Docker as two events, in any order. If the
   * exit comes first, Docker 20.10 never sets `State.OOMKilled`, and the event is the only trace.
   */
  hasOomEvent(id: string): boolean {
    return this.oomEvents.has(id);
  }

  /** Must be called after each call that changes a container or a sandbox. Without its id, all of them are listed again. */
  changed(kind?: Kind, id?: string): void {
    this.changes++;
    if (kind && id) return void this.marked[kind].set(id, this.changes);
    this.lastUnknownChange = this.changes;
    this.kept.clear();
  }

  /** Waits for a call that changes a container or a sandbox. What lists said about it before isn't used any more. */
  afterChange<T>(kind: Kind, id: string, call: Promise<T>): Promise<T> {
    return call.finally(() => this.changed(kind, id));
  }

  /** Waits for a call that creates a container or a sandbox, and returns its id. If it fails, it may have left something behind. */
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
      const events = (await this.docker.getEvents({ filters: { type: ["container"], label } })) as Readable;
      if (this.closed) return void events.destroy();
      let rest = "";
      events.on("data", (chunk: Buffer) => {
        const lines = (rest + chunk.toString()).split("\n");
        rest = lines.pop()!;
        for (const line of lines) if (line !== "") void this.happened(JSON.parse(line) as DockerEvent);
      });
      events.on("error", () => {}); // "close" follows
      events.on("close", () => this.lost());
      this.events = events;
    } catch (error) {
      this.lost(error);
    }
  }

  private async happened({ Action, status, Actor }: DockerEvent): Promise<void> {
    const action = Action ?? status ?? "";
    if (HARMLESS.test(action)) return;
    if (Actor && action === "oom") this.oomEvents.add(Actor.ID);
    if (Actor && action === "destroy") this.oomEvents.delete(Actor.ID);
    const kind = Actor && kindOf(Actor.Attributes);
    this.changed(kind, Actor?.ID);
    const happened = KINDS[action as keyof typeof KINDS];
    if (!happened || !Actor) return;
    if (happened === "stopped") {
      // Docker may report the end of a container before its lists show it. It only answers this question after that.
      await this.docker
        .getContainer(Actor.ID)
        .inspect()
        .catch(() => {}); // only the wait matters, and the next list reports a daemon that is down
      this.changed(kind, Actor.ID);
    }
    this.listeners.emit(happened, Actor.ID, sandboxIdOf(Actor.Attributes) || Actor.ID);
  }

  private lost(cause?: unknown): void {
    this.events = undefined;
    this.changed();
    this.listeners.lost(new Error("the connection for Docker's events has ended", { cause }));
  }
}
