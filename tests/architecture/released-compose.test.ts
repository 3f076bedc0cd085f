import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { releaseComposeFile } from "../../tools/release/compose-file.ts";
import { ROOT } from "../support/run.ts";

test("the docker-compose.yml of a release needs nothing but its image", () => {
  const text = releaseComposeFile(readFileSync(join(ROOT, "docker-compose.yml"), "utf8"), "flotilla/node:0.2.0");
  const { services, volumes } = parse(text, { merge: true }) as { services: Record<string, object>; volumes: object };
  const mounts = /^state:/;
  assert.deepEqual(Object.keys(volumes), ["state"]);
  assert.equal(Object.keys(services).length, 5);
  for (const service of Object.values(services) as { image: string; volumes: string[] }[]) {
    assert.match(service.image, /:-flotilla\/node:0\.2\.0\}$/);
    assert.ok(!("build" in service) && !("pull_policy" in service), "it isn't built");
    assert.ok(service.volumes.every((volume) => mounts.test(volume)));
  }
  assert.doesNotMatch(text, /clone|deploy\//);
});
