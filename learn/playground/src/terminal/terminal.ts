import { createShell, Input, InteractiveShell, type Program } from "@flotilla/shell";
import { type Desktop, desktopPrograms } from "./desktop.ts";
import { minikube } from "./hints.ts";
import { type HostDeps, hostSystem, loginOn } from "./host.ts";

const WELCOME = `This terminal has kubectl. Try:
  kubectl get nodes
  kubectl create deployment web --image=nginx --replicas=6
  kubectl get pods -o wide -w
Type \`help\` for the other commands.
`;
/** The welcome message during a drill, whose learner shouldn't be told to deploy something else. */
export const DRILL_WELCOME = {
  en: "Read the ticket, and then look around:\n  kubectl get all\n  kubectl get events\nType `help` for the other commands.\n",
  es: "Lee el ticket y echa un vistazo:\n  kubectl get all\n  kubectl get events\nEscribe `help` para ver los demás comandos.\n",
};
const HELP = `kubectl COMMAND    works as usual; \`kubectl --help\` lists the commands
flotilla COMMAND   shows and breaks the cluster, as in \`flotilla status\` and \`flotilla kill etcd-leader\`
flotilla drill     breaks the cluster in secret, and gives you a ticket to solve
vi FILE            opens an editor; so do vim, nano and \`kubectl edit\`
open URL           shows a web page, such as http://web.default.svc.localhost:7080 for the Service web
curl, ping, jq, watch, ls, cat, grep, sed, sort and others work as usual, also with pipes and loops
`;

const help: Program = {
  names: ["help"],
  run({ output }) {
    output.write(HELP);
    return 0;
  },
};

export interface TerminalDeps extends Omit<HostDeps, "terminal"> {
  readonly desktop: Desktop;
  readonly welcome?: string | undefined;
  show(text: string): void;
  /** Returns the terminal's width. */
  columns(): number;
}

export interface Terminal {
  /** Handles keyboard input. */
  type(text: string): void;
  /** Kills the shell and its commands, which releases their ports. */
  close(): void;
}

const HUNG_UP = 129;

/** Opens a terminal with a shell on the simulated host. */
export function openShell({
  show,
  columns,
  desktop,
  welcome = WELCOME,
  programs = [],
  ...deps
}: TerminalDeps): Terminal {
  const print = (text: string) => show(text.replace(/\r?\n/g, "\r\n"));
  const terminal = { enterRawMode: () => interactive.enterRawMode() };
  const system = hostSystem({
    ...deps,
    terminal,
    programs: [...programs, ...desktopPrograms(desktop), minikube, help],
  });
  const output = { write: print };
  const login = loginOn(system, { input: Input.of(""), output, errors: output });
  // There is no parent shell to return to, so `exit` only shows a new prompt.
  const onExit = () => interactive.begin();
  const interactive = new InteractiveShell({
    shell: createShell(login, "sh"),
    show,
    columns,
    onExit,
    prompt: () => "$ ",
  });
  print(welcome);
  interactive.begin();
  return { type: (text) => interactive.type(text), close: () => login.kill(HUNG_UP) };
}
