apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: two-hosts}
spec:
  topic: installation
  level: intermediate
  minutes: 20
  shows: nodes
  needs: {realNodes: true, createsHosts: true}
  values:
    worker: [madrid, paris, lisbon, rome, oslo]
  setUp: flotilla hosts up berlin $worker
  cleanUp: flotilla hosts down
  steps:
    - name: init
      predict:
        - {name: nodes, is: recorded.nodes}
      command: flotilla hosts enter berlin kubectl --kubeconfig=/etc/kubernetes/admin.conf get nodes --no-headers 2>/dev/null | grep -c ' Ready ' || true
      record:
        - {name: nodes, value: int(output), when: "output != '' && output != '0'"}
      claims:
        - says: Their manifests are in `/etc/kubernetes/manifests` on berlin
          run: flotilla hosts enter berlin test -f /etc/kubernetes/manifests/kube-apiserver.yaml

    - name: join
      predict:
        - {name: pods, is: recorded.pods}
      # The node's state, and the number of its running pods.
      command: |
        ask() { flotilla hosts enter berlin kubectl --kubeconfig=/etc/kubernetes/admin.conf get "$@" --no-headers 2>/dev/null || true; }
        ask node $worker | grep -w Ready && ask pods -A --field-selector=spec.nodeName=$worker,status.phase=Running | wc -l
      record:
        - {name: joined, value: my.worker, when: "output.contains(' Ready ')"}
        - {name: pods, value: "int(output.split('\\n')[1])", when: now > at.joined + 20.0}
      ask:
        - {name: count, is: recorded.pods}
      blanks:
        JOIN: echo "$printedBefore" | tr -d '\\\n' | grep -o 'flotilla join .*sha256:[0-9a-f]*'
      waitBefore:
        get pods: |
          flotilla hosts enter berlin kubectl --kubeconfig=/etc/kubernetes/admin.conf get pods -A -o wide | grep -q "Running .* $worker"
          sleep 10
      answers:
        count: echo "$printed" | grep -c "Running .* $worker"
      claims:
        - says: "`kube-proxy` for Services, and `pod-network` for routing"
          run: |
            [ $pods = 3 ]
        - says: the controller manager approved that
          run: flotilla hosts enter berlin kubectl --kubeconfig=/etc/kubernetes/admin.conf get csr | grep -q 'system:bootstrap:.*Approved,Issued'

    - name: cut
      predict:
        - {name: seconds, is: recorded.seconds, within: 10, unit: seconds}
      command: |
        flotilla hosts enter berlin flotilla chaos ls
        flotilla hosts enter berlin kubectl --kubeconfig=/etc/kubernetes/admin.conf get nodes
      record:
        - {name: cut, value: my.worker, when: output.contains('packet')}
        - {name: seconds, value: int(now - at.cut), when: output.contains('NotReady')}
        - {name: healed, value: int(now - at.cut), when: "!output.contains('NotReady')"}
      claims:
        - says: the grace period is 50 s from the last heartbeat
          run: |
            [ $seconds -ge 35 ]
