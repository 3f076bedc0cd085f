# Kills the etcd leader while a Deployment of 10,000 pods is rolled out. Writes that were on their way to it fail, and the controllers, the
# scheduler and the kubelets must retry them, so that exactly 10,000 pods run in the end.
# Needs kubectl and the cluster in clusters/1000-nodes-ha.yaml. Before another run: kubectl delete deployment rollout
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: etcd-leader-in-rollout
spec:
  description: The etcd leader is killed during a rollout of 10,000 pods.
  restartBackOff: none
  steadyState:
    - name: nodes
      ready: { kind: Node }
      interval: 1s
      timeout: 10s
    - name: rollout
      ready: { kind: Deployment, name: rollout }
      interval: 1s
      timeout: 10s
      when: [after]
  load:
    - name: writes
      api: { verb: write }
      perSecond: 10
      timeout: 10s
  beforeFaults:
    - name: create 10,000 pods
      command: [kubectl, create, deployment, rollout, --namespace=default, --image=registry.k8s.io/pause:3.10, --replicas=10000]
    - name: wait for the first ready pods
      command: [kubectl, wait, deployment/rollout, --namespace=default, "--for=jsonpath={.status.readyReplicas}", --timeout=2m]
    - name: make sure that the rollout is still in progress
      command:
        - sh
        - -c
        - |
          ready=$(kubectl get deployment rollout --namespace=default --output='jsonpath={.status.readyReplicas}')
          echo "$ready pods are ready"
          [ "$ready" -lt 10000 ]
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { component: etcd, flotilla.dev/leader: "true" }
  checks:
    - name: pod-count
      command:
        - sh
        - -c
        - |
          pods=$(kubectl get pods --namespace=default --selector=app=rollout --no-headers) || exit 126
          echo "$pods" | awk '
            $3 == "Running" { running++ }
            END { print running + 0, "of", NR, "pods are running"; exit running != 10000 || NR != 10000 }'
  expect:
    # An election takes 1 to 2 seconds, and a write that was lost with the leader times out after 7.
    election: 10s
    firstWrite: 15s
    # Until the rollout is complete.
    recovery: 4m
    notReadyNodes: 0
    watches: complete
