// Installs Flotilla, starts a cluster, and exports its kubeconfig to the job's later steps. It
// may also check an application.
import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";

const input = (name) => (process.env[`INPUT_${name.toUpperCase()}`] ?? "").trim();
const words = (name) => input(name).split(/\s+/).filter(Boolean);
/** Appends a line to one of GitHub's environment files. */
const appendTo = (variable, line) => appendFileSync(process.env[variable], `${line}\n`);

/** @param afterward runs before a failure ends the step */
function run(command, args, afterward = () => {}) {
  console.log(`[command]${command} ${args.join(" ")}`);
  const { status, error } = spawnSync(command, args, { stdio: "inherit" });
  afterward();
  if (status === 0) return;
  console.log(
    `::error::${command} ${args.join(" ")} ${error ? `could not be run: ${error.message}` : `exited with ${status}`}`,
  );
  process.exit(1);
}

const name = input("name") || "flotilla";
const dir = join(process.env.RUNNER_TEMP, `flotilla-${name}`);
const bin = join(dir, "bin");
const kubeconfig = join(dir, "kubeconfig");
const state = join(dir, "state");
mkdirSync(bin, { recursive: true });

const own = JSON.parse(
  readFileSync(new URL("../../package.json", import.meta.url), "utf8"),
).version;
run("npm", [
  "install",
  "--prefix",
  dir,
  "--no-audit",
  "--no-fund",
  "--loglevel=error",
  `flotilla@${input("version") || own}`,
]);

// Runners let jobs use sudo, but not user namespaces. As root, the cluster can also be reached from
// the next steps without port-forward.
const program = join(dir, "node_modules/.bin/flotilla");
const isRoot = process.getuid() === 0;
const variables = `FLOTILLA_HOME='${state}' KUBECONFIG="\${KUBECONFIG:-${kubeconfig}}" PATH="$PATH"`;
const command = join(bin, "flotilla");
writeFileSync(
  command,
  `#!/bin/sh\nexec ${isRoot ? "" : "sudo "}env ${variables} '${program}' "$@"\n`,
);
chmodSync(command, 0o755);

// These files are written before the cluster starts, so that a failed start is cleaned up, too.
appendTo("GITHUB_STATE", `command=${command}`);
appendTo("GITHUB_STATE", `name=${name}`);
process.env.KUBECONFIG = kubeconfig;
const runtime = input("runtime");
const options = [
  `--control-planes=${input("control-planes") || 1}`,
  `--workers=${input("workers") || 2}`,
  ...(runtime ? [`--runtime=${runtime}`] : []),
];
run(command, ["up", "--name", name, ...options, ...words("options")]);
if (!isRoot) run("sudo", ["chown", `${process.getuid()}:${process.getgid()}`, kubeconfig]);

appendTo("GITHUB_PATH", bin);
appendTo("GITHUB_ENV", `KUBECONFIG=${kubeconfig}`);
appendTo("GITHUB_OUTPUT", `kubeconfig=${kubeconfig}`);

/** Returns the flag `--from`. A checkout is usually shallow, so the base of a pull request is fetched. */
function chooseOldVersion() {
  const from = input("check-from");
  if (from !== "base") return from ? [`--from=${from}`] : [];

  const event = JSON.parse(readFileSync(process.env.GITHUB_EVENT_PATH, "utf8"));
  const base = event.pull_request?.base.sha;
  if (!base) {
    console.log("::warning::The upgrade isn't checked, because this is no pull request.");
    return [];
  }
  const path = input("check");
  const git = ["-C", statSync(path).isDirectory() ? path : dirname(path)];
  const isPresent = spawnSync("git", [...git, "cat-file", "-e", base]).status === 0;
  if (!isPresent) run("git", [...git, "fetch", "--depth=1", "origin", base]);
  return [`--from=${base}`];
}

if (input("check")) {
  const reports = join(dir, "reports");
  mkdirSync(reports, { recursive: true });
  const flags = [
    "--name",
    name,
    "--report",
    reports,
    ...chooseOldVersion(),
    ...words("check-options"),
  ];

  run(command, ["check", ...flags, "--", input("check")], () => {
    // There is none if the application didn't start.
    const [report] = readdirSync(reports);
    if (!report) return;
    appendTo("GITHUB_OUTPUT", `report=${join(reports, report)}`);
    appendTo("GITHUB_STEP_SUMMARY", readFileSync(join(reports, report, "report.md"), "utf8"));
  });
}
