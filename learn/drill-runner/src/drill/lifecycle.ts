// Breaks a cluster for a drill, and returns it to its previous state.
//
// Invariants:
// 1. The active drill is stored before the first change of the cluster, so an interrupted setup can be torn down.
// 2. Without `force`, no drill starts on a cluster with the user's own objects, and no snapshot is restored over them.
// 3. The snapshot is restored only if the scripts can't revert the drill, because a restore reboots all nodes.
import { assert } from "@flotilla/base";
import { changedSince, type Drill, drillOf, fits, type Inventory, needsOf, userObjectsOf } from "@flotilla/drills";
import { createNamespace, removeNamespace } from "@flotilla/lab-runner/core";
import { ConsentError, DrillError } from "../errors.ts";
import { awaitHealth, describeCluster, takeInventory } from "./cluster.ts";
import type { ActiveDrill, Before, DrillEnvironment, Selection } from "./environment.ts";
import { healthChecksOf } from "./grade.ts";
import { DrillScripts, ScriptError } from "./scripts.ts";

const HEALTH_TIMEOUT_MS = 30_000;
const APPLICATION_TIMEOUT_MS = 120_000;
const SYMPTOM_TIMEOUT_MS = 120_000;

type Preparing = ActiveDrill & { phase: "preparing" };

/** Generates the active drill again. @throws DrillError if one of its causes no longer exists */
export function drillFor({ catalog }: DrillEnvironment, { draw, causes, nodes }: Pick<ActiveDrill, "draw" | "causes" | "nodes">): Drill {
  return drillOf(catalog, draw, causesNamed(catalog, causes), nodes);
}

/** @throws DrillError */
export const causesNamed = (catalog: DrillEnvironment["catalog"], names: readonly string[]) =>
  names.map((name) => {
    const cause = catalog.causes.find((each) => each.name === name);
    if (!cause) throw new DrillError((messages) => messages.noCause(name));
    return cause;
  });

/** @throws DrillError if the cluster is too small for the drill */
export async function checkSize(env: DrillEnvironment, { causes }: Selection): Promise<void> {
  const needs = needsOf(causesNamed(env.catalog, causes));
  const { size } = await describeCluster(env);
  if (fits(needs, size)) return;
  if (!size.realNodes) throw new DrillError((messages) => messages.needsRealCluster);
  throw new DrillError((messages) => (needs.nodeDisks && !size.nodeDisks ? messages.needsDisks : messages.needsNodes(needs)));
}

/** Checks that the cluster is suitable for drills, and saves its state. @throws DrillError */
export async function saveCluster({ lab, catalog, snapshots }: DrillEnvironment, force: boolean): Promise<Before> {
  if (lab.activeLab()) throw new DrillError((messages) => messages.labRunning);
  const problem = await awaitHealth(lab, HEALTH_TIMEOUT_MS);
  if (problem !== undefined) throw new DrillError((messages) => messages.unhealthy(problem));
  const [inventory, namespaces] = await Promise.all([takeInventory(lab), lab.namespaces()]);
  const [own] = userObjectsOf(inventory);
  // Without snapshots, as in the playground, nothing of the user's can be lost.
  if (own !== undefined && snapshots && !force) throw new ConsentError((messages) => messages.clusterInUse(own));
  await lab.makeImages(catalog.application.images, lab.scripts("default", {}), () => {});
  return { inventory, namespaces, hasSnapshot: (await snapshots?.save()) ?? false };
}

/**
 * Makes a drill the active one. Changes nothing in the cluster.
 * @param journal the attempt to continue, after a reset
 * @throws DrillError
 */
export async function reserve(env: DrillEnvironment, selection: Selection, before: Before, journal?: string): Promise<Preparing> {
  const { nodes } = await describeCluster(env);
  const { namespace } = drillFor(env, { ...selection, nodes });
  if (Object.hasOwn(before.inventory.objects, `namespaces/${namespace}`))
    throw new DrillError((messages) => messages.namespaceTaken(namespace));
  const active: Preparing = { ...selection, nodes, before, phase: "preparing", by: env.lab.self, ...(journal && { journal }) };
  env.setActive(active);
  return active;
}

/** Forgets the active drill, which has been torn down, and deletes the snapshot. */
export async function release(env: DrillEnvironment): Promise<void> {
  env.setActive(undefined);
  await env.snapshots?.remove();
}

/**
 * Deploys the application and waits until it is healthy.
 * @returns the objects that a repair must keep
 * @throws ScriptError
 */
