import { apiError, isApiError, type KubeObject, type ResourceDefinition } from "@flotilla/api";
import { decodeMetadata, decodeTree } from "@flotilla/api/decode.ts";

/**
 * Decodes an object as the API server does: an empty `volumes:` is absent, and unknown fields are
 * dropped. Of a custom resource, only the metadata is known.
 * @param definition the object's kind, if it is built in
 * @param source names the file in messages
 * @throws Error that names the file, the object and the field
 */
export function decodeObject(
  object: KubeObject,
  definition: ResourceDefinition | undefined,
  source: string,
): { decoded: KubeObject; unknownFields: string[] } {
  try {
    if (!definition) {
      return {
        decoded: { ...object, metadata: decodeMetadata(object.metadata) },
        unknownFields: [],
      };
    }

    const { object: decoded, warnings } = decodeTree(definition, structuredClone(object), "Warn", {
      reject: (problem) => apiError("BadRequest", problem),
    });
    const unknownFields = warnings.map((warning) =>
      warning.replace(/^unknown field "(.*)"$/, "$1"),
    );
    return { decoded, unknownFields };
  } catch (error) {
    if (!isApiError(error)) throw error;
    throw new Error(`${source}: ${object.kind} ${object.metadata.name}: ${error.message}`, {
      cause: error,
    });
  }
}
