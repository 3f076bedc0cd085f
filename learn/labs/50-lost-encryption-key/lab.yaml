apiVersion: flotilla.dev/v1alpha1
kind: Lab
metadata: {name: lost-encryption-key}
spec:
  topic: outages
  level: advanced
  minutes: 10
  shows: workloads
  needs: {realNodes: true}
  setUp: |
    rm -f begun
    flotilla status | sed -n 's/^kube-apiserver@\([a-z0-9]*\) .*/\1/p' > planes
    # The lab must not replace an encryption that protects real data.
    for node in $(cat planes); do
      if flotilla ssh $node grep -q encryption-provider-config /etc/kubernetes/manifests/kube-apiserver.yaml; then
        echo "This lab needs a cluster whose API servers have no --encryption-provider-config." >&2
        exit 1
      fi
    done
    if [ -n "$(kubectl get crd passwords.lab.example --ignore-not-found -o name)" ]; then
      echo "This lab creates and deletes the CustomResourceDefinition passwords.lab.example, which already exists." >&2
      exit 1
    fi
    touch begun

    old="{name: old, secret: $(head -c 32 /dev/urandom | base64)}"
    new="{name: new, secret: $(head -c 32 /dev/urandom | base64)}"
    write() {
      flotilla ssh $node "mkdir -p /opt/lab-encryption && cat > /opt/lab-encryption/$1.yaml" <<EOF
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [passwords.lab.example]
      providers:
      - aesgcm: {keys: [$2]}
    EOF
    }
    for node in $(cat planes); do
      write old "$old"
      write new "$new"
      write both "$new, $old"
      flotilla ssh $node cp /opt/lab-encryption/old.yaml /etc/kubernetes/pki/lab-encryption.yaml
      flotilla ssh $node 'cat > /opt/lab-encryption/use && chmod +x /opt/lab-encryption/use' <<'EOF'
    #!/bin/sh -e
    # Restarts this node's API server with one of the configurations in this directory: old, new or both.
    cd /opt/lab-encryption
    cp "$1.yaml" /etc/kubernetes/pki/lab-encryption.yaml

    # The manifest is taken away for a moment. If only the container were stopped, the kubelet would wait longer before each start.
    manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
    trap 'mv /opt/kube-apiserver.yaml $manifest' EXIT
    trap exit HUP INT TERM
    mv $manifest /opt
    sleep 1
    crictl -r unix:///run/cri.sock ps -q --name '^kube-apiserver$' | xargs -r crictl -r unix:///run/cri.sock stop -t 1 >/dev/null
    sleep 3
    mv /opt/kube-apiserver.yaml $manifest
    trap - EXIT
    timeout 90 sh -c 'until curl -ksf https://127.0.0.1:6443/readyz >/dev/null; do sleep 0.5; done'
    echo "$1" > in-use
    EOF
    done
    flotilla up --apiserver-flag encryption-provider-config=/etc/kubernetes/pki/lab-encryption.yaml >/dev/null

    kubectl apply -f - <<EOF
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: passwords.lab.example}
    spec:
      group: lab.example
      scope: Namespaced
      names: {kind: Password, plural: passwords}
      versions:
      - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {value: {type: string}}}}}
    EOF
    kubectl wait --for=condition=Established crd/passwords.lab.example
    # Another API server may not serve the kind yet.
    for attempt in $(seq 10); do
      echo '{"apiVersion": "lab.example/v1", "kind": "Password", "metadata": {"name": "database"}, "value": "swordfish"}' | kubectl create -f - && break
      sleep 1
    done
  cleanUp: |
    [ -f begun ] || exit 0
    flotilla etcdctl del --prefix /registry/lab.example/passwords/
    kubectl delete crd passwords.lab.example --ignore-not-found --timeout=90s
    if flotilla ssh cp1 grep -q lab-encryption.yaml /etc/kubernetes/manifests/kube-apiserver.yaml; then
      flotilla up --apiserver-flag encryption-provider-config- >/dev/null
    fi
    for node in $(cat planes); do flotilla ssh $node rm -rf /opt/lab-encryption /etc/kubernetes/pki/lab-encryption.yaml; done
  steps:
    - name: predict
      predict:
        - {name: deletes, is: recorded.deletable}
      record:
        - {name: nodes, value: "components.filter(c, c.component == 'kube-apiserver').map(c, c.node).join(' ')"}
      claims:
        - says: k8s:enc:aesgcm:v1:old
          run: flotilla etcdctl get /registry/lab.example/passwords/$namespace/database | grep -aq k8s:enc:aesgcm:v1:old

    - name: trigger
      # What can be done with the object, once no API server has the old key.
      command: &state |
        for node in $(cat planes); do flotilla ssh $node grep -qx new /opt/lab-encryption/in-use; done
        echo rotated
        kubectl get password database --request-timeout=3s -o yaml 2>&1 | grep -o -e swordfish -e 'Internal error' | head -1
        kubectl get passwords --request-timeout=3s >/dev/null 2>&1 && echo listed
        kubectl delete password database --dry-run=server --request-timeout=3s >/dev/null 2>&1 && echo deletable
      record:
        - {name: rotated, value: "true", when: "output.contains('rotated')"}
        - {name: error, value: "output.split('\\n')[1]", when: "now > at.rotated + 5.0 && output.matches('swordfish|Internal error')", compare: exact}
        - {name: listed, value: "output.contains('listed')", compare: exact}
        - {name: deletable, value: "output.contains('deletable')", compare: exact}
      ask:
        - {name: deleted, is: recorded.deletable}
      mayFail: [kubectl]
      answers:
        deleted: |
          if echo "$printed" | grep -q 'deleted.*dry run'; then echo yes; else echo no; fi

    - name: fix
      # The value is read last. Otherwise, the old object's value and a replacement's key could complete the step together.
      command: |
        flotilla etcdctl get /registry/lab.example/passwords/$namespace/database | grep -a k8s:enc:aesgcm:v1:new >/dev/null
        kubectl get password database --request-timeout=3s -o yaml | grep 'value: swordfish'
      done: output != ''

    - name: again
      command: *state
      record:
        - {name: rotatedAgain, value: "true", when: "output.contains('rotated')"}
        - {name: readable, value: "output.contains('swordfish')", when: "now > at.rotatedAgain + 5.0 && output.matches('swordfish|Internal error')", compare: exact}
        - {name: listedAgain, value: "output.contains('listed')", compare: exact}
      done: recorded.readable
