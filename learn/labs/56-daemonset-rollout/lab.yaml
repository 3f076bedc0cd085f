apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: daemonset-rollout}
spec:
  topic: outages
  level: intermediate
  minutes: 8
  shows: workloads
  needs: {workers: 2, realNodes: true}
  images: [web]
  observe: [pods, daemonsets]
  setUp: |
    kubectl create deployment controller --image=lab/web:v1
    kubectl expose deployment controller --port=80
    kubectl apply -f - <<'EOF'
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: agent}
    spec:
      selector: {matchLabels: {app: agent}}
      updateStrategy: {rollingUpdate: {maxUnavailable: 1}}
      template:
        metadata: {labels: {app: agent}}
        spec:
          containers:
          - name: main
            image: lab/web:v1
            command: [sh, -c, 'if [ $VERSION = v2 ]; then echo "panic: unknown network interface"; exit 2; fi; exec /bin/web']
            readinessProbe: {exec: {command: [wget, -qO-, "http://controller"]}, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 2}
    EOF
    kubectl rollout status daemonset/agent --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: all, is: recorded.allReplaced}
      record:
        - {name: agents, value: "daemonsets.named('agent').status.desiredNumberScheduled"}

    - name: trigger
      record:
        - {name: released, value: "true", when: "daemonsets.named('agent').spec.template.spec.containers[0].image == 'lab/web:v2'"}
        - {name: broken, value: &broken "pods.alive().filter(p, p.spec.containers[0].image == 'lab/web:v2').size()", when: now > at.released + 15.0}
        - {name: allReplaced, value: recorded.broken == recorded.agents, compare: exact}
      claims:
        - says: replaces a pod that isn't ready without waiting
          run: |
            [ $broken = $agents ]
            [ "$(kubectl get daemonset agent -o jsonpath='{.status.numberReady}')" = 0 ]

    - name: fix
      done: |
        pods.size() == recorded.agents + 1 && pods.ready() == pods.size() &&
        pods.filter(p, p.metadata.labels.app == 'agent').map(p, p.spec.containers[0].readinessProbe).all(readiness,
          !has(readiness.httpGet.host) || !has(readiness.tcpSocket.host) ||
          readiness.exec.command.exists(word, word.contains('localhost') || word.contains('127.0.0.1')))

    - name: again
      record:
        - name: releasedAgain
          value: "true"
          when: >-
            daemonsets.named('agent').spec.template.spec.containers[0].image == 'lab/web:v2' &&
            daemonsets.named('agent').spec.updateStrategy.type == 'RollingUpdate' &&
            pods.alive().all(p, p.metadata.labels.app != 'controller')
        - {name: brokenAgain, value: *broken, when: now > at.releasedAgain + 15.0, compare: exact}
        - {name: working, value: pods.ready()}
      done: recorded.brokenAgain == 1
