import assert from "node:assert/strict";
import { createServer as createHttpServer } from "node:http";
import { createServer } from "node:http2";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { type TestContext, test } from "node:test";
import type { Container } from "@flotilla/api";
import { Code, RpcError } from "@flotilla/rpc";
import type { Runtime } from "../cri/runtime.ts";
import { createProbeClient } from "./client.ts";
import { runProbe } from "./handler.ts";
import type { ProbeSpec } from "./thresholds.ts";

async function listenOnFreePort(t: TestContext, server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  return (server.address() as AddressInfo).port;
}

/** Probes a container at 127.0.0.1. Returns "ok" or why it has failed. */
async function probe(spec: ProbeSpec, container: Partial<Container> = {}): Promise<string> {
  const target = {
    container: { name: "c", ...container } as Container,
    containerId: "",
    podIP: "127.0.0.1",
  };
  // Only exec probes need the runtime.
  const { success, output } = (await runProbe(
    createProbeClient({} as Runtime),
    spec,
    target,
    60_000,
  ))!;
  return success ? "ok" : output;
}

test("a gRPC probe checks the health of its service", async (t) => {
  // Field 1 of the request is the service name, and field 1 of the response its status: 1 is
  // SERVING, 2 is NOT_SERVING.
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on("data", (chunk: Buffer) => chunks.push(chunk));
    request.on("end", () => {
      const service = Buffer.concat(chunks).subarray(7).toString();
      response.writeHead(200, { "content-type": "application/grpc" });
      response.write(
        Buffer.from([
          0,
          0,
          0,
          0,
          2,
          8,
          request.url === "/grpc.health.v1.Health/Check" && service !== "sick" ? 1 : 2,
        ]),
      );
      response.addTrailers({ "grpc-status": "0" });
      response.end();
    });
  });

  const port = await listenOnFreePort(t, server);
  assert.equal(await probe({ grpc: { port } }), "ok");
  assert.equal(await probe({ grpc: { port, service: "shop" } }), "ok");
  assert.equal(
    await probe({ grpc: { port, service: "sick" } }),
    'service unhealthy (responded with "NOT_SERVING")',
  );
});

test("an HTTP probe that is redirected to another host succeeds with a warning", async (t) => {
  const server = createHttpServer((_, response) =>
    response.writeHead(302, { location: "http://elsewhere.example/" }).end("moved"),
  );
  const spec = { httpGet: { port: await listenOnFreePort(t, server) } };
  const target = { container: { name: "c" } as Container, containerId: "", podIP: "127.0.0.1" };
  const result = await runProbe(createProbeClient({} as Runtime), spec, target, 60_000);
  assert.deepEqual(result, {
    success: true,
    output: "moved",
    warning: "Probe terminated redirects, Response body: moved",
  });
});

test("a TCP probe only needs a connection, and finds a port by its name", async (t) => {
  const port = await listenOnFreePort(t, createTcpServer());
  const ports = [{ name: "sql", containerPort: port }];
  assert.equal(await probe({ tcpSocket: { port } }), "ok");
  assert.equal(await probe({ tcpSocket: { port: "sql" } }, { ports }), "ok");
  assert.equal(
    await probe({ tcpSocket: { port: "web" } }, { ports }),
    'strconv.Atoi: parsing "web": invalid syntax',
  );
  assert.match(
    await probe({ tcpSocket: { port: 1 } }),
    /^dial tcp 127\.0\.0\.1:1: connect: connection refused$/,
  );
});

test("a probe without a handler has an unknown result", async () => {
  const target = { container: { name: "c" } as Container, containerId: "", podIP: "127.0.0.1" };
  assert.deepEqual(await runProbe(createProbeClient({} as Runtime), {}, target, 60_000), {
    success: false,
    output: "missing probe handler",
    unknown: true,
  });
});

test("the command of a probe can use the container's variables", async () => {
  const commands: string[][] = [];
  const execSync = async (_id: string, command: string[]) => {
    commands.push(command);
    return { exitCode: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
  };
  const container = { name: "c", env: [{ name: "PORT", value: "80" }] } as Container;
  await runProbe(
    createProbeClient({ execSync }),
    { exec: { command: ["check", "$(PORT)", "$(OTHER)"] } },
    { container, containerId: "", podIP: "" },
    1_000,
  );
  assert.deepEqual(commands, [["check", "80", "$(OTHER)"]]);
});

test("a command that can't be run is tried three times, and one that fails or takes too long only once", async () => {
  /**
   * Returns the result and the number of attempts, given these errors or exit codes from the
   * runtime.
   */
  const run = async (...responses: (Error | number)[]) => {
    let attempts = 0;
    const execSync = async () => {
      const exitCode = responses[attempts++] ?? 0;
      if (exitCode instanceof Error) throw exitCode;
      return { exitCode, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
    };
    const target = { container: { name: "c" } as Container, containerId: "", podIP: "" };
    const result = await runProbe(
      createProbeClient({ execSync }),
      { exec: { command: ["check"] } },
      target,
      1_000,
    );
    return [result?.unknown ? "unknown" : result?.success, attempts];
  };

  const broken = new RpcError(Code.UNKNOWN, "can't fork");
  assert.deepEqual(await run(broken, new RpcError(Code.UNAVAILABLE, "no connection")), [true, 3]);
  assert.deepEqual(await run(broken, broken, broken), ["unknown", 3]);
  assert.deepEqual(await run(1), [false, 1]);
  assert.deepEqual(await run(new RpcError(Code.DEADLINE_EXCEEDED, "too late")), [false, 1]);
});
