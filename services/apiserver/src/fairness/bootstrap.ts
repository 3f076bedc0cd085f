import { type KubeObject, MANDATORY_LEVELS, MANDATORY_SCHEMAS } from "@flotilla/api";
import type { ServerContext, SyncedServerContext } from "../registry/context.ts";
import { ensure } from "../registry/ensure.ts";
import { SUGGESTED_LEVELS, SUGGESTED_SCHEMAS } from "./defaults.ts";

export const FLOW_GROUP = "flowcontrol.apiserver.k8s.io";
/**
 * Allows the API server to restore the object's spec. Users who change the spec set this annotation
 * to "false".
 */
const AUTO_UPDATE = "apf.kubernetes.io/autoupdate-spec";

/**
 * Creates the flow schemas and priority levels that every cluster has. Levels are created first,
 * since schemas refer to them.
 */
export async function ensureFlowControl(ctx: SyncedServerContext): Promise<void> {
  await ensureAll(ctx, "prioritylevelconfigurations", "PriorityLevelConfiguration", [
    ...MANDATORY_LEVELS,
    ...SUGGESTED_LEVELS,
  ]);
  await ensureAll(ctx, "flowschemas", "FlowSchema", [...MANDATORY_SCHEMAS, ...SUGGESTED_SCHEMAS]);
}

async function ensureAll(
  ctx: ServerContext,
  resource: string,
  kind: string,
  objects: readonly { metadata: { name: string }; spec: object }[],
): Promise<void> {
  const definition = ctx.definitions.find(FLOW_GROUP, "v1", resource);
  if (!definition) return;
  const write = ({ metadata, spec }: (typeof objects)[number]) => {
    const object: KubeObject = {
      kind,
      apiVersion: `${FLOW_GROUP}/v1`,
      metadata: { ...metadata, generation: 1, annotations: { [AUTO_UPDATE]: "true" } },
      spec: structuredClone(spec),
      // The controller adds the condition that reports whether the priority level exists.
      status: {},
    };
    definition.defaults(object);
    return ensure(ctx, definition, "", object);
  };
  await Promise.all(objects.map(write));
}
