import type { Command } from "commander";

/**
 * The headings of `flotilla --help`, in order. Each maps its commands to the arguments of an
 * example.
 */
const GROUPS: Record<string, Record<string, string>> = {
  "Manage clusters:": {
    up: "--workers 2",
    stop: "worker1",
    start: "worker1",
    upgrade: "1.34.3",
    snapshot: "save clean",
    down: "--name demo",
  },
  "Inspect and troubleshoot:": {
    status: "-o json",
    open: "--print",
    logs: "etcd@cp1 --follow",
    timeline: "--since 5m",
    why: "pod/web-1",
    etcdctl: "endpoint status -w table",
    ssh: "worker1 ip address",
    doctor: "--runtime docker",
    export: "logs ./logs",
  },
  "Run workloads:": { kubeconfig: "> kubeconfig.yaml", service: "web --url", image: "ls" },
  "Inject faults:": {
    check: "./manifests",
    kill: "etcd-leader",
    pause: "worker1",
    resume: "worker1",
    restart: "kubelet@worker2",
    chaos: "inject partition cp1 cp2 --for 30s",
  },
  "Learn:": { lab: "start 1", drill: "--level 2" },
  "Set up a multi-host cluster:": {
    init: "--pod-network-cidr 10.244.0.0/16",
    join: "HOST:6443 --token TOKEN --discovery-token-ca-cert-hash sha256:HASH",
    token: "create --print-join-command",
    certs: "check-expiration",
    config: "images list",
    reset: "--force",
    hosts: "up berlin madrid",
  },
  "Experimental:": { cloud: "ls instances", federation: "join demo --name fleet" },
  "Other:": { envtest: " # the value for KUBEBUILDER_ASSETS", completion: "bash" },
};

/** Groups the commands in `--help` by task, and shows an example below each summary. */
export function groupCommands(program: Command): void {
  const examples = new Map<Command, string>();
  for (const [heading, commands] of Object.entries(GROUPS)) {
    for (const [name, example] of Object.entries(commands)) {
      const command = program.commands.find((each) => each.name() === name);
      if (command) examples.set(command.helpGroup(heading), `${program.name()} ${name} ${example}`);
    }
  }
  program.commandsGroup("Other:").helpCommand("help [command]", "Show the help of a command");

  const headings = Object.keys(GROUPS);
  const order = [...examples.keys()];
  const defaults = program.createHelp();
  program.configureHelp({
    subcommandTerm: (command) => command.name(),
    subcommandDescription: (command) =>
      defaults.subcommandDescription(command) +
      (examples.has(command) ? `\n  $ ${examples.get(command)}` : ""),
    groupItems: (all, visible, getGroup) => {
      const rank = (item: unknown) =>
        examples.has(item as Command) ? order.indexOf(item as Command) : order.length;
      const groups = defaults.groupItems(
        all,
        visible.toSorted((a, b) => rank(a) - rank(b)),
        getGroup,
      );
      return new Map([...groups].sort(([a], [b]) => headings.indexOf(a) - headings.indexOf(b)));
    },
  });
}
