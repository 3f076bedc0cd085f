import {
  apiError,
  type KubeObject,
  managersProblem,
  type ObjectMeta,
  type ResourceDefinition,
  type ScaleView,
} from "@flotilla/api";
import type { Tracer } from "@flotilla/base";
import type { AdmissionAttributes, AdmissionPlugin } from "./plugin.ts";
import { MutationRounds } from "./reinvocation.ts";

export interface Admission {
  mutate(
    attributes: AdmissionAttributes,
    object: KubeObject,
    old: KubeObject | undefined,
  ): Promise<void>;
  validate(
    attributes: AdmissionAttributes,
    object: KubeObject | undefined,
    old: KubeObject | undefined,
  ): Promise<void>;
}

/**
 * Combines plugins, which run in the given order. The mutating ones run again if a webhook or
 * policy has changed the object.
 */
export function createAdmission(plugins: readonly AdmissionPlugin[]): Admission {
  const mutating = plugins.filter((plugin) => plugin.mutate);
  const prechecking = plugins.filter((plugin) => plugin.precheck);
  const validating = plugins.filter((plugin) => plugin.validate);

  const mutateOnce = async (
    attributes: AdmissionAttributes,
    object: KubeObject,
    old: KubeObject | undefined,
  ) => {
    for (const plugin of mutating) {
      // Most plugins return no promise. Awaiting them would only delay the request.
      const pending = plugin.mutate?.(attributes, object, old);
      if (pending) await pending;
    }
  };

  return {
    async mutate(attributes, object, old) {
      const rounds = new MutationRounds();
      const managers = object.metadata?.managedFields;
      const scoped = { ...attributes, rounds };

      await mutateOnce(scoped, object, old);
      if (rounds.again) {
        rounds.round = 1;
        await mutateOnce(scoped, object, old);
        checkNamespace(attributes, object);
        restoreManagers(attributes, object, managers);
      }

      for (const plugin of prechecking) {
        const pending = plugin.precheck?.(attributes, object, old);
        if (pending) await pending;
      }
    },
    async validate(attributes, object, old) {
      for (const plugin of validating) {
        const pending = plugin.validate?.(attributes, object, old);
        if (pending) await pending;
      }
    },
  };
}

/** Gives each phase of admission a span. */
export const tracedAdmission = (tracer: Tracer, { mutate, validate }: Admission): Admission => ({
  mutate: (...args) => tracer.child("Mutating admission", {}, () => mutate(...args)),
  validate: (...args) => tracer.child("Validating admission", {}, () => validate(...args)),
});

/** Checks that no webhook or policy has moved the object into another namespace. */
function checkNamespace({ namespace }: AdmissionAttributes, object: KubeObject): void {
  if (namespace !== "" && (object.metadata?.namespace || namespace) !== namespace) {
    throw apiError(
      "BadRequest",
      "the namespace of the provided object does not match the namespace sent on the request",
    );
  }
}

/** Restores the previous managedFields if a webhook or policy left them malformed. */
function restoreManagers(
  { warnings }: AdmissionAttributes,
  object: KubeObject,
  before: ObjectMeta["managedFields"],
): void {
  const problem = managersProblem(object);
  if (problem === undefined) return;
  if (before) {
    object.metadata.managedFields = before;
  } else {
    delete object.metadata.managedFields;
  }
  warnings.push(
    `.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests: ${problem}`,
  );
}

/**
 * Adapts admission to a subresource such as `scale`. Mutations of the Scale are written back to the
 * parent object.
 */
export function scaleAdmission(
  admission: Admission,
  view: ScaleView,
  objectDefinition: ResourceDefinition,
): Admission {
  return {
    async mutate(attributes, object, old) {
      const scale = view.get(object);
      await admission.mutate({ ...attributes, objectDefinition }, scale, old && view.get(old));
      view.set(object, scale);
    },
    validate: (attributes, object, old) =>
      admission.validate(
        { ...attributes, objectDefinition },
        object && view.get(object),
        old && view.get(old),
      ),
  };
}
