import assert from "node:assert/strict";
import { test } from "node:test";
import { pullFailure, whyInvalid } from "./failures.ts";

test("a runtime can name the reason why an image could not be pulled", () => {
  assert.deepEqual(pullFailure("web:1", "RegistryUnavailable: no route"), {
    reason: "RegistryUnavailable",
    message: "image pull failed for web:1 because the registry is unavailable: no route",
  });
  assert.deepEqual(pullFailure("web:1", "not found"), {
    reason: "ErrImagePull",
    message: "not found",
  });
});

test("names of images with capital letters are explained", () => {
  const lowercase = (repository: string) =>
    `invalid reference format: repository name (${repository}) must be lowercase`;
  assert.equal(whyInvalid("Web:1"), lowercase("Web"));
  assert.equal(whyInvalid("team/Web"), lowercase("team/Web"));
  assert.equal(whyInvalid("Registry/An:1"), lowercase("An"));
  assert.equal(whyInvalid("registry.example/web:one two"), "invalid reference format");
});
