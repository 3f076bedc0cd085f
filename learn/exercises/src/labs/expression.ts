import type { Condition, KubeObject } from "@flotilla/api";
import {
  type CelType,
  CostError,
  compile,
  createMapType,
  DOUBLE,
  DYN,
  EvaluationError,
  fn,
  fromJson,
  type Library,
  method,
  type Program,
  STRING,
  toJson,
  type Value,
} from "@flotilla/cel";

/** What a probe has measured since its step began. */
export interface ProbeResult {
  ok: number;
  failed: number;
  /**
   * The longest time without a successful request, in seconds. It includes the time since the last
   * one.
   */
  gap: number;
  /** Seconds since the last successful request. */
  silence: number;
  /** The number of responses with each body. */
  answers: Record<string, number>;
  /**
   * For JSON responses: the per-second rate of each number, between the first and the last
   * response.
   */
  rates: Record<string, number>;
  /** Seconds between the first and the last response. */
  seconds: number;
}

/** The cluster's observed state at one point in time. Unknown fields are omitted. */
export interface Observation {
  atMs: number;
  /** The objects of each observed resource, by its plural name. */
  objects: Record<string, readonly KubeObject[]>;
  nodeStatuses?: readonly { name: string; role: string; state: string }[];
  components?: readonly {
    name: string;
    component: string;
    node: string;
    state: string;
    restarts: number;
  }[];
  /** The leaders' nodes. "" if there is no leader. */
  etcdLeader?: string;
  schedulerLeader?: string;
  controllerManagerLeader?: string;
  /** The etcd leader's Raft term. */
  term?: number;
  /** Directed links between nodes on which a fault drops all packets. */
  cuts?: readonly { from: string; to: string }[];
  /** Nodes whose etcd has a slow disk fault. */
  slowDisks?: readonly string[];
  probe?: Record<string, ProbeResult>;
  /** The latest output of the step's command, trimmed. */
  output?: string;
}

/**
 * Variables that only depend on the journal: the learner's values, what was recorded, and when, in
 * seconds since the start.
 */
const RECORDED: Record<string, CelType> = {
  my: DYN,
  recorded: DYN,
  at: createMapType(STRING, DOUBLE),
};
const OBSERVED: Record<string, CelType> = {
  /** Seconds since the start of the lab. */
  now: DOUBLE,
  etcdLeader: DYN,
  schedulerLeader: DYN,
  controllerManagerLeader: DYN,
  term: DYN,
  cuts: DYN,
  slowDisks: DYN,
  nodeStatuses: DYN,
  components: DYN,
  probe: DYN,
  output: DYN,
};

const isTrue = (object: KubeObject, type: string): boolean => {
  const { conditions = [] } = (object["status"] ?? {}) as { conditions?: Condition[] };
  return conditions.some((condition) => condition.type === type && condition.status === "True");
};
/** Returns whether an object is neither terminating nor a pod in a terminal phase. */
const isAlive = ({ metadata, status }: KubeObject): boolean =>
  !metadata.deletionTimestamp &&
  !["Succeeded", "Failed"].includes((status as { phase?: string } | undefined)?.phase ?? "");

const objectsIn = (list: Value) => toJson(list) as KubeObject[];

/**
 * Mixed int and double arithmetic, which standard CEL rejects. A measured time or rate is an int if
 * it happens to have no fraction.
 */
const MIXED: Library = Object.entries({
  "_+_": (a: number, b: number) => a + b,
  "_-_": (a: number, b: number) => a - b,
  "_*_": (a: number, b: number) => a * b,
  "_/_": (a: number, b: number) => a / b,
}).flatMap(([name, calculate]) =>
  ["int, double -> double", "double, int -> double"].map((signature) =>
    fn(name, signature, ([a, b]) => calculate(Number(a), Number(b))),
  ),
);

/**
 * Functions that make expressions about objects short. docs/guides/labs.md lists them for authors.
 */
const HELPERS: Library = [
  method("is", "dyn, string -> bool", ([object, type]) =>
    isTrue(toJson(object) as KubeObject, type),
  ),
  method("alive", "dyn -> dyn", ([list]) => fromJson(objectsIn(list).filter(isAlive))),
  method("ready", "dyn -> int", ([list]) =>
    BigInt(objectsIn(list).filter((object) => isAlive(object) && isTrue(object, "Ready")).length),
  ),
  method("named", "dyn, string -> dyn", ([list, name]) => {
    const found = objectsIn(list).find(({ metadata }) => metadata.name === name);
    if (!found) throw new EvaluationError(`no such object: ${name}`);
    return fromJson(found);
  }),
];

/** A compiled CEL expression. */
export class Expression {
  private readonly program: Program;

  private constructor(program: Program) {
    this.program = program;
  }

  /**
   * Compiles an expression of a lab.
   * @param observed the resources that the expression may read. Without them, it may only read the
   *   journal's variables
   * @throws CompileError
   */
  static compile(text: string, observed?: readonly string[]): Expression {
    const objects = Object.fromEntries((observed ?? []).map((resource) => [resource, DYN]));
    const variables = observed ? { ...RECORDED, ...OBSERVED, ...objects } : RECORDED;
    return new Expression(
      compile(text, { variables, libraries: [HELPERS, MIXED], heterogeneous: true }),
    );
  }

  uses(variable: string): boolean {
    return this.program.variables.has(variable);
  }

  /**
   * Returns the result as JSON, or undefined if evaluation fails, for example because a value is
   * not available yet.
   */
  evaluate(variables: Readonly<Record<string, unknown>>): unknown {
    try {
      return toJson(this.program.evaluate(variables));
    } catch (error) {
      if (error instanceof EvaluationError || error instanceof CostError) return undefined;
      throw error;
    }
  }
}
