{{- if .Values.ingress.enabled }}
{{- $host := .Values.classroom.enabled | ternary (printf "*.%s" .Values.classroom.domain) .Values.ingress.host }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "flotilla.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "flotilla.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .Values.ingress.tlsSecretName }}
  tls: [{ hosts: [{{ $host | quote }}], secretName: {{ . }} }]
  {{- end }}
  rules:
    - host: {{ $host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: {{ include "flotilla.fullname" . }}, port: { name: dashboard } } }
{{- end }}
