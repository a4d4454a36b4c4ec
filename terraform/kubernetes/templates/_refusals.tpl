{{/*
Rejects invalid clusters that values.schema.json can't detect. The messages are those of ../modules/topology/variables.tf.
*/}}
{{- define "isochrone.refusals" -}}
{{- if not (hasKey .Values.regions (.Values.region | default "")) -}}
  {{- fail (printf "Set 'region' to the region of this Kubernetes cluster, which must be one of 'regions': %s." (keys .Values.regions | sortAlpha | join ", ")) -}}
{{- end -}}
{{- if eq (mod (len .Values.regions) 2) 0 -}}
  {{- fail (printf "%d regions have %d votes. An even number tolerates no more failures than one vote less: add a region with 'witness: true', which stores no data." (len .Values.regions) (len .Values.regions)) -}}
{{- end -}}
{{- $data := list -}}
{{- range $name, $it := .Values.regions -}}
  {{- if gt (int ($it.controllers | default 1)) (len $it.zones) -}}
    {{- fail (printf "%s: controllers must be an odd number, at most one per zone." $name) -}}
  {{- end -}}
  {{- if not $it.witness -}}
    {{- $data = append $data $name -}}
    {{- if gt (int ($it.replicas | default 3)) (len $it.zones) -}}
      {{- fail (printf "%s: the replicas of a partition are in different zones, so a region with data needs at least as many zones as replicas. Add zones or reduce 'replicas'." $name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if not $data -}}
  {{- fail "No region would store data: at least one region must not have 'witness: true'." -}}
{{- end -}}
{{- if and (eq (.Values.failover | default "") "automatic") (lt (len $data) 2) -}}
  {{- fail "Automatic failover needs votes in three regions, and two regions with data. Add regions; the third may have 'witness: true'." -}}
{{- end -}}
{{- range $domain, $regions := .Values.residency_domains -}}
  {{- range $regions -}}
    {{- if not (has . $data) -}}
      {{- fail (printf "%s: each region of a residency domain must be one of 'regions' that stores data, and %s is not." $domain .) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end }}
