import assert from "node:assert/strict";
import { test } from "node:test";
import { getCiphers } from "node:tls";
import { parseFlags } from "./flags.ts";
import { readTlsPolicy, TLS_POLICY_FLAGS } from "./tls-policy.ts";

const read = (...argv: string[]) => readTlsPolicy(parseFlags(TLS_POLICY_FLAGS, argv));

test("Go's names of cipher suites become OpenSSL's", () => {
  const suites = [
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
    "TLS_RSA_WITH_AES_256_CBC_SHA",
  ];
  const names = read(`--tls-cipher-suites=${suites}`).ciphers?.toLowerCase().split(":") ?? [];

  assert.equal(names.filter((name) => !name.startsWith("tls_")).length, suites.length);
  for (const name of names) assert.ok(getCiphers().includes(name), name);
  assert.deepEqual(read(), {});
});

test("unknown suites, old versions and suites that rule out HTTP/2 are refused", () => {
  const onlyStrong = "--tls-cipher-suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384";
  assert.throws(() => read("--tls-cipher-suites=TLS_RSA_WITH_RC4_128_SHA"), /not supported/);
  assert.throws(() => read("--tls-min-version=VersionTLS10"), /VersionTLS12/);
  assert.throws(() => read(onlyStrong), /HTTP.2-required/);
  assert.equal(read(onlyStrong, "--tls-min-version=VersionTLS13").minVersion, "TLSv1.3");
});
