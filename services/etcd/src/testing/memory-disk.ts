import type { Disk } from "../storage/disk.ts";

/** A disk in memory for tests. Everything that is written is durable immediately. */
export function memoryDisk(
  files = new Map<string, Buffer>(),
): Disk & { files: Map<string, Buffer> } {
  const handle = (path: string) => ({
    append: async (data: Buffer) => void files.set(path, Buffer.concat([files.get(path)!, data])),
    sync: async () => {},
    close: async () => {},
  });

  return {
    files,
    mkdir() {},
    list: (path) =>
      [...files.keys()]
        .filter((p) => p.startsWith(`${path}/`))
        .map((p) => p.slice(path.length + 1))
        .sort(),
    read: (path) => files.get(path)!,
    open: async (path, keepBytes) => {
      files.set(path, Buffer.from(files.get(path)?.subarray(0, keepBytes) ?? []));
      return handle(path);
    },
    rename: async (from, to) => {
      files.set(to, files.get(from)!);
      files.delete(from);
    },
    remove: (path) => void files.delete(path),
  };
}
