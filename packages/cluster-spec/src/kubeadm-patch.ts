import { isObject, jsonEqual } from "@flotilla/api";
import type { FieldErrors } from "@flotilla/api/field-error.ts";
import { toKubeletFlags } from "@flotilla/api/kubelet-configuration.ts";
import { tryParseYaml } from "@flotilla/api/yaml-file.ts";

/** What an entry of kind's `kubeadmConfigPatches` sets. */
export interface KubeadmPatch {
  /** The kind of kubeadm configuration that the patch applies to. */
  kind: string;
  /** Flags by name, for each component's field below `flags` in a cluster file. */
  flags: Record<string, object>;
  /** The kubelet's flags. Like `taints`, they are for the node that the patch applies to. */
  kubeletFlags?: object;
  taints?: unknown;
  certSANs?: unknown;
  /** Whether `certSANs` adds to the names of earlier patches. Otherwise it replaces them. */
  appends?: boolean;
  extraVolumes: unknown[];
}

/** Puts a field's value into the patch. Returns what it should have been, if it is invalid. */
type Setter = (patch: KubeadmPatch, value: unknown) => string | undefined;

/**
 * Returns a setter for a field with extra arguments. kubeadm's v1beta3 has a map of flags, and
 * v1beta4 a list of names and values.
 */
const fromArgs =
  (set: (patch: KubeadmPatch, flags: Record<string, unknown>) => void): Setter =>
  (patch, value) => {
    const isArg = (arg: unknown) =>
      isObject(arg) && typeof arg["name"] === "string" && "value" in arg;
    if (isObject(value)) {
      set(patch, value);
    } else if (Array.isArray(value) && value.every(isArg)) {
      set(patch, Object.fromEntries(value.map((arg) => [arg.name, arg.value])));
    } else {
      return "must be a map of flags, or a list of names and values";
    }
    return undefined;
  };

const addFlags = (patch: KubeadmPatch, field: string, flags: object): undefined => {
  patch.flags[field] = { ...patch.flags[field], ...flags };
};

const setField =
  (name: "taints" | "certSANs"): Setter =>
  (patch, value) => {
    patch[name] = value;
    return undefined;
  };

const controlPlaneFields = (field: string, component: string): Record<string, Setter> => ({
  [`${field}.extraArgs`]: fromArgs((patch, flags) => addFlags(patch, field, flags)),
  [`${field}.extraVolumes`]: (patch, value) => {
    if (!Array.isArray(value)) return "must be a list";
    patch.extraVolumes.push(...value.map((volume) => ({ ...volume, component })));
    return undefined;
  },
});

/** The etcd flag and value that Prometheus' users ask for. The cluster already sets them. */
const ETCD_METRICS = ["listen-metrics-urls", "http://0.0.0.0:2381"] as const;

const NODE_FIELDS = {
  "nodeRegistration.kubeletExtraArgs": fromArgs((patch, flags) => {
    patch.kubeletFlags = flags;
  }),
  "nodeRegistration.taints": setField("taints"),
};

/** The paths of the supported fields, for each kind but KubeletConfiguration. */
const FIELDS: Record<string, Record<string, Setter>> = {
  ClusterConfiguration: {
    ...controlPlaneFields("apiServer", "kube-apiserver"),
    ...controlPlaneFields("controllerManager", "kube-controller-manager"),
    ...controlPlaneFields("scheduler", "kube-scheduler"),
    "apiServer.certSANs": setField("certSANs"),
    "etcd.local.extraArgs": fromArgs((patch, flags) => {
      const others = Object.entries(flags).filter((flag) => !jsonEqual(flag, ETCD_METRICS));
      addFlags(patch, "etcd", Object.fromEntries(others));
    }),
  },
  InitConfiguration: NODE_FIELDS,
  JoinConfiguration: NODE_FIELDS,
  KubeProxyConfiguration: {
    mode: (patch, value) => addFlags(patch, "kubeProxy", { "proxy-mode": value }),
    metricsBindAddress: (patch, value) => {
      if (typeof value !== "string") return "must be an address";
      const address = /^[\d.]+$/.test(value) ? `${value}:10249` : value;
      return addFlags(patch, "kubeProxy", { "metrics-bind-address": address });
    },
  },
};

