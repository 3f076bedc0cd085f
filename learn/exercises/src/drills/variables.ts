// Everything that varies between drills is drawn from the seed. Each decision has a generator of
// its own, keyed by its name, so adding a variable or a cause doesn't change the other decisions
// for a seed.
import { type Random, randomItem, seededRandom } from "@flotilla/base";
import { hash } from "../labs/index.ts";
import type { Fixture, Variables } from "./format.ts";

/** The names of a cluster's nodes. */
export interface NodeNames {
  controlPlanes: readonly string[];
  workers: readonly string[];
}

/** The variables that `clusterVariables` sets. */
export const CLUSTER_VARIABLES = [
  "seed",
  "worker",
  "otherWorker",
  "workers",
  "controlPlane",
  "otherControlPlane",
  "controlPlanes",
] as const;

const PLACEHOLDER = /\{\{(\w+)\}\}/g;

export const randomFor = (seed: number, ...decision: string[]): Random =>
  seededRandom(hash(JSON.stringify([seed, ...decision])));

/** Shuffles by rendezvous hashing: the order of two items doesn't depend on which others exist. */
export function shuffle<T>(
  seed: number,
  decision: string,
  items: readonly T[],
  getName: (item: T) => string,
): T[] {
  const ranked = items.map((item) => ({
    item,
    rank: randomFor(seed, decision, getName(item)).next(),
  }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
}

export function clusterVariables(
  seed: number,
  nodes: NodeNames,
): Record<(typeof CLUSTER_VARIABLES)[number], string | number> {
  const [worker = "", otherWorker = worker] = shuffle(seed, "node", nodes.workers, String);
  const [controlPlane = "", otherControlPlane = controlPlane] = shuffle(
    seed,
    "node",
    nodes.controlPlanes,
    String,
  );
  return {
    seed,
    worker,
    otherWorker,
    workers: nodes.workers.join(" "),
    controlPlane,
    otherControlPlane,
    controlPlanes: nodes.controlPlanes.join(" "),
  };
}

/** Returns the variables that one choice from the list `name` sets. */
export const variablesOfChoice = (name: string, choice: string | number | Variables): Variables =>
  typeof choice === "object" ? choice : { [name]: choice };

export const drawVariables = (seed: number, { name: owner, values }: Fixture): Variables =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, choices]) =>
      Object.entries(variablesOfChoice(name, randomItem(randomFor(seed, owner, name), choices))),
    ),
  );

export const placeholdersIn = (text: string): string[] =>
  [...text.matchAll(PLACEHOLDER)].map(([, name = ""]) => name);

/** Replaces each `{{name}}` in a text. */
export const fillText = (text: string, variables: Variables): string =>
  text
    .replaceAll(PLACEHOLDER, (placeholder, name: string) => String(variables[name] ?? placeholder))
    .trim();

/**
 * Replaces each `$name` and `${name}` in a manifest, or in a script for display. A script's own
 * variables and escaped dollar signs stay.
 */
export const fillScript = (script: string, variables: Variables): string =>
  script
    .replaceAll(/(?<!\\)\$(?:\{(\w+)\}|(\w+))/g, (reference, braced?: string, bare?: string) => {
      const name = braced ?? bare ?? "";
      return Object.hasOwn(variables, name) ? String(variables[name]) : reference;
    })
    .trim();
