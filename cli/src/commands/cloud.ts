import { table } from "@flotilla/base";
import { CloudClient, type Resources } from "@flotilla/cloud-api";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { common, parseInteger } from "@flotilla/portable-commands/common.ts";
import { ControlService } from "@flotilla/rpc/control";
import { Argument, type Command } from "commander";

type ListableKind = Exclude<keyof Resources, "faults">;
type Columns = { [R in ListableKind]: Record<string, (item: Resources[R]) => string | number> };

/** What `flotilla cloud ls` shows of each kind of object. */
const COLUMNS: Columns = {
  instances: {
    ID: ({ id }) => id,
    NAME: ({ name }) => name,
    STATE: ({ state }) => state,
    ZONE: ({ zone }) => zone,
    TYPE: ({ type }) => type,
    GROUP: ({ group }) => group,
    ADDRESSES: ({ addresses }) => addresses.join(","),
  },
  volumes: {
    ID: ({ id }) => id,
    NAME: ({ name }) => name,
    STATE: ({ state }) => state,
    INSTANCE: ({ instance }) => instance,
    ZONE: ({ zone }) => zone,
    SIZE: ({ sizeBytes }) => `${sizeBytes / 2 ** 30}Gi`,
  },
  "load-balancers": {
    ID: ({ id }) => id,
    ADDRESSES: ({ addresses }) => addresses.join(","),
    PORTS: ({ listeners }) =>
      listeners
        .map(({ port, instancePort, protocol }) => `${port}:${instancePort}/${protocol}`)
        .join(","),
    INSTANCES: ({ instances }) => instances.length,
  },
  routes: { DESTINATION: ({ destination }) => destination, INSTANCE: ({ instance }) => instance },
  "node-groups": {
    ID: ({ id }) => id,
    TARGET: ({ target }) => target,
    MIN: ({ min }) => min,
    MAX: ({ max }) => max,
    TYPE: ({ type }) => type,
  },
  zones: { ID: ({ id }) => id, REGION: ({ region }) => region },
};

/** Calls the cloud API and prints the result. */
type CloudCall = <T extends object>(
  options: object,
  request: (client: CloudClient) => Promise<T>,
  print: (result: T) => string,
) => Promise<void>;

/** Adds the commands cloud ls, create, stop, start, delete and scale. */
export function cloudCommands(program: Command, context: Context): void {
  const cloud = program
    .command("cloud")
    .summary("Manage the simulated cloud provider (up --cloud; experimental)");
  const call: CloudCall = (options, request, print) =>
    withControl(context, options, async ({ control, settings }) => {
      const { socket, token } = await control.call(ControlService.cloudAccess, {});
      const client = new CloudClient({ socketPath: socket, token });
      try {
        const result = await request(client);
        context.print(
          settings.output === "json" ? `${JSON.stringify(result, null, 2)}\n` : print(result),
        );
      } finally {
        client.close();
      }
    });

  common(cloud.command("ls"))
    .summary("list instances, volumes, load balancers, routes, node groups or zones")
    .addArgument(
      new Argument("[what]", "what to list").choices(Object.keys(COLUMNS)).default("instances"),
    )
    .action((what: ListableKind, options) => {
      const columns = Object.entries(COLUMNS[what]) as [
        string,
        (item: object) => string | number,
      ][];
      const rows = (found: object[]) =>
        found.map((item) => columns.map(([, read]) => String(read(item))));
      return call<object[]>(
        options,
        (client) => client.list(what),
        (found) => table([columns.map(([title]) => title), ...rows(found)]),
      );
    });
  instanceCommands(cloud, call);
  common(cloud.command("scale <group>"))
    .summary("set the target size of a node group")
    .argument("<target>", "the number of instances", parseInteger)
    .action((group: string, target: number, options) =>
      call(
        options,
        (client) => client.put("node-groups", group, { target }),
        () => `${group} should have ${target} instance${target === 1 ? "" : "s"}\n`,
      ),
    );
}

function instanceCommands(cloud: Command, call: CloudCall): void {
  common(cloud.command("create"))
    .summary("create an instance that joins the cluster as a worker node")
    .option("--instance-name <name>", "name of the instance and its node (default: generated)")
    .option("--zone <zone>", "zone of the instance (default: the zone with the fewest instances)")
    .option("--type <type>", "its size: small, medium, large or host")
    .action(({ instanceName: name, zone, type, ...options }) =>
      call(
        options,
        (client) => client.create("instances", { name, zone, type }),
        (created) =>
          `${created.name} (${created.id}) runs in ${created.zone}. Its node will be Ready soon\n`,
      ),
    );

  const act = (verb: "stop" | "start" | "delete", summary: string, done: string) =>
    common(cloud.command(`${verb} <instance>`))
      .summary(summary)
      .action((id: string, options) =>
        call<object>(
          options,
          async (client) => {
            if (verb !== "delete") return client.act("instances", id, verb);
            if (
              !(await client.find("instances", id)) &&
              !(await client.list("instances")).some(({ name }) => name === id)
            ) {
              throw new UsageError(`there is no instance "${id}"`);
            }
            await client.delete("instances", id);
            return {};
          },
          () => `${id} ${done}\n`,
        ),
      );

  act("stop", "stop an instance", "is stopped");
  act("start", "start a stopped instance", "starts");
  act("delete", "remove an instance with its data, without draining its node", "is deleted");
}
