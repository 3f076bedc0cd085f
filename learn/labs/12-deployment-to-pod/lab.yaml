apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: deployment-to-pod}
spec:
  topic: control-plane
  level: beginner
  minutes: 15
  shows: workloads
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    replicas: [2, 3]
  observe: [pods, deployments, replicasets]
  setUp: |
    for part in $(flotilla status | sed -n 's/^\(kube-\(scheduler\|controller-manager\)@[a-z0-9]*\) .*/\1/p'); do
      flotilla pause $part >/dev/null &
    done
    wait
  steps:
    - name: etcd
      shows: raft
      predict:
        - {name: deployments, is: recorded.deployments}
        - {name: pods, is: recorded.podsAtFirst}
      record:
        - {name: planes, value: "components.filter(c, c.component == 'kube-scheduler').map(c, c.node).join(' ')"}
        - {name: deployments, value: deployments.size(), when: deployments.size() > 0}
        - {name: podsAtFirst, value: pods.size(), when: now > at.deployments + 1.0}
      claims:
        - says: The Deployment exists, and nothing else happens
          run: |
            [ $podsAtFirst = 0 ] && [ -z "$(kubectl get replicasets -o name)" ]

    - name: controllers
      predict:
        - {name: created, is: recorded.created}
        - {name: running, is: recorded.running}
      record:
        - {name: created, value: pods.size(), when: pods.size() == my.replicas}
        - {name: sets, value: replicasets.size()}
        - {name: running, value: pods.ready(), when: now > at.created + 1.0}
      claims:
        - says: The pods are `Pending`
          run: |
            [ $running = 0 ] && kubectl get pods | grep -q Pending
        - says: Find out why
          run: flotilla why $(kubectl get pods -o name | head -1) | grep -q -i schedul

    - name: scheduler
      shows: pods
      record:
        - {name: placed, value: "pods.map(p, p.spec.nodeName).join(', ')", when: "pods.all(p, p.spec.nodeName != '')"}
        - {name: ready, value: pods.ready(), when: pods.ready() == my.replicas}

    - name: order
      ask:
        - {name: first, is: "'kube-apiserver'"}
        - {name: last, is: "'kubelet'"}
      answers:
        first: echo kube-apiserver
        last: echo kubelet
