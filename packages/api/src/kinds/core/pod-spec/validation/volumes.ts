/** Validates the volumes of a pod. Each needs a name and exactly one source. */
import type { FieldErrors } from "../../../../field-error.ts";
import { validateAnnotations, validateLabels } from "../../../../meta/validate.ts";
import { dns1123LabelErrors, dns1123SubdomainErrors } from "../../../../names.ts";
import { parseQuantity } from "../../../../quantity.ts";
import { isSent } from "../../../../schema/as-sent.ts";
import { validateClaimSpec } from "../../persistent-volume-claim/validation.ts";
import type { Pod, Volume } from "../../types.ts";
import { type KeyToPath, validateItems, validateMode } from "./paths.ts";
import { validateDownwardApi, validateProjected } from "./projected.ts";
import {
  azureFileInPod,
  COMMON_SOURCES,
  csiDriverName,
  portalName,
  type SourceCheck,
} from "./volume-sources.ts";

interface Files {
  defaultMode?: number;
  items?: KeyToPath[];
}

function files({ defaultMode, items }: Files, field: string, errors: FieldErrors): void {
  validateMode(defaultMode, `${field}.defaultMode`, errors);
  validateItems(items, `${field}.items`, errors);
}

const emptyDir: SourceCheck = ({ sizeLimit }: { sizeLimit?: string }, field, errors) => {
  if (sizeLimit === undefined || parseQuantity(sizeLimit).nanos >= 0n) return;
  errors.forbidden(`${field}.sizeLimit`, "SizeLimit field must be a valid resource quantity");
};

const secret: SourceCheck = (source, field, errors) => {
  if (!source.secretName) errors.required(`${field}.secretName`);
  files(source, field, errors);
};

const configMap: SourceCheck = (source, field, errors) => {
  if (!source.name) errors.required(`${field}.name`);
  files(source, field, errors);
};

const claim: SourceCheck = ({ claimName }: { claimName?: string }, field, errors) => {
  if (!claimName) errors.required(`${field}.claimName`);
};

const csi: SourceCheck = (source: NonNullable<Volume["csi"]>, field, errors) => {
  csiDriverName(source.driver, `${field}.driver`, errors);
  const name = source.nodePublishSecretRef?.name;
  if (!source.nodePublishSecretRef) return;
  if (!name) {
    errors.required(`${field}.nodePublishSecretRef.name`);
  } else {
    errors.invalidEach(`${field}.name`, name, dns1123SubdomainErrors(name));
  }
};

/**
 * The metadata of a claim that its template can't set. In the second list, an empty value counts as
 * set, too.
 */
const FIXED_VALUES = [
  "name",
  "generateName",
  "namespace",
  "selfLink",
  "uid",
  "resourceVersion",
  "generation",
  "creationTimestamp",
] as const;
const FIXED_OPTIONS = [
  "deletionTimestamp",
  "deletionGracePeriodSeconds",
  "ownerReferences",
  "finalizers",
  "managedFields",
];

const ephemeral: SourceCheck = (
  { volumeClaimTemplate: template }: NonNullable<Volume["ephemeral"]>,
  field,
  errors,
) => {
  const at = `${field}.volumeClaimTemplate`;
  if (!template) return errors.required(at);
  const { metadata } = template;
  validateAnnotations(metadata?.annotations, `${at}.metadata.annotations`, errors);
  validateLabels(metadata?.labels, `${at}.metadata.labels`, errors);
  for (const name of [
    ...FIXED_VALUES.filter((each) => metadata?.[each]),
    ...FIXED_OPTIONS.filter((each) => isSent(metadata, each)),
  ]) {
    errors.forbidden(`${at}.metadata.${SPELLINGS[name] ?? name}`, "cannot be set");
  }
  validateClaimSpec(template.spec ?? {}, `${at}.spec`, errors);
};

/**
 * Validates an image volume. Only pods need the reference; a template may omit it, to be filled in
 * when the pod is created.
 */
const image: SourceCheck = ({ pullPolicy }: { pullPolicy?: string }, field, errors) => {
  const policies = ["Always", "IfNotPresent", "Never"];
  if (pullPolicy && !policies.includes(pullPolicy)) {
    errors.notSupported(`${field}.pullPolicy`, pullPolicy, policies);
  }
};

