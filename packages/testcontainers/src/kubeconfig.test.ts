import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { getCaCertificate, getPort, withServer } from "./kubeconfig.ts";

const INSIDE = `
apiVersion: v1
clusters:
  - name: a
    cluster:
      server: https://127.0.0.1:6443
      certificate-authority-data: Y2E=
      extensions: [{ name: flotilla.dev/grpc, extension: { servers: ["172.30.0.11:6444"] } }]
`;
const clusterFor = (host: string) => parse(withServer(INSIDE, host, 32768)).clusters[0].cluster;

test("a kubeconfig for the host has the published port, and no container-internal addresses", () => {
  assert.deepEqual(clusterFor("localhost"), {
    server: "https://localhost:32768",
    "certificate-authority-data": "Y2E=",
  });
});

test("for remote hosts, tls-server-name is set to a name in the certificate", () => {
  assert.equal(clusterFor("docker.example.org")["tls-server-name"], "localhost");
});

test("the API server's container port and CA are read from the cluster's kubeconfig", () => {
  assert.equal(getPort(INSIDE), 6443);
  assert.equal(getCaCertificate(INSIDE), "ca");
});
