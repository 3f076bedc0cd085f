apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: components}
spec:
  topic: basics
  level: beginner
  minutes: 10
  shows: nodes
  images: [web]
  setUp: |
    kubectl create deployment site --image=lab/web:v1
    kubectl expose deployment site --port=80 --type=NodePort
    kubectl rollout status deployment/site --timeout=120s
  steps:
    - name: look
      record:
        - {name: nodes, value: nodeStatuses.size()}
        - {name: servers, value: "components.filter(c, c.component == 'kube-apiserver').size()"}
        - {name: planes, value: "components.filter(c, c.component == 'kube-apiserver').map(c, c.node).join(' ')"}
        - {name: scheduler, value: schedulerLeader, when: schedulerLeader != ''}
      ask:
        - {name: count, is: recorded.nodes}
        - {name: leader, is: recorded.scheduler}
      answers:
        count: kubectl get nodes --no-headers | wc -l
        leader: flotilla status | sed -n 's/^kube-scheduler@\([a-z0-9]*\) .*leader$/\1/p'
      claims:
        - says: begins with `kube-scheduler@` and ends with `leader`
          run: flotilla status | grep -q '^kube-scheduler@.* leader$'

    - name: predict
      predict:
        - {name: kubectl, is: recorded.apiAnswers}
        - {name: site, is: recorded.siteAnswers}

    - name: freeze
      probes: [{name: site, everyMs: 100, http: {service: site}}]
      record:
        # Look up the application's address while the API servers are still available.
        - {name: reached, value: "true", when: probe.site.ok > 0}
        - {name: frozen, value: recorded.servers, when: "components.filter(c, c.component == 'kube-apiserver').all(c, c.state == 'paused')"}
        - {name: pages, value: probe.site.ok}
        - {name: siteAnswers, value: probe.site.ok > recorded.pages, when: now > at.frozen + 1.5}
        - {name: apiAnswers, value: output == 'yes'}
      command: kubectl get --raw=/readyz --request-timeout=1s >/dev/null 2>&1 && echo yes || echo no
      ask:
        - {name: page, is: recorded.siteAnswers}
      mayFail: [kubectl get pods]
      answers:
        page: echo yes
      claims:
        - says: Without API servers, no client could read or change objects, but the website stayed up
          run: |
            [ $apiAnswers = false ] && [ $siteAnswers = true ]

    - name: thaw
      done: components.all(c, c.state == 'running')
