package io.kvorum.server.config;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.RuntimeReview;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.history.NodeHistory;
import io.kvorum.server.config.Option.Kind;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.server.config.catalogue.Impact;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.status.UnsupportedSettings;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The merged values of all options. Flags override configuration files, then environment variables, then the site's settings. The install script moves
 * secret flags into environment variables, because any user can read a command line; these variables keep the precedence of flags. Not
 * thread-safe.
 */
public final class Settings {
    private static final String HIDDEN_FLAGS = "KVORUM_HIDDEN_FLAGS";

    private final Map<String, List<String>> values = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final SettingsReview review = new SettingsReview();
    private final Map<String, Map<String, String>> argumentsByFlag = new TreeMap<>();

    private final OptionTable table;
    private final Map<String, String> environment;
    private boolean isReviewed;
    private Local local = new Local(Map.of(), List.of(), List.of());
    private Map<String, List<String>> siteValues = Map.of();
    private List<String> restoreSources = List.of();
    private @Nullable LoadedFiles loadedFiles;
    private SortedMap<String, String> startAnnotations = Collections.emptySortedMap();

    /** The result of reading the flags, files and variables. */
    private record Local(Map<String, List<String>> values, List<String> problems, List<String> warnings) {}

    private Settings(OptionTable table, Map<String, String> environment) {
        this.table = table;
        this.environment = Map.copyOf(environment);
    }

    /**
     * Merges all sources. Errors are collected until {@link #rejectIfProblematic}.
     *
     * @param files reads the configuration files after {@code --config} is resolved
     */
    public static Settings merge(
            OptionTable table, List<String> arguments, Map<String, String> environment, ConfigurationFiles files) {
        var settings = new Settings(table, environment);
        Map<String, List<String>> flags =
                CommandLineFlags.parse(table, arguments, settings.problems, settings.warnings);
        Map<String, List<String>> variables = settings.fromEnvironment();
        String config = NodeOptions.CONFIG.name();
        Optional<String> file = Optional.ofNullable(flags.getOrDefault(config, variables.get(config)))
                .map(List::getLast);
        settings.values.putAll(variables);
        ConfigurationFiles.Content content = files.read(table, file, settings.problems, settings.warnings);
        Map<String, List<String>> ofFiles = content.values();
        settings.loadedFiles = new LoadedFiles(files, table, file, content);
        settings.restoreSources = content.restoreSources();
        settings.values.putAll(ofFiles);
        settings.startAnnotations = NodeConfigAnnotations.of(table, ofFiles, arguments, environment);
        for (String hidden : environment.getOrDefault(HIDDEN_FLAGS, "").split(",")) {
            Optional.ofNullable(variables.get(hidden)).ifPresent(value -> settings.values.put(hidden, value));
        }
        settings.values.putAll(flags);
        settings.addSiteValues(settings.isOfServer() ? settings.storedSiteValues() : Map.of());
        return settings;
    }

    private Map<String, List<String>> storedSiteValues() {
        try {
            return SiteSettingsFile.read(serverDirectory()).values();
        } catch (OperatorError e) {
            problem(String.valueOf(e.getMessage()));
            return Map.of();
        }
    }

    public Path serverDirectory() {
        return NodeFile.SERVER.in(get(NodeOptions.DATA_DIR).toAbsolutePath());
    }

    boolean isOfServer() {
        return table.command().equals("server");
    }

    NodeHistory readHistory() {
        Path dataDir = get(NodeOptions.DATA_DIR).toAbsolutePath();
        return isOfServer() ? NodeHistory.ofServer(dataDir) : NodeHistory.ofAgent(dataDir);
    }

    private void addSiteValues(Map<String, List<String>> site) {
        local = new Local(Map.copyOf(values), List.copyOf(problems), List.copyOf(warnings));
        siteValues = Map.copyOf(site);
        table.options()
                .filter(option -> option.isSiteWide() && site.containsKey(option.name()) && !isLocal(option))
                .forEach(option -> values.put(option.name(), site.get(option.name())));
        if (!restoreSources.isEmpty()) {
            values.merge(
                    RestoreSettings.TARGET,
                    restoreSources,
                    (own, added) -> Stream.concat(own.stream(), added.stream())
                            .distinct()
                            .toList());
        }
        if (isOn(BackupOptions.DRILL)) {
            BackupOptions.OF_THE_SITE.forEach(values::remove);
            values.computeIfPresent(
                    ServerOptions.KUBE_APISERVER_ARG.name(),
                    (_, arguments) -> BackupOptions.withoutAuditWebhook(arguments));
        }
        table.options().filter(this::isSet).forEach(this::dropRejectedValues);
    }

