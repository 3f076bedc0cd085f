import type { Pod } from "@flotilla/api";
import type { Witness } from "@flotilla/playground/parts/kubelet/runtime.ts";
import { ViolationError } from "@flotilla/raft/testing/checker.ts";

interface Place {
  readonly node: string;
  readonly uid: string;
}

/**
 * Watches which pods really run, and where. No pod may run on two nodes. No two pods with the same name may run at once: for a
 * StatefulSet, that would be two members with the same identity and the same data.
 */
export class Running implements Witness {
  /** Where the pod of each name runs. */
  private readonly places = new Map<string, Place>();
  /** How many containers have started in all. */
  count = 0;

  started(node: string, { metadata }: Pod): void {
    this.count++;
    const name = `${metadata.namespace}/${metadata.name}`;
    const other = this.places.get(name);
    if (other) {
      const what = other.uid === metadata.uid ? `pod ${name} runs twice` : `two pods named ${name} run at once`;
      throw new ViolationError(`${what}: on ${other.node} and on ${node}`);
    }
    this.places.set(name, { node, uid: metadata.uid! });
  }

  ended(_node: string, { metadata }: Pod): void {
    this.places.delete(`${metadata.namespace}/${metadata.name}`);
  }
}
