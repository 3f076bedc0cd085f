import { getApiVersion, type KubeObject, type ResourceType } from "@flotilla/api";
import { readJson } from "@flotilla/base";

const decoder = new TextDecoder();

export function decode<T>(bytes: Uint8Array): T {
  return readJson<T>(decoder.decode(bytes));
}

export function encode(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}

/** Adds apiVersion and kind, which callers may leave out but the API server requires. */
export function withTypeMeta<T>(type: ResourceType<T>, object: T): T & KubeObject {
  const o = object as T & KubeObject;
  return o.apiVersion && o.kind ? o : { apiVersion: getApiVersion(type), kind: type.kind, ...o };
}

/** Adds apiVersion and kind to an item of a list, since servers leave them out there. */
export function addTypeMeta<T>(type: ResourceType<unknown>, object: T): T {
  const o = object as KubeObject;
  o.apiVersion ??= getApiVersion(type);
  o.kind ??= type.kind;
  return object;
}

export const PATCH_CONTENT_TYPES = {
  merge: "application/merge-patch+json",
  strategic: "application/strategic-merge-patch+json",
  json: "application/json-patch+json",
  apply: "application/apply-patch+yaml",
} as const;

/** Builds the request body of a delete call (metav1.DeleteOptions). */
export function deleteBody(options: {
  gracePeriodSeconds?: number;
  propagationPolicy?: string;
  preconditions?: object;
}): object {
  return {
    apiVersion: "v1",
    kind: "DeleteOptions",
    ...(options.gracePeriodSeconds === undefined
      ? {}
      : { gracePeriodSeconds: options.gracePeriodSeconds }),
    ...(options.propagationPolicy ? { propagationPolicy: options.propagationPolicy } : {}),
    ...(options.preconditions ? { preconditions: options.preconditions } : {}),
  };
}
