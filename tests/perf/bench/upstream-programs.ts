// Builds upstream's binaries for a single-node cluster from Debian's source package of Kubernetes
// 1.20.
import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { ok, run } from "../../support/run.ts";
import { unpackSource } from "./debian-source.ts";

const VERSION = "v1.20.2";
/** Maps each binary to its Go package below k8s.io/kubernetes. */
const PACKAGES = {
  kubeadm: "cmd/kubeadm",
  "kube-apiserver": "cmd/kube-apiserver",
  "kube-controller-manager": "cmd/kube-controller-manager",
  "kube-scheduler": "cmd/kube-scheduler",
  kubelet: "cmd/kubelet",
  "kube-proxy": "cmd/kube-proxy",
};
const GO = "/usr/lib/go-1.19/bin";

type Log = (text: string) => void;

export const hasClusterBinaries = (dir: string): boolean =>
  Object.keys(PACKAGES).every((name) => existsSync(join(dir, name)));

/**
 * Builds the binaries that are missing from the directory. This takes ten minutes or more on a
 * small host.
 */
export async function buildClusterBinaries(dir: string, log: Log): Promise<void> {
  const missing = Object.keys(PACKAGES).filter((name) => !existsSync(join(dir, name)));
  if (missing.length === 0) return;
  const path = [GO, process.env["PATH"]].join(delimiter);
  const go = await run("go", ["version"], { env: { PATH: path } }).catch(() => undefined);
  if (go?.code !== 0) {
    throw new Error(
      `${dir} has no ${missing.join(", ")}, and there is no Go here to build them with: apt-get install golang-1.19-go`,
    );
  }
  log(`building ${missing.join(", ")} in ${dir} (${go.stdout.trim()})`);
  mkdirSync(dir, { recursive: true });
  const workDir = join(dir, "source");
  const source = existsSync(join(workDir, "kubernetes/go.mod"))
    ? join(workDir, "kubernetes")
    : await unpackSource("kubernetes", workDir);
  const gopath = join(workDir, "go");
  mkdirSync(join(gopath, "src/k8s.io"), { recursive: true });
  const cwd = join(gopath, "src/k8s.io/kubernetes");
  if (!existsSync(cwd)) symlinkSync(source, cwd);
  const env = {
    PATH: path,
    PWD: cwd,
    GOPATH: gopath,
    GO111MODULE: "off",
    CGO_ENABLED: "0",
    GOFLAGS: "",
  };
  const build = (...args: string[]) => ok("go", args, { cwd, env, timeoutMs: 3_600_000 });

  const version = "k8s.io/kubernetes/vendor/k8s.io/component-base/version";
  const variables = { gitVersion: VERSION, gitMajor: "1", gitMinor: "20" };
  const flags = Object.entries(variables).map(([name, value]) => `-X ${version}.${name}=${value}`);
  for (const [name, pkg] of Object.entries(PACKAGES)) {
    if (!missing.includes(name)) continue;
    log(`building ${name}`);
    if (name === "kube-apiserver") await generateOpenApi(cwd, gopath, build);
    await build(
      "build",
      "-ldflags",
      flags.join(" "),
      "-o",
      join(dir, name),
      `k8s.io/kubernetes/${pkg}`,
    );
  }
}

/** Generates the Go source with the OpenAPI schemas of all types, as upstream's makefile does. */
async function generateOpenApi(
  cwd: string,
  gopath: string,
  build: (...args: string[]) => Promise<string>,
): Promise<void> {
  const output = "k8s.io/kubernetes/pkg/generated/openapi";
  if (existsSync(join(gopath, "src", output, "zz_generated.openapi.go"))) return;

  const tool = join(gopath, "bin/openapi-gen");
  await build("build", "-o", tool, "k8s.io/kubernetes/vendor/k8s.io/kube-openapi/cmd/openapi-gen");

  const marked = (
    await ok("grep", ["-rl", "--include=*.go", "+k8s:openapi-gen=", "staging/src/k8s.io"], { cwd })
  )
    .trim()
    .split("\n");
  const dirs = new Set(
    marked.map((file) => dirname(file).replace(/^staging\/src/, "k8s.io/kubernetes/vendor")),
  );
  const inputs = [...dirs].filter((dir) => !/code-generator|sample-|\/examples/.test(dir)).join();

  const header = "vendor/k8s.io/code-generator/hack/boilerplate.go.txt";
  const report = join(gopath, "openapi-violations");
  await ok(
    tool,
    [
      "-i",
      inputs,
      "-p",
      output,
      "-O",
      "zz_generated.openapi",
      "-h",
      header,
      "-r",
      report,
      "-o",
      join(gopath, "src"),
    ],
    {
      cwd,
      env: {
        PWD: cwd,
        PATH: [GO, process.env["PATH"]].join(delimiter),
        GOPATH: gopath,
        GO111MODULE: "off",
      },
      timeoutMs: 900_000,
    },
  );
}
