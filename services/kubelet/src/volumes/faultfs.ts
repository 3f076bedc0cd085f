// Mounts a container's volumes through faultfs, a FUSE file system that injects disk faults
// (docs/design/flotillad.md).

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdir,
  open,
  readdir,
  readFile,
  realpath,
  rm,
  stat,
  statfs,
  symlink,
} from "node:fs/promises";
import { join, posix } from "node:path";
import { createInterface } from "node:readline";
import type { Container } from "@flotilla/api";
import { type Clock, ignoreErrorCodes, undefinedIfMissing } from "@flotilla/base";
import { countMountsAt, mountsIn } from "@flotilla/process/mount-table.ts";
import { formatError, StartError } from "../errors.ts";
import type { Exec } from "../exec.ts";
import type { VolumeMount } from "../files/host-files.ts";
import type { Pod } from "../pods/pod.ts";
import { podDirectory } from "./plan.ts";

/** Lists the mount paths whose volumes are prepared for disk faults, separated by commas. */
const ANNOTATION = "flotilla.dev/disk-faults";
/**
 * The name prefix of the files with which faults request faultfs mounts. The node agent writes
 * `faultfs.FAULT_ID` to the kubelet's root directory
 * (cluster/node-agent/src/faults/volume-fault.ts). Its first line is the Unix time in milliseconds
 * at which it expires, and each other one is `NAMESPACE/POD/CONTAINER:MOUNT_PATH`.
 */
const REQUEST_PREFIX = "faultfs.";
/** The size of faultfs's thread pool. One thread waits for requests, and the others run fsync. */
const THREADS = "8";
/**
 * The maximum number of faultfs mounts. Each prepared volume has a process outside of its pod's
 * limits, and any pod may have the annotation.
 */
const MAX_MOUNTS = { pod: 8, node: 32 };
const MOUNT_POINT = /\/faultfs\/[^/]+\/\d+\/mount$/;

export interface FaultFsDeps {
  clock: Clock;
  exec: Exec;
  /** The path of the program, or "" if this node has none. */
  program: string;
}

const normalize = (path: string): string => posix.resolve("/", path.trim());

/**
 * Owns the directories `pods/UID/faultfs/CONTAINER/INDEX`, each with the mount point `mount`, the
 * symlink `source`, the control socket and a log. A faultfs process outlives both its container and
 * the kubelet, so that a fault continues when they restart. It exits once it is unmounted with the
 * pod's other volumes.
 */
export class FaultFs {
  private readonly root: string;
  private readonly deps: FaultFsDeps;
  /** The mount points whose processes are starting. Pods start concurrently, so these count too. */
  private readonly starting = new Set<string>();

  /**
   * Creates the manager of the faultfs mounts below `root`.
   * @param root the kubelet's root directory
   */
  constructor(root: string, deps: FaultFsDeps) {
    this.root = root;
    this.deps = deps;
  }

  /**
   * Returns the path from which a container that is about to start gets a volume, or undefined if
   * it needs no faultfs.
   * @param source the volume's directory
   * @param mustCheck whether a container could have put a symlink into that path, which faultfs
   *   then rejects
   * @throws StartError
   */
  async mount(
    pod: Pod,
    container: Container,
    mount: VolumeMount,
    source: string,
    mustCheck: boolean,
  ): Promise<string | undefined> {
    const index = String(container.volumeMounts?.indexOf(mount));
    const directory = join(
      podDirectory(this.root, pod.metadata.uid),
      "faultfs",
      container.name,
      index,
    );
    const target = join(directory, "mount");

    const hasDirectory = (await readdir(directory).catch(undefinedIfMissing)) !== undefined;
    const isWanted = await this.isWanted(pod, container, normalize(mount.mountPath));
    if (hasDirectory && countMountsAt(target) > 0) {
      if (isWanted && (await isServing(target, source))) return target;
      await this.deps.exec("umount", ["-l", target]);
    }
    if (!isWanted) return undefined;

    try {
      this.requireFewer(MAX_MOUNTS.pod, "a pod", podDirectory(this.root, pod.metadata.uid));
      this.requireFewer(MAX_MOUNTS.node, "a node", join(this.root, "pods"));

      this.starting.add(target);
      await this.start(
        directory,
        mustCheck ? source : await realpath(source),
        normalize(mount.mountPath),
      );
      return target;
    } catch (error) {
      const message = `failed to prepare volume "${mount.name}" for disk faults: ${formatError(error)}`;
      throw new StartError("CreateContainerConfigError", message, { cause: error });
    } finally {
      this.starting.delete(target);
    }
  }

