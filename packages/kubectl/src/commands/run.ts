import type { KubeObject, Pod, Stored } from "@flotilla/api";
import { envVarNameErrors } from "@flotilla/api/names.ts";
import { beforeFirst } from "@flotilla/base";
import { type Call, command } from "../command.ts";
import { CommandError, PlainError, usageError } from "../errors.ts";
import { bool, duration, repeated, text } from "../flags/flag.ts";
import { lastApplied } from "../objects/last-applied.ts";
import { OVERRIDE_FLAGS, overridden } from "../objects/overrides.ts";
import { createFlags, resultPrinter, writeQuery } from "../objects/write.ts";
import { runRemote } from "../pods/remote-command.ts";
import { type ResourceQuery, until } from "../wait/until.ts";
import { parseLabels } from "./expose.ts";

const { validate: _, ...CREATE_FLAGS } = createFlags("kubectl-run");

const FLAGS = {
  ...CREATE_FLAGS,
  ...OVERRIDE_FLAGS,
  annotations: repeated("An annotation of the pod, as key=value. May be repeated."),
  attach: bool("Attach to the container until it exits."),
  command: bool("The arguments replace the image's own command, and not only its arguments."),
  env: repeated("An environment variable, as NAME=value. May be repeated."),
  expose: bool("Also create a service for the pod."),
  image: text("The image."),
  "image-pull-policy": text("When the image is pulled: Always, IfNotPresent or Never."),
  labels: text("Labels of the pod, such as app=web,tier=front.", "l"),
  "leave-stdin-open": bool("Keep stdin open after the first client detaches."),
  "pod-running-timeout": duration("How long to wait for the pod.", 60_000),
  port: text("The port on which the container listens."),
  privileged: bool("Run the container in privileged mode."),
  quiet: bool("Only print what the container prints.", "q"),
  restart: text("The restart policy: Always, OnFailure or Never.", undefined, "Always"),
  rm: bool("Delete the pod after it exits."),
  stdin: bool("Pass stdin to the container.", "i"),
  tty: bool("Allocate a TTY.", "t"),
};
type RunCall = Call<typeof FLAGS>;

const POLICIES = ["Always", "OnFailure", "Never"];
const PULL_POLICIES = ["", "Always", "IfNotPresent", "Never"];
const IMAGE =
  /^[\w.-]+(?::\d+)?(?:\/[\w.-]+)*(?::[\w][\w.-]{0,127})?(?:@[A-Za-z][\w+.-]*:[0-9a-fA-F]{32,})?$/;

export const run = command({
  name: "run",
  summary: "Run an image in a pod",
  usage:
    'NAME --image=image [--env="key=value"] [--port=port] [--dry-run=server|client] [--overrides=inline-json] [--command] -- [COMMAND] [args...]',
  examples: [
    ["kubectl run web --image=nginx --port=80", "A pod with a web server"],
    [
      "kubectl run shell --image=busybox -i --rm --restart=Never -- sh",
      "A shell in a pod, which is deleted afterwards",
    ],
  ],
  flags: FLAGS,
  required: ["image"],
  async run(call) {
    const { flags } = call;
    const attach = call.given("attach") ? flags.attach : flags.stdin;
    const [name] = call.args;
    if (name === undefined || call.dash === 0) {
      throw usageError(call.path, "NAME is required for run");
    }
    check(call, attach);
    const report = await resultPrinter(call, "given");
    const pod = await send(call, "pods", overridden(buildPod(call, name), flags.overrides));
    if (flags.expose) report(await send(call, "services", serviceFor(call, name)), "created");
    if (!attach) return report(pod, "created");
    try {
      await attachUntilExit(call, pod as Stored<Pod>);
    } finally {
      if (flags.rm) await remove(call);
    }
  },
});

/** @throws CommandError if the flags conflict */
function check({ flags, path }: RunCall, attach: boolean): void {
  if (!IMAGE.test(flags.image)) {
    throw new CommandError(
      `Invalid image name ${JSON.stringify(flags.image)}: invalid reference format`,
    );
  }
  if (flags.tty && !flags.stdin) {
    throw usageError(path, "-i/--stdin is required for containers with -t/--tty=true");
  }
  if (flags.expose && flags.port === "") {
    throw usageError(path, "--port must be set when exposing a service");
  }
  if (!POLICIES.includes(flags.restart)) {
    throw usageError(path, `invalid restart policy: ${flags.restart}`);
  }
  if (!attach && flags.rm) {
    throw usageError(path, "--rm should only be used for attached containers");
  }
  if (attach && flags["dry-run"] !== "none") {
    throw usageError(
      path,
      "--dry-run=[server|client] can't be used with attached containers options (--attach, --stdin, or --tty)",
    );
  }
  if (!PULL_POLICIES.includes(flags["image-pull-policy"])) {
    throw usageError(path, `invalid image pull policy: ${flags["image-pull-policy"]}`);
  }
}

