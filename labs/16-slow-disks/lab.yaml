apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: slow-disks}
spec:
  minutes: 15
  needs: {controlPlanes: 3, workers: 0}
  steps:
    - name: find
      record:
        - {name: leader, value: etcdLeader, when: etcdLeader != ''}
        - {name: follower, value: "components.filter(c, c.component == 'etcd' && c.machine != seen.leader)[0].machine"}
      ask:
        - {name: leader, is: seen.leader}
      solution: |
        answer leader="$(flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p')"

    - name: predict
      predict:
        - {name: one, is: seen.oneTime, within: 0.2}
        - {name: two, is: seen.twoTime, within: 0.3}
        - {name: replaced, is: seen.replaced}
      solution: answer one=0.1 two=0.5 replaced=no

    - name: one
      probes: [{name: writes, every_ms: 10, write: true}]
      record:
        - {name: slow, value: "true", when: "slowDisks == [seen.leader]"}
        - {name: oneWrites, value: probe.writes.ok, when: now > at.slow + 1.0}
        - {name: oneTime, value: 4.0 / double(probe.writes.ok - seen.oneWrites), when: now > at.oneWrites + 4.0 && probe.writes.ok > seen.oneWrites}
      solution: |
        leader="$(flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p')"
        flotilla chaos inject slow-disk "$leader" --by 500ms --for 3m

    - name: two
      probes: [{name: writes, every_ms: 10, write: true}]
      record:
        - {name: bothSlow, value: "true", when: seen.leader in slowDisks && seen.follower in slowDisks}
        - {name: twoWrites, value: probe.writes.ok, when: now > at.bothSlow + 1.0}
        - {name: twoTime, value: 8.0 / double(probe.writes.ok - seen.twoWrites), when: now > at.twoWrites + 8.0 && probe.writes.ok > seen.twoWrites}
        - {name: replaced, value: etcdLeader != seen.leader, when: etcdLeader != ''}
      solution: |
        leader="$(flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p')"
        follower="$(flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*/\1/p' | grep -v "$leader" | head -1)"
        flotilla chaos inject slow-disk "$follower" --by 500ms --for 3m

    - name: repair
      done: slowDisks.size() == 0
      solution: flotilla chaos stop --all
