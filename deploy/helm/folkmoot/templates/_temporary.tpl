{{/* The name of a region's temporary set. Takes a list of the root and the region. */}}
{{- define "folkmoot.temporarySet" -}}
{{ (first .).Release.Name }}-{{ (last .).name }}-temp
{{- end }}

{{/* Part of a selector. It needs no label on the permanent pods, so it also matches those of older charts. */}}
{{- define "folkmoot.onlyPermanent" -}}
matchExpressions: [{ key: folkmoot/temporary, operator: DoesNotExist }]
{{- end }}

{{/* Refuses mistakes that would only show when a job runs, or never. Takes a list of the root and the region. */}}
{{- define "folkmoot.checkTemporary" }}
{{- $region := last . }}
{{- $at := printf "`temporary` of the region %v" $region.name }}
{{- $temporary := $region.temporary | default (dict "enabled" false) }}
{{- if not (and (kindIs "map" $temporary) (kindIs "bool" $temporary.enabled)) }}
  {{- fail (printf "%s needs `enabled`, true or false" $at) }}
{{- end }}
{{- range $key, $_ := omit $temporary "enabled" "schedule" "timeZone" "autoscaler" "config" "nodeSelector" "tolerations" "resources" }}
  {{- fail (printf "%s has the unknown key `%s`: see values.yaml" $at $key) }}
{{- end }}
{{- if $temporary.enabled }}
  {{- $name := include "folkmoot.temporarySet" . }}
  {{- /* StatefulSets and CronJobs may have 52 characters, and the CronJobs get a number. */}}
  {{- if gt (len $name) 48 }}
    {{- fail (printf "%s: the name %s has more than 48 characters. Use a shorter release or region" $at $name) }}
  {{- end }}
  {{- range (first .).Values.regions }}
    {{- if eq (toString .name) (printf "%v-temp" $region.name) }}
      {{- fail (printf "%s: the region %s already has the name of this set" $at .name) }}
    {{- end }}
  {{- end }}
  {{- if not (kindIs "slice" ($temporary.schedule | default list)) }}
    {{- fail (printf "%s: `schedule` must be a list" $at) }}
  {{- end }}
  {{- range $temporary.schedule }}
    {{- if not (and (kindIs "map" .) (eq (len .) 2) (regexMatch "^[0-9]{1,3}$" (toString .replicas))) }}
      {{- fail (printf "%s: an entry of `schedule` has only `cron`, and `replicas` from 0 to 999" $at) }}
    {{- end }}
    {{- if not (regexMatch "^(@[a-z]+|[^ =]+( +[^ ]+){4})$" (toString .cron)) }}
      {{- fail (printf "%s: `cron` needs five fields, such as \"30 7 * * 1-5\". The zone belongs in `timeZone`" $at) }}
    {{- end }}
    {{- if and $temporary.autoscaler (eq (int .replicas) 0) }}
      {{- fail (printf "%s: with `autoscaler`, `replicas` must be at least 1" $at) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
