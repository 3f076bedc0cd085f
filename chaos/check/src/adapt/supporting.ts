// Adapts what `--with` installs, such as an operator.
import type { KubeObject } from "@flotilla/api";
import { isSameObject, listNamespaces, relocate } from "../copies/relocate.ts";
import type { Change, Draft } from "./draft.ts";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

/** Takes the place of `default`, because each copy of the application has its own. */
const NAMESPACE = "check-with";

const LINKED: Change = {
  action: `Made available from the namespace ${NAMESPACE}, which has what --with installs in default`,
  meaning:
    "The names of single pods don't resolve, and an operator that only watches its own namespace doesn't see the application.",
};

const SHELTERED: Change = {
  action: "Put on the control plane node, where no scenario hits it",
  meaning:
    "If production's runs on a node that fails, a failover may wait until it has been replaced.",
};

/** Keeps the pods away from the workers, which the scenarios drain and power off. */
export function shelterPods(draft: Draft): void {
  for (const { owner, spec } of draft.listTemplates()) {
    if (owner.kind === "DaemonSet") continue;
    delete spec.affinity;
    delete spec.nodeName;
    delete spec.topologySpreadConstraints;
    spec.nodeSelector = { [CONTROL_PLANE]: "" };
    spec.tolerations = [...(spec.tolerations ?? []), { key: CONTROL_PLANE, operator: "Exists" }];
    if (owner.kind !== "Job") draft.report(SHELTERED, `${owner.kind} ${owner.metadata.name}`);
  }
}

/** Moves the objects of the namespace `default` into one that all copies share. */
export function leaveDefaultNamespace(draft: Draft): void {
  const namespaces = draft.list("Namespace");
  const placement = { namespaces: new Map([["default", NAMESPACE]]) };
  draft.objects = [...namespaces, ...relocate(draft.objects, placement)];
}

/**
 * Gives the application what it would share with `--with` in the namespace `default`: an alias for
 * each Service, and a copy of each Secret and ConfigMap that it names.
 */
export function linkSupporting(draft: Draft): void {
  if (!listNamespaces(draft.objects).includes("default")) return;
  const words = new Set(JSON.stringify(draft.objects).split(/[^-.\w]+/));

  for (const object of draft.supporting) {
    const { kind = "", metadata } = object;
    const { name = "", namespace } = metadata;
    const isNamed = ["Secret", "ConfigMap"].includes(kind) && words.has(name);
    if (namespace !== NAMESPACE || (kind !== "Service" && !isNamed)) continue;

    const alias = { type: "ExternalName", externalName: `${name}.${NAMESPACE}.svc.cluster.local` };
    const link: KubeObject = {
      ...structuredClone(object),
      metadata: { name, namespace: "default" },
      ...(kind === "Service" && { spec: alias }),
    };
    if (draft.objects.some((own) => isSameObject(own, link))) continue;
    draft.objects.push(link);
    draft.report(LINKED, `${kind} ${name}`);
  }
}
