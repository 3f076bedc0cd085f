import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { releaseComposeFile } from "../../tools/release/compose-file.ts";
import { ROOT } from "../support/run.ts";

interface Service {
  image: string;
  profiles?: string[];
  volumes?: (string | { target: string })[];
}

test("the docker-compose.yml of a release needs nothing but its image and a workspace", () => {
  const text = releaseComposeFile(
    readFileSync(join(ROOT, "docker-compose.yml"), "utf8"),
    "flotilla/node:0.2.0",
  );
  const { services, volumes } = parse(text, { merge: true }) as {
    services: Record<string, Service>;
    volumes: object;
  };
  assert.deepEqual(Object.keys(volumes), ["state", "monitoring", "grafana"]);

  const cluster = Object.values(services).filter(({ profiles }) => !profiles);
  assert.equal(cluster.length, 5);
  for (const service of [...cluster, services["monitoring-setup"]!]) {
    assert.match(service.image, /:-flotilla\/node:0\.2\.0\}$/);
  }

  for (const service of Object.values(services)) {
    const mounts = service.profiles ? /^(state|monitoring|grafana):/ : /^state:/;
    assert.ok(!("build" in service) && !("pull_policy" in service), "it isn't built");
    for (const volume of service.volumes ?? []) {
      assert.ok(
        typeof volume === "string"
          ? mounts.test(volume)
          : service === services["flotilla"] && volume.target === "/workspace",
      );
    }
  }

  assert.deepEqual(
    services["grafana"]!.volumes,
    ["grafana:/monitoring/grafana:ro"],
    "Grafana can't read Prometheus' token",
  );
  assert.doesNotMatch(text, /clone|deploy\//);
});
