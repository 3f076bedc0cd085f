import {
  apiError,
  builtinDefinitions,
  getApiGroup,
  isApiError,
  isObject,
  type KubeObject,
} from "@flotilla/api";
import { decodeMetadata, decodeTree } from "@flotilla/api/decode.ts";

const DEFINITIONS = builtinDefinitions();

/**
 * Checks the types of an object's fields as the API server does, and resolves its nulls: an empty
 * `volumes:` is absent. Of a custom resource, only the metadata is known.
 * @param source names the file in messages
 * @throws Error that names the file, the object and the field
 */
export function decodeObject(object: KubeObject, source: string): KubeObject {
  const { apiVersion = "", kind = "", metadata } = object;
  if (typeof metadata?.name !== "string" || metadata.name === "") {
    throw new Error(`${source} has a ${kind} without metadata.name`);
  }

  const group = getApiGroup(apiVersion);
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  const definition = DEFINITIONS.findKind(group, version, kind);

  try {
    if (!definition) return { ...object, metadata: decodeMetadata(metadata) };

    const { object: decoded } = decodeTree(definition, structuredClone(object), "Ignore", {
      reject: (problem) => apiError("BadRequest", problem),
    });
    return resolveNulls(object, decoded) as KubeObject;
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new Error(`${source}: ${kind} ${metadata.name}: ${error.message}`, { cause: error });
  }
}

/**
 * Replaces each null with what the decoder has made of it. The decoded object itself won't do,
 * because it lacks unknown fields, which the cluster must see to reject them.
 */
function resolveNulls(written: unknown, decoded: unknown): unknown {
  if (written === null) return decoded;
  if (Array.isArray(written) && Array.isArray(decoded)) {
    return written.map((item, index) => resolveNulls(item, decoded[index]));
  }
  if (!isObject(written) || !isObject(decoded)) return written;

  const members = Object.entries(written).map(([name, value]) => [
    name,
    resolveNulls(value, Object.hasOwn(decoded, name) ? decoded[name] : undefined),
  ]);
  return Object.fromEntries(members.filter(([, value]) => value !== undefined));
}
