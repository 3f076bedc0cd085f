// Imported objects go straight into etcd, but every component assumes that the API server has
// validated what it reads.

import {
  builtinDefinitions,
  decodeBody,
  type KubeObject,
  OPTIONAL_RESOURCES,
  type ResourceDefinition,
  type WriteContext,
} from "@flotilla/api";
import { decodeMetadata } from "@flotilla/api/decode.ts";
import { resourceOfKey, resourcePrefix } from "@flotilla/api/etcd-keys.ts";
import { FieldErrors, invalidError } from "@flotilla/api/field-error.ts";
import { validateMeta } from "@flotilla/api/meta/validate.ts";
import { errorMessage } from "@flotilla/base";
import type { KeyLine } from "@flotilla/rpc/etcd/key-lines";
import { decodeObject, getKeyPath, isEncrypted } from "./objects.ts";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const MAX_MESSAGE_LENGTH = 1000;
/**
 * The resources that are validated as updates, because a stored object may break the rules for new
 * ones. A pod gets ephemeral containers, for example.
 */
const VALIDATED_AS_UPDATES = ["pods", "customresourcedefinitions", "ingresses"];
const CONTEXT: WriteContext = { nowMs: 0, namespace: "", newUid: () => "", randomSuffix: () => "" };

/**
 * Checks that the API server could have stored each object. Of custom resources only the metadata
 * is checked, since their schemas may have changed after they were written. Encrypted objects are
 * skipped: only an API server with the flags of a trusted file can read them.
 * @throws Error that names the first invalid object
 */
export function validateObjects(keys: readonly KeyLine[]): void {
  const all = builtinDefinitions(undefined, OPTIONAL_RESOURCES).all();
  const stored = all.filter(
    ({ group, version, storage }) => storage?.group === group && storage.version === version,
  );
  const definitions = new Map(stored.map((definition) => [definition.resource, definition]));

  for (const line of keys) {
    const path = getKeyPath(line);
    const resource = path && resourceOfKey(line.key.toString());
    const definition = definitions.get(resource);
    const isCustom = resource.includes(".");
    if (!(definition || isCustom) || isEncrypted(line)) continue;

    try {
      validateObject(line, resource, definition);
    } catch (error) {
      throw new Error(`${path}: ${errorMessage(error)}`.slice(0, MAX_MESSAGE_LENGTH), {
        cause: error,
      });
    }
  }
}

function validateObject(
  line: KeyLine,
  resource: string,
  definition: ResourceDefinition | undefined,
): void {
  const parsed = decodeObject(line);
  if (!parsed) throw new Error("it is not a JSON object with metadata");

  const object: KubeObject = definition
    ? decodeBody(definition, line.value).object
    : { metadata: decodeMetadata(parsed.metadata) };
  const { namespace, name = "", uid = "" } = object.metadata;
  const errors = new FieldErrors();
  validateMeta(
    definition ?? { namespaced: Boolean(namespace), strategy: {} },
    object.metadata,
    errors,
  );
  if (!UUID.test(uid)) errors.invalid("metadata.uid", uid, "must be a UUID");
  if (line.key.toString() !== resourcePrefix(resource, namespace) + name) {
    errors.invalid("metadata.name", name, "must match the key");
  }
  if (definition) validateFields(definition, object, errors);

  if (!errors.empty) {
    throw invalidError(definition?.group ?? "", object.kind ?? resource, name, errors);
  }
}

function validateFields(
  { resource, defaults, strategy, subresources }: ResourceDefinition,
  object: KubeObject,
  errors: FieldErrors,
): void {
  defaults(object);
  strategy.validate?.(object, errors);
  // The rules for updates assume that the old object is valid.
  if (!errors.empty) return;

  if (VALIDATED_AS_UPDATES.includes(resource)) {
    strategy.validateUpdate?.(object, object, errors, CONTEXT);
  } else {
    strategy.validateCreate?.(object, errors);
  }

  // kube-proxy writes the addresses in a pod's status into firewall rules.
  if (resource === "pods") {
    subresources
      .find(({ name }) => name === "status")
      ?.strategy?.validateUpdate?.(object, object, errors, CONTEXT);
  }
}