function buildPod({ args, flags }: RunCall, name: string): KubeObject {
  const words = args.slice(1);
  const labels = flags.labels === "" ? { run: name } : parseLabels(flags.labels);
  const annotations = Object.fromEntries(
    flags.annotations.map((pair) => [beforeFirst(pair, "="), pair.slice(pair.indexOf("=") + 1)]),
  );
  const container = {
    name,
    image: flags.image,
    ...(words.length === 0 ? {} : { [flags.command ? "command" : "args"]: words }),
    ...(flags.port === "" ? {} : { ports: [{ containerPort: Number(flags.port) }] }),
    ...(flags.env.length === 0 ? {} : { env: flags.env.map(variable) }),
    resources: {},
    ...(flags["image-pull-policy"] === "" ? {} : { imagePullPolicy: flags["image-pull-policy"] }),
    ...(flags.privileged ? { securityContext: { privileged: true } } : {}),
    ...(flags.stdin
      ? { stdin: true, ...(flags["leave-stdin-open"] ? {} : { stdinOnce: true }) }
      : {}),
    ...(flags.tty ? { tty: true } : {}),
  };
  const metadata = { name, labels, ...(flags.annotations.length > 0 ? { annotations } : {}) };
  const spec = { containers: [container], restartPolicy: flags.restart, dnsPolicy: "ClusterFirst" };
  return { kind: "Pod", apiVersion: "v1", metadata, spec, status: {} };
}

function variable(text: string): { name: string; value: string } {
  const equals = text.indexOf("=");
  const name = text.slice(0, equals);
  if (equals <= 0 || envVarNameErrors(name).length > 0) {
    throw new CommandError(`invalid env: ${text}`);
  }
  return { name, value: text.slice(equals + 1) };
}

function serviceFor({ flags }: RunCall, name: string): KubeObject {
  const port = Number(flags.port);
  const selector = flags.labels === "" ? { run: name } : parseLabels(flags.labels);
  const spec = { ports: [{ protocol: "TCP", port, targetPort: port }], selector };
  return {
    kind: "Service",
    apiVersion: "v1",
    metadata: { name },
    spec,
    status: { loadBalancer: {} },
  };
}

async function send(call: RunCall, resource: string, object: KubeObject): Promise<KubeObject> {
  const { flags, server, namespace, context } = call;
  if (flags["dry-run"] === "client") {
    const { name, ...rest } = object.metadata;
    return context.explicitNamespace
      ? { ...object, metadata: { name, namespace, ...rest } as KubeObject["metadata"] }
      : object;
  }
  const body = flags["save-config"] ? lastApplied(object) : object;
  return server.request(`/api/v1/namespaces/${namespace}/${resource}`, {
    method: "POST",
    body,
    query: writeQuery(call),
  });
}

const buildPodQuery = async (
  { kinds, namespace }: RunCall,
  name: string,
): Promise<ResourceQuery> => ({
  kind: await kinds.named("pods"),
  namespace,
  name,
});

/**
 * Streams the container's output until it exits.
 * @throws PlainError with its exit code
 */
async function attachUntilExit(call: RunCall, { metadata }: Stored<Pod>): Promise<void> {
  const { flags, server, env, namespace } = call;
  const requested = await buildPodQuery(call, metadata.name);
  const path = `/api/v1/namespaces/${namespace}/pods/${metadata.name}`;
  const findPhase = (object: KubeObject | undefined) => (object as Pod | undefined)?.status?.phase;

  const started = await until(call, requested, flags["pod-running-timeout"], (object) => {
    const phase = findPhase(object);
    return phase === "Running" || phase === "Succeeded" || phase === "Failed" ? phase : undefined;
  });
  if (!started) throw new CommandError("timed out waiting for the condition");

  if (started !== "Running") {
    for await (const chunk of (await server.open(`${path}/log`, { accept: "*/*" })).body) {
      env.print(chunk);
    }
  } else {
    if (!flags.quiet && flags.stdin) {
      call.printErr("If you don't see a command prompt, try pressing enter.\n");
    }
    const query = { container: metadata.name, tty: flags.tty || undefined };
    await runRemote(call, { path: `${path}/attach`, query, command: [], stdin: flags.stdin });
  }
  if (flags["leave-stdin-open"] || flags.restart === "Always") return;

  const terminated = await until(call, requested, flags["pod-running-timeout"], (object) => {
    const phase = findPhase(object);
    return phase === "Succeeded" || (phase === "Failed" && flags.restart === "Never")
      ? (object as Pod)
      : undefined;
  });
  if (!terminated) throw new CommandError("timed out waiting for the condition");

  const {
    exitCode = 0,
    reason = "",
    message = "",
  } = terminated.status?.containerStatuses?.[0]?.state?.terminated ?? {};
  if (exitCode !== 0) {
    throw new PlainError(
      `pod ${namespace}/${metadata.name} terminated (${reason})\n${message}`,
      exitCode,
    );
  }
}

async function remove({ args, flags, server, namespace, print }: RunCall): Promise<void> {
  const options = { kind: "DeleteOptions", apiVersion: "v1", propagationPolicy: "Background" };
  await server.request(`/api/v1/namespaces/${namespace}/pods/${args[0]}`, {
    method: "DELETE",
    body: options,
  });
  if (!flags.quiet) print(`pod ${JSON.stringify(args[0])} deleted from ${namespace} namespace\n`);
}
