import type { SlabFile } from "../values.ts";

/** A slab file in memory. The test decides when its writes finish and which of them fail. */
export class MemorySlabFile implements SlabFile {
  private readonly slabs = new Map<number, Uint8Array>();
  private waiting: (() => void)[] = [];
  private next = 1;
  private readonly fails: () => boolean;

  constructor(fails: () => boolean) {
    this.fails = fails;
  }

  get slots(): number {
    return this.slabs.size;
  }

  write(bytes: Uint8Array, done: (offset: number | undefined) => void): void {
    const copy = bytes.slice();
    this.waiting.push(() => done(this.writeNow(copy)));
  }

  writeNow(bytes: Uint8Array): number | undefined {
    if (this.fails()) return undefined;
    const offset = this.next++ * 2 ** 24;
    this.slabs.set(offset, bytes.slice());
    return offset;
  }

  read(offset: number, length: number): Uint8Array {
    const start = Math.floor(offset / 2 ** 24) * 2 ** 24;
    const slab = this.slabs.get(start);
    if (!slab) throw new Error(`nothing is at ${offset}`);
    return slab.slice(offset - start, offset - start + length);
  }

  free(offset: number): void {
    if (!this.slabs.delete(offset)) throw new Error(`nothing is at ${offset}`);
  }

  flush(): void {
    for (let all = this.waiting; all.length > 0; all = this.waiting) {
      this.waiting = [];
      for (const done of all) done();
    }
  }
}
