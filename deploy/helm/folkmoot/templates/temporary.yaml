{{- $any := false }}
{{- range $region := .Values.regions }}
{{- include "folkmoot.checkTemporary" (list $ $region) }}
{{- if ($region.temporary).enabled }}
{{- $any = true }}
---
# The other nodes of the region must have room for the clients of evicted pods.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "folkmoot.temporarySet" (list $ $region) }}
  labels: {{- include "folkmoot.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 25%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "folkmoot.selector" $ | nindent 6 }}
      folkmoot/temporary-region: {{ $region.name | quote }}
{{- end }}
{{- end }}
{{- if $any }}
---
# Tells the check before an upgrade which pods to leave out.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-temporary
  labels: {{- include "folkmoot.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "folkmoot.selector" . | nindent 4 }}
    folkmoot/temporary: "true"
  ports:
    - { name: https, port: 7443, protocol: TCP }
{{- end }}
