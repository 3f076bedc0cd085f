/**
 * Searches for the inputs that cost most per byte. All candidates are tried at a small size, and
 * the most expensive quarter continues to the next size, so that inputs whose cost grows faster
 * than their size come out on top.
 */
import { attacks } from "./attacks.ts";
import { generate } from "./generate.ts";
import type { Input } from "./input.ts";
import { type Cost, measure } from "./measure.ts";

export interface Plan {
  firstSeed: number;
  /** How many random inputs are tried besides the known attacks. */
  count: number;
  /** One size for each round, in ascending order. */
  sizesBytes: number[];
}

/** What an input costs at one size. */
export interface Finding extends Cost {
  name: string;
  /** Identifies the input for `getInput`. */
  id: string;
}

export const getInput = (id: string): Input =>
  attacks.find(({ name }) => name === id) ?? generate(Number(id));

/** Returns a finding for each input and round. */
export async function search({ firstSeed, count, sizesBytes }: Plan): Promise<Finding[]> {
  const findings: Finding[] = [];
  let ids = [
    ...attacks.map(({ name }) => name),
    ...Array.from({ length: count }, (_, index) => String(firstSeed + index)),
  ];
  for (const sizeBytes of sizesBytes) {
    const round: Finding[] = [];
    for (const id of ids) {
      const input = getInput(id);
      round.push({ id, name: input.name, ...(await measure(input, sizeBytes)) });
    }
    findings.push(...round);
    // The cost of fixed-size inputs can't grow any further.
    const growing = round
      .filter((finding) => finding.sizeBytes > sizeBytes / 32)
      .sort((a, b) => b.cpuMs - a.cpuMs);
    ids = growing.slice(0, Math.ceil(ids.length / 4)).map(({ id }) => id);
  }
  return findings;
}
