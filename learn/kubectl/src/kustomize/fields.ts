/** Changes fields of objects whose places are paths such as "spec/template/spec/containers/image". Lists on the way have no part in it. */
import { isObject } from "@flotilla/api";

type Obj = Record<string, unknown>;

/**
 * Replaces the values at a path. `change` gets undefined if there is none, and what it returns isn't set if it is undefined.
 * @param create whether missing objects on the way are made
 */
export function changeFields(from: unknown, path: string, change: (value: unknown, parent: Obj) => unknown, create = false): void {
  const [name = "", ...rest] = path.split(/(?<!\\)\//);
  if (Array.isArray(from)) for (const item of from) changeFields(item, path, change, create);
  if (!isObject(from)) return;
  const key = name.replaceAll("\\/", "/");
  if (rest.length === 0) {
    if (from[key] === undefined && !create) return;
    const value = change(from[key], from);
    if (value !== undefined) from[key] = value;
    return;
  }
  if (from[key] === undefined || from[key] === null) {
    if (!create) return;
    from[key] = {};
  }
  changeFields(from[key], rest.join("/"), change, create);
}

/** Where each kind has the template of its pods, and where the spec of a pod is. */
export const TEMPLATES: Readonly<Record<string, string>> = {
  ...{ Deployment: "spec/template/", ReplicaSet: "spec/template/", DaemonSet: "spec/template/", StatefulSet: "spec/template/" },
  ...{ ReplicationController: "spec/template/", Job: "spec/template/", CronJob: "spec/jobTemplate/spec/template/" },
};
export const podSpecPath = (kind: string): string | undefined =>
  kind === "Pod" ? "spec/" : kind === "PodTemplate" ? "template/spec/" : TEMPLATES[kind] && `${TEMPLATES[kind]}spec/`;
