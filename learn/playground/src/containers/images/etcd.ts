// A single-member etcd in a pod, running Flotilla's real etcd and etcdctl.
import type { IncomingMessage, ServerResponse } from "node:http";
import { runEtcdctl } from "@flotilla/cluster-tools/etcdctl/program.ts";
import { httpApi } from "@flotilla/etcd/http";
import { SimMember } from "@flotilla/etcd/virtual";
import type { Dial } from "@flotilla/rpc";
import { createShell, Directory, File, type Process } from "@flotilla/shell";
import type { HttpRequest, HttpResponse } from "../../network/pod-network.ts";
import { FakeRequest, FakeResponse } from "../../virtual/http.ts";
import type { ContainerProgram, Image } from "../image.ts";
import { untilStopped } from "./servers.ts";

const CLIENT_PORT = 2379;
/** The real binary's limits, so that snapshots and WAL rotation are rare. */
const LIMITS = { snapshotCount: 10_000, maxLogEntries: 5000, maxSegmentBytes: 8 << 20 };
const POLL_INTERVAL_MS = 20;

const parseFlags = ({ args }: Process): Record<string, string> =>
  Object.fromEntries(
    args.map((arg) => arg.replace(/^--?/, "").split(/=(.*)/s) as [string, string]),
  );

/** Serves /health and the other HTTP endpoints. */
function httpHandler(member: SimMember): (request: HttpRequest) => Promise<HttpResponse> {
  const after = (callback: () => void, ms: number) => member.clock!.setTimeout(callback, ms);
  return ({ path, method }) =>
    new Promise((resolve) => {
      const { running } = member;
      if (!running) return resolve({ status: 503, body: "" });
      const handle = httpApi({ replica: running.replica, metrics: () => "", after, checked() {} });
      const response = new FakeResponse(async ({ status, body }) => {
        const chunks: Uint8Array[] = [];
        for await (const chunk of body) chunks.push(chunk);
        resolve({ status, body: Buffer.concat(chunks).toString() });
      });
      // The handler only uses members that these fakes implement.
      handle(
        new FakeRequest({ path, method, headers: {} }) as unknown as IncomingMessage, // a fake
        response as unknown as ServerResponse, // a fake
      );
    });
}

const server: ContainerProgram = {
  names: ["etcd"],
  async run(process, { address, components, listen }) {
    const flags = parseFlags(process);
    const { hostname, files, clock } = process.system;
    if ((flags["initial-cluster"] ?? "").includes(",")) {
      process.errors.write(
        "etcd in a playground pod supports only one member. On your own computer, `npm start` starts real nodes\n",
      );
      return 1;
    }

    const name = `${hostname}-${address}`;
    const onViolation = (what: string) => process.errors.write(`${what}\n`);
    const initialCluster = `${name}=http://${name}:2380`;
    const member = new SimMember(components.simulator, components, {
      name,
      initialCluster,
      state: "new",
      rules: {},
      injectBug() {},
      onViolation,
      limits: LIMITS,
    });

    const dir = process.path(flags["data-dir"] ?? "default.etcd");
    member.disk.load(dataIn(files.mkdirAll(dir), `/${name}`));
    process.onExit(() => {
      member.stop("its container exited");
      for (const [path, text] of Object.entries(member.disk.save())) {
        const target = `${dir}${path.slice(name.length + 1)}`;
        files.mkdirAll(target.slice(0, target.lastIndexOf("/")));
        files.write(target, text);
      }
    });

    member.start();
    while (!member.running) await process.sleep(POLL_INTERVAL_MS);
    listen(process, CLIENT_PORT, { grpc: member.url, http: httpHandler(member) });
    process.output.write(`${new Date(clock.now()).toISOString()} ready to serve client requests\n`);
    return untilStopped(process);
  },
};

/** Returns the data directory of a previous member, with its paths moved below `prefix`. */
function dataIn(dir: Directory, prefix: string): Record<string, string> {
  const found: Record<string, string> = {};
  for (const [name, entry] of dir.entries) {
    if (entry instanceof File) {
      found[`${prefix}/${name}`] = entry.text;
    } else if (entry instanceof Directory) {
      Object.assign(found, dataIn(entry, `${prefix}/${name}`));
    }
  }
  return found;
}

/**
 * Runs etcdctl in a process.
 * @param args defaults to the process's arguments
 */
export function etcdctl(process: Process, dial: Dial, args = process.args): Promise<number> {
  const { input, output, errors, signal, system } = process;
  const deps: Parameters<typeof runEtcdctl>[0] = {
    clock: system.clock,
    dial,
    print: (text) => output.write(text.toString()),
    printErr: (text) => errors.write(text),
    input: async () => Buffer.from(await input.all()),
    run: (argv, env) =>
      createShell(process, "sh").runProgram(
        argv,
        { input, output, errors },
        new Map(Object.entries(env)),
      ),
    async save(file, chunks) {
      let text = "";
      for await (const chunk of chunks) text += chunk.toString("latin1");
      system.files.write(process.path(file), text);
    },
    interruption: () => signal,
  };
  return runEtcdctl(deps, args);
}

export const etcdctlProgram: ContainerProgram = {
  names: ["etcdctl"],
  run(process, { dial }) {
    const endpoints = process.variables.get("ETCDCTL_ENDPOINTS");
    const hasEndpoints =
      endpoints === undefined || process.args.some((arg) => arg.startsWith("--endpoints"));
    return etcdctl(
      process,
      dial,
      hasEndpoints ? process.args : [`--endpoints=${endpoints}`, ...process.args],
    );
  },
};

export const ETCD: Image = {
  names: ["quay.io/coreos/etcd", "registry.k8s.io/etcd"],
  tags: /^(latest|v?3\.\d+\.\d+(-\d+)?)$/,
  sizeMb: 24,
  command: ["etcd"],
  programs: [server, etcdctlProgram],
};
