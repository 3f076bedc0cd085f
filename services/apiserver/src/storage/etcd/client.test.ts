import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { createClusterCas, issue } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { type BidiStream, bind, Code, RpcError, startServer } from "@flotilla/rpc";
import {
  KVService,
  type LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseService,
  RangeRequest,
  RangeResponse,
  TxnRequest,
  TxnResponse,
} from "@flotilla/rpc/etcd";
import { EtcdClient } from "./client.ts";

const env = { nowMs: Date.now(), random: systemRandom };
const { ca } = createClusterCas(env);
const pair = (usages: ["server"] | ["client"]) =>
  issue(ca, { subject: { commonName: "m" }, altNames: ["127.0.0.1"], usages }, env);

const seven = bind(KVService, { range: () => RangeResponse.create({ count: 7 }) });

test("connects with mutual TLS", async () => {
  const server = await startServer({
    address: "127.0.0.1:0",
    tls: {
      options: { ca: ca.cert, ...pair(["server"]), requestCert: true, rejectUnauthorized: true },
    },
    services: [seven],
  });
  const servers = [`https://127.0.0.1:${server.port}`];
  const client = new EtcdClient(systemClock, silentLogger, {
    servers,
    tls: { ca: ca.cert, ...pair(["client"]) },
  });
  try {
    assert.equal((await client.range(RangeRequest.create({ key: Buffer.from("a") }))).count, 7);
  } finally {
    client.close();
    await server.stop();
  }
});

test("keeps a lease alive over a stream, and then closes the stream", async () => {
  const leaseKeepAlive = (stream: BidiStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>) => {
    stream.onRequest = ({ ID }) => stream.send(LeaseKeepAliveResponse.create({ ID, TTL: 42 }));
  };
  const server = await startServer({
    address: "127.0.0.1:0",
    services: [bind(LeaseService, { leaseKeepAlive })],
  });
  const client = new EtcdClient(systemClock, silentLogger, {
    servers: [`http://127.0.0.1:${server.port}`],
    tls: {},
  });
  try {
    assert.deepEqual(await Promise.all([client.keepAlive("7"), client.keepAlive("8")]), [42, 42]);
  } finally {
    client.close();
    await server.stop();
  }
  await assert.rejects(client.keepAlive("7"));
});

test("uses the next member if one doesn't respond", async () => {
  const server = await startServer({
    address: "127.0.0.1:0",
    services: [seven],
  });
  // Connections to port 1 are refused at once.
  const client = new EtcdClient(systemClock, silentLogger, {
    servers: ["http://127.0.0.1:1", `http://127.0.0.1:${server.port}`],
    tls: {},
  });
  try {
    assert.equal((await client.range(RangeRequest.create({ key: Buffer.from("a") }))).count, 7);
  } finally {
    client.close();
    await server.stop();
  }
});

/** Returns a client of two members. One is down, and the other fails its first request. */
async function connectToFailing(t: TestContext, failover: boolean): Promise<EtcdClient> {
  let requests = 0;
  const failOnce =
    <T>(response: T) =>
    () => {
      if (requests++ === 0) throw new RpcError(Code.UNAVAILABLE, "etcdserver: request timed out");
      return response;
    };
  const handlers = {
    range: failOnce(RangeResponse.create({ count: 7 })),
    txn: failOnce(TxnResponse.create()),
  };
  const server = await startServer({
    address: "127.0.0.1:0",
    services: [bind(KVService, handlers)],
  });

  const servers = ["http://127.0.0.1:1", `http://127.0.0.1:${server.port}`];
  const client = new EtcdClient(systemClock, silentLogger, { servers, tls: {}, failover });
  t.after(async () => {
    client.close();
    await server.stop();
  });
  return client;
}

test("a write waits for a connection, but is sent only once", async (t) => {
  const client = await connectToFailing(t, false);
  await assert.rejects(client.txn(TxnRequest.create()), /request timed out/);
  assert.equal((await client.txn(TxnRequest.create())).attempts, 1);
});

test("a read is repeated", async (t) => {
  const client = await connectToFailing(t, false);
  assert.equal((await client.range(RangeRequest.create())).count, 7);
});

test("with the shortcut, a write is repeated too", async (t) => {
  const client = await connectToFailing(t, true);
  assert.ok((await client.txn(TxnRequest.create())).attempts > 1);
});
