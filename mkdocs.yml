# The manual as a static site; docs/build-site builds it. See docs/decisions/manual.md.
site_name: Kvorum manual
site_dir: dist/target/manual
use_directory_urls: false
hooks: [docs/site/hooks.py]
theme:
  name: null
  custom_dir: docs/site/theme
  static_templates: [search.html]
markdown_extensions:
  - sane_lists
  - toc: {permalink: "#"}

# The hooks make these paths relative to the repository.
nav:
  - README.md
  - Guide:
      - docs/operating/README.md
  - 1. Install:
      - docs/operating/quick-start.md
      - docs/operating/requirements.md
      - docs/operating/install.md
      - docs/operating/air-gap.md
      - docs/operating/configuration.md
      - docs/operating/k3s.md
  - 2. Set up a site:
      - docs/operating/site-setup.md
      - docs/operating/high-availability.md
      - docs/operating/hardening.md
      - docs/operating/certificates.md
  - 3. Run applications:
      - docs/operating/applications.md
      - docs/operating/replicated-volumes.md
  - 4. Watch health:
      - docs/operating/status.md
      - docs/operating/notifications.md
      - docs/operating/doctor.md
      - docs/operating/monitoring.md
  - 5. Back up:
      - docs/operating/backups.md
      - docs/operating/deleted-volumes.md
      - docs/operating/snapshots.md
  - 6. Restore:
      - docs/operating/recovery.md
      - docs/operating/stolen-host.md
  - 7. Upgrade:
      - docs/operating/upgrades.md
  - 8. Troubleshoot:
      - docs/operating/troubleshooting.md
      - docs/operating/limits.md
  - Reference:
      - docs/reference/README.md
      - docs/reference/known-limitations.md
      - docs/reference/k3s-differences.md
      - docs/reference/faq.md
  - "Reference: flags and limits":
      - docs/reference/flags.md
      - docs/reference/ignored-settings.md
      - docs/reference/environment-variables.md
      - docs/reference/ports.md
      - docs/reference/paths.md
      - docs/reference/metrics.md
      - docs/reference/workload-fields.md
      - docs/reference/limits.md
  - "Reference: cluster":
      - docs/reference/failover.md
      - docs/reference/consistency.md
      - docs/reference/restarts.md
      - docs/reference/sites.md
      - docs/reference/load-balancer.md
      - docs/reference/server-roles.md
      - docs/reference/datastores.md
      - docs/reference/control-plane.md
      - docs/reference/tuning.md
  - "Reference: nodes":
      - docs/reference/platforms.md
      - docs/reference/kubelet.md
      - docs/reference/resource-isolation.md
      - docs/reference/node-shutdown.md
      - docs/reference/devices.md
      - docs/reference/container-runtime.md
      - docs/reference/images.md
      - docs/reference/registries.md
  - "Reference: networking":
      - docs/reference/network.md
      - docs/reference/host-changes.md
      - docs/reference/network-options.md
      - docs/reference/services.md
      - docs/reference/ingress.md
  - "Reference: workloads, data":
      - docs/reference/helm.md
      - docs/reference/storage.md
      - docs/reference/replicated-volumes.md
      - docs/reference/backups.md
      - docs/reference/snapshots.md
      - docs/reference/data-directory.md
      - docs/reference/deletion.md
  - "Reference: health":
      - docs/reference/status.md
      - docs/reference/status-page.md
      - docs/reference/doctor.md
      - docs/reference/notifications.md
      - docs/reference/monitoring.md
  - "Reference: security":
      - docs/reference/security.md
      - docs/reference/authentication.md
      - docs/reference/certificates.md
      - docs/reference/secrets-encryption.md
      - docs/reference/audit-log.md
      - docs/reference/trust-catalogue.md
  - "Reference: releases":
      - docs/reference/releases.md
  - Project:
      - RELEASE-NOTES.md
      - SECURITY.md
      - docs/GLOSSARY.md
      - docs/testkit.md
      - docs/ARCHITECTURE.md
      - docs/decisions/README.md
      - tests/bench/README.md
      - CONTRIBUTING.md
      - docs/developing/README.md
