import { type BigIntStats, closeSync, constants, fstatSync } from "node:fs";
import { constants as os } from "node:os";
import { unlessErrorCode } from "@flotilla/base";
import { type ByteString, openBeneath } from "@flotilla/linux/beneath.ts";
import { ROOT_INODE } from "@flotilla/linux/fuse/operations.ts";
import { errnoException } from "@flotilla/linux/syscalls.ts";

interface Inode {
  id: number;
  /** Identifies the file in the volume. */
  key: string;
  /** Where the file was last seen. The root has no location. */
  location: { parent: Inode; name: ByteString } | undefined;
  /** How many entries the kernel has got for it, and not yet forgotten. */
  references: number;
  /** The file's open descriptors. They still work after it is deleted. */
  handles: Set<number>;
}

/** Makes the kernel look up the path again. */
export const staleError = (): Error => errnoException("lookup", -os.errno.ESTALE);

const getInodeKey = ({ dev, ino, mode }: BigIntStats): string =>
  `${dev}:${ino}:${mode & BigInt(constants.S_IFMT)}`;

/**
 * The files of a volume that the kernel knows by an ID. Invariants:
 * 1. Every descriptor refers to a file in the volume: it was opened below the root without
 *    following a symlink.
 * 2. An ID never leads to another file that has taken its path, because the kernel has checked the
 *    permissions of the old one.
 * 3. Only open files need a descriptor, so a volume may have more files than a process can have
 *    descriptors.
 */
export class Inodes {
  private readonly root: number;
  private readonly byId = new Map<number, Inode>();
  private readonly byKey = new Map<string, Inode>();
  private nextId = ROOT_INODE;

  /** @param root a descriptor of the volume's directory */
  constructor(root: number) {
    this.root = root;
    this.add(getInodeKey(fstatSync(root, { bigint: true }))).references = Number.POSITIVE_INFINITY;
  }

  /** Returns the names that lead from the root to an inode. */
  listNames(id: number): ByteString[] {
    const names: ByteString[] = [];
    for (let at = this.get(id).location; at; at = at.parent.location) names.push(at.name);
    return names.reverse();
  }

  /**
   * Calls `use` with a descriptor of a file, which may have `O_PATH`.
   * @throws Error ESTALE if the file is gone
   */
  withFile<T>(id: number, use: (fd: number) => T): T {
    const [handle] = this.get(id).handles;
    return handle === undefined ? this.withPath(id, use) : use(handle);
  }

  /**
   * Calls `use` with a descriptor of a file, like `withFile`, but opens the file by its path. The
   * file must still be where it was last seen.
   */
  withPath<T>(id: number, use: (fd: number) => T): T {
    if (id === ROOT_INODE) return use(this.root);
    const fd = unlessErrorCode(["ENOENT", "ENOTDIR", "ELOOP"], () =>
      openBeneath(this.root, this.listNames(id).join("/")),
    );
    if (fd === undefined) throw staleError();
    try {
      if (getInodeKey(fstatSync(fd, { bigint: true })) !== this.get(id).key) throw staleError();
      return use(fd);
    } finally {
      closeSync(fd);
    }
  }

  /**
   * Counts a reference to a file, and returns its ID.
   * @param isNew whether the file was just created. It may then have the inode number of a deleted
   *   one that the kernel still knows
   */
  reference(parent: number, name: ByteString, stats: BigIntStats, isNew: boolean): number {
    const key = getInodeKey(stats);
    const inode = (isNew ? undefined : this.byKey.get(key)) ?? this.add(key);
    inode.references++;
    this.moved(parent, name, stats);
    return inode.id;
  }

  /** Records where a file is now. */
  moved(parent: number, name: ByteString, stats: BigIntStats): void {
    const inode = this.byKey.get(getInodeKey(stats));
    if (!inode) return;
    // If directories are moved behind this file system's back, one can appear below itself.
    for (let at: Inode | undefined = this.get(parent); at; at = at.location?.parent) {
      if (at === inode) return;
    }
    inode.location = { parent: this.get(parent), name };
  }

  forget(id: number, references: number): void {
    const inode = this.byId.get(id);
    if (!inode) return;
    inode.references -= references;
    if (inode.references > 0) return;
    this.byId.delete(id);
    if (this.byKey.get(inode.key) === inode) this.byKey.delete(inode.key);
  }

  opened(id: number, handle: number): number {
    this.get(id).handles.add(handle);
    return handle;
  }

  close(id: number, handle: number): void {
    this.byId.get(id)?.handles.delete(handle);
    closeSync(handle);
  }

  private add(key: string): Inode {
    const inode = {
      id: this.nextId++,
      key,
      location: undefined,
      references: 0,
      handles: new Set<number>(),
    };
    this.byId.set(inode.id, inode);
    this.byKey.set(key, inode);
    return inode;
  }

  private get(id: number): Inode {
    const inode = this.byId.get(id);
    if (!inode) throw staleError();
    return inode;
  }
}
