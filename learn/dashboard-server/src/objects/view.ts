import type { KubeObject, ResourceType } from "@flotilla/api";
import type { Sources } from "../collector.ts";

/** Turns the objects of one kind into entries and events. */
export interface ObjectView<T = KubeObject> {
  type: ResourceType<T>;
  /**
   * Called for each new and each changed object.
   * @param isOld true if the object was there before flotillad began to watch, so it isn't news
   */
  set(object: T, at: number, isOld: boolean): void;
  delete(namespace: string, name: string, at: number): void;
  /** The key under which the recording keeps the versions of an object. Undefined: it doesn't. */
  keyOf?(object: T): string | undefined;
}
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export type MakeView = (sources: Sources) => ObjectView<any>;
