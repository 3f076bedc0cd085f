import assert from "node:assert/strict";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { removeTree } from "@flotilla/process";
import { readPluginSettings } from "./config-file.ts";
import { podSecurity } from "./pod-security/pod-security.ts";
import { admit, MemoryStore } from "./testing/fixture.ts";

const dir = mkdtempSync(join(tmpdir(), "admission-"));
after(() => removeTree(dir));

/** The file of the Kubernetes tutorial "Apply Pod Security Standards at the Cluster Level". */
const FILE = (configuration: string) => `
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  ${configuration}`;
const CONFIGURATION = `{
    apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration,
    defaults: {enforce: baseline, enforce-version: latest, audit: restricted, warn: restricted},
    exemptions: {usernames: [root], runtimeClasses: [sandboxed], namespaces: [kube-system]}}`;

const settings = (text: string) => {
  const path = join(dir, "admission.yaml");
  writeFileSync(path, text);
  return readPluginSettings(path);
};

test("PodSecurity reads its defaults and exemptions inline or from a referenced file", async () => {
  writeFileSync(join(dir, "own.yaml"), CONFIGURATION);
  const own = await settings(FILE("path: own.yaml"));
  assert.deepEqual(await settings(FILE(`configuration: ${CONFIGURATION}`)), own);
  assert.deepEqual(own.podSecurity.defaults.audit, { level: "restricted", minor: "latest" });

  const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
  const store = new MemoryStore()
    .seed("namespaces", { metadata: { name: "ns" } })
    .seed("namespaces", { metadata: { name: "free", labels } });
  const plugin = podSecurity({ store, settings: own });
  const admissionResult = (what: object, spec: object = {}) => {
    const containers = [{ name: "c", image: "i", securityContext: { privileged: true } }];
    return admit(
      plugin,
      { resource: "pods", ...what },
      { metadata: { name: "x" }, spec: { containers, ...spec } },
    );
  };
  assert.match(await admissionResult({}), /violates PodSecurity "baseline:latest": privileged/);
  assert.equal(await admissionResult({ namespace: "free" }), "", "a label replaces the default");
  const annotations: Record<string, string> = {};
  assert.equal(await admissionResult({ namespace: "kube-system", annotations }), "");
  assert.deepEqual(annotations, { "pod-security.kubernetes.io/exempt": "namespace" });
  assert.equal(await admissionResult({ user: { name: "root", groups: [] } }), "");
  assert.equal(await admissionResult({}, { runtimeClassName: "sandboxed" }), "");
});

test("invalid files and unsupported plugin settings are rejected", async () => {
  await assert.rejects(
    settings(FILE("configuration: {kind: PodSecurityConfiguration}")),
    /apiVersion: Required value/,
  );
  const unknown = FILE(`configuration: ${CONFIGURATION.replace("baseline", "strict")}`);
  await assert.rejects(settings(unknown), /defaults\.enforce: Unsupported value: "strict"/);
  await assert.rejects(
    settings(FILE("path: own.yaml").replace("PodSecurity", "EventRateLimit")),
    /plugins\[0\]\.name: Unsupported value/,
  );
});
