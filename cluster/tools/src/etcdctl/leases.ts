import { sleep, untilAborted } from "@flotilla/base";
import { KVService, LeaseService, RangeRequest } from "@flotilla/rpc/etcd";
import { LockService } from "@flotilla/rpc/etcd/lock";
import type { Command, OptionValues } from "commander";
import type { Add, Session } from "./command.ts";
import { BAD_ARGS, CtlError, idFromHex, leaseHex, pairs } from "./output.ts";

/** How often a lease is renewed within its TTL. */
const RENEWALS = 3;
const leaseId = (text: string) =>
  idFromHex(text, (why) => `bad lease ID (${why}), expecting ID in Hex`);

/** Renews a lease once. Resolves to its TTL in seconds, or to 0 if it has expired. */
async function renew({ client }: Session, id: string): Promise<number> {
  const channel = await client.connected();
  return new Promise((resolve, reject) => {
    const stream = channel.stream(
      LeaseService.leaseKeepAlive,
      ({ TTL }) => {
        stream.cancel();
        resolve(TTL);
      },
      reject,
    );
    stream.write({ ID: id });
  });
}

/** Renews a lease until it has expired or the signal is aborted. */
async function keepAlive(
  session: Session,
  id: string,
  signal: AbortSignal,
  renewed: (ttl: number) => void = () => {},
): Promise<void> {
  while (!signal.aborted) {
    const ttl = await renew(session, id);
    if (ttl === 0) return;
    renewed(ttl);
    await sleep(session.clock, (ttl * 1000) / RENEWALS, signal);
  }
}

/** Adds the lease commands and `lock`. */
export function addLeaseCommands(program: Command, add: Add): void {
  const lease = program.command("lease").summary("Lease related commands");
  add(lease, "grant <ttl>", "Creates leases", async ({ client, print }, [ttl = ""]) => {
    if (!/^\d+$/.test(ttl)) {
      throw new CtlError(`bad TTL (strconv.ParseInt: parsing "${ttl}": invalid syntax)`, BAD_ARGS);
    }
    const { ID, TTL } = await client
      .call(LeaseService.leaseGrant, { TTL: Number(ttl), ID: "0" })
      .catch((error: Error) => {
        throw new CtlError(`failed to grant lease (${error.message})`, 1, { cause: error });
      });
    print(`lease ${leaseHex(ID)} granted with TTL(${TTL}s)\n`);
  });
  add(lease, "revoke <leaseID>", "Revokes leases", async ({ client, print }, [id = ""]) => {
    await client.call(LeaseService.leaseRevoke, { ID: leaseId(id) }).catch((error: Error) => {
      throw new CtlError(`failed to revoke lease (${error.message})`, 1, { cause: error });
    });
    print(`lease ${id} revoked\n`);
  });
  add(
    lease,
    "timetolive <leaseID>",
    "Get lease information",
    async ({ client, print }, [id = ""], { keys }) => {
      const found = await client.call(LeaseService.leaseTimeToLive, {
        ID: leaseId(id),
        keys: keys === true,
      });
      if (found.TTL < 0) return print(`lease ${id} already expired\n`);
      const attached = keys ? `, attached keys([${found.keys.join(" ")}])` : "";
      print(
        `lease ${id} granted with TTL(${found.grantedTTL}s), remaining(${found.TTL}s)${attached}\n`,
      );
    },
  ).option("--keys", "Get keys attached to this lease");
  add(lease, "list", "List all active leases", async ({ client, print }) => {
    const { leases } = await client.call(LeaseService.leaseLeases, {});
    print(
      [`found ${leases.length} leases`, ...leases.map(({ ID }) => leaseHex(ID)), ""].join("\n"),
    );
  });
  add(
    lease,
    "keep-alive <leaseID>",
    "Keeps leases alive (renew)",
    async (session, [id = ""], { once }) => {
      const done = new AbortController();
      const renewed = (ttl: number) => {
        session.print(`lease ${id} keepalived with TTL(${ttl})\n`);
        if (once) done.abort();
      };
      const signal = AbortSignal.any([done.signal, session.interruption()]);
      await keepAlive(session, leaseId(id), signal, renewed);
      if (!signal.aborted) session.print(`lease ${id} expired or revoked.\n`);
    },
  ).option(
    "--once",
    "Resets the keep-alive time to its original value and cobrautl.Exits immediately",
  );

  add(program, "lock <lockname> [command...]", "Acquires a named lock", lock).option(
    "--ttl <seconds>",
    "timeout for session",
    "10",
  );
}

/** Holds a lock until the process is interrupted, the command exits, or the lease expires. */
async function lock(
  session: Session,
  [name = "", ...command]: string[],
  { ttl }: OptionValues,
): Promise<void> {
  const { client, print } = session;
  const interrupted = session.interruption();
  const { ID } = await client.call(LeaseService.leaseGrant, { TTL: Number(ttl), ID: "0" });
  const done = new AbortController();
  const expired = keepAlive(session, ID, done.signal);
  expired.catch(() => {}); // not awaited while a command runs

  const revoke = async () => {
    done.abort();
    // The lease has expired, or will without renewals.
    await client.call(LeaseService.leaseRevoke, { ID }).catch(() => {});
  };

  try {
    const acquired = client.call(
      LockService.lock,
      { name: Buffer.from(name), lease: ID },
      { timeoutMs: undefined!, signal: interrupted },
    );
    const { key, header } = await acquired;
    if (command.length > 0) {
      const code = await session.run(command, {
        ETCD_LOCK_KEY: key.toString(),
        ETCD_LOCK_REV: String(header?.revision),
      });
      if (code !== 0) throw new CtlError(`exit status ${code}`);
      return;
    }

    const { kvs } = await client.call(KVService.range, RangeRequest.create({ key }));
    if (kvs.length === 0) throw new CtlError("lock lost on init");
    print(pairs(kvs));

    const stopped = untilAborted(interrupted).then(() => true);
    if (!(await Promise.race([stopped, expired.then(() => false)]))) {
      throw new CtlError("session expired");
    }
  } finally {
    await revoke();
  }
}
