// Blank nodes under Docker Compose.
// Requires: docker, image-tools
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { BUSYBOX, busyboxRootfs } from "../../support/images.ts";
import { ok, run } from "../../support/run.ts";
import {
  compose,
  dir,
  kubectl,
  PROJECT,
  removeCluster,
  startCluster,
  workspace,
} from "../compose/cluster.ts";
import { buildCluster, createShells, type RunFlotilla } from "./blank-nodes.ts";

const CONTAINER = `${PROJECT}_flotilla_1`;
const tryFlotilla: RunFlotilla = (args, stdin) =>
  run("docker", ["exec", "-i", CONTAINER, "flotilla", ...args], { stdin });
const { flotilla } = createShells(tryFlotilla);

describe("blank nodes as containers", { concurrency: 1 }, () => {
  before(() => startCluster({ FLOTILLA_BLANK: "true", FLOTILLA_WORKERS: "1" }));
  after(removeCluster);

  buildCluster(tryFlotilla, async () => {
    await ok("docker", ["cp", busyboxRootfs(dir), `${CONTAINER}:/tmp/busybox`]);
    await flotilla("image", "add", BUSYBOX, "--path", "/tmp/busybox");
  });

  test("kubectl works on the host and in the containers", async () => {
    const kubeconfig = join(workspace, "kubeconfig.yaml");
    await eventually("there is a kubeconfig", () => existsSync(kubeconfig));
    assert.match(await kubectl(`--kubeconfig=${kubeconfig}`, "get", "pods"), /web/);
    for (const service of ["flotilla", "cp1"]) {
      assert.match(await compose("exec", "-T", service, "kubectl", "get", "pods"), /web/);
    }
  });

  test("the cluster survives recreating all containers", async () => {
    await compose("up", "-d", "--force-recreate");
    const request = "kubectl exec client -- busybox timeout 3 wget -qO- web".split(" ");
    await eventually("the Service responds", () => compose("exec", "-T", "cp1", ...request));
  });
});
