import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import { Channel, startServer } from "@flotilla/rpc";
import { ImageServiceService, ImageSpec, PullImageRequest } from "@flotilla/rpc/cri";
import { exitStatus } from "@flotilla/streaming";
import { FakeClock } from "@flotilla/testing";
import type { Backend } from "../backend.ts";
import { matchesContainer, matchesSandbox } from "../filters.ts";
import {
  Container,
  ContainerFilter,
  ContainerState,
  PodSandbox,
  PodSandboxConfig,
  PodSandboxFilter,
  PodSandboxState,
} from "../messages.ts";
import type { StreamingServer } from "../streaming/server.ts";
import { nanos } from "../time.ts";
import { mergeConditions, multiplex } from "./multiplex.ts";
import { criServices } from "./service.ts";

/** Creates a handler that responds with its own name and owns the IDs with that prefix. */
function fake(
  handler: string,
  images: string[],
  isLookupExpensive = false,
): Backend & { queried: string[] } {
  const queried: string[] = [];
  const owns = async (id: string) => {
    queried.push(id);
    return id.startsWith(handler);
  };
  const part: Partial<Backend> = {
    handler,
    isLookupExpensive,
    ownsSandbox: owns,
    ownsContainer: owns,
    runSandbox: async () => `${handler}-1`,
    stopContainer: async (id) => void queried.push(`stop ${id}`),
    imageStatus: async (image) =>
      images.includes(image) ? ({ id: handler, pinned: image !== "pulled" } as never) : undefined,
    pullImage: async () => handler,
  };
  return Object.assign(part as Backend, { queried });
}

test("a sandbox is run by the handler that it names, and an unknown handler is rejected", async () => {
  const runtime = multiplex([fake("docker", [], true), fake("process", [])], "docker");
  const config = PodSandboxConfig.create({});
  assert.equal(await runtime.runSandbox(config, ""), "docker-1");
  assert.equal(await runtime.runSandbox(config, "process"), "process-1");
  await assert.rejects(
    runtime.runSandbox(config, "kata"),
    /no runtime handler "kata" is configured; known: docker, process/,
  );
  assert.throws(() => multiplex([fake("process", [])], "docker"), /no runtime handler "docker"/);
});

test("a handler with costly lookups isn't queried for ownership of an ID", async () => {
  const docker = fake("docker", [], true);
  const process = fake("process", []);
  const runtime = multiplex([docker, process], "docker");
  await runtime.stopContainer("docker-7", 1);
  await runtime.stopContainer("process-7", 1);
  assert.deepEqual(docker.queried, ["stop docker-7"]);
  assert.deepEqual(process.queried, ["docker-7", "process-7", "stop process-7"]);
});

test("an image comes from the named handler, otherwise from the default one, unless only another handler can have it", async () => {
  const runtime = multiplex(
    [fake("docker", ["web", "both"]), fake("process", ["etcd", "both", "pulled"])],
    "docker",
  );
  const findImageId = async (image: string, handler: string) =>
    (await runtime.imageStatus(image, handler))?.id;
  assert.equal(await findImageId("both", ""), "docker");
  assert.equal(
    await findImageId("pulled", ""),
    undefined,
    "the default handler must pull it itself",
  );
  assert.equal(await findImageId("both", "process"), "process");
  assert.equal(await findImageId("etcd", ""), "process");
  assert.equal(await findImageId("etcd", "docker"), undefined);
  const { signal } = new AbortController();
  assert.equal(await runtime.pullImage("etcd", undefined, "", signal), "process");
  assert.equal(await runtime.pullImage("new", undefined, "", signal), "docker");
});

test("a pull is aborted when the client cancels the call", async () => {
  const dir = mkdtempSync(join(tmpdir(), "cri-"));
  const address = `unix://${dir}/cri.sock`;

  const started = Promise.withResolvers<void>();
  const ended = Promise.withResolvers<void>();
  const pullImage: Backend["pullImage"] = (_image, _auth, signal) => {
    signal.addEventListener("abort", () => ended.resolve());
    started.resolve();
    return ended.promise.then(() => "");
  };

  const runtime = multiplex([{ ...fake("process", []), pullImage }], "process");
  const clock = new FakeClock();
  const server = await startServer({
    address,
    services: criServices(runtime, {} as StreamingServer, { clock, log: silentLogger }),
  });
  const channel = new Channel(address, { clock });

  const client = new AbortController();
  const request = PullImageRequest.create({ image: ImageSpec.create({ image: "web:1" }) });
  const pull = channel.call(ImageServiceService.pullImage, request, { signal: client.signal });
  await started.promise;

  client.abort();
  await assert.rejects(pull);
  await ended.promise;

  channel.close();
  await server.stop();
  rmSync(dir, { recursive: true });
});

test("a condition is true only if it is true for every handler", () => {
  const c = (type: string, status: boolean, message = "") => ({ type, status, message });
  const merged = mergeConditions([
    c("RuntimeReady", true),
    c("NetworkReady", true),
    c("RuntimeReady", false, "down"),
    c("NetworkReady", true),
  ]);
  assert.deepEqual(merged, [c("RuntimeReady", false, "down"), c("NetworkReady", true)]);
});

test("containers are filtered by id prefix, state, sandbox and labels", () => {
  const container = Container.create({
    id: "abc",
    podSandboxId: "s1",
    state: ContainerState.CONTAINER_RUNNING,
    labels: { a: "1" },
  });

  for (const [part, matches] of [
    [{}, true],
    [{ id: "ab" }, true],
    [{ id: "b" }, false],
    [{ state: { state: ContainerState.CONTAINER_RUNNING } }, true],
    [{ state: { state: ContainerState.CONTAINER_CREATED } }, false],
    [{ podSandboxId: "s2" }, false],
    [{ labelSelector: { a: "1" } }, true],
    [{ labelSelector: { a: "1", b: "" } }, false],
  ] as const) {
    assert.equal(
      matchesContainer(container, ContainerFilter.create(part)),
      matches,
      JSON.stringify(part),
    );
  }

  const sandbox = PodSandbox.create({ id: "s1", state: PodSandboxState.SANDBOX_NOTREADY });
  assert.equal(matchesSandbox(sandbox, undefined), true);
  assert.equal(
    matchesSandbox(
      sandbox,
      PodSandboxFilter.create({ state: { state: PodSandboxState.SANDBOX_READY } }),
    ),
    false,
  );
});

test("an exit code becomes the Status that kubectl expects", () => {
  assert.deepEqual(exitStatus(0), { metadata: {}, status: "Success" });
  assert.deepEqual((exitStatus(3) as any).details, {
    causes: [{ reason: "ExitCode", message: "3" }],
  });
});

test("timestamps are integer nanoseconds, and a missing one is zero", () => {
  assert.equal(nanos(1_700_000_000_123), "1700000000123000000");
  assert.equal(nanos(0), "0");
  assert.equal(nanos(Date.parse("0001-01-01T00:00:00Z")), "0");
});
