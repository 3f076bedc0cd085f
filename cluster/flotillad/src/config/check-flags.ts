import { isDeepStrictEqual } from "node:util";
import { isWithin } from "@flotilla/base";
import {
  type ClusterSpec,
  COMPONENT_NAMES,
  COMPONENTS,
  type ComponentName,
  componentCommand,
  componentEnv,
  type FlagCheck,
  type FlagValues,
  flagProblem,
  type Install,
  type Layout,
  listCreatedAs,
  listNodes,
  SpecError,
} from "@flotilla/cluster-spec";
import { run } from "@flotilla/process/command.ts";

/**
 * Has each component validate the flags that changed since `before`, so that an invalid flag is
 * reported immediately instead of causing a crash loop.
 * @throws SpecError with the component's own message
 */
export async function checkFlags(
  spec: ClusterSpec,
  install: Install,
  layout: Layout,
  before?: ClusterSpec,
): Promise<void> {
  const check = componentCheck(install, spec, layout);

  const nodeFlags = [];
  for (const { name, kubeletFlags: flags } of listNodes(spec)) {
    if (!flags) continue;
    nodeFlags.push({ where: `kubelet of ${name}`, component: "kubelet" as const, flags });
  }
  const all = COMPONENT_NAMES.map((component) => ({
    where: component as string,
    component,
    flags: spec.flags[component] ?? {},
  }));

  const known = before
    ? Object.values(before.flags).concat(
        listNodes(before)
          .map(({ kubeletFlags }) => kubeletFlags)
          .filter((flags) => flags !== undefined),
      )
    : [];
  const changed = [...all, ...nodeFlags].filter(
    ({ flags }) => !known.some((other) => isDeepStrictEqual(other, flags)),
  );

  await Promise.all(
    changed.map(async ({ where, component, flags }) => {
      const problem = await flagProblem(component, flags, check);
      if (problem) {
        throw new SpecError(
          `${where} rejected these flags (--${COMPONENTS[component].option}): ${problem}`,
        );
      }
    }),
  );
}

/**
 * Runs the component with these flags and --help, which makes it parse and validate them and then
 * exit.
 */
function componentCheck(install: Install, spec: ClusterSpec, layout: Layout): FlagCheck {
  // Components open the files that flags name. Here they run on the host, so they get the host's
  // paths of a control plane node's files.
  const [node] = listCreatedAs(spec, "control-plane");
  const mounts = Object.entries(node?.mounts ?? {}).sort(([a], [b]) => b.length - a.length);
  const onHost = (name: string, value: string) => {
    const [path, hostPath] = mounts.find(([mount]) => isWithin(value, mount)) ?? [];
    if (path && hostPath) return hostPath + value.slice(path.length);
    // A value such as /healthz may be no file at all.
    const isFile =
      node && value.startsWith("/") && /-(file|config|path|dir)$|kubeconfig$/.test(name);
    return isFile ? layout.node(node.name).root + value : value;
  };
  return async (component: ComponentName, flags: FlagValues) => {
    const args = Object.entries(flags).map(
      ([name, value]) => `--${name}=${component === "kubelet" ? value : onHost(name, value)}`,
    );
    try {
      await run([...componentCommand(component, install, spec), ...args, "--help"], {
        env: componentEnv(install),
      });
      return undefined;
    } catch (error) {
      const { message } = error as Error;
      const [, line, quoted] = /(?:Error: |(?=flag provided))(.*)| err="(.*)"/.exec(message) ?? [];
      const problem = line ?? quoted ?? message;
      const root = node && layout.node(node.name).root;
      return root && problem.includes(root)
        ? `${problem.replaceAll(root, "")}. That is a path on the node: to give it one of your files, use extraMounts in a cluster file`
        : problem;
    }
  };
}
