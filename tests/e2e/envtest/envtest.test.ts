import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { eventually } from "@flotilla/testing";
import { assetsIn, startEnvironment, temporaryDirectory } from "./environment.ts";

const home = temporaryDirectory({ after });
let assets = "";
before(async () => {
  assets = await assetsIn(home);
});

const listChildPids = (pid: number | undefined) =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);

test("test packages run in parallel, each with its own `flotilla envtest`", async (t) => {
  const start = async () => startEnvironment(t, await assetsIn(home));
  const [first, second] = await Promise.all([start(), start()]);
  await first.kubectl("create", "namespace", "only-first");
  assert.doesNotMatch(await second.kubectl("get", "namespaces"), /only-first/);
  assert.deepEqual(listChildPids(first.apiServer.process.pid), []);
});

test("FLOTILLA_ENVTEST_CONTROLLERS adds the named controllers, and the suite's own tokens still work", async (t) => {
  const tokenFile = join(temporaryDirectory(t), "tokens.csv");
  writeFileSync(tokenFile, "secret,alice,1");
  const env = { FLOTILLA_ENVTEST_CONTROLLERS: "garbagecollector,namespace" };
  const { kubectl, apiServer, certDir } = await startEnvironment(t, assets, {
    env,
    flags: [`--token-auth-file=${tokenFile}`],
  });

  await kubectl("create", "namespace", "test");
  const uid = await kubectl(
    "-n",
    "test",
    "create",
    "deployment",
    "owner",
    "--image=nginx",
    "-o",
    "jsonpath={.metadata.uid}",
  );
  await kubectl("-n", "test", "create", "configmap", "dependent");
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "Deployment", name: "owner", uid }];
  await kubectl(
    "-n",
    "test",
    "patch",
    "configmap",
    "dependent",
    "-p",
    JSON.stringify({ metadata: { ownerReferences } }),
  );
  assert.equal(await kubectl("-n", "test", "get", "replicasets", "-o", "name"), "");
  await kubectl("-n", "test", "delete", "deployment", "owner");
  await eventually(
    "the dependent is deleted",
    async () => (await kubectl("-n", "test", "get", "configmaps", "-o", "name")) === "",
  );
  await kubectl("delete", "namespace", "test", "--timeout=180s");

  const review = join(certDir, "review.json");
  writeFileSync(
    review,
    JSON.stringify({
      apiVersion: "authentication.k8s.io/v1",
      kind: "TokenReview",
      spec: { token: "secret" },
    }),
  );
  assert.equal(
    await kubectl("create", "-f", review, "-o", "jsonpath={.status.user.username}"),
    "alice",
  );

  const { code, output } = await apiServer.stop();
  assert.equal(code, 0, output);
  assert.doesNotMatch(readdirSync(certDir).join(), /flotilla/);
});

test("FLOTILLA_ENVTEST_NODES adds nodes on which a Deployment becomes available", async (t) => {
  const { kubectl } = await startEnvironment(t, assets, { env: { FLOTILLA_ENVTEST_NODES: "2" } });
  await kubectl("create", "deployment", "web", "--image=example.com/web:v1", "--replicas=3");
  await kubectl("rollout", "status", "deployment/web", "--timeout=180s");
  assert.equal(await kubectl("get", "nodes", "-o", "name"), "node/hollow-1\nnode/hollow-2\n");

  // A generic ephemeral volume is the shortest way to a claim.
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "data", ephemeral: { volumeClaimTemplate: { spec: claim } } }];
  const overrides = `--overrides=${JSON.stringify({ spec: { volumes } })}`;
  await kubectl("run", "db", "--image=example.com/db:v1", overrides);
  await kubectl("wait", "--for=condition=Ready", "pod/db", "--timeout=180s");
});

test("all processes exit if the test binary is killed", { timeout: 300_000 }, async (t) => {
  const parent = ["sh", "-c", '"$@" & wait', "sh"];
  const { etcd, apiServer } = await startEnvironment(t, assets, {
    parent,
    env: { FLOTILLA_ENVTEST_CONTROLLERS: "namespace" },
  });
  const [server] = listChildPids(apiServer.process.pid);
  assert.equal(listChildPids(Number(server)).length, 1);
  for (const { process } of [etcd, apiServer]) process.kill("SIGKILL");
  await Promise.all([etcd.closed, apiServer.closed]);
});

test("what can't be done stops the API server, with the reason", {
  timeout: 300_000,
}, async (t) => {
  await assert.rejects(
    startEnvironment(t, assets, { flags: ["--feature-gates=NoSuchGate=true"] }),
    /unrecognized feature gate: NoSuchGate/,
  );
  await assert.rejects(
    startEnvironment(t, assets, { env: { FLOTILLA_ENVTEST_NODES: "many" } }),
    /NODES must be a number of nodes/,
  );
  // The controller manager checks the names, and it may do so before or after the first health
  // check.
  const output = await startEnvironment(t, assets, {
    env: { FLOTILLA_ENVTEST_CONTROLLERS: "nonsense" },
  }).then(
    async ({ apiServer }) => (await apiServer.closed).output,
    (error: Error) => error.message,
  );
  assert.match(output, /nonsense.*kube-controller-manager exited with code/s);
});
