// Breaks a cluster for a drill, and returns it to its previous state.
//
// Invariants:
// 1. The active drill is stored before the first change of the cluster, so an interrupted setup can
//    be torn down.
// 2. No cause is injected that neither a script nor a snapshot can revert.
// 3. A learner's cluster is restored only if it is still unhealthy after the scripts. Without
//    `discard`, flotillad saves it first.
// 4. Only the snapshot from before the drill is ever deleted, never one that undoes a restore.
import { assert } from "@flotilla/base";
import {
  changedSince,
  computeNeeds,
  createDrill,
  type Drill,
  findUserObjects,
  fits,
  type Inventory,
  isTask,
} from "@flotilla/exercises/drills";
import { createNamespace, removeNamespace } from "../../labs/core.ts";
import { ConsentError, DrillError } from "../errors.ts";
import type { Messages } from "../messages.ts";
import { awaitHealth, describeCluster, readClusterUid, takeInventory } from "./cluster.ts";
import type { ActiveDrill, Before, DrillEnvironment, Selection } from "./environment.ts";
import { getHealthChecks, touchesNodes } from "./grade.ts";
import { DrillScripts, ScriptError } from "./scripts.ts";

const HEALTH_TIMEOUT_MS = 30_000;
const APPLICATION_TIMEOUT_MS = 120_000;
const SYMPTOM_TIMEOUT_MS = 120_000;

/** Tells the user what is being done to their cluster. */
export type Notify = (localize: (messages: Messages) => string) => void;

export type Preparing = ActiveDrill & { phase: "preparing" };

/**
 * Generates the active drill again.
 * @throws DrillError if one of its causes no longer exists
 */
export function drillFor(
  { catalog }: DrillEnvironment,
  { draw, causes, nodes }: Pick<ActiveDrill, "draw" | "causes" | "nodes">,
): Drill {
  return createDrill(catalog, draw, causesNamed(catalog, causes), nodes);
}

/**
 * Looks up causes by name.
 * @throws DrillError
 */
export const causesNamed = (catalog: DrillEnvironment["catalog"], names: readonly string[]) =>
  names.map((name) => {
    const cause = catalog.causes.find((each) => each.name === name);
    if (!cause) throw new DrillError((messages) => messages.noCause(name));
    return cause;
  });

/**
 * Checks that the cluster has the nodes that the causes need.
 * @throws DrillError if the cluster is too small for the drill
 */
export async function checkSize(env: DrillEnvironment, { causes }: Selection): Promise<void> {
  const needs = computeNeeds(causesNamed(env.catalog, causes));
  const { size } = await describeCluster(env);
  if (fits(needs, size)) return;
  if (!size.realNodes) throw new DrillError((messages) => messages.needsRealCluster);
  if (needs.snapshots && !size.snapshots) {
    throw new DrillError((messages) => messages.needsSnapshot);
  }
  if (needs.dockerInNodes && !size.dockerInNodes) {
    throw new DrillError((messages) => messages.needsDocker);
  }
  throw new DrillError((messages) =>
    needs.nodeDisks && !size.nodeDisks ? messages.needsDisks : messages.needsNodes(needs),
  );
}

/**
 * Checks that the cluster is suitable for drills, and saves its state.
 * @throws DrillError
 */
export async function saveCluster(
  { lab, catalog, snapshots }: DrillEnvironment,
  { force, notify }: { force: boolean; notify: Notify },
): Promise<Before> {
  if (lab.activeLab()) throw new DrillError((messages) => messages.labRunning);
  const problem = await awaitHealth(lab, HEALTH_TIMEOUT_MS);
  if (problem !== undefined) throw new DrillError((messages) => messages.unhealthy(problem));

  const [inventory, namespaces] = await Promise.all([takeInventory(lab), lab.namespaces()]);
  const [own] = findUserObjects(inventory);
  // Without snapshots, as in the playground, nothing of the user's can be lost.
  if (own !== undefined && snapshots && !force) {
    throw new ConsentError("force", (messages) => messages.clusterInUse(own));
  }

  await lab.makeImages(catalog.application.images, lab.scripts("default", {}), () => {});
  if (!snapshots) return { inventory, namespaces };

  const clusterUid = await readClusterUid(lab);
  const saved = await snapshots.save();
  if ("name" in saved) return { inventory, namespaces, snapshot: { name: saved.name, clusterUid } };

  notify((messages) => messages.noSnapshot(saved.refusal));
  return { inventory, namespaces };
}

/**
 * Makes a drill the active one. Changes nothing in the cluster.
 * @param options.journal the attempt to continue, after a reset
 * @throws DrillError
 */
