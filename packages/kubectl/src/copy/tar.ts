/** Reads and writes whole tar archives in memory, with modern-tar, which also runs in browsers. */
import { packTar, unpackTar } from "modern-tar";
import { CommandError } from "../errors.ts";

export interface TarEntry {
  /** The name of a directory may end with a slash. */
  readonly name: string;
  readonly type: "file" | "directory" | "symlink";
  /** The permissions, such as 0o644. */
  readonly mode: number;
  readonly content: Uint8Array;
  /** The target of a symlink. */
  readonly target?: string;
}

/**
 * A hard link takes 512 bytes of an archive, but is copied as a whole file. This keeps a small
 * archive from filling the disk.
 */
const MAX_LINKED_BYTES = 4 * 2 ** 30;

/**
 * Returns an archive with these entries. Their modification time is 0, so the result depends on
 * nothing else.
 */
export function writeTar(entries: readonly TarEntry[]): Promise<Uint8Array> {
  return packTar(
    entries.map(({ name, type, mode, content, target = "" }) => ({
      header: {
        name: type === "directory" && !name.endsWith("/") ? `${name}/` : name,
        type,
        mode,
        size: content.length,
        linkname: target,
        mtime: new Date(0),
      },
      body: content,
    })),
  );
}

/**
 * Reads an archive. A hard link becomes a file with the content of the earlier entry that it refers
 * to. Devices and FIFOs become empty files, as with upstream's `kubectl cp`.
 * @throws CommandError if the archive is truncated or malformed
 */
export async function readTar(archive: Uint8Array): Promise<TarEntry[]> {
  // This is the output of a tar that has failed before its first entry.
  if (archive.length === 0) return [];
  const parsed = await unpackTar(archive, { strict: true }).catch((cause: Error) => {
    throw new CommandError(cause.message, 1, { cause });
  });
  const contents = new Map<string, Uint8Array>();
  let linkedBytes = 0;
  return parsed.map(
    ({ header: { name, type, mode = 0, linkname = "" }, data = new Uint8Array() }) => {
      if (type === "directory") return { name, type, mode, content: data };
      if (type === "symlink") return { name, type, mode, content: data, target: linkname };
      const content = type === "link" ? contents.get(linkname) : data;
      if (!content) {
        throw new CommandError(
          `hard link ${JSON.stringify(name)} refers to a file that is not in the archive`,
        );
      }
      if (type === "link") linkedBytes += content.length;
      if (linkedBytes > MAX_LINKED_BYTES) {
        throw new CommandError("the hard links in the archive expand to more than 4 GiB");
      }
      contents.set(name, content);
      return { name, type: "file", mode, content };
    },
  );
}
