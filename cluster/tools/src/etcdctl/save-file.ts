import { once } from "node:events";
import { createWriteStream, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { finished } from "node:stream/promises";
import { syncDirectory } from "@flotilla/process/replace-file.ts";

const OWNER_ONLY = 0o600;

/** Atomically writes a file that only its owner can read. */
export async function saveFile(file: string, chunks: AsyncIterable<Buffer>): Promise<void> {
  const tempFile = `${file}.${process.pid}.part`;
  const out = createWriteStream(tempFile, { mode: OWNER_ONLY, flags: "wx", flush: true });
  await once(out, "open");
  try {
    for await (const bytes of chunks) if (!out.write(bytes)) await once(out, "drain");
    out.end();
    await finished(out);
    renameSync(tempFile, file);
    syncDirectory(dirname(file));
  } catch (error) {
    out.destroy();
    rmSync(tempFile, { force: true });
    throw error;
  }
}
