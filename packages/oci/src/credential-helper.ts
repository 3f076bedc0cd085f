import { spawn } from "node:child_process";
import type { Credentials } from "./docker-config.ts";

/** A helper may ask its user for a password, but a pull can't wait for ever. */
const TIMEOUT_MS = 30_000;
const ANSWER_BYTES_MAX = 64 * 1024;

/**
 * Asks a credential helper of Docker for the login at a registry. The helper is a program `docker-credential-<name>` on the PATH.
 * It gets the registry's address as its input, and answers with JSON. Returns undefined if it has no login or can't be run.
 */
export function askHelper(name: string, server: string): Promise<Credentials | undefined> {
  if (!/^[\w.-]+$/.test(name)) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    // With the option `timeout`, a helper that isn't installed would leave a timer that keeps this process from ending.
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const child = spawn(`docker-credential-${name}`, ["get"], { stdio: ["pipe", "pipe", "ignore"], signal });
    let answer = "";
    child.stdin.on("error", () => {}); // the helper may end without reading its input
    child.stdin.end(server);
    child.stdout.on("data", (chunk: Buffer) => {
      if (answer.length < ANSWER_BYTES_MAX) answer += chunk;
    });
    child.on("error", () => resolve(undefined));
    child.on("close", (code) => resolve(code === 0 ? parseAnswer(answer) : undefined));
  });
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
