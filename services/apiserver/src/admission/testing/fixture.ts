import { builtinDefinitions, type KubeObject } from "@flotilla/api";
import type { AdmissionAttributes, AdmissionPlugin } from "../plugin.ts";
import { Reservation } from "../reservation.ts";

export { MemoryStore } from "../../storage/testing/memory-store.ts";

const DEFINITIONS = builtinDefinitions();

export type What = Partial<Omit<AdmissionAttributes, "definition">> & {
  resource: string;
  group?: string;
  version?: string;
};

export function attributesFor({
  resource,
  group = "",
  version = "v1",
  ...rest
}: What): AdmissionAttributes {
  const definition = DEFINITIONS.find(group, version, resource);
  if (!definition) throw new Error(`no such resource: ${resource}`);
  return {
    operation: "CREATE",
    definition,
    namespace: definition.namespaced ? "ns" : "",
    name: "x",
    requestedName: "",
    subresource: "",
    user: { name: "jane", groups: ["system:authenticated"] },
    dryRun: false,
    warnings: [],
    reservation: new Reservation(),
    annotations: {},
    ...rest,
  };
}

/**
 * Runs the plugin, which may change the object in place. Returns "" if it admits the object,
 * otherwise the error's message.
 */
export async function admit(
  plugin: AdmissionPlugin,
  what: What,
  object?: object,
  old?: object,
): Promise<string> {
  const attributes = attributesFor(what);
  try {
    if (object) {
      await plugin.mutate?.(attributes, object as KubeObject, old as KubeObject | undefined);
    }
    if (object) {
      await plugin.precheck?.(attributes, object as KubeObject, old as KubeObject | undefined);
    }
    await plugin.validate?.(
      attributes,
      object as KubeObject | undefined,
      old as KubeObject | undefined,
    );
    return "";
  } catch (error) {
    await attributes.reservation.release();
    return (error as Error).message;
  }
}

export const PODS = { resource: "pods" };

export const buildPod = (spec: object, metadata: object = {}) => ({
  metadata: { name: "x", ...metadata },
  spec: { containers: [{ name: "c" }], ...spec },
});

/** Returns the spec of a new pod with what the plugin adds to it. */
export async function filledPod(
  plugin: AdmissionPlugin,
  spec: object,
): Promise<Record<string, any>> {
  const pod = buildPod(spec);
  const rejection = await admit(plugin, PODS, pod);
  if (rejection !== "") throw new Error(rejection);
  return pod.spec;
}
