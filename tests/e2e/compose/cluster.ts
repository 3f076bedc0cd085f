import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { IS_UP, StartedFlotillaContainer } from "@flotilla/testcontainers";
import { eventually, freePorts } from "@flotilla/testing";
import * as clients from "@flotilla/testing/clients.ts";
import { formatDesktopNft } from "@flotilla/testing/desktop-kernel.ts";
import { DockerComposeEnvironment, Wait } from "testcontainers";
import { parse, stringify } from "yaml";
import { keepLogs } from "../../support/logs.ts";
import { ok, ROOT, run } from "../../support/run.ts";
import type { DashboardCluster } from "../cluster/suites/dashboard-browser.ts";

/** The name of the Compose project. Its volumes begin with it. */
export const PROJECT = process.env["FLOTILLA_TEST_PROJECT"] ?? "flotilla-e2e-compose";
/** The image of its containers. */
export const IMAGE = process.env["FLOTILLA_IMAGE"] ?? "flotilla/node:dev";
/** The cluster may take this long to start on a busy host. */
export const STARTUP_TIMEOUT_MS = 600_000;
/** For files that tests create. */
export const dir = mkdtempSync(join(tmpdir(), "flotilla-compose-"));
/** The directory that the container `flotilla` shares with the host. It never belongs to root. */
export const workspace = join(dir, "workspace");
/** The file with which programs on the host reach the cluster. */
export const KUBECONFIG = join(dir, "kubeconfig.yaml");
/** `startCluster` adds the ports. */
const env = {
  KUBECONFIG,
  FLOTILLA_FAILOVER: "fast",
  FLOTILLA_IMAGE: IMAGE,
  FLOTILLA_WORKSPACE: workspace,
  FLOTILLA_TIMEOUT: String(STARTUP_TIMEOUT_MS / 1000),
  COMPOSE_PROJECT_NAME: PROJECT,
  // The timeout of Docker API requests, in seconds. The default is a minute.
  COMPOSE_HTTP_TIMEOUT: "600",
};

/** Runs Docker Compose with the repository's docker-compose.yml. */
export const compose = (...args: string[]) => ok("docker-compose", args, { env });
/** Runs `./flotilla` as it runs in a clone that has no build. */
export const flotillaFromHost = (...args: string[]) => ok("deploy/in-compose.sh", args, { env });
/** Like `flotillaFromHost`, but resolves to the exit code too, and waits for long commands. */
export const runFromHost = (args: string[]) =>
  run("deploy/in-compose.sh", args, { env, timeoutMs: STARTUP_TIMEOUT_MS });
/** Runs the host's kubectl, which reaches the cluster through its published port. */
export const kubectl = (...args: string[]) =>
  ok(clients.kubectl(), ["--request-timeout=10s", ...args], {
    env: { ...env, ...clients.FAST_STARTUP_ENV },
  });

/** Whether exactly `count` nodes are Ready. By default, whether all are. */
export async function areReady(count?: number): Promise<boolean> {
  const rows = (await kubectl("get", "nodes", "--no-headers")).trim().split("\n");
  return rows.filter((row) => /\sReady\s/.test(row)).length === (count ?? rows.length);
}

/** Builds `IMAGE`, unless FLOTILLA_IMAGE names an existing one. */
export async function buildImage(): Promise<void> {
  if (process.env["FLOTILLA_IMAGE"]) return;
  await ok("sh", ["deploy/build-image.sh"], {
    env: { KUBECTL: clients.kubectl(), HELM: clients.helm() },
  });
}

/** Builds a variant of `IMAGE` whose `nft` rejects what Docker Desktop's kernels lack. */
export async function buildDesktopImage(name: string): Promise<void> {
  await buildImage();
  const context = join(dir, "desktop-image");
  mkdirSync(context);
  writeFileSync(join(context, "nft"), formatDesktopNft("/usr/sbin/nft.real"), { mode: 0o755 });
  const steps = [`FROM ${IMAGE}`, "RUN mv /usr/sbin/nft /usr/sbin/nft.real", "COPY nft /usr/sbin/"];
  writeFileSync(join(context, "Dockerfile"), steps.join("\n"));
  await ok("docker", ["build", "--quiet", "--tag", name, context]);
}

/**
 * Starts the cluster with Testcontainers, as a user's tests would. Resolves when its nodes are
 * Ready. Unless the environment or `variables` set FLOTILLA_IMAGE, it builds the image first.
 * @param variables more of those that docker-compose.yml reads
 * @param overrides more Compose files
 * @param services those to start, by default all
 */
