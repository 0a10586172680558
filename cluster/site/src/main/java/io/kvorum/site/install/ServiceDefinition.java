package io.kvorum.site.install;

import io.kvorum.model.OperatorError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The command line and the environment file of a service. Immutable.
 *
 * @param words the command and its flags
 * @param storedText the same words as the installed service has them, with any references to variables; empty for new words
 */
record ServiceDefinition(List<String> words, String storedText, Map<String, String> variables) {
    static final String DATA_DIR = "K3S_DATA_DIR";
    static final String HIDDEN_FLAGS = "KVORUM_HIDDEN_FLAGS";
    static final ServiceDefinition NONE = new ServiceDefinition(List.of(), "", Map.of());

    private static final Pattern PROXY = Pattern.compile("(CONTAINERD_)?(HTTPS?|NO)_PROXY|(https?|no)_proxy");
    private static final Pattern STORED = Pattern.compile("(K3S|CONTAINERD)_\\w*|" + PROXY.pattern());
    private static final Pattern STORED_UNLESS_EMPTY =
            Pattern.compile("KVORUM_(NOTIFY_URL|HEARTBEAT_URL|SITE_NAME|ACKNOWLEDGE_UNSUPPORTED)");

    /** Units and process lists are world-readable, so these flags become variables. */
    private static final Map<String, String> SECRET_FLAGS = Map.of(
            "--token", "K3S_TOKEN",
            "--agent-token", "K3S_AGENT_TOKEN",
            "--datastore-endpoint", "K3S_DATASTORE_ENDPOINT",
            "--notify-url", "KVORUM_NOTIFY_URL",
            "--heartbeat-url", "KVORUM_HEARTBEAT_URL");

    ServiceDefinition {
        words = List.copyOf(words);
        variables = Map.copyOf(variables);
    }

    /** Returns {@code server} or {@code agent}. */
    Optional<String> role() {
        return words.stream().filter(word -> word.matches("server|agent")).findFirst();
    }

    /**
     * Returns the definition after a run of the install script. Without words, it keeps everything that the run does not set. With words,
     * it keeps only the data directory and the proxy.
     */
    ServiceDefinition updated(List<String> given, Map<String, String> environment) {
        Map<String, String> next = new TreeMap<>(variables);
        boolean hasProxy = environment.keySet().stream().anyMatch(PROXY.asMatchPredicate());
        next.keySet()
                .removeIf(
                        name -> PROXY.matcher(name).matches() ? hasProxy : !given.isEmpty() && !name.equals(DATA_DIR));
        environment.forEach((name, value) -> {
            if (STORED.matcher(name).matches()
                    || STORED_UNLESS_EMPTY.matcher(name).matches()) {
                next.put(name, value);
            }
        });
        next.entrySet()
                .removeIf(each -> each.getValue().isEmpty()
                        && (each.getKey().equals(DATA_DIR)
                                || STORED_UNLESS_EMPTY.matcher(each.getKey()).matches()));
        if (given.isEmpty()) {
            return new ServiceDefinition(words, storedText, next);
        }
        List<String> visible = hideSecrets(given, next);
        if (flag(visible, "--data-dir", "-d").isEmpty() && !environment.containsKey(DATA_DIR)) {
            flag(words, "--data-dir", "-d").ifPresent(directory -> visible.addAll(List.of("--data-dir", directory)));
        }
        return new ServiceDefinition(visible, "", next);
    }

    /** A variable marks the moved flags, so that they still override config.yaml. */
    private static List<String> hideSecrets(List<String> words, Map<String, String> variables) {
        List<String> visible = new ArrayList<>();
        List<String> hidden = new ArrayList<>();
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            String[] parts = word.split("=", 2);
            String flag = parts[0].equals("-t") ? "--token" : parts[0];
            String variable = SECRET_FLAGS.get(flag);
            if (variable == null) {
                visible.add(word);
                continue;
            }
            if (parts.length == 1 && !rest.hasNext()) {
                throw new OperatorError(word + " needs a value");
            }
            boolean appends = flag.equals("--notify-url") && hidden.contains("notify-url");
            variables.merge(
                    variable,
                    parts.length == 2 ? parts[1] : rest.next(),
                    (earlier, value) -> appends ? earlier + " " + value : value);
            hidden.add(flag.substring(2));
            variables.put(HIDDEN_FLAGS, String.join(",", hidden));
        }
        return visible;
    }

    /** Returns the last value of a flag. */
    static Optional<String> flag(List<String> words, String name, String shortName) {
        for (int index = words.size() - 1; index >= 0; index--) {
            String[] parts = words.get(index).split("=", 2);
            if ((parts[0].equals(name) || parts[0].equals(shortName))
                    && (parts.length == 2 || index + 1 < words.size())) {
                return Optional.of(parts.length == 2 ? parts[1] : words.get(index + 1));
            }
        }
        return Optional.empty();
    }

    ServiceDefinition with(String name, String value) {
        Map<String, String> next = new TreeMap<>(variables);
        next.put(name, value);
        return new ServiceDefinition(words, storedText, next);
    }

    /** Returns the names of the flags and variables that the next definition lacks. */
    List<String> namesMissingFrom(ServiceDefinition next) {
        List<String> names = names();
        names.removeAll(next.names());
        names.remove(HIDDEN_FLAGS);
        return names.stream().distinct().sorted().toList();
    }

    private List<String> names() {
        List<String> names = new ArrayList<>(variables.keySet());
        words.stream().filter(word -> word.startsWith("--")).forEach(word -> names.add(word.split("=", 2)[0]));
        return names;
    }

    /** Hides the flags and variables, which may hold secrets. */
    @Override
    public String toString() {
        return "ServiceDefinition[" + role().orElse("") + "]";
    }
}