export async function reserve(
  env: DrillEnvironment,
  selection: Selection,
  { before, journal }: { before: Before; journal?: string | undefined },
): Promise<Preparing> {
  const { nodes } = await describeCluster(env);
  const { namespace, causes } = drillFor(env, { ...selection, nodes });
  if (computeNeeds(causes).snapshots && !before.snapshot) {
    throw new DrillError((messages) => messages.needsSnapshot);
  }

  // Some causes create and delete a second namespace, such as NAMESPACE-preview.
  const taken = Object.keys(before.inventory.objects)
    .find((key) => `${key}-`.startsWith(`namespaces/${namespace}-`))
    ?.replace("namespaces/", "");
  if (taken) throw new DrillError((messages) => messages.namespaceTaken(taken));

  const active: Preparing = {
    ...selection,
    nodes,
    before,
    phase: "preparing",
    by: env.lab.self,
    ...(journal && { journal }),
  };
  env.setActive(active);
  return active;
}

/**
 * Forgets the active drill, which has been torn down, and deletes the snapshot from before it
 * unless the user may need that.
 */
export async function release(
  env: DrillEnvironment,
  { snapshot }: Before,
  result?: TearDown,
): Promise<void> {
  env.setActive(undefined);
  if (snapshot && result?.outcome !== "changed") await env.snapshots?.remove(snapshot.name);
}

/** Switches kubectl to the drill's namespace. */
export async function enterNamespace(
  env: DrillEnvironment,
  { namespace }: Drill,
  before: Before,
): Promise<void> {
  const kubeconfigs = Object.keys(before.namespaces);
  await env.lab.useNamespaces(Object.fromEntries(kubeconfigs.map((path) => [path, namespace])));
}

/**
 * Switches kubectl back from the drill's namespace, with which new objects would be deleted. One
 * that the user has chosen stays.
 */
export async function leaveNamespace(
  env: DrillEnvironment,
  active: Pick<ActiveDrill, "draw" | "causes" | "nodes" | "before">,
): Promise<void> {
  const { namespace } = drillFor(env, active);
  const elsewhere = Object.entries(await env.lab.namespaces()).filter(
    ([, current]) => current !== namespace,
  );
  const moved = new Set(elsewhere.map(([kubeconfig]) => kubeconfig));
  await env.lab.useNamespaces(
    Object.fromEntries(
      Object.entries(active.before.namespaces).filter(([kubeconfig]) => !moved.has(kubeconfig)),
    ),
  );
}

/**
 * Deploys the application and waits until it is healthy.
 * @returns the objects that a repair must keep
 * @throws ScriptError
 */
export async function deploy(
  env: DrillEnvironment,
  drill: Drill,
  before: Before,
): Promise<Inventory> {
  const scripts = new DrillScripts(env, drill);

  await createNamespace(env.lab, drill.namespace);
  for (const fixture of [drill.application, ...drill.symptoms, ...drill.causes]) {
    await scripts.mustRun(fixture, "setUp", fixture.setUp);
  }
  if (touchesNodes(drill)) {
    await scripts.mustRun(drill.application, "nodeSetUp", drill.application.nodeSetUp);
  }
  await waitForApplication(scripts, drill);

  return listProtectedObjects(env, before);
}

async function waitForApplication(scripts: DrillScripts, drill: Drill): Promise<void> {
  // A task's own checks fail until it is done.
  const checks = getHealthChecks(
    drill.causes.some(isTask) ? { ...drill, symptoms: [], causes: [] } : drill,
  );
  await Promise.all(
    checks.map(async (each) => {
      const { passed, output } = await scripts.until(each, "passes", APPLICATION_TIMEOUT_MS);
      if (!passed) {
        throw new ScriptError(`"${each.check.en}" fails before anything is broken:\n${output}`);
      }
    }),
  );
}

/**
 * Returns the cluster's inventory without the user's own objects, which users may change during a
 * drill.
 */
async function listProtectedObjects(env: DrillEnvironment, before: Before): Promise<Inventory> {
  const { objects, administrators } = await takeInventory(env.lab);
  const own = new Set(findUserObjects(before.inventory));
  return {
    objects: Object.fromEntries(Object.entries(objects).filter(([key]) => !own.has(key))),
    administrators,
  };
}

/**
 * Injects the causes, and hides when that happened.
 * @throws ScriptError
 */
export async function inject(env: DrillEnvironment, drill: Drill): Promise<void> {
  const { application, causes } = drill;
  const scripts = new DrillScripts(env, drill);
  if (causes.some(isTask)) return;

  const inObjects = causes.filter(({ layer }) => layer === "workload" || layer === "cluster");
  if (inObjects.length > 0) {
    await breakInOrder(scripts, drill, inObjects);
    const touched = inObjects.flatMap(({ touches }) => touches).join(" ");
    const variables = { ...application.variables, touched };
    await scripts.mustRun({ ...application, variables }, "hideAges", application.hideAges);
  }

  const onNodes = causes.filter((cause) => !inObjects.includes(cause));
  if (onNodes.length > 0) {
    await breakInOrder(scripts, drill, onNodes);
    await scripts.mustRun(application, "hideFileTimes", application.hideFileTimes);
  }

  if ((await describeCluster(env)).size.realNodes) {
    await scripts.mustRun(application, "hideRequests", application.hideRequests);
  }
}

