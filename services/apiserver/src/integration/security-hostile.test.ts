import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Agent } from "node:https";
import { after, before, describe, test } from "node:test";
import { connect } from "node:tls";
import { gzipSync } from "node:zlib";
import { seededRandom } from "@flotilla/base";
import { issuePrivilegedUser } from "@flotilla/pki";
import { systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { Caller } from "./caller.ts";
import { Harness } from "./harness.ts";
import { malformedRequest } from "./malformed.ts";

const SEED = Number(process.env["SEED"] ?? 4);
const REQUESTS = 10_000;
const PARALLEL = 32;
/** How much the server's memory may grow during all requests. */
const MAX_GROWTH_BYTES = 300 * 1024 * 1024;
/** How much CPU time the server may use for a bomb. A successful attack would take much more. */
const MAX_BOMB_SECONDS = 15;
/** Linux counts CPU time in hundredths of a second. */
const TICKS_PER_SECOND = 100;
const MAX_BODY_BYTES = 3 * 1024 * 1024;

describe("hostile requests", () => {
  const harness: Harness = new Harness({ flags: () => ["--request-timeout=30s"] });
  let admin: Caller;
  before(async () => {
    await harness.start(1);
    admin = Caller.admin(harness);
    await admin.post("/api/v1/namespaces", { metadata: { name: "a" } });
    await admin.post("/api/v1/namespaces/a/configmaps", {
      metadata: { name: "c" },
      data: { k: "v" },
    });
    await admin.post("/api/v1/namespaces/a/secrets", { metadata: { name: "s" } });
  });
  after(() => harness.stop());

  /**
   * Sends bytes over TLS. Resolves to everything that is received until the server closes the
   * connection or `waitMs` is over.
   */
  function raw(
    bytes: string | Buffer,
    { waitMs = 120_000, admin: asAdmin = false, keepSending = "" } = {},
  ): Promise<string> {
    const credentials = asAdmin
      ? issuePrivilegedUser(harness.cas, { nowMs: Date.now(), random: systemRandom })
      : {};

    return new Promise((resolve, reject) => {
      const socket = connect({
        host: "127.0.0.1",
        port: harness.port(0),
        ca: harness.cas.ca.cert,
        ...credentials,
      });
      let got = "";
      const done = () => {
        clearInterval(drip);
        clearTimeout(timer);
        socket.destroy();
        resolve(got);
      };
      const timer = setTimeout(done, waitMs);
      const drip = setInterval(
        () => keepSending !== "" && socket.writable && socket.write(keepSending),
        100,
      );

      socket.on("data", (chunk) => (got += chunk.toString()));
      socket.on("close", done);
      socket.on("error", (error: NodeJS.ErrnoException) =>
        error.code === "ECONNRESET" || error.code === "EPIPE" ? done() : reject(error),
      );
      socket.write(bytes);
    });
  }
  const get = (target: string) => `GET ${target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`;
  /** The CPU time that the server has used so far. */
  const cpuTimeSeconds = () => {
    const fields = readFileSync(`/proc/${harness.pid(0)}/stat`, "utf8")
      .replace(/^.*\) /, "")
      .split(" ");
    return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
  };
  const getStatus = (reply: string) => Number(/^HTTP\/1.1 (\d+)/.exec(reply)?.[1] ?? 0);

  test("paths: no other spelling of a path gives access to a secret", async () => {
    const targets = [
      "/api/v1/namespaces/a/secrets/s",
      "/api/v1/namespaces/a/configmaps/../secrets/s",
      "/healthz/../api/v1/namespaces/a/secrets/s",
      "/healthz/%2e%2e/api/v1/namespaces/a/secrets/s",
      "/healthz/..%2fapi/v1/namespaces/a/secrets/s",
      "//api/v1/namespaces/a/secrets/s",
      "/api//v1///namespaces/a/secrets/s",
      "//evil.example/api/v1/namespaces/a/secrets/s",
      "/version/../../api/v1/secrets",
      "/api/v1/namespaces/a%2fsecrets/s",
      "/api/v1/namespaces/a/secrets%2fs",
      "/api/v1/namespaces/a/secrets/%2e",
      "/api/v1/namespaces/a/secrets/%2e%2e",
      "/api/v1/namespaces/a/secrets/s%00",
      "/api/v1/namespaces/a/secrets/s%ff",
      "/API/V1/namespaces/a/secrets/s",
      "/api/v1/namespaces/a/secrets/s?watch=true",
      "/healthz;/api/v1/secrets",
      "/api/v1\\namespaces\\a\\secrets\\s",
      `/api/v1/namespaces/a/secrets/${"x".repeat(10_000)}`,
      "/openapi/../api/v1/secrets",
      "/apis/../api/v1/secrets",
    ];

    for (const target of targets) {
      const reply = await raw(get(target));
      assert.ok(
        [301, 400, 401, 403, 404].includes(getStatus(reply)),
        `${target}: ${reply.slice(0, 200)}`,
      );
      assert.doesNotMatch(reply, /"kind":"Secret/, target);
      // Even with all permissions, only the exact path finds the object.
      const mine = await raw(get(target), { admin: true });
      assert.ok([200, 301, 400, 404].includes(getStatus(mine)), `${target}: ${mine.slice(0, 200)}`);
    }

    for (const target of ["\0", "/api/\0", "*", "http://evil/api/v1/secrets", "x", ""]) {
      assert.doesNotMatch(await raw(get(target)), /"kind":"Secret/, JSON.stringify(target));
    }

    // The server rejects after one megabyte. A client that is still writing may find the connection
    // closed before it reads the response.
    assert.ok([0, 431].includes(getStatus(await raw(get(`/${"x".repeat(2_000_000)}`)))));
    const headers = Array.from({ length: 100_000 }, (_, i) => `X-${i}: ${"y".repeat(20)}\r\n`).join(
      "",
    );
    assert.ok(
      [0, 431].includes(getStatus(await raw(`GET / HTTP/1.1\r\nHost: x\r\n${headers}\r\n`))),
    );

    const smuggled =
      "POST /version HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\nGET /x";
    assert.equal(getStatus(await raw(smuggled)), 400);
  });

  test("bodies: a caller is rejected without waiting for its body", async () => {
    const post = (headers: string) =>
      raw(
        "POST /api/v1/namespaces/a/configmaps HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" +
          `Content-Type: application/json\r\nContent-Length: 100\r\n${headers}\r\n`,
      );
    assert.equal(getStatus(await post("Authorization: Bearer wrong\r\n")), 401);
    assert.equal(getStatus(await post("")), 403);
  });

  test("bodies: too large with or without Content-Length, endless, and compressed", async () => {
    const path = "/api/v1/namespaces/a/configmaps";
    const big = JSON.stringify({
      metadata: { name: "big" },
      data: { k: "x".repeat(MAX_BODY_BYTES) },
    });
    const output = await admin
      .request(path, { method: "POST", body: big })
      .catch((error) => ({ status: error.code, json: undefined }));
    assert.ok(
      output.status === 413 || output.status === "EPIPE" || output.status === "ECONNRESET",
      String(output.status),
    );
    if (output.json) assert.equal(output.json.reason, "RequestEntityTooLarge");

    const chunk = `${(1 << 16).toString(16)}\r\n${"x".repeat(1 << 16)}\r\n`;
    const head = `POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n`;
    // The client may find the connection closed before it has read the response.
    const endless = await eventually("the response is read", () =>
      raw(head + chunk.repeat(60), { admin: true, keepSending: chunk }),
    );
    assert.equal(getStatus(endless), 413);
    assert.match(endless, /Request entity too large: limit is 3145728/);

    // The server never decompresses request bodies, so a zip bomb is harmless.
    const bomb = gzipSync(Buffer.alloc(200 * 1024 * 1024, "a"));
    const compressed = await admin.request(path, {
      method: "POST",
      body: bomb,
      headers: { "content-encoding": "gzip" },
    });
    assert.ok(compressed.status === 400 || compressed.status === 415, compressed.text);
    assert.equal((await admin.request("/readyz")).status, 200);
  });

  test("slow clients are disconnected, and other clients aren't affected", async () => {
    const path = "/api/v1/namespaces/a/configmaps";
    const head = `POST ${path} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1000\r\n\r\n{`;
    const slow = Array.from({ length: 50 }, () => raw(head, { admin: true, keepSending: " " }));
    assert.equal((await admin.request(`${path}/c`)).status, 200);

    for (const reply of await Promise.all(slow)) {
      assert.ok([0, 504].includes(getStatus(reply)), reply.slice(0, 100));
    }
    // Incomplete requests must not block the server.
    await Promise.all(Array.from({ length: 50 }, () => raw("GET /ver", { waitMs: 500 })));
    assert.equal((await admin.request("/readyz")).status, 200);
  });

  test("small bombs: YAML aliases, deep nesting, JSON patch copies, and selectors", async () => {
    const path = "/api/v1/namespaces/a/configmaps";
    const laughs = `a: &a [x,x,x,x,x,x,x,x,x]\n${"bcdefghij"
      .split("")
      .map((c, i) => `${c}: &${c} [${`*${"abcdefghij"[i]},`.repeat(9)}]`)
      .join("\n")}\nkind: ConfigMap\napiVersion: v1\nmetadata: {name: x}\n`;
    const deep = (open: string, close: string, depth = 200_000) =>
      open.repeat(depth) + close.repeat(depth);

    const table: [string, string, string, string][] = [
      ["POST", path, "application/yaml", laughs],
      [
        "POST",
        path,
        "application/yaml",
        Array.from({ length: 60_000 }, (_, i) => `k${i}: v`).join("\n"),
      ],
      ["POST", path, "application/yaml", deep("[", "]", 50_000)],
      ["POST", path, "application/json", deep("[", "]")],
      [
        "POST",
        path,
        "application/json",
        `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x"},"data":${deep('{"a":', "}", 100_000).replace(":}", ":1}")}}`,
      ],
      [
        "PATCH",
        `${path}/c`,
        "application/merge-patch+json",
        deep('{"a":', "}", 100_000).replace(":}", ":1}"),
      ],
      [
        "PATCH",
        `${path}/c`,
        "application/strategic-merge-patch+json",
        deep('{"data":', "}", 100_000).replace(":}", ":1}"),
      ],
      ["PATCH", `${path}/c`, "application/apply-patch+yaml", deep("[", "]", 50_000)],
      [
        "PATCH",
        `${path}/c`,
        "application/json-patch+json",
        JSON.stringify(
          Array.from({ length: 60 }, (_, i) => ({
            op: "copy",
            from: "/data",
            path: `/data/x${i}`,
          })),
        ),
      ],
      [
        "POST",
        path,
        "application/vnd.kubernetes.protobuf",
        `k8s\0${"\x0a\xff\xff\xff\xff\x0f".repeat(1_000)}`,
      ],
      [
        "GET",
        `${path}?labelSelector=${encodeURIComponent(`a in (${"b,".repeat(2_000)}b)`)}`,
        "",
        "",
      ],
      ["GET", `${path}?labelSelector=${encodeURIComponent("(".repeat(5_000))}`, "", ""],
    ];

    for (const [method, target, contentType, body] of table) {
      const beforeSeconds = cpuTimeSeconds();
      const { status } = await admin.request(target, {
        method,
        ...(body === "" ? {} : { body: Buffer.from(body, "latin1") }),
        headers: { "content-type": contentType },
      });
      assert.ok(status >= 200 && status < 500, `${method} ${contentType}: ${status}`);
      const usedSeconds = cpuTimeSeconds() - beforeSeconds;
      assert.ok(
        usedSeconds < MAX_BOMB_SECONDS,
        `${method} ${contentType} took ${usedSeconds} s of CPU time`,
      );
    }
  });

  test(`${REQUESTS} malformed requests (seed ${SEED}) don't stop the server, nor fill its memory`, async () => {
    const memory = () =>
      Number(
        /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${harness.pid(0)}/status`, "utf8"))![1],
      ) * 1024;

    const agent = new Agent({ keepAlive: true, maxSockets: PARALLEL });
    const random = seededRandom(SEED);
    const before = memory();
    const statuses = new Map<number, number>();
    let left = REQUESTS;

    const worker = async () => {
      while (left-- > 0) {
        const request = malformedRequest(random);
        let { status, json } = await admin.request(request.path, { ...request, agent });
        // On a loaded host a request may time out once, but not every time.
        if (status === 504) {
          ({ status, json } = await admin.request(request.path, { ...request, agent }));
        }
        // As upstream, some errors about patches have the code 500 without a reason. Unexpected
        // errors have one.
        if (status >= 500 && json?.reason !== undefined) {
          assert.fail(`${status} for ${JSON.stringify(request).slice(0, 2_000)}`);
        }
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
      }
    };

    await Promise.all(Array.from({ length: PARALLEL }, worker));
    agent.destroy();

    assert.ok((statuses.get(400) ?? 0) > REQUESTS / 10, JSON.stringify([...statuses]));
    assert.equal((await admin.request("/readyz")).status, 200);
    assert.equal(
      (
        await admin.post("/api/v1/namespaces/a/configmaps", {
          metadata: { generateName: "after-" },
        })
      ).status,
      201,
    );
    const grown = memory() - before;
    assert.ok(grown < MAX_GROWTH_BYTES, `grew by ${Math.round(grown / 2 ** 20)} MiB`);
  });
});
