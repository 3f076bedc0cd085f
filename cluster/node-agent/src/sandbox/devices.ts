// Which of the kernel's devices a node can open: the standard character devices, its own range of
// loop devices, and those that the cluster file mounts. A cgroup enforces that for all its
// processes, so neither mknod(1) nor a new devtmpfs gets around it.

import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, type Logger, unlessErrorCode } from "@flotilla/base";
import { type DeviceRule, restrictDevices } from "@flotilla/linux/device-cgroup.ts";
import { detachRange, findRange, LoopRange } from "@flotilla/linux/loop-range.ts";
import { splitDeviceNumber } from "@flotilla/linux/syscalls.ts";
import { getSlicePath } from "@flotilla/linux/systemd-slice.ts";
import { ownMountTable } from "@flotilla/process/mount-table.ts";
import { inUserNamespace } from "@flotilla/process/proc.ts";
import type { NodeConfig } from "@flotilla/rpc/node";
import { DEVICES } from "./kernel-files.ts";

const CGROUPS = "/sys/fs/cgroup";
const V1_HIERARCHY = join(CGROUPS, "devices");
/** The possible mount points of cgroup v2. systemd uses the second on hosts that also have v1. */
const V2_HIERARCHIES = [CGROUPS, join(CGROUPS, "unified")];

/** The rules that allow /dev/ptmx and /dev/pts. Each mount of devpts has its own terminals. */
const TERMINALS: DeviceRule[] = [
  { type: "c", major: 5, minors: [2, 2] },
  { type: "c", major: 136 },
];

/**
 * The rule that allows /dev/console. Docker gives it to every container, and with cgroup v1, a
 * container only starts if its parent cgroup has all of its devices.
 */
const CONSOLE: DeviceRule = { type: "c", major: 5, minors: [1, 1] };

/** Owns a node's range of loop devices, and the device rules of its cgroup. */
export class NodeDevices {
  /** The node's loop devices. Undefined before `claim`, and where loop devices can't be used. */
  loopRange: LoopRange | undefined;
  /** Why the node can open devices that aren't its own, or "" if it can't. */
  problem = "";
  private readonly getConfig: () => NodeConfig;
  private readonly log: Logger;
  /** The cgroup that the node's processes must join, if they aren't in a restricted one anyway. */
  private cgroupToJoin: string | undefined;
  /** The inode number of the slice of Docker's containers that was restricted last. */
  private restrictedSlice: number | undefined;

  constructor(getConfig: () => NodeConfig, log: Logger) {
    this.getConfig = getConfig;
    this.log = log;
  }

  /**
   * Claims the node's range of loop devices. It stays the same while the node uses any of them,
   * also if its agent is restarted.
   * @param initPid the node's process 1, if a previous agent has started it
   * @throws Error if the host has no range left
   */
  claim(initPid?: number): void {
    if (this.loopRange || inUserNamespace()) return;
    const { name, paths } = this.getConfig();
    const previous = initPid ? readRangeOfInit(initPid) : paths && findMountedRange(paths.root);
    this.loopRange = LoopRange.claim(name, previous);
    this.loopRange?.reconcile();
  }

  /** Restricts the node's cgroup. Its processes must be started with the prefix `enter`. */
  restrictNodeCgroup(): void {
    this.restrict(() => {
      const node = this.getConfig().cgroup?.name;
      const hierarchy = findV2Hierarchy() ?? V1_HIERARCHY;
      if (!node || !existsSync(join(hierarchy, "cgroup.procs"))) {
        throw new Error("there is neither cgroup v2 nor the cgroup controller devices");
      }
      const daemons = join(hierarchy, node, "daemons");
      mkdirSync(daemons, { recursive: true });
      // Below a restricted cgroup of v1, runc can't start privileged containers.
      restrictDevices(hierarchy === V1_HIERARCHY ? daemons : join(hierarchy, node), this.rules());
      this.cgroupToJoin = daemons;
    });
  }

  /**
   * Restricts the container that this agent runs in, and so also `docker compose exec`. The engine
   * has mounted the container's own cgroup as the root of the hierarchy.
   */
  restrictContainer(): void {
    this.restrict(() => {
      const isV1 = existsSync(V1_HIERARCHY);
      const isHostRoot = isV1
        ? existsSync(join(V1_HIERARCHY, "release_agent"))
        : !existsSync(join(CGROUPS, "cgroup.events"));
      if (isHostRoot) throw new Error("the container has no cgroup namespace of its own");
      if (isV1) {
        restrictDevices(V1_HIERARCHY, [...this.rules(), CONSOLE]);
      } else {
        restrictDevices(CGROUPS, this.rules());
      }
    });
  }

