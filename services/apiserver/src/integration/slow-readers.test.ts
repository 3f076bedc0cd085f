import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { connect as connectTls } from "node:tls";
import { createGunzip } from "node:zlib";
import { eventually } from "@flotilla/testing";
import { Harness } from "./harness.ts";
import { Rest } from "./rest.ts";

const PATH = "/api/v1/namespaces/default/configmaps";
const COUNT = 20;
const SEATS = /^apiserver_flowcontrol_current_executing_seats\{flow_schema="exempt".*\} (\d+)$/m;

const harness = new Harness();
let rest: Rest;
let session: ClientHttp2Session;

function readCredentials() {
  const read = (name: string) => readFileSync(join(harness.dir, name));
  return { ca: read("ca.crt"), cert: read("admin.crt"), key: read("admin.key") };
}

before(async () => {
  await harness.start(1);
  rest = new Rest(harness);
  const data = { text: randomBytes(75_000).toString("base64") };
  for (let i = 0; i < COUNT; i++) {
    await rest.call("POST", PATH, { metadata: { name: `c${i}` }, data });
  }

  session = connect(`https://127.0.0.1:${harness.port(0)}`, readCredentials());
});

after(() => {
  session.destroy();
  rest.close();
  harness.stop();
});

/** Returns the seats of the administrator's requests, without the one that reads them. */
const countSeats = async () =>
  Number(SEATS.exec((await rest.call("GET", "/metrics")).body)?.[1]) - 1;

const waitUntilFree = () => eventually("free seats", async () => (await countSeats()) === 0);

async function requestWithoutReading(query: string, headers = {}) {
  const stream = session.request({ ":path": `${PATH}?${query}`, ...headers }).on("error", () => {});
  await once(stream, "response");
  return stream;
}

for (const encoding of ["identity", "gzip"]) {
  test(`a list keeps its seats until it is read, with the encoding ${encoding}`, async () => {
    const stream = await requestWithoutReading("", { "accept-encoding": encoding });
    assert.equal(await countSeats(), 10);

    const list = await json(encoding === "gzip" ? stream.pipe(createGunzip()) : stream);
    assert.equal((list as { items: unknown[] }).items.length, COUNT);
    await waitUntilFree();
  });
}

test("a watch keeps its seats until its initial events are read", async () => {
  const stream = await requestWithoutReading("watch=1");
  assert.equal(await countSeats(), 10);
  stream.resume();
  await waitUntilFree();
  stream.close();
});

for (const accept of ["application/json", "application/yaml"]) {
  test(`a list in ${accept} that nobody reads ends at its timeout`, async () => {
    await requestWithoutReading("timeout=2s", { accept });
    await waitUntilFree();
  });
}

test("pipelined requests give up their seats when their connection ends", async () => {
  const socket = connectTls({ host: "127.0.0.1", port: harness.port(0), ...readCredentials() });
  // The first response never ends, so the others never get their turn.
  const paths = [`${PATH}?watch=1`, PATH, PATH, "/version"];
  socket.resume().write(paths.map((path) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`).join(""));
  await eventually("taken seats", async () => (await countSeats()) === 21);

  socket.destroy();
  await waitUntilFree();
});
