import { run } from "@flotilla/process/command.ts";
import type { Credentials } from "./docker-config.ts";

/** A helper may prompt for a password, but a pull can't wait forever. */
const TIMEOUT_MS = 30_000;
const MAX_OUTPUT_BYTES = 64 * 1024;

/**
 * Gets registry credentials from a Docker credential helper: a binary `docker-credential-<name>` on
 * the PATH that reads the registry address on stdin and prints JSON. Returns undefined if it has no
 * credentials or can't be run.
 */
export async function credentialsFromHelper(
  name: string,
  server: string,
): Promise<Credentials | undefined> {
  if (!/^[\w.-]+$/.test(name)) return undefined;
  const options = { stdin: server, timeoutMs: TIMEOUT_MS, maxOutputBytes: MAX_OUTPUT_BYTES };
  return run([`docker-credential-${name}`, "get"], options).then(parseOutput, () => undefined);
}

function parseOutput(text: string): Credentials | undefined {
  try {
    const { Username, Secret } = JSON.parse(text) as { Username?: string; Secret?: string };
    if (!Secret) return undefined;
    const isToken = Username === "<token>"; // the secret is an identity token then, not a password
    return {
      username: isToken ? "" : (Username ?? ""),
      password: isToken ? "" : Secret,
      identityToken: isToken ? Secret : "",
      registryToken: "",
    };
  } catch {
    // The helper is missing or has no login for this registry, so the pull is tried without it.
    return undefined;
  }
}