export async function startCluster(
  variables: Record<string, string> = {},
  overrides: string[] = [],
  services?: string[],
): Promise<StartedFlotillaContainer> {
  mkdirSync(workspace, { recursive: true });
  if (process.getuid?.() === 0) chownSync(workspace, 1234, 2345);
  Object.assign(env, variables);
  const ports = await freePorts(4);
  for (const [index, name] of ["API", "DASHBOARD", "SERVICES", "REGISTRY"].entries()) {
    Object.assign(env, { [`FLOTILLA_${name}_PORT`]: String(ports[index]) });
  }
  if (!variables["FLOTILLA_IMAGE"]) await buildImage();
  const isBlank = "FLOTILLA_BLANK" in variables;
  const project = new DockerComposeEnvironment(ROOT, ["docker-compose.yml", ...overrides])
    .withProjectName(PROJECT)
    .withEnvironment(env)
    .withClientOptions({ executable: { standalone: true, executablePath: "docker-compose" } })
    .withAutoCleanup(false) // that would need a container from Docker Hub
    .withWaitStrategy(
      `${PROJECT}_flotilla_1`,
      Wait.forLogMessage(isBlank ? /without a cluster/ : IS_UP),
    )
    .withDefaultWaitStrategy(Wait.forHealthCheck())
    .withStartupTimeout(STARTUP_TIMEOUT_MS);
  const cluster = new StartedFlotillaContainer(
    (await project.up(services)).getContainer(`${PROJECT}_flotilla_1`),
  );
  if (!isBlank) writeFileSync(KUBECONFIG, await cluster.getKubeConfig(), { mode: 0o600 });
  return cluster;
}

/**
 * Recreates the container `flotilla` with changed variables. Resolves to its health once the start
 * has succeeded or failed.
 */
export async function changeVariables(variables: Record<string, string>): Promise<string> {
  Object.assign(env, variables);
  await compose("up", "-d", "--no-deps", "flotilla");

  const readOutcome = async () =>
    /\w*healthy/.exec(
      await ok("docker", ["inspect", "--format={{.State.Health.Status}}", `${PROJECT}_flotilla_1`]),
    )?.[0];
  return eventually("the start has an outcome", readOutcome, STARTUP_TIMEOUT_MS);
}

/** Removes the cluster. Resolves to the containers and volumes that are left. */
export async function removeCluster(): Promise<string> {
  await keepLogs((program, args) =>
    run("docker", ["exec", `${PROJECT}_flotilla_1`, program, ...args]),
  );
  await run("docker-compose", ["down", "-v", "--timeout", "20"], { env });
  rmSync(dir, { recursive: true, force: true });
  const label = `label=com.docker.compose.project=${PROJECT}`;
  return (
    (await ok("docker", ["ps", "-aq", "--filter", label])) +
    (await ok("docker", ["volume", "ls", "-q", "--filter", label]))
  );
}

/** Adapts this cluster for the dashboard tests. */
export function dashboardCluster(started: () => StartedFlotillaContainer): DashboardCluster {
  const tryFlotilla = async (args: string[]) => {
    const { exitCode, stdout, stderr } = await started().exec(["flotilla", ...args]);
    return { code: exitCode, stdout, stderr };
  };
  return { home: dir, tryFlotilla, flotilla: (args) => started().flotilla(...args) };
}

/**
 * Copies one of the bundled experiments, with limits relaxed for a host that is busy with other
 * tests.
 * @returns the copy's path in the container
 */
export async function relaxedExperiment(
  cluster: StartedFlotillaContainer,
  name: string,
): Promise<string> {
  const experiment = parse(
    readFileSync(join(ROOT, `examples/chaos/${name}.yaml`), "utf8"),
  ) as ExperimentLimits;
  const { load = [{ name: "writes", api: { verb: "write" } }], expect } = experiment.spec;
  experiment.spec.load = load.map((each) => ({ ...each, timeout: "10s" }));
  const isDuration = (value: unknown) => /^\d+[sm]$/.test(String(value));
  const relaxed = Object.entries(expect ?? {}).map(([limit, value]) => [
    limit,
    isDuration(value) ? "5m" : value,
  ]);
  experiment.spec.expect = { ...Object.fromEntries(relaxed), recovery: "5m" };
  const target = `/tmp/${name}.yaml`;
  await cluster.copyContentToContainer([{ target, content: stringify(experiment) }]);
  return target;
}

interface ExperimentLimits {
  spec: { load?: object[]; expect?: Record<string, unknown> };
}
