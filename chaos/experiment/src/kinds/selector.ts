import type { LabelSelector, Node, Pod, Stored } from "@flotilla/api";
import { matchesLabelSelector, matchesLabels } from "@flotilla/api";
import type { JsonSchema, Rule } from "@flotilla/api/custom/structural.ts";
import { type Random, randomInt } from "@flotilla/base";
import { POD_ROLE_FIELDS, type PodsByRole } from "./roles.ts";
import { requires } from "./rules.ts";
import { choice, list, object, text, textMap, texts, withDescription } from "./schema.ts";

/** How many of the found targets are hit. */
export interface Choice {
  mode: "one" | "all" | "fixed" | "fixed-percent" | "random-max-percent";
  value?: string;
}

/** Selects pods as all kinds of Chaos Mesh do. A pod must match every field that is set. */
export interface PodSelector extends PodsByRole {
  namespaces?: string[];
  labelSelectors?: Record<string, string>;
  annotationSelectors?: Record<string, string>;
  expressionSelectors?: NonNullable<LabelSelector["matchExpressions"]>;
  fieldSelectors?: Record<string, string>;
  nodes?: string[];
  nodeSelectors?: Record<string, string>;
  podPhaseSelectors?: string[];
  /** Names of pods by namespace. If it is set, only the fields for roles count besides it. */
  pods?: Record<string, string[]>;
}

export interface PodTargets extends Choice {
  selector: PodSelector;
}

const CHOICE = {
  mode: withDescription(
    "How many of the matching targets are chosen at random: one, all, `value` of them, `value` percent, or up to `value` percent.",
    choice("one", "all", "fixed", "fixed-percent", "random-max-percent"),
  ),
  // Ignored in the modes one and all, for which Chaos Mesh's dashboard writes an empty value.
  value: withDescription("The number or percentage of targets, for the modes that need one.", {
    type: "string",
    maxLength: 9,
    pattern: "^[0-9]*$",
  }),
};

/** Rules for objects with the fields `mode` and `value`. */
export const CHOICE_RULES: Rule[] = [
  requires(
    "value",
    "!(self.mode in ['one', 'all'])",
    "the number or percentage of targets, for this mode",
  ),
  {
    rule: "self.mode in ['one', 'all'] || !has(self.value) || (self.value != '' && int(self.value) > 0)",
    message: "must be at least 1, for this mode",
    fieldPath: ".value",
  },
  {
    rule: "!self.mode.endsWith('percent') || !has(self.value) || self.value == '' || int(self.value) <= 100",
    message: "must be at most 100, for this mode",
    fieldPath: ".value",
  },
];

const FIELDS: Record<string, (pod: Pod) => string | undefined> = {
  "metadata.name": (pod) => pod.metadata.name,
  "metadata.namespace": (pod) => pod.metadata.namespace,
  "spec.nodeName": (pod) => pod.spec?.nodeName,
  "spec.restartPolicy": (pod) => pod.spec?.restartPolicy,
  "spec.schedulerName": (pod) => pod.spec?.schedulerName,
  "spec.serviceAccountName": (pod) => pod.spec?.serviceAccountName,
  "status.phase": (pod) => pod.status?.phase,
  "status.podIP": (pod) => pod.status?.podIP,
  "status.nominatedNodeName": (pod) => pod.status?.nominatedNodeName,
};

/** The API server only accepts rules with a bounded cost, so lists with rules need a limit. */
const MAX_EXPRESSIONS = 100;

const SELECTOR = object({
  namespaces: withDescription(
    "The namespaces to search. Defaults to the namespace of the role, if one is named, or of the fault.",
    texts,
  ),
  ...POD_ROLE_FIELDS,
  labelSelectors: withDescription(
    'Labels that a pod must have. `flotilla.dev/leader: "true"` selects the leader of etcd, the scheduler or the controller manager.',
    textMap,
  ),
  annotationSelectors: withDescription("Annotations that a pod must have.", textMap),
  expressionSelectors: withDescription("Label requirements, as in `matchExpressions`.", {
    maxItems: MAX_EXPRESSIONS,
    ...list(
      object(
        {
          key: withDescription("The label's key.", text),
          operator: withDescription(
            "How the label relates to `values`.",
            choice("In", "NotIn", "Exists", "DoesNotExist"),
          ),
          values: withDescription("The values for `In` and `NotIn`.", { ...texts, minItems: 1 }),
        },
        ["key", "operator"],
        // NotIn would find every pod without them.
        [requires("values", "self.operator in ['In', 'NotIn']", "for this operator")],
      ),
    ),
  }),
  fieldSelectors: withDescription(
    "Values that a pod's fields must have.",
    object(
      Object.fromEntries(
        Object.keys(FIELDS).map((field) => [
          field,
          withDescription(`The value of the pod's ${field}.`, text),
        ]),
      ),
    ),
  ),
  nodes: withDescription("Selects pods on the nodes with these names.", texts),
  nodeSelectors: withDescription(
    "Selects pods on the nodes with these labels, in addition to `nodes`.",
    textMap,
  ),
  podPhaseSelectors: withDescription(
    "The phases that a pod may be in. A leading `!` excludes a phase.",
    list(
      choice(
        ...["Pending", "Running", "Succeeded", "Failed", "Unknown"].flatMap((phase) => [
          phase,
          `!${phase}`,
        ]),
      ),
    ),
  ),
  pods: withDescription(
    "Pod names by namespace. If set, all other fields except those for roles are ignored.",
    {
      type: "object",
      additionalProperties: texts,
    },
  ),
});

