/** Checks of the container runtimes. */
import { type Binary, installCommand } from "./binaries.ts";
import { dockerProblem } from "./docker.ts";
import type { HostFacts } from "./facts.ts";
import { KERNEL_FEATURES } from "./kernel-features.ts";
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

const DOCKER_ENGINE: readonly Binary[] = [
  "dockerd",
  "containerd",
  "containerd-shim-runc-v2",
  "runc",
];

/** Checks what the nodes of a Compose project need to run their own Docker engines. */
function dockerInNodes({ binaries, cgroups, namespaces }: HostFacts): Verdict {
  const useProcess =
    "To run pods without Docker, create the cluster with FLOTILLA_RUNTIME=process.";
  const missing = DOCKER_ENGINE.filter((name) => !binaries.has(name));
  if (missing.length > 0) return error(`this image has no ${missing.join(", ")}`, useProcess);
  if (!cgroups.isWritable) {
    return error("the nodes' engines can't start containers without cgroups", useProcess);
  }
  if (namespaces.state === "created" && namespaces.missingFeatures.includes("dockerNetworks")) {
    const { title, effect, modules } = KERNEL_FEATURES.dockerNetworks;
    const load = `On the host, run: sudo modprobe --all ${modules.join(" ")}`;
    return error(`the kernel lacks ${title}, so ${effect}`, load, useProcess);
  }
  return ok("each node has an engine of its own");
}

export function docker(facts: HostFacts): Verdict {
  const { docker, spec, isRoot } = facts;
  if (spec.dockerInNodes) return dockerInNodes(facts);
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
