// Runs every model of each built-in client against the real server, with TLS and a password, and
// without faults.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { after, before, describe, type TestContext, test } from "node:test";
import { retry, seededRandom } from "@flotilla/base";
import {
  type ClientOperation,
  checkWorkload,
  type Invocation,
  type ModelName,
  OperationGenerator,
} from "@flotilla/checkers";
import { systemClock } from "@flotilla/process";
import { CLIENTS } from "@flotilla/workload-clients";
import { debianRootfs, PATH } from "../../support/debian.ts";
import { ok } from "../../support/run.ts";

const ALL_MODELS: ModelName[] = ["set", "register", "counter", "queue"];
const USER = 999;
const WAIT = { timeoutMs: 300_000, intervalMs: 500 };
const password = "secret";

describe("the built-in clients", { skip: process.getuid?.() !== 0 && "chroot needs root" }, () => {
  let rootfs = "";
  let directory = "";
  let tls = { ca: "" };
  const inRoot = (script: string) => [
    `--userspec=${USER}`,
    rootfs,
    "sh",
    "-ec",
    `cd ${directory.slice(rootfs.length)}; ${script}`,
  ];
  const env = { PATH };

  before(async () => {
    rootfs = await debianRootfs();
    directory = mkdtempSync(join(rootfs, "tmp/clients-"));
    const names = ["-subj", "/CN=server", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1"];
    const key = [
      "-newkey",
      "ec",
      "-pkeyopt",
      "ec_paramgen_curve:P-256",
      "-nodes",
      "-keyout",
      "key.pem",
    ];
    await ok("openssl", ["req", "-x509", ...key, ...names, "-out", "cert.pem"], { cwd: directory });
    writeFileSync(join(directory, "password"), password);
    for (const name of [".", "key.pem"]) chownSync(join(directory, name), USER, USER);
    chmodSync(join(directory, "key.pem"), 0o600);
    tls = { ca: readFileSync(join(directory, "cert.pem"), "utf8") };
  });

  after(() => rmSync(directory, { recursive: true, force: true }));

  async function freePort(): Promise<number> {
    const server = createServer();
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    await once(server.close(), "close");
    return port;
  }

  /** Runs a server until the test ends. */
  function start(t: TestContext, script: string): void {
    const server = spawn("chroot", inRoot(script), { env, stdio: "ignore" });
    const exited = once(server, "exit");
    t.after(() => (server.kill("SIGINT") ? exited : undefined));
  }

  async function verify(
    client: keyof typeof CLIENTS,
    config: object,
    models: ModelName[],
    singlePrimary = false,
  ): Promise<void> {
    const connect = await CLIENTS[client]();

    for (const model of models) {
      const generator = new OperationGenerator(
        { model, cas: true },
        `flotilla-${model}`,
        seededRandom(1),
      );
      const lifetime = new AbortController();
      const first: Invocation = { f: "read", key: `flotilla-${model}`, value: null, final: true };
      const context = { model, client: 0, singlePrimary, first, signal: lifetime.signal };
      const history: ClientOperation[] = [];

      try {
        const connection = await retry(systemClock, WAIT, () =>
          connect({ ...config, tls } as never, context),
        );

        const perform = async (invocation: Invocation) => {
          const { isMismatch, ...result } = await connection.execute(invocation);
          const times = { invokedMs: 2 * history.length, completedMs: 2 * history.length + 1 };
          const operation = {
            ...invocation,
            ...result,
            ...times,
            client,
            type: isMismatch ? "fail" : "ok",
          } as ClientOperation;
          history.push(operation);
          generator.observe(operation);
          return operation;
        };

        for (let i = 0; i < 30; i++) assert.equal((await perform(generator.next())).type, "ok");
        if (model === "register") {
          assert.equal(
            (await perform({ f: "cas", key: `${first.key}-1`, value: [998, 999] })).type,
            "fail",
          );
        }

        const [{ key } = first] = generator.finalOperations();
        const ofReplica = { ...first, key, replica: "127.0.0.1" };
        const replica = await connect({ ...config, tls } as never, {
          ...context,
          first: ofReplica,
        });
        assert.deepEqual(
          (await replica.execute(ofReplica)).value,
          (await connection.execute({ ...first, key })).value,
        );
        for (const final of generator.finalOperations()) {
          while ((await perform(final)).value !== null && final.f === "dequeue");
        }
      } finally {
        lifetime.abort();
      }

      const { anomalies, unproven } = checkWorkload(history, { model, singlePrimary });
      assert.deepEqual([...anomalies, ...unproven], [], model);
      assert.equal(
        history.some(({ term }) => term !== undefined),
        singlePrimary,
      );
    }
  }

  test("redis", async (t) => {
    const port = await freePort();
    const files = "--tls-cert-file cert.pem --tls-key-file key.pem --tls-auth-clients no";
    start(
      t,
      `exec redis-server --bind 127.0.0.1 --port 0 --tls-port ${port} ${files} --requirepass ${password}`,
    );
    await verify("redis", { host: "127.0.0.1", port, password }, ALL_MODELS, true);
  });

  test("postgres", async (t) => {
    const port = await freePort();
    await ok(
      "chroot",
      inRoot(
        "initdb --no-sync --pwfile password --auth scram-sha-256 postgres; cp -p cert.pem key.pem postgres",
      ),
      {
        env,
      },
    );
    const settings =
      "-c ssl_cert_file=cert.pem -c ssl_key_file=key.pem -c dynamic_shared_memory_type=mmap";
    start(t, `exec postgres -D postgres -h 127.0.0.1 -p ${port} -k "" -l ${settings}`);
    await verify(
      "postgres",
      { host: "127.0.0.1", port, database: "postgres", username: "postgres", password },
      ALL_MODELS,
      true,
    );
  });

  test("etcd", async (t) => {
    const endpoint = `127.0.0.1:${await freePort()}`;
    const urls = `--listen-client-urls https://${endpoint} --advertise-client-urls https://${endpoint}`;
    start(
      t,
      `exec etcd ${urls} --listen-peer-urls http://127.0.0.1:${await freePort()} --cert-file cert.pem --key-file key.pem --bcrypt-cost 4`,
    );
    const etcdctl = (...args: string[]) =>
      ok("etcdctl", [`--endpoints=https://${endpoint}`, "--cacert=cert.pem", ...args], {
        cwd: directory,
      });
    await retry(systemClock, WAIT, () => etcdctl("user", "add", `root:${password}`));
    await etcdctl("auth", "enable");
    await verify(
      "etcd",
      { endpoints: [endpoint], reads: "linearizable", username: "root", password },
      ["set", "register"],
    );
  });

  test("nats", async (t) => {
    const port = await freePort();
    start(
      t,
      `exec nats-server -a 127.0.0.1 -p ${port} -js -sd nats --tls --tlscert cert.pem --tlskey key.pem --user u --pass ${password}`,
    );
    await verify("nats", { servers: [`localhost:${port}`], replicas: 1, username: "u", password }, [
      "set",
    ]);
  });
});
