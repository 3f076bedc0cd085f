// The subset of node:util that the components use in a browser.
import { jsonEqual } from "@flotilla/api/json-equal.ts";

/** All callers compare objects of the API, which are JSON. */
export const isDeepStrictEqual = jsonEqual;

export const promisify = () => () => Promise.reject(new Error("this is not supported in the playground"));
