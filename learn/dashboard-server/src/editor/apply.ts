import { type ApiError, apiError, isApiError, type KubeObject } from "@flotilla/api";
import type { ApiServer } from "./api-server.ts";
import { resourceOf, typeOf } from "./kinds.ts";

/**
 * Makes objects, or changes those that exist already, one after the other. An object that is refused doesn't stop the others, as with
 * kubectl. The whole text can then be sent again.
 * @returns what happened @throws ApiError about all that were refused
 */
export async function apply(api: ApiServer, objects: readonly KubeObject[]): Promise<string> {
  const served = await api.kinds();
  const types = objects.map((object) => typeOf(object, served));
  const done: string[] = [];
  const refused: ApiError[] = [];
  for (const [at, object] of objects.entries()) {
    const type = types[at]!;
    const namespace = type.namespaced ? (object.metadata?.namespace ?? "default") : undefined;
    try {
      const { metadata } = await api.apply(type, { ...object, metadata: { ...object.metadata, ...(namespace && { namespace }) } });
      done.push(`${resourceOf({ ...type, resource: type.kind.toLowerCase() })}/${metadata.name} applied`);
    } catch (error) {
      if (!isApiError(error)) throw error;
      refused.push(error);
    }
  }
  const [first] = refused;
  if (!first) return done.join(", ");
  if (objects.length === 1) throw first;
  throw apiError(first.reason ?? "InternalError", [...refused.map(({ message }) => message), ...done].join("\n"));
}
