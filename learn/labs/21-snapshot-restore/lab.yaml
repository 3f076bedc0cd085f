apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: snapshot-restore}
spec:
  topic: outages
  level: advanced
  minutes: 10
  shows: raft
  needs: {realNodes: true}
  images: [web]
  values:
    app: [billing, mailer, exporter, importer]
  setUp: |
    flotilla status | sed -n 's/^etcd@\([a-z0-9]*\) .*/\1/p' > planes
    for node in $(cat planes); do
      if ! flotilla ssh $node 'grep -q "path: /var/lib/etcd$" /etc/kubernetes/manifests/etcd.yaml'; then
        echo "This lab needs etcd's data to be in /var/lib/etcd, but the manifest on $node names another directory." >&2
        exit 1
      fi
      flotilla ssh $node 'mkdir -p /opt/lab-etcd && cat > /opt/lab-etcd/restore && chmod +x /opt/lab-etcd/restore' <<'EOF'
    #!/bin/sh -e
    # Restores this node's member of etcd from the snapshot on stdin. Its arguments are passed to etcdutl.
    cd /opt/lab-etcd
    cat > received.db
    manifest=/etc/kubernetes/manifests/etcd.yaml
    flag() { grep -o -- "--$1=[^\"]*" $manifest; }

    # With a new token, restored members don't talk to those that are still waiting for their turn.
    rm -rf restored replaced
    etcdutl snapshot restore received.db --data-dir=restored --initial-cluster-token="$(sha256sum < received.db) $*" \
      $(flag name) $(flag initial-cluster) $(flag initial-advertise-peer-urls) "$@"
    echo "$*" > arguments

    # etcd is frozen while its data is replaced, and is then killed, so that the kubelet starts it again. The usual way is to
    # take its manifest away, but without etcd, upstream's kubelet can take a minute to notice that it is back.
    pid=$(pgrep -f -- "$(flag initial-advertise-peer-urls)")
    kill -STOP $pid
    trap 'kill -KILL $pid' EXIT
    trap exit HUP INT TERM
    mkdir replaced
    mv /var/lib/etcd/* replaced/
    mv restored/* /var/lib/etcd/
    EOF
    done
  # After a restore without the bump, or of only some members, the cluster is repaired by restoring the current data with it.
  cleanUp: |
    restores=$(for node in $(cat planes); do flotilla ssh $node 'cat /opt/lab-etcd/arguments 2>/dev/null || echo none'; done | sort -u)
    if [ "$restores" != none ] && [ "$restores" != "--bump-revision=1000000 --mark-compacted" ]; then
      # The data are those of a member that has a quorum, if any has.
      source=cp1
      certificates="--cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key"
      for node in $(cat planes); do
        if flotilla ssh $node etcdctl $certificates endpoint health; then source=$node; break; fi
      done
      flotilla ssh $source etcdctl $certificates snapshot save /opt/lab-etcd/current.db
      for node in $(cat planes); do
        flotilla ssh $source cat /opt/lab-etcd/current.db | flotilla ssh $node /opt/lab-etcd/restore --bump-revision=1000000 --mark-compacted
      done
    fi
    # If a restore has failed halfway, the directory has the only copies of this member's data.
    for node in $(cat planes); do
      flotilla ssh $node '[ -e /opt/lab-etcd/restored/member -a -e /opt/lab-etcd/replaced/member ] || rm -rf /opt/lab-etcd'
    done
  steps:
    - name: backup
      command: flotilla ssh cp1 ls /opt/lab-etcd/backup.db
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'etcd').map(c, c.node).join(' ')"}
      done: output.endsWith('backup.db')

    - name: work
      command: |
        kubectl get configmap order-1000 >/dev/null
        kubectl get pod $app -o jsonpath='{.status.podIP}' | tee address
      record:
        - {name: address, value: output, when: "output != ''"}

    - name: restore
      # What etcd, the API server's cache and the node know about the pod, and how etcd was restored.
      command: &state |
        kubectl get pod $app --request-timeout=3s 2>&1 | grep -o NotFound || true
        if pods=$(kubectl get --raw "/api/v1/namespaces/$namespace/pods?resourceVersion=0" --request-timeout=3s); then
          case $pods in *podIP*) echo cached ;; *) echo forgotten ;; esac
        fi
        if flotilla ssh cp1 curl -sm 2 "$(cat address)" >/dev/null; then echo running; else echo stopped; fi
        if flotilla ssh cp1 grep -q mark-compacted /opt/lab-etcd/arguments; then echo bumped; fi
      predict:
        - {name: stops, is: "!recorded.running"}
      record:
        - {name: restored, value: "true", when: "output.contains('NotFound')", compare: exact}
        - {name: cached, value: "output.contains('cached')", when: "now > at.restored + 20.0 && output.contains('NotFound')", compare: exact}
        - {name: running, value: "output.contains('running')", compare: exact}
      ask:
        - {name: responds, is: recorded.running}
      waitBefore:
        kubectl get pod: kubectl get pod $app --request-timeout=3s 2>&1 | grep -q NotFound
      mayFail: [kubectl get pod]
      answers:
        responds: |
          if echo "$printed" | grep -q '^v1 '; then echo yes; else echo no; fi
      claims:
        - says: The API server's cache still has it
          run: |
            [ $cached = true ]

    - name: bump
      command: *state
      record:
        - {name: relisted, value: "true", when: "output.contains('bumped') && output.contains('forgotten')", compare: exact}
        - {name: stopped, value: "true", when: "output.contains('stopped')", compare: exact}
        - {name: seconds, value: at.stopped - at.relisted}
      mayFail: [kubectl get, curl]
