// A set is a table with one row for each element. It has no unique index, which would hide duplicates.
import { connect } from "node:net";
import { createConnection, type RowDataPacket } from "mysql2/promise";
import {
  type Connect,
  closeOn,
  getOperands,
  RejectedError,
  tlsOptions,
  toInteger,
} from "./connection.ts";
import type { MysqlConfig } from "./schema.ts";

/** Group replication and Galera need a primary key. */
const COLUMNS = "id bigint AUTO_INCREMENT PRIMARY KEY, name text NOT NULL, value bigint NOT NULL";
/** The errors of statements that had no effect: a read-only server or transaction, and a deadlock. */
const ROLLED_BACK = [1290, 1792, 1213];
const NO_SUCH_TABLE = [1049, 1146];

const hasNumber = (error: unknown, numbers: readonly number[]): error is Error =>
  error instanceof Error && "errno" in error && numbers.includes(Number(error.errno));

export const connectMysql: Connect<MysqlConfig> = async (
  { host, port, database, username, password, tls },
  { first, signal },
) => {
  // The library gives no access to a connection that isn't established yet.
  const stream = connect({ host: first.replica ?? host, port: first.port ?? port, noDelay: true });
  closeOn(signal, () => stream.destroy());
  const connection = await createConnection({
    stream,
    host,
    user: username,
    ...(password && { password }),
    ...(tls && { ssl: tlsOptions(tls) }),
  });
  connection.on("error", () => {}); // the next query fails, too

  const table = `${connection.escapeId(database)}.flotilla_elements`;
  if (!first.replica) {
    await connection.query("CREATE DATABASE IF NOT EXISTS ??", [database]);
    await connection.query(`CREATE TABLE IF NOT EXISTS ${table} (${COLUMNS})`);
  }

  async function read(key: string): Promise<number[]> {
    try {
      const sql = `SELECT value FROM ${table} WHERE name = ?`;
      const [rows] = await connection.query<RowDataPacket[]>(sql, [key]);
      return rows.map(({ value }) => toInteger(value));
    } catch (error) {
      // The replica has not even received the table.
      if (first.replica && hasNumber(error, NO_SUCH_TABLE)) return [];
      throw error;
    }
  }

  return {
    async execute(invocation) {
      if (invocation.f === "read") return { value: await read(invocation.key) };
      const values = [invocation.key, getOperands(invocation).written];
      try {
        await connection.query(`INSERT INTO ${table} (name, value) VALUES (?, ?)`, values);
        return {};
      } catch (error) {
        throw hasNumber(error, ROLLED_BACK)
          ? new RejectedError(error.message, { cause: error })
          : error;
      }
    },
  };
};
