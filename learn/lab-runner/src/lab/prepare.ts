import { isNotFound, Namespaces, Pods, ServiceAccounts } from "@flotilla/api";
import { retry, sleep, uuid } from "@flotilla/base";
import { replay, valuesFor } from "@flotilla/labs";
import { TutorError } from "../errors.ts";
import type { Archive } from "../record/archive.ts";
import { Journal } from "../record/journal.ts";
import type { FoundLab } from "./catalog.ts";
import type { Current, Desk } from "./desk.ts";
import { restore, restoreFlags } from "./restore.ts";
import { mustRun } from "./scripts.ts";

const LIMIT_MS = 60_000;
const PAUSE_MS = 100;

/** The runtime of the playground's simulated nodes. */
const PRETENDED = "pretended";

/** Marks the namespaces that labs have created. No others are deleted. */
const MANAGED_BY = { label: "app.kubernetes.io/managed-by", value: "flotilla-lab" };

export const namespaceOf = (lab: string): string => `lab-${lab}`;

/** @throws LabError if no lab is in progress */
export function currentOf(desk: Desk): Current {
  const current = desk.ongoing();
  if (!current) throw new TutorError((words) => words.noneGoingOn);
  return current;
}

export const journalAt = ({ archive, key }: Desk, path: string): Journal => new Journal(archive, path, key);

/**
 * Sets up a lab and starts its journal. Tears down any lab in progress first.
 * @param archive stores the journal
 * @throws LabError
 */
export const begin = (desk: Desk, found: FoundLab, archive: Archive, tell: (text: string) => void): Promise<Journal> =>
  desk.alone(() => prepare(desk, found, archive, tell));

async function prepare(desk: Desk, found: FoundLab, archive: Archive, tell: (text: string) => void): Promise<Journal> {
  const { control, ports, student } = desk;
  const { name, spec } = found.lab;
  await checkSize(desk, found);
  await endCurrent(desk, true);
  const flagsBefore = (await control.status()).config?.flags ?? [];
  const namespace = namespaceOf(name);
  if ((await removeNamespace(desk, namespace, true)) === "foreign") throw new TutorError((words) => words.namespaceTaken(namespace));
  const values = valuesFor(name, spec, student);
  const scripts = desk.scripts(namespace, values);
  await desk.makeImages(spec.images, scripts, tell);
  await createNamespace(desk, namespace);
  const id = uuid(ports.random);
  const journal = new Journal(archive, archive.pathFor(`${name}-${id}`), desk.key);
  journal.append([{ at_ms: ports.clock.now(), type: "started", run: id, lab: name, student, values }]);
  const namespacesBefore = await desk.namespaces();
  const current: Current = { folder: found.folder, journal: journal.path, namespacesBefore, flagsBefore };
  desk.setCurrent({ ...current, preparing: desk.self });
  // If anything fails or is interrupted from here on, `lab stop` can still undo it.
  await desk.useNamespaces(Object.fromEntries(Object.keys(namespacesBefore).map((file) => [file, namespace])));
  await mustRun("preparing the lab", spec.setUp, scripts);
  desk.setCurrent(current);
  return journal;
}

/** Tears down the lab in progress, if any, and reverts the changes made by it or by the learner. */
export const end = (desk: Desk, wait = true): Promise<boolean> => desk.alone(() => endCurrent(desk, wait));

async function endCurrent(desk: Desk, wait: boolean): Promise<boolean> {
  const current = desk.ongoing();
  if (!current) return false;
  await restore(desk.control, desk.ports.clock);
  const { lab } = desk.load(current.folder);
  const { values } = replay(lab, journalAt(desk, current.journal).read());
  const namespace = namespaceOf(lab.name);
  await mustRun("cleaning up the lab", lab.spec.cleanUp, desk.scripts(namespace, values));
  await restoreFlags(desk.control, current.flagsBefore);
  await removeNamespace(desk, namespace, wait);
  await desk.useNamespaces(current.namespacesBefore);
  desk.setCurrent(undefined);
  return true;
}

async function checkSize(desk: Desk, { lab }: FoundLab): Promise<void> {
  const { machines } = await desk.control.status();
  const count = (role: string) => machines.filter((machine) => machine.role === role).length;
  const { controlPlanes, workers, realMachines } = lab.spec.needs;
  if (realMachines && machines.some(({ runtime }) => runtime === PRETENDED)) throw new TutorError((words) => words.needsRealMachines);
  if (count("control-plane") >= controlPlanes && count("worker") >= workers) return;
  throw new TutorError((words) => words.needsMachines(controlPlanes, workers));
}

/** Creates a namespace and waits for its default service account, without which pods are rejected. */
async function createNamespace({ api, ports }: Desk, name: string): Promise<void> {
  await api.create(Namespaces, { metadata: { name, labels: { [MANAGED_BY.label]: MANAGED_BY.value } } });
  const options = { timeout_ms: LIMIT_MS, interval_ms: PAUSE_MS, isRetriable: isNotFound };
  await retry(ports.clock, options, () => api.get(ServiceAccounts, "default", { namespace: name }));
}

/** Deletes a lab's namespace. Returns "foreign" and keeps it if no lab created it. */
async function removeNamespace({ api, ports }: Desk, name: string, wait: boolean): Promise<"removed" | "foreign"> {
  const gone = (error: unknown) => {
    if (!isNotFound(error)) throw error;
  };
  const exists = await api.get(Namespaces, name).catch(gone);
  if (!exists) return "removed";
  if (exists.metadata.labels?.[MANAGED_BY.label] !== MANAGED_BY.value) return "foreign";
  // No grace period, to avoid waiting for processes that ignore SIGTERM.
  await api.deleteCollection(Pods, { namespace: name, gracePeriodSeconds: 0 }).catch(gone);
  await api.delete(Namespaces, name).catch(gone);
  const end_ms = ports.clock.monotonic() + LIMIT_MS;
  while (wait && (await api.get(Namespaces, name).catch(gone))) {
    if (ports.clock.monotonic() > end_ms) throw new TutorError((words) => words.namespaceStays(name));
    await sleep(ports.clock, PAUSE_MS);
  }
  return "removed";
}
