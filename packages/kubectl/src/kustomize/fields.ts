/**
 * Modifies fields at paths such as "spec/template/spec/containers/image". Lists along a path are
 * traversed implicitly.
 */
import { isObject } from "@flotilla/api";

type Obj = Record<string, unknown>;

/**
 * Replaces the values at a path. `change` gets undefined for a missing field, and returns undefined
 * to leave it unchanged.
 * @param create whether to create missing parent objects
 */
export function changeFields(
  from: unknown,
  path: string,
  change: (value: unknown, parent: Obj) => unknown,
  { create = false }: { create?: boolean } = {},
): void {
  const [name = "", ...rest] = path.split(/(?<!\\)\//);
  if (Array.isArray(from)) for (const item of from) changeFields(item, path, change, { create });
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
  changeFields(from[key], rest.join("/"), change, { create });
}

/** The path of each kind's pod template. */
export const TEMPLATES = new Map<string, string>(
  Object.entries({
    Deployment: "spec/template/",
    ReplicaSet: "spec/template/",
    DaemonSet: "spec/template/",
    StatefulSet: "spec/template/",
    ReplicationController: "spec/template/",
    Job: "spec/template/",
    CronJob: "spec/jobTemplate/spec/template/",
  }),
);
export const podSpecPath = (kind: string): string | undefined =>
  kind === "Pod"
    ? "spec/"
    : kind === "PodTemplate"
      ? "template/spec/"
      : TEMPLATES.get(kind) && `${TEMPLATES.get(kind)}spec/`;
