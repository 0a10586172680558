package io.kvorum.e2e.programs;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Runs the core components of Argo CD as a pod, and deploys from a Git repository in that pod. */
final class ArgoCdTest extends ProgramFixture {
    private static final String APPLICATION = "applications.argoproj.io/site";
    private static final String PAGE = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: page}
            data: {text: committed}
            """;
    private static final String WEB = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: %d
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers: [{name: web, image: nginx, imagePullPolicy: Never}]
            """;

    @Test
    void syncsHealsAndPrunes() throws IOException {
        startWithImage("argocd");
        server.apply(manifest("argocd.yaml"));
        awaitReady("argocd");

        String first = commit(WEB.formatted(1) + "---\n" + PAGE);
        server.apply(manifest("argocd-application.yaml"));
        awaitSynced(first);

        server.kubectl("patch", "configmap/page", "-p", "{\"data\":{\"text\":\"edited\"}}");
        awaitField("configmap/page", "{.data.text}", "committed");

        String second = commit(WEB.formatted(2));
        server.kubectl("annotate", APPLICATION, "argocd.argoproj.io/refresh=normal");
        awaitSynced(second);
        awaitField("deployment/web", "{.status.availableReplicas}", "2");
        await(
                "the pruning of the ConfigMap",
                () -> server.tryKubectl("get", "configmap/page", "--ignore-not-found"),
                String::isEmpty);
    }

    /** Replaces the repository's only file, and returns the ID of the commit. */
    private String commit(String manifests) {
        String script = """
                git init --quiet /tmp/site
                cd /tmp/site
                printf %s "$0" >site.yaml
                git add site.yaml
                git -c user.name=test -c user.email=test@example.com commit --quiet --message 'Change the site'
                git rev-parse HEAD
                """;
        return exec("argocd", "sh", "-ec", script, manifests).expectSuccess().strip();
    }

    private void awaitSynced(String commit) {
        awaitField(
                APPLICATION,
                "{.status.sync.revision} {.status.sync.status} {.status.health.status} {.status.operationState.phase}{.status.conditions}",
                commit + " Synced Healthy Succeeded");
    }
}
