import { errorWithoutReason, isSent, jsonEqual, type Pod, pathSegmentErrors } from "@flotilla/api";
import { forbidden, invalidName } from "../../request/errors.ts";
import { type CacheReader, cachedObject } from "../../storage/cached.ts";
import { type AdmissionPlugin, isPod } from "../plugin.ts";

const NO_OVERHEAD = "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead";

/** An empty overhead is replaced by that of the class, as if there were none. */
const asksOverhead = ({ overhead = {} }: NonNullable<Pod["spec"]>): boolean => Object.keys(overhead).length > 0;

/** Checks that a pod's RuntimeClass exists, and copies the overhead, node selector and tolerations of the class to the pod. */
export function runtimeClass({ store }: { store: CacheReader }): AdmissionPlugin {
  const find = (name: string) => cachedObject(store, "runtimeclasses", "", name);
  return {
    name: "RuntimeClass",
    async mutate(attributes, object) {
      if (!isPod(attributes) || attributes.operation !== "CREATE") return;
      const { spec } = object as Pod;
      const name = spec?.runtimeClassName;
      const refuse = (why: string) => forbidden(attributes.definition, attributes.name, why);
      if (!spec || name === undefined) return;
      if (name === "") throw errorWithoutReason("resource name may not be empty");
      const problems = pathSegmentErrors(name);
      if (problems.length > 0) throw errorWithoutReason(invalidName(name, problems));
      let found = find(name);
      if (!found) {
        await store.fresh();
        found = find(name);
      }
      if (!found) throw forbidden(attributes.definition, attributes.name, `pod rejected: RuntimeClass ${JSON.stringify(name)} not found`);
      const overhead = found.overhead?.podFixed;
      if (overhead && asksOverhead(spec) && !jsonEqual(spec.overhead, overhead))
        throw refuse("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
      if (overhead) spec.overhead = { ...overhead };
      if (found.scheduling?.nodeSelector) {
        for (const [key, value] of Object.entries(found.scheduling.nodeSelector)) {
          if ((spec.nodeSelector?.[key] ?? value) !== value) {
            throw forbidden(
              attributes.definition,
              attributes.name,
              `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${spec.nodeSelector![key]}`,
            );
          }
          spec.nodeSelector = { ...spec.nodeSelector, [key]: value };
        }
      }
      // The plug-in may run a second time for the same pod. Tolerations that the pod has already aren't added again.
      const tolerations = spec.tolerations ?? [];
      const more = (found.scheduling?.tolerations ?? []).filter((one) => !tolerations.some((known) => jsonEqual(known, one)));
      if (more.length > 0) spec.tolerations = [...tolerations, ...more.map((one) => ({ ...one }))];
    },
    validate(attributes, object) {
      if (!isPod(attributes) || attributes.operation !== "CREATE") return;
      const spec = (object as Pod).spec!;
      const overhead = spec.runtimeClassName ? find(spec.runtimeClassName)?.overhead?.podFixed : undefined;
      if (isSent(spec, "overhead") && !overhead) throw forbidden(attributes.definition, attributes.name, NO_OVERHEAD);
    },
  };
}
