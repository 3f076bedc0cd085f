apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: one-node}
spec:
  topic: outages
  level: beginner
  minutes: 8
  shows: nodes
  needs: {workers: 2, realNodes: true}
  images: [web]
  values:
    app: [shop, news, mail, wiki]
  observe: [pods, nodes, services]
  # The pods start while only one worker has room.
  setUp: |
    kubectl get nodes -l '!node-role.kubernetes.io/control-plane' --field-selector=spec.unschedulable=false -o name | sed 's|.*/||' > workers
    trap 'kubectl uncordon $(tail -n +2 workers)' EXIT
    kubectl cordon $(tail -n +2 workers)
    kubectl create deployment $app --image=lab/web:v1 --replicas=4
    kubectl expose deployment $app --port=80
    kubectl get service $app -o jsonpath='{.spec.clusterIP}' > address
    kubectl rollout status deployment/$app --timeout=120s
  cleanUp: if [ -s workers ]; then kubectl uncordon $(cat workers); fi
  steps:
    - name: predict
      predict:
        - {name: survives, is: recorded.answers}
      record:
        - {name: worker, value: "pods[0].spec.nodeName"}
        - {name: address, value: services.named(my.app).spec.clusterIP}

    - name: trigger
      # How many of twelve requests succeed.
      command: &requests |
        flotilla ssh cp1 "for i in \$(seq 12); do curl -sm 1 $(cat address) & done; wait" | wc -l
      record:
        - {name: killed, value: "true", when: &dead "nodeStatuses.exists(n, n.name == recorded.worker && n.state != 'running') && pods.alive().exists(p, p.spec.nodeName == recorded.worker)"}
        - {name: answers, value: int(output) > 0, when: now > at.killed + 6.0, compare: exact}
      mayFail: [curl]
      claims:
        - says: it never moves a pod afterward
          run: |
            [ "$(kubectl get pods -o jsonpath='{.items[*].spec.nodeName}')" = "$worker $worker $worker $worker" ]

    - name: fix
      done: |
        nodeStatuses.all(n, n.state == 'running') && pods.size() == 4 && pods.ready() == 4 &&
        pods.exists(p, p.spec.nodeName != recorded.worker) && pods.exists(p, p.spec.nodeName == recorded.worker) &&
        pods.all(p, p.spec.topologySpreadConstraints.exists(c,
          c.topologyKey == 'kubernetes.io/hostname' && c.whenUnsatisfiable == 'DoNotSchedule' &&
          (c.labelSelector.matchLabels.app == my.app || c.labelSelector.matchExpressions.exists(e, my.app in e.values))))

    - name: again
      command: *requests
      record:
        - {name: killedAgain, value: "true", when: *dead}
        - {name: some, value: int(output), when: now > at.killedAgain + 4.0 && int(output) > 0}
        - {name: stillAnswers, value: recorded.some > 0, compare: exact}
        - {name: all, value: "true", when: "!nodes.named(recorded.worker).is('Ready') && int(output) == 12"}
        - {name: seconds, value: at.all - at.killedAgain, compare: 15}
      mayFail: [curl]
