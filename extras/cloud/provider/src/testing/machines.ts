import type { Machine, Machines } from "../machines.ts";

/** A fake flotillad that creates nodes instantly. */
export function fakeMachines(names: readonly string[] = []): Machines & { all: Machine[]; fail?: string } {
  const make = (name: string, i: number, labels: Record<string, string> = {}): Machine => ({
    name,
    labels,
    isOn: true,
    isControlPlane: name.startsWith("cp"),
    addresses: [`172.30.0.${20 + i}`],
  });
  const find = (name: string) => fake.all.find((machine) => machine.name === name)!;
  const fake: Machines & { all: Machine[]; fail?: string } = {
    all: names.map((name, i) => make(name, i)),
    list: async () => fake.all.map((machine) => ({ ...machine })),
    async create(name) {
      if (fake.fail) throw new Error(fake.fail);
      fake.all.push(make(name, fake.all.length + 10));
    },
    async remove(name) {
      fake.all = fake.all.filter((machine) => machine.name !== name);
    },
    async start(name) {
      find(name).isOn = true;
    },
    async stop(name) {
      find(name).isOn = false;
    },
    close() {},
  };
  return fake;
}
