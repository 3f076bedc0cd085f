// Tutorials assume a computer with minikube, Docker and Internet access. These hints say what to
// type in the playground instead.
import type { Program } from "@flotilla/shell";

const COPY =
  "Open the URL in another browser tab, copy the text, and paste it into a file with: vi FILE";
const NODE_IP = `kubectl get nodes -o jsonpath='{.items[-1:].status.addresses[?(@.type=="InternalIP")].address}{"\\n"}'`;

/** Hints for command lines that have failed. The first pattern that matches applies. */
const HINTS: readonly (readonly [command: RegExp, hint: string])[] = [
  [/^minikube (start|status)\b/, "This cluster is already running. See it with: kubectl get nodes"],
  [/^minikube dashboard\b/, "This page is the dashboard."],
  [
    /^minikube addons\b/,
    "There are no addons to enable, and `kubectl top` already works. See the system's pods with: kubectl get pods -n kube-system",
  ],
  [
    /^minikube (stop|delete|pause)\b/,
    "Reload this page for a new cluster. To stop one node, type: flotilla stop worker1",
  ],
  [
    /^minikube tunnel\b/,
    "Services need no tunnel here. Type: curl NAME.NAMESPACE.svc.localhost:7080",
  ],
  [/^minikube ssh\b/, "Run a command on a node with: flotilla ssh worker1 COMMAND"],
  [/^minikube kubectl\b/, "Type kubectl without minikube."],
  [/^minikube\b/, "Flotilla runs this cluster. See its commands with: flotilla --help"],
  [
    /^(kubeadm|kind|k3d) /,
    "This cluster is already running, and has a pod network. See it with: kubectl get nodes",
  ],
  [
    /^(docker[- ]compose|docker (build|push|login|tag))\b/,
    "Images can't be built here, but those of common tutorials exist. For DockerCoins, type `export USERNAME=dockercoins` and skip this step.",
  ],
  [/^(docker|podman) run\b/, "Run a container in a pod: kubectl run NAME --image=IMAGE"],
  [
    /^(docker|podman|crictl)\b/,
    "Containers only run in pods here. Use: kubectl get pods, kubectl logs POD, kubectl exec POD -- COMMAND",
  ],
  [
    /^(git|helm|apt|apt-get|apk|brew|snap)\b/,
    "The playground has no Internet access. To write a manifest, type: vi FILE",
  ],
  [/^sudo /, "You are root already. Type the command without sudo."],
  [/^https?:\/\//, "To see a page of this cluster, type `open URL` or `curl URL`."],
  [/^k(ubectl)? .*cloud\.weave\.works/, "This cluster already has a pod network. Skip this step."],
  [
    /^k(ubectl)? .*(-f|--filename)[ =]?https?:\/\//,
    `The playground has no Internet access. ${COPY}. Then use -f FILE.`,
  ],
  [
    /^k(ubectl)? run .*--replicas\b/,
    "Since kubectl 1.18, `run` only creates a pod. Type: kubectl create deployment NAME --image=IMAGE --replicas=N",
  ],
  [/^k(ubectl)? get .*--export\b/, "kubectl 1.19 removed --export. Leave it out."],
  [
    /^(curl|wget) (.*[ /])?10\.(9[6-9]|10\d|11[01])\./,
    "Only nodes and pods can reach a cluster IP. Run the command on a node: flotilla ssh cp1 curl URL",
  ],
  [
    /^(curl|wget) (.*[ /])?([\w-]+\.)+(com|org|net|io|dev|sh)\b/,
    `The playground has no Internet access. ${COPY}`,
  ],
];

/**
 * Returns what to type instead of a command that has failed.
 * @param isBarePod whether there is a pod with this name, but no Deployment
 */
export function hintFor(
  words: readonly string[],
  isBarePod: (name: string) => boolean,
): string | undefined {
  const line = words.join(" ");
  const deployment = /^k(?:ubectl)? (?!create).*\bdeploy(?:ments?)?[ /]([\w.-]+)/.exec(line)?.[1];
  if (deployment !== undefined && isBarePod(deployment)) {
    return `${deployment} is a pod: since kubectl 1.18, \`run\` creates no Deployment. Type: kubectl create deployment ${deployment} --image=IMAGE -- COMMAND`;
  }
  return HINTS.find(([command]) => command.test(line))?.[1];
}

/** The subcommands whose results tutorials depend on, as shell scripts. */
const MINIKUBE_SCRIPTS = new Map([
  ["ip", NODE_IP],
  [
    "service",
    'url=$(flotilla service "$@" --url) && echo "$url" && case "$*" in *--url*) ;; *) open "$url" ;; esac',
  ],
]);

/**
 * Runs the equivalents of `minikube ip` and `minikube service`. Other subcommands fail, and so get
 * a hint.
 */
export const minikube: Program = {
  names: ["minikube"],
  run(process) {
    const [subcommand = "", ...args] = process.args;
    const script = MINIKUBE_SCRIPTS.get(subcommand);
    if (script) return process.runChild(process.child(["sh", "-c", script, "minikube", ...args]));
    process.errors.write(
      "minikube: the playground only has `minikube ip` and `minikube service NAME`\n",
    );
    return 1;
  },
};
