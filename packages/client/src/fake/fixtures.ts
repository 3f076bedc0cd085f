import type { Stored } from "@flotilla/api";

/**
 * Types a test's object as if it came from the API server. The test only has to set the metadata
 * that the tested code reads.
 */
export const asStored = <T>(object: T): Stored<T> => object as Stored<T>;
