import { type Random, randomItem } from "@flotilla/base";
import { type ClientOperation, type Invocation, isOk, type ModelName } from "./history.ts";

/** Short histories keep the search for a linearization fast. */
const OPERATIONS_PER_REGISTER = 200;

const OPERATIONS: Record<ModelName, readonly Invocation["f"][]> = {
  set: ["add"],
  register: ["read", "write"],
  counter: ["increment", "increment", "read"],
  // A backlog builds up, so that a fault finds messages to lose.
  queue: ["enqueue", "enqueue", "enqueue", "dequeue", "dequeue"],
};

/**
 * Chooses the operations of all clients of one workload, so that they meet the checkers'
 * preconditions.
 */
export class OperationGenerator {
  private readonly model: ModelName;
  private readonly choices: readonly Invocation["f"][];
  private readonly prefix: string;
  private readonly random: Random;
  private count = 0;
  /** The value that each register was last seen to have, which a compare-and-swap expects. */
  private readonly lastSeen = new Map<string, number>();

  /** @param prefix of the keys, which must not exist yet */
  constructor({ model, cas }: { model: ModelName; cas?: boolean }, prefix: string, random: Random) {
    this.model = model;
    this.choices = cas && model === "register" ? [...OPERATIONS[model], "cas"] : OPERATIONS[model];
    this.prefix = prefix;
    this.random = random;
  }

  next(): Invocation {
    const value = ++this.count;
    const key = this.getKey(value);
    const f = randomItem(this.random, this.choices);
    if (f === "read" || f === "dequeue") return { f, key, value: null };
    if (f === "increment") return { f, key, value: 1 };
    if (f !== "cas") return { f, key, value };
    const expected = this.lastSeen.get(key);
    return expected === undefined
      ? { f: "write", key, value }
      : { f, key, value: [expected, value] };
  }

  observe(operation: ClientOperation): void {
    const value =
      operation.f === "cas" && Array.isArray(operation.value)
        ? operation.value[1]
        : operation.value;
    if (isOk(operation) && typeof value === "number") this.lastSeen.set(operation.key, value);
  }

  /**
   * Returns the operations that establish the final state. A dequeue must be repeated until it
   * returns null.
   */
  finalOperations(): Invocation[] {
    const keys = new Set(Array.from({ length: this.count }, (_, i) => this.getKey(i + 1)));
    return [...keys].map((key) => ({
      f: this.model === "queue" ? "dequeue" : "read",
      key,
      final: true,
      value: null,
    }));
  }

  private getKey(operation: number): string {
    return this.model === "register"
      ? `${this.prefix}-${Math.ceil(operation / OPERATIONS_PER_REGISTER)}`
      : this.prefix;
  }
}
