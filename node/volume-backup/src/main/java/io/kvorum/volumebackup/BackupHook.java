package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.model.GoDuration;
import io.kvorum.restic.BackupFailed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A hook in Velero's pod annotations. */
record BackupHook(String container, List<String> command, Duration timeout, boolean mayFail) {
    static final String PRE = "pre.hook.backup.velero.io/";
    static final String POST = "post.hook.backup.velero.io/";

    /** Bounds the time for which a tenant can delay the node's other volumes. */
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(15);

    /**
     * Reads a hook. One that calls fsfreeze is omitted: a local-path volume is a directory, so it would stop the node's file system.
     *
     * @throws BackupFailed if an annotation is invalid
     */
    static Optional<BackupHook> of(Pod pod, String phase) {
        return annotation(pod, phase + "command")
                .filter(command -> !command.contains("fsfreeze"))
                .map(command -> new BackupHook(
                        annotation(pod, phase + "container")
                                .orElse(pod.getSpec().getContainers().getFirst().getName()),
                        words(pod, phase + "command", command),
                        duration(pod, phase + "timeout", Duration.ofSeconds(30), MAX_TIMEOUT),
                        annotation(pod, phase + "on-error")
                                .filter("Continue"::equalsIgnoreCase)
                                .isPresent()));
    }

    /** Reads a positive duration, and shortens it to the maximum. */
    static Duration duration(Pod pod, String key, Duration standard, Duration maximum) {
        Duration wanted = annotation(pod, key)
                .map(text -> GoDuration.read(text)
                        .filter(time -> time.toMillis() > 0)
                        .orElseThrow(() -> invalid(pod, key, "a duration such as 30s")))
                .orElse(standard);
        return wanted.compareTo(maximum) < 0 ? wanted : maximum;
    }

    private static List<String> words(Pod pod, String key, String command) {
        if (!command.startsWith("[")) {
            return List.of(command);
        }
        try {
            return Json.parse(command).valueStream().map(JsonNode::asString).toList();
        } catch (JacksonException _) {
            throw invalid(pod, key, "a program or a JSON array of strings");
        }
    }

    private static Optional<String> annotation(Pod pod, String key) {
        return VolumeAnnotations.of(pod, key).map(String::strip).filter(text -> !text.isEmpty());
    }

    private static BackupFailed invalid(Pod pod, String key, String expected) {
        return new BackupFailed("the annotation %s of pod %s must be %s".formatted(key, ObjectKey.of(pod), expected));
    }
}
