import { existsSync, realpathSync } from "node:fs";
import { type Clock, type Logger, retry, unlessErrorCode } from "@flotilla/base";
import { findLoopDevice } from "@flotilla/linux/disk-image.ts";
import { discardUnsyncedWrites, loopDeviceAt } from "@flotilla/linux/loop-device.ts";
import { run } from "@flotilla/process/command.ts";
import { ownMountTable } from "@flotilla/process/mount-table.ts";
import { unmountForRemoval } from "./unmount.ts";

/**
 * How long to wait for a volume's loop device to be released. The kernel tears down the mount
 * namespaces of killed containers in the background.
 */
const RELEASE = { timeoutMs: 30_000, intervalMs: 20 };

/**
 * The volumes of a node that has no `NodeDisk`, but whose claims are disk images in its directory.
 * A power failure works on each of them as it does on a node's disk. File systems whose images are
 * elsewhere are left alone.
 */
export class VolumeDisks {
  private readonly directory: string;
  private readonly deps: { clock: Clock; log: Logger };
  private failedImages: string[] = [];

  constructor(directory: string, deps: { clock: Clock; log: Logger }) {
    this.directory = directory;
    this.deps = deps;
  }

  /** Writes everything that is cached, as a clean shutdown does. */
  async sync(): Promise<void> {
    const paths = [...this.mounted().values()];
    if (paths.length === 0) return;
    await run(["sync", "--file-system", ...paths]).catch((error) =>
      this.deps.log.warn("some writes to volumes were not saved", { error }),
    );
  }

  /** Discards all writes that haven't reached the images. All I/O fails until `remount`. */
  cutPower(): void {
    for (const [image, path] of this.mounted()) {
      discardUnsyncedWrites(path, loopDeviceAt(path)?.image ?? image);
      this.failedImages.push(image);
    }
  }

  /**
   * Releases the failed file systems, so that the kubelet mounts what is in the images. The node's
   * processes must have exited.
   * @throws Error if something still uses a volume
   */
  async remount(): Promise<void> {
    const { clock, log } = this.deps;
    if (this.failedImages.length === 0) return;
    await unmountForRemoval(this.directory, log);
    for (const image of this.failedImages.splice(0)) {
      await retry(clock, RELEASE, async () => {
        const device = await findLoopDevice((command, args) => run([command, ...args]), image);
        if (device) {
          throw new Error(`${image} is still in use through ${device} after the power failure`);
        }
      });
    }
  }

  /** Returns one mount point for each image. */
  private mounted(): Map<string, string> {
    const directory = unlessErrorCode(["ENOENT"], () => realpathSync(this.directory));
    const isOwn = (path: string) => directory !== undefined && path.startsWith(`${directory}/`);
    const mounts = ownMountTable().filter(
      ({ path, source }) => isOwn(path) && source.startsWith("/dev/loop"),
    );
    const mountPoints = new Map<string, string>();
    for (const { path } of mounts) {
      const name = loopDeviceAt(path)?.image;
      if (name === undefined) continue;
      // The kernel names an image by its path in the mount namespace that has opened it.
      const image = isOwn(name) ? name : directory + name;
      if (existsSync(image)) mountPoints.set(image, path);
    }
    return mountPoints;
  }
}
