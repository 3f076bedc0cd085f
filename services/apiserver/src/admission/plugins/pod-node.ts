/** Plugins that check whether a pod's node can apply an update to the pod. */
import {
  featuresToUpdate,
  jsonEqual,
  type KubeObject,
  type Node,
  type Pod,
  podRequests,
  quantityMilliValue,
  quantityValue,
} from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import { type CacheReader, cachedObject } from "../../storage/cached.ts";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";

interface Change {
  pod: Pod;
  old: Pod;
  /**
   * Returns the pod's node.
   * @throws ApiError Forbidden if the pod's node doesn't exist
   */
  node(): Node;
  reject(why: string, cause?: string): never;
}

/** Creates a plugin that checks changes of a pod's spec once the pod is bound to a node. */
function boundPodPlugin(
  name: string,
  store: CacheReader,
  appliesTo: (subresource: string) => boolean,
  check: (change: Change) => void,
): AdmissionPlugin {
  return {
    name,
    validate(
      attributes: AdmissionAttributes,
      object: KubeObject | undefined,
      before: KubeObject | undefined,
    ) {
      const { operation, definition, subresource } = attributes;
      if (
        operation !== "UPDATE" ||
        definition.group !== "" ||
        definition.resource !== "pods" ||
        !appliesTo(subresource)
      ) {
        return;
      }

      const pod = object as Pod;
      const old = before as Pod;
      const nodeName = pod.spec?.nodeName;
      if (!nodeName || jsonEqual(pod.spec, old.spec)) return;

      const reject = (why: string, cause?: string): never => {
        const error = forbidden(definition, attributes.name, why);
        if (cause) (error.status.details ??= {}).causes = [{ reason: cause }];
        throw error;
      };
      const node = () =>
        cachedObject(store, "nodes", "", nodeName) ??
        reject(`node ${JSON.stringify(nodeName)} not found`);

      check({ pod, old, node, reject });
    },
  };
}

/**
 * Rejects changes of a running pod that need a feature which its kubelet hasn't declared in the
 * node's status (KEP-5328).
 */
export const nodeDeclaredFeatureValidator = ({ store }: { store: CacheReader }): AdmissionPlugin =>
  boundPodPlugin(
    "NodeDeclaredFeatureValidator",
    store,
    (subresource) => subresource === "" || subresource === "resize",
    ({ pod, old, node, reject }) => {
      const needed = featuresToUpdate(pod.spec, old.spec);
      if (needed.length === 0) return;
      const { metadata, status } = node();
      const missing = needed.filter((feature) => !status?.declaredFeatures?.includes(feature));
      if (missing.length === 0) return;
      reject(
        `pod update requires features ${missing.join(", ")} which are not available on node ${JSON.stringify(metadata.name)}`,
      );
    },
  );

/**
 * Rejects a resize beyond the node's allocatable resources, since the kubelet could never apply it.
 */
export const podResizeValidator = ({ store }: { store: CacheReader }): AdmissionPlugin =>
  boundPodPlugin(
    "PodResizeValidator",
    store,
    (subresource) => subresource === "resize",
    ({ pod, node, reject }) => {
      const { metadata, status } = node();
      const os = metadata.labels?.["kubernetes.io/os"] ?? "linux";
      const why = `pod resize is only supported on linux nodes, node ${JSON.stringify(metadata.name)} is ${JSON.stringify(os)}`;
      if (os !== "linux") reject(why, "UnsupportedPlatform");
      const requests = podRequests(pod.spec);
      const insufficient = [
        ["cpu", quantityMilliValue] as const,
        ["memory", quantityValue] as const,
      ]
        .map(([name, amount]) => ({
          name,
          requested: amount(requests[name]),
          allocatable: amount(status?.allocatable?.[name]),
        }))
        .filter(({ requested, allocatable }) => requested > allocatable)
        .map(
          ({ name, requested, allocatable }) =>
            `${name}, requested: ${requested}, allocatable: ${allocatable}`,
        );
      if (insufficient.length > 0) {
        reject(
          `node didn't have enough allocatable resources: ${insufficient.join("; ")}`,
          "NodeCapacity",
        );
      }
    },
  );
