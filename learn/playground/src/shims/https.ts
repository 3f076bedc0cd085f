// Components make their connections to kubelets and webhooks when they start. In a browser these lead nowhere.
export class Agent {
  destroy(): void {}
}
