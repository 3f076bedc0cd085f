// What the CLI and flotillad know about drills without loading the drill runner: its commands, and
// the files that it keeps in a cluster's state directory.

/**
 * The topics, with their titles. `tasks` is the directory `learn/drills/tasks`, and each of the
 * others a directory in `learn/drills/causes`.
 */
export const TOPICS = {
  workloads: { en: "Workloads", es: "Cargas de trabajo" },
  configuration: { en: "Configuration", es: "Configuración" },
  scheduling: { en: "Scheduling and resources", es: "Planificación y recursos" },
  networking: { en: "Services and networking", es: "Services y red" },
  storage: { en: "Storage", es: "Almacenamiento" },
  security: { en: "Security and RBAC", es: "Seguridad y RBAC" },
  api: { en: "Admission and API extensions", es: "Admisión y extensiones de la API" },
  nodes: { en: "Nodes", es: "Nodos" },
  "control-plane": { en: "Control plane", es: "Plano de control" },
  etcd: { en: "etcd", es: "etcd" },
  tasks: { en: "Tasks: build instead of repair", es: "Tareas: construir en vez de reparar" },
} as const;

export type Topic = keyof typeof TOPICS;

export const isTopic = (name: string): name is Topic => Object.hasOwn(TOPICS, name);

export const LEVELS = [1, 2, 3] as const;
export type Level = (typeof LEVELS)[number];

export type DrillCommand =
  /** @param causes replaces the random causes */
  | {
      action: "start";
      level?: Level;
      topic?: string;
      seed?: number;
      causes?: string[];
      exam?: boolean;
      force?: boolean;
      discard?: boolean;
    }
  | { action: "status" | "hint" | "check" | "give-up" | "topics" }
  /** @param choices positions in the view's `choices`, starting at 1 */
  | { action: "answer"; choices: number[] }
  /** `next` starts the exam's next drill, or another one with the same level and topic. */
  | { action: "next"; force?: boolean; discard?: boolean }
  | { action: "reset" | "stop"; discard?: boolean }
  | { action: "results" }
  | { action: "student"; name: string };

/** Something that the learner did during a drill. */
export interface Action {
  atMs: number;
  /** Plain text, such as "patch networkpolicies/checkout". */
  text: string;
  failed?: true;
}

/** Returns the directory of a cluster's drill. */
export const getDrillDir = (stateDir: string): string => `${stateDir}/drill`;

/**
 * Returns the path of the file that exists from the beginning of a drill's setup until its
 * teardown.
 */
export const getActiveFile = (stateDir: string): string => `${getDrillDir(stateDir)}/active.json`;

/**
 * Returns the path of the file that exists while `flotilla why` and the timeline are locked,
 * because they would give the causes away.
 */
export const getLockFile = (stateDir: string): string => `${getDrillDir(stateDir)}/locked`;

/**
 * Returns the path of the command log. While the lock file exists, the CLI appends an `Action` to
 * this file, as a line of JSON, for each `flotilla ssh` and `flotilla etcdctl`.
 */
export const getCommandLog = (stateDir: string): string =>
  `${getDrillDir(stateDir)}/commands.jsonl`;
