import assert from "node:assert/strict";
import { once } from "node:events";
import { after, before, test } from "node:test";
import { WebSocket } from "ws";
import { EtcdClient, waitForLeader } from "../testing/client.ts";
import { EtcdCluster, hasRealEtcd, type Kind } from "../testing/processes.ts";

/** Flotilla's etcd and, if it is installed, upstream etcd. Both must give the same responses. */
const clusters = new Map<Kind, { cluster: EtcdCluster; url: string }>();

before(async () => {
  for (const kind of ["source", ...(hasRealEtcd() ? ["etcd" as const] : [])] as const) {
    const cluster = await EtcdCluster.start(kind, 1);
    const url = cluster.members[0]!.clientUrl;
    clusters.set(kind, { cluster, url });
    const client = new EtcdClient(url);
    await waitForLeader([client]);
    client.close();
  }
});

after(async () => {
  for (const { cluster } of clusters.values()) await cluster.destroy();
});

const post = (url: string, path: string, body: string, headers = {}) =>
  fetch(url + path, { method: "POST", body, headers });

/**
 * Removes values that always differ between two clusters, such as names, terms and sizes. It also
 * removes headers, because some of etcd's empty responses have none.
 */
const normalize = (text: string) =>
  text
    .replace(
      /"(cluster_id|member_id|raft_term|ID|leader|raft\w+|dbSize\w*|hash|version|peerURLs|clientURLs|name)":("[^"]*"|\[[^\]]*\]|\d+)/g,
      '"$1":…',
    )
    .replace(/"key":"bG9jay[^"]*"/g, '"key":…')
    .replace(/^{"header":[^}]*}}$/, "{}");

const b = (text: string) => Buffer.from(text).toString("base64");

// The path, the request and the expected HTTP status. The responses are compared with those of
// upstream etcd.
const CALLS: [string, string, number][] = [
  ["/v3/kv/put", `{"key":"${b("foo")}","value":"${b("bar")}"}`, 200],
  ["/v3/kv/range", `{"key":"${b("foo")}"}`, 200],
  ["/v3beta/kv/range", `{"key":"${b("foo")}"}`, 200],
  [
    "/v3/kv/range",
    `{"key":"${b("a")}","range_end":"${b("z")}","limit":"1","sort_order":"DESCEND","sortTarget":"KEY"}`,
    200,
  ],
  ["/v3/kv/range", `{"key":"${b("foo")}","unknown":{"a":[1]}}`, 200],
  ["/v3/kv/range", `{"key":"${b("nothing")}"}`, 200],
  ["/v3/kv/range", "", 400],
  ["/v3/kv/range", "{}", 400],
  [
    "/v3/kv/txn",
    `{"compare":[{"result":"EQUAL","target":"VERSION","key":"${b("foo")}","version":1}],"success":[{"requestPut":{"key":"${b("foo")}","value":"${b("two")}","prev_kv":true}}],"failure":[{"request_range":{"key":"${b("foo")}"}}]}`,
    200,
  ],
  ["/v3/kv/deleterange", `{"key":"${b("foo")}","prev_kv":true}`, 200],
  ["/v3/kv/compaction", '{"revision":"2"}', 200],
  ["/v3/kv/compaction", '{"revision":"1"}', 400],
  ["/v3/lease/grant", '{"TTL":"60","ID":77}', 200],
  ["/v3/lease/keepalive", '{"ID":77}', 200],
  ["/v3/lease/leases", "{}", 200],
  ["/v3/kv/lease/revoke", '{"ID":"77"}', 200],
  ["/v3/lease/revoke", '{"ID":78}', 404],
  ["/v3/cluster/member/list", "{}", 200],
  ["/v3/maintenance/status", "{}", 200],
  ["/v3/maintenance/alarm", '{"action":"GET"}', 200],
  ["/v3/maintenance/hash", "{}", 200],
  ["/v3/maintenance/defragment", "{}", 200],
  ["/v3/auth/user/add", '{"name":"","password":"b"}', 400],
  ["/v3/auth/role/list", "{}", 200],
  ["/v3/lock/lock", `{"name":"${b("lock")}"}`, 200],
  ["/v3/election/leader", `{"name":"${b("e")}"}`, 500],
  ["/v3/kv/nothing", "{}", 404],
  ["/v3alpha/kv/range", "{}", 404],
];

