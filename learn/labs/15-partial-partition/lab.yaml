apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: partial-partition}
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
        - {name: near, value: "components.filter(c, c.component == 'etcd' && c.node != recorded.leader)[0].node"}
        - {name: far, value: "components.filter(c, c.component == 'etcd' && c.node != recorded.leader)[1].node"}
      ask:
        - {name: leader, is: recorded.leader}
      answers:
        leader: flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p'

    - name: predict
      predict:
        - {name: elections, is: recorded.elections}
        - {name: writes, is: recorded.writes}

    - name: cut
      probes: [{name: writes, everyMs: 50, write: true}]
      record:
        - {name: term, value: term, when: probe.writes.ok > 0}
        - {name: cut, value: "true", when: "cuts.exists(c, c.from == recorded.leader && c.to == recorded.near)"}
        - {name: elections, value: term - recorded.term, when: now > at.cut + 10.0}
        - {name: writes, value: probe.writes.silence < 2.0}
        - {name: nearLeads, value: etcdLeader == recorded.near}
      ask:
        - {name: won, is: recorded.nearLeads}
      answers:
        won: echo no
      claims:
        - says: "ignored the request: it still receives the leader's heartbeats"
          run: |
            [ $elections = 0 ] && [ $writes = true ]
        - says: "{{near}} tried to start one"
          # A member forgets its leader when it starts to campaign.
          run: flotilla logs etcd@$near | grep -E 'leader (lost|elected)' | tail -1 | grep -q lost

    - name: both
      probes: [{name: writes, everyMs: 50, write: true}]
      predict:
        - {name: next, is: recorded.next}
      record:
        - {name: alone, value: "true", when: "cuts.exists(c, c.from == recorded.leader && c.to == recorded.far)"}
        - {name: next, value: etcdLeader, when: etcdLeader != '' && etcdLeader != recorded.leader}
        - {name: gap, value: probe.writes.gap, when: now > at.next + 1.0 && probe.writes.silence < 0.5}
      claims:
        - says: "{{far}} was the only one who could win"
          run: |
            [ $next = $far ]

    - name: repair
      record:
        - {name: whole, value: "true", when: cuts.size() == 0}
        - {name: last, value: etcdLeader, when: etcdLeader != '' && now > at.whole + 1.0}
      ask:
        - {name: last, is: recorded.last}
      answers:
        last: flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*leader$/\1/p'
      claims:
        - says: Its return caused no new election
          run: |
            [ $last = $next ]
