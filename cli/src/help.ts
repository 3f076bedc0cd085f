import { type Command, Option } from "commander";

/** The commands that `flotilla --help` shows, by heading. */
const COMMON_COMMANDS: Record<string, string[]> = {
  "Run a cluster:": ["up", "status", "open", "why", "down"],
  "Test failures:": ["kill", "chaos", "check"],
  "Learn:": ["lab", "drill"],
};

/**
 * The headings of `flotilla help all`, in order. Each maps its commands to the arguments of an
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
    chaos: "run etcd-leader",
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
  "Other:": {
    envtest: " # the value for KUBEBUILDER_ASSETS",
    completion: "bash",
    help: "chaos run",
  },
};

/** The names of all commands, by heading. */
export const ALL_COMMANDS = Object.fromEntries(
  Object.entries(GROUPS).map(([heading, commands]) => [heading, Object.keys(commands)]),
);

/**
 * Sets up the program's help. `--help` shows the common commands, and `help all` shows every command
 * by task. Both have an example below each summary.
 */
export function configureHelp(program: Command): void {
  const examples = new Map(Object.values(GROUPS).flatMap((commands) => Object.entries(commands)));
  const formatExample = (name: string) => `$ ${program.name()} ${name} ${examples.get(name)}`;

  const defaults = program.createHelp();
  const show = (groups: Record<string, string[]>) =>
    program.configureHelp({
      subcommandTerm: (command) => command.name(),
      subcommandDescription: (command) =>
        `${defaults.subcommandDescription(command)}\n  ${formatExample(command.name())}`,
      // Commander calls this for options too, which are listed as usual.
      groupItems: (all, visible, getGroup) =>
        visible.some((item) => item instanceof Option)
          ? defaults.groupItems(all, visible, getGroup)
          : new Map(
              Object.entries(groups).map(([heading, names]) => [
                heading,
                names.flatMap((name) => visible.filter((item) => item.name() === name)),
              ]),
            ),
    });
  show(COMMON_COMMANDS);

  program.helpCommand(false).addHelpText(
    "after",
    `
To list all commands, run: ${program.name()} help all
To see a command's options, run: ${program.name()} help COMMAND`,
  );
  program
    .command("help [command...]")
    .summary("Show the help of a command, or with `all`, list all commands")
    .action((words: string[]) => {
      if (words.join(" ") === "all") {
        show(ALL_COMMANDS);
        return program.configureOutput().writeOut?.(program.helpInformation());
      }

      const command = words.reduce<Command | undefined>(findCommand, program);
      if (!command) program.error(`error: unknown command '${words.join(" ")}'`);
      command?.outputHelp();
    });
}

/**
 * Lists a command's options under headings in its help. The others follow under "Options:".
 * @param groups the long flags of each heading, without their dashes
 */
export function groupOptions(command: Command, groups: Record<string, string[]>): void {
  const grouped = Object.entries(groups).flatMap(([heading, flags]) =>
    flags.flatMap((flag) =>
      command.options
        .filter(({ long }) => long === `--${flag}`)
        .map((option) => option.helpGroup(heading)),
    ),
  );

  const defaults = command.createHelp();
  command.configureHelp({
    // Commander orders the headings by their first item in the first argument.
    groupItems: (_all, visible, getGroup) => {
      const rank = (item: unknown) => grouped.indexOf(item as Option) + 1 || grouped.length + 1;
      const sorted = visible.toSorted((a, b) => rank(a) - rank(b));
      return defaults.groupItems(sorted, sorted, getGroup);
    },
  });
}

const findCommand = (parent: Command | undefined, name: string): Command | undefined =>
  parent?.commands.find((command) => [command.name(), ...command.aliases()].includes(name));
