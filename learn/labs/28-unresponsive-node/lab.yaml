apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: unresponsive-node}
spec:
  topic: troubleshooting
  level: beginner
  minutes: 15
  shows: nodes
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
  observe: [pods, nodes, endpointslices]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      replicas: 4
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          containers: [{name: web, image: "lab/web:v1"}]
          topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: $app}}}
    EOF
    kubectl expose deployment $app --port=80
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: killed, is: recorded.killedAfter, within: 3, unit: seconds}
        - {name: frozen, is: recorded.frozenAfter, within: 5, unit: seconds}

    - name: container
      shows: workloads
      record:
        - {name: restarted, value: "pods.filter(p, p.status.containerStatuses[0].restartCount > 0)[0].metadata.name"}
        - name: killedAfter
          value: >-
            pods.named(recorded.restarted).status.containerStatuses.map(c,
            (timestamp(c.state.running.startedAt) - timestamp(c.lastState.terminated.finishedAt)).getSeconds())[0]

    - name: node
      record:
        - {name: silent, value: "nodeStatuses.filter(n, n.role == 'worker' && n.state == 'paused')[0].name"}
        - {name: endpoints, value: "endpointslices[0].endpoints.filter(e, e.conditions.ready).size()"}
        - {name: noticed, value: "true", when: "!nodes.named(recorded.silent).is('Ready')"}
        - {name: frozenAfter, value: at.noticed - at.silent}
        - {name: left, value: "endpointslices[0].endpoints.filter(e, e.conditions.ready).size()", when: "endpointslices[0].endpoints.filter(e, e.conditions.ready).all(e, e.nodeName != recorded.silent)"}
      ask:
        - {name: ready, is: "false"}
      answers:
        ready: echo no
      claims:
        - says: Until then, the pods on {{silent}} remained endpoints of the Service
          run: |
            [ $endpoints = 4 ] && [ $left -lt 4 ]

    - name: back
      predict:
        - {name: restarts, is: recorded.anyRestart}
      record:
        - {name: containers, value: "pods.filter(p, p.spec.nodeName == recorded.silent).map(p, p.status.containerStatuses[0].containerID)"}
        - name: anyRestart
          value: "pods.filter(p, p.spec.nodeName == recorded.silent).exists(p, !(p.status.containerStatuses[0].containerID in recorded.containers))"
          when: "nodes.named(recorded.silent).is('Ready') && pods.filter(p, p.spec.nodeName == recorded.silent).ready() > 0"
      claims:
        - says: The pods continued without a restart
          run: |
            [ $anyRestart = false ]
