import { once } from "node:events";
import { createWriteStream, renameSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { finished } from "node:stream/promises";
import { syncDirectory } from "@flotilla/process/replace-file.ts";

const SECRET = 0o600;

/** Writes a file that only its owner can read. It gets its name only when it is complete. */
export async function saveFile(file: string, parts: AsyncIterable<Buffer>): Promise<void> {
  const part = `${file}.${process.pid}.part`;
  const out = createWriteStream(part, { mode: SECRET, flags: "wx", flush: true });
  await once(out, "open");
  try {
    for await (const bytes of parts) if (!out.write(bytes)) await once(out, "drain");
    out.end();
    await finished(out);
    renameSync(part, file);
    syncDirectory(dirname(file));
  } catch (error) {
    out.destroy();
    rmSync(part, { force: true });
    throw error;
  }
}
