/** Validates the environment variables of a container. */
import type { FieldErrors } from "../../../../field-error.ts";
import { subdomainName } from "../../../../meta/validate.ts";
import {
  configKeyErrors,
  dns1123LabelErrors,
  dns1123SubdomainErrors,
  envVarNameErrors,
} from "../../../../names.ts";
import type { Container, PodSpec } from "../../types.ts";
import { ENV_FIELDS, validateFieldRef, validateResourceRef } from "./field-ref.ts";
import { noBacksteps } from "./paths.ts";

type EnvSource = NonNullable<NonNullable<Container["env"]>[number]["valueFrom"]>;
type FileRef = Partial<NonNullable<EnvSource["fileKeyRef"]>>;

const ONLY_ONE = "may not have more than one field specified at a time";

export function validateEnv(container: Container, field: string, errors: FieldErrors): void {
  (container.env ?? []).forEach((variable, index) => {
    const at = `${field}.env[${index}]`;
    if (!variable.name) {
      errors.required(`${at}.name`);
    } else {
      errors.invalidEach(`${at}.name`, variable.name, envVarNameErrors(variable.name));
    }
    if (variable.valueFrom) {
      validateSource(variable.valueFrom, variable.value, `${at}.valueFrom`, errors);
    }
  });

  (container.envFrom ?? []).forEach((source, index) => {
    const at = `${field}.envFrom[${index}]`;
    if (source.prefix) {
      errors.invalidEach(`${at}.prefix`, source.prefix, envVarNameErrors(source.prefix));
    }

    const refs = (["configMapRef", "secretRef"] as const).filter(
      (name) => source[name] !== undefined,
    );
    for (const name of refs) {
      const ref = source[name]?.name;
      if (!ref) {
        errors.required(`${at}.${name}.name`);
      }
      // Upstream checks the name as a prefix, so it may end in a hyphen.
      else {
        errors.invalidEach(
          `${at}.${name}.name`,
          ref,
          subdomainName(ref, { isPrefix: ref !== "-" }),
        );
      }
    }

    // Upstream's message names the list, without the index of the item.
    if (refs.length === 0) {
      errors.invalid(`${field}.envFrom`, "", "must specify one of: `configMapRef` or `secretRef`");
    }
    if (refs.length > 1) errors.invalid(`${field}.envFrom`, "", ONLY_ONE);
  });
}

const SOURCES = [
  "fieldRef",
  "resourceFieldRef",
  "configMapKeyRef",
  "secretKeyRef",
  "fileKeyRef",
] as const;

/**
 * Validates a variable whose value is in a file. An earlier container has written this file into a
 * volume of the pod (KEP-3721).
 */
function validateFileRef(
  { key, volumeName, path }: FileRef,
  field: string,
  errors: FieldErrors,
): void {
  if (!key) {
    errors.required(`${field}.key`);
  } else {
    errors.invalidEach(`${field}.key`, key, envVarNameErrors(key));
  }
  if (!volumeName) {
    errors.required(`${field}.volumeName`);
  } else {
    errors.invalidEach(`${field}.volumeName`, volumeName, dns1123LabelErrors(volumeName));
  }
  if (!path) {
    errors.required(`${field}.path`);
  } else {
    noBacksteps(path, `${field}.path`, errors);
  }
}

/** Checks that the volumes with such files exist. */
export function validateFileVolumes(spec: PodSpec, field: string, errors: FieldErrors): void {
  for (const list of ["initContainers", "containers", "ephemeralContainers"] as const) {
    for (const [index, { env = [] }] of (spec[list] ?? []).entries()) {
      for (const [at, { valueFrom }] of env.entries()) {
        if (!valueFrom?.fileKeyRef) continue;
        const { volumeName = "" } = valueFrom.fileKeyRef;
        const volume = (spec.volumes ?? []).findLast(({ name }) => name === volumeName);
        const fieldPath = `${field}.${list}[${index}].env[${at}].valueFrom.fileKeyRef.volumeName`;
        if (!volume) {
          errors.notFound(fieldPath, volumeName);
        } else if (!volume.emptyDir) {
          errors.invalid(fieldPath, volumeName, "referenced volume must be of type emptyDir");
        }
      }
    }
  }
}

function validateSource(
  source: EnvSource,
  value: string | undefined,
  field: string,
  errors: FieldErrors,
): void {
  if (source.fieldRef) validateFieldRef(source.fieldRef, ENV_FIELDS, `${field}.fieldRef`, errors);
  if (source.resourceFieldRef) {
    validateResourceRef(
      source.resourceFieldRef,
      { inFile: false },
      `${field}.resourceFieldRef`,
      errors,
    );
  }

  for (const name of ["configMapKeyRef", "secretKeyRef"] as const) {
    const ref = source[name];
    if (!ref) continue;
    errors.invalidEach(
      `${field}.${name}.name`,
      ref.name ?? "",
      dns1123SubdomainErrors(ref.name ?? ""),
    );
    if (!ref.key) {
      errors.required(`${field}.${name}.key`);
    } else {
      errors.invalidEach(`${field}.${name}.key`, ref.key, configKeyErrors(ref.key));
    }
  }

  if (source.fileKeyRef) validateFileRef(source.fileKeyRef, `${field}.fileKeyRef`, errors);

  const set = SOURCES.filter((name) => source[name] !== undefined).length;
  if (set === 0) {
    errors.invalid(
      field,
      "",
      "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
    );
  } else if (value) {
    errors.invalid(field, "", "may not be specified when `value` is not empty");
  } else if (set > 1) {
    errors.invalid(field, "", ONLY_ONE);
  }
}
