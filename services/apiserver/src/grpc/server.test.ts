import assert from "node:assert/strict";
import { createHash, X509Certificate } from "node:crypto";
import { after, before, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { createCa, createClusterCas, issue, type KeyPair } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { Channel, Code, grpcToApiStatus, hotPathDial, type RunningServer } from "@flotilla/rpc";
import {
  ApiService,
  DeleteCollectionRequest,
  GetRequest,
  ListRequest,
  WriteRequest,
} from "@flotilla/rpc/api";
import { ANONYMOUS } from "../authn/authenticator.ts";
import { RequestMetrics } from "../http/metrics.ts";
import type { Call } from "../request/call.ts";
import { Certificates } from "../tls/certificates.ts";
import { withBoundedRequests } from "./request-limits.ts";
import { startGrpc } from "./server.ts";

const env = { nowMs: Date.now(), random: systemRandom };
const { ca } = createClusterCas(env);
const unknownCa = createCa("stranger", env);
const subject = { commonName: "jane", organizations: ["dev"] };
const rejections: unknown[] = [];
const log = {
  ...silentLogger,
  error(message: string, fields?: object) {
    if (message === "Unable to authenticate the request") rejections.push(fields);
  },
};
const deps = { clock: systemClock, random: systemRandom, log };

let server: RunningServer;
let certificates: Certificates;
const calls: Call[] = [];
before(async () => {
  const pair = issue(
    ca,
    { subject: { commonName: "server" }, altNames: ["127.0.0.1"], usages: ["server"] },
    env,
  );
  certificates = new Certificates(deps, { cert: "", key: "", ca: "" }, { ...pair, ca: ca.cert });

  const handler = async (call: Call) => {
    calls.push(call);
    throw Object.assign(new Error("no"), {
      status: { kind: "Status", code: 404, reason: "NotFound", message: "no" },
    });
  };

  server = await startGrpc(
    { ...deps, metrics: new RequestMetrics(systemClock, () => true) },
    { address: "127.0.0.1:0", tlsPolicy: {} },
    certificates,
    {
      handle: handler,
      authenticate: async ({ credentials }) =>
        credentials.bearerToken === "good" ? { name: "jane", groups: [] } : ANONYMOUS,
    },
  );
});
after(() => server.stop());

/**
 * Sends a request with this certificate and token, and returns the credentials that the server
 * passes on.
 */
async function captureCredentials(pair?: KeyPair, authorization?: string) {
  const channel = new Channel(`https://127.0.0.1:${server.port}`, {
    clock: systemClock,
    dial: hotPathDial,
    userAgent: "test",
    tls: { ca: ca.cert, ...pair },
  });
  const request = GetRequest.create({
    ref: { version: "v1", resource: "pods", namespace: "ns", name: "a" },
  });
  const error = await channel
    .call(ApiService.get, request, { authorization })
    .catch((error) => error);
  channel.close();
  assert.ok(grpcToApiStatus(error), `${error}`);
  return calls.pop()!;
}

test("a caller is identified by its certificate or token, and a certificate of an unknown CA is rejected", async () => {
  const pair = issue(ca, { subject, usages: ["client"] }, env);
  const jane = await captureCredentials(pair);
  const fingerprint = createHash("sha256").update(new X509Certificate(pair.cert).raw).digest("hex");
  const notAfterMs = new X509Certificate(pair.cert).validToDate.getTime();
  assert.deepEqual(jane.credentials, {
    certificate: { commonName: "jane", organizations: ["dev"], fingerprint, notAfterMs },
  });
  assert.deepEqual(
    [jane.userAgent, jane.uri, jane.sourceIps],
    ["test", "/api/v1/namespaces/ns/pods/a", ["127.0.0.1"]],
  );
  assert.deepEqual((await captureCredentials(undefined, "Bearer abc")).credentials, {
    bearerToken: "abc",
  });
  assert.deepEqual(
    (await captureCredentials(issue(unknownCa, { subject, usages: ["client"] }, env))).credentials,
    { badCertificate: true },
  );
  assert.deepEqual(rejections, [
    { error: "failed to verify its certificate: UNABLE_TO_VERIFY_LEAF_SIGNATURE" },
  ]);
});

test("requests for whole collections have no name, so that a role for one name doesn't allow them", async () => {
  const channel = new Channel(`https://127.0.0.1:${server.port}`, {
    clock: systemClock,
    dial: hotPathDial,
    userAgent: "test",
    tls: { ca: ca.cert },
  });
  const ref = { version: "v1", resource: "secrets", namespace: "ns", name: "a" };
  await channel.call(ApiService.list, ListRequest.create({ ref })).catch(() => {});
  await channel
    .call(ApiService.deleteCollection, DeleteCollectionRequest.create({ ref }))
    .catch(() => {});
  channel.close();
  const toRest = calls.splice(0).map(({ info }) => [info.verb, info.name]);
  assert.deepEqual(toRest, [
    ["list", ""],
    ["deletecollection", ""],
  ]);
});

/** Sends a Create request. Returns its error, and the call if it has reached the handler. */
async function create(request: Partial<WriteRequest>, authorization?: string) {
  const channel = new Channel(`https://127.0.0.1:${server.port}`, {
    clock: systemClock,
    dial: hotPathDial,
    tls: { ca: ca.cert },
  });
  const error = await channel
    .call(ApiService.create, WriteRequest.create(request), { authorization })
    .catch((error) => error);
  channel.close();
  return { error, call: calls.pop() };
}

test("a large request is read only from an authenticated caller, and only up to the size limit of REST", async () => {
  const object = Buffer.alloc(3 << 20, "x");
  const anonymous = await create({ object });
  assert.deepEqual([grpcToApiStatus(anonymous.error)?.code, anonymous.call], [401, undefined]);
  const { call } = await create({ object }, "Bearer good");
  assert.ok(object.equals(await call!.body()));
  const tooLarge = await create({ object: Buffer.alloc(4 << 20) }, "Bearer good");
  assert.deepEqual([tooLarge.error.code, tooLarge.call], [Code.RESOURCE_EXHAUSTED, undefined]);
});

test("a request with very many fields is rejected before it is decoded", async () => {
  const { error, call } = await create({ dryRun: Array(1000).fill("All") }, "Bearer good");
  assert.deepEqual([error.code, call], [Code.INVALID_ARGUMENT, undefined]);
});

test("fields can't be hidden from that count behind a tag of more than 32 bits", () => {
  const overlongRefTag = [0x8a, 0x80, 0x80, 0x80, 0x10];
  assert.throws(
    () =>
      withBoundedRequests(ApiService).create.requestDeserialize(
        Buffer.from([...overlongRefTag, 0]),
      ),
    /illegal tag/,
  );
});

test("an open connection loses its identity while its CA isn't trusted", async (t) => {
  const channel = new Channel(`https://127.0.0.1:${server.port}`, {
    clock: systemClock,
    dial: hotPathDial,
    tls: { ca: ca.cert, ...issue(ca, { subject, usages: ["client"] }, env) },
  });
  const trusted = certificates.current;
  t.after(() => {
    channel.close();
    certificates.current = trusted;
  });
  const getUser = async () => {
    const request = GetRequest.create({ ref: { version: "v1", resource: "nodes", name: "a" } });
    await assert.rejects(channel.call(ApiService.get, request));
    return calls.pop()!.credentials.certificate?.commonName;
  };

  assert.equal(await getUser(), "jane");
  certificates.current = { ...trusted, ca: unknownCa.cert };
  assert.equal(await getUser(), undefined);
  certificates.current = trusted;
  assert.equal(await getUser(), "jane");
});
