import { framedTable } from "@flotilla/base";
import { ClusterService } from "@flotilla/rpc/etcd";
import type { Command } from "commander";
import type { Add } from "./command.ts";
import { BAD_ARGS, CtlError, hex, idFromHex, json } from "./output.ts";

const memberId = (text: string) =>
  idFromHex(text, (why) => `bad member ID arg (${why}), expecting ID in Hex`);
const urls = (text: string | undefined): string[] => {
  if (!text) throw new CtlError("member peer urls not provided", BAD_ARGS);
  return text.split(",");
};

/** Adds the membership commands. */
export function addMemberCommands(program: Command, add: Add): void {
  const member = program.command("member").summary("Membership related commands");
  add(member, "list", "Lists all members in the cluster", async ({ client, print, format }) => {
    const response = await client.call(ClusterService.memberList, { linearizable: true });
    if (format === "json") return print(`${json(response)}\n`);
    const rows = response.members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => [
      hex(ID),
      name ? "started" : "unstarted",
      name,
      peerURLs.join(),
      clientURLs.join(),
      String(isLearner),
    ]);
    if (format === "simple") return print(rows.map((row) => `${row.join(", ")}\n`).join(""));
    print(framedTable(["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"], rows));
  });
  add(
    member,
    "add <memberName>",
    "Adds a member into the cluster",
    async ({ client, print }, [name = ""], { peerUrls, learner }) => {
      const added = await client.call(ClusterService.memberAdd, {
        peerURLs: urls(peerUrls),
        isLearner: learner === true,
      });
      const id = added.member!.ID;
      const all = added.members.flatMap((each) =>
        each.peerURLs.map((url) => `${each.ID === id ? name : each.name}=${url}`),
      );
      print(`Member ${hex(id).padStart(16)} added to cluster ${hex(added.header!.clusterId).padStart(16)}

ETCD_NAME="${name}"
ETCD_INITIAL_CLUSTER="${all.join()}"
ETCD_INITIAL_ADVERTISE_PEER_URLS="${peerUrls}"
ETCD_INITIAL_CLUSTER_STATE="existing"
`);
    },
  )
    .option("--peer-urls <urls>", "comma separated peer URLs for the new member.")
    .option("--learner", "indicates if the new member is raft learner");
  const change = (verb: string) => (id: string, clusterId: string) =>
    `Member ${hex(id).padStart(16)} ${verb} cluster ${hex(clusterId).padStart(16)}\n`;
  add(
    member,
    "remove <memberID>",
    "Removes a member from the cluster",
    async ({ client, print }, [text = ""]) => {
      const ID = memberId(text);
      const { header } = await client.call(ClusterService.memberRemove, { ID });
      print(change("removed from")(ID, header!.clusterId));
    },
  );
  add(
    member,
    "update <memberID>",
    "Updates a member in the cluster",
    async ({ client, print }, [text = ""], { peerUrls }) => {
      const ID = memberId(text);
      const { header } = await client.call(ClusterService.memberUpdate, {
        ID,
        peerURLs: urls(peerUrls),
      });
      print(change("updated in")(ID, header!.clusterId));
    },
  ).option("--peer-urls <urls>", "comma separated peer URLs for the updated member.");
  add(
    member,
    "promote <memberID>",
    "Promotes a non-voting member in the cluster",
    async ({ client, print }, [text = ""]) => {
      const ID = memberId(text);
      const { header } = await client.call(ClusterService.memberPromote, { ID });
      print(change("promoted in")(ID, header!.clusterId));
    },
  );
}