/** The fields `mode`, `value` and `selector` in the schema of a kind. */
export const POD_TARGETS: Record<string, JsonSchema> = {
  ...CHOICE,
  selector: withDescription(
    "Selects the pods to target. A pod must match every field that is set.",
    SELECTOR,
  ),
};
export const CHOICE_FIELDS: Record<string, JsonSchema> = CHOICE;

/**
 * Returns the namespaces that a selector searches, or `defaultNamespace` if it names none.
 * chaos/controller/src/authorization.ts checks the same ones.
 */
export function getNamespaces(
  { pods = {}, namespaces = [] }: PodSelector,
  defaultNamespace: string,
): string[] {
  if (Object.keys(pods).length > 0) return Object.keys(pods);
  return namespaces.length > 0 ? namespaces : [defaultNamespace];
}

/**
 * Returns the pods that match a selector.
 * @param defaultNamespace used if the selector names no namespace
 */
export function selectPods(
  pods: readonly Stored<Pod>[],
  nodes: readonly Stored<Node>[],
  selector: PodSelector,
  defaultNamespace: string,
): Stored<Pod>[] {
  const named = new Map(Object.entries(selector.pods ?? {}));
  if (named.size > 0) {
    return pods.filter(({ metadata }) => named.get(metadata.namespace)?.includes(metadata.name));
  }
  const namespaces = getNamespaces(selector, defaultNamespace);
  const nodeNames = selectNodes(nodes, selector);
  return pods.filter(
    (pod) =>
      namespaces.includes(pod.metadata.namespace) &&
      matchesLabels(selector.labelSelectors ?? {}, pod.metadata.labels) &&
      matchesLabels(selector.annotationSelectors ?? {}, pod.metadata.annotations) &&
      matchesLabelSelector(
        { matchExpressions: selector.expressionSelectors ?? [] },
        pod.metadata.labels,
      ) &&
      Object.entries(selector.fieldSelectors ?? {}).every(
        ([field, value]) => (FIELDS[field]?.(pod) ?? "") === value,
      ) &&
      (!nodeNames || nodeNames.has(pod.spec?.nodeName ?? "")) &&
      matchesPhase(selector.podPhaseSelectors ?? [], pod.status?.phase ?? "Unknown"),
  );
}

/**
 * Returns the nodes that `nodes` names or `nodeSelectors` finds, or undefined if both are absent.
 */
function selectNodes(
  nodes: readonly Stored<Node>[],
  { nodes: named = [], nodeSelectors = {} }: PodSelector,
): Set<string> | undefined {
  const hasLabels = Object.keys(nodeSelectors).length > 0;
  if (named.length === 0 && !hasLabels) return undefined;
  const found = hasLabels
    ? nodes.filter((node) => matchesLabels(nodeSelectors, node.metadata.labels))
    : [];
  return new Set([...named, ...found.map((node) => node.metadata.name)]);
}

function matchesPhase(phases: readonly string[], phase: string): boolean {
  const included = phases.filter((each) => !each.startsWith("!"));
  return !phases.includes(`!${phase}`) && (included.length === 0 || included.includes(phase));
}

/** Samples the found targets according to `mode`. */
export function choose<T>(found: readonly T[], { mode, value = "0" }: Choice, random: Random): T[] {
  const rest = [...found];
  const percent = (percentage: number) => Math.ceil((rest.length * percentage) / 100);
  const counts: Record<Choice["mode"], () => number> = {
    one: () => 1,
    all: () => rest.length,
    fixed: () => Number(value),
    "fixed-percent": () => percent(Number(value)),
    "random-max-percent": () => percent(randomInt(random, Number(value) + 1)),
  };
  const count = Math.min(counts[mode](), rest.length);
  return Array.from({ length: count }).flatMap(() =>
    rest.splice(randomInt(random, rest.length), 1),
  );
}