/**
 * Injects the causes one by one. Each cause's symptom must show before the next is injected, so
 * that the whole ticket is true.
 */
async function breakInOrder(
  scripts: DrillScripts,
  drill: Drill,
  causes: Drill["causes"],
): Promise<void> {
  for (const cause of causes) {
    await scripts.mustRun(cause, "break", cause.break);
    const symptom = drill.symptoms.find(({ name }) => name === cause.symptom);
    assert(symptom, "a drill has the symptom of each cause");
    const { passed } = await scripts.until(
      { owner: symptom, check: symptom.check },
      "fails",
      SYMPTOM_TIMEOUT_MS,
    );
    if (passed) throw new ScriptError(`${cause.name} doesn't cause the symptom ${symptom.name}`);
  }
}

export interface TearDown {
  /**
   * Why the scripts weren't enough: errors, and objects that differ from before the drill. Empty if
   * they were.
   */
  problems: string[];
  /**
   * - "reverted": what was there before the drill is unchanged. There may be new objects
   * - "changed": it isn't, or a script has failed. The cluster is left like that
   * - "restored": the snapshot was restored
   */
  outcome: "reverted" | "changed" | "restored";
}

export interface TearDownOptions {
  discard: boolean;
  notify: Notify;
  /**
   * Whether any difference causes a restore, so that one trial of a proof can't affect the next.
   */
  isTrial?: boolean;
  /** Called when a restore has saved an undo snapshot. */
  onSaved?: () => void;
}

/**
 * Reverts the active drill. It is idempotent.
 * @throws ConsentError if only a restore can repair the cluster, and its state can't be saved first
 */
export async function tearDown(
  env: DrillEnvironment,
  active: ActiveDrill,
  { discard, notify, isTrial, onSaved }: TearDownOptions,
): Promise<TearDown> {
  const { lab, snapshots } = env;
  const { inventory, snapshot } = active.before;

  const { isHealthy, failures } = await revert(env, active, notify);
  await leaveNamespace(env, active);
  const changes = isHealthy ? changedSince(inventory, await takeInventory(lab)) : [];
  const problems = [...failures, ...changes];

  if (snapshots && snapshot && (isTrial ? problems.length > 0 : !isHealthy)) {
    notify((messages) => messages.restoring(problems.at(-1) ?? ""));
    await snapshots.restore(snapshot.name, discard, {
      onSaved(undo) {
        onSaved?.();
        notify((messages) => messages.undoSaved(formatCommand(env, `snapshot restore ${undo}`)));
      },
      onExpired(undo) {
        notify((messages) => messages.undoExpired(undo, formatCommand(env, "snapshot keep NAME")));
      },
    });
    return { problems, outcome: "restored" };
  }

  const altered = changes.filter((key) => Object.hasOwn(inventory.objects, key));
  if (failures.length === 0 && altered.length === 0) return { problems, outcome: "reverted" };

  if (snapshot) {
    notify((messages) =>
      messages.notRestored(formatCommand(env, `snapshot restore ${snapshot.name}`)),
    );
  }
  return { problems, outcome: "changed" };
}

const formatCommand = ({ program = "flotilla" }: DrillEnvironment, args: string): string =>
  `${program} ${args}`;

/** Runs the `cleanUp` scripts and deletes the namespace. */
async function revert(
  env: DrillEnvironment,
  active: ActiveDrill,
  notify: Notify,
): Promise<{ isHealthy: boolean; failures: string[] }> {
  const drill = drillFor(env, active);
  const clusterUid = active.before.snapshot?.clusterUid;
  const findDamage = () => awaitHealth(env.lab, HEALTH_TIMEOUT_MS, clusterUid);

  // Scripts can't repair such a cause, and would delete the backup with which the user still can.
  const unrepaired = computeNeeds(drill.causes).snapshots ? await findDamage() : undefined;
  if (unrepaired !== undefined) return { isHealthy: false, failures: [unrepaired] };

  const failures = await runCleanUpScripts(env, drill, notify);
  const damage = await findDamage();
  if (damage !== undefined) return { isHealthy: false, failures: [...failures, damage] };

  await removeNamespace(env.lab, drill.namespace, { wait: true }).catch((error: Error) =>
    failures.push(error.message),
  );
  return { isHealthy: true, failures };
}

/** Runs all of them, even if some fail. Resolves to the failures. */
async function runCleanUpScripts(
  env: DrillEnvironment,
  drill: Drill,
  notify: Notify,
): Promise<string[]> {
  const scripts = new DrillScripts(env, drill);
  const failures: string[] = [];
  for (const fixture of [...drill.causes.toReversed(), ...drill.symptoms, drill.application]) {
    const { passed, output, archives } = await scripts.run(fixture, fixture.cleanUp);
    for (const { node, path } of archives) {
      notify((messages) =>
        messages.filesReverted(node, formatCommand(env, `ssh ${node} 'tar -xzf ${path} -C /'`)),
      );
    }
    if (!passed) failures.push(`cleanUp of ${fixture.name} failed:\n${output}`);
  }

  return failures;
}
