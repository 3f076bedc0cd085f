import { createHash } from "node:crypto";
import type { ConfigMap, KubeObject, Stored } from "@flotilla/api";
import { controllerRef } from "@flotilla/controller";
import { parse, parseAllDocuments, stringify } from "yaml";
import { dashboardToken } from "../links.ts";
import {
  CLASSROOM,
  type Classroom,
  Classrooms,
  clusterName,
  LINK_VERSION,
  SPEC_HASH,
  STUDENT,
} from "../types.ts";

/** Placeholders in the template for the cluster's name and its dashboard token. */
const NAME = "CLUSTER-NAME";
const TOKEN = "DASHBOARD-TOKEN";

/** The objects of one student's cluster. */
export interface ClusterObjects {
  name: string;
  objects: KubeObject[];
  /** Hash of the objects, excluding the replica count. */
  hash: string;
}

/**
 * The objects of one cluster as rendered by the Helm chart, with placeholders for its name and
 * token.
 */
export type ClusterTemplate = readonly KubeObject[];

/** Parses a cluster template from YAML documents. */
export const readTemplate = (text: string): ClusterTemplate =>
  parseAllDocuments(text)
    .map((document) => document.toJS() as KubeObject | null)
    .filter((object) => object !== null);

/**
 * Returns a function that renders a student's cluster from the template, so it has the same
 * settings as one created by `helm install`.
 * @param key the secret from which all dashboard tokens are derived
 */
export function clusterRenderer(
  template: ClusterTemplate,
  key: string,
  classroom: Stored<Classroom>,
): (student: string) => ClusterObjects {
  // All clusters of a classroom have the same size. Names and tokens contain no characters that
  // need escaping in JSON.
  const text = JSON.stringify(template.map((object) => withNodes(object, classroom)));
  const versions = new Map(Object.entries(classroom.spec.linkVersions ?? {}));
  return (student) => {
    const name = clusterName(classroom.metadata.name, student);
    const labels = { [CLASSROOM]: classroom.metadata.name, [STUDENT]: student };
    const version = versions.get(student) ?? 0;
    const rendered: KubeObject[] = JSON.parse(
      text.replaceAll(NAME, name).replaceAll(TOKEN, dashboardToken(key, name, version)),
    );
    const objects = rendered.map((object) => prepare(object, classroom, labels, version));
    const hash = createHash("sha256").update(JSON.stringify(objects)).digest("hex").slice(0, 16);
    for (const { kind, metadata } of objects) {
      if (kind === "StatefulSet") metadata.annotations = { [SPEC_HASH]: hash };
    }
    return { name, objects, hash };
  };
}

function prepare(
  object: KubeObject,
  classroom: Classroom,
  labels: Record<string, string>,
  linkVersion: number,
): KubeObject {
  const { metadata, ...rest } = object;
  // biome-ignore lint/suspicious/noExplicitAny: JSON whose shape is known only at run time
  const prepared: any = {
    ...rest,
    metadata: {
      ...metadata,
      namespace: classroom.metadata.namespace,
      labels: { ...metadata.labels, ...labels },
      ownerReferences: [controllerRef(Classrooms, classroom)],
    },
  };
  if (prepared.kind === "StatefulSet") {
    const pod = prepared.spec.template.metadata;
    pod.labels = { ...pod.labels, ...labels };
    if (linkVersion !== 0) {
      pod.annotations = { ...pod.annotations, [LINK_VERSION]: String(linkVersion) };
    }
  }
  return prepared;
}

/**
 * Sets the node counts in the cluster file (docs/guides/configuration.md), if the object contains
 * it.
 */
function withNodes(object: KubeObject, { spec }: Classroom): KubeObject {
  const { data } = object as ConfigMap;
  const file = object.kind === "ConfigMap" && data?.["cluster.yaml"];
  if (!file) return object;
  const nodesWithRole = (role: string, count: number) =>
    Array.from({ length: count }, () => ({ role }));
  const nodes = [
    ...nodesWithRole("control-plane", spec.controlPlanes),
    ...nodesWithRole("worker", spec.workers),
  ];
  return {
    ...object,
    data: { ...data, "cluster.yaml": stringify({ ...parse(file), nodes }) },
  } as KubeObject;
}
