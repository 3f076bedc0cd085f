/** The scale subresource of custom resources. The CRD specifies the paths of the replica counts. */
import type { ScaleView } from "../definition.ts";
import type { FieldErrors } from "../field-error.ts";
import { setMember } from "../json-equal.ts";
import { goFormat, goType } from "../patch/go-format.ts";
import { isObject } from "../schema/conform.ts";
import type { KubeObject } from "../types.ts";
import { readPath, simplePath } from "./jsonpath.ts";

export interface ScalePaths {
  specReplicasPath: string;
  statusReplicasPath: string;
  labelSelectorPath?: string;
}

export function scaleView(paths: ScalePaths): ScaleView {
  const spec = simplePath(paths.specReplicasPath);
  const status = simplePath(paths.statusReplicasPath);
  const selector = paths.labelSelectorPath ? simplePath(paths.labelSelectorPath) : undefined;

  return {
    path: spec,
    get(obj: KubeObject): KubeObject {
      const { name, namespace, uid, resourceVersion, creationTimestamp } = obj.metadata;
      const text = selector && readPath(obj, selector);
      return {
        kind: "Scale",
        apiVersion: "autoscaling/v1",
        metadata: {
          name,
          ...(namespace ? { namespace } : {}),
          uid,
          resourceVersion,
          creationTimestamp,
        },
        // Zero is omitted, as upstream does.
        spec: numberAt(obj, spec) === 0 ? {} : { replicas: numberAt(obj, spec) },
        status: {
          replicas: numberAt(obj, status),
          ...(typeof text === "string" && text !== "" ? { selector: text } : {}),
        },
      };
    },
    whyUnreadable: (obj) =>
      readPath(obj, spec) === undefined
        ? `the spec replicas field ${JSON.stringify(paths.specReplicasPath)} does not exist`
        : undefined,
    set(obj, scale) {
      const replicas = (scale["spec"] as { replicas?: number } | undefined)?.replicas ?? 0;
      let at: Record<string, unknown> = obj;
      for (const name of spec.slice(0, -1)) {
        if (!Object.hasOwn(at, name) || !isObject(at[name])) setMember(at, name, {});
        at = at[name] as Record<string, unknown>;
      }
      setMember(at, spec.at(-1)!, replicas);
    },
  };
}

const MAX_REPLICAS = 2 ** 31 - 1;

/** Validates the values at the scale paths, regardless of what the schema allows there. */
export function validateScale(paths: ScalePaths, obj: KubeObject, errors: FieldErrors): void {
  validateReplicas(paths.specReplicasPath, obj, errors);
  validateScaleStatus(paths, obj, errors);
}

function validateReplicas(path: string, obj: KubeObject, errors: FieldErrors): void {
  const replicas = numberAt(obj, simplePath(path));
  const problem = accessProblem(obj, simplePath(path), "int64");
  if (problem !== undefined) {
    errors.invalid(path, 0, problem);
  } else if (replicas < 0) {
    errors.invalid(path, replicas, "should be a non-negative integer");
  } else if (replicas > MAX_REPLICAS) {
    errors.invalid(path, replicas, `should be less than or equal to ${MAX_REPLICAS}`);
  }
}

export function validateScaleStatus(paths: ScalePaths, obj: KubeObject, errors: FieldErrors): void {
  validateReplicas(paths.statusReplicasPath, obj, errors);
  const { labelSelectorPath: path } = paths;
  const problem = path && accessProblem(obj, simplePath(path), "string");
  if (problem) errors.invalid(path, "", problem);
}

/**
 * Returns upstream's accessor error if the value at the path isn't of this Go type. A missing value
 * is not an error.
 */
function accessProblem(
  obj: unknown,
  path: readonly string[],
  type: "int64" | "string",
): string | undefined {
  const wrong = (value: unknown, length: number, expected: string) =>
    `.${path.slice(0, length).join(".")} accessor error: ${goFormat(value)} is of the type ${goType(value)}, expected ${expected}`;
  let value = obj;
  for (const [index, name] of path.entries()) {
    if (value === null) return undefined;
    if (!isObject(value)) return wrong(value, index + 1, "map[string]interface{}");
    if (!Object.hasOwn(value, name)) return undefined;
    value = value[name];
  }
  return goType(value) === type ? undefined : wrong(value, path.length, type);
}

function numberAt(obj: unknown, path: readonly string[]): number {
  const value = readPath(obj, path);
  return typeof value === "number" ? value : 0;
}
