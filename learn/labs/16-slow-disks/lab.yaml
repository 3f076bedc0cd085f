apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: slow-disks}
spec:
  topic: control-plane
  level: intermediate
  minutes: 15
  shows: raft
  needs: {controlPlanes: 3, workers: 0}
  steps:
    - name: find
      record:
        - {name: leader, value: etcdLeader, when: etcdLeader != ''}
        - {name: follower, value: "components.filter(c, c.component == 'etcd' && c.node != recorded.leader)[0].node"}
      ask:
        - {name: leader, is: recorded.leader}
      answers:
        leader: flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p'

    - name: predict
      predict:
        - {name: one, is: recorded.oneTime, within: 0.3, unit: seconds}
        - {name: two, is: recorded.twoTime, within: 0.3, unit: seconds}
        - {name: replaced, is: recorded.replaced}

    - name: one
      probes: [{name: writes, everyMs: 10, write: true}]
      record:
        - {name: slow, value: "true", when: "slowDisks == [recorded.leader]"}
        - {name: oneWrites, value: probe.writes.ok, when: now > at.slow + 1.0}
        - {name: oneTime, value: 4.0 / double(probe.writes.ok - recorded.oneWrites), when: now > at.oneWrites + 4.0 && probe.writes.ok > recorded.oneWrites}
      claims:
        - says: it can't go on until its own flush has finished
          run: case $oneTime in 0.[0-3]* | 0) exit 1 ;; esac

    - name: two
      probes: [{name: writes, everyMs: 10, write: true}]
      record:
        - {name: bothSlow, value: "true", when: recorded.leader in slowDisks && recorded.follower in slowDisks}
        - {name: twoWrites, value: probe.writes.ok, when: now > at.bothSlow + 1.0}
        - {name: twoTime, value: 8.0 / double(probe.writes.ok - recorded.twoWrites), when: now > at.twoWrites + 8.0 && probe.writes.ok > recorded.twoWrites}
        - {name: replaced, value: etcdLeader != recorded.leader, when: etcdLeader != ''}

    - name: repair
      done: slowDisks.size() == 0
