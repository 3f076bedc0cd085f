# Expected: PASSED. It needs the nodes worker1, worker2 and worker3.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: etcd-linearizable-reads}
spec:
  description: A member is cut off, then one is killed, and then all lose power.
  restartBackOff: none
  expect: {recovery: 5m}
  steadyState:
    - {name: etcd, ready: {kind: StatefulSet, namespace: etcd, name: etcd}}
  workloads:
    - name: register
      namespace: etcd
      model: register
      cas: true
      clients: 3
      etcd: {endpoints: ["etcd-0.etcd:2379", "etcd-1.etcd:2379", "etcd-2.etcd:2379"], reads: linearizable}
  faults:
    entry: all
    templates:
      - {name: all, templateType: Serial, children: [partition, pause, kill, pause, power-failure]}
      - {name: pause, templateType: Suspend, deadline: 5s}
      - name: partition
        templateType: NetworkChaos
        deadline: 8s
        networkChaos:
          action: partition
          direction: both
          mode: one
          selector: &members {namespaces: [etcd], labelSelectors: {app: etcd}}
          target: {mode: all, selector: *members}
      - name: kill
        templateType: PodChaos
        podChaos: {action: pod-kill, mode: one, selector: *members}
      - name: power-failure
        templateType: PhysicalMachineChaos
        deadline: 3s
        physicalmachineChaos: {action: power-off, mode: all, address: [worker1, worker2, worker3]}
