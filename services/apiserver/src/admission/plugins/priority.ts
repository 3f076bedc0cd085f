import type { Pod, PriorityClass } from "@flotilla/api";
import { forbidden } from "../../request/errors.ts";
import { type CacheReader, cachedObject, cachedObjects } from "../../storage/cached.ts";
import { type AdmissionPlugin, forbiddenError, isPod } from "../plugin.ts";

type PodSpec = NonNullable<Pod["spec"]>;

/**
 * The priority classes that every cluster has. Pods can use them even before they have been stored.
 */
const SYSTEM = new Map([
  ["system-cluster-critical", 2_000_000_000],
  ["system-node-critical", 2_000_001_000],
]);

/** Resolves priorityClassName into the number that the scheduler reads. */
export function priority({ store }: { store: Pick<CacheReader, "cache"> }): AdmissionPlugin {
  const defaults = () =>
    cachedObjects(store, "priorityclasses", "").filter(({ globalDefault }) => globalDefault);

  return {
    name: "Priority",
    mutate(attributes, object, old) {
      const { spec } = object as Pod;
      if (!isPod(attributes) || !spec) return;
      if (attributes.operation === "UPDATE") return keepPriority(spec, (old as Pod).spec);
      if (attributes.operation !== "CREATE") return;

      let found: PriorityClass | undefined;
      if (spec.priorityClassName) {
        found = cachedObject(store, "priorityclasses", "", spec.priorityClassName);
        if (!found && !SYSTEM.has(spec.priorityClassName)) {
          throw forbiddenError(
            attributes,
            object,
            `no PriorityClass with name ${spec.priorityClassName} was found`,
          );
        }
      } else {
        // Two default classes may have been created concurrently. The one with the lowest value
        // wins.
        found = defaults().sort(({ value: a = 0 }, { value: b = 0 }) => a - b)[0];
        if (found) spec.priorityClassName = found.metadata.name;
      }

      const value = found?.value ?? SYSTEM.get(spec.priorityClassName ?? "") ?? 0;

      const rejectOther = (what: string, specified: unknown, computed: unknown) => {
        if (specified === undefined || specified === computed) return;
        const detail = `priority admission controller computed ${computed} from the given PriorityClass name`;
        throw forbiddenError(
          attributes,
          object,
          `the ${what} (${specified}) must not be provided in pod spec; ${detail}`,
        );
      };

      rejectOther("integer value of priority", spec.priority, value);
      spec.priority = value;
      const policy = found?.preemptionPolicy ?? "PreemptLowerPriority";
      rejectOther("string value of PreemptionPolicy", spec.preemptionPolicy, policy);
      spec.preemptionPolicy = policy;
    },
    validate({ definition, operation, name }, object) {
      if (definition.resource !== "priorityclasses" || definition.group !== "scheduling.k8s.io") {
        return;
      }

      if (operation === "DELETE" && SYSTEM.has(name)) {
        throw forbidden(definition, name, "this is a system priority class and cannot be deleted");
      }

      if (
        (operation !== "CREATE" && operation !== "UPDATE") ||
        !(object as PriorityClass | undefined)?.globalDefault
      ) {
        return;
      }
      const other = defaults().find(
        ({ metadata }) => operation === "CREATE" || metadata.name !== object?.metadata.name,
      );
      const why = `PriorityClass ${other?.metadata.name} is already marked as default. Only one default can exist`;
      if (other) throw forbidden(definition, name, why);
    },
  };
}

/** Restores the fields that this plugin set on creation, if an update omits them. */
function keepPriority(spec: PodSpec, { priority, preemptionPolicy }: Partial<PodSpec> = {}): void {
  if (priority !== undefined) spec.priority ??= priority;
  if (preemptionPolicy !== undefined) spec.preemptionPolicy ??= preemptionPolicy;
}
