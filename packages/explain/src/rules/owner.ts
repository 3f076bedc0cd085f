import {
  DaemonSets,
  Deployments,
  getControllerRef,
  Jobs,
  type KubeObject,
  ReplicaSets,
  StatefulSets,
} from "@flotilla/api";
import { citeField } from "../evidence.ts";
import type { Rule } from "../rule.ts";

const OWNERS = [ReplicaSets, Deployments, StatefulSets, DaemonSets, Jobs];

/** Reports an object's chain of controller references. */
export const owner: Rule<KubeObject> = {
  reads: OWNERS,
  explain(object, snapshot) {
    const chain: string[] = [];
    for (let at: KubeObject | undefined = object; at;) {
      const next = getControllerRef(at);
      if (!next || chain.length > 5) break;
      chain.push(`${next.kind} ${next.name}`);
      const type = OWNERS.find(({ kind }) => kind === next.kind);
      at =
        type &&
        (snapshot.one<unknown>(type, next.name, object.metadata.namespace) as
          | KubeObject
          | undefined);
    }

    if (chain.length === 0) return [];
    const [first, ...rest] = chain;
    return [
      {
        severity: "fact",
        text: {
          en: `It belongs to ${first}${rest.map((name) => `, which belongs to ${name}`).join("")}.`,
          es: `Pertenece a ${first}${rest.map((name) => `, que pertenece a ${name}`).join("")}.`,
        },
        evidence: [citeField(object, "metadata.ownerReferences", first)],
      },
    ];
  },
};
