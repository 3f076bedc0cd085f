{{- if not .Values.classroom.enabled }}
{{- include "flotilla.cluster" . }}
{{- end }}
