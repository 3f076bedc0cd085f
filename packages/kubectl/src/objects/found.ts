import type { KubeObject } from "@flotilla/api";
import { cloneJson, isApiError, isNotFound } from "@flotilla/api";
import { resourcePath } from "@flotilla/client/rest/paths.ts";
import { CommandError } from "../errors.ts";
import type { Kind } from "../server/kinds.ts";
import type { Query, Server } from "../server/server.ts";
import type { ResourceQuery } from "./select.ts";

/** An object that a command operates on, with its source. Upstream calls this resource.Info. */
export interface ResourceInfo {
  readonly kind: Kind;
  readonly namespace: string | undefined;
  readonly name: string;
  readonly object: KubeObject;
  /** The file that contained it, or "STDIN". */
  readonly source?: string;
}

export const getResourcePath = (
  { kind, namespace, name }: Omit<ResourceInfo, "object">,
  subresource?: string,
): string => resourcePath(kind, namespace, name, subresource);

export const getApiVersion = ({ group, version }: Kind): string =>
  group === "" ? version : `${group}/${version}`;

/** Formats a kind for messages, such as "apps/v1, Resource=deployments". */
const listName = (kind: Kind): string => `${getApiVersion(kind)}, Resource=${kind.resource}`;

export interface ReadOptions {
  readonly accept?: string | undefined;
  readonly query?: Query;
  /** The page size. 0 disables pagination. */
  readonly chunk?: number;
  readonly subresource?: string | undefined;
}

/**
 * Reads one object. If it doesn't exist because its namespace doesn't, the error names the
 * namespace.
 * @throws ApiError
 */
export async function readOne<T = KubeObject>(
  server: Server,
  { kind, namespace, name }: Omit<ResourceInfo, "object">,
  { accept, query = {}, subresource }: ReadOptions = {},
): Promise<T> {
  try {
    return await server.request<T>(resourcePath(kind, namespace, name, subresource), {
      query,
      ...(accept ? { accept } : {}),
    });
  } catch (error) {
    if (isNotFound(error) && namespace && namespace !== "default") {
      const missing = await server
        .request(`/api/v1/namespaces/${namespace}`)
        .catch((other) => other);
      if (isNotFound(missing)) throw missing;
    }
    throw error;
  }
}

/**
 * Reads a list, page by page. Each page is as the server has sent it.
 * @throws ApiError
 */
export async function* readPages<T extends { metadata?: { continue?: string } }>(
  server: Server,
  { kind, namespace, selection }: Extract<ResourceQuery, { type: "many" }>,
  { accept, query = {}, chunk = 500 }: ReadOptions = {},
): AsyncGenerator<T> {
  let next: string | undefined;
  do {
    const search = { ...selection, ...query, limit: chunk || undefined, continue: next };
    const page = await server
      .request<T>(resourcePath(kind, namespace), { query: search, ...(accept ? { accept } : {}) })
      .catch((error) => Promise.reject(listError(error, kind, search)));
    yield page;
    next = page.metadata?.continue;
  } while (next);
}

/** Adds the resource and selectors to a list error, as upstream does. */
function listError(
  error: unknown,
  kind: Kind,
  { labelSelector = "", fieldSelector = "" }: Query,
): unknown {
  if (!isApiError(error, "BadRequest", "NotFound")) return error;
  const subject = JSON.stringify(listName(kind));
  error.status.message =
    labelSelector === "" && fieldSelector === ""
      ? `Unable to list ${subject}: ${error.message}`
      : `Unable to find ${subject} that match label selector ${JSON.stringify(labelSelector)}, field selector ${JSON.stringify(fieldSelector)}: ${error.message}`;
  error.message = error.status.message;
  return error;
}

interface ObjectList {
  metadata?: { continue?: string };
  items?: KubeObject[] | null;
}

/**
 * Reads all objects that the user has named. Those that can be read are returned even if others
 * can't.
 */
export async function readAll(
  server: Server,
  requested: readonly ResourceQuery[],
  options: ReadOptions & { stopAtError?: boolean } = {},
): Promise<{ found: ResourceInfo[]; errors: unknown[] }> {
  const found: ResourceInfo[] = [];
  const errors: unknown[] = [];
  for (const each of requested) {
    try {
      if (each.type === "one") {
        found.push({ ...each, object: await readOne(server, each, options) });
      } else {
        for await (const { items } of readPages<ObjectList>(server, each, options)) {
          found.push(...(items ?? []).map((item) => ofList(each.kind, item)));
        }
      }
    } catch (error) {
      errors.push(error);
      if (options.stopAtError) break;
    }
  }
  return { found, errors };
}

/** Adds apiVersion and kind, which servers leave out in lists. */
export const ofList = (kind: Kind, item: KubeObject): ResourceInfo => ({
  kind,
  namespace: item.metadata.namespace,
  name: item.metadata.name ?? "",
  object: { apiVersion: getApiVersion(kind), kind: kind.kind, ...item },
});

/**
 * Defaults a manifest's namespace to the command's.
 * @throws CommandError if it conflicts with --namespace
 */
export function inNamespace(
  found: ResourceInfo,
  namespace: string,
  enforced: boolean,
): ResourceInfo {
  const { kind, object } = found;
  const objectNamespace = object.metadata?.namespace;
  if (!kind.namespaced) {
    return objectNamespace === undefined
      ? { ...found, namespace: undefined }
      : withNamespace(found, undefined);
  }
  if (!objectNamespace) return withNamespace(found, namespace);
  if (enforced && objectNamespace !== namespace) {
    throw new CommandError(
      `the namespace from the provided object ${JSON.stringify(objectNamespace)} does not match the namespace ${JSON.stringify(namespace)}. You must pass '--namespace=${objectNamespace}' to perform this operation.`,
    );
  }
  return found;
}

function withNamespace(found: ResourceInfo, namespace: string | undefined): ResourceInfo {
  const object = cloneJson(found.object);
  const { namespace: _, ...metadata } = object.metadata ?? {};
  object.metadata = namespace === undefined ? metadata : { ...metadata, namespace };
  return { ...found, namespace, object };
}
