import { spawnSync } from "node:child_process";
import { FLOTILLA } from "./run.ts";

const NOBODY = 65534;
const skipRoot = process.getuid?.() !== 0 && "needs root";

/**
 * Whether the tests without root can run. Other users must be able to read the repository, and user
 * namespaces must be allowed.
 */
const rootless = spawnSync("setpriv", [
  `--reuid=${NOBODY}`,
  `--regid=${NOBODY}`,
  "--clear-groups",
  "sh",
  "-c",
  `test -r ${FLOTILLA} && unshare --user --map-root-user --net true`,
]);
const skipRootless =
  rootless.status === 0
    ? false
    : "another user cannot read this checkout, or may not make a user namespace";

export const ROOTLESS_USER = {
  who: "somebody without root",
  uid: NOBODY,
  skip: skipRoot || skipRootless,
};

/** The users as whom tests create clusters. */
export const USERS = [{ who: "root", uid: undefined, skip: skipRoot }, ROOTLESS_USER];
