import assert from "node:assert/strict";
import { type ApiResponse, Caller } from "./caller.ts";
import type { Harness } from "./harness.ts";

/**
 * Helpers for the tests that attack the API server. The namespace "victim" holds the targeted
 * objects.
 */
export const SECRETS = "/api/v1/namespaces/victim/secrets";

/** Creates the namespaces "victim" and "own". Returns the administrator. */
export async function prepareVictim(harness: Harness): Promise<Caller> {
  const admin = Caller.admin(harness);
  for (const name of ["victim", "own"]) {
    await expectSuccess(admin.post("/api/v1/namespaces", { metadata: { name } }));
    await expectSuccess(
      admin.post(`/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: "default" } }),
    );
  }
  await expectSuccess(admin.post(SECRETS, { metadata: { name: "s" }, stringData: { k: "v" } }));
  return admin;
}

/** Fails unless the request succeeds. */
export async function expectSuccess(reply: Promise<ApiResponse>): Promise<ApiResponse> {
  const got = await reply;
  assert.ok(got.status < 300, got.text);
  return got;
}

/** Fails unless the request is rejected with this status. */
export async function expectRejection(
  status: number,
  reply: Promise<ApiResponse>,
  message?: RegExp,
): Promise<void> {
  const got = await reply;
  assert.equal(got.status, status, got.text);
  if (message) assert.match(got.json.message, message);
}
