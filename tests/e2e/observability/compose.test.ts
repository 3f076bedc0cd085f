// Runs the profile `monitoring` of docker-compose.yml without an image registry. Prometheus is the
// binary at $PROMETHEUS, and the service jaeger forwards OTLP to this test. Grafana doesn't run, so
// the test evaluates the queries of its dashboard.
// Requires: docker, image-tools
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { eventually, freePorts } from "@flotilla/testing";
import * as clients from "@flotilla/testing/clients.ts";
import { stringify } from "yaml";
import { OtlpReceiver } from "../../support/otlp-receiver.ts";
import { ok, ROOT, run } from "../../support/run.ts";

const PROMETHEUS = process.env["PROMETHEUS"] ?? "";
const PROJECT = "flotilla-e2e-monitoring";
const IMAGE = process.env["FLOTILLA_IMAGE"] ?? "flotilla/node:dev";
const STARTUP_TIMEOUT_MS = 600_000;
const POLL_MS = 5000;

/** Returns a Compose file that replaces the images of Prometheus and Jaeger. */
function standIns(receiverPort: number): string {
  const forward = `net.createServer((from) => stream.pipeline(from, net.connect(${receiverPort}, "test"), from, () => {})).listen(4317)`;
  const prometheus = {
    image: IMAGE,
    user: "nobody",
    entrypoint: ["/prometheus-binary"],
    tmpfs: ["/prometheus:mode=1777"],
  };
  return stringify({
    services: {
      prometheus: { ...prometheus, volumes: [`${PROMETHEUS}:/prometheus-binary:ro`] },
      jaeger: {
        image: IMAGE,
        init: true,
        entrypoint: ["node", "-e", forward],
        extra_hosts: ["test:host-gateway"],
      },
    },
  });
}

describe("the Compose profile monitoring", {
  concurrency: 1,
  skip: PROMETHEUS === "" && "set PROMETHEUS to the path of a Prometheus binary",
}, () => {
  const receiver = new OtlpReceiver();
  const env: Record<string, string> = {
    COMPOSE_PROJECT_NAME: PROJECT,
    COMPOSE_HTTP_TIMEOUT: "600",
    FLOTILLA_TIMEOUT: "600",
    FLOTILLA_IMAGE: IMAGE,
    FLOTILLA_CONTROL_PLANES: "1",
    FLOTILLA_WORKERS: "1",
    FLOTILLA_TRACING: "jaeger:4317",
  };
  let dir = "";
  const options = () => [
    "-f",
    join(ROOT, "docker-compose.yml"),
    "-f",
    join(dir, "stand-ins.yml"),
    "--profile",
    "monitoring",
  ];
  const compose = (...args: string[]) =>
    ok("docker-compose", [...options(), ...args], { env, timeoutMs: STARTUP_TIMEOUT_MS });
  const kubectl = (...args: string[]) => compose("exec", "-T", "flotilla", "kubectl", ...args);
  const ask = async (path: string) =>
    JSON.parse(
      await (
        await fetch(`http://127.0.0.1:${env["FLOTILLA_PROMETHEUS_PORT"]}/api/v1/${path}`)
      ).text(),
    );
  const soon = (what: string, check: () => Promise<void>) =>
    eventually(what, () => check().then(() => true), undefined, POLL_MS);

  before(async () => {
    dir = mkdtempSync(join(tmpdir(), "flotilla-monitoring-"));
    env["FLOTILLA_WORKSPACE"] = dir;
    writeFileSync(join(dir, "stand-ins.yml"), standIns(await receiver.listen()));
    const names = ["API", "DASHBOARD", "SERVICES", "REGISTRY", "PROMETHEUS", "JAEGER"];
    for (const [index, port] of (await freePorts(names.length)).entries()) {
      env[`FLOTILLA_${names[index]}_PORT`] = String(port);
    }
    if (!process.env["FLOTILLA_IMAGE"]) {
      await ok("sh", ["deploy/build-image.sh"], { env: { KUBECTL: clients.kubectl() } });
    }
    await compose("up", "-d", "flotilla", "cp1", "worker", "prometheus", "jaeger");
  });
  after(async () => {
    await run("docker-compose", [...options(), "down", "-v", "--timeout", "20"], { env });
    receiver.close();
    rmSync(dir, { recursive: true, force: true });
  });

  test("Prometheus scrapes every component", async () => {
    const perNode = ["cadvisor", "kube-proxy", "kubelet", "probes"];
    const once = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
    const dnsPods = await kubectl(
      "get",
      "pods",
      "-n",
      "kube-system",
      "-l",
      "k8s-app=kube-dns",
      "-o",
      "name",
    );
    const jobs = [
      ...perNode,
      ...perNode,
      ...once,
      ...dnsPods
        .trim()
        .split("\n")
        .map(() => "kube-dns"),
    ];

    await soon("all targets are up", async () => {
      const targets: { labels: { job: string }; health: string; lastError: string }[] = (
        await ask("targets")
      ).data.activeTargets;
      assert.deepEqual(
        targets
          .map(({ labels, health, lastError }) => `${labels.job} ${health}${lastError}`)
          .sort(),
        jobs.map((job) => `${job} up`).sort(),
      );
    });
  });

  test("every panel of the dashboard has data", async () => {
    const dashboard = JSON.parse(
      readFileSync(join(ROOT, "deploy/monitoring/grafana/dashboards/cluster.json"), "utf8"),
    );
    const panels: { targets?: { expr: string }[] }[] = dashboard.panels;
    const queries = panels.flatMap(({ targets = [] }) =>
      targets.map(({ expr }) => expr.replaceAll("$__rate_interval", "1m")),
    );
    await soon("all queries have results", async () => {
      const results = await Promise.all(
        queries.map((query) => ask(`query?query=${encodeURIComponent(query)}`)),
      );
      assert.deepEqual(
        queries.filter((_, index) => !(results[index].data?.result.length > 0)),
        [],
      );
    });
  });

  test("all components send their spans to the service jaeger", async () => {
    let pods = 0;
    await soon("all services have arrived", async () => {
      // Spans from before the collector was reachable are lost, and the scheduler only has new ones
      // for a new pod.
      await kubectl("run", `pod-${pods++}`, "--image=none", "--image-pull-policy=Never");
      const services = [...new Set(receiver.spans.map(({ service }) => service))].sort();
      assert.deepEqual(services, [
        "apiserver",
        "etcd",
        "kube-controller-manager",
        "kube-scheduler",
        "kubelet",
      ]);
    });
  });

  test("without FLOTILLA_TRACING, the next up turns tracing off", async () => {
    const manifest = () =>
      compose("exec", "-T", "cp1", "cat", "/etc/kubernetes/manifests/kube-apiserver.yaml");
    assert.match(await manifest(), /--tracing-config-file/);
    delete env["FLOTILLA_TRACING"];
    await compose("up", "-d", "flotilla");
    await soon("the flag is gone", async () => assert.doesNotMatch(await manifest(), /tracing/));
  });
});
