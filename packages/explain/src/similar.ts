import type { KubeObject, ResourceType } from "@flotilla/api";
import { editDistance } from "@flotilla/base";
import type { Text } from "./rule.ts";
import type { ClusterSnapshot } from "./snapshot.ts";

/** Returns how many typos a name may have. The limit grows with the name's length. */
const errorsMax = (name: string): number => Math.min(3, Math.max(1, Math.floor(name.length / 3)));

/** Returns the closest candidate to `name`, or undefined if none is close enough. */
export function similarName(name: string, candidates: Iterable<string>): string | undefined {
  const lowerCaseName = name.toLowerCase();
  const ranked = [...new Set(candidates)].map((candidate) => ({
    candidate,
    errors: editDistance(lowerCaseName, candidate.toLowerCase()),
  }));
  return ranked.sort((a, b) => a.errors - b.errors).find(({ errors }) => errors <= errorsMax(name))
    ?.candidate;
}

/**
 * Returns a sentence such as `There is one called "settings".` if an object of this kind has a name
 * like the missing one. The sentence begins with a space. Otherwise, the text is empty.
 */
export function alternative(
  snapshot: ClusterSnapshot,
  type: ResourceType,
  missing: string,
  namespace?: string,
): Text {
  const all = (snapshot.all(type, namespace) ?? []) as readonly KubeObject[];
  const name = similarName(
    missing,
    all.map(({ metadata }) => metadata.name).filter((name) => name !== undefined),
  );
  return name === undefined
    ? { en: "", es: "" }
    : { en: ` There is one called "${name}".`, es: ` Hay uno que se llama "${name}".` };
}
