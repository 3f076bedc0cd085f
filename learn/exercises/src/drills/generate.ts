// Turns a seed into a drill. The result depends only on the seed, the level and the topic, never on
// the cluster, so that a teacher's link gives every student the same drill. A cluster that is too
// small for it gets an error rather than another drill.
import { assert, randomInt, randomItem } from "@flotilla/base";
import type { Topic } from "@flotilla/recording/drill-api.ts";
import {
  type Application,
  type Catalog,
  type Cause,
  isTask,
  LAYERS,
  type Level,
  type Localized,
  type Needs,
  type Symptom,
  type Variables,
} from "./format.ts";
import {
  clusterVariables,
  drawVariables,
  fillScript,
  type NodeNames,
  randomFor,
  shuffle,
} from "./variables.ts";

/** The parameters that determine a drill. */
export interface Draw {
  seed: number;
  level: Level;
  topic?: Topic;
}

/** The largest seed. It is short enough to dictate to a class. */
export const MAX_SEED = 999_999;

/** A fixture with the variables for its scripts and texts. */
export type Bound<T> = T & { variables: Variables };

export interface Drill extends Draw {
  namespace: string;
  library: string;
  /** The application's manifests, with the values of the variables filled in. */
  manifests: Catalog["manifests"];
  application: Bound<Application>;
  /** The distinct symptoms of the causes, in random order. */
  symptoms: (Bound<Symptom> & { ticket: Localized })[];
  /** The drill's causes, in the order in which they are injected. */
  causes: Bound<Cause>[];
  /** The causes among which the learner must pick the true ones. */
  choices: Bound<Cause>[];
}

/** How many causes a drill of each level has, if enough are compatible. */
const CAUSE_COUNTS: Record<Level, number[]> = { 1: [1], 2: [1, 2], 3: [2, 3] };
/** The difficulty of the hardest drill of level 2, which has two causes of that level. */
const MAX_LEVEL_2_DIFFICULTY = 4;
const SMALLEST: Needs = { controlPlanes: 1, workers: 1, realNodes: false, nodeDisks: false };
const CHOICE_COUNT = 8;
/** Bounds the search for a drill that fits a cluster. */
const MAX_SEEDS_TRIED = 500;

const getName = ({ name }: { name: string }): string => name;

/**
 * Returns whether two causes can be in one drill. A broken control plane would keep a second cause
 * in it from being injected.
 */
export function areCompatible(a: Cause, b: Cause): boolean {
  if (a.layer === "control-plane" && b.layer === "control-plane") return false;
  return (
    ![...a.touches, ...b.touches].includes("*") &&
    !a.touches.some((word) => b.touches.includes(word))
  );
}

/**
 * Picks one cause at the level, or at the nearest that the topic has, and adds compatible ones that
 * aren't harder. At level 3, it goes on until the drill is harder than any of level 2, if necessary
 * with causes of other topics that need no particular cluster. Empty if the topic has no causes.
 */
export function pickCauses({ causes }: Catalog, { seed, level, topic }: Draw): Cause[] {
  const isInTopic = (cause: Cause) => (topic ? cause.topic === topic : !isTask(cause));
  const shuffled = shuffle(seed, `causes at level ${level}`, causes, getName);
  const candidates = shuffled.filter(isInTopic);
  const distance = (cause: Cause) => Math.abs(cause.level - level);
  const picked = candidates.toSorted((a, b) => distance(a) - distance(b)).slice(0, 1);
  if (picked.length === 0) return [];

  const addWhile = (isIncomplete: () => boolean, from: readonly Cause[]) => {
    for (const cause of from) {
      if (isIncomplete() && picked.every((other) => areCompatible(cause, other))) {
        picked.push(cause);
      }
    }
  };

  const count = randomItem(randomFor(seed, "count"), CAUSE_COUNTS[level]);
  const isSuitable = (cause: Cause) => cause.level <= level && cause.level >= level - 1;
  addWhile(() => picked.length < count, candidates.filter(isSuitable));

  if (level === 3) {
    const runsAnywhere = ({ layer, needs }: Cause) => layer === "workload" && fits(needs, SMALLEST);
    const others = shuffled.filter((cause) => !isInTopic(cause) && runsAnywhere(cause));
    addWhile(
      () => computeDifficulty(picked) <= MAX_LEVEL_2_DIFFICULTY,
      [...candidates, ...others].filter(isSuitable),
    );
  }
  return picked;
}

