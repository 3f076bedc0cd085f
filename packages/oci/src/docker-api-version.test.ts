import assert from "node:assert/strict";
import { test } from "node:test";
import { negotiateApiVersion } from "./docker-api-version.ts";

test("the oldest API version that both sides support is chosen", () => {
  const negotiated = (MinAPIVersion: string, ApiVersion: string) =>
    negotiateApiVersion({ MinAPIVersion, ApiVersion });
  assert.equal(negotiated("1.12", "1.41"), "1.41", "Docker 20.10");
  assert.equal(negotiated("1.24", "1.51"), "1.41", "Docker 28");
  assert.equal(negotiated("1.44", "1.52"), "1.44", "Docker 29.0");
  assert.equal(negotiated("1.12", "1.40"), undefined, "Docker 19.03");
  assert.equal(negotiated("1.100", "1.120"), undefined, "versions are compared as numbers");
});