  /**
   * Enforces a limit on the number of faultfs mounts.
   * @throws Error if there are this many faultfs mounts below the directory already
   */
  private requireFewer(limit: number, owner: string, directory: string): void {
    const { size } = new Set([
      ...mountsIn(directory).filter((path) => MOUNT_POINT.test(path)),
      ...[...this.starting].filter((path) => path.startsWith(`${directory}/`)),
    ]);
    if (size >= limit) throw new Error(`${owner} may have at most ${limit} prepared volumes`);
  }

  private async isWanted(
    { metadata, spec }: Pod,
    container: Container,
    mountPath: string,
  ): Promise<boolean> {
    const annotated = metadata.annotations?.[ANNOTATION]?.split(",").map(normalize) ?? [];
    if (
      annotated.includes(mountPath) &&
      spec.containers.some(({ name }) => name === container.name)
    ) {
      return true;
    }
    const files = (await readdir(this.root).catch(undefinedIfMissing)) ?? [];
    for (const file of files.filter((name) => name.startsWith(REQUEST_PREFIX))) {
      const [expiresMs, ...mounts] =
        (await readFile(join(this.root, file), "utf8").catch(undefinedIfMissing))?.split("\n") ??
        [];
      const isListed = mounts.includes(
        `${metadata.namespace}/${metadata.name}/${container.name}:${mountPath}`,
      );
      if (isListed && this.deps.clock.now() < Number(expiresMs)) return true;
    }
    return false;
  }

  private async start(directory: string, source: string, mountPath: string): Promise<void> {
    const { program } = this.deps;
    if (!program) {
      throw new Error("this node has no faultfs; with the Docker runtime, it needs node disks");
    }

    await mkdir(join(directory, "mount"), { recursive: true, mode: 0o700 });
    await rm(join(directory, "source"), { force: true });
    await symlink(source, join(directory, "source"));

    await using log = await open(join(directory, "log"), "w");
    // The paths are relative, because a socket's path may only have 107 bytes.
    const flags = [
      `--source=${source}`,
      "--target=mount",
      "--socket=control.sock",
      `--container-path=${mountPath}`,
    ];
    const child = spawn(
      "env",
      [`UV_THREADPOOL_SIZE=${THREADS}`, process.execPath, ...process.execArgv, program, ...flags],
      {
        cwd: directory,
        detached: true,
        stdio: ["ignore", "pipe", log.fd],
      },
    );
    await once(child, "spawn");
    child.unref();

    let problem = "faultfs exited unexpectedly";
    for await (problem of child.stdout ? createInterface(child.stdout) : []) break;
    child.stdout?.destroy();
    if (problem) throw new Error(problem);
  }
}

/**
 * Returns whether a faultfs mount still serves the source directory. A mount is left behind if its
 * process is killed, and the directory of a subPath may have been replaced.
 */
async function isServing(target: string, source: string): Promise<boolean> {
  if (!(await statfs(target).catch(ignoreErrorCodes("ENOTCONN", "ECONNABORTED")))) return false;
  const [served, wanted] = await Promise.all([
    stat(target, { bigint: true }),
    stat(source, { bigint: true }),
  ]);
  return served.ino === wanted.ino;
}
