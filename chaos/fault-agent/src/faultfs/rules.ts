import { type Random, randomInt } from "@flotilla/base";
import type { Attributes, Method } from "@flotilla/linux/fuse/operations.ts";
import type { AttributeOverride, IoMistake, IoRule } from "@flotilla/rpc/control";
import { glob } from "../glob.ts";

export type Action = NonNullable<IoRule["action"]>;

/** The rule of one active fault. */
export class Rule {
  /** How many operations it has changed. */
  hits = 0;
  readonly action: Action;
  private readonly rule: IoRule;
  private readonly matchesPath: (path: string) => boolean;
  private readonly healing = new AbortController();

  /** @throws Error if the rule has no action */
  constructor(rule: IoRule) {
    if (!rule.action) throw new Error("the rule has no action");
    this.action = rule.action;
    this.rule = rule;
    this.matchesPath = glob(rule.path || "**");
  }

  /** Aborts when the fault is healed. */
  get healed(): AbortSignal {
    return this.healing.signal;
  }

  heal(): void {
    this.healing.abort();
  }

  hasMethod(method: Method): boolean {
    const { methods } = this.rule;
    return methods.length === 0 || methods.includes(method);
  }

  matches(method: Method, path: string): boolean {
    return this.hasMethod(method) && this.matchesPath(path);
  }

  /** Decides whether a matching operation is affected. */
  draw(random: Random): boolean {
    return randomInt(random, 100) < this.rule.percent;
  }
}

/** Replaces random ranges of the data, as Chaos Mesh's `mistake` does. */
export function corruptData(
  data: Buffer,
  { random: isRandom, maxOccurrences, maxLength }: IoMistake,
  random: Random,
): void {
  for (let left = 1 + randomInt(random, maxOccurrences); left > 0; left--) {
    const start = randomInt(random, data.length);
    const end = Math.min(data.length, start + 1 + randomInt(random, maxLength));
    for (let at = start; at < end; at++) data[at] = isRandom ? randomInt(random, 256) : 0;
  }
}

const PERMISSION_BITS = 0o7777n;

export function overridden(
  attributes: Attributes,
  { numbers: { perm, ...numbers }, times }: AttributeOverride,
): Attributes {
  return {
    ...attributes,
    ...(perm !== undefined && { mode: (attributes.mode & ~PERMISSION_BITS) | BigInt(perm) }),
    ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, BigInt(value)])),
    ...Object.fromEntries(
      Object.entries(times).map(([name, { sec, nsec }]) => [
        `${name}Ns`,
        BigInt(sec) * 1_000_000_000n + BigInt(nsec),
      ]),
    ),
  };
}
