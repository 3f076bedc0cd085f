import assert from "node:assert/strict";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import { Pods } from "@flotilla/api";
import { experimentJsonSchema, readExperiment } from "@flotilla/chaos-experiment";
import { requireConsent } from "./consent.ts";
import { SimulatedCluster } from "./testing/simulated-cluster.ts";
import { clientPod, execCommand } from "./workloads/pod-spec.ts";

const command = ["touch", "canary"];
const container = { name: "c", image: "c", command };
const probe = { steadyState: [{ name: "p", command }] };
const step = (template: object) => ({
  faults: { entry: "a", templates: [{ name: "a", ...template }] },
});
const task = (fields: object) => step({ templateType: "Task", task: { container, ...fields } });
const job = (pod: object, namespace = "default") => ({
  checks: [
    {
      name: "c",
      job: { namespace, spec: { template: { spec: { containers: [container], ...pod } } } },
    },
  ],
});
const workload = (fields: object) => ({
  workloads: [{ name: "w", image: "c", command, ...fields }],
});
const role = (fields: object) => ({
  roles: [{ name: "r", labelSelector: "app=web", command, ...fields }],
});
const httpChaos = {
  mode: "all",
  selector: { namespaces: ["default"] },
  target: "Request",
  port: 443,
  abort: true,
  tls: { secretNamespace: "kube-system", secretName: "canary", certName: "c", keyName: "k" },
};

const toFile = (spec: object) =>
  JSON.stringify({
    apiVersion: "flotilla.dev/v1alpha1",
    kind: "Experiment",
    metadata: { name: "e" },
    spec: { ...step({ templateType: "Suspend", deadline: "1s" }), ...spec },
  });

let dir = "";

function write(name: string, text = "", mode = 0o644): string {
  const path = join(dir, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  chmodSync(path, mode);
  return path;
}

before(() => {
  dir = realpathSync(mkdtempSync(join(tmpdir(), "consent-")));
  for (const name of ["mine/client.sh", "mine/.env", "examples/e.yaml"]) write(name);
  write("mine/key", "", 0o600);
  symlinkSync(write("outside"), join(dir, "mine/link"));
  symlinkSync(write("mine/e.yaml"), join(dir, "examples/link.yaml"));
});

after(() => rmSync(dir, { recursive: true }));

/** Resolves to what was shown. */
async function check(
  spec: object,
  { file = "mine/e.yaml", allowHostCommands = false, answer = "" } = {},
): Promise<string> {
  const cluster = new SimulatedCluster();
  cluster.seed(Pods, {
    metadata: { name: "agent", namespace: "default", labels: { app: "agent" } },
    spec: { hostPID: true },
  });
  cluster.seed(Pods, {
    metadata: { name: "debugged", namespace: "default", labels: { app: "debugged" } },
    spec: { ephemeralContainers: [{ ...container, securityContext: { privileged: true } }] },
  });

  let shown = "";
  const deps = {
    api: cluster.api,
    signal: cluster.interrupt.signal,
    print: (text: string) => (shown += text),
    prompt: async () => answer,
  };
  await requireConsent(
    write(file),
    readExperiment(toFile(spec), file),
    { allowHostCommands, install: { dist: join(dir, "dist") } },
    deps,
  );
  return shown;
}

test("every way to the host is shown and needs consent", async () => {
  const specs = [
    probe,
    { beforeFaults: [{ name: "b", command }] },
    { checks: [{ name: "c", command }] },
    job({}, "kube-system"),
    job({ hostPID: true }),
    job({ serviceAccountName: "admin" }),
    job({
      initContainers: [{ ...container, securityContext: { capabilities: { add: ["SYS_ADMIN"] } } }],
    }),
    task({ volumes: [{ name: "v", hostPath: { path: "/" } }] }),
    task({ container: { ...container, securityContext: { privileged: true } } }),
    step({
      templateType: "StatusCheck",
      statusCheck: {
        type: "HTTP",
        http: { url: "http://localhost/canary", method: "POST", criteria: { statusCode: "200" } },
      },
    }),
    step({ templateType: "Upgrade", upgrade: { to: "/canary" } }),
    workload({ image: undefined }),
    workload({ namespace: "kube-system" }),
    ...["../outside", join(dir, "outside"), "link", ".env", "key"].map((file) =>
      workload({ files: [file] }),
    ),
    role({ namespace: "kube-system" }),
    role({ labelSelector: "app=agent" }),
    role({ labelSelector: "app=debugged" }),
    step({ templateType: "HTTPChaos", deadline: "1s", httpChaos }),
    step({
      templateType: "Schedule",
      deadline: "9s",
      schedule: {
        schedule: "@every 2s",
        type: "HTTPChaos",
        httpChaos: { ...httpChaos, duration: "1s" },
      },
    }),
  ];

  for (const spec of specs) {
    await assert.rejects(check(spec), /--allow-host-commands/, JSON.stringify(spec));
    assert.match(await check(spec, { allowHostCommands: true }), /canary|outside|\.env|key/);
    await check(spec, { answer: "y" });
  }
});

test("a new field with a command must be added to findHostAccess", () => {
  const { properties } = JSON.parse(experimentJsonSchema()).properties.spec;
  const fields = Object.keys(properties).filter((name) =>
    JSON.stringify(properties[name]).includes('"command":'),
  );
  assert.deepEqual(fields.sort(), [
    "beforeFaults",
    "checks",
    "faults",
    "load",
    "roles",
    "steadyState",
    "workloads",
  ]);
});

test("a load's container only needs consent in kube-system", async () => {
  const load = (namespace: string) => ({
    load: [{ name: "own", container: { namespace, image: "curl", command: ["curl"] } }],
  });
  assert.equal(await check(load("shop")), "");
  await assert.rejects(check(load("kube-system")), /--allow-host-commands/);
});

test("what stays in ordinary pods needs no consent", async () => {
  assert.equal(
    await check({
      ...job({}),
      ...task({ volumes: [{ name: "v", emptyDir: {} }] }),
      ...workload({ files: ["client.sh"] }),
      ...role({}),
    }),
    "",
  );
});

test("only the files that really are in this installation's examples are trusted", async () => {
  await check(probe, { file: "examples/e.yaml" });
  for (const file of ["examples/link.yaml", "examples-2/e.yaml", "mine/examples/e.yaml"]) {
    await assert.rejects(check(probe, { file }), /--allow-host-commands/);
  }
});

test("an experiment can't set the variables that control a built-in client's process", () => {
  const workloads = [
    {
      name: "w",
      redis: { host: "$(NODE_OPTIONS)" },
      env: [{ name: "NODE_OPTIONS", value: "--import=evil" }],
    },
  ];
  const [spec = assert.fail()] = readExperiment(toFile({ workloads }), "e").spec.workloads;
  const pod = clientPod(spec, 0, { experiment: "e", name: "w", clusterDns: "" });
  assert.deepEqual(
    pod.spec?.containers[0]?.env?.map(({ name }) => name),
    ["FLOTILLA_CLIENT", "WORKLOAD_NODE_OPTIONS"],
  );

  const running = {
    name: "c",
    image: "",
    imageID: "",
    ready: true,
    restartCount: 0,
    containerID: "1",
    state: { running: {} },
  };
  assert.match(
    execCommand(spec, { ...pod, status: { containerStatuses: [running] } }).join(),
    /"host":"\$\(WORKLOAD_NODE_OPTIONS\)"/,
  );
});
