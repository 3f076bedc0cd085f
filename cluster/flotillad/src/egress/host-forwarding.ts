// IP forwarding on the host, which all of its clusters share, in whichever state directory. The
// first cluster that finds it disabled records the sysctls, and the last one to stop restores them.
// The record exists from before the first change until after the last, so any step can be killed.
import { mkdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import {
  findDependentLinks,
  linkNames,
  listForwardingChanges,
  recordSysctls,
  restoreSysctls,
  type SysctlRecord,
} from "@flotilla/forwarding/host-sysctls.ts";
import { FORWARDING, LINK_PREFIX } from "@flotilla/forwarding/ip-forwarding.ts";
import { replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { waitForLock } from "@flotilla/process/file-lock.ts";
import { readOptionalJson } from "@flotilla/process/optional-json.ts";
import { INSTALL_GUARD, REMOVE_GUARD } from "./forward-guard.ts";

/**
 * The directory with the records of changed sysctls. A reboot resets the sysctls, and empties this
 * directory too.
 */
const DIRECTORY = "/run/flotilla-sysctls";

/**
 * Returns the path of this network namespace's record. Each network namespace has its own sysctls,
 * but several may share /run.
 */
const getRecordFile = (): string => join(DIRECTORY, `${statSync("/proc/self/ns/net").ino}.json`);

async function withLock<T>(clock: Clock, action: () => Promise<T>): Promise<T> {
  mkdirSync(DIRECTORY, { recursive: true, mode: 0o700 });
  const release = await waitForLock(clock, join(DIRECTORY, "records.lock"), "exclusive");
  try {
    return await action();
  } finally {
    release();
  }
}

/**
 * Enables forwarding for clusters only. Call it after the cluster's link was created.
 * @returns false if the host was already configured to forward; nothing is changed then
 */
export function acquireForwarding(clock: Clock): Promise<boolean> {
  return withLock(clock, async () => {
    const changes = listForwardingChanges("ipv4");
    if (changes.length > 0) {
      replaceFile(getRecordFile(), JSON.stringify(recordSysctls(changes)));
    } else if (!readOptionalJson(getRecordFile())) {
      return false;
    }

    await run(["sh", "-eu"], { stdin: INSTALL_GUARD });
    writeFileSync(FORWARDING, "1");
    return true;
  });
}

/**
 * Undoes `acquireForwarding`, unless another cluster is running. Call it after the cluster's link
 * was deleted.
 * @returns the interfaces of containers and virtual machines for which forwarding stays enabled
 */
export function releaseForwarding(clock: Clock): Promise<string[]> {
  return withLock(clock, async () => {
    const record = readOptionalJson<SysctlRecord>(getRecordFile());
    if (!record || linkNames().some((link) => link.startsWith(LINK_PREFIX))) return [];

    const dependents = findDependentLinks(record);
    if (dependents.length === 0) restoreSysctls(record.changes);
    await run(["sh", "-eu"], { stdin: REMOVE_GUARD });
    rmSync(getRecordFile());
    return dependents;
  });
}
