import type { FlowSchema, PriorityLevelConfiguration } from "@flotilla/api";
import { rfc3339 } from "@flotilla/base";
import { Reconciler, selfKey } from "@flotilla/controller";
import type { SyncedServerContext } from "../registry/context.ts";
import { modifyStored } from "../registry/modify-stored.ts";
import { repeat } from "../registry/repeat.ts";
import { cachedEvents, cachedObject, cachedObjects } from "../storage/cached.ts";
import { ensureFlowControl, FLOW_GROUP } from "./bootstrap.ts";
import { checkDangling, withCondition } from "./dangling.ts";

const SCHEMAS = "flowschemas";
const LEVELS = "prioritylevelconfigurations";
/**
 * Schemas and their levels are often created together. This delay avoids writing the condition
 * twice.
 */
const DEBOUNCE_MS = 100;
/** Period in which deleted default objects are recreated, as upstream does. */
const ENSURE_MS = 60_000;

const getLevelName = ({ spec }: FlowSchema): string => spec?.priorityLevelConfiguration.name ?? "";

/**
 * Updates the Dangling condition of each FlowSchema, which reports whether its priority level
 * exists, and recreates deleted default objects. Every replica does this; the writes are
 * idempotent.
 */
export function startFlowControl(ctx: SyncedServerContext, signal: AbortSignal): void {
  const { store, clock } = ctx;
  const definition = ctx.definitions.get(FLOW_GROUP, "v1", SCHEMAS);
  /** Returns the FlowSchema with an updated condition, or undefined if it is up to date. */
  const next = (schema: FlowSchema): FlowSchema | undefined => {
    const exists = cachedObject(store, LEVELS, "", getLevelName(schema)) !== undefined;
    const conditions = withCondition(
      schema.status?.conditions ?? [],
      checkDangling(getLevelName(schema), exists),
      rfc3339(clock.now()),
    );
    return conditions && { ...schema, status: { ...schema.status, conditions } };
  };

  const controller = new Reconciler(ctx, {
    name: "flowschema-status",
    reconcile: async (name) => {
      const schema = cachedObject(store, SCHEMAS, "", name);
      if (schema && next(schema)) {
        await modifyStored(ctx, definition, "", name, (current) => next(current as FlowSchema));
      }
    },
  });
  controller.watch(cachedEvents(store, SCHEMAS), selfKey, { debounceMs: DEBOUNCE_MS });
  const referring = (level: PriorityLevelConfiguration) =>
    cachedObjects(store, SCHEMAS).filter((schema) => getLevelName(schema) === level.metadata.name);
  controller.watch(
    cachedEvents(store, LEVELS),
    (level) => referring(level).map(({ metadata }) => metadata.name),
    {
      on: ["add", "delete"],
      debounceMs: DEBOUNCE_MS,
    },
  );
  controller.start(signal);
  repeat(ctx, signal, {
    name: "flow-control-objects",
    periodMs: ENSURE_MS,
    work: () => ensureFlowControl(ctx),
  });
}
