import type { Files } from "../environment.ts";
import { type TarEntry, writeTar } from "./tar.ts";

/** The size of the chunks in which an archive is sent. */
const CHUNK_BYTES = 32 << 10;
const FILE_MODE = 0o644;
const DIRECTORY_MODE = 0o755;

/**
 * Archives a local file or directory, and yields the archive in chunks.
 * @param name its name in the archive
 */
export async function* packFiles(
  files: Files,
  path: string,
  name: string,
): AsyncGenerator<Uint8Array> {
  const entries: TarEntry[] = [];
  for await (const entry of walkTarEntries(files, path, name)) entries.push(entry);
  const archive = await writeTar(entries);
  for (let at = 0; at < archive.length; at += CHUNK_BYTES) {
    yield archive.subarray(at, at + CHUNK_BYTES);
  }
}

async function* walkTarEntries(files: Files, path: string, name: string): AsyncGenerator<TarEntry> {
  const names = await files.list(path);
  if (names) {
    // Non-empty directories are created implicitly.
    if (names.length === 0) {
      yield { name, type: "directory", mode: DIRECTORY_MODE, content: new Uint8Array() };
    }
    for (const inner of names) yield* walkTarEntries(files, `${path}/${inner}`, `${name}/${inner}`);
    return;
  }
  const content = await files.read(path);
  if (content) yield { name, type: "file", mode: (await files.mode?.(path)) ?? FILE_MODE, content };
}
