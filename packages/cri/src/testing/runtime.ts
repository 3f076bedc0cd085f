import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemClock } from "@flotilla/process";
import type { DeepPartial } from "@flotilla/rpc";
import { grpcJsClient } from "@flotilla/rpc/testing";
import { eventually } from "@flotilla/testing";
import { WebSocket } from "ws";
import { addImage } from "../images.ts";
import * as cri from "../messages.ts";
import { CGROUP_PREFIX, removeLeakedCgroups } from "./leaked-cgroups.ts";

/**
 * A test fixture: the real runtime binary, optionally in its own network namespace, and a client
 * for it.
 */
export interface TestRuntime {
  dir: string;
  call(method: string, request: object): Promise<any>;
  image(method: string, request: object): Promise<any>;
  /** Returns an array that collects all container events until the runtime exits. */
  events(): cri.ContainerEventResponse[];
  /** Kills the runtime with SIGKILL and restarts it with the same state. */
  restart(): Promise<void>;
  stop(): Promise<void>;
}

const BUSYBOX = "/bin/busybox";
export const APPLETS = [
  "sh",
  "cat",
  "echo",
  "sleep",
  "id",
  "ls",
  "hostname",
  "nc",
  "kill",
  "ps",
  "stty",
  "touch",
  "head",
  "dd",
  "wc",
  "tail",
];

export function skipReason(...needs: ("root" | "docker" | "busybox")[]): string | false {
  if (needs.includes("root") && process.getuid?.() !== 0) return "needs root";
  if (needs.includes("busybox") && !existsSync(BUSYBOX)) return "needs busybox";
  if (needs.includes("docker") && !existsSync("/var/run/docker.sock")) return "needs docker";
  return false;
}

/** Creates a rootfs that consists of the static busybox binary. */
export async function busyboxRoot(dir: string): Promise<string> {
  const { symlinkSync } = await import("node:fs");
  mkdirSync(join(dir, "bin"), { recursive: true });
  mkdirSync(join(dir, "etc"));
  await cp(BUSYBOX, join(dir, "bin/busybox"));
  for (const applet of APPLETS) symlinkSync("busybox", join(dir, "bin", applet));
  writeFileSync(join(dir, "etc/passwd"), "root:x:0:0::/root:/bin/sh\nweb:x:1000:1001::/:/bin/sh\n");
  writeFileSync(join(dir, "etc/group"), "root:x:0:\nweb:x:1001:\n");
  return dir;
}

/**
 * Starts a container runtime for a test, with a temporary directory and a bridge network.
 * @param options.subnet must be unique to the calling test, because tests run concurrently
 */
