import type { KubeObject } from "@flotilla/api";

/** A change to the manifests. */
export interface Patch {
  /** A strategic merge patch for an existing object, or an additional object. */
  type: "strategic" | "new";
  object: KubeObject;
}