    /** Returns true if a flag, a file or a variable sets the option. */
    boolean isLocal(Option<?> option) {
        return local.values().containsKey(option.name())
                || (option.equals(ServerOptions.AGENT_TOKEN)
                        && local.values().containsKey(ServerOptions.AGENT_TOKEN_FILE.name()));
    }

    /** Returns these settings with other values of the site. */
    public Settings withSiteValues(Map<String, List<String>> site) {
        return site.equals(siteValues) ? this : copy(Map.of(), site);
    }

    /** Returns these settings as if they named a server to join, and a token. */
    public Settings joining(URI server, String token) {
        return copy(
                Map.of(
                        ServerOptions.SERVER.name(),
                        List.of(server.toString()),
                        ServerOptions.TOKEN.name(),
                        List.of(token)),
                siteValues);
    }

    /** Returns these settings as if they asked for the restore of a snapshot. */
    public Settings restoring(Path snapshot, String token) {
        return copy(
                Map.of(
                        ServerOptions.CLUSTER_RESET.name(), List.of("true"),
                        ServerOptions.CLUSTER_RESET_RESTORE_PATH.name(), List.of(snapshot.toString()),
                        ServerOptions.TOKEN.name(), List.of(token)),
                siteValues);
    }

    private Settings copy(Map<String, List<String>> overrides, Map<String, List<String>> site) {
        var copy = new Settings(table, environment);
        copy.values.putAll(local.values());
        copy.values.putAll(overrides);
        copy.problems.addAll(local.problems());
        copy.warnings.addAll(local.warnings());
        copy.loadedFiles = loadedFiles;
        copy.restoreSources = restoreSources;
        copy.startAnnotations = startAnnotations;
        copy.addSiteValues(site);
        return copy;
    }

    private Map<String, List<String>> fromEnvironment() {
        Map<String, List<String>> found = new TreeMap<>();
        table.options()
                .forEach(option -> option.variable()
                        .map(environment::get)
                        .filter(value -> !value.isEmpty())
                        .ifPresent(value -> found.put(option.name(), split(option, value))));
        return found;
    }

    /** Treats an empty string as no value, because templates produce one for an unset variable. */
    static List<String> split(Option<?> option, String value) {
        return option.kind() == Kind.LIST || option.kind() == Kind.SECRETS
                ? Arrays.stream(value.split(option.kind() == Kind.LIST ? "," : "\\s"))
                        .map(String::strip)
                        .filter(part -> !part.isEmpty())
                        .toList()
                : Stream.of(value).filter(text -> !text.isEmpty()).toList();
    }

    private void dropRejectedValues(Option<?> option) {
        option.check()
                .ifPresent(check -> values.computeIfPresent(option.name(), (_, given) -> {
                    List<String> accepted = review.acceptedValues(option, check, given);
                    return accepted.isEmpty() ? null : accepted;
                }));
    }

    /** Returns a component's arguments by key, without the values that its declarations reject. */
    Map<String, String> arguments(Option<?> option) {
        return isSet(option)
                ? argumentsByFlag.computeIfAbsent(
                        option.name(), _ -> review.acceptedArguments(option, argumentList(option)))
                : Map.of();
    }

    private ArgumentList argumentList(Option<?> option) {
        var arguments = new ArgumentList(option.arguments().get(), get(ServerOptions.CLUSTER_DOMAIN));
        for (String argument : texts(option)) {
            if (!arguments.add(argument)) {
                problem("--%s must be key=value, not \"%s\"".formatted(option.name(), argument));
            }
        }
        return arguments;
    }

    /** Reports an argument that has no effect because of another setting. Call it before {@link #startAnnotations}. */
    void reportUnsupported(Option<?> option, String key, String reason) {
        review.add(option.name() + ":" + key, Impact.UNSUPPORTED, reason);
    }

    /** Like {@link #reportUnsupported}, for a flag. */
    void reportIgnored(Option<?> option, String reason) {
        review.add(option.name(), Impact.UNSUPPORTED, reason);
    }

    /** Like {@link #reportUnsupported}, for an argument that may restrict access. Also removes it from {@link #arguments}. */
    void reject(Option<?> option, String key, String reason) {
        Map<String, String> rest = new TreeMap<>(arguments(option));
        rest.remove(key);
        argumentsByFlag.put(option.name(), Map.copyOf(rest));
        review.add(option.name() + ":" + key, Impact.RESTRICTING, reason);
    }

