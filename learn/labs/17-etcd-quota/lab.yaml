apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: etcd-quota}
spec:
  topic: etcd
  level: intermediate
  minutes: 20
  shows: raft
  needs: {realNodes: true}
  images: [web]
  values:
    app: [library, museum, theatre, cinema, harbour]
    kilobytes: [700, 800, 900, 1000]
  observe: [configmaps]
  # The etcd quota is set 20 MB above the current database size, so that it is reached within a minute.
  setUp: |
    kubectl create deployment $app --image=lab/web:v1
    kubectl expose deployment $app --port=80 --type=NodePort
    size="$(flotilla etcdctl endpoint status -w json | sed 's/.*"dbSize":\([0-9]*\).*/\1/')"
    flotilla up --etcd-flag quota-backend-bytes=$((size + 20000000)) >/dev/null
    head -c ${kilobytes}000 /dev/zero | tr '\0' x > text
    kubectl create configmap $app --from-file=text
    rm text
    kubectl rollout status deployment $app --timeout=120s
  cleanUp: |
    revision="$(flotilla etcdctl get none -w json | sed 's/.*"revision":\([0-9]*\).*/\1/')"
    flotilla etcdctl compaction "$revision"
    flotilla etcdctl defrag
    flotilla etcdctl alarm disarm
  steps:
    - name: look
      command: &size flotilla etcdctl endpoint status -w json | sed 's/.*"dbSize":\([0-9]*\).*/\1/'
      record:
        - {name: size, value: double(output) / 1000000.0}
      ask:
        - {name: size, is: recorded.size, within: 1, unit: megabytes}
      answers:
        size: flotilla etcdctl endpoint status | head -1 | cut -d, -f4

    - name: predict
      predict:
        - {name: writes, is: recorded.writes, within: 4}
        - {name: site, is: recorded.site}

    - name: fill
      probes: [{name: site, everyMs: 200, http: {service: $app}}]
      # The last write that was accepted, as soon as there is an alarm.
      command: |
        if flotilla etcdctl alarm list | grep -q NOSPACE; then
          kubectl get configmap $app -o jsonpath='{.metadata.annotations.try}'
        fi
      record:
        - {name: writes, value: int(output)}
        - {name: site, value: probe.site.silence < 3.0, when: now > at.writes + 5.0}
      claims:
        - says: Running pods don't need etcd
          run: |
            [ $site = true ]

    - name: delete
      probes: [{name: writes, everyMs: 200, write: true}]
      predict:
        - {name: helps, is: recorded.helps}
      record:
        - {name: deleted, value: "true", when: "!configmaps.exists(c, c.metadata.name == my.app)"}
        - {name: helps, value: probe.writes.ok > 0, when: now > at.deleted + 3.0}
      mayFail: [create configmap try]
      claims:
        - says: The deletion only adds a marker
          run: |
            [ $helps = false ]

    - name: compact
      command: *size
      record:
        - {name: full, value: double(output) / 1000000.0}
        - {name: compacted, value: double(output) / 1000000.0, when: double(output) / 1000000.0 < recorded.full - 10.0}
      ask:
        - {name: alarm, is: "'NOSPACE'"}
      blanks:
        REVISION: echo "$printed" | sed -n 's/.*"revision":\([0-9]*\).*/\1/p'
      answers:
        alarm: flotilla etcdctl alarm list | sed 's/.*alarm:\([A-Z]*\).*/\1/' | head -1
      claims:
        - says: still rejects writes because an alarm is active
          run: kubectl create configmap try 2>&1 | grep -q 'database space exceeded'

    - name: disarm
      probes: [{name: writes, everyMs: 200, write: true}]
      record:
        - {name: works, value: "true", when: probe.writes.ok > 0}
        - {name: outage, value: at.works - at.writes}
      claims:
        - says: Flotilla's `/health?exclude=NOSPACE`
          run: kubectl get pods -n kube-system -l component=etcd -o yaml | grep -q '/health?exclude=NOSPACE'
