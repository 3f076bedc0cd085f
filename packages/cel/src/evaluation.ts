/** The state of one evaluation: its variables and its budget. */
import { RegexBudget } from "@flotilla/api/custom/regex.ts";
import { spendTime } from "@flotilla/api/custom/time-slice.ts";
import { CostError, WorkLimitError } from "./errors.ts";
import type { Value } from "./values.ts";

/** Upstream's cost limit for one expression (apiservercel.PerCallLimit). */
export const MAX_CALL_COST = 1_000_000;

/**
 * The remaining cost that several expressions may use together (upstream: RuntimeCELCostBudget,
 * 10,000,000 for the rules of one object). One unit is roughly one evaluated node.
 */
export interface Budget {
  left: number;
  /**
   * The characters and the regex steps that the evaluations have used so far. This work isn't part
   * of the cost. `Evaluation` maintains both fields.
   */
  workChars?: number;
  regex?: RegexBudget;
}

/**
 * Upstream's cost model counts some calls as one unit although they read their whole argument, such
 * as size() of a string. This limits the characters that such calls may read or build in one
 * evaluation. The cost limit allows other calls 10,000,000.
 */
const MAX_WORK_CHARS = 20_000_000;
/** The limit on such characters for all evaluations that share a budget. */
const MAX_SHARED_WORK_CHARS = 50_000_000;

/** The estimated CPU time of one unit of cost, and of one character of work. */
const COST_MICROSECONDS = 0.5;
const CHAR_MICROSECONDS = 0.01;

export class Evaluation {
  /**
   * The values of all variables: the given bindings, and the variables of comprehensions and
   * cel.bind.
   */
  readonly slots: (Value | undefined)[];
  private cost = 0;
  private workChars = 0;
  private readonly max: number;
  private readonly shared: Omit<Budget, "left">;

  constructor(slots: (Value | undefined)[], maxCost: number, shared: Omit<Budget, "left"> = {}) {
    this.shared = shared;
    this.slots = slots;
    this.max = maxCost;
  }

  get regexBudget(): RegexBudget {
    this.shared.regex ??= new RegexBudget();
    return this.shared.regex;
  }

  get spent(): number {
    return this.cost;
  }

  /**
   * Adds to the cost of this evaluation.
   * @throws CostError if the limit is exceeded
   */
  charge(cost: number): void {
    spendTime(cost * COST_MICROSECONDS);
    this.cost += cost;
    if (this.cost > this.max) throw new CostError();
  }

  /**
   * Counts work that isn't part of the cost, so that costs stay the same as upstream's. Call it
   * before doing the work.
   * @throws WorkLimitError if there was too much
   */
  work(chars: number): void {
    spendTime(chars * CHAR_MICROSECONDS);
    this.workChars += chars;
    this.shared.workChars = (this.shared.workChars ?? 0) + chars;
    if (this.workChars > MAX_WORK_CHARS || this.shared.workChars > MAX_SHARED_WORK_CHARS) {
      throw new WorkLimitError("too much data is read or built");
    }
  }

  /** Counts the visit of list items or map entries as work. */
  workOnItems(items: number): void {
    this.work(items * 10);
  }

  /** Adds the cost of reading a text: a tenth per character, as in upstream. */
  chargeText(length: number): void {
    this.charge(Math.ceil(length / 10));
  }
}