export async function startRuntime(
  main: string,
  options: { isolated: boolean; subnet: string; args?: string[] },
): Promise<TestRuntime> {
  removeLeakedCgroups();
  const dir = mkdtempSync(join(tmpdir(), "flotilla-cri-"));
  const socket = join(dir, "cri.sock");

  mkdirSync(join(dir, "cni"));
  const ipam = {
    type: "host-local",
    ranges: [[{ subnet: options.subnet }]],
    dataDir: join(dir, "ipam"),
    routes: [{ dst: "0.0.0.0/0" }],
  };
  const bridge = { type: "bridge", bridge: "crit0", isGateway: true, hairpinMode: true, ipam };
  const portmap = { type: "portmap", capabilities: { portMappings: true } };
  writeFileSync(
    join(dir, "cni/10-test.conflist"),
    JSON.stringify({
      cniVersion: "1.0.0",
      name: "test",
      plugins: [bridge, portmap, { type: "loopback" }],
    }),
  );

  const rootfs = await busyboxRoot(join(dir, "busybox"));
  await addImage(join(dir, "images"), { name: "busybox", rootfs, cmd: ["sh"] });
  await addImage(join(dir, "images"), { name: "host:v1", rootfs: "/" });

  const argv = [
    ...(options.isolated
      ? ["unshare", "--net", "sh", "-c", 'ip link set lo up; exec "$@"', "sh"]
      : []),
    ...[
      process.execPath,
      main,
      "--listen",
      `unix://${socket}`,
      "--root-dir",
      join(dir, "root"),
      "--image-dir",
      join(dir, "images"),
    ],
    ...[
      "--image-store",
      join(dir, "store"),
      "--docker-config",
      join(dir, "docker.json"),
      "--registries-config",
      join(dir, "registries.yaml"),
    ],
    ...[
      "--cni-conf-dir",
      join(dir, "cni"),
      "--cgroup-parent",
      `${CGROUP_PREFIX}${process.pid}`,
      ...(options.args ?? []),
    ],
  ];

  let child: ChildProcess;
  const channelOptions = { "grpc.max_reconnect_backoff_ms": 100 };
  const runtime = grpcJsClient(cri.RuntimeServiceService, `unix://${socket}`, channelOptions);
  const images = grpcJsClient(cri.ImageServiceService, `unix://${socket}`, channelOptions);

  const start = async () => {
    child = spawn(argv[0]!, argv.slice(1), { stdio: ["ignore", "ignore", "inherit"] });
    for (const client of [runtime, images]) {
      await new Promise<void>((resolve, reject) =>
        client.waitForReady(systemClock.now() + 180_000, (error) =>
          error ? reject(error) : resolve(),
        ),
      );
    }
  };

  const kill = (signal: NodeJS.Signals) =>
    new Promise<void>((resolve) => {
      if (child.exitCode !== null || child.signalCode) return resolve();
      child.once("exit", () => resolve());
      child.kill(signal);
    });

  const caller = (client: object) => (method: string, overrides: object) => {
    const request = (cri as any)[`${method[0]!.toUpperCase()}${method.slice(1)}Request`].create(
      overrides,
    );
    return new Promise<any>((resolve, reject) =>
      (client as any)[method](request, (e: Error | null, r: unknown) =>
        e ? reject(e) : resolve(r),
      ),
    );
  };

  await start();
  const call = caller(runtime);
  return {
    dir,
    call,
    image: caller(images),
    events() {
      const events: cri.ContainerEventResponse[] = [];
      const stream = (runtime as any).getContainerEvents(cri.GetEventsRequest.create({}));
      stream.on("data", (event: cri.ContainerEventResponse) => events.push(event));
      stream.on("error", () => {}); // the runtime has exited
      return events;
    },
    async restart() {
      await kill("SIGKILL");
      await start();
    },
    async stop() {
      for (const { id } of (await call("listPodSandbox", {})).items) {
        await call("removePodSandbox", { podSandboxId: id });
      }
      await kill("SIGTERM");
      runtime.close();
      images.close();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

let serial = 0;

export function podConfig(
  runtime: TestRuntime,
  overrides: DeepPartial<cri.PodSandboxConfig> = {},
  hostNetwork = false,
): cri.PodSandboxConfig {
  const name = `pod-${++serial}`;
  return cri.PodSandboxConfig.create({
    metadata: { name, uid: `uid-${process.pid}-${serial}`, namespace: "default", attempt: 0 },
    hostname: name,
    logDirectory: join(runtime.dir, "logs", name),
    linux: { securityContext: { namespaceOptions: { network: hostNetwork ? 2 : 0, pid: 1 } } },
    ...overrides,
  });
}

export interface TestPod {
  id: string;
  config: cri.PodSandboxConfig;
  /** Creates and starts a container; returns its id. */
  run(overrides: DeepPartial<cri.ContainerConfig>): Promise<string>;
}

export async function runPod(
  runtime: TestRuntime,
  config: cri.PodSandboxConfig,
  runtimeHandler = "",
): Promise<TestPod> {
  const { podSandboxId: id } = await runtime.call("runPodSandbox", { config, runtimeHandler });
  let containers = 0;
  return {
    id,
    config,
    async run(overrides) {
      const name = `c${++containers}`;
      const container = cri.ContainerConfig.create({
        metadata: { name, attempt: 0 },
        logPath: `${name}/0.log`,
        ...overrides,
      });
      const { containerId } = await runtime.call("createContainer", {
        podSandboxId: id,
        config: container,
        sandboxConfig: config,
      });
      await runtime.call("startContainer", { containerId });
      return containerId;
    },
  };
}

export async function getContainerStatus(
  runtime: TestRuntime,
  containerId: string,
): Promise<cri.ContainerStatus> {
  return (await runtime.call("containerStatus", { containerId, verbose: true })).status;
}

export async function waitForExit(
  runtime: TestRuntime,
  containerId: string,
): Promise<cri.ContainerStatus> {
  return eventually("the container exits", async () => {
    const status = await getContainerStatus(runtime, containerId);
    return status.state === cri.ContainerState.CONTAINER_EXITED && status;
  });
}

/** Connects to a streaming URL and collects what each channel receives. */
export async function openStream(url: string, protocol = "v5.channel.k8s.io") {
  const ws = new WebSocket(url, [protocol]);
  const channels = new Map<number, Buffer>();
  ws.on("message", (message: Buffer) => {
    const channel = message[0]!;
    channels.set(
      channel,
      Buffer.concat([channels.get(channel) ?? Buffer.alloc(0), message.subarray(1)]),
    );
  });
  const closed = new Promise<void>((resolve) => ws.on("close", () => resolve()));
  await new Promise<void>((resolve, reject) => ws.once("open", resolve).once("error", reject));
  return {
    ws,
    closed,
    text: (channel: number) => (channels.get(channel) ?? Buffer.alloc(0)).toString(),
    bytes: (channel: number) => channels.get(channel) ?? Buffer.alloc(0),
    send: (channel: number, data: string | Uint8Array) =>
      ws.send(Buffer.concat([Buffer.of(channel), Buffer.from(data as string)])),
    status: () => JSON.parse((channels.get(3) ?? Buffer.from("{}")).toString()),
  };
}
