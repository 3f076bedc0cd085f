import { isMirrorPod, type Pod } from "@flotilla/api";
import { isReady } from "./unready.ts";

const listRunningContainers = ({ metadata, status }: Pod): string[] =>
  (status?.containerStatuses ?? [])
    .filter(({ state }) => state?.running)
    .map(({ containerID, state }) => `${metadata.uid} ${containerID} ${state?.running?.startedAt}`);

/**
 * Knows which pods are only Ready because nobody has updated their status since their node lost
 * power. That lasts until the node's grace period ends or its kubelet is back, so a short power
 * failure would otherwise look like an instant recovery.
 */
export class StalePods {
  private readonly deadContainers = new Set<string>();
  private readonly listPods: () => readonly Pod[];

  constructor(listPods: () => readonly Pod[]) {
    this.listPods = listPods;
  }

  recordPowerFailure(nodes: readonly string[]): void {
    const names = new Set(nodes);
    const pods = this.listPods().filter(
      (pod) => names.has(pod.spec?.nodeName ?? "") && !isMirrorPod(pod),
    );
    for (const container of pods.flatMap(listRunningContainers)) this.deadContainers.add(container);
  }

  has(pod: Pod): boolean {
    return (
      this.deadContainers.size > 0 &&
      isReady(pod) &&
      listRunningContainers(pod).some((each) => this.deadContainers.has(each))
    );
  }

  list(): Pod[] {
    return this.deadContainers.size > 0 ? this.listPods().filter((pod) => this.has(pod)) : [];
  }
}
