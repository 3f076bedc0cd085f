import assert from "node:assert/strict";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { bind, Channel, Code, hotPathDial, RpcError, startServer } from "@flotilla/rpc";
import {
  KVService,
  RangeRequest,
  RangeResponse,
  WatchRequest,
  WatchResponse,
  WatchService,
} from "@flotilla/rpc/etcd";
import { EtcdProxy } from "./etcd-proxy.ts";

const env = { nowMs: systemClock.now(), random: seededRandom(1) };
const ca = createCa("etcd-ca", env);
const identity = (commonName: string) => {
  const usages = ["server", "client"] as const;
  return {
    ca: ca.cert,
    ...issue(ca, { subject: { commonName }, altNames: ["127.0.0.1"], usages }, env),
  };
};

test("watch responses are dropped, and all else passes through for clients with a certificate", async (t) => {
  const kv = bind(KVService, {
    range: ({ key }) => RangeResponse.create({ count: key.length }),
    compact: () => Promise.reject(new RpcError(Code.OUT_OF_RANGE, "compacted")),
  });
  const watch = bind(WatchService, {
    watch: (stream) => stream.send(WatchResponse.create({ created: true })),
  });
  const member = await startServer({
    address: "127.0.0.1:0",
    tls: { options: identity("member") },
    services: [kv, watch],
  });
  const proxy = new EtcdProxy(
    `127.0.0.1:${member.port}`,
    identity("member"),
    identity("api-server"),
  );
  proxy.server.listen(0, "127.0.0.1");
  await once(proxy.server, "listening");
  const { port } = proxy.server.address() as AddressInfo;
  const client = new Channel(`https://127.0.0.1:${port}`, {
    clock: systemClock,
    dial: hotPathDial,
    tls: identity("api-server"),
  });
  t.after(async () => {
    client.close();
    proxy.close();
    await member.stop();
  });

  let responses = 0;
  const count = () => void (responses += 1);
  client.stream(WatchService.watch, count, () => {}).write(WatchRequest.create({}));
  const send = (bytes: number) =>
    client.call(KVService.range, RangeRequest.create({ key: Buffer.alloc(bytes) }));
  while (proxy.held === 0) await send(1);
  assert.equal((await send(100_000)).count, 100_000);
  const refused = client.call(KVService.compact, { revision: 1, physical: false });
  await assert.rejects(refused, (error: RpcError) => error.code === Code.OUT_OF_RANGE);
  assert.equal(responses, 0);

  const anonymous = new Channel(`https://127.0.0.1:${port}`, {
    clock: systemClock,
    dial: hotPathDial,
    tls: { ca: ca.cert },
  });
  t.after(() => anonymous.close());
  await assert.rejects(anonymous.call(KVService.range, RangeRequest.create({})), {
    code: Code.UNAVAILABLE,
  });
});
