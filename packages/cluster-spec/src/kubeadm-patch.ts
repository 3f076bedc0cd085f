import type { FieldErrors } from "@flotilla/api/field-error.ts";
import { parseDocument } from "yaml";

/** What an entry of kind's `kubeadmConfigPatches` sets. */
export interface KubeadmPatch {
  /** The kind of kubeadm configuration that it applies to. */
  kind: string;
  /** Flags by name, for each component's field below `flags` in a cluster file. */
  flags: Record<string, object>;
  taints?: unknown;
}

const NODE_FIELDS = {
  "nodeRegistration.kubeletExtraArgs": "kubelet",
  "nodeRegistration.taints": "taints",
};

/** For each kind, the paths of the supported fields, and the component whose flags they set. */
const FIELDS: Record<string, Record<string, string>> = {
  ClusterConfiguration: {
    "apiServer.extraArgs": "apiServer",
    "controllerManager.extraArgs": "controllerManager",
    "scheduler.extraArgs": "scheduler",
    "etcd.local.extraArgs": "etcd",
  },
  InitConfiguration: NODE_FIELDS,
  JoinConfiguration: NODE_FIELDS,
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Parses a merge patch for kubeadm's configuration, and adds every field that has no equivalent
 * here to `errors`.
 */
export function parseKubeadmPatch(text: string, path: string, errors: FieldErrors): KubeadmPatch {
  const document = parseDocument(text);
  const content: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  const { kind, apiVersion, metadata: _, ...settings } = isObject(content) ? content : {};
  const patch: KubeadmPatch = { kind: String(kind), flags: {} };
  // kind skips a patch for another version than the one that it generates.
  if (/^kubeadm\.k8s\.io\/v1(alpha\d|beta[12])$/.test(String(apiVersion))) return patch;

  const supported = new Map(Object.entries(FIELDS[patch.kind] ?? {}));
  if (supported.size === 0) {
    const hint = "set other components' flags with --kubelet-flag and --kube-proxy-flag";
    errors.forbidden(
      path,
      `must be YAML with one of the kinds ${Object.keys(FIELDS).join(", ")}; ${hint}`,
    );
    return patch;
  }

  const visit = (field: string, value: unknown): void => {
    const target = supported.get(field);
    if (target === "taints") patch.taints = value;
    else if (target) patch.flags[target] = extraArgs(value, `${path}.${field}`, errors);
    else if (
      isObject(value) &&
      [...supported.keys()].some((other) => other.startsWith(`${field}.`))
    ) {
      for (const [name, inner] of Object.entries(value)) visit(`${field}.${name}`, inner);
    } else
      errors.forbidden(
        `${path}.${field}`,
        `a patch of ${patch.kind} can only set ${[...supported.keys()].join(", ")}`,
      );
  };

  for (const [name, value] of Object.entries(settings)) visit(name, value);
  return patch;
}

/** kubeadm's v1beta3 has a map of flags, and v1beta4 a list of names and values. */
function extraArgs(value: unknown, path: string, errors: FieldErrors): object {
  if (isObject(value)) return value;
  if (
    Array.isArray(value) &&
    value.every((arg) => isObject(arg) && typeof arg["name"] === "string" && "value" in arg)
  ) {
    return Object.fromEntries(value.map((arg) => [arg.name, arg.value]));
  }
  errors.typeInvalid(path, value, "must be a map of flags, or a list of names and values");
  return {};
}
