import {
  BUILD,
  GIT_VERSION,
  goArchitecture,
  KUBERNETES_MAJOR,
  KUBERNETES_MINOR,
} from "@flotilla/base";

/** Returns the document at /version (upstream's version.Info). */
export function versionDocument(): object {
  return {
    major: KUBERNETES_MAJOR,
    minor: KUBERNETES_MINOR,
    // Upstream can emulate an older version during an upgrade. This server never does.
    emulationMajor: KUBERNETES_MAJOR,
    emulationMinor: KUBERNETES_MINOR,
    minCompatibilityMajor: KUBERNETES_MAJOR,
    minCompatibilityMinor: String(Number(KUBERNETES_MINOR) - 1),
    gitVersion: GIT_VERSION,
    gitCommit: BUILD.commit,
    gitTreeState: BUILD.clean ? "clean" : "dirty",
    buildDate: BUILD.date,
    goVersion: "",
    compiler: "",
    platform: `linux/${goArchitecture(process.arch)}`,
  };
}
