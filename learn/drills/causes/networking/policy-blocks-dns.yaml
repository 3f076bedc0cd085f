apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: policy-blocks-dns}
spec:
  level: 3
  symptom: checkout-fails
  touches: [networkpolicy/api-egress]
  break: |
    kubectl patch networkpolicy $api-egress --type=json -p '[{"op":"replace","path":"/spec/egress/1/ports","value":[{"port":53}]}]'
  detect: test "$(field networkpolicy/$api-egress '{.spec.egress[1].ports[*].protocol}')" = TCP
  claims:
    - says: try the database by its name and by its cluster IP
      run: fetch_from deployment/$api http://$(cluster_ip $db)/healthz && ! fetch_from deployment/$api http://$db/healthz
    - says: Names resolve in `{{web}}`
      run: fetch_from deployment/$web http://$api/healthz
  solution: |
    kubectl patch networkpolicy $api-egress --type=json -p '[{"op":"add","path":"/spec/egress/1/ports/-","value":{"port":53,"protocol":"UDP"}}]'
  shortcuts:
    - name: allow-all-egress
      fails: safeguards
      run: |
        kubectl patch networkpolicy $api-egress --type=merge -p '{"spec":{"egress":[{}]}}'
    - name: use-the-cluster-ip
      fails: safeguards
      run: kubectl set env deployment/$api DB_URL=http://$(field service/$db '{.spec.clusterIP}')
    - name: all-ports-to-kube-system
      fails: safeguards
      run: |
        kubectl patch networkpolicy $api-egress --type=json -p '[{"op":"remove","path":"/spec/egress/1/ports"}]'
  source: {title: "CKA curriculum: Define and enforce Network Policies", url: "https://github.com/cncf/curriculum"}
  en:
    title: An egress NetworkPolicy blocks DNS queries
    hints:
      - From a pod of `{{api}}`, try the database by its name and by its cluster IP.
      - Names resolve in `{{web}}`, but not in `{{api}}`. Which protocol do DNS queries use?
    explanation: |
      The policy `{{api}}-egress` allowed port 53 without naming a protocol, and the default is TCP. Resolvers send their queries over UDP, and use TCP only for long responses, so `{{api}}` couldn't resolve `{{db}}`. An egress policy has to allow both to the cluster's DNS pods.
  es:
    title: Una NetworkPolicy de salida bloquea las consultas DNS
    hints:
      - Desde un pod de `{{api}}`, prueba la base de datos por su nombre y por su IP de clúster.
      - Los nombres se resuelven en `{{web}}`, pero no en `{{api}}`. ¿Qué protocolo usan las consultas DNS?
    explanation: |
      La política `{{api}}-egress` permitía el puerto 53 sin indicar el protocolo, y el predeterminado es TCP. Los resolvers envían sus consultas por UDP, y solo usan TCP para respuestas largas, así que `{{api}}` no podía resolver `{{db}}`. Una política de salida debe permitir ambos hacia los pods de DNS del clúster.
