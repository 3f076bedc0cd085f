import type { Random } from "@flotilla/base";

/**
 * Random numbers that are each correlated with the previous one, as in netem (sch_netem.c,
 * get_crandom).
 */
export class CorrelatedRandom {
  private readonly random: Random;
  private readonly coefficient: number;
  private last = 0;

  /** @param permille the weight of the previous number */
  constructor(random: Random, permille: number) {
    this.random = random;
    this.coefficient = permille / 1000;
  }

  /** Returns a number in [0, 1). */
  next(): number {
    const fresh = this.random.next();
    if (this.coefficient === 0) return fresh;
    this.last = fresh * (1 - this.coefficient) + this.last * this.coefficient;
    return this.last;
  }

  /** Returns true with a probability of `permille` / 1000. */
  occurs(permille: number): boolean {
    return permille > 0 && this.next() * 1000 < permille;
  }
}
