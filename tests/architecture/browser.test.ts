import assert from "node:assert/strict";
import { test } from "node:test";
import { missingNodeApis } from "@flotilla/testing/programs.ts";

/**
 * The Node.js APIs that the playground's bundle still refers to. They are never called in a
 * browser, since they are for real sockets, files and certificates. The list may only shrink:
 * inject such dependencies, or move them to separate files.
 */
const UNSHIMMED_APIS = {
  crypto: "X509Certificate createCipheriv createDecipheriv createPrivateKey createPublicKey sign",
  fs: "close createReadStream createWriteStream existsSync fstatSync ftruncate mkdirSync openSync readFileSync readdirSync write",
  "fs/promises": "readdir rename rm",
  http: "request",
  https: "request",
  net: "Socket",
  path: "basename extname",
  stream: "Transform Writable",
  "stream/promises": "pipeline",
  tls: "checkServerIdentity createSecureContext",
};
/** Libraries and lazy imports refer to these modules in their entirety. */
const ENTIRE_MODULES = new Set(["util", "zlib"]);

test("the playground uses only Node.js APIs that have a shim", () => {
  const named = missingNodeApis()
    .map((name) => name.split(".") as [string, string])
    .filter(([module]) => !ENTIRE_MODULES.has(module));
  const lists = [...Map.groupBy(named, ([module]) => module)].map(([module, all]) => [
    module,
    all.map(([, name]) => name).join(" "),
  ]);
  assert.deepEqual(Object.fromEntries(lists), UNSHIMMED_APIS);
});
