// Speaks etcd's v3 API with Flotilla's gRPC client. A set has one key for each element.

import { execute, MemberClient } from "@flotilla/checkers";
import {
  AuthenticateRequest,
  AuthenticateResponse,
  MemberListRequest,
  MemberListResponse,
  RangeRequest,
  RangeResponse,
  StatusRequest,
  StatusResponse,
} from "@flotilla/rpc/etcd";
import { callOnce } from "@flotilla/rpc/transport";
import {
  type Connect,
  closeOn,
  getOperands,
  memberTlsOptions,
  routeRequest,
  tlsOptions,
  toInteger,
  toIntegerOrNull,
} from "./connection.ts";
import type { EtcdConfig } from "./schema.ts";

export const connectEtcd: Connect<EtcdConfig> = async (
  { endpoints, reads, username, password = "", tls },
  { model, client, first, signal },
) => {
  // Without failover, a client keeps reading from an isolated member, like an application that uses
  // the nearest one.
  const node = routeRequest(endpoints[client % endpoints.length] ?? "", first).host;
  const member = new MemberClient(
    `${tls ? "https" : "http"}://${node}`,
    tls && (first.replica ? memberTlsOptions(tls, endpoints) : tlsOptions(tls)),
  );
  closeOn(signal, () => member.close());

  const metadata: Record<string, string> = username
    ? { token: await authenticate(member, username, password) }
    : {};
  const kv = {
    call: (path: string, request: Uint8Array) =>
      callOnce(member.connection, path, request, metadata),
  };
  const readStatus = async () =>
    StatusResponse.decode(
      await kv.call("/etcdserverpb.Maintenance/Status", StatusRequest.encode({}).finish()),
    );
  await readStatus();

  return {
    async execute(invocation) {
      const { f, key, final } = invocation;
      const { written, expected } = getOperands(invocation);

      if (f === "read") {
        // "0" follows "/" in ASCII.
        const range =
          model === "set"
            ? { key: Buffer.from(`${key}/`), rangeEnd: Buffer.from(`${key}0`) }
            : { key: Buffer.from(key) };
        const request = RangeRequest.create({
          ...range,
          serializable: final ? first.replica !== undefined : reads === "serializable",
        });
        const { kvs } = RangeResponse.decode(
          await kv.call("/etcdserverpb.KV/Range", RangeRequest.encode(request).finish()),
        );
        const values = kvs.map(({ value }) => Buffer.from(value).toString());
        return {
          node,
          value: model === "set" ? values.map(toInteger) : toIntegerOrNull(values[0]),
        };
      }

      const put = {
        kind: "put",
        key: f === "add" ? `${key}/${written}` : key,
        value: written,
      } as const;
      const compare = [{ key, target: "value", operand: expected } as const];
      const output = await execute(
        kv,
        f === "cas" ? { kind: "txn", compare, success: [put], failure: [] } : put,
      );
      return { node, isMismatch: output.kind === "txn" && !output.succeeded };
    },

    async findLeader() {
      const { leader } = await readStatus();
      const request = MemberListRequest.encode(MemberListRequest.create()).finish();
      const { members } = MemberListResponse.decode(
        await kv.call("/etcdserverpb.Cluster/MemberList", request),
      );
      const found = members.find(({ ID }) => ID === leader);
      if (!found) throw new Error(`${node} knows no leader`);
      return found.name;
    },
  };
};

async function authenticate(member: MemberClient, name: string, password: string): Promise<string> {
  const request = AuthenticateRequest.encode({ name, password }).finish();
  return AuthenticateResponse.decode(await member.call("/etcdserverpb.Auth/Authenticate", request))
    .token;
}
