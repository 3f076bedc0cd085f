import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { signingKey, verifyingKeys } from "./keys.ts";

const createPair = () =>
  generateKeyPairSync("ec", {
    namedCurve: "prime256v1",
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "sec1", format: "pem" },
  });

test("every key of a file verifies tokens", () => {
  const [current, previous] = [createPair(), createPair()];
  assert.deepEqual(
    verifyingKeys(current.publicKey + previous.privateKey).map(({ id }) => id),
    [current, previous].map(({ privateKey }) => signingKey(privateKey).id),
  );
  assert.throws(() => verifyingKeys("nothing"), /does not contain any valid/);
});
