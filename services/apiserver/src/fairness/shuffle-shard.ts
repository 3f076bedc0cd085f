/**
 * Chooses the queues of a flow. Shuffle sharding (KEP-1040, util/shufflesharding). Each flow gets a
 * small "hand" of a level's queues, and two flows rarely have the same hand. So a flow with too
 * many requests fills only its own hand, and other flows still find a free queue in theirs: *
 * flow a: queues 1 4 6   (full) flow b: queues 2 4 7   (4 is full, but 2 and 7 are free) *
 * @returns the indexes of the queues
 */
export function deal(flow: string, queues: number, handSize: number): number[] {
  let entropy = hash53(flow);
  const hand: number[] = [];
  for (let left = queues; hand.length < Math.min(handSize, queues); left--) {
    let card = entropy % left;
    entropy = Math.floor(entropy / left);
    // `card` indexes the remaining queues. Convert it to an index among all queues by skipping
    // those already dealt.
    for (const dealt of [...hand].sort((a, b) => a - b)) if (card >= dealt) card++;
    hand.push(card);
  }
  return hand;
}

/** Computes a 53-bit hash from two FNV-1a hashes. That is enough to choose 8 of 64 queues. */
function hash53(text: string): number {
  let low = 0x811c9dc5;
  let high = 0x1b873593;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    low = Math.imul(low ^ code, 0x01000193);
    high = Math.imul(high ^ code ^ (low >>> 16), 0x01000193);
  }
  return (mix(high) >>> 11) * 2 ** 32 + (mix(low) >>> 0);
}

function mix(value: number): number {
  let v = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  v = Math.imul(v ^ (v >>> 13), 0xc2b2ae35);
  return v ^ (v >>> 16);
}
