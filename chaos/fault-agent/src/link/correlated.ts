import type { Random } from "@flotilla/base";

/** Random numbers that are each correlated with the previous one, as in netem (sch_netem.c, get_crandom). */
export class CorrelatedRandom {
  private readonly random: Random;
  private readonly share: number;
  private last = 0;

  /** @param permille the weight of the previous number */
  constructor(random: Random, permille: number) {
    this.random = random;
    this.share = permille / 1000;
  }

  /** Returns a number in [0, 1). */
  next(): number {
    const fresh = this.random.next();
    if (this.share === 0) return fresh;
    this.last = fresh * (1 - this.share) + this.last * this.share;
    return this.last;
  }

  /** Returns true with a probability of `permille` / 1000. */
  occurs(permille: number): boolean {
    return permille > 0 && this.next() * 1000 < permille;
  }
}
