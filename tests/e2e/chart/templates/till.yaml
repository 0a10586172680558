apiVersion: shop.example/v1
kind: Till
metadata:
  name: {{ .Release.Name }}
spec:
  lane: {{ .Values.replicas }}
