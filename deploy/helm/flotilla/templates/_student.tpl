{{/*
The objects of a student's cluster, as the controller of Classrooms reads them. It replaces CLUSTER-NAME and DASHBOARD-TOKEN.
*/}}
{{- define "flotilla.student" -}}
{{- $host := printf "CLUSTER-NAME.%s" .Values.classroom.domain -}}
{{- $ingress := dict "enabled" true "host" $host "tlsSecretName" .Values.ingress.tlsSecretName -}}
{{- $removal := printf "kubectl edit classroom -n %s" .Release.Namespace -}}
{{- $own := dict "fullnameOverride" "CLUSTER-NAME" "dashboardTokenSecret" "CLUSTER-NAME" "replicas" 0 "ingress" $ingress "removal" $removal "service" (dict "type" "ClusterIP") -}}
{{- $release := dict "Name" "CLUSTER-NAME" "Namespace" .Release.Namespace "Service" "flotilla-classroom" -}}
{{- $context := dict "Chart" .Chart "Release" $release "Values" (mergeOverwrite (deepCopy .Values) $own) -}}
apiVersion: v1
kind: Secret
metadata:
  name: CLUSTER-NAME
stringData:
  token: DASHBOARD-TOKEN
  link: {{ include "flotilla.dashboardUrl" $context }}/?token=DASHBOARD-TOKEN
---
{{ include "flotilla.cluster" $context }}
{{- end }}
