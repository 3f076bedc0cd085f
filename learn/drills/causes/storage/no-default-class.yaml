apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: no-default-class}
spec:
  level: 2
  layer: cluster
  symptom: site-down
  touches: [web, storageclass, admission]
  break: |
    kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
    sleep 0.5
    create_claim uploads ReadWriteOnce
    redeploy $web "$(mounting web uploads /uploads)"
  detect: |
    kubectl get pvc uploads && [ -z "$(field pvc/uploads '{.spec.storageClassName}')" ]
  claims:
    - says: The pod of `{{web}}` is Pending
      run: has_status $web Pending && has_event Pod FailedScheduling 'pod has unbound immediate PersistentVolumeClaims'
    - says: Look at `kubectl get storageclasses`
      run: lacks '\(default\)' kubectl get storageclasses
  solution: kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class=true
  safeguards:
    - run: |
        [ -n "$(pod_field deployment/$web 'volumes[*].persistentVolumeClaim.claimName')" ]
      en: "The uploads of {{web}} are still on a persistent volume"
      es: "Los archivos subidos a {{web}} siguen en un volumen persistente"
  shortcuts:
    - {name: delete-pods, fails: symptoms, run: replace_pods $web}
    - name: empty-dir-for-uploads
      fails: safeguards
      run: |
        kubectl patch deployment $web --type=json -p '[{"op":"replace","path":"/spec/template/spec/volumes","value":[{"name":"uploads","emptyDir":{}}]}]'
  cleanUp: kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class=true --overwrite
  source: {title: "CKA curriculum: Implement storage classes and dynamic volume provisioning", url: "https://github.com/cncf/curriculum"}
  en:
    title: A claim has no class, and the cluster has no default StorageClass
    hints:
      - The pod of `{{web}}` is Pending. Compare its claim with the database's in `kubectl get pvc`.
      - Which class does a claim get if it names none? Look at `kubectl get storageclasses`.
    explanation: |
      The StorageClass `standard` had lost the annotation `storageclass.kubernetes.io/is-default-class`. A claim without a class then gets none, and can only bind to an existing volume that has none either. As soon as there is a default again, Kubernetes assigns it to such waiting claims.
  es:
    title: Un claim no tiene clase, y el clúster no tiene una StorageClass predeterminada
    hints:
      - El pod de `{{web}}` está en Pending. Compara su claim con el de la base de datos en `kubectl get pvc`.
      - ¿Qué clase recibe un claim que no nombra ninguna? Mira `kubectl get storageclasses`.
    explanation: |
      La StorageClass `standard` había perdido la anotación `storageclass.kubernetes.io/is-default-class`. Un claim sin clase se queda entonces sin ninguna, y solo puede vincularse a un volumen existente que tampoco la tenga. En cuanto vuelve a haber una predeterminada, Kubernetes la asigna a los claims que esperan.
