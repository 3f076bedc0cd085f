apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: quorum-loss}
spec:
  topic: control-plane
  level: beginner
  minutes: 15
  shows: raft
  needs: {controlPlanes: 3, workers: 1}
  images: [web]
  setUp: |
    kubectl create deployment site --image=lab/web:v1
    kubectl expose deployment site --port=80 --type=NodePort
    kubectl rollout status deployment/site --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: one, is: recorded.oneWrites}
        - {name: two, is: recorded.twoWrites}
        - {name: site, is: recorded.siteAnswers}

    - name: one
      probes: [{name: writes, everyMs: 50, write: true}]
      record:
        - {name: frozen, value: "components.filter(c, c.component == 'etcd' && c.state == 'paused')[0].node"}
        # If the leader was paused, writes only succeed again after an election.
        - {name: oneWrites, value: probe.writes.silence < 1.0, when: now > at.frozen + 2.5 && probe.writes.silence < 1.0 || now > at.frozen + 15.0}
      ask:
        - {name: created, is: recorded.oneWrites}
      answers:
        created: echo yes
      claims:
        - says: so etcd stays available
          run: |
            [ $oneWrites = true ]

    - name: two
      probes:
        - {name: writes, everyMs: 50, write: true}
        - {name: site, everyMs: 50, http: {service: site}}
      record:
        - {name: reached, value: "true", when: probe.site.ok > 0}
        - {name: count, value: "2", when: "components.filter(c, c.component == 'etcd' && c.state == 'paused').size() == 2"}
        - {name: pages, value: probe.site.ok}
        - {name: twoWrites, value: probe.writes.silence < 1.5, when: now > at.count + 3.0}
        - {name: siteAnswers, value: probe.site.ok > recorded.pages}
      ask:
        - {name: page, is: recorded.siteAnswers}
      answers:
        page: echo yes
      mayFail: [kubectl create configmap two, kubectl get pods]
      claims:
        - says: it can't commit writes without a quorum
          run: |
            [ $twoWrites = false ]
        - says: Consistent reads, such as those of `kubectl get`, fail too
          run: |
            ! timeout 3 kubectl get pods
        - says: The website is unaffected
          run: |
            [ $siteAnswers = true ]

    - name: back
      probes: [{name: writes, everyMs: 50, write: true}]
      record:
        - {name: woken, value: "components.filter(c, c.component == 'etcd' && c.state == 'paused').size()", when: "components.filter(c, c.component == 'etcd' && c.state == 'paused').size() < 2"}
        - {name: again, value: probe.writes.ok, when: probe.writes.ok > 0 && probe.writes.silence < 1.0}
      ask:
        - {name: five, is: "2"}
      answers:
        five: echo 2
