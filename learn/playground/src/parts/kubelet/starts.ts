import type { Container, Pod } from "@flotilla/api";
import type { Clock, Logger } from "@flotilla/base";
import { KeyedBackoff } from "@flotilla/kubelet/actions/backoff.ts";
import type { ObservedPod } from "@flotilla/kubelet/cri/observed.ts";
import { StartError, SyncError } from "@flotilla/kubelet/errors.ts";
import { ImageManager } from "@flotilla/kubelet/images/manager.ts";
import { PullRecords } from "@flotilla/kubelet/images/pull-records.ts";
import { backoffKey, checkBackoff, endedAt_ms } from "@flotilla/kubelet/worker/crash-back-off.ts";
import type { EventSink } from "@flotilla/kubelet/worker/kit.ts";
import { PodSandboxConfig } from "@flotilla/rpc/cri";
import type { Prepared } from "../../containers/contents.ts";
import { imageOf } from "../../containers/images/index.ts";
import { type PreparePorts, prepare } from "./prepare.ts";
import type { HollowRuntime } from "./runtime.ts";

export interface StartPorts {
  readonly clock: Clock;
  readonly log: Logger;
  readonly runtime: HollowRuntime;
  readonly events: EventSink;
  /** Undefined if containers only have states. */
  readonly contents: PreparePorts | undefined;
  /** Called when the status of a pod has changed, because one of its containers can't start. */
  failed(uid: string): void;
  /** Called when it is time to try again. */
  retry(uid: string): void;
}

const RETRY_MS = 2000;

/** Starts containers. Each step creates the same events as in a real kubelet. What fails is tried again after a back-off. */
export class Starts {
  private readonly ports: StartPorts;
  private readonly images: ImageManager | undefined;
  private readonly restarts = new KeyedBackoff();
  private readonly starting = new Set<string>();
  private readonly failures = new Map<string, { reason: string; message: string }>();
  private readonly signal = new AbortController().signal;

  constructor(ports: StartPorts) {
    this.ports = ports;
    const { clock, log, contents } = ports;
    const records = new PullRecords({ load: () => undefined, save() {} }, { policy: "NeverVerify", allowlist: [] });
    this.images = contents && new ImageManager({ clock, log, runtime: contents.containers.images }, records);
  }

  /** Returns why a container doesn't run. */
  failure(uid: string, container: string): { reason: string; message: string } | undefined {
    return this.failures.get(`${uid} ${container}`);
  }

  forget(uid: string): void {
    this.images?.forget(uid);
    this.restarts.forget(`${uid}_`);
    for (const key of this.failures.keys()) if (key.startsWith(`${uid} `)) this.failures.delete(key);
  }

  async start(pod: Pod, sandboxId: string, container: Container, observed: ObservedPod): Promise<void> {
    const uid = pod.metadata.uid!;
    const key = `${uid} ${container.name}`;
    if (this.starting.has(key)) return;
    this.starting.add(key);
    const { clock, runtime, events } = this.ports;
    const emit = (type: "Normal" | "Warning", reason: string, message: string) => events.emit(pod, type, reason, message, container);
    try {
      checkBackoff({ clock, restarts: this.restarts }, pod, container, endedAt_ms(observed, container, undefined), emit);
      const prepared = await this.prepare(pod, sandboxId, container, observed, emit);
      this.failures.delete(key);
      // The pod may have been deleted while its image was pulled.
      if (!runtime.observe(uid).sandboxes.some(({ id, ready }) => id === sandboxId && ready)) return;
      runtime.start(pod, sandboxId, container, prepared);
      emit("Normal", "Created", "Container created");
      emit("Normal", "Started", "Container started");
    } catch (error) {
      if (error instanceof StartError) this.failures.set(key, { reason: error.reason, message: error.message });
      else if (error instanceof SyncError) emit("Warning", error.reason, error.message);
      else throw error;
      clock.setTimeout(() => this.ports.retry(uid), this.delay_ms(pod, container, observed));
      this.ports.failed(uid);
    } finally {
      this.starting.delete(key);
    }
  }

  private async prepare(
    pod: Pod,
    sandboxId: string,
    container: Container,
    observed: ObservedPod,
    emit: (type: "Normal" | "Warning", reason: string, message: string) => void,
  ): Promise<Prepared | undefined> {
    const { contents } = this.ports;
    if (!contents) return undefined;
    const { image = "", imagePullPolicy: pullPolicy } = container;
    const asked = {
      pod,
      image,
      pullPolicy,
      secrets: [],
      sandbox: PodSandboxConfig.create(),
      runtimeHandler: "",
      emit,
      signal: this.signal,
    };
    try {
      await this.images!.ensure(asked);
    } catch (error) {
      if (error instanceof StartError) emit("Warning", "Failed", `Error: ${error.reason}`);
      throw error;
    }
    const podIP = observed.sandboxes.find(({ id }) => id === sandboxId)?.ips[0] ?? "";
    return prepare(contents, pod, container, imageOf(image)!, podIP);
  }

  private delay_ms(pod: Pod, container: Container, observed: ObservedPod): number {
    const { clock } = this.ports;
    const ended_ms = endedAt_ms(observed, container, undefined);
    const restart_ms = ended_ms === undefined ? 0 : this.restarts.remaining_ms(backoffKey(pod, container), ended_ms, clock.now());
    const pull_ms = this.images?.remaining_ms(pod.metadata.uid!) ?? 0;
    return Math.max(restart_ms, Number.isFinite(pull_ms) ? pull_ms : 0) || RETRY_MS;
  }
}
