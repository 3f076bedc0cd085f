import type { KubeObject, ResourceType } from "@flotilla/api";
import type { ReflectOptions } from "@flotilla/client/reflector.ts";
import type { Sources } from "../collector.ts";

/** Turns the objects of one kind into entries and events. */
export interface ObjectView<T = KubeObject> {
  type: ResourceType<T>;
  options?: ReflectOptions;
  /**
   * Called for each added or updated object.
   * @param isInitial whether the object is from the initial list, so that it causes no events
   */
  set(object: T, at: number, isInitial: boolean): void;
  delete(namespace: string, name: string, at: number): void;
  /**
   * The key under which the object's versions are recorded. If undefined, they aren't. Called after
   * `set`.
   */
  getKey?(object: T): string | undefined;
}
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export type MakeView = (sources: Sources) => ObjectView<any>;