export async function deploy(env: DrillEnvironment, drill: Drill, before: Before): Promise<Inventory> {
  const scripts = new DrillScripts(env, drill);
  await createNamespace(env.lab, drill.namespace);
  for (const fixture of [drill.application, ...drill.symptoms, ...drill.causes]) await scripts.mustRun(fixture, "setUp", fixture.setUp);
  await Promise.all(
    healthChecksOf(drill).map(async (each) => {
      const { passed, output } = await scripts.until(each, "passes", APPLICATION_TIMEOUT_MS);
      if (!passed) throw new ScriptError(`"${each.check.en}" fails before anything is broken:\n${output}`);
    }),
  );
  const { objects, administrators } = await takeInventory(env.lab);
  const own = new Set(userObjectsOf(before.inventory));
  return { objects: Object.fromEntries(Object.entries(objects).filter(([key]) => !own.has(key))), administrators };
}

/** Injects the causes. Each one's symptom must show before the next is injected, so that the whole ticket is true. @throws ScriptError */
export async function inject(env: DrillEnvironment, drill: Drill): Promise<void> {
  const scripts = new DrillScripts(env, drill);
  for (const cause of drill.causes) {
    await scripts.mustRun(cause, "break", cause.break);
    const symptom = drill.symptoms.find(({ name }) => name === cause.symptom);
    assert(symptom, "a drill has the symptom of each cause");
    const { passed } = await scripts.until({ owner: symptom, check: symptom.check }, "fails", SYMPTOM_TIMEOUT_MS);
    if (passed) throw new ScriptError(`${cause.name} doesn't cause the symptom ${symptom.name}`);
  }
}

export interface TearDown {
  /** Why the scripts weren't enough: errors, and objects that differ from before the drill. Empty if they were. */
  problems: string[];
  /** Whether the snapshot was restored because of them. */
  wasRestored: boolean;
}

/**
 * Reverts the active drill. It is idempotent.
 * @param isRepaired whether a repair has passed grading
 * @throws DrillError if the cluster is broken, and only a restore that might discard the user's objects can repair it
 */
export async function tearDown(env: DrillEnvironment, active: ActiveDrill, isRepaired: boolean, force: boolean): Promise<TearDown> {
  const { lab, snapshots } = env;
  const { before } = active;
  const drill = drillFor(env, active);
  const damage = await revert(env, drill, isRepaired);
  const inventory = await takeInventory(lab).catch((error: Error) => error);
  const isApiDown = inventory instanceof Error;
  const problems = damage !== undefined ? [damage] : isApiDown ? [inventory.message] : changedSince(before.inventory, inventory);
  const needsRestore = problems.length > 0 && before.hasSnapshot;
  // Without the API, nobody can tell whether the user has created objects during the drill.
  if (needsRestore && isApiDown && !force) throw new ConsentError((messages) => messages.restoreMayDiscard);
  const [own] = force || isApiDown ? [] : userObjectsOf(inventory, drill.namespace);
  if (needsRestore && own !== undefined && damage !== undefined) throw new ConsentError((messages) => messages.restoreDiscards(own));
  const wasRestored = needsRestore && own === undefined;
  if (wasRestored) await snapshots?.restore();
  await lab.useNamespaces(before.namespaces);
  return { problems, wasRestored };
}

/** Runs the `cleanUp` scripts and deletes the namespace. Resolves to the reason if that doesn't leave a healthy cluster. */
async function revert(env: DrillEnvironment, drill: Drill, isRepaired: boolean): Promise<string | undefined> {
  const irreversible = drill.causes.find(({ layer, cleanUp }) => layer !== "workload" && cleanUp === "");
  if (irreversible && !isRepaired) return `${irreversible.name} has no cleanUp`;
  const scripts = new DrillScripts(env, drill);
  const failures: string[] = [];
  for (const fixture of [...drill.causes.toReversed(), ...drill.symptoms, drill.application]) {
    const { passed, output } = await scripts.run(fixture, fixture.cleanUp);
    if (!passed) failures.push(`cleanUp of ${fixture.name} failed:\n${output}`);
  }
  const unhealthy = await awaitHealth(env.lab, HEALTH_TIMEOUT_MS);
  if (unhealthy !== undefined) failures.push(unhealthy);
  else await removeNamespace(env.lab, drill.namespace, true).catch((error: Error) => failures.push(error.message));
  return failures[0];
}
