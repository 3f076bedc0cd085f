import { rmSync, writeFileSync } from "node:fs";
import { shellQuote } from "@flotilla/base";
import { TestCluster } from "../../support/cluster.ts";
import { keepLogs } from "../../support/logs.ts";
import { type Result, type RunOptions, run } from "../../support/run.ts";
import { TIMEOUT_MS, type Vm } from "./vm.ts";

/** How a cluster's commands are run in the VM. */
export interface Access {
  user: string;
  /**
   * The shell words before a command that should run where flotillad does, with FLOTILLA_HOME set.
   */
  prefix: string;
  flotilla: string;
}

/** A cluster in a virtual machine. `flotilla` runs there, and kubectl on the host. */
export class VmCluster extends TestCluster {
  readonly vm: Vm;
  private readonly access: Access;

  constructor(vm: Vm, access: Access) {
    super("flotilla");
    this.vm = vm;
    this.access = access;
  }

  override command(args: string[]): [string, string[]] {
    return this.inCluster(`${this.access.flotilla} ${args.map(shellQuote).join(" ")}`);
  }

  override flotilla(args: string[], options: RunOptions = {}): Promise<string> {
    return super.flotilla(args, { timeoutMs: TIMEOUT_MS, ...options });
  }

  override tryFlotilla(args: string[], options: RunOptions = {}): Promise<Result> {
    return super.tryFlotilla(args, { timeoutMs: TIMEOUT_MS, ...options });
  }

  /** Runs a script in the VM, as the cluster's user. */
  inVm(script: string): Promise<string> {
    return this.vm.run(this.access.user, script);
  }

  /** Lets kubectl reach the running cluster, and pods run on both of its nodes. */
  async connect(): Promise<void> {
    writeFileSync(this.kubeconfig, await this.flotilla(["kubeconfig"]));
    await this.fastKubectl("taint", "node", "cp1", "node-role.kubernetes.io/control-plane-");
    await this.fastKubectl("wait", "--for=create", "serviceaccount/default", "--timeout=5m");
  }

  override keepLogs(): Promise<void> {
    return keepLogs((program, args) =>
      run(...this.inCluster([program, ...args].map(shellQuote).join(" "))),
    );
  }

  /** Deletes its files on the host. */
  release(): void {
    rmSync(this.home, { recursive: true, force: true });
  }

  private inCluster(command: string): [string, string[]] {
    return this.vm.ssh(this.access.user, `${this.access.prefix} ${command}`);
  }
}
