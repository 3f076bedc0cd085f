import type { Clock } from "@flotilla/base";
import type { ClusterView, VolumeToAttach } from "./plan.ts";

/**
 * How long a CSI driver may take to attach a volume before the waiting pods get an event. Same as
 * upstream.
 */
const ATTACH_TIMEOUT_MS = 2 * 60_000;

/**
 * Finds attachments that time out, which usually means that the driver's external-attacher is
 * missing or broken.
 */
export class OverdueAttachments {
  private readonly clock: Clock;
  /** Monotonic time since which we have waited, by the attachment's name. */
  private readonly since = new Map<string, number>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns whether pods wait for a driver. */
  get isWaiting(): boolean {
    return this.since.size > 0;
  }

  /**
   * Returns the attachments that have timed out. They are returned again after each further
   * timeout.
   */
  find(
    { attachments }: ClusterView,
    desired: ReadonlyMap<string, VolumeToAttach>,
  ): VolumeToAttach[] {
    const nowMs = this.clock.monotonic();
    const pending = attachments
      .filter(({ status }) => !status?.attached)
      .map(({ metadata }) => desired.get(metadata.name))
      .filter((volume) => volume !== undefined);
    const names = new Set(pending.map(({ name }) => name));
    for (const name of this.since.keys()) if (!names.has(name)) this.since.delete(name);
    return pending.filter(({ name }) => {
      const sinceMs = this.since.get(name) ?? nowMs;
      const isOverdue = nowMs - sinceMs >= ATTACH_TIMEOUT_MS;
      this.since.set(name, isOverdue ? nowMs : sinceMs);
      return isOverdue;
    });
  }
}
