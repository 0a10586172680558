package io.kvorum.apiserver.admission.podsecurity;

import io.kvorum.apimachinery.tree.Tree;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Collects the Pod Security checks that one pod fails, and names the containers that cause it. Used by one thread. */
final class PodViolations {
    private final JsonNode pod;
    private final List<String> checks = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();

    PodViolations(JsonNode pod) {
        this.pod = pod;
    }

    JsonNode pod() {
        return pod;
    }

    /** The names of the failed checks. */
    List<String> checks() {
        return List.copyOf(checks);
    }

    /** The failed checks with their details. */
    List<String> messages() {
        return List.copyOf(messages);
    }

    /** Records a failed check, unless the detail is empty. */
    void add(String check, String detail) {
        if (!detail.isEmpty()) {
            checks.add(check);
            messages.add("%s (%s)".formatted(check, detail));
        }
    }

    /** Records a failed check, unless {@code violators} is empty. */
    void add(String check, String violators, String advice) {
        add(check, sentence(violators, advice));
    }

    /** Names the containers that violate a rule; empty if none does. */
    String containers(Predicate<JsonNode> violates) {
        return named(
                "container",
                PodSecurity.containers(pod).stream().filter(violates).toList());
    }

    /** Names the violating containers like {@link #containers}, but tests each container's security context. */
    String contexts(Predicate<JsonNode> violates) {
        return containers(each -> violates.test(each.path("securityContext")));
    }

    /** Names the violators like {@link #contexts}, and also tests the pod's security context. */
    String podAndContexts(Predicate<JsonNode> violates) {
        return join(" and ", violates.test(podContext()) ? "pod" : "", contexts(violates));
    }

    JsonNode podContext() {
        return pod.path("spec").path("securityContext");
    }

    /** The values of all containers, sorted and distinct. */
    List<String> values(Function<JsonNode, Stream<String>> ofContainer) {
        return PodSecurity.containers(pod).stream()
                .flatMap(ofContainer)
                .distinct()
                .sorted()
                .toList();
    }

    static String sentence(String violators, String advice) {
        return violators.isEmpty() ? "" : violators + " " + advice;
    }

    /** Returns the noun followed by the quoted names, such as {@code volumes "a", "b"}; empty for an empty list. */
    static String named(String noun, List<? extends JsonNode> things) {
        List<String> names =
                things.stream().map(each -> Tree.text(each, "name")).toList();
        return names.isEmpty() ? "" : plural(noun, names) + " " + quoted(names);
    }

    static String plural(String noun, Collection<?> things) {
        return things.size() == 1 ? noun : noun + "s";
    }

    /** Returns "use" or "uses", whichever agrees with the result of {@link #named}. */
    static String use(String named) {
        return named.contains("\", \"") ? "use " : "uses ";
    }

    static String quoted(List<String> values) {
        return values.stream().map(value -> "\"" + value + "\"").collect(Collectors.joining(", "));
    }

    /** Joins the parts that are not empty. */
    static String join(String separator, String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(separator));
    }
}
