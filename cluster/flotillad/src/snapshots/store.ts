import { hash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, unlessErrorCode } from "@flotilla/base";
import { type ClusterRecord, type Install, SpecError } from "@flotilla/cluster-spec";
import { UsageError } from "@flotilla/control/errors.ts";
import type { ProcessImage } from "@flotilla/cri/images.ts";
import type { StoredImage } from "@flotilla/oci";
import { removeTree, replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import {
  requireStateFormat,
  STATE_FORMAT,
  StateFormatError,
} from "@flotilla/process/state-format.ts";
import { type KeyLine, parseKeyLines } from "@flotilla/rpc/etcd/key-lines";
import { MANIFEST, SUMMARY } from "./archive/format.ts";
import { runAsOwner } from "./owner.ts";
import { runChecksum, runVerify } from "./run-archive.ts";

export interface SnapshotImages {
  /**
   * The images from `flotilla image add`. If `isCopied`, the files are in the snapshot. Otherwise
   * they are in a directory of the user.
   */
  registered: { image: ProcessImage; isCopied: boolean }[];
  /**
   * The images in the host's image store, which keeps their layers as long as the snapshot exists.
   */
  pulled: StoredImage[];
  /** The ID of each image in Docker, by name. Their files aren't in the snapshot. */
  docker: Record<string, string>;
}

/** The contents of a snapshot's snapshot.json, which also has their format and checksum. */
export interface Snapshot extends ClusterRecord {
  name: string;
  createdMs: number;
  sizeBytes: number;
  /** The nodes that were stopped or killed individually. */
  down: string[];
  chaos: boolean;
  images: SnapshotImages;
  /** Whether the snapshot was saved with --skip-external-volumes. */
  mayLackVolumes?: boolean;
  /** The command that this snapshot undoes. It is only set in undo snapshots. */
  undoes?: string;
}

/** What the writer of a snapshot knows about it. */
export type SnapshotContents = Omit<Snapshot, "name" | "sizeBytes">;

export interface SnapshotPaths {
  directory: string;
  /** etcd's keys, as `formatKeyLines` writes them. */
  keys: string;
  node(name: string): string;
  /** Returns the path of the files of an entry of `SnapshotImages.registered`. */
  image(index: number): string;
}

export const SNAPSHOT_NAME = /^[a-zA-Z0-9][-._a-zA-Z0-9]{0,62}$/;

/** Thrown when a snapshot exists, but this flotillad can only remove it. */
export class UnusableSnapshotError extends UsageError {
  override name = "UnusableSnapshotError";
  readonly snapshot: string;

  constructor(snapshot: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.snapshot = snapshot;
  }
}

/** Thrown when a snapshot has changed since it was saved. */
class DamagedSnapshotError extends UnusableSnapshotError {
  override name = "DamagedSnapshotError";

  constructor(snapshot: string, damage: string, options?: ErrorOptions) {
    super(
      snapshot,
      `snapshot "${snapshot}" is damaged: ${damage}. Replace it with a backup, or remove it with \`flotilla snapshot rm ${snapshot}\``,
      options,
    );
  }
}

const checksumSummary = (snapshot: Snapshot): string => hash("sha256", JSON.stringify(snapshot));

export const snapshotPaths = (directory: string): SnapshotPaths => ({
  directory,
  keys: join(directory, "etcd.jsonl"),
  node: (name) => join(directory, "nodes", name),
  image: (index) => join(directory, "images", String(index)),
});

/**
 * A cluster's snapshots. Owns `<state>/snapshots`. Invariants:
 * 1. The manifest and snapshot.json are written last, when all other files are durable, and are
 *    deleted first. A directory with neither is garbage. One that has lost only one of them is
 *    damaged, and stays.
 * 2. The files of a snapshot never change. `verify` finds out if they have.
 */
export class SnapshotStore {
  private readonly directory: string;
  private readonly install: Install;

  constructor(directory: string, install: Install) {
    this.directory = directory;
    this.install = install;
  }

  /**
   * Returns the paths of a snapshot's files.
   * @throws SpecError if the name is invalid
   */
  paths(name: string): SnapshotPaths {
    if (SNAPSHOT_NAME.test(name)) return snapshotPaths(join(this.directory, name));
    throw new SpecError(
      `snapshot "${name}": use up to 63 letters, digits, "-", "." and "_", beginning with a letter or digit`,
    );
  }

  /**
   * Returns the snapshots, the oldest first, and an error for each whose snapshot.json is damaged
   * or has another format. It doesn't read their other files.
   */
  list(): { snapshots: Snapshot[]; damaged: UnusableSnapshotError[] } {
    const snapshots: Snapshot[] = [];
    const damaged: UnusableSnapshotError[] = [];
    for (const name of this.names()) {
      try {
        snapshots.push(this.get(name));
      } catch (error) {
        if (!(error instanceof UnusableSnapshotError)) throw error;
        damaged.push(error);
      }
    }

    return { snapshots: snapshots.sort((a, b) => a.createdMs - b.createdMs), damaged };
  }

  has(name: string): boolean {
    return this.names().includes(name);
  }

  /**
   * Reads a snapshot's summary.
   * @throws UsageError if there is no such snapshot, or UnusableSnapshotError
   */
  get(name: string): Snapshot {
    const file = join(this.requireDirectory(name), SUMMARY);
    try {
      const { format, checksum, ...snapshot } = JSON.parse(readFileSync(file, "utf8"));
      requireStateFormat(format, {
        subject: `snapshot "${name}"`,
        remedy: `remove the snapshot with: flotilla snapshot rm ${name}`,
      });
      if (checksum !== checksumSummary(snapshot)) throw new Error("wrong checksum");
      // The directory may be a copy of another snapshot's.
      return { ...snapshot, name };
    } catch (error) {
      if (error instanceof StateFormatError) {
        throw new UnusableSnapshotError(name, error.message, { cause: error });
      }
      throw new DamagedSnapshotError(name, `${SUMMARY} can't be read (${errorMessage(error)})`, {
        cause: error,
      });
    }
  }

  /**
   * Reads all of a snapshot's files, and compares them with its manifest.
   * @throws UsageError if there is no such snapshot, or UnusableSnapshotError
   */
  async verify(name: string, canceled?: AbortSignal): Promise<void> {
    this.get(name);
    const { damage } = await runVerify(
      this.install,
      { directory: this.paths(name).directory, coversAttributes: true },
      canceled,
    );
    if (damage) throw new DamagedSnapshotError(name, damage);
  }

  /**
   * Reads a snapshot's etcd keys.
   * @throws DamagedSnapshotError
   */
  keys(name: string): KeyLine[] {
    const file = this.paths(name).keys;
    try {
      return parseKeyLines(readFileSync(file));
    } catch (error) {
      throw new DamagedSnapshotError(name, `${file} can't be read (${errorMessage(error)})`, {
        cause: error,
      });
    }
  }

  /**
   * Adds a snapshot. If `write` fails, nothing remains of it.
   * @param write fills the new directory
   * @throws UsageError if the name is taken
   */
  async add(
    name: string,
    write: (paths: SnapshotPaths) => Promise<SnapshotContents>,
    canceled?: AbortSignal,
  ): Promise<Snapshot> {
    const paths = this.paths(name);
    const { directory } = paths;
    if (this.has(name)) {
      throw new UsageError(
        `snapshot "${name}" exists; remove it with: flotilla snapshot rm ${name}`,
      );
    }

    await removeTree(directory);
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      const contents = await write(paths);
      const [usage] = await Promise.all([
        runAsOwner(["du", "-s", "-B1", directory]),
        run(["sync", "--file-system", directory]),
      ]);
      await runChecksum(this.install, { directory, coversAttributes: true }, canceled);

      const snapshot = { ...contents, name, sizeBytes: Number.parseInt(usage, 10) };
      this.writeSummary(snapshot);
      return snapshot;
    } catch (error) {
      await removeTree(directory);
      throw error;
    }
  }

  /**
   * Replaces a snapshot with a changed copy. At any instant, one of the two is complete, although
   * after a crash it may have another name.
   * @param change gets a copy of hard links, so it must replace files instead of writing to them
   */
  async amend(name: string, change: (paths: SnapshotPaths) => Promise<void>): Promise<void> {
    const contents = this.get(name);
    const { directory } = this.paths(name);
    const [newName, oldName] = [`${name}.new`, `${name}.old`];

    await this.add(newName, async (paths) => {
      const sources = readdirSync(directory)
        .filter((entry) => entry !== SUMMARY && entry !== MANIFEST)
        .map((entry) => join(directory, entry));
      await runAsOwner(["cp", "--archive", "--link", ...sources, paths.directory]);
      await change(paths);
      return contents;
    });
    renameSync(directory, this.paths(oldName).directory);
    renameSync(this.paths(newName).directory, directory);
    await this.remove(oldName);
  }

  /**
   * Turns an undo snapshot into one that never expires.
   * @throws UsageError if there is no such snapshot, or UnusableSnapshotError
   */
  keep(name: string): void {
    const { undoes: _, ...snapshot } = this.get(name);
    this.writeSummary(snapshot);
  }

  private writeSummary(snapshot: Snapshot): void {
    replaceFile(
      join(this.paths(snapshot.name).directory, SUMMARY),
      `${JSON.stringify({ format: STATE_FORMAT, ...snapshot, checksum: checksumSummary(snapshot) }, null, 2)}\n`,
    );
  }

  /**
   * Deletes a snapshot.
   * @throws UsageError if there is no such snapshot
   */
  async remove(name: string): Promise<void> {
    const directory = this.requireDirectory(name);
    for (const file of [SUMMARY, MANIFEST]) rmSync(join(directory, file), { force: true });
    await removeTree(directory);
  }

  /** Deletes what a killed flotillad has left. No snapshot may be being added. */
  async removeGarbage(): Promise<void> {
    for (const name of this.directories()) {
      if (!this.isComplete(name)) await removeTree(join(this.directory, name));
    }
  }

  private requireDirectory(name: string): string {
    const { directory } = this.paths(name);
    if (this.isComplete(name)) return directory;
    const names = this.names();
    const hint =
      names.length > 0
        ? `the cluster has ${names.join(", ")}`
        : "create one with: flotilla snapshot save NAME";
    throw new UsageError(`there is no snapshot "${name}"; ${hint}`);
  }

  /**
   * Returns the names of the directories that hold snapshots. Files are ignored, because a user may
   * have exported a snapshot next to them.
   */
  private directories(): string[] {
    const entries =
      unlessErrorCode(["ENOENT"], () => readdirSync(this.directory, { withFileTypes: true })) ?? [];
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  }

  private isComplete(name: string): boolean {
    return (
      SNAPSHOT_NAME.test(name) &&
      [SUMMARY, MANIFEST].some((file) => existsSync(join(this.directory, name, file)))
    );
  }

  private names(): string[] {
    return this.directories().filter((name) => this.isComplete(name));
  }
}
