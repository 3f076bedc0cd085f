/**
 * Limits on the content of a request. The size of a body says little about its cost: three bytes of JSON are an object that every later
 * step visits and copies. Upstream has no such limits, because a slow request there occupies one thread of many.
 */
import { type ApiError, apiError } from "./status.ts";

/** Keys and values in one body, after YAML aliases are expanded. A CustomResourceDefinition of 1.5 MB has 50,000 to 200,000. */
export const VALUES_MAX = 250_000;

/** Later steps walk objects recursively, so deeper nesting is rejected. Upstream stops at 10,000; real objects need far less. */
export const DEPTH_MAX = 1_000;

/** List items of a built-in object that are objects themselves, such as containers. Each gets defaults and is validated, even if empty. */
export const LIST_ITEMS_MAX = 50_000;

/** Requirements of a label or field selector. Each is checked for every object of a list, and for every event of a watch. */
export const REQUIREMENTS_MAX = 1_000;

/** Instructions of all different patterns in a CustomResourceDefinition. Validation compiles each, and `a{1000}` has 1,000. */
export const PATTERN_INSTRUCTIONS_MAX = 150_000;

/** Unknown and duplicate fields reported in one response, as in upstream. */
export const PROBLEMS_MAX = 100;

/** Validation errors, conflicts or warnings reported in one response. */
export const MESSAGES_MAX = 1_000;

/** Once the messages of a response are this long together, no more are added. Each may repeat a long key or value of the request. */
export const MESSAGES_CHARS_MAX = 1024 * 1024;

export const tooLarge = (problem: string): ApiError => apiError("RequestEntityTooLarge", `Request entity too large: ${problem}`);

/** Counts the keys and values of one body. */
export class ValueBudget {
  private left: number;

  constructor(max = VALUES_MAX) {
    this.left = max;
  }

  /** @throws ApiError RequestEntityTooLarge */
  charge(values: number): void {
    this.left -= values;
    if (this.left < 0) throw tooLarge(`limit is ${VALUES_MAX} keys and values`);
  }
}

/** Returns the first messages, as many as a response may have. */
export function firstMessages(messages: Iterable<string>): string[] {
  const first: string[] = [];
  let chars = 0;
  for (const message of messages) {
    first.push(message);
    chars += message.length;
    if (first.length >= MESSAGES_MAX || chars >= MESSAGES_CHARS_MAX) break;
  }
  return first;
}
