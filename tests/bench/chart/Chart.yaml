apiVersion: v2
name: site
description: A typical chart with workloads, configuration and RBAC
version: 1.0.0
