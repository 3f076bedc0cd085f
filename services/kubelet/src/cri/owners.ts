/**
 * Tracks which runtime owns each sandbox or container. An unfiltered list prunes missing IDs,
 * because a stale list that arrives late can bring back one that was removed in the meantime.
 */
export class Owners<R> {
  private readonly byId = new Map<string, R>();

  get size(): number {
    return this.byId.size;
  }

  get(id: string): R | undefined {
    return this.byId.get(id);
  }

  set(id: string, runtime: R): void {
    this.byId.set(id, runtime);
  }

  delete(id: string): void {
    this.byId.delete(id);
  }

  /**
   * Lists all runtimes and records the owners.
   * @param isComplete whether the list is unfiltered, as opposed to selected by labels
   */
  async learn<T extends { id: string }>(
    runtimes: readonly R[],
    list: (runtime: R) => Promise<T[]>,
    isComplete: boolean,
  ): Promise<T[]> {
    // IDs created during the call may be missing from the responses.
    const before = isComplete ? [...this.byId.keys()] : [];
    const lists = await Promise.all(runtimes.map(list));
    const existing = new Set<string>();
    for (const [at, items] of lists.entries()) {
      for (const { id } of items) {
        this.byId.set(id, runtimes[at]!);
        existing.add(id);
      }
    }
    for (const id of before) if (!existing.has(id)) this.byId.delete(id);
    return lists.flat();
  }
}
