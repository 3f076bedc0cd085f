// Searches for the requests that cost an API server most, and measures the worst ones at sizes up
// to the limit of a body.
import { runOne, runSearch } from "../../../services/apiserver/src/integration/cost/run.ts";

const KB = 1024;
/** The largest body is often rejected immediately, so smaller ones are measured too. */
const FINAL_SIZES_BYTES = [480 * KB, 1_200 * KB, 2_900 * KB];
/** The search runs without the validation thread, so half of these turn out not to block. */
const FINALISTS = 20;

/** @param args the number of random inputs, and the first seed */
export default async function bench([count = "2000", firstSeed = "1"]: string[] = []): Promise<
  Record<string, unknown>
> {
  const findings = await runSearch({
    count: Number(count),
    firstSeed: Number(firstSeed),
    sizesBytes: [32 * KB, 128 * KB, 480 * KB],
  });
  const finalists = [
    ...new Set(findings.sort((a, b) => b.blockMs - a.blockMs).map(({ id }) => id)),
  ].slice(0, FINALISTS);
  const worst = [];
  for (const id of finalists) {
    const costs = [];
    for (const sizeBytes of FINAL_SIZES_BYTES) costs.push(await runOne(id, sizeBytes));
    worst.push(costs.sort((a, b) => b.blockMs - a.blockMs)[0]!);
  }
  return {
    worst: worst.sort((a, b) => b.blockMs - a.blockMs),
    bugs: findings.filter(({ bug }) => bug !== undefined),
  };
}
