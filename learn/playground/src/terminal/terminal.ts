import { Input, InteractiveShell, type Program, shellOf } from "@flotilla/shell";
import { type HostDeps, hostSystem, loginOn } from "./host.ts";

const WELCOME = `This terminal has kubectl. Try:
  kubectl get nodes
  kubectl create deployment web --image=nginx --replicas=6
  kubectl get pods -o wide -w
`;
const HELP = `kubectl COMMAND    works as usual; \`kubectl --help\` lists the commands
flotilla COMMAND   shows and breaks the cluster, as in \`flotilla status\` and \`flotilla kill etcd-leader\`
clear              clears the screen
cat > FILE         writes a file, which ends with Ctrl-D, for \`kubectl apply -f FILE\`
ls, cat, grep, sed, sort, wc, sleep and others work as usual, also with pipes and loops
`;

export interface TerminalDeps extends Omit<HostDeps, "terminal"> {
  show(text: string): void;
}

/** Opens a terminal with a shell on the simulated host. Returns the handler of keyboard input. */
export function openShell({ show, programs = [], ...deps }: TerminalDeps): (text: string) => void {
  const print = (text: string) => show(text.replace(/\r?\n/g, "\r\n"));
  const shows = (name: string, text: string): Program => ({
    names: [name],
    run() {
      print(text);
      return 0;
    },
  });
  const terminal = { enterRawMode: () => interactive.enterRawMode() };
  const builtins = [shows("clear", "\x1b[2J\x1b[H"), shows("help", HELP)];
  const system = hostSystem({ ...deps, terminal, programs: [...programs, ...builtins] });
  const output = { write: print };
  const shell = shellOf(loginOn(system, { input: Input.of(""), output, errors: output }), "sh");
  // There is no parent shell to return to, so `exit` only shows a new prompt.
  const onExit = () => interactive.begin();
  const interactive = new InteractiveShell({ shell, show, onExit, prompt: () => "$ " });
  print(WELCOME);
  interactive.begin();
  return (text) => interactive.type(text);
}
