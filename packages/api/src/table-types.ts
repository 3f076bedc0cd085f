/**
 * A column of the Table that `kubectl get` prints. Columns with priority 1 appear only with -o
 * wide.
 */
export interface Column {
  readonly name: string;
  readonly type: "string" | "integer" | "number" | "boolean" | "date";
  readonly format?: string;
  readonly priority?: number;
  readonly description?: string;
}

export type Cell = string | number | bigint | boolean | null;

/** A kind-independent summary of a row's status (upstream: metav1.TableRowCondition). */
export interface RowCondition {
  type: string;
  status: string;
  reason: string;
  message: string;
}

export interface TableOptions {
  nowMs: number;
  /** Version of the Table in meta.k8s.io (default v1). */
  version?: "v1" | "v1beta1";
  includeObject?: "None" | "Metadata" | "Object";
  /** Whether to leave out columnDefinitions, as in the later events of a watch. */
  noHeaders?: boolean;
  /** Metadata of the list: resourceVersion, continue and remainingItemCount. */
  metadata?: Record<string, unknown>;
}

export interface Table {
  kind: "Table";
  apiVersion: string;
  metadata: Record<string, unknown>;
  /** Null means that the columns are the same as before, as in the later events of a watch. */
  columnDefinitions: Column[] | null;
  rows: { cells: Cell[]; conditions?: RowCondition[]; object: object | null }[] | null;
}

/** The column that is shown besides the name for kinds that define no columns. */
export const CREATED_AT = "Created At";
