import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfigMaps } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import type { ClientConfig } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { caCertHash, createCa, detachedSignature, kubeconfigYaml } from "@flotilla/pki";
import { FakeClock } from "@flotilla/testing";
import { discover } from "./discovery.ts";

const token = { id: "abcdef", secret: "0123456789abcdef" };
const ca = createCa("kubernetes", { nowMs: Date.UTC(2026, 0, 1), random: seededRandom(1) }).cert;
const server = "https://10.0.0.1:6443";
const kubeconfig = kubeconfigYaml({
  clusterName: "",
  server,
  caCert: ca,
  user: "",
  credentials: { token: "" },
});
const signed = { kubeconfig, "jws-kubeconfig-abcdef": detachedSignature(kubeconfig, token) };

/** Runs discovery against a ConfigMap with this data, advancing the clock until it finishes. */
async function run(
  data: Record<string, string>,
  hashes: string[] = [caCertHash(ca)],
  whenTrusted = data,
) {
  const clock = new FakeClock();
  const requests: ClientConfig["tls"][] = [];
  const connect = ({ tls }: ClientConfig) => {
    requests.push(tls);
    const api = new FakeApiClient(clock);
    api.seed(ConfigMaps, {
      metadata: { name: "cluster-info", namespace: "kube-public" },
      data: tls.ca ? whenTrusted : data,
    });
    return api;
  };
  const result = discover(
    { clock, connect },
    { endpoint: "10.0.0.1:6443", token, hashes, timeoutMs: 10_000 },
  );
  result.catch(() => {});
  await clock.advanceAsync(20_000);
  return { found: await result, requests };
}

test("verifies the token's signature, then refetches cluster-info with the discovered CA", async () => {
  const { found, requests } = await run(signed);
  assert.deepEqual(found, { server, ca });
  assert.deepEqual(requests, [{ insecureSkipVerify: true }, { ca }]);
  assert.equal(
    (await run(signed, [])).requests.length,
    1,
    "without a hash, the signature alone counts",
  );
});

test("rejects invalid input with kubeadm's messages", async () => {
  const wrongHash = `sha256:${"0".repeat(64)}`;
  const { "jws-kubeconfig-abcdef": _, ...unsigned } = signed;
  const cases: [Parameters<typeof run>, RegExp][] = [
    [
      [unsigned],
      /^could not find a JWS signature in the cluster-info ConfigMap for token ID "abcdef"$/,
    ],
    [
      [{ ...signed, kubeconfig: `${kubeconfig}\n` }],
      /^failed to verify JWS signature of received cluster info object, can't trust this API Server$/,
    ],
    [
      [signed, [wrongHash]],
      /^cluster CA found in cluster-info ConfigMap is invalid: none of the public keys "sha256:[0-9a-f]{64}" are pinned$/,
    ],
    [
      [signed, ["md5:00"]],
      /^invalid discovery token CA certificate hash: unknown hash format "md5"\. Known format\(s\) are: sha256$/,
    ],
    [[signed, ["sha256:00"]], /expected a 32 byte SHA-256 hash, found 1 bytes$/],
    [
      [signed, undefined, { ...signed, kubeconfig: "other" }],
      /^the second kubeconfig from the cluster-info ConfigMap \(using validated TLS\) was different/,
    ],
  ];

  for (const [args, message] of cases) {
    await assert.rejects(
      run(...args),
      ({ message: text }: Error) => message.test(text) || assert.fail(text),
    );
  }
});
