apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: graceful-rollouts}
spec:
  topic: applications
  level: intermediate
  minutes: 20
  shows: workloads
  images: [web]
  observe: [pods]
  values:
    app: [shop, news, mail, wiki, forum]
  setUp: |
    kubectl apply -f - <<EOF
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: scripts}
    data:
      order: |
        #!/bin/sh
        sleep 0.3
        printf 'Content-Type: text/plain\r\n\r\ndone\n'
    ---
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: $app}
    spec:
      replicas: 2
      selector: {matchLabels: {app: $app}}
      template:
        metadata: {labels: {app: $app}}
        spec:
          containers:
          - name: web
            image: lab/web:v1
            command: [sh, -c, "sleep 3; exec web"]
            volumeMounts: [{name: scripts, mountPath: /www/cgi-bin}]
          volumes: [{name: scripts, configMap: {name: scripts, defaultMode: 0755}}]
    EOF
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl rollout status deployment/$app --timeout=120s
    sleep 4
  steps:
    - name: plain
      probes: &customers
        - {name: a, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: b, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: c, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: d, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: e, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: f, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: g, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
        - {name: h, everyMs: 25, http: {service: "$app", path: /cgi-bin/order}}
      predict:
        - {name: failsPlain, is: recorded.lostPlain > 0}
      record:
        - {name: oldPlain, value: "pods.map(p, p.metadata.name)", when: probe.a.ok > 0}
        - {name: donePlain, value: "true", when: "pods.size() == 2 && pods.ready() == 2 && pods.all(p, !(p.metadata.name in recorded.oldPlain))"}
        - {name: lostPlain, value: "probe.a.failed + probe.b.failed + probe.c.failed + probe.d.failed + probe.e.failed + probe.f.failed + probe.g.failed + probe.h.failed", when: now > at.donePlain + 4.0}
      claims:
        - says: the new pods got requests before they listened
          run: |
            [ $lostPlain -gt 0 ]

    - name: probe
      probes: *customers
      predict:
        - {name: failsProbed, is: recorded.lostProbed > 0}
      record:
        - {name: oldProbed, value: "pods.map(p, p.metadata.name)", when: probe.a.ok > 0}
        - name: doneProbed
          value: "true"
          when: >-
            pods.size() == 2 && pods.ready() == 2 && pods.all(p, !(p.metadata.name in recorded.oldProbed) &&
            p.spec.containers[0].readinessProbe.?exec.command.orValue(['wget']).join(' ').matches('wget|nc '))
        - {name: lostProbed, value: "probe.a.failed + probe.b.failed + probe.c.failed + probe.d.failed + probe.e.failed + probe.f.failed + probe.g.failed + probe.h.failed", when: now > at.doneProbed + 4.0}
      claims:
        - says: The process exited with requests in flight
          run: |
            [ $lostProbed -gt 0 ]

    - name: hook
      probes: *customers
      predict:
        - {name: failsHooked, is: recorded.lostHooked > 0}
      record:
        - {name: oldHooked, value: "pods.map(p, p.metadata.name)", when: probe.a.ok > 0}
        - name: doneHooked
          value: "true"
          when: >-
            pods.size() == 2 && pods.ready() == 2 && pods.all(p, !(p.metadata.name in recorded.oldHooked) &&
            has(p.spec.containers[0].readinessProbe) &&
            p.spec.containers[0].lifecycle.preStop.?exec.command.orValue(['sleep']).join(' ').contains('sleep'))
        - {name: lostHooked, value: "probe.a.failed + probe.b.failed + probe.c.failed + probe.d.failed + probe.e.failed + probe.f.failed + probe.g.failed + probe.h.failed", when: now > at.doneHooked + 4.0}
      claims:
        - says: came from the old template, which had no hook
          run: |
            [ $lostHooked -gt 0 ]

    - name: clean
      probes: *customers
      predict:
        - {name: failsClean, is: recorded.lostClean > 0}
      record:
        - {name: oldClean, value: "pods.map(p, p.metadata.name)", when: probe.a.ok > 0}
        - {name: doneClean, value: "true", when: "pods.size() == 2 && pods.ready() == 2 && pods.all(p, !(p.metadata.name in recorded.oldClean))"}
        - {name: lostClean, value: "probe.a.failed + probe.b.failed + probe.c.failed + probe.d.failed + probe.e.failed + probe.f.failed + probe.g.failed + probe.h.failed", when: now > at.doneClean + 4.0}
      claims:
        - says: Each old pod kept serving until no node sent it new connections
          run: |
            [ $lostClean = 0 ]
