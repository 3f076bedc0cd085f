import {
  ignoreNotFound,
  isAlreadyExists,
  isApiError,
  isConditionTrue,
  isNotFound,
  Namespaces,
  type Node,
  Nodes,
  PersistentVolumeClaims,
  Pods,
  ServiceAccounts,
} from "@flotilla/api";
import { retry, uuid, waitFor } from "@flotilla/base";
import { getNamespace, replay, valuesFor } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";
import type { Archive } from "../record/archive.ts";
import { Journal } from "../record/journal.ts";
import type { FoundLab } from "./catalog.ts";
import type { ActiveLab, LabEnvironment } from "./environment.ts";
import { restore, restoreFlags } from "./restore.ts";
import { mustRun } from "./scripts.ts";

const TIMEOUT_MS = 60_000;
const POLL_INTERVAL_MS = 100;
/** Twice the default period of the node lifecycle controller. */
const TAINT_TIMEOUT_MS = 10_000;
const READINESS_TAINTS = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

/** The runtime of the playground's simulated nodes. */
export const SIMULATED = "simulated";

/** Marks the namespaces that labs have created. No others are deleted. */
const MANAGED_BY = { label: "app.kubernetes.io/managed-by", value: "flotilla-lab" };

/**
 * Returns the lab in progress.
 * @throws LabError if no lab is in progress
 */
export function getCurrentLab(labEnv: LabEnvironment): ActiveLab {
  const current = labEnv.activeLab();
  if (!current) throw new LabError((messages) => messages.noneRunning);
  return current;
}

export const journalAt = ({ archive, key }: LabEnvironment, path: string): Journal =>
  new Journal(archive, path, key);

/**
 * Sets up a lab and starts its journal. Tears down any lab in progress first.
 * @param archive stores the journal
 * @throws LabError
 */
export const setUpLab = (
  labEnv: LabEnvironment,
  found: FoundLab,
  archive: Archive,
  notify: (text: string) => void,
): Promise<Journal> => labEnv.withLock(() => prepare(labEnv, found, archive, notify));

async function prepare(
  labEnv: LabEnvironment,
  found: FoundLab,
  archive: Archive,
  notify: (text: string) => void,
): Promise<Journal> {
  const { control, deps, student } = labEnv;
  const { name, spec } = found.lab;
  if (labEnv.hasDrill?.()) throw new LabError((messages) => messages.drillRunning);
  await checkSize(labEnv, found);
  await tearDownCurrent(labEnv, { wait: true });

  const { config, failoverShortcuts } = await control.status();
  const flagsBefore = config?.flags ?? [];
  const namespace = getNamespace(name);
  if ((await removeNamespace(labEnv, namespace, { wait: true })) === "foreign") {
    throw new LabError((messages) => messages.namespaceTaken(namespace));
  }

  const values = valuesFor(name, spec, student);
  const scripts = labEnv.scripts(namespace, values);
  await labEnv.makeImages(spec.images, scripts, notify);
  await createNamespace(labEnv, namespace);
  await waitForStaleTaints(labEnv);

  const id = uuid(deps.random);
  const journal = new Journal(archive, archive.pathFor(`${name}-${id}`), labEnv.key);
  journal.append([
    {
      atMs: deps.clock.now(),
      type: "started",
      run: id,
      lab: name,
      student,
      values,
      failoverShortcuts,
    },
  ]);

  const namespacesBefore = await labEnv.namespaces();
  const current: ActiveLab = {
    dir: found.dir,
    journal: journal.path,
    namespacesBefore,
    flagsBefore,
  };
  labEnv.setCurrent({ ...current, preparing: labEnv.self });

  // If anything fails or is interrupted from here on, `lab stop` can still undo it.
  await labEnv.useNamespaces(
    Object.fromEntries(Object.keys(namespacesBefore).map((file) => [file, namespace])),
  );
  await mustRun("preparing the lab", spec.setUp, scripts);
  labEnv.setCurrent(current);
  return journal;
}

/** Tears down the lab in progress, if any, and reverts the changes made by it or by the learner. */
export const tearDownLab = (labEnv: LabEnvironment, { wait = true } = {}): Promise<boolean> =>
  labEnv.withLock(() => tearDownCurrent(labEnv, { wait }));

