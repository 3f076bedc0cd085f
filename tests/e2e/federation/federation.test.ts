// Tests a federation of two small clusters as docs/guides/federation.md describes it.
// `npm test -- --suite federation` runs it. It needs root.
import assert from "node:assert/strict";
import { chmodSync, rmSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { TestCluster } from "../../support/cluster.ts";
import { busyboxRootfs } from "../../support/images.ts";

/** A single-node cluster whose control plane also runs pods. */
const SMALL = `kind: Cluster
apiVersion: flotilla.dev/v1alpha1
nodes: [{ role: control-plane, taints: [] }]
`;

/** A web server that responds with the name of its cluster. */
const WEB = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", labels: { app: "web" } },
  spec: {
    replicas: 4,
    selector: { matchLabels: { app: "web" } },
    template: {
      metadata: { labels: { app: "web" } },
      spec: {
        terminationGracePeriodSeconds: 0,
        containers: [
          {
            name: "web",
            image: "busybox:1",
            env: [{ name: "CITY", value: "nowhere" }],
            command: [
              "sh",
              "-c",
              "mkdir -p /www; echo $CITY > /www/index.html; exec httpd -f -p 8080 -h /www",
            ],
            readinessProbe: { httpGet: { path: "/", port: 8080 }, periodSeconds: 1 },
          },
        ],
      },
    },
  },
};
const SERVICE = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: 8080 }] },
};
const EXPORT = {
  apiVersion: "multicluster.x-k8s.io/v1alpha1",
  kind: "ServiceExport",
  metadata: { name: "web" },
};
const toSelector = ({ apiVersion, kind, metadata: { name } }: typeof EXPORT) => ({
  apiVersion,
  kind,
  name,
});
const PROPAGATION = {
  apiVersion: "policy.karmada.io/v1alpha1",
  kind: "PropagationPolicy",
  metadata: { name: "web" },
  spec: {
    resourceSelectors: [WEB, SERVICE, EXPORT].map(toSelector),
    placement: {
      replicaScheduling: {
        replicaSchedulingType: "Divided",
        replicaDivisionPreference: "Weighted",
        weightPreference: {
          staticWeightList: [
            { targetCluster: { clusterNames: ["madrid"] }, weight: 3 },
            { targetCluster: { clusterNames: ["berlin"] }, weight: 1 },
          ],
        },
      },
    },
  },
};
const city = (name: string) => ({
  targetCluster: { clusterNames: [name] },
  overriders: {
    plaintext: [
      { path: "/spec/template/spec/containers/0/env/0/value", operator: "replace", value: name },
    ],
  },
});
const OVERRIDE = {
  apiVersion: "policy.karmada.io/v1alpha1",
  kind: "OverridePolicy",
  metadata: { name: "city" },
  spec: {
    resourceSelectors: [toSelector(WEB as unknown as typeof EXPORT)],
    overrideRules: [city("madrid"), city("berlin")],
  },
};

