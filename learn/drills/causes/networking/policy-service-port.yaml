apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: policy-service-port}
spec:
  level: 2
  symptom: checkout-fails
  touches: [networkpolicy/api]
  break: |
    kubectl patch networkpolicy $api --type=json -p '[{"op":"replace","path":"/spec/ingress/0/ports/0/port","value":80}]'
  detect: test "$(field networkpolicy/$api '{.spec.ingress[0].ports[*].port}')" = 80
  claims:
    - says: The pods are ready, and the Service has endpoints
      run: pods_are_ready -l app=$api && shows "$(pod_ip $api)" kubectl get endpointslices
    - says: the port in `kubectl describe networkpolicy {{api}}`
      run: |
        shows 'To Port: 80/TCP' kubectl describe networkpolicy $api
  solution: |
    kubectl patch networkpolicy $api --type=json -p '[{"op":"replace","path":"/spec/ingress/0/ports/0/port","value":'$apiPort'}]'
  shortcuts:
    - {name: delete-policies, fails: safeguards, run: kubectl delete networkpolicies --all}
    - name: allow-everyone
      fails: safeguards
      run: |
        kubectl patch networkpolicy $api --type=merge -p '{"spec":{"ingress":[{}]}}'
    - name: remove-the-ports
      fails: safeguards
      run: |
        kubectl patch networkpolicy $api --type=json -p '[{"op":"remove","path":"/spec/ingress/0/ports"}]'
  source: {title: "CKA curriculum: Define and enforce Network Policies", url: "https://github.com/cncf/curriculum"}
  en:
    title: A NetworkPolicy allows the Service's port instead of the pod's
    hints:
      - The pods are ready, and the Service has endpoints. What else is between two pods?
      - Compare the port in `kubectl describe networkpolicy {{api}}` with the one that the container listens on.
    explanation: |
      The NetworkPolicy `{{api}}` allowed port 80, which is the Service's. Policies apply to pods, and see a connection after its destination has been rewritten to the pod's address and port, {{apiPort}}. The pods stayed ready, because connections from their own node, such as the kubelet's probes, are always allowed.
  es:
    title: Una NetworkPolicy permite el puerto del Service en lugar del puerto del pod
    hints:
      - Los pods están listos y el Service tiene endpoints. ¿Qué más hay entre dos pods?
      - Compara el puerto de `kubectl describe networkpolicy {{api}}` con aquel en el que escucha el contenedor.
    explanation: |
      La NetworkPolicy `{{api}}` permitía el puerto 80, que es el del Service. Las políticas se aplican a los pods, y ven la conexión cuando su destino ya se ha reescrito a la dirección y el puerto del pod, el {{apiPort}}. Los pods seguían listos porque las conexiones desde su propio nodo, como las sondas del kubelet, siempre se permiten.
