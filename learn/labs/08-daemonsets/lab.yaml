apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: daemonsets}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: nodes
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  values:
    app: [collector, scanner, watcher, cleaner]
  observe: [pods, nodes, daemonsets]
  cleanUp: |
    kubectl uncordon -l '!node-role.kubernetes.io/control-plane' >/dev/null
  steps:
    - name: predict
      predict:
        - {name: pods, is: recorded.first}

    - name: create
      record:
        - name: first
          value: pods.ready()
          when: >-
            daemonsets.named(my.app).status.desiredNumberScheduled > 0 &&
            daemonsets.named(my.app).status.desiredNumberScheduled == pods.ready()
        - {name: nodes, value: nodes.size()}
      claims:
        - says: There is none on the control plane nodes
          run: |
            [ $first = $(kubectl get nodes -l '!node-role.kubernetes.io/control-plane' -o name | wc -l) ]

    - name: taint
      record:
        - {name: taint, value: "nodes.filter(n, n.spec.?taints.orValue([]).size() > 0)[0].spec.taints[0].key"}
      ask:
        - {name: taint, is: "[recorded.taint, recorded.taint + ':NoSchedule']"}
      answers:
        taint: kubectl get nodes -o jsonpath='{.items[*].spec.taints[0].key}' | cut -d' ' -f1
      claims:
        - says: Look for the line `Taints:`
          run: |
            kubectl describe nodes cp1 | grep -q '^Taints:  *node-role\.'

    - name: tolerate
      record:
        # The new version must have replaced all old pods, because the next step looks for pods that disappear.
        - name: all
          value: pods.ready()
          when: >-
            pods.ready() == nodes.size() && pods.size() == nodes.size() && pods.all(p,
            p.metadata.labels['controller-revision-hash'] == pods[0].metadata.labels['controller-revision-hash'])
      done: nodes.named('cp1').spec.taints.exists(t, t.key == recorded.taint)

    - name: cordon
      predict:
        - {name: returns, is: recorded.returned}
      record:
        - name: cordoned
          value: nodes.filter(n, n.spec.?unschedulable.orValue(false))[0].metadata.name
        - name: uid
          value: "pods.filter(p, p.spec.nodeName == recorded.cordoned)[0].metadata.uid"
        - {name: gone, value: "true", when: "!pods.alive().exists(p, p.metadata.uid == recorded.uid)"}
        - {name: returned, value: "pods.exists(p, p.spec.nodeName == recorded.cordoned && p.metadata.uid != recorded.uid)", when: now > at.gone + 1.5}
      blanks:
        NAME: kubectl get pods --field-selector spec.nodeName=worker1 -o jsonpath='{.items[0].metadata.name}'
      claims:
        - says: The pod was recreated although
          run: |
            [ $returned = true ]
        - says: It refuses to drain such a node unless you pass `--ignore-daemonsets`
          run: kubectl drain $cordoned --dry-run=client 2>&1 | grep -q -e --ignore-daemonsets