describe("a federation", { concurrency: 1, skip: process.getuid?.() !== 0 && "needs root" }, () => {
  const fleet = new TestCluster("fleet");
  const madrid = fleet.sibling("madrid");
  const berlin = fleet.sibling("berlin");
  const rootfs = busyboxRootfs();
  const apply = (...items: object[]) =>
    fleet.tryKubectl(["apply", "-f", "-"], {
      stdin: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    });
  const replicas = async (cluster: TestCluster) => {
    const { stdout } = await cluster.tryFastKubectl([
      "get",
      "deployment",
      "web",
      "-o",
      "jsonpath={.status.readyReplicas}",
    ]);
    return Number(stdout);
  };

  before(async () => {
    chmodSync(rootfs, 0o755);
    for (const member of [madrid, berlin]) {
      await member.flotilla(["up", "--runtime", "process", "--config", "-"], { stdin: SMALL });
      await member.flotilla(["image", "add", "busybox:1", "--path", rootfs]);
    }
    await fleet.flotilla(["up", "--federation", "--failover", "fast", "--runtime", "process"]);
  });
  after(async () => {
    for (const member of [madrid, berlin]) await member.tryFlotilla(["down"]);
    await fleet.destroy();
    rmSync(rootfs, { recursive: true, force: true });
  });

  test("clusters join by one command, and `kubectl get clusters` shows them", async () => {
    for (const name of ["madrid", "berlin"]) {
      assert.equal(
        await fleet.flotilla(["federation", "join", name]),
        `cluster(${name}) is joined successfully\n`,
      );
    }
    const again = await fleet.tryFlotilla(["federation", "join", "madrid"]);
    assert.match(again.stderr, /the cluster has joined already, as "madrid"/);
    const shown = await fleet.kubectl("get", "clusters");
    assert.match(
      shown,
      /^NAME +VERSION +MODE +READY +AGE\nberlin +v1\.\S+ +Push +True +\S+\nmadrid +v1\.\S+ +Push +True +\S+\n$/,
    );
  });

  test("a Deployment is divided by weight, differs between the clusters, and shows the status of both", async () => {
    const { code, stderr } = await apply(WEB, SERVICE, EXPORT, PROPAGATION, OVERRIDE);
    assert.equal(code, 0, stderr);
    assert.match(
      await fleet.kubectl("rollout", "status", "deployment/web", "--timeout=3m"),
      /successfully rolled out/,
    );
    assert.match(await fleet.kubectl("get", "deployment", "web"), /web +4\/4 +4 +4 /);
    assert.deepEqual([await replicas(madrid), await replicas(berlin)], [3, 1]);
    const value = "jsonpath={.spec.template.spec.containers[0].env[0].value}";
    assert.equal(await madrid.fastKubectl("get", "deployment", "web", "-o", value), "madrid");
    assert.match(await fleet.kubectl("get", "resourcebindings"), /web-deployment +True +True /);
  });

  test("unsupported input is rejected", async () => {
    const { code, stderr } = await apply({
      ...PROPAGATION,
      spec: { ...PROPAGATION.spec, propagateDeps: true },
    });
    assert.notEqual(code, 0);
    assert.match(stderr, /unknown field "(spec\.)?propagateDeps"/);
  });

  test("a pod reaches the pods of both clusters by one name", async () => {
    const pod = (
      await berlin.fastKubectl(
        "get",
        "pods",
        "-l",
        "app=web",
        "-o",
        "jsonpath={.items[0].metadata.name}",
      )
    ).trim();
    const sendRequest = () =>
      berlin.kubectl("exec", pod, "--", "wget", "-qO-", "http://web.default.svc.clusterset.local");
    const seen = new Set<string>();
    await eventually("both clusters respond", async () => {
      seen.add((await sendRequest()).trim());
      return seen.size === 2;
    });
    assert.deepEqual([...seen].sort(), ["berlin", "madrid"]);
  });

  test("the replicas of a stopped cluster fail over to the other one", async () => {
    await madrid.flotilla(["kill", "cp1"]);
    await eventually("berlin has all replicas", async () => (await replicas(berlin)) === 4);
    assert.match(await fleet.kubectl("get", "cluster", "madrid"), /Push +False/);
    await eventually("the Deployment is complete", async () =>
      /web +4\/4/.test(await fleet.kubectl("get", "deployment", "web")),
    );
    await madrid.flotilla(["start", "cp1"]);
    await eventually("madrid gives back its replicas", async () => {
      const found = await madrid.tryFastKubectl(["get", "deployment", "web"]);
      return /not found/.test(found.stderr);
    });
    assert.equal(await replicas(berlin), 4, "they don't return by themselves");
  });

  test("unjoining a cluster removes what was propagated to it", async () => {
    assert.equal(
      await fleet.flotilla(["federation", "unjoin", "berlin"]),
      "cluster(berlin) is unjoined successfully\n",
    );
    for (const object of [
      ["deployment", "web"],
      ["service", "derived-web"],
      ["namespace", "karmada-cluster"],
    ]) {
      await eventually(`${object.join("/")} is gone`, async () =>
        /not found/i.test((await berlin.tryFastKubectl(["get", ...object])).stderr),
      );
    }
  });
});
