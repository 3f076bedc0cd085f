/**
 * Limits on the content of a request. The size of a body says little about its cost: three bytes of
 * JSON are an object that every later step visits and copies. Upstream has no such limits, because
 * a slow request there occupies one thread of many.
 */
import { type ApiError, apiError } from "./status.ts";

/**
 * Keys and values in one body, after YAML aliases are expanded. A CustomResourceDefinition of 1.5
 * MB has 50,000 to 200,000.
 */
export const MAX_VALUES = 250_000;

/**
 * Later steps walk objects recursively, so deeper nesting is rejected. Upstream stops at 10,000;
 * real objects need far less.
 */
export const MAX_DEPTH = 1_000;

/**
 * List items of a built-in object that are objects themselves, such as containers. Each gets
 * defaults and is validated, even if empty.
 */
export const MAX_LIST_ITEMS = 50_000;

/**
 * Requirements of a label or field selector. Each is checked for every object of a list, and for
 * every event of a watch.
 */
export const MAX_REQUIREMENTS = 1_000;

/**
 * Instructions of all different patterns in a CustomResourceDefinition. Validation compiles each,
 * and `a{1000}` has 1,000.
 */
export const MAX_PATTERN_INSTRUCTIONS = 150_000;

/** Unknown and duplicate fields reported in one response, as in upstream. */
export const MAX_PROBLEMS = 100;

/** Validation errors, conflicts or warnings reported in one response. */
export const MAX_MESSAGES = 1_000;

/**
 * Once the messages of a response are this long together, no more are added. Each may repeat a long
 * key or value of the request.
 */
export const MAX_MESSAGES_CHARS = 1024 * 1024;

export const tooLarge = (problem: string): ApiError =>
  apiError("RequestEntityTooLarge", `Request entity too large: ${problem}`);

/** Counts the keys and values of one body. */
export class ValueBudget {
  private left: number;

  constructor(max = MAX_VALUES) {
    this.left = max;
  }

  /**
   * Subtracts a number of keys and values from the budget, and fails if too few were left.
   * @throws ApiError RequestEntityTooLarge
   */
  charge(values: number): void {
    this.left -= values;
    if (this.left < 0) throw tooLarge(`limit is ${MAX_VALUES} keys and values`);
  }
}

/** Returns the first messages, as many as a response may have. */
export function firstMessages(messages: Iterable<string>): string[] {
  const first: string[] = [];
  let chars = 0;
  for (const message of messages) {
    first.push(message);
    chars += message.length;
    if (first.length >= MAX_MESSAGES || chars >= MAX_MESSAGES_CHARS) break;
  }
  return first;
}
