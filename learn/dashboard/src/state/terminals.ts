import { type Signal, signal } from "@preact/signals";

/** Where a terminal's shell runs: on the host, on a node or in a pod. */
export interface TerminalTarget {
  id: number;
  node?: string;
  pod?: string;
  /** Whether to open the terminal without focusing it. */
  isQuiet?: boolean;
}

export interface Typed {
  terminal: number;
  text: string;
  /** Whether the text is what a key sends, such as "\t". */
  isKey?: boolean;
}

export interface Terminals {
  terminals: Signal<readonly TerminalTarget[]>;
  openTerminal(target: Omit<TerminalTarget, "id">): void;
  /** What is written into a terminal as soon as its shell is ready. */
  typed: Signal<Typed | undefined>;
  /** Writes commands into a terminal of the host, without running them. */
  typeCommand(text: string): void;
}

export function createTerminals(): Terminals {
  const terminals = signal<readonly TerminalTarget[]>([]);
  const typed = signal<Typed | undefined>();
  const openTerminal = (target: Omit<TerminalTarget, "id">): number => {
    const id = 1 + Math.max(0, ...terminals.value.map((terminal) => terminal.id));
    terminals.value = [...terminals.value, { id, ...target }];
    return id;
  };
  return {
    terminals,
    openTerminal,
    typed,
    typeCommand(text) {
      const open = terminals.value.findLast(({ node, pod }) => !node && !pod);
      typed.value = { terminal: open?.id ?? openTerminal({}), text };
    },
  };
}
