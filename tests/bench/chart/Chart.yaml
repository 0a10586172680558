apiVersion: v2
name: site
description: What charts commonly hold, such as programs, settings and rights
version: 1.0.0
