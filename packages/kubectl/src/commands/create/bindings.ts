import { CommandError } from "../../errors.ts";
import { repeated, text } from "../../flags/flag.ts";
import { generator } from "./generator.ts";

const GROUP = "rbac.authorization.k8s.io";

const SUBJECTS = {
  user: repeated("A user who gets the role. May be repeated."),
  group: repeated("A group that gets the role. May be repeated."),
  serviceaccount: repeated(
    "A service account that gets the role, such as default:builder. May be repeated.",
  ),
};

interface Subjects {
  readonly user: readonly string[];
  readonly group: readonly string[];
  readonly serviceaccount: readonly string[];
}

/** @throws CommandError if a service account has no namespace */
const buildSubjects = ({ user, group, serviceaccount }: Subjects): object => {
  const subjects = [
    ...user.map((name) => ({ kind: "User", apiGroup: GROUP, name })),
    ...group.map((name) => ({ kind: "Group", apiGroup: GROUP, name })),
    ...serviceaccount.map((account) => {
      const [namespace = "", name = "", ...more] = account.split(":");
      if (namespace === "" || name === "" || more.length > 0) {
        throw new CommandError("serviceaccount must be <namespace>:<name>");
      }
      return { kind: "ServiceAccount", name, namespace };
    }),
  ];
  return subjects.length > 0 ? { subjects } : {};
};

export const roleBinding = generator({
  name: "rolebinding",
  summary: "Give a role to users, groups or service accounts",
  usage:
    "NAME --clusterrole=NAME|--role=NAME [--user=USER] [--group=GROUP] [--serviceaccount=NAMESPACE:NAME]",
  examples: [["kubectl create rolebinding jane-reads --role=reader --user=jane", "For one user"]],
  flags: {
    ...SUBJECTS,
    clusterrole: text("The cluster role to give."),
    role: text("The role to give."),
  },
  failure: "rolebinding: ",
  make({ flags }, name) {
    if ((flags.clusterrole === "") === (flags.role === "")) {
      throw new CommandError("exactly one of clusterrole or role must be specified");
    }
    const roleRef = {
      apiGroup: GROUP,
      kind: flags.role === "" ? "ClusterRole" : "Role",
      name: flags.role || flags.clusterrole,
    };
    return {
      kind: "RoleBinding",
      apiVersion: `${GROUP}/v1`,
      metadata: { name },
      ...buildSubjects(flags),
      roleRef,
    };
  },
});

export const clusterRoleBinding = generator({
  name: "clusterrolebinding",
  summary: "Give a cluster role to users, groups or service accounts, in all namespaces",
  usage: "NAME --clusterrole=NAME [--user=USER] [--group=GROUP] [--serviceaccount=NAMESPACE:NAME]",
  examples: [
    [
      "kubectl create clusterrolebinding ann-admin --clusterrole=cluster-admin --user=ann",
      "For one user",
    ],
  ],
  flags: { ...SUBJECTS, clusterrole: text("The cluster role to give.") },
  required: ["clusterrole"],
  global: true,
  failure: "clusterrolebinding: ",
  make({ flags }, name) {
    const roleRef = { apiGroup: GROUP, kind: "ClusterRole", name: flags.clusterrole };
    return {
      kind: "ClusterRoleBinding",
      apiVersion: `${GROUP}/v1`,
      metadata: { name },
      ...buildSubjects(flags),
      roleRef,
    };
  },
});
