// Each operation is one statement, which commits by itself. Sets and queues have no unique index,
// which would hide duplicates.

import type { Invocation, ModelName } from "@flotilla/checkers";
import { Client, DatabaseError } from "pg";
import {
  type Connect,
  closeOn,
  getOperands,
  hasElements,
  RejectedError,
  type Result,
  tlsOptions,
  toInteger,
  toIntegerOrNull,
} from "./connection.ts";
import type { PostgresConfig } from "./schema.ts";

/** The SQL that creates the tables. A standby rejects it, so connecting to one fails. */
const CREATE_TABLES = `
  CREATE TABLE IF NOT EXISTS flotilla_elements (key text NOT NULL, value bigint NOT NULL);
  CREATE TABLE IF NOT EXISTS flotilla_values (key text PRIMARY KEY, value bigint NOT NULL)`;
/**
 * The SQL that identifies the primary's term. The name of a WAL file begins with the timeline,
 * which each promotion increments.
 */
const PRIMARY =
  "host(inet_server_addr()) AS node, left(pg_walfile_name(pg_current_wal_lsn()), 8) AS term";
/**
 * The SQLSTATEs of statements that were rolled back: read-only transaction, serialization failure,
 * deadlock, and errors of syntax or access. Others, such as an administrator's shutdown, can also
 * interrupt the wait for a standby after the commit.
 */
const ROLLED_BACK = /^(25006|40001|40P01|42...)$/;
const UNDEFINED_TABLE = "42P01";

interface Row {
  value?: string;
  node?: string;
  term?: string;
}

export const connectPostgres: Connect<PostgresConfig> = async (
  { username, tls, ...address },
  { model, singlePrimary, first, signal },
) => {
  const replica = first.replica && { host: first.replica, port: first.port ?? address.port };

  const client = new Client({
    ...address,
    ...replica,
    user: username,
    ssl: tls ? tlsOptions(tls, address.host) : false,
    application_name: "flotilla",
  });
  client.on("error", () => {}); // the next query fails, too
  closeOn(signal, () => client.connection.stream.destroy());

  await client.connect();
  if (!replica) await client.query(CREATE_TABLES);

  return {
    async execute(invocation) {
      const [text, ...values] = buildStatement(
        invocation,
        model,
        singlePrimary ? `RETURNING value, ${PRIMARY}` : "RETURNING value",
      );
      try {
        return toResult(
          invocation,
          model,
          (await client.query<Row>(text, [invocation.key, ...values])).rows,
        );
      } catch (error) {
        // The replica has not even received the table.
        if (replica && error instanceof DatabaseError && error.code === UNDEFINED_TABLE) {
          return toResult(invocation, model, []);
        }
        throw error instanceof DatabaseError && ROLLED_BACK.test(error.code ?? "")
          ? new RejectedError(error.message, { cause: error })
          : error;
      }
    },
  };
};

/** Returns the SQL, and its parameters after the key. */
function buildStatement(
  invocation: Invocation,
  model: ModelName,
  returning: string,
): [text: string, ...values: string[]] {
  const { written, expected } = getOperands(invocation);
  const upsert = (value: string) =>
    `INSERT INTO flotilla_values VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET value = ${value} ${returning}`;

  switch (invocation.f) {
    case "add":
    case "enqueue":
      return [`INSERT INTO flotilla_elements VALUES ($1, $2) ${returning}`, written];
    case "dequeue": {
      // The final dequeues must not mistake a locked row for an empty queue.
      const first = `SELECT ctid FROM flotilla_elements WHERE key = $1 ORDER BY value LIMIT 1 FOR UPDATE${invocation.final ? "" : " SKIP LOCKED"}`;
      return [`DELETE FROM flotilla_elements WHERE ctid = (${first}) RETURNING value`];
    }
    case "increment":
      return [upsert("flotilla_values.value + $2"), written];
    case "write":
      return [upsert("$2"), written];
    case "cas":
      return [
        `UPDATE flotilla_values SET value = $3 WHERE key = $1 AND value = $2 ${returning}`,
        expected,
        written,
      ];
    case "read":
      return [
        `SELECT value FROM ${hasElements(model) ? "flotilla_elements" : "flotilla_values"} WHERE key = $1`,
      ];
  }
}

function toResult({ f }: Invocation, model: ModelName, rows: readonly Row[]): Result {
  const [row] = rows;
  if (f === "read" && hasElements(model)) {
    return { value: rows.map(({ value }) => toInteger(value)) };
  }
  if (f === "read" || f === "dequeue") return { value: toIntegerOrNull(row?.value) };
  if (!row && f !== "cas") throw new Error("no row was written");
  return { isMismatch: !row, node: row?.node, term: row?.term };
}
