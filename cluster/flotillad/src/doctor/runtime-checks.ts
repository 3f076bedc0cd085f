/** Checks of the container runtimes. */
import { type Binary, installCommand } from "./binaries.ts";
import { dockerProblem } from "./docker.ts";
import type { HostFacts } from "./facts.ts";
import { error, ok, skipped, type Verdict } from "./report.ts";

const USE_PROCESS = "Or create the cluster with --runtime process.";

const PROCESS_RUNTIME: readonly Binary[] = ["crun", "catatonit"];

/**
 * Checks for the binaries of the process runtime. Every cluster needs them, because Flotilla's own
 * pods always use that runtime.
 */
export function crun({ binaries }: HostFacts): Verdict {
  const missing = PROCESS_RUNTIME.filter((name) => !binaries.has(name));
  if (missing.length === 0) return ok(PROCESS_RUNTIME.join(", "));
  return error(
    `this host has no ${missing.join(", ")}, so pods can't start`,
    installCommand(binaries, missing),
  );
}

export function docker({ docker, spec, isRoot }: HostFacts): Verdict {
  const problem = docker && dockerProblem(docker, isRoot);
  if (!docker || spec.runtime !== "docker") {
    return skipped(`the runtime is ${spec.runtime}${problem ? `; ${problem.message}` : ""}`);
  }
  if (problem) return error(problem.message, ...problem.remedy, USE_PROCESS);
  const { endpoint } = docker;
  if (docker.state !== "running") return ok(endpoint);
  const { version, apiVersion, cgroupDriver } = docker.engine;
  return ok(`${version} at ${endpoint}, API ${apiVersion}, cgroup driver ${cgroupDriver}`);
}

const CONTAINERD: readonly Binary[] = ["containerd", "containerd-shim-runc-v2", "runc", "ctr"];

export function containerd({ spec, isRoot, binaries }: HostFacts): Verdict {
  if (spec.runtime !== "containerd") return skipped(`the runtime is ${spec.runtime}`);
  if (!isRoot) return error("containerd needs root", "Run flotilla as root.", USE_PROCESS);
  const missing = CONTAINERD.filter((name) => !binaries.has(name));
  if (missing.length > 0) {
    return error(
      `this host has no ${missing.join(", ")}`,
      installCommand(binaries, missing),
      USE_PROCESS,
    );
  }
  return ok(CONTAINERD.join(", "));
}
