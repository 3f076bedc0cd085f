// Writes the first version of a check file, for `flotilla check --init`. Pure.
import type { ConfigMap, KubeObject, Secret, Service } from "@flotilla/api";
import { KUBERNETES_YAML } from "@flotilla/api/yaml.ts";
import { getOrInsert } from "@flotilla/base";
import { stringify } from "yaml";
import type { StandIn } from "../input/config.ts";
import { findTemplate, listAllContainers } from "./draft.ts";
import type { Adaptation } from "./index.ts";
import { SERVERS } from "./stand-ins.ts";

type ServerType = StandIn["type"];
type Setting = [name: string, value: string];

const TYPE_NAMES: [pattern: RegExp, type: ServerType][] = [
  [/redis|valkey|elasticache|\.cache\.amazonaws\./i, "redis"],
  [/mysql|mariadb/i, "mysql"],
  [/postgres|postgis|(^|[-_.])pg/i, "postgres"],
];
const DATABASE_NAME = /(^|[-_.])(db|database|datasource|rds|sql)([-_.]|$)/i;
/** Matches the scheme, user, host and database of a URL. */
const SERVER_URL =
  /\b(postgres\w*|mysql\w*|mariadb|redis)(?:\+\w+)?:\/\/(?:([^:@/\s]*)(?::[^@/\s]*)?@)?([-.\w]+)(?::\d+)?(?:\/([-\w]+))?/g;

const COMMENTS = {
  variables: "The placeholders in the manifests. These values are made up.",
  images: "These images may need credentials. If you can't pull one, name an image that you have.",
  standIns:
    "The application seems to use these databases, which aren't in its manifests. If it has a password for MySQL or Redis, replace that in `secrets`, or set it here.",
  secrets: "The Secrets and keys that aren't in the manifests. These values are made up.",
  configMaps: "The ConfigMaps and keys that aren't in the manifests. These values are made up.",
};

/** Returns the names and values of environment variables, ConfigMaps and Secrets. */
function listSettings(objects: readonly KubeObject[]): Setting[] {
  return objects.flatMap((object): Setting[] => {
    const { data = {}, stringData = {} } = object as Secret & ConfigMap;
    if (object.kind === "ConfigMap") return Object.entries(data);
    if (object.kind === "Secret") {
      const decode = ([key, value]: [string, string]): [string, string] => [
        key,
        Buffer.from(value, "base64").toString(),
      ];
      return [...Object.entries(data).map(decode), ...Object.entries(stringData)];
    }

    const template = findTemplate(object);
    const variables = template
      ? listAllContainers(template.spec).flatMap(({ env = [] }) => env)
      : [];
    return variables.map(({ name, value = "" }) => [name, value]);
  });
}

type Login = Pick<StandIn, "user" | "password" | "database">;

/** The fields of a stand-in that a setting may stand for, by the end of its name. */
const SETTING_NAMES = [
  [/(url|uri|dsn|conn(ection)?[-_]?string)$/i, "url"],
  [/(host(name)?|address|endpoint)$/i, "host"],
  [/port$/i, "port"],
  [/pass(word)?$/i, "password"],
  [/user(name)?$/i, "user"],
  [/(name|database|db)$/i, "database"],
] as const;

const classifySetting = (name: string) =>
  SETTING_NAMES.find(([pattern]) => pattern.test(name))?.[1];

/** Collects what the settings say about the databases that the manifests don't run. */
class Databases {
  private readonly services: Service[];
  private readonly defaultType: ServerType;
  private readonly hosts = new Map<ServerType, Set<string>>();
  private readonly logins = new Map<ServerType, Partial<Login>>();

  constructor(objects: readonly KubeObject[], settings: readonly Setting[]) {
    this.services = objects.filter(({ kind }) => kind === "Service") as Service[];
    const usesMySql = settings.some((setting) => /mysql|mariadb|\b3306\b/i.test(setting.join()));
    this.defaultType = usesMySql ? "mysql" : "postgres";
  }

  /** Learns a host or a login from the manifests. It takes no password, since the file gets committed. */
  read([name, value]: Setting): void {
    for (const [, scheme = "", user, host, database] of value.matchAll(SERVER_URL)) {
      const type = this.guessType(scheme);
      if (type && host && this.addHost(type, host)) {
        this.addLogin(type, { user, database });
      }
    }

    const field = classifySetting(name);
    const type = this.guessType(field === "host" ? `${name} ${value}` : name);
    if (!type || !field || !/^[-.\w]+$/.test(value)) return;
    if (field === "host") this.addHost(type, value);
    if (field === "user" || field === "database") {
      this.addLogin(type, { [field]: value });
    }
  }

