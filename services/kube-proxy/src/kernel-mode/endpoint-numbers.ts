/**
 * Assigns each endpoint the number by which the nftables rules look it up. Numbers are stable,
 * which preserves session affinity, and the numbers of removed endpoints are never reused.
 */
export class EndpointNumbers {
  private readonly numbers = new Map<string, number>();
  private last = 0;

  /**
   * Returns an endpoint's number, and assigns one if it has none.
   * @param endpoint identifies it, also among different rules if these treat it differently
   */
  of(endpoint: string): number {
    const known = this.numbers.get(endpoint);
    if (known !== undefined) return known;
    this.last += 1;
    this.numbers.set(endpoint, this.last);
    return this.last;
  }

  /** Drops all other endpoints. */
  keep(endpoints: ReadonlySet<string>): void {
    for (const endpoint of this.numbers.keys()) {
      if (!endpoints.has(endpoint)) this.numbers.delete(endpoint);
    }
  }
}
