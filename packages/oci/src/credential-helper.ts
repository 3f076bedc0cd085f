import { run } from "@flotilla/process/command.ts";
import type { Credentials } from "./docker-config.ts";

/** A helper may ask its user for a password, but a pull can't wait for ever. */
const TIMEOUT_MS = 30_000;
const ANSWER_BYTES_MAX = 64 * 1024;

/**
 * Asks a credential helper of Docker for the login at a registry. The helper is a program `docker-credential-<name>` on the PATH.
 * It gets the registry's address as its input, and answers with JSON. Returns undefined if it has no login or can't be run.
 */
export async function askHelper(name: string, server: string): Promise<Credentials | undefined> {
  if (!/^[\w.-]+$/.test(name)) return undefined;
  const options = { stdin: server, timeout_ms: TIMEOUT_MS, output_bytes_max: ANSWER_BYTES_MAX };
  return run([`docker-credential-${name}`, "get"], options).then(parseAnswer, () => undefined);
}

function parseAnswer(text: string): Credentials | undefined {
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
    return undefined; // the helper is missing or has no login for this registry, so the pull is tried without it
  }
}
