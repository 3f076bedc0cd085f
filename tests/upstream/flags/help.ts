import { parseDuration } from "@flotilla/base";

/** Values by flag name. */
export type FlagTable = Record<string, string>;

/** The content of upstream.json. Both tables have an entry for each component. */
export interface Recording {
  versions: string[];
  defaults: Record<string, FlagTable>;
  kubeadm: Record<string, FlagTable>;
}

export const RECORDING = new URL("upstream.json", import.meta.url);

/** The directory in services/ for each of upstream's binaries. */
export const SERVICES = {
  etcd: "etcd",
  "kube-apiserver": "apiserver",
  "kube-controller-manager": "controller-manager",
  "kube-scheduler": "scheduler",
  kubelet: "kubelet",
  "kube-proxy": "kube-proxy",
};

/** Reads the defaults from the --help of etcd, of a Kubernetes component, or of one of Flotilla. */
export function parseHelp(help: string): FlagTable {
  const [, ...entries] = help.split(/\n {2,6}(?:-\w, )?--(?=\w)/);
  return Object.fromEntries(
    entries.map((entry) => {
      const [, name = "", etcdValue] = /^([\w-]+)(?: ('.*'|\d+))?/.exec(entry) ?? [];
      const last = [...entry.matchAll(/\(default (\S+)\)(?:\.?$| \(DEPRECATED)/gm)].at(-1);
      return [name, normalize(etcdValue ?? last?.[1] ?? "")];
    }),
  );
}

/** Reads the arguments of the form --name=value. */
export const parseArguments = (args: readonly string[]): FlagTable =>
  Object.fromEntries(
    args.flatMap((arg) => {
      const [, name, value = ""] = /^--([\w-]+)=(.*)/.exec(arg) ?? [];
      return name ? [[name, normalize(value)]] : [];
    }),
  );

/** Gives equal values one spelling. Zero values become empty, because pflag doesn't print them. */
function normalize(text: string): string {
  const value = text.replace(/["'[\]]/g, "");
  if (["0", "0s", "false", "{}"].includes(value)) return "";

  const durationMs = parseDuration(value);
  return durationMs ? `${durationMs / 1000}s` : value;
}
