package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.linux.CgroupDriver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renders the administrator's {@code config.toml.tmpl}, which either replaces containerd's configuration or extends it with {@code {{
 * template "base" . }}}. The only other supported Go template action is {@code {{ .SystemdCgroup }}}. Stateless.
 */
public final class ContainerdTemplate {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerdTemplate.class);
    private static final String NAME = "config.toml.tmpl";
    private static final Pattern COMMENT = Pattern.compile("\\{\\{-?\\s*/\\*.*?\\*/\\s*-?}}", Pattern.DOTALL);
    private static final Pattern BASE = Pattern.compile("\\{\\{-?\\s*template\\s+\"base\"\\s+\\.\\s*-?}}");
    private static final Pattern DRIVER_FIELD = Pattern.compile("\\{\\{-?\\s*\\.SystemdCgroup\\s*-?}}");
    private static final Pattern DRIVER_VALUE = Pattern.compile("(?m)^\\s*SystemdCgroup\\s*=\\s*(true|false)");

    private ContainerdTemplate() {}

    /**
     * Returns the cgroup driver that the template sets for runc, which the kubelet must use too; empty if the template does not choose a
     * driver.
     */
    public static Optional<CgroupDriver> cgroupDriver(Path configuration) {
        String text;
        try {
            text = text(configuration);
        } catch (IOException failure) {
            throw new ContainerdUnavailable(
                    "cannot read %s: %s".formatted(configuration.resolveSibling(NAME), failure), failure);
        }
        Matcher value = DRIVER_VALUE.matcher(text);
        if (value.find()) {
            return Optional.of(value.group(1).equals("true") ? CgroupDriver.SYSTEMD : CgroupDriver.CGROUPFS);
        }
        boolean definesRunc = !text.isBlank() && (!BASE.matcher(text).find() || text.contains("io.containerd.runc."));
        return definesRunc && !DRIVER_FIELD.matcher(text).find()
                ? Optional.of(CgroupDriver.CGROUPFS)
                : Optional.empty();
    }

    /** The template's text; empty if there is none. */
    static String text(Path configuration) throws IOException {
        Path template = configuration.resolveSibling(NAME);
        return Files.exists(template) ? Files.readString(template) : "";
    }

    /** @param base used if the template is missing or unsupported */
    static String render(Path configuration, String base, boolean usesSystemd) throws IOException {
        Path template = configuration.resolveSibling(NAME);
        Path newer = configuration.resolveSibling("config-v3.toml.tmpl");
        if (!Files.exists(template)) {
            if (Files.exists(newer)) {
                LOG.atWarn()
                        .addKeyValue("file", newer)
                        .log(
                                "ignoring the template: the containerd configuration has version 2, so write it as config.toml.tmpl");
            }
            return base;
        }
        String text = COMMENT.matcher(Files.readString(template)).replaceAll("");
        String withDriver = DRIVER_FIELD.matcher(text).replaceAll(Boolean.toString(usesSystemd));
        String filled = BASE.matcher(withDriver).replaceAll(Matcher.quoteReplacement(base));
        if (filled.contains("{{")) {
            LOG.atWarn()
                    .addKeyValue("file", template)
                    .log(
                            "ignoring the template: only {{ template \"base\" . }} and {{ .SystemdCgroup }} are supported");
            return base;
        }
        return filled;
    }
}