    /** Returns all settings that have no effect. The first call reads the files that the settings name. */
    public List<IgnoredSetting> ignored() {
        if (!isReviewed) {
            isReviewed = true;
            table.options().filter(this::isSet).forEach(this::reviewOption);
            if (!isOn(ServerOptions.DISABLE_AGENT)) {
                reviewNodeFiles(get(NodeOptions.DATA_DIR));
            }
        }
        return review.ignored();
    }

    private void reviewOption(Option<?> option) {
        if (table.support(option) == Option.Support.IGNORED) {
            review.addIgnoredFlag(option, texts(option));
        } else if (option.kind() == Kind.ARGUMENTS) {
            var _ = arguments(option);
        }
    }

    private void reviewNodeFiles(Path dataDir) {
        review.addKubeletFiles(
                arguments(NodeOptions.KUBELET_ARG), NodePaths.under(dataDir).kubeletConfigs());
        Option<Path> providers = NodeOptions.IMAGE_CREDENTIAL_PROVIDER_CONFIG;
        if (!isSet(providers) && Files.exists(providers.defaultValue())) {
            var _ = review.acceptedValues(
                    providers,
                    providers.check().orElseThrow(),
                    List.of(providers.defaultValue().toString()));
        }
        RuntimeReview.unapplied(
                        dataDir,
                        get(NodeOptions.SNAPSHOTTER),
                        find(NodeOptions.CONTAINER_RUNTIME_ENDPOINT).orElse(""))
                .forEach((name, reason) -> review.add(name, Impact.UNSUPPORTED, reason));
    }

    /** Returns the ignored settings that are neither harmless nor acknowledged. */
    public List<IgnoredSetting> unacknowledged() {
        List<String> acknowledged = list(NodeOptions.ACKNOWLEDGE_UNSUPPORTED);
        return ignored().stream()
                .filter(setting -> setting.impact() != Impact.HARMLESS && !setting.isNamedIn(acknowledged))
                .toList();
    }

    /** Returns the warnings to log, which include the {@link #unacknowledged} settings. */
    public List<String> warnings() {
        return Stream.concat(warnings.stream(), unacknowledged().stream().map(IgnoredSetting::message))
                .toList();
    }

    /** Returns the warnings that are not about {@link #ignored} settings. */
    public List<String> otherWarnings() {
        return List.copyOf(warnings);
    }

    /** Returns the Node annotations that record the flags, the environment and the unsupported settings. */
    SortedMap<String, String> startAnnotations() {
        SortedMap<String, String> annotations = new TreeMap<>(startAnnotations);
        // An empty value replaces that of the previous start.
        annotations.put(
                UnsupportedSettings.ANNOTATION,
                UnsupportedSettings.format(
                        unacknowledged().stream().map(IgnoredSetting::name).toList()));
        return annotations;
    }

    LoadedFiles loadedFiles() {
        return Objects.requireNonNull(loadedFiles);
    }

    /** Returns all environment variables, including those that set no option. */
    Map<String, String> environment() {
        return environment;
    }

    void problem(String text) {
        problems.add(text);
    }

    void warning(String text) {
        warnings.add(text);
    }

    public boolean isSet(Option<?> option) {
        return values.containsKey(option.name());
    }

    /** Returns the value if it is set and valid. An invalid value is recorded as a problem. */
    public <T> Optional<T> find(Option<T> option) {
        return Optional.ofNullable(values.get(option.name())).map(List::getLast).flatMap(text -> parse(option, text));
    }

    /** Returns the value, or the declared default if it is unset or invalid. */
    public <T> T get(Option<T> option) {
        return find(option).orElseGet(option::defaultValue);
    }

    public boolean isOn(Option<Boolean> option) {
        return find(option).orElse(false);
    }

    /** Returns the valid values of a repeatable option. */
    public <T> List<T> list(Option<T> option) {
        return texts(option).stream()
                .flatMap(text -> parse(option, text).stream())
                .toList();
    }

    List<String> texts(Option<?> option) {
        return values.getOrDefault(option.name(), List.of());
    }

    private <T> Optional<T> parse(Option<T> option, String text) {
        try {
            return Optional.of(option.type().parser().apply(text));
        } catch (IllegalArgumentException e) {
            problem("--%s must be %s, not \"%s\"".formatted(option.name(), option.expected(), text));
            return Optional.empty();
        }
    }

    /** @throws ConfigurationProblems with all errors at once, if there are any */
    public void rejectIfProblematic() {
        if (!problems.isEmpty()) {
            throw new ConfigurationProblems(problems.stream().distinct().toList());
        }
    }
}
