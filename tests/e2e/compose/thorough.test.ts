// Runs all experiments, five labs and a lab in the dashboard, in a cluster in Docker:
// `npm test -- --suite compose`.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { StartedFlotillaContainer } from "@flotilla/testcontainers";
import { eventually } from "@flotilla/testing";
import { drillCatalog } from "../../../learn/playground/src/testing/drill-cluster.ts";
import { ok, ROOT } from "../../support/run.ts";
import { labInDashboard } from "../cluster/suites/dashboard-browser.ts";
import {
  areReady,
  compose,
  dashboardCluster,
  dir,
  IMAGE,
  kubectl,
  relaxedExperiment,
  removeCluster,
  STARTUP_TIMEOUT_MS,
  startCluster,
} from "./cluster.ts";

let cluster: StartedFlotillaContainer;

describe("all features of a cluster in Docker", { concurrency: 1 }, () => {
  before(async () => void (cluster = await startCluster()));
  after(removeCluster);

  labInDashboard(dashboardCluster(() => cluster));

  // These labs call Services, build images, inspect nodes, kill leaders and run etcd in pods.
  for (const lab of [
    "components",
    "dockercoins",
    "configuration",
    "leader-election",
    "missed-event",
  ]) {
    test(`the lab ${lab} can be solved`, async () => {
      assert.match(
        await cluster.flotilla("lab", "test", lab, "--timeout", "300"),
        new RegExp(`✓ ${lab}`),
      );
    });
  }

  for (const { name } of drillCatalog().causes.filter(({ needs }) => needs.dockerInNodes)) {
    test(`the drill ${name} can be solved`, async () => {
      await cluster.flotilla("drill", "test", name, "--discard");
    });
  }

  test("a pod runs an image that was loaded from a file", async () => {
    const archive = join(dir, "image.tar");
    await ok("docker", ["save", "--output", archive, IMAGE]);
    await cluster.copyFilesToContainer([{ source: archive, target: "/tmp/image.tar" }]);
    assert.ok((await cluster.flotilla("image", "load", "/tmp/image.tar")).includes(IMAGE));
    const command = ["--command", "--", "node", "--print", "6*7"];
    await kubectl(
      "run",
      "loaded",
      `--image=${IMAGE}`,
      "--image-pull-policy=Never",
      "--restart=Never",
      ...command,
    );
    await eventually("it has run", async () => (await kubectl("logs", "loaded")) === "42\n");
  });

  test("`check` runs in a temporary cluster, whose dashboard the host reaches", async () => {
    const flags = ["--dry-run=client", "-o", "yaml"];
    const server = "http.createServer((_, response) => response.end()).listen(80)";
    const manifests = [
      await kubectl(
        "create",
        "deployment",
        "web",
        `--image=${IMAGE}`,
        ...flags,
        "--",
        "node",
        "--eval",
        server,
      ),
      await kubectl("create", "service", "clusterip", "web", "--tcp=80:80", ...flags),
    ];
    await cluster.copyContentToContainer([
      { target: "/tmp/web.yaml", content: manifests.join("---\n") },
    ]);

    const check = [
      "flotilla",
      "check",
      "/tmp/web.yaml",
      "--scenario=crash",
      "--no-proof",
      "--keep",
    ];
    const { stdout, stderr } = await cluster.exec(check);
    assert.match(stdout, /single-replica \(web\)/, stderr);

    const url = /Watch it at (http:\/\/(check-\w+)\.localhost\S+)/.exec(stderr) ?? [];
    assert.equal(await ok("curl", ["-so", "/dev/null", "-w", "%{http_code}", url[1] ?? ""]), "200");
    await cluster.flotilla("down", `--name=${url[2]}`, "--state-dir=/var/lib/flotilla/.temporary");
  });

  test("no traffic passes between two nodes while they are partitioned", async () => {
    const address = await kubectl(
      "get",
      "node",
      "worker2",
      '--output=jsonpath={.status.addresses[?(@.type=="InternalIP")].address}',
    );
    const sendRequest = () =>
      cluster.flotilla(
        "ssh",
        "worker1",
        "curl",
        "--insecure",
        "--silent",
        "--max-time",
        "5",
        `https://${address}:10250`,
      );
    await sendRequest();
    const fault = await cluster.partition("worker1", "worker2");
    await assert.rejects(sendRequest());
    await fault.heal();
    await eventually("the link works again", () => sendRequest().then(() => true));
  });

  test("after docker-compose restart, the cluster has its data", async () => {
    await kubectl("create", "configmap", "kept");
    await compose("restart", "-t", "20");
    await eventually(
      "the data is there",
      () => kubectl("get", "configmap", "kept"),
      STARTUP_TIMEOUT_MS,
    );
    await eventually("six nodes are Ready again", () => areReady(6), STARTUP_TIMEOUT_MS);
  });

  test("two workers are added to the running cluster", async () => {
    await compose("up", "-d", "--scale", "worker=5");
    await eventually("eight nodes are Ready", () => areReady(8), STARTUP_TIMEOUT_MS);
  });

  for (const file of readdirSync(join(ROOT, "examples/chaos")).filter((name) =>
    name.endsWith(".yaml"),
  )) {
    const name = file.replace(".yaml", "");
    test(`the experiment ${name} passes`, async () => {
      const printed = await cluster.flotilla(
        "chaos",
        "run",
        await relaxedExperiment(cluster, name),
        "--runs",
        "1",
      );
      assert.match(printed, /PASSED/);
      await eventually(
        "the next one finds a cluster that works",
        () => areReady(),
        STARTUP_TIMEOUT_MS,
      );
    });
  }
});
