import assert from "node:assert/strict";
import { test } from "node:test";
import { FieldErrors } from "../../../../field-error.ts";
import { validateWindowsOptions } from "./windows-options.ts";

const problems = (options: Parameters<typeof validateWindowsOptions>[0]): string[] => {
  const errors = new FieldErrors();
  validateWindowsOptions(options, "w", errors);
  return errors.list.map(({ field, message }) => `${field}: ${message}`);
};

test("Windows user names are local or domain-qualified", () => {
  for (const user of [
    "ContainerUser",
    "EXAMPLE\\jane",
    "example.com\\jane",
    "NT AUTHORITY\\SYSTEM",
  ]) {
    assert.deepEqual(problems({ runAsUserName: user }), [], user);
  }
  const rejected: Record<string, string> = {
    "": "runAsUserName cannot be an empty string",
    "a\\b\\c": "runAsUserName cannot contain more than one backslash",
    "a\\": "runAsUserName's User cannot be empty",
    "..": "runAsUserName's User cannot contain only periods or spaces",
    "a:b": "runAsUserName's User cannot contain the following characters: \"/\\:;|=,+*?<>@[]",
    "a\nb": "runAsUserName cannot contain control characters",
  };
  for (const [user, why] of Object.entries(rejected)) {
    assert.deepEqual(problems({ runAsUserName: user }), [
      `w.runAsUserName: Invalid value: ${JSON.stringify(user)}: ${why}`,
    ]);
  }
});

test("a credential spec is an object name, or a string of up to 64 KiB", () => {
  assert.match(
    problems({ gmsaCredentialSpecName: "/a" })[0]!,
    /^w\.gmsaCredentialSpecName: Invalid value: "\/a": a lowercase RFC 1123/,
  );
  assert.match(
    problems({ gmsaCredentialSpec: "x".repeat(65 * 1024) })[0]!,
    /size must be under 64 KiB$/,
  );
  assert.deepEqual(problems({ gmsaCredentialSpecName: "a", gmsaCredentialSpec: "{}" }), []);
});
