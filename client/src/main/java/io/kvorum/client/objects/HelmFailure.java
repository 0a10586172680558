package io.kvorum.client.objects;

import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The last failure of a pod that runs Helm for a HelmChart, from its termination message.
 *
 * @param job the namespace and name of its Job
 * @param time in RFC 3339, so that texts sort by time
 * @param text Helm's error and the remedy in one line. Notifications leave the site, so it omits rejected values and the credentials in URLs.
 */
public record HelmFailure(String job, String time, String text) {
    private static final String REMEDY = "\nRemedy: ";
    private static final int MAX_ERROR_LENGTH = 500;
    private static final int MAX_REMEDY_LENGTH = 300;

    public static Optional<HelmFailure> of(JsonNode pod) {
        JsonNode container = pod.at("/status/containerStatuses/0");
        String job = pod.at("/metadata/namespace").asString("") + "/"
                + pod.at("/metadata/labels/job-name").asString("");
        return Stream.of(container.at("/state/terminated"), container.at("/lastState/terminated"))
                .filter(end -> end.path("exitCode").asInt(0) != 0
                        && !end.path("message").asString("").isBlank())
                .findFirst()
                .map(end -> new HelmFailure(
                        job,
                        end.path("finishedAt").asString(""),
                        line(end.path("message").asString(""))));
    }

    private static String line(String message) {
        int remedy = message.lastIndexOf(REMEDY);
        String error = (remedy < 0 ? message : message.substring(0, remedy))
                .replaceAll("://[^/\\s]*@", "://")
                .replaceAll("(://[^?\\s]*+)\\?[^\\s\"]*", "$1")
                .replaceAll(
                        "(Invalid|Unsupported) value: (\"(?:[^\"\\\\]++|\\\\.)*+\"|[\\w.\\[\\]]*\\{.*})", "$1 value");
        return shortened(error, MAX_ERROR_LENGTH)
                + (remedy < 0 ? "" : " " + shortened(message.substring(remedy), MAX_REMEDY_LENGTH));
    }

    private static String shortened(String text, int length) {
        String line = text.replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
        line = line.length() > length ? line.substring(0, length) + "..." : line;
        return line.endsWith(".") ? line : line + ".";
    }
}
