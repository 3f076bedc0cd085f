/**
 * A set of operations that have been applied. Together with the resulting state it forms a
 * configuration, which the search needs to try only once (Lowe, "Testing for linearizability", §3).
 *
 * The set's key begins at its first gap, because all operations before the gap have been applied.
 * So the length of the key depends on how many operations run concurrently, and not on the length
 * of the history.
 */
export class OperationSet {
  private readonly words: Uint32Array;
  /** All words before this one are full. */
  private low = 0;
  /** This word and all later ones are zero. */
  private high = 0;

  constructor(size: number) {
    this.words = new Uint32Array((size >>> 5) + 1);
  }

  has(i: number): boolean {
    return (this.word(i >>> 5) & (1 << (i & 31))) !== 0;
  }

  add(i: number): void {
    const word = i >>> 5;
    this.words[word] = this.word(word) | (1 << (i & 31));
    if (word >= this.high) this.high = word + 1;
    while (this.words[this.low] === FULL) this.low++;
  }

  remove(i: number): void {
    const word = i >>> 5;
    this.words[word] = this.word(word) & ~(1 << (i & 31));
    if (word < this.low) this.low = word;
    while (this.high > 0 && this.words[this.high - 1] === 0) this.high--;
  }

  get key(): string {
    let key = `${this.low}`;
    for (let i = this.low; i < this.high; i++) key += `:${this.word(i).toString(36)}`;
    return key;
  }

  private word(index: number): number {
    return this.words[index]!;
  }
}

const FULL = 0xffffffff;
