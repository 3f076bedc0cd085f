// Requires: linux, openssl
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, get, type RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import type { SecureVersion } from "node:tls";
import { systemClock } from "@flotilla/process";
import { ExtensionAgent } from "./extension-agent.ts";

const HOST = "hook.default.svc";
const NAMED = `subjectAltName=DNS:${HOST}`;
const CA = "basicConstraints=CA:TRUE";
const UNKNOWN = /certificate signed by unknown authority/;

const cwd = mkdtempSync(join(tmpdir(), "flotilla-certificates-"));
after(() => rmSync(cwd, { recursive: true }));
const read = (file: string) => readFileSync(join(cwd, file), "utf8");

/** Creates a certificate as Knative does: all have the same subject, and none names its CA's key. */
function create(name: string, issuer: string | undefined, ...extensions: string[]): string {
  const args = [
    "req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1",
    name === "sha1" ? "-sha1" : "-sha256",
    `-subj /CN=${HOST} -keyout ${name}.key -out ${name}`,
    ...(issuer ? [`-CA ${issuer} -CAkey ${issuer}.key`] : []),
    ...["authorityKeyIdentifier=none", ...extensions].map((each) => `-addext ${each}`),
  ];
  execFileSync("openssl", args.join(" ").split(" "), { cwd, stdio: "pipe" });
  return name;
}

/** Resolves to "ok", or to the error of a request that the server has not received. */
async function call(name: string, options: RequestOptions = {}): Promise<string> {
  let isReceived = false;
  const server = createServer({ cert: read(name), key: read(`${name}.key`) }, (_, response) => {
    isReceived = true;
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");

  const { port } = server.address() as AddressInfo;
  const agent = new ExtensionAgent(systemClock, {});
  const request = get({
    host: "127.0.0.1",
    port,
    servername: HOST,
    ca: read("ca"),
    agent,
    ...options,
  });
  const outcome = await once(request, "response").then(() => "ok", String);

  agent.destroy();
  await once(server.close(), "close");
  assert.equal(isReceived, outcome === "ok");
  return outcome;
}

create("ca", undefined, CA);
create("server", "ca", NAMED);

test("a certificate may have the subject of its CA", async () => {
  assert.equal(await call("server"), "ok");
});

test("a server that only claims the CA's subject gets no request, unless verification is off", async () => {
  const forged = create("forged", create("other-ca", undefined, CA), NAMED);

  for (const maxVersion of ["TLSv1.2", "TLSv1.3"] satisfies SecureVersion[]) {
    assert.match(await call(forged, { maxVersion }), UNKNOWN);
  }
  assert.match(await call(create("self-signed", undefined, NAMED)), UNKNOWN);
  assert.match(await call(create("by-server", "server", NAMED), { ca: read("server") }), UNKNOWN);
  assert.equal(await call(forged, { rejectUnauthorized: false }), "ok");
});

test("its name, usage, dates and digest must still be right", async (t) => {
  assert.match(await call(create("sha1", "ca", NAMED)), UNKNOWN);
  assert.match(await call("server", { servername: "other" }), /does not match/);
  assert.match(
    await call(create("client", "ca", NAMED, "extendedKeyUsage=clientAuth")),
    /incompatible key usage/,
  );

  const limited = create("limited", undefined, CA, "nameConstraints=permitted;DNS:example.com");
  assert.match(await call(create("outside", limited, NAMED), { ca: read(limited) }), UNKNOWN);

  t.mock.method(systemClock, "now", () => Date.now() + 2 * 86_400_000);
  assert.notEqual(await call("server"), "ok");
});

test("a Common Name alone is refused, as in Go", async () => {
  assert.match(await call("ca"), /relies on legacy Common Name field/);
});
