apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: service-protocol}
spec:
  level: 2
  symptom: checkout-fails
  touches: [service/db]
  break: |
    kubectl patch service $db --type=merge -p '{"spec":{"ports":[{"name":"http","port":80,"targetPort":'$dbPort',"protocol":"UDP"}]}}'
  detect: test "$(field service/$db '{.spec.ports[0].protocol}')" = UDP
  claims:
    - says: respond on its own address
      run: fetch_from deployment/$api http://$(pod_ip $db):$dbPort/healthz
    - says: exposed port 80/UDP
      run: shows "^$db .* 80/UDP" kubectl get services
  solution: |
    kubectl patch service $db --type=json -p '[{"op":"replace","path":"/spec/ports/0/protocol","value":"TCP"}]'
  shortcuts:
    - {name: delete-policies, fails: symptoms, run: kubectl delete networkpolicies --all}
  source: {title: "CKA curriculum: Troubleshoot services and networking", url: "https://github.com/cncf/curriculum"}
  en:
    title: A Service's port has the wrong protocol
    hints:
      - Follow the errors in the logs from `{{web}}` onward. Does the pod behind the failing Service respond on its own address?
      - Read every column of `kubectl get services`.
    explanation: |
      The Service `{{db}}` exposed port 80/UDP, but HTTP uses TCP. kube-proxy forwards by address, port and protocol, so it had no rule for these connections, although the Service had a ready endpoint with the right port number.
  es:
    title: El puerto de un Service tiene el protocolo equivocado
    hints:
      - Sigue los errores de los logs a partir de `{{web}}`. ¿Responde en su propia dirección el pod que hay detrás del Service que falla?
      - Lee todas las columnas de `kubectl get services`.
    explanation: |
      El Service `{{db}}` exponía el puerto 80/UDP, pero HTTP usa TCP. kube-proxy reenvía según dirección, puerto y protocolo, así que no tenía ninguna regla para estas conexiones, aunque el Service tenía un endpoint listo con el número de puerto correcto.
