# Expected: PASSED. It needs the nodes worker1, worker2 and worker3, with node disks (docs/guides/nodes.md).
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata: {name: etcd-linearizable}
spec:
  description: Each member is cut off in turn, then all are killed, then all lose power.
  proxyMode: nftables
  steadyState:
    - {name: etcd, ready: {kind: StatefulSet, namespace: etcd, name: etcd}}
  workloads:
    - name: register
      namespace: etcd
      perSecond: 15
      model: register
      cas: true
      clients: 3
      etcd: {endpoints: ["etcd-0.etcd:2379", "etcd-1.etcd:2379", "etcd-2.etcd:2379"]}
  restartBackOff: none
  expect: {recovery: 12m} # It counts from the first of the five faults.
  faults:
    entry: all
    templates:
      # The leader is among the three that are cut off.
      - name: all
        templateType: Serial
        children: [isolate-0, healthy, isolate-1, healthy, isolate-2, healthy, kill, healthy, power-failure]
      # Clients get to write between two faults, so that the next one has something to lose.
      - name: healthy
        templateType: StatusCheck
        statusCheck:
          type: HTTP
          http: {url: "http://etcd-client.etcd:2379/health", criteria: {statusCode: "200"}}
          intervalSeconds: 1
          timeoutSeconds: 5
          successThreshold: 4
          failureThreshold: 120
      - name: isolate-0
        templateType: NetworkChaos
        deadline: 5s
        networkChaos:
          action: partition
          direction: both
          mode: all
          selector: {pods: {etcd: [etcd-0]}}
          target: &members {mode: all, selector: {namespaces: [etcd], labelSelectors: {app: etcd}}}
      - name: isolate-1
        templateType: NetworkChaos
        deadline: 5s
        networkChaos: {action: partition, direction: both, mode: all, selector: {pods: {etcd: [etcd-1]}}, target: *members}
      - name: isolate-2
        templateType: NetworkChaos
        deadline: 5s
        networkChaos: {action: partition, direction: both, mode: all, selector: {pods: {etcd: [etcd-2]}}, target: *members}
      - name: kill
        templateType: PodChaos
        podChaos: {action: container-kill, containerNames: [etcd], mode: all, selector: {namespaces: [etcd], labelSelectors: {app: etcd}}}
      - name: power-failure
        templateType: PhysicalMachineChaos
        deadline: 3s
        physicalmachineChaos: {action: power-off, mode: all, address: [worker1, worker2, worker3]}
