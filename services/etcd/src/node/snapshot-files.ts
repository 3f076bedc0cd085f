import { isNonEmpty } from "@flotilla/base";
import type { SlabFile } from "@flotilla/mvcc";
import { type Disk, type DiskFile, joinPath } from "../storage/disk.ts";
import { SnapshotImporter } from "./snapshot.ts";

/** How many snapshots are kept. Only the newest one is ever loaded. */
const KEPT = 2;
/**
 * The names of snapshot files. Other files, such as a manual backup, are neither read nor removed.
 */
const SNAPSHOT_NAME = /^[0-9a-f]{16}-[0-9a-f]{16}\.snap$/;
const TEMP_NAME = /^[0-9a-f]{16}-[0-9a-f]{16}\.snap(\.\d+)?\.part$/;

/** Thrown when a snapshot is corrupt. The message names the file. */
export class CorruptSnapshotError extends Error {
  override name = "CorruptSnapshotError";

  constructor(file: string, what: string, options?: ErrorOptions) {
    super(`failed to open database: invalid database: ${file}: ${what}`, options);
  }
}

/**
 * The snapshot directory (etcd's Snapshotter). Files are named by term and index. Each is written
 * under a temporary name, fsynced and then renamed, so that an incomplete one is never used.
 */
export class SnapshotFiles {
  private readonly disk: Disk;
  private readonly dir: string;
  private tempFiles = 0;

  constructor(disk: Disk, dir: string) {
    this.disk = disk;
    this.dir = dir;
    disk.mkdir(dir);
    for (const name of disk.list(dir)) if (TEMP_NAME.test(name)) disk.remove(joinPath(dir, name));
  }

  /** Starts to write a file. It takes effect with `commit`, and `abort` removes it. */
  async create(index: number, term: number): Promise<SnapshotWriter> {
    const path = joinPath(this.dir, `${hex(term)}-${hex(index)}.snap`);
    // This member's own snapshot and one from the leader may have the same index and be written at
    // the same time.
    const tempPath = `${path}.${++this.tempFiles}.part`;
    return new SnapshotWriter(this.disk, await this.disk.open(tempPath, 0), tempPath, path);
  }

  /**
   * Loads the newest snapshot, or returns undefined if there are no snapshots. It stands for etcd's
   * database, of which there is no older copy to fall back to.
   * @throws CorruptSnapshotError if the newest snapshot is corrupt
   */
  newest(minTtlSeconds: number, values?: SlabFile): SnapshotImporter | undefined {
    const name = this.names().at(-1);
    return name === undefined ? undefined : this.load(name, minTtlSeconds, values);
  }

  /** Removes all but the newest snapshots. Returns the index of the oldest remaining one. */
  prune(): number {
    const names = this.names();
    const kept = names.slice(-KEPT);
    for (const name of names.slice(0, -KEPT)) this.disk.remove(joinPath(this.dir, name));
    return isNonEmpty(kept) ? Number.parseInt(kept[0].slice(17, 33), 16) : 0;
  }

  private names(): string[] {
    return this.disk.list(this.dir).filter((name) => SNAPSHOT_NAME.test(name));
  }

  private load(name: string, minTtlSeconds: number, values?: SlabFile): SnapshotImporter {
    const path = joinPath(this.dir, name);
    try {
      const data = this.disk.read(path);
      const importer = new SnapshotImporter(minTtlSeconds, values);
      for (let at = importer.read(data, 0); at !== 0;) at = importer.read(data, at);
      if (!importer.complete) throw new Error("snapshot has no end");
      return importer;
    } catch (error) {
      throw new CorruptSnapshotError(path, (error as Error).message, { cause: error });
    }
  }
}

export class SnapshotWriter {
  private readonly disk: Disk;
  private readonly file: DiskFile;
  private readonly tempPath: string;
  private readonly path: string;

  constructor(disk: Disk, file: DiskFile, tempPath: string, path: string) {
    this.disk = disk;
    this.file = file;
    this.tempPath = tempPath;
    this.path = path;
  }

  write(chunk: Buffer): Promise<void> {
    return this.file.append(chunk);
  }

  async commit(): Promise<void> {
    await this.file.sync();
    await this.file.close();
    await this.disk.rename(this.tempPath, this.path);
  }

  async abort(): Promise<void> {
    await this.file.close();
    this.disk.remove(this.tempPath);
  }
}

const hex = (n: number) => n.toString(16).padStart(16, "0");
