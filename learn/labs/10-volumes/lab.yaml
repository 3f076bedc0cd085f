apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: volumes}
spec:
  topic: applications
  level: beginner
  minutes: 15
  shows: pods
  images: [web]
  values:
    word: [lima, quito, sevilla, caracas, bogota, oaxaca]
  observe: [pods, persistentvolumeclaims, statefulsets]
  steps:
    - name: create
      record:
        - {name: uid, value: pods.named('db-0').metadata.uid, when: pods.named('db-0').is('Ready')}
        - {name: claim, value: "persistentvolumeclaims.filter(c, c.status.phase == 'Bound')[0].metadata.name"}
        - {name: claimUid, value: persistentvolumeclaims.named(recorded.claim).metadata.uid}

    - name: write
      command: kubectl exec db-0 -- cat /data/note /tmp/note
      done: "output == my.word + '\\n' + my.word"

    - name: delete
      predict:
        - {name: name, is: recorded.sameName}
        - {name: data, is: recorded.dataStayed}
        - {name: tmp, is: recorded.tmpStayed}
      command: |
        kubectl exec db-0 -- sh -c 'cat /data/note || echo lost; cat /tmp/note || echo lost' 2>/dev/null
      record:
        - {name: newUid, value: pods.named('db-0').metadata.uid, when: "pods.named('db-0').is('Ready') && pods.named('db-0').metadata.uid != recorded.uid"}
        - {name: sameName, value: pods.alive().size() == 1}
        - {name: dataStayed, value: output.startsWith(my.word), when: "now > at.newUid + 1.2 && output != ''"}
        - {name: tmpStayed, value: output.endsWith(my.word)}
      mayFail: [cat /tmp/note]
      claims:
        - says: The new pod has the old name, and got the old volume
          run: |
            [ "$sameName $dataStayed $tmpStayed" = "true true false" ]

    - name: remove
      predict:
        - {name: claim, is: recorded.claimStayed}
      record:
        - {name: claimStayed, value: persistentvolumeclaims.alive().size() > 0, when: statefulsets.size() == 0 && pods.alive().size() == 0}
      claims:
        - says: The claim stays
          run: |
            [ $claimStayed = true ]

    - name: again
      command: kubectl exec db-0 -- cat /data/note
      done: output == my.word && statefulsets.size() == 1 && persistentvolumeclaims.named(recorded.claim).metadata.uid == recorded.claimUid
