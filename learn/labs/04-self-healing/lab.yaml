apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: self-healing}
spec:
  topic: basics
  level: beginner
  minutes: 15
  shows: nodes
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    replicas: [3, 4]
  observe: [pods, nodes]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      replicas: $replicas
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          containers: [{name: web, image: "lab/web:v1"}]
          # Pods tolerate an unreachable node for five minutes by default, which is too long for a lab.
          tolerations:
          - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
          - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 2}
          topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: $app}}}
    EOF
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: predict
      shows: workloads
      predict:
        - {name: podSeconds, is: recorded.podGap, within: 2, unit: seconds}
        - {name: containerSeconds, is: recorded.containerGap, within: 2, unit: seconds}
        - {name: workerSeconds, is: recorded.workerGap, within: 10, unit: seconds}

    - name: pod
      shows: workloads
      record:
        - {name: uids, value: "pods.alive().map(p, p.metadata.uid)", when: pods.ready() == my.replicas}
        - {name: podGone, value: pods.ready(), when: "pods.ready() < my.replicas && recorded.uids.size() > 0"}
        - name: podBack
          value: "pods.alive().filter(p, !(p.metadata.uid in recorded.uids))[0].metadata.name"
          when: pods.ready() == my.replicas
        - {name: podGap, value: at.podBack - at.podGone}
      blanks:
        NAME: kubectl get pods -o jsonpath='{.items[0].metadata.name}'

    - name: container
      shows: pods
      record:
        - name: container
          value: "pods.alive().filter(p, p.status.containerStatuses[0].restartCount > 0 && p.is('Ready'))[0].metadata.name"
        - name: containerGap
          value: >-
            pods.named(recorded.container).status.containerStatuses.map(c,
            (timestamp(c.state.running.startedAt) - timestamp(c.lastState.terminated.finishedAt)).getSeconds())[0]
      claims:
        - says: counts one restart
          run: |
            [ "$(kubectl get pod $container -o 'jsonpath={.status.containerStatuses[0].restartCount}')" = 1 ]
        - says: restarted the container immediately
          run: |
            [ $containerGap -lt 10 ]

    - name: worker
      record:
        - name: lost
          value: nodeStatuses.filter(n, n.state != 'running')[0].name
          when: "pods.exists(p, p.spec.nodeName == nodeStatuses.filter(n, n.state != 'running')[0].name)"
        - {name: noticed, value: "!nodes.named(recorded.lost).is('Ready')", when: "!nodes.named(recorded.lost).is('Ready')"}
        - {name: noticedAfter, value: at.noticed - at.lost}
        - {name: replaced, value: "true", when: "pods.filter(p, p.spec.nodeName != recorded.lost).ready() == my.replicas"}
        - {name: workerGap, value: at.replaced - at.lost}
      blanks:
        WORKER: kubectl get pods -o jsonpath='{.items[0].spec.nodeName}'
      claims:
        - says: it tainted the node as unreachable
          run: kubectl get node $lost -o 'jsonpath={.spec.taints[*].key}' | grep -q node.kubernetes.io/unreachable

    - name: return
      predict:
        - {name: back, is: recorded.movedBack}
      record:
        - {name: movedBack, value: "pods.alive().exists(p, p.spec.nodeName == recorded.lost)", when: "nodes.named(recorded.lost).is('Ready')"}
      claims:
        - says: A pod never moves
          run: |
            [ $movedBack = false ]