  /** Returns the value with which a missing key leads to a stand-in, if it seems to be meant for one. */
  suggest(object: string, key: string): string | undefined {
    const type = this.guessType(key) ?? this.guessType(object);
    const field = classifySetting(key);
    if (!type || !field) return undefined;
    const { port } = SERVERS[type];
    if (
      this.services.some(
        ({ spec }) => spec?.selector && spec.ports?.some((each) => each.port === port),
      )
    ) {
      return undefined;
    }

    if (field === "url" || field === "host") this.addHost(type, undefined);
    const { name: host, user, password, database } = this.describe(type);
    const url =
      type === "redis"
        ? `redis://${password && `:${password}@`}${host}:${port}`
        : `${type === "postgres" ? "postgresql" : type}://${user}:${password}@${host}:${port}/${database}`;
    return { url, host, port: String(port), user, password, database }[field];
  }

  listStandIns() {
    return [...this.hosts].map(([type, hosts]) => {
      const { name, user, password, database } = this.describe(type);
      const login = type === "redis" ? password && { password } : { user, password, database };
      return { name, type, ...(hosts.size > 0 && { hosts: [...hosts] }), ...login };
    });
  }

  private describe(type: ServerType): Login & { name: string } {
    const defaults = { user: "app", password: type === "redis" ? "" : "check", database: "app" };
    return { name: `${type}-stand-in`, ...defaults, ...this.logins.get(type) };
  }

  private guessType(text: string): ServerType | undefined {
    const named = TYPE_NAMES.find(([pattern]) => pattern.test(text))?.[1];
    return (
      named ?? (DATABASE_NAME.test(text) && !/mongo/i.test(text) ? this.defaultType : undefined)
    );
  }

  /** Returns false if the host is a part of the application. */
  private addHost(type: ServerType, host: string | undefined): boolean {
    const labels = host?.split(".").slice(0, 2) ?? [];
    const isService = this.services.some(
      ({ metadata: { name = "" }, spec }) =>
        name === host || (spec?.selector && labels.includes(name)),
    );
    if (isService || host === "localhost" || host === "127.0.0.1") return false;

    const hosts = getOrInsert(this.hosts, type, () => new Set());
    if (host && (host.includes(".") || /^[a-z][-a-z0-9]*$/.test(host))) hosts.add(host);
    return true;
  }

  private addLogin(type: ServerType, login: Partial<Login>): void {
    const known = Object.entries(login).filter(([, value]) => value && /^[-.\w]+$/.test(value));
    this.logins.set(type, { ...Object.fromEntries(known), ...this.logins.get(type) });
  }
}

/** Proposes stand-ins, and points the made-up values that look like their settings to them. */
function proposeStandIns({ objects, missing }: Adaptation) {
  const madeUp = [...Object.entries(missing.secrets), ...Object.entries(missing.configMaps)];
  const settings = listSettings(objects).filter(
    ([key, value]) => !madeUp.some(([, values]) => values[key] === value),
  );
  const databases = new Databases(objects, settings);
  for (const setting of settings) databases.read(setting);

  for (const [object, values] of madeUp) {
    for (const [key, value] of Object.entries(values)) {
      values[key] = databases.suggest(object, key) ?? value;
    }
  }
  return databases.listStandIns();
}

/** Returns the text of a check file with everything that the manifests lack. */
export function writeCheckFile(original: Adaptation): string {
  const adaptation = { ...original, missing: structuredClone(original.missing) };
  const standIns = proposeStandIns(adaptation);
  const { variables, images, secrets, configMaps } = adaptation.missing;

  const sections = Object.entries({ variables, images, standIns, secrets, configMaps })
    .filter(([, value]) => Object.keys(value).length > 0)
    .map(([field, value]) => {
      const text = stringify({ [field]: value }, { ...KUBERNETES_YAML, lineWidth: 0 });
      const body = field === "images" ? text.replace(/^(?=.)/gm, "# ") : text;
      return `# ${COMMENTS[field as keyof typeof COMMENTS]}\n${body}`;
    });
  return [
    "apiVersion: flotilla.dev/v1alpha1\nkind: Check\n",
    "# The check only sees what its requests depend on, so add some that do real work.\n# requests:\n#   - {path: /cart}\n",
    ...sections,
  ].join("\n");
}
