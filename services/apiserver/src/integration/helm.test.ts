import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { helm, kubectl } from "@flotilla/testing/clients.ts";
import { parseAllDocuments } from "yaml";
import { Harness } from "./harness.ts";

const run = promisify(execFile);
const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));
const CLASS = ["--set", "classroom.enabled=true,ingress.enabled=true"];

const FILES = {
  "Chart.yaml": "apiVersion: v2\nname: shop\nversion: 0.1.0\nkubeVersion: '>= 1.36.0-0'\n",
  "values.yaml": "replicas: 1\n",
  "crds/sizes.yaml": `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: sizes.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: sizes, kind: Size}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
`,
  "templates/all.yaml": `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: nginx}]}}
---
apiVersion: example.com/v1
kind: Size
metadata: {name: small}
`,
};

describe("Helm 4", () => {
  const harness = new Harness();
  before(async () => {
    await harness.start(1);
    for (const [path, text] of Object.entries(FILES)) {
      const file = join(harness.dir, "shop", path);
      mkdirSync(join(file, ".."), { recursive: true });
      writeFileSync(file, text);
    }
  });
  after(() => harness.stop());

  /** Returns Helm's output, both stdout and stderr. */
  async function helmOutput(...args: string[]): Promise<string> {
    const config = ["--kubeconfig", join(harness.dir, "kubeconfig"), "--kube-context", "admin-0"];
    const env = { PATH: "/usr/bin:/bin", HOME: harness.dir };
    const { stdout, stderr } = await run(helm(), [...args, ...config], { env });
    return stdout + stderr;
  }
  const replicas = async () =>
    (
      await harness.kubectl(kubectl(), [
        "get",
        "deployment",
        "web",
        "--ignore-not-found",
        "-o",
        "jsonpath={.spec.replicas}",
      ])
    ).stdout;

  test("the Flotilla chart installs as a single cluster and as a classroom", async () => {
    const chart = join(ROOT, "deploy/helm/flotilla");
    const output = [
      await helmOutput("install", "one", chart),
      await helmOutput("install", "class", chart, ...CLASS),
    ];
    assert.match(output[0]!, /statefulset\/one-flotilla/);
    assert.match(output[1]!, /-o go-template='\{\{range \.items}}.*\{\{"\\n"}}\{\{end}}'$/m);
    assert.doesNotMatch(output.join(""), /warning|deprecated/i);
  });

  test("only the classroom's controller may connect to the pods of students", async () => {
    const rendered = await helmOutput(
      "template",
      "class",
      join(ROOT, "deploy/helm/flotilla"),
      ...CLASS,
    );
    const objects = parseAllDocuments(rendered).map((document) => document.toJS());
    const getSpec = (kind: string) => objects.find((object) => object?.kind === kind)?.spec;
    const student = (operator: string) => [{ key: "flotilla.dev/student", operator }];
    const controller = {
      matchLabels: getSpec("Deployment").template.metadata.labels,
      matchExpressions: student("DoesNotExist"),
    };
    assert.deepEqual(getSpec("NetworkPolicy"), {
      podSelector: { matchExpressions: student("Exists") },
      policyTypes: ["Ingress"],
      ingress: [{ from: [{ podSelector: controller }], ports: [{ port: 7069, protocol: "TCP" }] }],
    });
  });

  test("deploy/kubernetes.yaml is what the chart renders", async () => {
    const file = join(ROOT, "deploy/kubernetes.yaml");
    const text = readFileSync(file, "utf8");
    const begin = text.indexOf("\n---\n");
    const options = [
      "--namespace=flotilla",
      "--no-hooks",
      "--set=removal=kubectl delete namespace flotilla",
    ];
    const rendered = await helmOutput(
      "template",
      "flotilla",
      join(ROOT, "deploy/helm/flotilla"),
      ...options,
    );
    const expected = `${text.slice(0, begin)}\n${rendered.trimEnd()}\n`;
    if (process.env["UPDATE_TESTDATA"]) writeFileSync(file, expected);
    assert.equal(
      process.env["UPDATE_TESTDATA"] ? expected : text,
      expected,
      "write it again: UPDATE_TESTDATA=1 npm test -- services/apiserver/src/integration/helm.test.ts",
    );
  });

  test("a chart is installed, upgraded, rolled back and uninstalled without warnings", async () => {
    const chart = join(harness.dir, "shop");
    const output = [await helmOutput("install", "shop", chart)];
    assert.equal(await replicas(), "1");
    output.push(await helmOutput("upgrade", "shop", chart, "--set", "replicas=3"));
    assert.equal(await replicas(), "3");
    output.push(await helmOutput("rollback", "shop", "1"));
    assert.equal(await replicas(), "1");
    assert.match(await helmOutput("history", "shop"), /Rollback to 1/);
    output.push(await helmOutput("uninstall", "shop"));
    assert.equal(await replicas(), "");
    assert.doesNotMatch(output.join(""), /warning|deprecated/i);
  });
});
