import assert from "node:assert/strict";
import { waitFor } from "@flotilla/base";
import { realClock } from "@flotilla/testing/real-clock.ts";
import type { Caller } from "./caller.ts";

/** Generous, because a loaded host can be very slow. */
const TIMEOUT_MS = 180_000;

/** Helpers for the tests of admission in a running server. */
export const CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1";

/**
 * Polls until the response matches, since admission picks up a new configuration asynchronously.
 * After the timeout it returns the last response, so that the caller's assertion shows it.
 */
export async function waitForReply<T>(
  poll: () => Promise<T>,
  isExpected: (reply: T) => boolean,
): Promise<T> {
  let reply: T | undefined;
  await waitFor(realClock, { intervalMs: 50, timeoutMs: TIMEOUT_MS }, async () => {
    reply = await poll();
    return isExpected(reply);
  });
  return reply as T; // waitFor checks at least once
}

/** Creates a namespace in which pods can run. Returns its path. */
export async function createNamespace(
  admin: Caller,
  name: string,
  labels: Record<string, string> = {},
): Promise<string> {
  const created = await admin.post("/api/v1/namespaces", { metadata: { name, labels } });
  assert.equal(created.status, 201, created.text);
  await admin.post(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "default" } });
  return `/api/v1/namespaces/${name}`;
}

/** Returns the fields by which a webhook or policy applies to one namespace only. */
export const only = (name: string) => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } },
});

export const configMap = (name: string, more: object = {}) => ({
  metadata: { name },
  data: { a: "1" },
  ...more,
});
