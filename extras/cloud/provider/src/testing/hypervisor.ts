import type { Hypervisor, VirtualMachine } from "../hypervisor.ts";

/** A fake flotillad that creates nodes instantly. */
export function fakeHypervisor(
  names: readonly string[] = [],
): Hypervisor & { all: VirtualMachine[]; fail?: string } {
  const make = (name: string, i: number, labels: Record<string, string> = {}): VirtualMachine => ({
    name,
    labels,
    isOn: true,
    isControlPlane: name.startsWith("cp"),
    addresses: [`172.30.0.${20 + i}`],
  });
  const find = (name: string) => fake.all.find((vm) => vm.name === name)!;

  const fake: Hypervisor & { all: VirtualMachine[]; fail?: string } = {
    all: names.map((name, i) => make(name, i)),
    list: async () => fake.all.map((vm) => ({ ...vm })),
    async create(name) {
      if (fake.fail) throw new Error(fake.fail);
      fake.all.push(make(name, fake.all.length + 10));
    },
    async remove(name) {
      fake.all = fake.all.filter((vm) => vm.name !== name);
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
