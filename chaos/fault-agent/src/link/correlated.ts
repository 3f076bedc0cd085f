import type { Random } from "@flotilla/base";

/** Random numbers of which each depends on the one before, as in netem (sch_netem.c, get_crandom). */
export class CorrelatedRandom {
  private readonly random: Random;
  private readonly share: number;
  private last = 0;

  /** @param permille how much of each number comes from the one before */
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

  /** Decides whether something happens that happens to this share of all packets. */
  strikes(permille: number): boolean {
    return permille > 0 && this.next() * 1000 < permille;
  }
}