const CHECKS: Readonly<Record<string, SourceCheck>> = {
  ...COMMON_SOURCES,
  emptyDir,
  secret,
  configMap,
  persistentVolumeClaim: claim,
  downwardAPI: validateDownwardApi,
  projected: validateProjected,
  azureFile: azureFileInPod,
  csi,
  ephemeral,
  image,
};

/**
 * Upstream's order of the sources: if a volume has two, the error is about the one that comes later
 * in this list.
 */
const ORDER = [
  "emptyDir",
  "hostPath",
  "gitRepo",
  "gcePersistentDisk",
  "awsElasticBlockStore",
  "secret",
  "nfs",
  "iscsi",
].concat(
  [
    "glusterfs",
    "flocker",
    "persistentVolumeClaim",
    "rbd",
    "cinder",
    "cephfs",
    "quobyte",
    "downwardAPI",
    "fc",
    "flexVolume",
  ],
  [
    "configMap",
    "azureFile",
    "vsphereVolume",
    "photonPersistentDisk",
    "portworxVolume",
    "azureDisk",
    "storageos",
    "projected",
  ],
  ["scaleIO", "csi", "ephemeral", "image"],
);

/** Fields whose names upstream's messages spell differently. */
const SPELLINGS: Readonly<Record<string, string>> = {
  cephfs: "cephFS",
  downwardAPI: "downwarAPI",
  uid: "uID",
};

/** Validates the volumes, and returns by name those that containers may mount. */
export function validateVolumes(
  volumes: readonly Volume[],
  pod: Pod["metadata"] | undefined,
  field: string,
  errors: FieldErrors,
): Map<string, Volume> {
  const valid = new Map<string, Volume>();
  const created = new Set(
    pod?.name
      ? volumes.filter((volume) => volume.ephemeral).map(({ name }) => `${pod.name}-${name}`)
      : [],
  );

  volumes.forEach((volume, index) => {
    const at = `${field}[${index}]`;
    const before = errors.list.length;
    const source = validateSource(volume, at, errors);
    if (source === "image" && pod && !volume.image?.reference) {
      errors.required(`${at}.image.reference`);
    }
    if (source === "ephemeral" && pod?.name && volume.name) {
      const claimed = `${pod.name}-${volume.name}`;
      const problems = dns1123SubdomainErrors(claimed).map(
        (problem) => `PVC name ${JSON.stringify(claimed)}: ${problem}`,
      );
      errors.invalidEach(`${at}.name`, volume.name, problems);
    }

    if (!volume.name) {
      errors.required(`${at}.name`);
    } else {
      errors.invalidEach(`${at}.name`, volume.name, dns1123LabelErrors(volume.name));
      if (valid.has(volume.name)) errors.duplicate(`${at}.name`, volume.name);
    }
    // A volume with errors is left out, so that its mounts are reported as "not found", as upstream
    // does.
    if (errors.list.length === before) valid.set(volume.name, volume);

    const { claimName = "" } = volume.persistentVolumeClaim ?? {};
    if (created.has(claimName)) {
      const problem = "must not reference a PVC that gets created for an ephemeral volume";
      errors.invalidIfNew(`${at}.persistentVolumeClaim.claimName`, claimName, [problem]);
    }
  });

  return valid;
}

/** Returns the first type of the volume. Another one is an error. */
function validateSource(volume: Volume, field: string, errors: FieldErrors): string | undefined {
  let found: string | undefined;
  for (const name of ORDER) {
    const source = volume[name as keyof Volume];
    if (source === undefined) continue;
    if (found) {
      errors.forbidden(
        `${field}.${SPELLINGS[name] ?? name}`,
        "may not specify more than 1 volume type",
      );
    } else {
      CHECKS[name]!(source, `${field}.${name}`, errors);
    }
    if (name === "iscsi" && volume.iscsi) {
      portalName(volume.name ?? "", volume.iscsi, `${field}.name`, volume.name ?? "", errors);
    }
    found ??= name;
  }
  if (!found) errors.required(field, "must specify a volume type");
  return found;
}
