import assert from "node:assert/strict";
import { test } from "node:test";
import { leftOfNode } from "@flotilla/testing/programs.ts";

/**
 * What the cluster in a browser's tab still names of Node's modules. Nothing calls it there, since it belongs to sockets, files and
 * certificates of real machines. The list may only become shorter: hand such things in, or put them into files of their own.
 */
const ONLY_ON_MACHINES = {
  crypto: "X509Certificate createCipheriv createDecipheriv createPrivateKey createPublicKey sign",
  fs: "close createReadStream createWriteStream existsSync fstatSync ftruncate mkdirSync openSync readFileSync readdirSync write",
  "fs/promises": "readdir rename rm",
  http: "request",
  https: "request",
  net: "Socket connect",
  path: "basename extname",
  stream: "Transform Writable",
  "stream/promises": "pipeline",
  tls: "checkServerIdentity connect createSecureContext",
};
/** Libraries and lazy imports name these as a whole. */
const WHOLE = new Set(["util", "zlib"]);

test("the cluster in a browser's tab needs nothing of Node but what has a stand-in", () => {
  const named = leftOfNode()
    .map((name) => name.split(".") as [string, string])
    .filter(([module]) => !WHOLE.has(module));
  const lists = [...Map.groupBy(named, ([module]) => module)].map(([module, all]) => [module, all.map(([, name]) => name).join(" ")]);
  assert.deepEqual(Object.fromEntries(lists), ONLY_ON_MACHINES);
});