/** Returns the sum of the causes' levels. */
export const computeDifficulty = (causes: readonly Cause[]): number =>
  causes.reduce((sum, { level }) => sum + level, 0);

/** Returns the smallest cluster that has room for all of these causes. */
export const computeNeeds = (causes: readonly Cause[]): Needs => ({
  controlPlanes: Math.max(...causes.map(({ needs }) => needs.controlPlanes)),
  workers: Math.max(...causes.map(({ needs }) => needs.workers)),
  realNodes: causes.some(({ needs }) => needs.realNodes),
  nodeDisks: causes.some(({ needs }) => needs.nodeDisks),
  dockerInNodes: causes.some(({ needs }) => needs.dockerInNodes),
  snapshots: causes.some(({ needs }) => needs.snapshots),
});

export const fits = (needs: Needs, cluster: Needs): boolean =>
  needs.controlPlanes <= cluster.controlPlanes &&
  needs.workers <= cluster.workers &&
  (cluster.realNodes || !needs.realNodes) &&
  (cluster.nodeDisks || !needs.nodeDisks) &&
  (cluster.dockerInNodes || !needs.dockerInNodes) &&
  (cluster.snapshots || !needs.snapshots);

/**
 * Searches for a drill whose causes are all acceptable. Returns undefined if it finds none.
 * @param from its seed determines the seeds that are tried
 */
export function findDraw(
  catalog: Catalog,
  from: Draw,
  isAcceptable: (cause: Cause) => boolean,
): Draw | undefined {
  const random = randomFor(from.seed, "search");
  for (let tried = 0; tried < MAX_SEEDS_TRIED; tried++) {
    const draw = { ...from, seed: randomInt(random, MAX_SEED + 1) };
    const causes = pickCauses(catalog, draw);
    if (causes.length > 0 && causes.every(isAcceptable)) return draw;
  }
  return undefined;
}

/** Draws the names, values, tickets and choices of a drill with these causes. */
export function createDrill(
  catalog: Catalog,
  draw: Draw,
  causes: readonly Cause[],
  nodes: NodeNames,
): Drill {
  const { seed } = draw;
  const variables: Variables = {
    ...clusterVariables(seed, nodes),
    ...drawVariables(seed, catalog.application),
  };

  const bindSymptom = (name: string) => {
    const symptom = catalog.symptoms.find((each) => each.name === name);
    assert(symptom, `the catalog has no symptom ${name}`);
    const ticket = randomItem(randomFor(seed, "ticket", name), symptom.tickets);
    return { ...symptom, ticket, variables: { ...variables, ...drawVariables(seed, symptom) } };
  };

  const bindCause = (cause: Cause) => ({
    ...cause,
    variables: { ...bindSymptom(cause.symptom).variables, ...drawVariables(seed, cause) },
  });

  const symptoms = [...new Set(causes.map(({ symptom }) => symptom))];
  return {
    ...draw,
    namespace: String(variables["namespace"]),
    library: catalog.library,
    manifests: Object.fromEntries(
      Object.entries(catalog.manifests).map(([name, text]) => [name, fillScript(text, variables)]),
    ),
    application: { ...catalog.application, variables },
    symptoms: shuffle(seed, "symptoms", symptoms, String).map(bindSymptom),
    causes: causes
      .toSorted((a, b) => LAYERS.indexOf(a.layer) - LAYERS.indexOf(b.layer))
      .map(bindCause),
    choices: choicesFor(catalog, seed, causes).map(bindCause),
  };
}

/**
 * Mixes the true causes with the most plausible others: first causes with the same symptom, then
 * causes from the same topic.
 */
function choicesFor(catalog: Catalog, seed: number, causes: readonly Cause[]): Cause[] {
  const shares = (field: "symptom" | "topic", other: Cause) =>
    Number(causes.some((cause) => cause[field] === other[field]));
  const plausibility = (other: Cause) => 2 * shares("symptom", other) + shares("topic", other);
  const others = catalog.causes.filter((other) => !causes.includes(other) && !isTask(other));
  const distractors = shuffle(seed, "distractors", others, getName).sort(
    (a, b) => plausibility(b) - plausibility(a),
  );
  return shuffle(seed, "choices", [...causes, ...distractors].slice(0, CHOICE_COUNT), getName);
}
