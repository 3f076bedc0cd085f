// Requires: linux, openssl
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { createServer } from "node:tls";
import { reachableHost } from "./reachable.ts";

const dir = mkdtempSync(join(tmpdir(), "flotilla-reachable-"));
after(() => rmSync(dir, { recursive: true }));

/** Creates a self-signed certificate for "localhost". */
function certificate(name: string): { cert: string; key: string } {
  const cert = join(dir, `${name}.crt`);
  const key = join(dir, `${name}.key`);
  const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
  const names = ["-subj", `/CN=${name}`, "-addext", "subjectAltName=DNS:localhost"];
  execFileSync("openssl", ["req", "-x509", ...curve, ...names, "-keyout", key, "-out", cert], {
    stdio: "ignore",
  });
  return { cert: readFileSync(cert, "utf8"), key: readFileSync(key, "utf8") };
}

test("an address is reachable only if the cluster listens there, not another process", async (t) => {
  const cluster = certificate("cluster");
  const other = certificate("other");
  const server = createServer(cluster, (socket) => socket.on("error", () => {}));
  await once(server.listen(0, "127.0.0.2"), "listening");
  t.after(() => server.close());
  const { port } = server.address() as AddressInfo;
  const first = (ca: string) => reachableHost(["127.0.0.3", "127.0.0.2"], port, ca);
  assert.equal(await first(cluster.cert), "127.0.0.2");
  assert.equal(await first(other.cert), undefined);
});
