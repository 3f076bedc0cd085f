import type { RoleBinding } from "@flotilla/api";
import { jsonEqual } from "@flotilla/api/json-equal.ts";
import { command } from "../../command.ts";
import { CommandError } from "../../errors.ts";
import { repeated } from "../../flags/flag.ts";
import { changeAll, checkLocal, resolveTargets, SET_FLAGS } from "./change.ts";

const GROUP = "rbac.authorization.k8s.io";

export const subject = command({
  name: "subject",
  summary: "Add users, groups or service accounts to a role binding",
  usage:
    "(-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
  examples: [
    [
      "kubectl set subject rolebinding readers --user=jane",
      "Add the user jane to the role binding readers",
    ],
  ],
  flags: {
    ...SET_FLAGS,
    group: repeated("A group to add. May be repeated."),
    serviceaccount: repeated("A service account to add, as namespace:name. May be repeated."),
    user: repeated("A user to add. May be repeated."),
  },
  async run(call) {
    const { args, flags, namespace } = call;
    const targets = await resolveTargets(call, args);
    checkLocal(call);
    if (flags.all && flags.selector !== "") {
      throw new CommandError("cannot set --all and --selector at the same time");
    }
    if (flags.user.length + flags.group.length + flags.serviceaccount.length === 0) {
      throw new CommandError(
        "you must specify at least one value of user, group or serviceaccount",
      );
    }

    const accounts = sorted(flags.serviceaccount).map((account) => {
      const [where, name, ...more] = account.split(":");
      if (!name || more.length > 0) {
        throw new CommandError("serviceaccount must be <namespace>:<name>");
      }
      if (!where && targets.some(({ kind }) => kind.kind === "ClusterRoleBinding")) {
        throw new CommandError(
          "serviceaccount must be <namespace>:<name>, namespace must be specified",
        );
      }
      return { kind: "ServiceAccount", name, namespace: where || namespace };
    });
    const subjects = [
      ...sorted(flags.user).map((name) => ({ kind: "User", apiGroup: GROUP, name })),
      ...sorted(flags.group).map((name) => ({ kind: "Group", apiGroup: GROUP, name })),
      ...accounts,
    ];

    await changeAll(call, targets, {
      done: "subjects updated",
      failure: "failed to patch subjects to rolebinding:",
      change(object) {
        if (!object.kind?.endsWith("RoleBinding")) {
          throw new CommandError(
            "setting subjects is only supported for RoleBinding/ClusterRoleBinding",
          );
        }

        const binding = object as RoleBinding;
        const before = binding.subjects ?? [];
        binding.subjects = [
          ...before,
          ...subjects.filter((each) => !before.some((other) => jsonEqual(other, each))),
        ];
      },
    });
  },
});

const sorted = (names: readonly string[]): string[] => [...new Set(names)].sort();
