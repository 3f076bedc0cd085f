// The symlinks in /var/log/containers, which log collectors read (upstream's legacyLogSymlink).
// That directory is next to the one with the pods' logs. If it doesn't exist, there are no links.

import { readdir, readlink, rm, symlink } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { ignoreErrorCodes, undefinedIfMissing } from "@flotilla/base";

/** The maximum length of a link's name without its extension. File names have at most 255 bytes. */
const MAX_NAME_LENGTH = 255 - ".log".length;

/**
 * Returns the directory of the links, and the prefix of the names of a pod's links.
 * @param podLogs <pod logs>/<namespace>_<pod>_<uid>
 */
function locateLinks(podLogs: string): { directory: string; prefix: string } {
  const [namespace, pod] = basename(podLogs).split("_");
  return {
    directory: join(podLogs, "../../containers"),
    prefix: `${pod}_${namespace}_`.slice(0, MAX_NAME_LENGTH),
  };
}

/**
 * Links <pod>_<namespace>_<container>-<id>.log to a container's log. The link is relative, so it
 * works wherever /var/log is mounted.
 */
export async function linkLog(log: string, containerId: string): Promise<void> {
  const { directory, prefix } = locateLinks(dirname(dirname(log)));
  const name = `${prefix}${basename(dirname(log))}-${containerId}`.slice(0, MAX_NAME_LENGTH);
  await symlink(relative(directory, log), join(directory, `${name}.log`)).catch(
    ignoreErrorCodes("ENOENT", "EEXIST"),
  );
}

/** Removes a pod's links to `path`, or to the logs in it. */
export async function unlinkLogs(podLogs: string, path = podLogs): Promise<void> {
  const { directory, prefix } = locateLinks(podLogs);
  const names = (await readdir(directory).catch(undefinedIfMissing)) ?? [];
  for (const link of names
    .filter((name) => name.startsWith(prefix))
    .map((name) => join(directory, name))) {
    const target = await readlink(link).catch(ignoreErrorCodes("ENOENT", "EINVAL"));
    if (target && `${resolve(directory, target)}/`.startsWith(`${path}/`)) {
      await rm(link, { force: true });
    }
  }
}