  /**
   * Returns the command prefix that runs a process in the restricted cgroup. The command fails if
   * it can't join that cgroup.
   */
  enter(): string[] {
    if (!this.cgroupToJoin) return [];
    return ["sh", "-c", 'echo 0 > "$0/cgroup.procs" && exec "$@"', this.cgroupToJoin];
  }

  /** Detaches the loop devices that the node's users have left attached. */
  detachLoopDevices(): void {
    if (this.loopRange) detachRange(this.loopRange.first);
  }

  /**
   * Reconciles the node's loop devices and the device rules of Docker's slice. Call it about once a
   * second.
   */
  reconcile(): void {
    this.loopRange?.reconcile();
    this.restrictDockerSlice();
  }

  close(): void {
    this.loopRange?.[Symbol.dispose]();
    this.loopRange = undefined;
  }

  /**
   * Applies the device rules to the node's pods in Docker. With its cgroup driver `systemd`, Docker
   * puts the node's pods into a slice instead of the node's cgroup. systemd creates that for the
   * first pod.
   */
  private restrictDockerSlice(): void {
    const { docker, cgroup } = this.getConfig();
    const hierarchy = docker && this.cgroupToJoin && findV2Hierarchy();
    if (!hierarchy || !cgroup) return;
    const slice = join(hierarchy, getSlicePath(cgroup.name));
    const inode = statSync(slice, { throwIfNoEntry: false })?.ino;
    if (inode === undefined || inode === this.restrictedSlice) return;
    this.restrictedSlice = inode;
    restrictDevices(slice, this.rules());
  }

  /**
   * Applies a restriction, and records a failure in `problem` instead of throwing. The node starts
   * anyway, and `flotilla up` shows a warning.
   */
  private restrict(apply: () => void): void {
    // In a user namespace, the kernel allows neither mknod(2) nor devtmpfs.
    if (inUserNamespace()) return;
    this.cgroupToJoin = undefined;
    this.restrictedSlice = undefined;
    try {
      apply();
      this.problem = "";
    } catch (error) {
      this.problem = errorMessage(error);
      this.log.warn("could not restrict the node to its own devices", { error });
    }
  }

  private rules(): DeviceRule[] {
    const { mounts: all = [] } = this.getConfig().rootFileSystem ?? {};
    const mounts = all.filter(({ throughOverlay }) => !throughOverlay);
    const standard = Object.values(DEVICES).map(
      ([major, minor]): DeviceRule => ({ type: "c", major, minors: [minor, minor] }),
    );
    return [
      ...standard,
      ...TERMINALS,
      ...(this.loopRange ? [this.loopRange.rule] : []),
      // A read-only mount doesn't keep anybody from writing to a device.
      ...mounts.flatMap(({ source, readOnly }) =>
        listMountedDevices(source).map((rule) => ({ ...rule, readOnly })),
      ),
    ];
  }
}

/** Returns the range of loop devices that a node's process 1 keeps claimed, as its stdin. */
export function readRangeOfInit(pid: number): number | undefined {
  const stat = unlessErrorCode(["ENOENT", "ESRCH", "EACCES"], () =>
    statSync(`/proc/${pid}/fd/0`, { bigint: true }),
  );
  return stat?.isBlockDevice() ? findRange(stat.rdev) : undefined;
}

/**
 * Finds a node's range of loop devices from its volumes, which stay mounted in its directory after
 * a shutdown.
 */
function findMountedRange(root: string): number | undefined {
  return ownMountTable()
    .filter(({ path, source }) => path.startsWith(`${root}/`) && source.startsWith("/dev/loop"))
    .map(({ path }) => unlessErrorCode(["ENOENT", "EIO"], () => statSync(path, { bigint: true })))
    .map((stat) => stat && findRange(stat.dev))
    .find((range) => range !== undefined);
}

const findV2Hierarchy = (): string | undefined =>
  V2_HIERARCHIES.find((path) => existsSync(join(path, "cgroup.controllers")));

/** Returns the device that a mount's source is, or those in it if it is a directory of /dev. */
function listMountedDevices(path: string): DeviceRule[] {
  const stat = unlessErrorCode(["ENOENT", "ENOTDIR", "EIO"], () =>
    statSync(path, { bigint: true }),
  );
  if (stat?.isBlockDevice() || stat?.isCharacterDevice()) {
    const { major, minor } = splitDeviceNumber(stat.rdev);
    return [{ type: stat.isBlockDevice() ? "b" : "c", major, minors: [minor, minor] }];
  }
  if (!stat?.isDirectory() || !/^\/dev(?!\/shm)(\/|$)/.test(path)) return [];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => !entry.isSymbolicLink())
    .flatMap(({ name }) => listMountedDevices(join(path, name)));
}
