import { ApiError, apiError, type KubeObject, type Status, type Stored } from "@flotilla/api";
import type { WatchEvent } from "./client.ts";

/**
 * Converts a watch event from its wire format.
 * @throws ApiError with the Status that an ERROR event carries
 */
export function decodeEvent<T>(type: string, object: unknown): WatchEvent<T> {
  switch (type) {
    case "BOOKMARK":
      return { type, resourceVersion: (object as KubeObject).metadata.resourceVersion ?? "" };
    case "ADDED":
    case "MODIFIED":
    case "DELETED":
      return { type, object: object as Stored<T> };
    case "ERROR":
      throw new ApiError(object as Status);
    default:
      throw apiError("InternalError", `unknown watch event type ${type}`);
  }
}
