import type { ClusterCas, IssueEnv } from "@flotilla/pki";
import type { ClusterSpec, NodeSpec } from "../spec.ts";

/** The input of the phases that issue certificates. */
export interface PhaseInput {
  spec: ClusterSpec;
  node: NodeSpec;
  cas: ClusterCas;
  env: IssueEnv;
}

/** A file that a phase creates for a node. */
export interface NodeFile {
  /** The file's absolute path on the node. */
  path: string;
  text: string;
  mode: number;
}

export const PUBLIC_MODE = 0o644;
export const SECRET_MODE = 0o600;
