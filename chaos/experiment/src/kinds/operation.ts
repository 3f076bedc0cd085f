// What people and tools do to a healthy cluster every day. Chaos Mesh has no such kind, and its
// controller would need the permissions of whoever runs them, so only experiment files have it.
import { forbids, requires } from "./rules.ts";
import { choice, duration, object, text, textMap, texts, withDescription } from "./schema.ts";
import { CHOICE_RULES, type Choice, POD_TARGETS, type PodSelector } from "./selector.ts";

export const OPERATION_ACTIONS = [
  "rollout",
  "broken-rollout",
  "scale-down",
  "evict",
  "drain",
  "maintenance",
] as const;
export type OperationAction = (typeof OPERATION_ACTIONS)[number];

export const isOperation = (name: string): name is OperationAction =>
  OPERATION_ACTIONS.some((action) => action === name);

export interface Operation extends Choice {
  action: OperationAction;
  selector?: PodSelector;
  nodes?: string[];
  onlyNamespaces?: string[];
  images?: Record<string, string>;
  manifests?: string[];
  container?: string;
  timeout: string;
}

const ON_NODES = "self.action in ['drain', 'maintenance']";
const HAS_OTHER_TARGET = "self.action == 'maintenance' || has(self.nodes) || has(self.manifests)";

export const OPERATION = {
  type: "Operation",
  field: "operation",
  schema: withDescription(
    "For `Operation`: a [rollout, scale-down, eviction or drain](../guides/chaos.md#operations). The step lasts until it is complete.",
    object(
      {
        action: withDescription(
          "`rollout`, `broken-rollout` and `scale-down` act on the workloads of the chosen pods, `evict` on the pods, and `drain` on their nodes. `maintenance` drains all workers in turn.",
          choice(...OPERATION_ACTIONS),
        ),
        ...POD_TARGETS,
        mode: { ...POD_TARGETS["mode"], default: "one" },
        nodes: withDescription("For `drain` and `maintenance`: the nodes to drain in turn.", {
          ...texts,
          minItems: 1,
        }),
        onlyNamespaces: withDescription(
          "For `drain` and `maintenance`: leaves the pods of other namespaces on the nodes.",
          { ...texts, minItems: 1 },
        ),
        images: withDescription(
          "For `rollout`: new images, by the names of the containers. Without this and `manifests`, the pods are restarted.",
          { ...textMap, minProperties: 1 },
        ),
        manifests: withDescription(
          "For `rollout`, instead of `selector`: files to apply, relative to the experiment. Objects without a namespace go to `default`.",
          { ...texts, minItems: 1 },
        ),
        container: withDescription(
          "For `broken-rollout`: the container that is broken. Defaults to the first.",
          text,
        ),
        timeout: withDescription(
          "The time after which an operation on one workload or node counts as blocked, which fails the experiment.",
          { ...duration, default: "2m" },
        ),
      },
      ["action"],
      [
        ...CHOICE_RULES,
        requires("selector", `!(${HAS_OTHER_TARGET})`, "the pods to operate on"),
        forbids("selector", HAS_OTHER_TARGET, "the action or another field names the targets"),
        ...["nodes", "onlyNamespaces"].map((field) =>
          forbids(field, `!(${ON_NODES})`, "only applies to drain and maintenance"),
        ),
        ...["images", "manifests"].map((field) =>
          forbids(field, "self.action != 'rollout'", "only applies to rollout"),
        ),
        forbids("container", "self.action != 'broken-rollout'", "only applies to broken-rollout"),
        forbids("images", "has(self.manifests)", "the manifests have the images"),
      ],
    ),
  ),
};
