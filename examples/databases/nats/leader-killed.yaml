# Expected: PASSED.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: nats-leader-killed}
spec:
  description: The stream's leader is killed.
  steadyState:
    - {name: nats, ready: {kind: StatefulSet, namespace: nats, name: nats}}
  workloads:
    - name: messages
      namespace: nats
      perSecond: 10
      timeout: 5s
      nats: {servers: ["nats-0.nats:4222", "nats-1.nats:4222", "nats-2.nats:4222"], replicas: 3}
  roles:
    - name: leader
      namespace: nats
      labelSelector: app=nats
      leaderOf: messages
  restartBackOff: none
  expect: {recovery: 5m}
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos: {action: container-kill, containerNames: [nats], mode: all, selector: {role: leader}}
