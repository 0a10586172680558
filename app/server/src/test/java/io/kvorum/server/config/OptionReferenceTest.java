package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.config.KubeletOption;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.model.argument.ComponentArgument;
import io.kvorum.server.config.Option.Support;
import io.kvorum.server.config.catalogue.SettingsCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the references of flags and environment variables. Run it with {@code -Dupdate=true} to rewrite stale pages. */
final class OptionReferenceTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern SCRIPT_VARIABLE = Pattern.compile("\\b(INSTALL_K3S|KVORUM|K3S)_[A-Z_]*[A-Z]\\b");

    private final StringBuilder page = new StringBuilder();

    @Test
    void flagReferenceIsCurrent() throws IOException {
        page.append("""
                # Flags

                Flags of `k3s server` and `k3s agent`. You can also set each flag in `/etc/rancher/k3s/config.yaml`, without the dashes, and some as
                [environment variables](environment-variables.md). Flags override the file, and the file overrides environment variables.
                Repeat a list flag or separate its values with commas; repeat a key=value flag. `DATA_DIR` is the value of `--data-dir`.
                A flag with the scope `site` is a [site setting](../operating/configuration.md#site-settings).
                `OptionReferenceTest` generates this page from the code.
                """);
        page.append("\n## Server flags\n");
        flags(OptionTable.server());
        page.append("\n## Agent flags\n");
        flags(OptionTable.agent());
        page.append("""

                ## Component arguments

                Pass these as `key=value`, for example `--kubelet-arg=max-pods=50`. A key without a value means `true`.
                All other keys are [ignored or unsupported](ignored-settings.md).
                """);
        arguments(ServerOptions.KUBE_APISERVER_ARG, ComponentArguments.apiServer());
        arguments(ServerOptions.ETCD_ARG, ComponentArguments.etcd());
        arguments(ServerOptions.KUBE_CONTROLLER_MANAGER_ARG, ComponentArguments.controllerManager());
        arguments(ServerOptions.KUBE_SCHEDULER_ARG, ComponentArguments.scheduler());
        arguments(NodeOptions.KUBE_PROXY_ARG, ComponentArguments.kubeProxy());
        arguments(ServerOptions.HELM_CONTROLLER_ARG, ComponentArguments.helmController());
        kubeletArguments();
        ignoredFlags();

        assertCurrent("flags.md");
    }

    @Test
    void ignoredSettingsReferenceIsCurrent() throws IOException {
        page.append("""
                # Ignored and unsupported settings

                These settings of K3s, Kubernetes and etcd have no effect. The [flags reference](flags.md) lists the implemented ones, and
                [Configuration](../operating/configuration.md#unsupported-settings) explains the classes. A value in parentheses is accepted without a
                report, and so is an empty value. `kubelet-config` lists the KubeletConfiguration fields. `feature-gates` applies to that argument of
                every Kubernetes component, and to the field `featureGates`. `OptionReferenceTest` generates this page from `ignored-settings.txt`.
                """);
        var catalogue = new SettingsCatalogue();
        assertThat(catalogue.section(SettingsCatalogue.FLAGS).map(SettingsCatalogue.Entry::key))
                .hasSameElementsAs(Stream.of(OptionTable.server(), OptionTable.agent())
                        .flatMap(table -> table.ignored().stream())
                        .map(Option::name)
                        .toList());
        ignoredSettings(catalogue, SettingsCatalogue.FLAGS, List.of());
        OptionTable.server()
                .options()
                .filter(option -> option.kind() == Option.Kind.ARGUMENTS && option.onServer() == Support.SUPPORTED)
                .forEach(option -> ignoredSettings(
                        catalogue,
                        option.name(),
                        option.arguments().get().stream()
                                .map(ComponentArgument::name)
                                .toList()));
        ignoredSettings(
                catalogue,
                SettingsCatalogue.KUBELET_FIELDS,
                KubeletOptions.all().stream()
                        .flatMap(option -> option.field().stream())
                        .toList());
        ignoredSettings(catalogue, SettingsCatalogue.FEATURE_GATES, List.of());

        assertCurrent("ignored-settings.md");
    }

    @Test
    void environmentVariableReferenceIsCurrent() throws IOException {
        page.append("""
                # Environment variables

                `OptionReferenceTest` generates this page from the code and from `script-variables.md` in its resources.

                ## Server and agent

                Each variable sets a [flag](flags.md). The flag and the configuration file override it, and an empty value is the same as none.

                """);
        header("variable", "flag", "commands", "description");
        OptionTable.server()
                .options()
                .filter(option -> option.variable().isPresent())
                .sorted(Comparator.comparing(option -> option.variable().orElseThrow()))
                .forEach(option -> row(
                        code(option.variable().orElseThrow()),
                        code("--" + option.name()),
                        option.onServer() == Support.IGNORED ? "none (ignored)" : commands(option, Support.SUPPORTED),
                        option.help()));
        page.append('\n').append(Files.readString(ROOT.resolve("app/server/src/test/resources/script-variables.md")));

        assertCurrent("environment-variables.md");
        for (String script : List.of("dist/launcher/kvorum", "dist/install/install.sh")) {
            assertThat(SCRIPT_VARIABLE
                            .matcher(Files.readString(ROOT.resolve(script)))
                            .results()
                            .map(MatchResult::group))
                    .as("variables of %s; describe new ones in script-variables.md", script)
                    .isNotEmpty()
                    .allMatch(variable -> page.indexOf(code(variable)) >= 0);
        }
    }

    private void flags(OptionTable table) {
        for (OptionTable.Group group : table.groups()) {
            page.append("\n### ").append(group.title()).append("\n\n");
            header("flag", "type", "default", "variable", "scope", "description");
            for (Option<?> option : group.options()) {
                row(
                        names(option),
                        option.type().name(),
                        option.defaultText().map(OptionReferenceTest::code).orElse(option.shownDefault()),
                        code(option.variable().orElse("")),
                        switch (option.scope()) {
                            case NODE -> "node";
                            case SITE -> "site";
                            case SITE_AT_CREATION -> "site, at creation";
                        },
                        option.help());
            }
        }
    }

    private void arguments(Option<?> flag, List<ComponentArgument> arguments) {
        page.append("\n### --").append(flag.name()).append("\n\n");
        header("key", "type", "default", "description");
        arguments.forEach(each -> row(code(each.name()), each.type(), each.shownDefault(), each.help()));
    }

    private void kubeletArguments() {
        page.append("""

                ### --kubelet-arg

                The kubelet also reads the KubeletConfiguration files `DATA_DIR/agent/etc/kubelet.conf.d/*.conf` in the order of their names.
                Arguments override the files. Set the rows without a key in such a file.

                """);
        header("key", "KubeletConfiguration field", "type", "default", "description");
        for (KubeletOption<?> option : KubeletOptions.all()) {
            row(
                    code(option.isFlag() ? option.name() : ""),
                    code(option.field().orElse("")),
                    code(option.type().name()),
                    code(option.defaultText()),
                    option.help());
        }
    }

    private void ignoredFlags() {
        page.append("""

                ## Ignored flags

                See [ignored and unsupported settings](ignored-settings.md#flags).
                """);
    }

    private void ignoredSettings(SettingsCatalogue catalogue, String section, List<String> implemented) {
        assertThat(catalogue.section(section).map(SettingsCatalogue.Entry::key))
                .as("%s in ignored-settings.txt; remove the implemented keys", section)
                .doesNotHaveDuplicates()
                .noneMatch(implemented::contains);
        page.append("\n## ").append(section).append("\n\n");
        header("class", "reason", "settings");
        Map<List<String>, String> rows = new LinkedHashMap<>();
        catalogue
                .section(section)
                .sorted(Comparator.comparing(SettingsCatalogue.Entry::impact).reversed())
                .forEach(entry -> rows.merge(
                        List.of(entry.impact().name().toLowerCase(Locale.ROOT), entry.reason()),
                        withHarmlessValues(entry),
                        (earlier, later) -> earlier + ", " + later));
        rows.forEach((group, settings) -> row(group.getFirst(), group.getLast(), settings));
    }

    private static String withHarmlessValues(SettingsCatalogue.Entry entry) {
        return code(entry.key())
                + (entry.harmlessValues().isEmpty() ? "" : " (" + String.join(" or ", entry.harmlessValues()) + ")");
    }

    private static String commands(Option<?> option, Support support) {
        return Stream.of(OptionTable.server(), OptionTable.agent())
                .filter(table -> table.support(option) == support)
                .map(OptionTable::command)
                .collect(Collectors.joining(", "));
    }

    private static String names(Option<?> option) {
        List<String> names = new ArrayList<>(List.of("--" + option.name()));
        names.addAll(option.aliasFlags());
        return names.stream().map(OptionReferenceTest::code).collect(Collectors.joining(", "));
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }

    private void header(String... columns) {
        row(columns);
        page.append("|---".repeat(columns.length)).append("|\n");
    }

    private void row(String... cells) {
        page.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private void assertCurrent(String name) throws IOException {
        Path file = ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.getBoolean("update")) {
            Files.writeString(file, page);
        }
        assertThat(file)
                .as("%s is stale: run OptionReferenceTest with -Dupdate=true", name)
                .hasContent(page.toString());
    }
}
