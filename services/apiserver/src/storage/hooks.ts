import { cloneJson, type KubeObject, type ResourceDefinition } from "@flotilla/api";
import type { AuxiliaryWrite } from "./etcd-store.ts";

/** Work that a kind needs before its objects are written, such as choosing a Service's address. */
export interface StoreHook {
  /**
   * Runs after validation and before the write. It may set fields of `object`. Returns the records
   * that are written in the same transaction, so nothing has to be undone if the write fails. It
   * runs again if one of them has changed in the meantime.
   */
  beforeWrite?(object: KubeObject, old: KubeObject | undefined): Promise<readonly AuxiliaryWrite[]>;
  /**
   * Runs in place of `beforeWrite` for dry runs. Sets the same fields of `object`, but reserves
   * nothing.
   */
  beforeDryRun?(object: KubeObject, old: KubeObject | undefined): Promise<void>;
  /** Throws the error with which `beforeWrite` would reject the object. Reserves nothing. */
  checkWrite?(object: KubeObject, old: KubeObject | undefined): Promise<void>;
  /** Returns the changes of records that are made together with the deletion of an object. */
  beforeRemove?(object: KubeObject): Promise<readonly AuxiliaryWrite[]>;
  /** Returns the ID of the etcd lease for a new object. */
  lease?(object: KubeObject): Promise<string>;
}

/**
 * An object with the fields that its hook has set, and the records that are written with it.
 * Nothing is reserved for it yet.
 */
export interface Draft {
  object: KubeObject;
  auxiliaryWrites: readonly AuxiliaryWrite[];
}

/**
 * Runs the hook on a copy of the object, because another attempt to write it has to choose fields
 * such as clusterIP again.
 */
export async function createDraft(
  hook: StoreHook,
  original: KubeObject,
  old: KubeObject | undefined,
  dryRun = false,
): Promise<Draft> {
  const object = cloneJson(original);
  if (!dryRun) return { object, auxiliaryWrites: (await hook.beforeWrite?.(object, old)) ?? [] };
  await hook.beforeDryRun?.(object, old);
  return { object, auxiliaryWrites: [] };
}

/** Hooks of built-in kinds, by storage name (see keys.ts). */
export type StoreHooks = ReadonlyMap<string, StoreHook>;

/**
 * Returns the storage hook of a kind, if any. Only built-in kinds have hooks. A custom resource may
 * also be called "services", but it needs no addresses.
 */
export const findHook = (hooks: StoreHooks, def: ResourceDefinition): StoreHook | undefined =>
  def.storage && !def.custom ? hooks.get(def.storage.resource) : undefined;
