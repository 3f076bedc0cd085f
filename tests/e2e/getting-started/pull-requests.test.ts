// Types the commands of docs/guides/pull-requests.md, in a repository with a chart and a Dockerfile.
// Requires: root, docker
import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { shellQuote } from "@flotilla/base";
import { helm } from "@flotilla/testing/clients.ts";
import { TestCluster } from "../../support/cluster.ts";
import { BUSYBOX, buildBusybox } from "../../support/images.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import { readBlocks } from "./guide.ts";

/** Replaces the guide's image, so that the test can't overwrite one of the host's. */
const IMAGE = `registry.example.com/flotilla-test-${process.pid}`;

const FILES = {
  Dockerfile: `FROM ${BUSYBOX}
COPY index.html /www/
CMD ["sh", "-c", "trap 'exit 0' TERM; httpd -f -h /www & wait"]
`,
  "index.html": "old\n",
  "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
  "chart/values.yaml": "image: {tag: latest}\nreplicas: 1\n",
  "chart/production.yaml": "replicas: 2\n",
  "chart/templates/shop.yaml": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      terminationGracePeriodSeconds: 10
      containers:
      - name: shop
        image: ${IMAGE}:{{ .Values.image.tag }}
        envFrom: [{secretRef: {name: from-the-vault}}]
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 1}
        lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {type: NodePort, selector: {app: shop}, ports: [{port: 80}]}
`,
};

test("the commands of the guide check the upgrade from the main branch", async (t) => {
  const cluster = new TestCluster("guide-pr");
  t.after(async () => {
    await cluster.destroy();
    await run("docker", ["rmi", `${IMAGE}:old`, `${IMAGE}:new`]);
  });
  await buildBusybox();

  const repository = join(cluster.home, "shop");
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(repository, path)), { recursive: true });
    writeFileSync(join(repository, path), text);
  }
  const env = {
    ...cluster.environment,
    PATH: `${ROOT}:${dirname(helm())}:${process.env["PATH"]}`,
  };
  const shell = (script: string) =>
    ok("sh", ["-ec", `cd ${shellQuote(repository)}\n${script}`], { env, timeoutMs: 900_000 });
  const type = (heading: string) =>
    shell(
      readBlocks("guides/pull-requests.md", heading)
        .join("\n")
        .replaceAll("registry.example.com/shop", IMAGE),
    );
  await shell(`git init --quiet --initial-branch=main && git add .
    git -c user.name=test -c user.email=test@example.com commit --quiet --message=old
    echo new > index.html`);

  await type("1. Write a check file");
  assert.ok(existsSync(join(repository, "check.yaml")));
  assert.match(await type("2. Check an upgrade"), /^PASSED/m);
});
