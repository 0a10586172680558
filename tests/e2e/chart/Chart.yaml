apiVersion: v2
name: shop
description: What charts commonly hold, in small
version: 1.0.0
appVersion: "1.22"
kubeVersion: ">=1.25.0-0"
