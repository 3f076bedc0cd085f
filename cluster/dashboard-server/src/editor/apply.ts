import { type ApiError, apiError, isApiError, type KubeObject } from "@flotilla/api";
import type { ApiServer } from "./api-server.ts";
import { formatResource, resolveResourceType } from "./kinds.ts";

/**
 * Applies objects in order. As with kubectl, a rejected object doesn't stop the others, and the
 * request can be retried.
 * @returns a summary
 * @throws ApiError covering all rejected objects
 */
export async function apply(api: ApiServer, objects: readonly KubeObject[]): Promise<string> {
  const served = await api.kinds();
  const types = objects.map((object) => resolveResourceType(object, served));

  const done: string[] = [];
  const rejected: ApiError[] = [];
  for (const [at, object] of objects.entries()) {
    const type = types[at]!;
    const namespace = type.namespaced ? (object.metadata?.namespace ?? "default") : undefined;
    try {
      const { metadata } = await api.apply(type, {
        ...object,
        metadata: { ...object.metadata, ...(namespace && { namespace }) },
      });
      done.push(
        `${formatResource({ ...type, resource: type.kind.toLowerCase() })}/${metadata.name} applied`,
      );
    } catch (error) {
      if (!isApiError(error)) throw error;
      rejected.push(error);
    }
  }

  const [first] = rejected;
  if (!first) return done.join(", ");
  if (objects.length === 1) throw first;
  throw apiError(
    first.reason ?? "InternalError",
    [...rejected.map(({ message }) => message), ...done].join("\n"),
  );
}
