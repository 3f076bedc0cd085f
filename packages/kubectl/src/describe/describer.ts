import type { KubeObject } from "@flotilla/api";
import type { Query } from "../server/server.ts";
import type { Description } from "./description.ts";

/** Reads other objects that a description mentions. */
export interface Reader {
  /** Returns undefined if the object can't be read. */
  get<T = KubeObject>(path: string): Promise<T | undefined>;
  /**
   * Lists the objects at an API path.
   * @throws ApiError
   */
  list<T = KubeObject>(path: string, query?: Query): Promise<T[]>;
}

/** Describes the objects of one kind. All describers are registered in kinds.ts. */
// biome-ignore lint/suspicious/noExplicitAny: holds values of different kinds; unknown would break the variance
export interface Describer<T = any> {
  /** The kind with its group, such as "Deployment.apps". */
  readonly kind: string;
  /** False to omit the Events section. */
  readonly events?: false;
  describe(object: T, out: Description, read: Reader): void | Promise<void>;
}

export const describer = <T>(definition: Describer<T>): Describer<T> => definition;
