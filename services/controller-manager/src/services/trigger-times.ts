import {
  findCondition,
  LAST_CHANGE_TRIGGER_TIME,
  type Pod,
  type Service,
  type Stored,
} from "@flotilla/api";

interface ServiceState {
  created: string;
  /** For each pod, the time at which it last became ready or unready. */
  pods: Map<string, string>;
}

/**
 * Remembers the state from which each service's endpoints were last written, and finds the earliest
 * change since then.
 */
export class TriggerTimeTracker {
  private readonly records = new Map<string, ServiceState>();

  /**
   * Returns the time of the earliest change, or undefined if the only changes have no time, such as
   * a deleted pod or a changed label.
   */
  since(key: string, service: Service, pods: readonly Stored<Pod>[]): string | undefined {
    const before = this.records.get(key);
    const now = collectTimes(service, pods);
    if (!before) return now.created || undefined;
    const changed = [...now.pods]
      .filter(([name, time]) => time > (before.pods.get(name) ?? ""))
      .map(([, time]) => time);
    if (now.created > before.created) changed.push(now.created);
    return changed.sort()[0];
  }

  /**
   * Records the change times of a Service and its pods. Must be called after the endpoints have
   * been written. If the write fails, the next attempt still reports the same change.
   */
  written(key: string, service: Service, pods: readonly Stored<Pod>[]): void {
    this.records.set(key, collectTimes(service, pods));
  }

  forget(key: string): void {
    this.records.delete(key);
  }
}

function collectTimes(service: Service, pods: readonly Stored<Pod>[]): ServiceState {
  const readyAt = (pod: Pod) =>
    findCondition(pod.status?.conditions, "Ready")?.lastTransitionTime ?? "";
  return {
    created: service.metadata.creationTimestamp ?? "",
    pods: new Map(pods.map((pod) => [pod.metadata.name, readyAt(pod)])),
  };
}

/** Returns the annotations with the time of the last change replaced. */
export function withLastChange(
  annotations: Record<string, string> | undefined,
  time: string | undefined,
): Record<string, string> {
  const { [LAST_CHANGE_TRIGGER_TIME]: _before, ...rest } = annotations ?? {};
  return time ? { ...rest, [LAST_CHANGE_TRIGGER_TIME]: time } : rest;
}
