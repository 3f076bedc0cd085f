// Rewrites upstream.json from the etcd, kubeadm and Kubernetes components on the PATH.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parse } from "yaml";
import { parseArguments, parseHelp, RECORDING, type Recording, SERVICES } from "./help.ts";

/** etcd prints its help to stderr. */
function readOutput(binary: string, ...args: string[]): string {
  const { error, stdout, stderr } = spawnSync(binary, args, { encoding: "utf8" });
  if (error) throw error;
  return (stdout + stderr).trim();
}

/** Returns the flags in the manifests for the first node of a default Flotilla cluster. */
function readKubeadmFlags(version: string): Recording["kubeadm"] {
  using directory = mkdtempDisposableSync(join(tmpdir(), "kubeadm-"));
  const config = join(directory.path, "config");
  writeFileSync(
    config,
    `apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 172.30.0.11}
nodeRegistration: {name: cp1, criSocket: "unix:///unused"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: ${version}
networking: {podSubnet: 10.244.0.0/16}
`,
  );

  const env = { ...process.env, KUBEADM_INIT_DRYRUN_DIR: directory.path };
  for (const phase of ["etcd local", "control-plane all"]) {
    const args = ["init", "phase", ...phase.split(" "), "--dry-run", `--config=${config}`];
    execFileSync("kubeadm", args, { env });
  }

  const manifests = readdirSync(directory.path).filter((file) => file.endsWith(".yaml"));
  return Object.fromEntries(
    manifests.map((file) => {
      const { spec } = parse(readFileSync(join(directory.path, file), "utf8"));
      return [basename(file, ".yaml"), parseArguments(spec.containers[0].command)];
    }),
  );
}

if (process.argv.length > 2) {
  console.log("Records the flags of the etcd, kubeadm and Kubernetes components on the PATH.");
} else {
  const version = readOutput("kubeadm", "version", "--output=short");
  const recording: Recording = {
    versions: [`Kubernetes ${version}`, ...readOutput("etcd", "--version").split("\n", 1)],
    defaults: Object.fromEntries(
      Object.keys(SERVICES).map((binary) => [binary, parseHelp(readOutput(binary, "--help"))]),
    ),
    kubeadm: readKubeadmFlags(version),
  };
  writeFileSync(RECORDING, `${JSON.stringify(recording, null, 2)}\n`);
}
