package io.kvorum.ingress;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the restrictions that an update of the values removes. Every removed value counts, unless it is known not to restrict access, or
 * restoring it would not change Traefik's objects. Single-use.
 */
final class RemovedRestrictions {
    /** Matches {@code name=value} of the values and arguments that do not restrict access. */
    private static final Pattern NOT_RESTRICTING = Pattern.compile(
            String.join(
                    "|",
                    "(log|logs\\.general|tracing|image|resources|persistence|autoscaling|updateStrategy|podDisruptionBudget)\\b.*",
                    "(tolerations|topologySpreadConstraints|priorityClassName|\\w+Probe|cert(ificates)?Resolvers|global)\\b.*",
                    "(accessLog|logs\\.access)(?!\\.fields).*",
                    "metrics\\.(?!prometheus=|prometheus\\.manualRouting).*",
                    "deployment\\.(kind|replicas)=.*",
                    "ports\\.[^.]+\\.(port|exposedPort|nodePort|hostPort|protocol|http3\\.\\w+)=.*",
                    ".*\\.(trustedIPs|certResolver)=.*",
                    ".*\\.(allow\\w+|insecure\\w*|expose(\\.[^.]+)?)=true",
                    "(api|api\\.\\w+|hostNetwork|(ingressRoute\\.[^.]+|providers\\.kubernetes\\w+)\\.enabled)=true"),
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private static final List<String> ARGUMENT_LISTS = List.of("additionalArguments", "globalArguments");

    private final ValuesReview.Choice update;
    private final ClusterState site;

    RemovedRestrictions(ValuesReview.Choice update, ClusterState site) {
        this.update = update;
        this.site = site;
    }

    /** Returns the names of the restricting values that the update no longer has. */
    List<String> since(ObjectNode previous) {
        return new Values(previous)
                .unread().stream()
                        .flatMap(value -> ARGUMENT_LISTS.contains(value.name())
                                ? removedArguments(value)
                                : Stream.of(value)
                                        .filter(this::isRemovedRestriction)
                                        .map(Values::name))
                        .toList();
    }

    private Stream<String> removedArguments(Values list) {
        List<String> remaining = update.release().manifests().stream()
                .flatMap(manifest -> manifest.object()
                        .at("/spec/template/spec/containers/0/args")
                        .valueStream())
                .map(word -> word.asString().toLowerCase(Locale.ROOT))
                .toList();
        var before = new Arguments();
        before.addLiterally(list, false);
        var after = new Arguments();
        after.addLiterally(new Values(update.values()).at(list.key()), false);
        return before.commandLine().stream()
                .filter(word -> !remaining.contains(word.toLowerCase(Locale.ROOT)))
                .map(word -> word.substring(2))
                .filter(NOT_RESTRICTING.asMatchPredicate().negate())
                .map(word -> word.substring(0, word.indexOf('=')))
                .filter(name -> after.value(name).isEmpty())
                .map(name -> list.name() + " --" + name);
    }

    private boolean isRemovedRestriction(Values before) {
        Values after = new Values(update.values());
        for (String key : before.path()) {
            after = after.at(key);
        }
        return isRemoved(before, after)
                && !NOT_RESTRICTING.matcher(before.name() + "=" + before.peek()).matches()
                && changesObjectsIfRestored(before);
    }

    /** A value that the user has only edited, such as an allow list with other addresses, is not removed. */
    private static boolean isRemoved(Values before, Values after) {
        JsonNode old = before.peek();
        if (before.key().equals("middlewares")) {
            return !after.peek()
                    .valueStream()
                    .toList()
                    .containsAll(old.valueStream().toList());
        }
        return !old.equals(after.peek()) && (old.isBoolean() || old.isNull() || !after.isSet());
    }

    private boolean changesObjectsIfRestored(Values value) {
        ObjectNode restored = update.values().deepCopy();
        ObjectNode section = restored;
        for (String key : value.path().subList(0, value.path().size() - 1)) {
            section = section.get(key) instanceof ObjectNode inner ? inner : section.putObject(key);
        }
        section.set(value.key(), value.peek());
        try {
            return !Release.of(restored, site)
                    .manifests()
                    .equals(update.release().manifests());
        } catch (InvalidValues e) { // the update also removes what the value applied to, such as an entry point
            return false;
        }
    }
}
