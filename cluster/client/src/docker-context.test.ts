import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { DEFAULT_DOCKER_ENDPOINT, dockerEndpoint } from "./docker-context.ts";

test("Docker's endpoint comes from DOCKER_HOST, then DOCKER_CONTEXT, then the current context", (t) => {
  const home = mkdtempSync(join(tmpdir(), "docker-context-"));
  t.after(() => rmSync(home, { recursive: true }));
  assert.equal(dockerEndpoint({ home }), DEFAULT_DOCKER_ENDPOINT);

  for (const [Name, Host] of Object.entries({ colima: "unix:///colima.sock", far: "ssh://far" })) {
    const dir = join(
      home,
      ".docker/contexts/meta",
      createHash("sha256").update(Name).digest("hex"),
    );
    mkdirSync(dir, { recursive: true });
    writeFileSync(
      join(dir, "meta.json"),
      JSON.stringify({ Name, Endpoints: { docker: { Host } } }),
    );
  }
  writeFileSync(join(home, ".docker/config.json"), JSON.stringify({ currentContext: "colima" }));
  assert.equal(dockerEndpoint({ home }), "unix:///colima.sock");
  assert.equal(
    dockerEndpoint({ home: "/", dockerConfig: join(home, ".docker") }),
    "unix:///colima.sock",
  );
  assert.equal(dockerEndpoint({ home, dockerContext: "far" }), "ssh://far");
  assert.equal(dockerEndpoint({ home, dockerContext: "default" }), DEFAULT_DOCKER_ENDPOINT);
  assert.equal(
    dockerEndpoint({ home, dockerContext: "far", dockerHost: "unix:///a.sock" }),
    "unix:///a.sock",
  );
  assert.throws(
    () => dockerEndpoint({ home, dockerContext: "gone" }),
    /context "gone" doesn't exist.*unset DOCKER_CONTEXT/,
  );
});
