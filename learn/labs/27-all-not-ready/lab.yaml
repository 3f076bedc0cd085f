apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: all-not-ready}
spec:
  topic: outages
  level: intermediate
  minutes: 10
  shows: nodes
  needs: {controlPlanes: 1, workers: 2}
  images: [web]
  values:
    app: [shop, news, mail, wiki, forum]
    replicas: [4, 5, 6]
  observe: [pods, nodes, services, endpointslices]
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
          # Five minutes by default, which would be too long for a lab. Kubelets send heartbeats up to ten seconds apart. With less
          # than that, the first unreachable node would lose its pods before the last one is marked NotReady.
          tolerations:
          - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
          - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 20}
          topologySpreadConstraints:
          - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: $app}}}
    EOF
    kubectl expose deployment $app --port=80 --type=NodePort
    kubectl rollout status deployment/$app --timeout=120s
  steps:
    - name: predict
      predict:
        - {name: evicted, is: recorded.evicted}
        - {name: site, is: recorded.siteAnswers}
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'kubelet').map(c, c.node).join(' ')"}

    - name: all
      probes: [{name: site, everyMs: 100, http: {service: $app}}]
      record:
        - {name: answered, value: probe.site.ok, when: probe.site.ok > 0}
        - {name: allSilent, value: "true", when: &silent "components.all(c, c.component != 'kubelet' || c.state == 'paused')"}
        - {name: unready, value: nodes.size(), when: "nodes.all(n, !n.is('Ready'))"}
        - {name: noticedAfter, value: at.unready - at.allSilent, compare: 12}
        # Longer than the pods' tolerations: whatever is evicted at all is evicted by then.
        - {name: evicted, value: "pods.filter(p, has(p.metadata.deletionTimestamp)).size()", when: now > at.unready + 25.0, compare: exact}
        - {name: endpoints, value: "endpointslices[0].endpoints.filter(e, e.conditions.ready).size()", compare: exact}
        - {name: siteAnswers, value: probe.site.silence < 3.0, compare: exact}
        - {name: dark, value: probe.site.silence}
        - {name: pods, value: "pods.map(p, p.metadata.name)"}
        - {name: address, value: "pods.filter(p, has(p.status.podIP))[0].status.podIP"}
      ask:
        - {name: page, is: recorded.siteAnswers}
      answers:
        page: echo no
      mayFail: [curl]
      claims:
        - says: and stops evictions
          run: |
            [ $evicted = 0 ]
        - says: So the site was down
          run: |
            [ $endpoints = 0 ] && [ $siteAnswers = false ]

    - name: ask
      ask:
        - {name: pod, is: "recorded.pods + recorded.pods.map(name, 'v1 ' + name)"}
      answers:
        pod: flotilla ssh cp1 curl -s $address | cut -d ' ' -f 2

    - name: back
      probes: [{name: site, everyMs: 100, http: {service: $app}}]
      record:
        - {name: again, value: "true", when: "probe.site.ok > 0 && nodes.all(n, n.is('Ready'))"}
        - {name: outage, value: at.again - at.dark + recorded.dark}
        - {name: survived, value: "pods.filter(p, p.is('Ready') && p.status.containerStatuses[0].restartCount == 0).size()", when: pods.ready() == my.replicas}
      claims:
        - says: without a single restart
          run: |
            [ $survived = $replicas ]

    - name: fix
      done: services.named(my.app).spec.publishNotReadyAddresses

    - name: again
      probes: [{name: site, everyMs: 100, http: {service: $app}}]
      record:
        - {name: silentAgain, value: "true", when: *silent}
        - {name: noneReady, value: "true", when: pods.ready() == 0}
        - {name: holds, value: probe.site.ok > 0 && probe.site.silence < 3.0, when: now > at.noneReady + 10.0, compare: exact}
