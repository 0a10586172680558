package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.registry.Registries;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.model.GoTemplate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The administrator's template, which either replaces containerd's configuration or extends it with {@code {{ template "base" . }}}. As in
 * K3s, {@code config-v3.toml.tmpl} takes precedence over {@code config.toml.tmpl}. Immutable.
 *
 * @param text empty if no template applies
 * @param ignored the reason for each template that does not apply, by file name
 */
public record ContainerdTemplate(String text, boolean isVersion3, SortedMap<String, String> ignored) {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerdTemplate.class);
    private static final String VERSION_2 = "config.toml.tmpl";
    static final String VERSION_3 = "config-v3.toml.tmpl";
    private static final Pattern BASE = Pattern.compile("\\{\\{-?\\s*template\\s+\"base\"\\s+\\.\\s*-?}}");
    private static final Pattern DRIVER_FIELD = Pattern.compile("\\{\\{[^}]*\\.Systemd");
    private static final Pattern DRIVER_VALUE = Pattern.compile("(?m)^\\s*SystemdCgroup\\s*=\\s*(true|false)");

    /**
     * Selects the template.
     *
     * @throws ContainerdUnavailable if a template cannot be read
     */
    public static ContainerdTemplate select(NodePaths paths, ContainerdVersion version) {
        SortedMap<String, String> ignored = new TreeMap<>();
        for (String name : List.of(VERSION_3, VERSION_2)) {
            Path file = paths.containerdConfig().resolveSibling(name);
            if (!Files.exists(file)) {
                continue;
            }
            try {
                String text = Files.readString(file);
                boolean isVersion3 = name.equals(VERSION_3);
                if (isVersion3 && version.major() < 2) {
                    ignored.put(name, "it needs containerd 2; set --prefer-bundled-bin");
                } else {
                    validate(text, paths, version);
                    return new ContainerdTemplate(text, isVersion3, ignored);
                }
            } catch (IllegalArgumentException invalid) {
                ignored.put(name, "cannot render the template: " + invalid.getMessage());
            } catch (IOException | UncheckedIOException failure) {
                throw new ContainerdUnavailable("cannot read %s: %s".formatted(file, failure), failure);
            }
        }
        return new ContainerdTemplate("", false, ignored);
    }

    /** Renders the template with default settings, because the node's settings depend on the selected template. */
    private static void validate(String text, NodePaths paths, ContainerdVersion version) {
        var defaults = new ContainerdSettings(
                paths,
                new ContainerdPrograms(paths.programs(), version, paths.programs(), paths.programs()),
                CniDirectories.of(PodNetwork.BUILT_IN, paths),
                "pause",
                ContainerDefaults.USUAL,
                new HostFeatures(true, true, true, CgroupDriver.SYSTEMD),
                0,
                new RegistryHosts(Registries.NONE));
        GoTemplate.render(
                text,
                TemplateVariables.of(defaults, AlternativeRuntimes.toVariable(name -> Optional.of(Path.of(name)))),
                "",
                TemplateVariables.FUNCTIONS);
    }

    /**
     * Returns the cgroup driver that the template sets for runc, which the kubelet must use too; empty if the template does not choose a
     * driver.
     */
    public Optional<CgroupDriver> cgroupDriver() {
        Matcher value = DRIVER_VALUE.matcher(text);
        if (value.find()) {
            return Optional.of(value.group(1).equals("true") ? CgroupDriver.SYSTEMD : CgroupDriver.CGROUPFS);
        }
        boolean definesRunc = !text.isBlank() && (!BASE.matcher(text).find() || text.contains("io.containerd.runc."));
        boolean followsKubelet =
                text.contains("SystemdCgroup") && DRIVER_FIELD.matcher(text).find();
        return definesRunc && !followsKubelet ? Optional.of(CgroupDriver.CGROUPFS) : Optional.empty();
    }

    /** Returns the probable reason why containerd finds no CNI configuration. Only an imported file could still name its directory. */
    public Optional<String> networkAdvice() {
        return text.isBlank() || BASE.matcher(text).find() || text.contains("conf_dir")
                ? Optional.empty()
                : Optional.of(
                        "agent/etc/containerd/%s replaces containerd's configuration without the CNI directories; begin it with {{ template \"base\" . }}"
                                .formatted(isVersion3 ? VERSION_3 : VERSION_2));
    }

    /**
     * Returns containerd's configuration.
     *
     * @param programs finds the binary of an alternative runtime on the host
     */
    String render(ContainerdSettings settings, Function<String, Optional<Path>> programs) {
        ignored.forEach((name, reason) -> LOG.atWarn()
                .addKeyValue("file", name)
                .addKeyValue("reason", reason)
                .log("ignoring a containerd template"));
        String runtimes =
                AlternativeRuntimes.toToml(programs, text, settings.host().usesSystemd());
        String base = isVersion3
                ? settings.toVersion3Toml()
                        + runtimes.replace("io.containerd.grpc.v1.cri", "io.containerd.cri.v1.runtime")
                : settings.toToml() + runtimes;
        if (text.isBlank()) {
            return base;
        }
        try {
            String rendered = GoTemplate.render(
                    text,
                    TemplateVariables.of(settings, AlternativeRuntimes.toVariable(programs)),
                    base,
                    TemplateVariables.FUNCTIONS);
            return withVersion(rendered);
        } catch (IllegalArgumentException invalid) {
            throw new ContainerdUnavailable(
                    "cannot render %s: %s".formatted(isVersion3 ? VERSION_3 : VERSION_2, invalid.getMessage()),
                    invalid);
        }
    }

    /** Converts a configuration without a version to version 2, because containerd 2 would silently drop its CRI settings. */
    private static String withVersion(String configuration) {
        if (!configuration.contains("[plugins.cri")
                || Pattern.compile("(?m)^\\s*version\\s*=")
                        .matcher(configuration)
                        .find()) {
            return configuration;
        }
        return "version = 2\n"
                + configuration
                        .replace("[plugins.cri", "[plugins.\"io.containerd.grpc.v1.cri\"")
                        .replace("[plugins.opt", "[plugins.\"io.containerd.internal.v1.opt\"")
                        .replace("[plugins.linux", "[plugins.\"io.containerd.runtime.v1.linux\"");
    }
}
