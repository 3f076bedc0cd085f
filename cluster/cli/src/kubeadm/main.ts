// `kubeadm CLUSTER SERVER ARGUMENT...`: the kubeadm of a node's shell. Its script on the node
// passes the cluster's name and the API's URL.
import { systemFiles } from "@flotilla/cluster-spec/certificates/index.ts";
import { systemClock } from "@flotilla/process/system-clock.ts";
import { systemRandom } from "@flotilla/process/system-random.ts";
import type { KubeadmDeps } from "./deps.ts";
import { runKubeadm } from "./program.ts";

const [clusterName = "", server = "", ...argv] = process.argv.slice(2);
process.title = "kubeadm";
process.stdout.on("error", () => process.exit(1)); // happens with `kubeadm ... | head`
const deps: KubeadmDeps = {
  clusterName,
  server,
  issueEnv: { nowMs: systemClock.now(), random: systemRandom },
  ...systemFiles,
  print: (text) => void process.stdout.write(text),
  printErr: (text) => void process.stderr.write(text),
};
process.exitCode = runKubeadm(deps, argv);
