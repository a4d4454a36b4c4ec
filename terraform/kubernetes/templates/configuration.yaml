{{- include "isochrone.refusals" . }}
{{- $region := .Values.region }}
{{- $controllers := include "isochrone.controllers" (dict "root" . "region" $region) | fromYaml }}
{{- $founding := include "isochrone.founding" . }}
{{- $existing := dig "data" "world.yaml" "" (lookup "v1" "ConfigMap" .Release.Namespace (printf "isochrone-%s-founding" $region)) }}
{{- $nodes := "nodes: [0-9]+" }}
{{- if eq (regexReplaceAll $nodes $existing "" | trim) (regexReplaceAll $nodes $founding "" | trim) }}
{{- $founding = $existing }}{{/* Nodes can be added later. The file only says how many the region began with. */}}
{{- end }}
# The founding file. It is immutable, because a change would have no effect once the cluster exists.
apiVersion: v1
kind: ConfigMap
metadata:
  name: isochrone-{{ $region }}-founding
  labels: {{- include "isochrone.labels" (dict "region" $region) | nindent 4 }}
immutable: true
data:
  world.yaml: | {{- $founding | trim | nindent 4 }}
---
# The configuration files of all servers, by name. Every pod has all of them in /etc/isochrone and reads its own.
apiVersion: v1
kind: ConfigMap
metadata:
  name: isochrone-{{ $region }}
  labels: {{- include "isochrone.labels" (dict "region" $region) | nindent 4 }}
data:
  {{- range $name, $host := $controllers }}
  {{ $name }}.yaml: |
    controller: {{ $name }}
    cluster: world.yaml
    listen: { internal: "0.0.0.0:7401", raft: "0.0.0.0:7402" }
    {{- include "isochrone.shared" $ | nindent 4 }}
    {{- with $.Values.controller_settings }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  {{- range $name, $node := include "isochrone.nodes" (dict "root" . "region" $region) | fromYaml }}
  {{ $name }}.yaml: |
    node: {{ $name }}
    region: {{ $region }}
    join:
      zone: {{ $node.zone | quote }}
      controllers:
        {{- range $controllers }}
        - {{ . }}:7401
        {{- end }}
    listen: { client: "0.0.0.0:7400", internal: "0.0.0.0:7401", raft: "0.0.0.0:7402" }
    sql: { listen: "0.0.0.0:7404" }
    advertise: { client: "{{ $node.host }}:7400", internal: "{{ $node.host }}:7401", raft: "{{ $node.host }}:7402" }
    {{- include "isochrone.shared" $ | nindent 4 }}
    {{- with $.Values.node_settings }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
