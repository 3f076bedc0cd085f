{{- if and .Values.podPerNode (not .Values.classroom.enabled) }}
{{- include "flotilla.nodes" . }}
{{- else if not .Values.classroom.enabled }}
{{- include "flotilla.cluster" . }}
{{- end }}
