import assert from "node:assert/strict";
import { test } from "node:test";
import { Certificates } from "./certificates.ts";

test("an empty serving certificate or key is rejected", async () => {
  const notEmpty = import.meta.filename;
  await assert.rejects(
    Certificates.read({ cert: "/dev/null", key: notEmpty, ca: undefined }),
    /--tls-cert-file is empty/,
  );
  await assert.rejects(
    Certificates.read({ cert: notEmpty, key: "/dev/null", ca: undefined }),
    /--tls-private-key-file is empty/,
  );
});
