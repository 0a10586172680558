package io.kvorum.server.config;

import static io.kvorum.server.config.catalogue.SettingsCatalogue.FEATURE_GATES;
import static io.kvorum.server.config.catalogue.SettingsCatalogue.FLAGS;
import static io.kvorum.server.config.catalogue.SettingsCatalogue.KUBELET_FIELDS;

import io.kvorum.kubelet.config.KubeletFiles;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.model.GoBoolean;
import io.kvorum.model.NearestSpelling;
import io.kvorum.model.OperatorError;
import io.kvorum.model.argument.ArgumentValues;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.model.argument.ValueCheck;
import io.kvorum.server.config.catalogue.IgnoredSetting;
import io.kvorum.server.config.catalogue.Impact;
import io.kvorum.server.config.catalogue.SettingsCatalogue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Collects the settings of one node that have no effect, and drops the values that fail their declared check. An unknown key counts as a
 * restriction, because it may be a misspelled one. Not thread-safe.
 */
final class SettingsReview {
    private final SettingsCatalogue catalogue = new SettingsCatalogue();
    private final SortedMap<String, IgnoredSetting> ignored = new TreeMap<>();

    List<IgnoredSetting> ignored() {
        return List.copyOf(ignored.values());
    }

    void add(String name, Impact impact, String reason) {
        ignored.merge(
                name,
                new IgnoredSetting(name, impact, reason.strip().replaceAll("\\s+", " ")),
                (earlier, later) -> later.impact().compareTo(earlier.impact()) > 0 ? later : earlier);
    }

    void addIgnoredFlag(Option<?> option, List<String> values) {
        boolean isOff = values.isEmpty()
                || (option.kind() == Option.Kind.SWITCH
                        && !GoBoolean.parse(values.getLast()).orElse(true));
        if (!isOff) {
            catalogue
                    .find(FLAGS, option.name())
                    .ifPresentOrElse(
                            entry -> add(option.name(), entry.impact(), entry.reason()),
                            () -> add(option.name(), Impact.UNSUPPORTED, "it is not implemented"));
        }
    }

    /** Returns the values that apply. A rejected value is reported as unsupported, and never stops a start here. */
    List<String> acceptedValues(Option<?> option, ValueCheck check, List<String> values) {
        var none = new ArgumentValues("--" + option.name(), Map.of());
        List<ValueCheck.Result> results =
                values.stream().map(value -> check.apply(value, none)).toList();
        results.forEach(result ->
                result.rejections().forEach(rejection -> add(option.name(), Impact.UNSUPPORTED, rejection.reason())));
        return results.stream().flatMap(result -> result.accepted().stream()).toList();
    }

    /** Returns the arguments without the rejected values. Repeats the checks, because one argument may require another. */
    Map<String, String> acceptedArguments(Option<?> option, ArgumentList arguments) {
        SortedMap<String, String> values = arguments.values();
        List<ComponentArgument> declared = option.arguments().get();
        values.forEach((key, value) -> {
            if (arguments.declaration(key).isEmpty()) {
                addUndeclared(option.name(), key, value, declared.stream().map(ComponentArgument::name));
            }
        });
        Map<String, String> before;
        do {
            before = Map.copyOf(values);
            for (ComponentArgument argument : declared) {
                var all = new ArgumentValues("--" + option.name(), values);
                values.computeIfPresent(
                        argument.name(),
                        (key, value) -> accepted(
                                        name(option.name(), key),
                                        argument.check().apply(value, all))
                                .orElse(null));
            }
        } while (!values.equals(before));
        return Map.copyOf(values);
    }

    /** Only reports the fields; the kubelet drops rejected values when it reads the files. */
    void addKubeletFiles(Map<String, String> arguments, Path directory) {
        var all = new ArgumentValues("--kubelet-arg", arguments);
        try {
            KubeletFiles.fields(arguments, directory).forEach(field -> addField(field, all));
        } catch (OperatorError e) {
            add(KUBELET_FIELDS, Impact.RESTRICTING, String.valueOf(e.getMessage()));
        }
    }

    private void addField(KubeletFiles.Field field, ArgumentValues arguments) {
        Stream<String> declared = KubeletOptions.all().stream().flatMap(option -> option.field().stream());
        KubeletOptions.all().stream()
                .filter(option -> option.field().equals(Optional.of(field.name())))
                .findFirst()
                .ifPresentOrElse(
                        option -> accepted(
                                name(KUBELET_FIELDS, field.name()),
                                option.check().apply(field.text(), arguments)),
                        () -> addUndeclared(KUBELET_FIELDS, field.name(), field.text(), declared));
    }

    private Optional<String> accepted(String name, ValueCheck.Result result) {
        for (ValueCheck.Rejection rejection : result.rejections()) {
            add(
                    rejection.item().matches("[-\\w./=]{1,80}") ? name + ":" + rejection.item() : name,
                    rejection.stopsFirstStart() ? Impact.RESTRICTING : Impact.UNSUPPORTED,
                    rejection.reason());
        }
        return result.accepted();
    }

    private void addUndeclared(String section, String key, String value, Stream<String> declared) {
        String name = name(section, key);
        if (section.startsWith("kube") && key.equals(section.equals(KUBELET_FIELDS) ? "featureGates" : FEATURE_GATES)) {
            for (String item : ArgumentValues.items(value)) {
                String[] gate = item.replaceFirst("^kube:", "").split("\\s*=\\s*", 2);
                classify(
                        name(name, gate[0]),
                        FEATURE_GATES,
                        gate[0],
                        gate.length > 1 ? gate[1] : "true",
                        Stream.empty());
            }
        } else {
            classify(name, section, key, value, declared);
        }
    }

    private void classify(String name, String section, String key, String value, Stream<String> declared) {
        Optional<SettingsCatalogue.Entry> entry = catalogue.find(section, key);
        if (entry.isEmpty()) {
            Stream<String> known =
                    Stream.concat(declared, catalogue.section(section).map(SettingsCatalogue.Entry::key));
            String hint = NearestSpelling.of(key, known)
                    .map(" (did you mean %s?)"::formatted)
                    .orElse("");
            add(
                    name,
                    Impact.RESTRICTING,
                    key.equals(plain(key))
                            ? "the name is unknown" + hint
                            : "it must have the form key=value, without quotes or spaces around the key");
        } else if (!entry.get().isSatisfiedBy(value)) {
            add(name, entry.get().impact(), entry.get().reason());
        }
    }

    private static String name(String prefix, String key) {
        return prefix + ":" + plain(key);
    }

    /** Returns the first word, because the rest of a malformed key may be a secret value. */
    private static String plain(String key) {
        return key.replaceFirst("(?s)^\\W*([-\\w.]{0,80}).*", "$1");
    }
}
