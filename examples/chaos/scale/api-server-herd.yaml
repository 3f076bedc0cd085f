# Kills the only API server while 5,000 kubelets watch their pods. When it is back, they all reconnect and list at once (a thundering
# herd), and they must renew their Leases before the grace period of 50 seconds ends.
# Needs kubectl and the cluster in clusters/5000-nodes.yaml.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: api-server-herd
spec:
  description: The API server restarts under 5,000 watchers.
  restartBackOff: none
  steadyState:
    - name: nodes
      ready: { kind: Node }
      interval: 1s
      timeout: 10s
    # Without this, the experiment would also pass if the kubelets never watched again.
    - name: watchers
      interval: 3s
      timeout: 10s
      command:
        - sh
        - -c
        - |
          kubectl get --raw /metrics | awk '
            /^apiserver_longrunning_requests.*resource="pods"/ { watches += $NF }
            END { print watches + 0, "watches of pods"; exit watches < 5000 }'
  load:
    - name: writes
      api: { verb: write }
      perSecond: 5
      timeout: 5s
  faults:
    entry: restart
    templates:
      - name: restart
        templateType: Serial
        children: [kill, grace-period]
      - name: kill
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: kube-apiserver }
      # A node that fails to renew its Lease only becomes NotReady after the grace period. That starts again if the controller manager
      # loses its own Lease and restarts.
      - name: grace-period
        templateType: Suspend
        deadline: 100s
  expect:
    firstWrite: 30s
    recovery: 1m
    notReadyNodes: 0
    watches: complete
