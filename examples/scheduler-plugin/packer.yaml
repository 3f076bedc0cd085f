# A second scheduler beside the cluster's own: fills nodes up, and prefers cool ones.
# docs/guides/configuration.md says how to run it.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: packer
  plugins:
    score:
      enabled: [{name: CoolNodes, weight: 5}]
  pluginConfig:
  - name: NodeResourcesFit
    args:
      scoringStrategy: {type: MostAllocated}
