{{/*
Computes host names, the founding file and shared settings from `regions`, like ../modules/topology. ChartTest compares the results.
*/}}

{{/* The host name under which a server is reached. Takes (dict "root" $ "server" NAME "region" NAME "zone" NAME). */}}
{{- define "isochrone.host" -}}
{{- $pattern := .root.Values.host | default (printf "{server}.isochrone-{region}.%s.svc.cluster.local" .root.Release.Namespace) -}}
{{- $pattern | replace "{server}" .server | replace "{region}" .region | replace "{zone}" .zone -}}
{{- end }}

{{/* A region's controllers: {NAME: HOST}. Takes (dict "root" $ "region" NAME). */}}
{{- define "isochrone.controllers" -}}
{{- $it := index .root.Values.regions .region -}}
{{- range $number := until (int ($it.controllers | default 1)) }}
{{- $name := printf "%s-ctl-%d" $.region $number }}
{{ $name }}: {{ include "isochrone.host" (dict "root" $.root "server" $name "region" $.region "zone" (index $it.zones $number)) }}
{{- end }}
{{- end }}

{{/* A region's nodes per zone. `scale` replaces its own number, but takes no node away before it is drained. Takes (dict "root" $ "region" NAME). */}}
{{- define "isochrone.nodesPerZone" -}}
{{- $it := index .root.Values.scale .region | default (index .root.Values.regions .region) -}}
{{- $count := $it.nodes_per_zone | default 1 | int -}}
{{- range $it.keep -}}
{{- $count = max $count (regexReplaceAll "-disk[0-9]+$" . "" | regexFind "[0-9]+$" | atoi | add1) -}}
{{- end -}}
{{- $count -}}
{{- end }}

{{/* A region's nodes: {NAME: {zone, host}}; empty for a witness. Takes (dict "root" $ "region" NAME). */}}
{{- define "isochrone.nodes" -}}
{{- $it := index .root.Values.regions .region -}}
{{- range $zone := ternary (list) $it.zones ($it.witness | default false) }}
{{- range $number := until (include "isochrone.nodesPerZone" $ | atoi) }}
{{- $name := printf "%s-%s-%d" $.region $zone $number }}
{{ $name }}: { zone: {{ $zone | quote }}, host: {{ include "isochrone.host" (dict "root" $.root "server" $name "region" $.region "zone" $zone) }} }
{{- end }}
{{- end }}
{{- end }}

{{/* The founding file, for controllers and for `isochrone init`. */}}
{{- define "isochrone.founding" -}}
cluster: {{ .Values.cluster }}
regions:
{{- range $region, $it := .Values.regions }}
  {{ $region }}:
    {{- if $it.witness }}
    witness: true
    {{- else }}
    partitions: {{ $it.partitions | default 1 }}
    replicas: {{ $it.replicas | default 3 }}
    nodes: {{ mul (len $it.zones) (include "isochrone.nodesPerZone" (dict "root" $ "region" $region) | atoi) }}
    {{- end }}
    {{- with $it.location }}
    coordinates: {{ toJson . }}
    {{- end }}
    controllers:
      {{- range $name, $host := include "isochrone.controllers" (dict "root" $ "region" $region) | fromYaml }}
      {{ $name }}: { internal: "{{ $host }}:7401", raft: "{{ $host }}:7402" }
      {{- end }}
{{- end }}
{{- end }}

{{/* Settings in the files of all servers. Relative paths start at /etc/isochrone. */}}
{{- define "isochrone.shared" -}}
data-dir: /var/lib/isochrone
http: { listen: "0.0.0.0:7403" }
log: { format: json }
tls: { ca: tls/ca.crt, cert: tls/node.crt, key: tls/node.key, client-ca: tls/client-ca.crt }
{{- end }}

{{/* Labels that select a region's pods. Takes (dict "region" NAME), and optionally "kind" to select only pods of one kind. */}}
{{- define "isochrone.labels" -}}
app.kubernetes.io/name: isochrone
app.kubernetes.io/part-of: isochrone-{{ .region }}
{{- with .kind }}
app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end }}