/**
 * Parses a merge patch for kubeadm's configuration, and adds every field that has no equivalent
 * here to `errors`.
 */
export function parseKubeadmPatch(text: string, path: string, errors: FieldErrors): KubeadmPatch {
  return toPatch(tryParseYaml(text), path, errors);
}

/** An entry of kind's `kubeadmConfigPatchesJSON6902`. */
export interface JsonPatchEntry {
  group?: string;
  version?: string;
  kind?: string;
  patch?: string;
}

/** The JSON pointers at which a JSON patch can add a value: a flag, or the end of a list. */
const ADDABLE =
  /^(\/[a-zA-Z]+){1,2}\/((certSANs|extraVolumes)\/-|(extra|kubeletExtra)Args\/[-a-z\d]+)$/;

/** Works like `parseKubeadmPatch`, for a JSON patch (RFC 6902). */
export function parseKubeadmJsonPatch(
  { group, version, kind, patch = "" }: JsonPatchEntry,
  path: string,
  errors: FieldErrors,
): KubeadmPatch[] {
  const operations = tryParseYaml(patch);
  const isSupported = (operation: unknown): operation is { path: string; value: unknown } =>
    isObject(operation) && operation["op"] === "add" && ADDABLE.test(toText(operation["path"]));
  if (!Array.isArray(operations) || !operations.every(isSupported)) {
    errors.forbidden(
      `${path}.patch`,
      "can only add flags, and append to certSANs and extraVolumes",
    );
    return [];
  }

  return operations.map(({ path: pointer, value }) => {
    const fields = pointer
      .split("/")
      .slice(1)
      .reduceRight((inner, name) => (name === "-" ? [inner] : { [name]: inner }), value);
    const content = { ...(fields as object), kind, apiVersion: `${group}/${version}` };
    return { ...toPatch(content, path, errors), appends: true };
  });
}

const toText = (value: unknown): string => (typeof value === "string" ? value : "");

function toPatch(content: unknown, path: string, errors: FieldErrors): KubeadmPatch {
  const { kind, apiVersion, metadata: _, ...settings } = isObject(content) ? content : {};
  const patch: KubeadmPatch = { kind: toText(kind), flags: {}, extraVolumes: [] };
  // kind skips a patch for another version than the one that it generates.
  if (/^kubeadm\.k8s\.io\/v1(alpha\d|beta[12])$/.test(toText(apiVersion))) return patch;

  if (kind === "KubeletConfiguration") {
    const { flags, problems } = toKubeletFlags(settings);
    for (const problem of problems) errors.forbidden(path, problem);
    addFlags(patch, "kubelet", Object.fromEntries(flags));
    return patch;
  }

  const supported = new Map(Object.entries(FIELDS[patch.kind] ?? {}));
  if (supported.size === 0) {
    const kinds = [...Object.keys(FIELDS), "KubeletConfiguration"];
    errors.forbidden(path, `must be YAML with one of the kinds ${kinds.join(", ")}`);
    return patch;
  }

  const visit = (field: string, value: unknown): void => {
    const set = supported.get(field);
    if (set) {
      const problem = set(patch, value);
      if (problem) errors.typeInvalid(`${path}.${field}`, value, problem);
    } else if (
      isObject(value) &&
      [...supported.keys()].some((other) => other.startsWith(`${field}.`))
    ) {
      for (const [name, inner] of Object.entries(value)) visit(`${field}.${name}`, inner);
    } else {
      errors.forbidden(
        `${path}.${field}`,
        `a patch of ${patch.kind} can only set ${[...supported.keys()].join(", ")}`,
      );
    }
  };

  for (const [name, value] of Object.entries(settings)) visit(name, value);
  return patch;
}
