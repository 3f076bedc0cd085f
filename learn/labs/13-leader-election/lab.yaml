apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: leader-election}
spec:
  topic: control-plane
  level: beginner
  minutes: 10
  shows: raft
  needs: {controlPlanes: 3, workers: 0}
  steps:
    - name: find
      record:
        - {name: first, value: etcdLeader, when: etcdLeader != ''}
      ask:
        - {name: leader, is: recorded.first}
      answers:
        leader: flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p'
      claims:
        - says: Three lines begin with `etcd@`. One of them ends with `leader`
          run: |
            [ $(flotilla status | grep -c '^etcd@') = 3 ] && [ $(flotilla status | grep -c '^etcd@.* leader$') = 1 ]

    - name: predict
      predict:
        - {name: next, is: recorded.newLeader}
        - {name: seconds, is: recorded.gap, within: 1, unit: seconds}

    - name: kill
      probes: [{name: writes, everyMs: 20, write: true}]
      record:
        - {name: oldLeader, value: etcdLeader, when: etcdLeader != '' && probe.writes.ok > 0}
        - {name: oldTerm, value: term, when: etcdLeader == recorded.oldLeader}
        - {name: newLeader, value: etcdLeader, when: etcdLeader != '' && term > recorded.oldTerm}
        - {name: newTerm, value: term, when: etcdLeader == recorded.newLeader}
        # The outage ends when writes succeed again.
        - {name: gap, value: probe.writes.gap, when: now - at.newLeader > 1.0 && probe.writes.silence < 0.3}
      claims:
        - says: Each election begins a new term
          run: |
            [ $newTerm -gt $oldTerm ]

    - name: return
      record:
        - name: role
          value: "etcdLeader == recorded.oldLeader ? ['leader', 'líder'] : ['follower', 'seguidor']"
          when: etcdLeader != '' && components.exists(c, c.component == 'etcd' && c.node == recorded.oldLeader && c.state == 'running')
      ask:
        - {name: now, is: recorded.role}
      answers:
        now: flotilla status | grep "^etcd@$oldLeader " | grep -q leader && echo leader || echo follower
