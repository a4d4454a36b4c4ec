{{- $region := .Values.region }}
{{- $ours := dict "podSelector" (dict "matchLabels" (dict "app.kubernetes.io/name" "isochrone")) }}
{{- $servers := prepend .Values.access.servers $ours }}
# Gives each pod a host name. It also publishes pods that are not ready, because servers need each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: isochrone-{{ $region }}
  labels: {{- include "isochrone.labels" (dict "region" $region) | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "isochrone.labels" (dict "region" $region) | nindent 4 }}
  ports:
    - { name: client, port: 7400 }
    - { name: internal, port: 7401 }
    - { name: raft, port: 7402 }
    - { name: http, port: 7403 }
    - { name: sql, port: 7404 }
---
# Allows connections between servers, DNS queries, and the callers listed in `access`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: isochrone-{{ $region }}
  labels: {{- include "isochrone.labels" (dict "region" $region) | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "isochrone.labels" (dict "region" $region) | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: {{- toYaml $servers | nindent 8 }}
      ports: [{ port: 7401 }, { port: 7402 }]
    {{- with .Values.access.clients }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{ port: 7400 }, { port: 7404 }]
    {{- end }}
    {{- with .Values.access.metrics }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{ port: 7403 }]
    {{- end }}
  egress:
    - to: {{- toYaml $servers | nindent 8 }}
      ports: [{ port: 7401 }, { port: 7402 }]
    - ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
    {{- with .Values.access.services }}
    - to: {{- toYaml . | nindent 8 }}
    {{- end }}
{{- range $kind := list "node" "controller" }}
---
# At most one {{ $kind }} of the region may be evicted at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: isochrone-{{ $region }}-{{ $kind }}
  labels: {{- include "isochrone.labels" (dict "region" $region "kind" $kind) | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "isochrone.labels" (dict "region" $region "kind" $kind) | nindent 6 }}
{{- end }}
