apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: dockercoins}
spec:
  topic: applications
  level: beginner
  minutes: 20
  shows: workloads
  images: [dockercoins]
  values:
    workers: [3, 4, 5]
  observe: [pods, services]
  steps:
    - name: deploy
      done: pods.ready() == 5
      claims:
        - says: the worker can't find `rng`
          run: kubectl logs deployment/worker | grep -q rng

    - name: connect
      probes: [{name: coins, everyMs: 250, http: {service: webui, path: /json}}]
      done: probe.coins.rates.hashes > 0.0

    - name: predict
      probes: [{name: coins, everyMs: 250, http: {service: webui, path: /json}}]
      record:
        - {name: before, value: probe.coins.rates.hashes, when: probe.coins.seconds > 3.0 && probe.coins.rates.hashes > 0.0}
      predict:
        - {name: factor, is: recorded.factor, within: 0.7}

    - name: scale
      done: "pods.filter(p, p.metadata.labels.app == 'worker').ready() == my.workers"

    - name: compare
      probes: [{name: coins, everyMs: 250, http: {service: webui, path: /json}}]
      record:
        - {name: after, value: probe.coins.rates.hashes, when: probe.coins.seconds > 4.0}
        - {name: factor, value: double(recorded.after) / double(recorded.before)}
      ask:
        - {name: bottleneck, is: "['worker', 'workers']"}
      answers:
        bottleneck: echo worker
      claims:
        - says: Scaling one microservice raised the throughput
          run: |
            [ ${after%.*} -gt ${before%.*} ]
        - says: the speed levels off at about ten hashes per second
          run: |
            [ ${after%.*} -le 14 ]
