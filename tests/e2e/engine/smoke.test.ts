import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eventually } from "@flotilla/testing";
import { kubectl } from "@flotilla/testing/clients.ts";
import { CLUSTER_PRIVILEGES } from "../../support/docker.ts";
import { ok } from "../../support/run.ts";
import { Engine, skipReason } from "./engine.ts";

const IMAGE = "flotilla/node:smoke-engine";

test("kubectl reaches a cluster in a separate Docker engine through its published port", {
  skip: skipReason(),
}, async (t) => {
  const engine = new Engine();
  t.after(() => engine.stop());
  await engine.start(["6443"]);
  await ok("sh", ["deploy/build-image.sh", IMAGE], {
    env: { DOCKER_HOST: engine.host, KUBECTL: kubectl() },
  });
  const up = ["up", "--control-planes=1", "--workers=1"];
  await engine.run("docker", [
    "run",
    "--detach",
    "--name=flotilla",
    "--publish=127.0.0.1:6443:6443",
    ...CLUSTER_PRIVILEGES,
    IMAGE,
    ...up,
  ]);

  const kubeconfig = join(engine.dir, "kubeconfig.yaml");
  const text = await eventually("there is a kubeconfig", () =>
    engine.run("docker", ["exec", "flotilla", "flotilla", "kubeconfig"]),
  );
  writeFileSync(kubeconfig, text, { mode: 0o600 });
  const nodes = await eventually("the worker is Ready", async () => {
    const table = await engine.run(kubectl(), [
      `--kubeconfig=${kubeconfig}`,
      "--request-timeout=10s",
      "get",
      "nodes",
    ]);
    return /worker1 +Ready/.test(table) && table;
  });
  assert.match(nodes, /^cp1 /m);
  await engine.run("docker", ["rm", "--force", "--volumes", "flotilla"]);
});
