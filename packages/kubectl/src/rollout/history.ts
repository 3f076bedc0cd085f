import {
  type ControllerRevision,
  type Deployment,
  isObject,
  jsonEqual,
  type KubeObject,
  type PodTemplateSpec,
  type StatefulSet,
} from "@flotilla/api";
import type { Reader } from "../describe/describer.ts";
import type { ResourceInfo } from "../objects/found.ts";
import { findReplicaSets, getRevision, sameTemplate } from "../objects/replica-sets.ts";
import { selectorText } from "../objects/selector-text.ts";
import { checkKind } from "./kinds.ts";

export const CHANGE_CAUSE = "kubernetes.io/change-cause";

/** A revision in a workload's rollout history. */
export interface Revision {
  readonly number: number;
  readonly cause: string | undefined;
  readonly template: PodTemplateSpec;
  readonly current: boolean;
  /** The ReplicaSet or ControllerRevision that stores the revision. */
  readonly source: KubeObject;
}

/**
 * Returns all revisions that still exist, oldest first.
 * @throws CommandError if this kind has none
 */
export async function listRevisions(read: Reader, found: ResourceInfo): Promise<Revision[]> {
  const { object, kind } = found;
  checkKind(found, (name) => `no history viewer has been implemented for ${JSON.stringify(name)}`);
  const revisions =
    kind.kind === "Deployment"
      ? await ofDeployment(read, object as Deployment)
      : await ofControllerRevisions(read, object as StatefulSet);
  return revisions
    .filter(({ number }) => !Number.isNaN(number))
    .sort((a, b) => a.number - b.number);
}

async function ofDeployment(read: Reader, deployment: Deployment): Promise<Revision[]> {
  const { old, newest } = await findReplicaSets(read, deployment);
  return [...old, ...(newest ? [newest] : [])].map((set) => {
    const cause = set.metadata.annotations?.[CHANGE_CAUSE];
    const template = set.spec.template!;
    const annotations = {
      ...template.metadata?.annotations,
      ...(cause ? { [CHANGE_CAUSE]: cause } : {}),
    };
    return {
      number: getRevision(set),
      cause,
      template: { ...template, metadata: { ...template.metadata, annotations } },
      current: sameTemplate(template, deployment.spec?.template),
      source: { apiVersion: "apps/v1", kind: "ReplicaSet", ...set },
    };
  });
}

async function ofControllerRevisions(
  read: Reader,
  { metadata, spec }: StatefulSet,
): Promise<Revision[]> {
  const path = `/apis/apps/v1/namespaces/${metadata.namespace}/controllerrevisions`;
  const all = await read.list<ControllerRevision>(path, {
    labelSelector: selectorText(spec?.selector),
  });
  const owned = all.filter((each) =>
    each.metadata.ownerReferences?.some(
      ({ controller, uid }) => controller && uid === metadata.uid,
    ),
  );
  return owned.map((revision) => {
    const { $patch: _, ...template } = templateIn(revision);
    return {
      number: Number(revision.revision),
      cause: revision.metadata.annotations?.[CHANGE_CAUSE],
      template: template as PodTemplateSpec,
      current: jsonEqual(template, spec?.template),
      source: { apiVersion: "apps/v1", kind: "ControllerRevision", ...revision },
    };
  });
}

/**
 * Returns the template in a ControllerRevision, which stores it as a patch that restores the
 * template.
 */
function templateIn({ data }: ControllerRevision): Record<string, unknown> {
  const spec = isObject(data) ? data["spec"] : undefined;
  const template = isObject(spec) ? spec["template"] : undefined;
  return isObject(template) ? template : {};
}
