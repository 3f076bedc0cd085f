import assert from "node:assert/strict";
import { test } from "node:test";
import { parse } from "yaml";
import { httpsUrl, withServer } from "./kubeconfig-server.ts";

test("a kubeconfig for another address sets tls-server-name", () => {
  const original =
    "clusters:\n  - name: a\n    cluster:\n      certificate-authority-data: QQ==\n      server: https://127.0.0.1:6443\n";
  assert.deepEqual(parse(withServer(original, "https://flotilla.school:6443")).clusters, [
    {
      name: "a",
      cluster: {
        "certificate-authority-data": "QQ==",
        server: "https://flotilla.school:6443",
        "tls-server-name": "localhost",
      },
    },
  ]);
});

test("only https URLs are accepted", () => {
  assert.equal(httpsUrl("https://a:6443"), "https://a:6443");
  for (const invalid of ["a:6443", "http://a", ""]) {
    assert.throws(() => httpsUrl(invalid), /https:\/\//, invalid);
  }
});