async function tearDownCurrent(
  labEnv: LabEnvironment,
  { wait }: { wait: boolean },
): Promise<boolean> {
  const current = labEnv.activeLab();
  if (!current) return false;
  labEnv.setCurrent({ ...current, isEnding: true });
  await restore(labEnv.control, labEnv.deps.clock);
  const { lab } = labEnv.load(current.dir);
  const { values } = replay(lab, journalAt(labEnv, current.journal).read());
  const namespace = getNamespace(lab.name);
  await mustRun("cleaning up the lab", lab.spec.cleanUp, labEnv.scripts(namespace, values));
  await restoreFlags(labEnv.control, current.flagsBefore);
  await removeNamespace(labEnv, namespace, { wait });
  await labEnv.useNamespaces(current.namespacesBefore);
  labEnv.setCurrent(undefined);
  return true;
}

async function checkSize(labEnv: LabEnvironment, { lab }: FoundLab): Promise<void> {
  const { nodes } = await labEnv.control.status();
  const count = (role: string) => nodes.filter((node) => node.role === role).length;
  const { controlPlanes, workers, realNodes } = lab.spec.needs;
  if (realNodes && nodes.some(({ runtime }) => runtime === SIMULATED)) {
    throw new LabError((messages) => messages.needsRealNodes);
  }
  if (count("control-plane") >= controlPlanes && count("worker") >= workers) return;
  throw new LabError((messages) => messages.needsNodes(controlPlanes, workers));
}

const isUnavailable = (error: unknown): boolean =>
  isApiError(error) && (error.code >= 500 || error.code === 429);

/**
 * Retries a request while the control plane is unavailable. Labs often start or stop right after a
 * failure, during the failover.
 */
function acrossFailover<T>(
  { deps }: LabEnvironment,
  request: (attempt: number) => Promise<T>,
): Promise<T> {
  return retry(
    deps.clock,
    { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, isRetriable: isUnavailable },
    request,
  );
}

/**
 * Creates a namespace and waits for its default service account, without which pods are rejected.
 */
export async function createNamespace(labEnv: LabEnvironment, name: string): Promise<void> {
  const { api, deps } = labEnv;
  await acrossFailover(labEnv, (attempt) =>
    api
      .create(Namespaces, { metadata: { name, labels: { [MANAGED_BY.label]: MANAGED_BY.value } } })
      .catch((error) => {
        // An earlier attempt may have been committed although it failed.
        if (attempt === 0 || !isAlreadyExists(error)) throw error;
      }),
  );
  const isRetriable = (error: unknown) => isNotFound(error) || isUnavailable(error);
  const options = { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS, isRetriable };
  await retry(deps.clock, options, () => api.get(ServiceAccounts, "default", { namespace: name }));
}

/**
 * Waits until no Ready node has a taint from the time when it wasn't. The NoExecute taint stays for
 * some seconds after the scheduler uses the node again, and would evict a lab's pod that only
 * tolerates it briefly. If no controller removes the taint, this gives up.
 */
export async function waitForStaleTaints(labEnv: LabEnvironment): Promise<void> {
  const hasStaleTaint = ({ spec, status }: Node) =>
    isConditionTrue(status?.conditions, "Ready") &&
    spec?.taints?.some(({ key }) => READINESS_TAINTS.includes(key));
  const areGone = async () => {
    const { items } = await acrossFailover(labEnv, () => labEnv.api.list(Nodes, {}));
    return !items.some(hasStaleTaint);
  };
  const polling = { timeoutMs: TAINT_TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  await waitFor(labEnv.deps.clock, polling, areGone);
}

/** Deletes a lab's namespace. Returns "foreign" and keeps it if no lab created it. */
export async function removeNamespace(
  labEnv: LabEnvironment,
  name: string,
  { wait }: { wait: boolean },
): Promise<"removed" | "foreign"> {
  const { api, deps } = labEnv;
  const ifFound = <T>(request: () => Promise<T>) =>
    acrossFailover(labEnv, request).catch(ignoreNotFound);
  const namespace = await ifFound(() => api.get(Namespaces, name));
  if (!namespace) return "removed";
  if (namespace.metadata.labels?.[MANAGED_BY.label] !== MANAGED_BY.value) return "foreign";

  // From now on, no controller can replace a pod. Without a grace period, and with the claims gone
  // early, the namespace controller finishes in its first pass.
  await ifFound(() => api.delete(Namespaces, name));
  await ifFound(() => api.deleteCollection(Pods, { namespace: name, gracePeriodSeconds: 0 }));
  await ifFound(() => api.deleteCollection(PersistentVolumeClaims, { namespace: name }));

  const isGone = async () => !(await ifFound(() => api.get(Namespaces, name)));
  const polling = { timeoutMs: TIMEOUT_MS, intervalMs: POLL_INTERVAL_MS };
  if (wait && !(await waitFor(deps.clock, polling, isGone))) {
    throw new LabError((messages) => messages.namespaceStuck(name));
  }
  return "removed";
}
