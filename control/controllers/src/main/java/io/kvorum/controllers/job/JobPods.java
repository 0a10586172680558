package io.kvorum.controllers.job;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.kvorum.controllers.PodTemplates;
import java.util.List;
import java.util.Map;

/** Builds the pods that a Job creates. Pure functions. */
final class JobPods {

    /** The maximum length of a generateName. The API server truncates a longer one, which would remove the index. */
    private static final int GENERATE_NAME_CHARS = 58;

    private JobPods() {}

    static Pod any(Job job) {
        Pod pod = PodTemplates.pod(job, job.getSpec().getTemplate());
        pod.getMetadata().getFinalizers().add(Jobs.FINALIZER);
        return pod;
    }

    static Pod indexed(Job job, int index, Map<String, String> annotations) {
        String jobName = job.getMetadata().getName();
        String suffix = "-" + index + "-";
        Pod pod = new PodBuilder(any(job))
                .editMetadata()
                .withGenerateName(
                        jobName.substring(0, Math.min(jobName.length(), GENERATE_NAME_CHARS - suffix.length()))
                                + suffix)
                .addToAnnotations(annotations)
                .addToAnnotations(Jobs.INDEX, Integer.toString(index))
                .addToLabels(Jobs.INDEX, Integer.toString(index))
                .endMetadata()
                .editSpec()
                .withHostname(jobName + "-" + index)
                .endSpec()
                .build();

        EnvVar number = new EnvVarBuilder()
                .withName("JOB_COMPLETION_INDEX")
                .withNewValueFrom()
                .withNewFieldRef("v1", "metadata.labels['" + Jobs.INDEX + "']")
                .endValueFrom()
                .build();
        pod.getSpec().getContainers().forEach(container -> addIfAbsent(container.getEnv(), number));
        pod.getSpec().getInitContainers().forEach(container -> addIfAbsent(container.getEnv(), number));
        return pod;
    }

    private static void addIfAbsent(List<EnvVar> variables, EnvVar number) {
        if (variables.stream().noneMatch(variable -> number.getName().equals(variable.getName()))) {
            variables.add(number);
        }
    }
}
