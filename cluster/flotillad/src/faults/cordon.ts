import { ignoreNotFound, Nodes } from "@flotilla/api";
import type { ApiClient } from "@flotilla/client";
import type { InjectedFault } from "@flotilla/control";

/**
 * The annotation with the ID of the fault that cordoned a node. It keeps a restarted flotillad from
 * uncordoning a node that the user cordoned.
 */
const ANNOTATION = "flotilla.dev/cordoned-by";

/** The values that cordon or uncordon a node. In a merge patch, null removes a field. */
interface CordonPatch {
  cordonedBy: string | null;
  unschedulable: true | null;
}

/** Keeps new pods off a node while an experiment drains it. */
export function cordonFault(api: () => ApiClient, id: string, node: string): InjectedFault {
  let isApplied = false;
  const patch = ({ cordonedBy, unschedulable }: CordonPatch) =>
    api().patch(Nodes, node, {
      type: "merge",
      body: { metadata: { annotations: { [ANNOTATION]: cordonedBy } }, spec: { unschedulable } },
    });

  return {
    exclusive: [`the cordon of ${node}`],
    async apply() {
      if (isApplied) return;
      if (!(await api().get(Nodes, node)).spec?.unschedulable) {
        await patch({ cordonedBy: id, unschedulable: true });
      }
      isApplied = true;
    },
    effect: async () => ({ hits: isApplied ? 1 : 0, text: `${node} is unschedulable` }),
    async heal() {
      const current = await api().get(Nodes, node).catch(ignoreNotFound);
      if (current?.metadata.annotations?.[ANNOTATION] === id) {
        await patch({ cordonedBy: null, unschedulable: null });
      }
    },
  };
}

/**
 * Keeps new pods off a node that is being removed. A later start heals it, if the node has stayed.
 */
export function createRemovalCordon(client: ApiClient, node: string): InjectedFault {
  return cordonFault(() => client, "node-removal", node);
}
