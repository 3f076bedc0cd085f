import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { createClusterCas, issue } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import {
  type BidiStream,
  bind,
  Code,
  type Dial,
  hotPathDial,
  RpcError,
  startServer,
} from "@flotilla/rpc";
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
import { FakeClock } from "@flotilla/testing";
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

test("only with the shortcut does renewing a lease give up on a slow member", async (t) => {
  const clock = new FakeClock();
  const leaseKeepAlive = (stream: BidiStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>) => {
    stream.onRequest = ({ ID }) => {
      clock.advance(2_000);
      stream.send(LeaseKeepAliveResponse.create({ ID, TTL: 42 }));
    };
  };
  const server = await startServer({
    address: "127.0.0.1:0",
    services: [bind(LeaseService, { leaseKeepAlive })],
  });
  t.after(() => server.stop());

  const renew = (failover: boolean) => {
    const servers = [`http://127.0.0.1:${server.port}`];
    const client = new EtcdClient(clock, silentLogger, { servers, tls: {}, failover });
    return client.keepAlive("7").finally(() => client.close());
  };
  assert.equal(await renew(false), 42);
  await assert.rejects(renew(true), /no response within 1000 ms/);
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
async function connectToFailing(
  t: TestContext,
  failover: boolean,
  error = new RpcError(Code.UNAVAILABLE, "etcdserver: request timed out"),
): Promise<EtcdClient> {
  let requests = 0;
  const failOnce =
    <T>(response: T) =>
    () => {
      if (requests++ === 0) throw error;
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

test("with the shortcut, it waits longer than a second only while etcd is slow", async (t) => {
  const clock = new FakeClock();
  const latenciesMs: number[] = [];
  const txn = () => {
    clock.advance(latenciesMs.shift() ?? 0);
    return TxnResponse.create();
  };
  const server = await startServer({
    address: "127.0.0.1:0",
    services: [bind(KVService, { txn })],
  });
  const address = `http://127.0.0.1:${server.port}`;
  const config = { servers: [address, address], tls: {}, failover: true };
  const client = new EtcdClient(clock, silentLogger, config);
  t.after(async () => {
    client.close();
    await server.stop();
  });

  const attempts: number[] = [];
  for (const latencyMs of [300, 1200, 10, 1200, 10, 10, 10, 1200]) {
    latenciesMs.push(latencyMs);
    attempts.push((await client.txn(TxnRequest.create())).attempts);
  }
  assert.deepEqual(attempts, [1, 1, 1, 1, 1, 1, 1, 2]);
});

test("a write is repeated if etcd had no leader to propose it to", async (t) => {
  const error = new RpcError(Code.DEADLINE_EXCEEDED, "context deadline exceeded");
  const client = await connectToFailing(t, false, error);
  assert.equal((await client.txn(TxnRequest.create())).attempts, 1);
});

test("once a member was connected, attempts to reconnect back off as in gRPC", async (t) => {
  const server = await startServer({ address: "127.0.0.1:0", services: [seven] });
  t.after(() => server.stop());

  const clock = new FakeClock();
  let target = "http://127.0.0.1:1";
  const dials: { atMs: number; connection: ReturnType<Dial> }[] = [];
  const dial: Dial = (_, tls, events) => {
    const connection = hotPathDial(target, tls, events);
    dials.push({ atMs: clock.monotonic(), connection });
    return connection;
  };
  const client = new EtcdClient(clock, silentLogger, { servers: [target], tls: {}, dial });
  t.after(() => client.close());

  /** Opens a watch every 100 ms while the member is down. Returns when connections were tried. */
  const listAttempts = async (durationMs: number) => {
    target = "http://127.0.0.1:1";
    dials.splice(0).at(-1)?.connection.close();
    const startMs = clock.monotonic();
    for (; clock.monotonic() < startMs + durationMs; clock.advance(100)) {
      await new Promise((resolve) => client.watch({}, () => {}, resolve));
    }
    return dials.map(({ atMs }) => atMs - startMs);
  };
  assert.deepEqual(await listAttempts(300), [0, 100, 200]);

  for (let outage = 0; outage < 2; outage++) {
    target = `http://127.0.0.1:${server.port}`;
    await client.range(RangeRequest.create());
    assert.deepEqual(await listAttempts(9300), [0, 1000, 2600, 5200]);
  }
});
