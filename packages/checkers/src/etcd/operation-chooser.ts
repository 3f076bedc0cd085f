import { type Random, randomInt } from "@flotilla/base";
import type { KvCompare, KvInput, KvOutput } from "../checks/index.ts";

/**
 * How many keys are in use at a time. New keys replace them regularly, so that no key gets a long
 * history.
 */
const KEYS = 6;
const KEY_LIFE_MS = 2500;

/**
 * Generates a client's next operation: gets, puts, deletes and transactions on a few keys that all
 * clients share. Each write has a unique value, which identifies it.
 */
export class OperationChooser {
  private readonly name: string;
  private readonly prefix: string;
  private readonly random: Random;
  private serial = 0;
  /** The last known value of each key, which compare-and-swap operations use. */
  private readonly lastKnown = new Map<string, { value: string | null; mod: number }>();

  /**
   * @param name of the client, different for each
   * @param prefix of all keys
   */
  constructor(name: string, prefix: string, random: Random) {
    this.name = name;
    this.prefix = prefix;
    this.random = random;
  }

  /**
   * Returns a random next operation. The keys change every `KEY_LIFE_MS`.
   * @param nowMs time since the beginning, by the same clock for all clients
   */
  choose(nowMs: number): KvInput {
    const { random } = this;
    const generation = Math.floor(nowMs / KEY_LIFE_MS);
    const keyAt = (i: number) => `${this.prefix}${String(generation).padStart(4, "0")}/${i}`;

    const i = randomInt(random, KEYS);
    const key = keyAt(i);

    const roll = random.next();
    if (roll < 0.4) return { kind: "get", key };
    if (roll < 0.68) return { kind: "put", key, value: this.value() };
    if (roll < 0.73) return { kind: "delete", key };

    const put = { kind: "put", key, value: this.value() } as const;
    if (roll < 0.78) {
      return {
        kind: "txn",
        compare: [{ key, target: "version", operand: 0 }],
        success: [put],
        failure: [{ kind: "get", key }],
      };
    }

    // Writes two keys in one transaction, so that the checker has to consider their histories
    // together.
    if (roll < 0.82) {
      const pair = { kind: "put", key: keyAt(i ^ 1), value: this.value() } as const;
      return { kind: "txn", compare: [], success: [put, pair], failure: [] };
    }

    const { value, mod } = this.lastKnown.get(key) ?? { value: null, mod: 0 };
    const compare: KvCompare =
      value !== null && roll < 0.9
        ? { key, target: "value", operand: value }
        : { key, target: "mod", operand: mod };
    return { kind: "txn", compare: [compare], success: [put], failure: [{ kind: "get", key }] };
  }

  /** Records a response, so that later transactions can compare against it. */
  remember(input: KvInput, output: KvOutput): void {
    const recordRead = (key: string, o: KvOutput) => {
      if (o.kind === "get") this.lastKnown.set(key, { value: o.value, mod: o.mod ?? 0 });
    };
    if (input.kind === "get") recordRead(input.key, output);
    if (input.kind === "put") {
      this.lastKnown.set(input.key, { value: input.value, mod: output.revision! });
    }
    if (input.kind !== "txn" || output.kind !== "txn") return;
    const steps = output.succeeded ? input.success : input.failure;
    for (const [i, step] of steps.entries()) {
      if (step.kind === "put") {
        this.lastKnown.set(step.key, { value: step.value, mod: output.revision! });
      } else if (step.kind === "get") {
        recordRead(step.key, output.responses![i]!);
      }
    }
  }

  private value(): string {
    return `${this.name}.${++this.serial}`;
  }
}
