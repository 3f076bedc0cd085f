import assert from "node:assert/strict";
import { join } from "node:path";
import type { TestEntry } from "@flotilla/oci/testing/images.ts";
import { until } from "@flotilla/testing";
import { type Addon, checkOut } from "./addon.ts";
import { fetchDebian, fetchProgram } from "./images.ts";

const VERSION = "3.4.3";
const IMAGE = `quay.io/argoproj/argocd:v${VERSION}`;
const MANIFESTS = { repository: "argoproj/argo-cd", tag: `v${VERSION}`, directory: "manifests" };
/** The binary acts as the component whose name it is called by. */
const COMPONENTS = [
  "server",
  "repo-server",
  "application-controller",
  "applicationset-controller",
  "notifications",
];

/** A Git server, and an Application that follows its repository. */
const APPLICATION = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: git}
spec:
  selector: {matchLabels: {app: git}}
  template:
    metadata: {labels: {app: git}}
    spec:
      containers:
        - name: git
          image: ${IMAGE}
          args: [sh, -c, "git init -b main /tmp/app && exec git daemon --export-all --base-path=/tmp"]
---
apiVersion: v1
kind: Service
metadata: {name: git}
spec: {selector: {app: git}, ports: [{port: 9418}]}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: app, finalizers: [resources-finalizer.argocd.argoproj.io]}
spec:
  project: default
  source: {repoURL: "git://git.argocd/app", path: ., targetRevision: main}
  destination: {server: "https://kubernetes.default.svc", namespace: default}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
`;

const LIST_SYNCED = ["get", "deploy", "--namespace=default", "--selector=from=git", "-o", "name"];

export const argoCd: Addon = {
  namespace: "argocd",

  async getImages() {
    const rootfs = await fetchDebian();
    const links = COMPONENTS.map(
      (name): TestEntry => [
        { name: `usr/local/bin/argocd-${name}`, type: "symlink", linkname: "argocd" },
      ],
    );
    return {
      [IMAGE]: {
        rootfs,
        files: [await fetchProgram(`argocd-cli=${VERSION}`, "argocd"), ...links],
        config: { Entrypoint: ["tini", "--"], User: "999" },
        env: ["ARGOCD_GPG_ENABLED=false"],
      },
      "public.ecr.aws/docker/library/redis:8.2.3-alpine": {
        rootfs,
        config: { Entrypoint: ["redis-server"] },
      },
    };
  },

  async install(cluster) {
    const file = join(await checkOut(cluster, MANIFESTS), "install.yaml");
    await cluster.kubectl("apply", "--server-side", "-f", file);
    // Only single sign-on needs Dex.
    await cluster.kubectl("scale", "deploy/argocd-dex-server", "--replicas=0");
    await cluster.kubectl("rollout", "status", "deploy,statefulset", "--timeout=5m");
    await cluster.apply(APPLICATION);
  },

  async use(cluster, unique) {
    const labels = { app: unique, from: "git" };
    const container = { name: "app", image: IMAGE, args: ["sleep", "infinity"] };
    const manifest = JSON.stringify({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: unique, labels },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    });
    const commit = `cd /tmp/app; echo "$0" >app.json; git add .
      git diff --cached --quiet || git -c user.name=test -c user.email=test@example.com commit -m change`;
    const refresh = [
      "annotate",
      "--overwrite",
      "application/app",
      "argocd.argoproj.io/refresh=normal",
    ];

    await until(
      async () => {
        await cluster.fastKubectl("exec", "deploy/git", "--", "sh", "-ec", commit, manifest);
        await cluster.fastKubectl(...refresh);

        const { sync, health, conditions } = (await cluster.json("get", "application/app")).status;
        assert.deepEqual(
          [sync.status, health.status, conditions],
          ["Synced", "Healthy", undefined],
        );
        assert.equal(await cluster.fastKubectl(...LIST_SYNCED), `deployment.apps/${unique}\n`);
      },
      0,
      5000,
    );
  },

  async uninstall(cluster) {
    await cluster.kubectl("delete", "application/app", "--timeout=3m");
    assert.equal(await cluster.kubectl(...LIST_SYNCED), "");

    await cluster.kubectl("delete", "-f", join(await checkOut(cluster, MANIFESTS), "install.yaml"));
  },
};
