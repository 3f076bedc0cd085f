# A volume can't be detached for a minute. Before you start, create a Deployment with one replica that uses a PVC of the StorageClass
# cloud-disk, and delete its pod during the experiment. If the new pod is on another node, it waits with a "Multi-Attach error".
# The cluster must run in the simulated cloud: flotilla up --cloud.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: volume-stuck
spec:
  description: No cloud volume can be detached.
  faults:
    entry: stuck
    templates:
      - name: stuck
        templateType: CloudChaos
        deadline: 60s
        cloudChaos:
          action: stuck-detach
