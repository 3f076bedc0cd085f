import { run } from "@flotilla/process/command.ts";
import { TOOL_ENV, tool } from "../tools.ts";

/**
 * Frees the disk space of a file's first bytes. The file's length and all other bytes stay as they
 * are, so another process can go on writing to it.
 * @throws Error if the file system doesn't support it
 */
export async function punchHole(path: string, bytes: number): Promise<void> {
  const args = ["--punch-hole", "--offset", "0", "--length", String(bytes), path];
  await run([tool("fallocate"), ...args], { env: TOOL_ENV });
}
