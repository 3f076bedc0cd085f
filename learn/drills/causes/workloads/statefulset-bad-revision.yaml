apiVersion: flotilla.dev/v1alpha1
kind: Cause
metadata: {name: statefulset-bad-revision}
spec:
  level: 3
  symptom: checkout-fails
  touches: [db, pod-creation]
  break: |
    kubectl set image statefulset/$db db=lab/shop:v1.1
    until [ "$(field pod/$db-0 '{.spec.containers[0].image}' --ignore-not-found)" = lab/shop:v1.1 ]; do sleep 0.2; done
    kubectl set image statefulset/$db db=lab/shop:v1
  detect: test "$(field pod/$db-0 '{.spec.containers[0].image}' --ignore-not-found)" = lab/shop:v1.1
  claims:
    - says: Compare the image of `{{db}}-0` with the one in its StatefulSet
      run: has_status $db 'ErrImagePull|ImagePullBackOff' && [ "$(pod_field statefulset/$db 'containers[0].image')" = lab/shop:v1 ]
  solution: kubectl delete pod $db-0
  shortcuts:
    - {name: restart, fails: symptoms, run: kubectl rollout restart statefulset/$db}
  source: {title: "Kubernetes documentation: StatefulSets, Forced rollback", url: "https://kubernetes.io/docs/concepts/workloads/controllers/statefulset/#forced-rollback"}
  en:
    title: A StatefulSet was rolled back, but its pod is stuck on the bad revision
    hints:
      - Compare the image of `{{db}}-0` with the one in its StatefulSet.
      - The template is already correct. What does a StatefulSet wait for before it replaces a pod?
    explanation: |
      Someone released an image that doesn't exist, and then reverted the template. With the default `OrderedReady` policy, a StatefulSet waits for its pods to be ready before it updates any, and the broken pod never got ready. After such a rollback, you have to delete the pods of the bad revision yourself. Their claims stay.
  es:
    title: Un StatefulSet se revirtió, pero su pod sigue atascado en la revisión defectuosa
    hints:
      - Compara la imagen de `{{db}}-0` con la de su StatefulSet.
      - La plantilla ya es correcta. ¿A qué espera un StatefulSet antes de reemplazar un pod?
    explanation: |
      Alguien desplegó una imagen que no existe y después revirtió la plantilla. Con la política predeterminada, `OrderedReady`, un StatefulSet espera a que sus pods estén listos antes de actualizar alguno, y el pod defectuoso nunca llegó a estarlo. Tras una reversión así, tienes que eliminar tú los pods de la revisión defectuosa. Sus claims se conservan.
