// Shrinks a case to its smallest input that still shows the same difference.

import type {
  Case,
  Verdict,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Comparator } from "./comparator.ts";
import { at, fieldPaths, remove } from "./damage.ts";

/** Each round tries to leave out every step and every field once. */
const MAX_ROUNDS = 3;

/**
 * Names a difference without its values, so that the same fault in another object has the same
 * name.
 */
export function signature({ kind, differences, upstream, flotilla }: Verdict): string {
  if (kind === "only one accepts it") return `${kind}: ${upstream.status}/${flotilla.status}`;
  const first =
    differences.find((line) => !line.startsWith(".body.message")) ?? differences[0] ?? "";
  return `${kind}: ${first.replace(/: theirs=.*/s, "").replace(/\[\d+\]/g, "[]")}`;
}

/**
 * Returns the smallest case with the same signature, and its verdict. Returns undefined if the
 * difference doesn't show again.
 */
export async function shrink(
  comparator: Comparator,
  found: Case,
  resource: Resource,
): Promise<{ small: Case; verdict: Verdict } | undefined> {
  const verdictOn = async (candidate: Case) => (await comparator.try(candidate, resource)).at(-1)!;
  let verdict = await verdictOn(found);
  if (verdict.kind === undefined) return undefined;
  const expected = signature(verdict);
  let small = found;
  const keeps = async (candidate: Case): Promise<boolean> => {
    const verdicts = await comparator.try(candidate, resource);
    const last = verdicts.at(-1)!;
    if (
      verdicts.length !== candidate.changes.length + 1 ||
      last.kind === undefined ||
      signature(last) !== expected
    ) {
      return false;
    }
    small = candidate;
    verdict = last;
    return true;
  };
  for (let round = 0; round < MAX_ROUNDS; round++) {
    let smaller = false;
    for (let step = small.changes.length - 2; step >= 0; step--) {
      smaller = (await keeps(without(small, step))) || smaller;
    }
    for (const candidate of fieldsLeftOut(small)) smaller = (await keeps(candidate())) || smaller;
    if (!smaller) break;
  }
  return { small, verdict };

  /** Yields functions, since each candidate must start from the smallest case so far. */
  function* fieldsLeftOut(start: Case): Generator<() => Case> {
    const bodies = [start.create, ...start.changes.map(({ body }) => body)];
    for (const [index, body] of bodies.entries()) {
      // Outer fields come first: if one can be left out, so can everything in it.
      const paths = fieldPaths(body).sort((a, b) => a.length - b.length);
      for (const path of paths) {
        if (
          ["apiVersion", "kind"].includes(String(path[0])) ||
          (path[0] === "metadata" && path.length === 1)
        ) {
          continue;
        }
        if (at(index === 0 ? small.create : small.changes[index - 1]?.body, path) === undefined) {
          continue;
        }
        yield () => {
          const copy = structuredClone(small);
          remove(index === 0 ? copy.create : copy.changes[index - 1]!.body, path);
          return copy;
        };
      }
    }
  }
}

const without = (tried: Case, step: number): Case => ({
  ...tried,
  changes: tried.changes.filter((_, index) => index !== step),
});