test("every JSON call has the same response as from etcd's gateway", async () => {
  for (const [path, body, code] of CALLS) {
    const responses: string[] = [];
    for (const { url } of clusters.values()) {
      const response = await post(url, path, body);
      assert.equal(response.status, code, `${path} ${body}`);
      responses.push(`${response.headers.get("content-type")} ${normalize(await response.text())}`);
    }
    for (const reply of responses) assert.equal(reply, responses[0], `${path} ${body}`);
  }
});

test("an invalid request is rejected with a code and a reason, and the member keeps running", async () => {
  const { url } = clusters.get("source")!;
  for (const body of [
    "{",
    "[]",
    "7",
    '{"key":7}',
    '{"key":"!!"}',
    '{"key":"Zm9v","limit":"x"}',
    '{"key":"Zm9v","sort_order":"NOPE"}',
    "}{",
  ]) {
    for (const path of ["/v3/kv/range", "/v3/watch"]) {
      const request =
        path === "/v3/watch" && body.startsWith('{"') ? `{"create_request":{"key":7}}` : body;
      const response = await post(url, path, request);
      const reply = (await response.json()) as { error: string; message: string; code: number };
      assert.deepEqual(
        [response.status, reply.code, reply.error],
        [400, 3, reply.message],
        `${path} ${request}`,
      );
      assert.notEqual(reply.message, "");
    }
  }

  assert.equal((await fetch(`${url}/v3/kv/range`)).status, 405);
  const huge = await post(url, "/v3/kv/range", `{"key":"${"A".repeat(4 << 20)}`);
  assert.equal(huge.status, 429);
  assert.equal((await post(url, "/v3/kv/range", `{"key":"${b("x")}"}`)).status, 200);
});

test("a watch stays open after its request, and sends one line for each message", async () => {
  for (const { url } of clusters.values()) {
    const stop = new AbortController();
    const body = `{"create_request":{"key":"${b("w")}"}}`;
    const response = await fetch(`${url}/v3/watch`, { method: "POST", body, signal: stop.signal });
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    const lines = async (count: number) => {
      while (text.split("\n").length <= count) text += (await reader.read()).value ?? "";
      return text
        .split("\n")
        .slice(0, count)
        .map((line) => JSON.parse(line).result);
    };
    assert.equal((await lines(1))[0].created, true);
    await post(url, "/v3/kv/put", `{"key":"${b("w")}","value":"${b("1")}"}`);
    assert.equal((await lines(2))[1].events[0].kv.value, b("1"));
    await post(url, "/v3/kv/deleterange", `{"key":"${b("w")}"}`);
    assert.equal((await lines(3))[2].events[0].type, "DELETE");
    stop.abort();
  }
});

test("a browser can watch over a WebSocket, and add further watches", async () => {
  for (const { url } of clusters.values()) {
    const socket = new WebSocket(`${url.replace("http", "ws")}/v3/watch`);
    const got: { created?: boolean; watch_id?: string; events?: { kv: { key: string } }[] }[] = [];
    socket.on("message", (data) => got.push(JSON.parse(String(data)).result));
    await once(socket, "open");
    const until = async (count: number) => {
      while (got.length < count) await once(socket, "message");
    };
    socket.send(`{"create_request":{"key":"${b("ws1")}"}}`);
    await until(1);
    socket.send(`{"create_request":{"key":"${b("ws2")}"}}`);
    await until(2);
    assert.deepEqual([got[0]?.created, got[1]?.watch_id], [true, "1"]);
    await post(url, "/v3/kv/put", `{"key":"${b("ws2")}"}`);
    await until(3);
    assert.equal(got[2]?.events?.[0]?.kv.key, b("ws2"));
    socket.terminate();
  }
});

test("with authentication, calls need a token", async () => {
  for (const { url } of clusters.values()) {
    const ok = async (path: string, body: object, headers = {}) => {
      const response = await post(url, `/v3/auth/${path}`, JSON.stringify(body), headers);
      assert.equal(response.status, 200, path);
      return (await response.json()) as { token: string };
    };
    await ok("user/add", { name: "root", password: "pw" });
    await ok("role/add", { name: "root" });
    await ok("user/grant", { user: "root", role: "root" });
    await ok("enable", {});
    const range = (headers = {}) => post(url, "/v3/kv/range", `{"key":"${b("x")}"}`, headers);
    assert.equal((await range()).status, 400);
    assert.equal((await range({ authorization: "wrong" })).status, 401);
    const { token } = await ok("authenticate", { name: "root", password: "pw" });
    assert.equal((await range({ authorization: token })).status, 200);
    await ok("disable", {}, { authorization: token });
  }
});
