// Components create agents for kubelets and webhooks at startup. In a browser, these are no-ops.
export class Agent {
  destroy(): void {}
}
