/** A sentence that one or more items have. */
export interface Repeated<T> {
  /** The first item with this sentence. */
  item: T;
  sentence: string;
  count: number;
}

/** Groups the items that read the same, in the order in which each sentence first occurs. */
export function groupRepeats<T>(items: readonly T[], describe: (item: T) => string): Repeated<T>[] {
  const groups = new Map<string, Repeated<T>>();
  for (const item of items) {
    const sentence = describe(item);
    const first = groups.get(sentence) ?? { item, sentence, count: 0 };
    groups.set(sentence, { ...first, count: first.count + 1 });
  }
  return [...groups.values()];
}
