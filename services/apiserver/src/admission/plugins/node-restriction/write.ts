import type { KubeObject } from "@flotilla/api";
import type { Authorizer } from "../../../authz/authorizer.ts";
import type { CacheReader } from "../../../storage/cached.ts";
import type { AdmissionAttributes } from "../../plugin.ts";

/** A write request from a kubelet. */
export interface NodeWrite {
  attributes: AdmissionAttributes;
  object: KubeObject | undefined;
  old: KubeObject | undefined;
  /** The name of the kubelet's node. */
  node: string;
  store: CacheReader;
  authorizer: Pick<Authorizer, "authorize">;
  /**
   * Rejects the write.
   * @throws ApiError Forbidden
   */
  reject(why: string): never;
}
