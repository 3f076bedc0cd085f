import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { dockerCredentials } from "./registries.ts";

test("credential helpers are invoked as Docker does, with the config file's auths as the fallback", async () => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-helper-"));
  const path = process.env["PATH"];
  const response = `read -r server; case $server in
    registry.example:5000) echo '{"Username": "me", "Secret": "pass"}';;
    https://index.docker.io/v1/) echo '{"Username": "<token>", "Secret": "refresh"}';;
    *) echo "credentials not found in native keychain"; exit 1;;
  esac`;
  writeFileSync(
    join(dir, "docker-credential-test"),
    `#!/bin/sh\n[ "$1" = get ] || exit 2\n${response}\n`,
    { mode: 0o755 },
  );

  const file = join(dir, "config.json");
  const auths = { "other.example": { username: "from", password: "file" } };
  writeFileSync(
    file,
    JSON.stringify({
      auths,
      credHelpers: { "registry.example:5000": "test", "broken.example": "missing" },
      credsStore: "test",
    }),
  );

  process.env["PATH"] = `${dir}:${path}`;
  try {
    const login = async (image: string) => {
      const found = await dockerCredentials(file, image);
      return found && [found.username, found.password, found.identityToken];
    };
    assert.deepEqual(await login("registry.example:5000/a/b:1"), ["me", "pass", ""]);
    assert.deepEqual(await login("nginx"), ["", "", "refresh"]);
    assert.deepEqual(await login("other.example/x"), ["from", "file", ""]);
    assert.equal(await login("broken.example/x"), undefined);
  } finally {
    process.env["PATH"] = path;
    rmSync(dir, { recursive: true });
  }
});
