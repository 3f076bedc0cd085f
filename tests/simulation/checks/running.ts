import type { ContainerObserver, PodIdentity } from "@flotilla/playground/simulation";

interface Placement {
  readonly node: string;
  readonly uid: string;
}

/**
 * Watches which pods really run, and where. No pod may run on two nodes. No two pods with the same
 * name may run at once: for a StatefulSet, that would be two members with the same identity and the
 * same data.
 */
export class Running implements ContainerObserver {
  /** Where the pod of each name runs. */
  private readonly placements = new Map<string, Placement>();
  /** How many containers have started in all. */
  count = 0;
  private readonly onViolation: (what: string) => void;

  constructor(onViolation: (what: string) => void) {
    this.onViolation = onViolation;
  }

  started(node: string, pod: PodIdentity): void {
    this.count++;
    const name = `${pod.namespace}/${pod.name}`;
    const other = this.placements.get(name);
    if (other) {
      const what =
        other.uid === pod.uid ? `pod ${name} runs twice` : `two pods named ${name} run at once`;
      this.onViolation(`${what}: on ${other.node} and on ${node}`);
    }
    this.placements.set(name, { node, uid: pod.uid });
  }

  exited(_node: string, pod: PodIdentity): void {
    this.placements.delete(`${pod.namespace}/${pod.name}`);
  }
}
