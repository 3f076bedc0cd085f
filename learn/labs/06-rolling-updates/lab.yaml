apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: rolling-updates}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: workloads
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    bad: [v7, v8, v9]
  observe: [pods, replicasets]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      replicas: 3
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          containers:
          - name: web
            image: lab/web:v1
            # A terminating pod keeps serving for two more seconds, until no node routes requests to it.
            env: [{name: DRAIN, value: "2"}]
            readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}
    EOF
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: lost, is: recorded.lost}
        - {name: down, is: recorded.outage}

    - name: update
      probes: [{name: site, everyMs: 25, http: {service: "$app"}}]
      record:
        - name: updated
          value: pods.ready()
          when: "pods.size() == 3 && pods.ready() == 3 && pods.all(p, p.spec.containers[0].image == 'lab/web:v2')"
        - {name: served, value: probe.site.ok}
        - {name: lost, value: probe.site.failed}
      done: replicasets.exists(r, r.spec.template.spec.containers[0].image == 'lab/web:v1')
      claims:
        - says: each old pod keeps serving for two seconds after SIGTERM
          run: |
            [ $lost = 0 ]

    - name: break
      probes: [{name: site, everyMs: 25, http: {service: "$app"}}]
      record:
        - name: reason
          value: >-
            pods.filter(p, p.spec.containers[0].image == 'lab/web:' + my.bad)[0].status.containerStatuses[0].state.waiting.reason
          when: >-
            pods.filter(p, p.spec.containers[0].image == 'lab/web:' + my.bad)[0].status.containerStatuses[0].state.waiting.reason
            in ['ErrImagePull', 'ImagePullBackOff']
        - {name: working, value: pods.ready()}
        - {name: outage, value: probe.site.gap > 2.0, when: now > at.reason + 1.0}
      ask:
        - {name: ready, is: recorded.working}
      answers:
        ready: kubectl get pods | grep -c ' 1/1  *Running '
      claims:
        - says: doesn't terminate any more old pods
          run: |
            [ $working = 3 ] && [ $outage = false ]
        - says: Find the cause
          run: flotilla why deployment/$app | grep -q lab/web:$bad

    - name: undo
      done: "pods.size() == 3 && pods.ready() == 3 && pods.all(p, p.spec.containers[0].image == 'lab/web:v2')"
      claims:
        - says: keeps the ReplicaSets of its earlier revisions, scaled to 0
          run: |
            [ $(kubectl get replicasets -o 'jsonpath={.items[*].spec.replicas}' | tr ' ' '\n' | grep -c '^0$') = 2 ]
