import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CertificateSigningRequests } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { loadKubeconfig } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/fake-client.ts";
import { createCa, parseCsr, signCsr } from "@flotilla/pki";
import { systemClock } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { bootstrap } from "./bootstrap.ts";

test("bootstrap requests a certificate, waits for it, and writes a kubeconfig that uses it", async () => {
  const dir = mkdtempSync(join(tmpdir(), "kubelet-bootstrap-"));
  const random = seededRandom(1);
  const ca = createCa("kubernetes", { nowMs: Date.now(), random });
  const api = new FakeApiClient(systemClock);
  const config = {
    server: "https://cp1:6443",
    grpcServers: ["cp1:6444"],
    tls: { ca: ca.cert },
    credentials: { kind: "token" as const, token: "abcdef.0123456789abcdef" },
  };
  const paths = { kubeconfig: join(dir, "kubelet.conf"), certDirectory: join(dir, "pki") };
  const deps = { clock: systemClock, random, log: silentLogger, connect: () => api };

  const done = bootstrap(deps, config, paths, "w1", new AbortController().signal);
  const request = await eventually("the request", () => api.all(CertificateSigningRequests)[0]);
  assert.equal(request.spec.signerName, "kubernetes.io/kube-apiserver-client-kubelet");
  const csr = Buffer.from(request.spec.request, "base64").toString();
  assert.deepEqual(parseCsr(csr).subject, {
    commonName: "system:node:w1",
    organizations: ["system:nodes"],
  });

  const cert = signCsr(ca, csr, { usages: ["client"] }, { nowMs: Date.now(), random });
  const status = { certificate: Buffer.from(cert).toString("base64") };
  await api.patch(
    CertificateSigningRequests,
    request.metadata.name!,
    { type: "merge", body: { status } },
    { subresource: "status" },
  );
  await done;

  const written = loadKubeconfig(paths.kubeconfig, (path) => readFileSync(path, "utf8"));
  assert.equal(written.server, "https://cp1:6443");
  assert.deepEqual(written.grpcServers, ["cp1:6444"]);
  assert.ok(written.tls.cert?.includes("BEGIN CERTIFICATE"));
  assert.ok(written.tls.key?.includes("BEGIN PRIVATE KEY"));
  rmSync(dir, { recursive: true });
});
