import { closeSync, existsSync, openSync, rmdirSync, rmSync, statSync, utimesSync } from "node:fs";
import { hasErrorCode, type Logger, unlessErrorCode } from "@flotilla/base";
import { createImage, type Exec, mkfs, mountImage } from "@flotilla/linux/disk-image.ts";
import {
  discardUnsyncedWrites,
  disconnectLoopDevice,
  loopDeviceAt,
} from "@flotilla/linux/loop-device.ts";
import { capture, run } from "@flotilla/process/command.ts";
import { ownMountTable } from "@flotilla/process/mount-table.ts";
import { unmountForRemoval } from "./unmount.ts";

/**
 * The mkfs options for a 16 MiB journal. Every fsync writes to the journal. A small one is soon
 * fully allocated on the host, which makes that cheaper.
 */
const SMALL_JOURNAL = ["-J", "size=16"];
/**
 * The mkfs options that limit backups of the superblock and omit room for online growth, which
 * would only take time and space.
 */
const FEATURES = ["-O", "sparse_super2,^resize_inode"];
/**
 * The mount options that make a disk fail at its first write error. After a write that the host had
 * no room for, the cache no longer matches the disk. Only a remount makes it safe to go on.
 */
const FAIL_ON_ERRORS = ["errors=remount-ro", "data_err=abort"];

const exec: Exec = (command, args) => run([command, ...args]);

/**
 * A node's disk: an ext4 image that is mounted on the node's directory. Invariants:
 * 1. Only a file system on this image is ever shut down or unmounted, whatever else is mounted on
 *    the directory.
 * 2. At most one loop device can write to the image.
 * 3. The disk stays mounted while the node is off, so that its logs and manifests can be read.
 */
export class NodeDisk {
  private readonly image: string;
  private readonly directory: string;
  private readonly log: Logger;

  /**
   * Creates a handle for a disk without mounting it. Both paths must be absolute and free of
   * symlinks.
   */
  constructor(image: string, directory: string, log: Logger) {
    this.image = image;
    this.directory = directory;
    this.log = log;
  }

  /**
   * Returns the disk's current state. A "failed" disk rejects all writes, after `cutPower` or after
   * the host's disk was full.
   */
  get state(): "missing" | "unmounted" | "mounted" | "failed" {
    if (!this.device()) return existsSync(this.image) ? "unmounted" : "missing";
    try {
      const { atime, mtime } = statSync(this.directory);
      utimesSync(this.directory, atime, mtime);
      return "mounted";
    } catch (error) {
      if (!hasErrorCode(error, "EIO", "EROFS")) throw error;
      return "failed";
    }
  }

  create(sizeBytes: number): Promise<void> {
    return createImage(this.image, sizeBytes, (file) =>
      mkfs(exec, file, [...FEATURES, ...(sizeBytes >= 2 ** 30 ? SMALL_JOURNAL : [])]),
    );
  }

  /**
   * Mounts the disk, which replays its journal. A damaged file system is repaired first, as at
   * boot.
   * @throws CommandError
   */
  async mount(): Promise<void> {
    // With the limit, mount(8) doesn't reuse a device that `remount` has disconnected.
    const mount = () =>
      mountImage(exec, this.image, this.directory, [
        ...FAIL_ON_ERRORS,
        `sizelimit=${statSync(this.image).size}`,
      ]);
    await mount().catch(async (error) => {
      const { code } = await capture(["e2fsck", "-p", this.image]);
      this.log.warn("checked a disk that could not be mounted", {
        image: this.image,
        error,
        e2fsck: code,
      });
      await mount();
    });
    // Otherwise the host would cache every page a second time.
    await run(["losetup", "--direct-io=on", `${this.device()}`]).catch((error) =>
      this.log.debug("no direct I/O", { error }),
    );
  }

  /**
   * Writes everything that is cached, as a clean shutdown does: first in the volumes whose images
   * are on this disk, then in the disk.
   */
  async sync(): Promise<void> {
    if (this.state !== "mounted") return;
    const volumes = ownMountTable().filter(
      ({ path, source }) => path.startsWith(`${this.directory}/`) && source.startsWith("/dev/loop"),
    );
    await run(["sync", "--file-system", ...volumes.map(({ path }) => path), this.directory]).catch(
      (error) => this.log.warn("some writes could not be saved to the node's disk", { error }),
    );
  }

  /** Discards all writes that haven't reached the disk. All I/O fails until `remount`. */
  cutPower(): void {
    if (this.device()) discardUnsyncedWrites(this.directory, this.image);
  }

  /**
   * Replaces a failed file system with what is on the disk. The node's processes must have exited.
   */
  async remount(): Promise<void> {
    const device = this.device();
    if (device) {
      // While it is open, the device can't be freed and given to someone else.
      const fd = openSync(device, "r+");
      try {
        await this.unmount();
        disconnectLoopDevice(fd);
      } finally {
        closeSync(fd);
      }
    }
    await this.mount();
  }

  /** Unmounts and deletes the disk. The node's processes must have exited. */
  async remove(): Promise<void> {
    await this.unmount();
    rmSync(this.image, { force: true });
  }

  private async unmount(): Promise<void> {
    if (!this.device()) return;
    await unmountForRemoval(this.directory, this.log);
    await run(["umount", "--lazy", this.directory]);
    // Containers of other nodes may have copies of the mount. Removing the mount point detaches
    // those too (mount_namespaces(7)).
    unlessErrorCode(["ENOTEMPTY", "EBUSY"], () => rmdirSync(this.directory));
  }

  /** Returns the loop device, if the disk is mounted. */
  private device(): string | undefined {
    const device = loopDeviceAt(this.directory);
    return device?.image === this.image ? device.path : undefined;
  }
}
