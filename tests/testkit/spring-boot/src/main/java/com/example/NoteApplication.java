package com.example;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** An operator with a default client, which reports the length of each note. */
@SpringBootApplication
public class NoteApplication {
    /** Fails if the application starts a second time on one cluster. */
    @Bean
    ApplicationRunner welcome(KubernetesClient client) {
        return arguments -> client.resource(Note.of("welcome", "")).create();
    }

    @Bean
    KubernetesClient client() {
        return new KubernetesClientBuilder().build();
    }

    @Bean(initMethod = "start", destroyMethod = "stop")
    Operator operator(KubernetesClient client) {
        var operator = new Operator(
                configuration -> configuration.withKubernetesClient(client).withUseSSAToPatchPrimaryResource(false));
        operator.register(new NoteReconciler());
        return operator;
    }

    @ControllerConfiguration
    static final class NoteReconciler implements Reconciler<Note> {
        @Override
        public UpdateControl<Note> reconcile(Note note, Context<Note> context) {
            note.setStatus(new Note.Status(note.getSpec().text().length()));
            return UpdateControl.patchStatus(note);
        }
    }
}
