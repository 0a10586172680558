package io.kvorum.kubelet.registry;

import com.google.re2j.PatternSyntaxException;
import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.kubelet.registry.Registries.Access;
import io.kvorum.kubelet.registry.Registries.ClientCertificate;
import io.kvorum.kubelet.registry.Registries.Credentials;
import io.kvorum.model.OperatorError;
import io.kvorum.model.regex.BoundedRegex;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Parses {@code mirrors} and {@code configs} in K3s's {@code registries.yaml}. Invalid entries are reported and ignored, so that the
 * node still starts. Only an invalid {@code rewrite} is an {@link OperatorError}. Not thread-safe.
 */
public final class RegistriesFile {
    /** A larger file is ignored. */
    public static final int LIMIT_BYTES = 1 << 20;

    private static final Pattern REGISTRY =
            Pattern.compile("\\*|[A-Za-z0-9]([A-Za-z0-9._-]*)(:[0-9]+)?|\\[[0-9A-Fa-f:]+\\](:[0-9]+)?");
    private static final Pattern URL = Pattern.compile("^https?://");
    /** The spellings that users write, including those that YAML 1.2 does not accept. */
    private static final Set<String> YES = Set.of("true", "yes", "on", "y", "1");

    private static final Set<String> NO = Set.of("", "false", "no", "off", "n", "0");

    private final Path file;
    private final List<String> warnings = new ArrayList<>();
    private final SortedMap<String, List<URI>> mirrors = new TreeMap<>();
    private final SortedMap<String, Access> access = new TreeMap<>();
    private final SortedMap<String, RewriteRules> rewrites = new TreeMap<>();

    private RegistriesFile(Path file) {
        this.file = file;
    }

    /** The parsed file, and a message with file and line for each ignored entry. */
    public record Reading(Registries registries, List<String> warnings) {}

    /** Uses {@link Registries#NONE} if the file does not exist. */
    public static Reading read(Path file) {
        return new RegistriesFile(file).read();
    }

    private Reading read() {
        try {
            if (Files.size(file) > LIMIT_BYTES) {
                warnings.add("is ignored: it is larger than %d bytes".formatted(LIMIT_BYTES));
            } else {
                document(Files.readString(file));
            }
        } catch (NoSuchFileException none) {
            return new Reading(Registries.NONE, List.of());
        } catch (IOException e) {
            warnings.add("is ignored: it cannot be read: " + e.getMessage());
        }
        List<String> told = warnings.stream().map(each -> file + " " + each).toList();
        return new Reading(new Registries(mirrors, access, rewrites), told);
    }

    private void document(String text) {
        Optional<YamlField> root;
        try {
            root = YamlDocuments.compose(text).map(YamlField::root);
        } catch (IllegalArgumentException e) {
            warnings.add("is ignored: it is not valid YAML: " + e.getMessage());
            return;
        }
        for (YamlField section : root.map(this::fields).orElse(List.of())) {
            switch (section.name()) {
                case "mirrors" -> named(section, false).forEach(this::mirror);
                case "configs" -> named(section, true).forEach(this::config);
                default -> warn(section, "is unknown and is ignored");
            }
        }
    }

    private List<YamlField> fields(YamlField parent) {
        return parent.fields(warnings::add);
    }

    private void warn(YamlField where, String what) {
        warnings.add(where.warning(what));
    }

    /**
     * Returns the child fields whose names are valid registry names. These names become directory names.
     *
     * @param orUrls true if a mirror's URL is accepted in place of its host name, as in K3s's documentation
     */
    private List<YamlField> named(YamlField section, boolean orUrls) {
        List<YamlField> good = new ArrayList<>();
        for (YamlField each : fields(section)) {
            boolean isUrl = orUrls && URL.matcher(each.name()).lookingAt();
            if (REGISTRY.matcher(isUrl ? hostIn(each.name()).orElse("") : each.name())
                    .matches()) {
                good.add(each);
            } else {
                warn(
                        each,
                        "is ignored: a registry must be a host with an optional port, such as \"%s\", or \"*\""
                                .formatted(hostIn(each.name()).orElse("registry.local:5000")));
            }
        }
        return good;
    }

    /** The host that was probably meant. */
    private static Optional<String> hostIn(String name) {
        return Optional.of(URL.matcher(name).replaceFirst("").replaceFirst("/.*$", ""))
                .filter(host -> REGISTRY.matcher(host).matches());
    }

    private void mirror(YamlField mirror) {
        List<URI> endpoints = new ArrayList<>();
        List<YamlField> rules = List.of();
        for (YamlField field : fields(mirror)) {
            switch (field.name()) {
                case "endpoint" ->
                    field.texts().forEach(text -> endpoint(field, text).ifPresent(endpoints::add));
                case "rewrite" -> rules = fields(field);
                default -> warn(field, "is unknown and is ignored");
            }
        }
        Optional<MirrorRewrite> prefix = MirrorRewrite.of(rules);
        if (prefix.isPresent()) {
            endpoints.replaceAll(endpoint -> URI.create(prefix.get().urlAt(endpoint)));
        } else if (!rules.isEmpty()) {
            rewrites.put(
                    mirror.name(),
                    new RewriteRules(rules.stream().map(this::rule).toList()));
        }
        mirrors.put(mirror.name(), endpoints.stream().distinct().toList());
    }

    /** Fails for an invalid rule, because ignoring it would pull other images than the administrator intended. */
    private RewriteRules.Rule rule(YamlField rule) {
        try {
            return new RewriteRules.Rule(BoundedRegex.compile(rule.name()), rule.text());
        } catch (PatternSyntaxException invalid) {
            throw new OperatorError(
                    file + " " + rule.warning("is not a valid regular expression: " + invalid.getDescription()),
                    invalid);
        }
    }

    private Optional<URI> endpoint(YamlField field, String given) {
        String text = given.strip();
        try {
            URI url = new URI(text.contains("://") ? text : "https://" + text);
            boolean isWeb = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            if (isWeb && url.getHost() != null) {
                return Optional.of(url);
            }
        } catch (URISyntaxException malformed) {
            // Reported below.
        }
        warn(field, "\"%s\" is ignored: an endpoint must be a URL such as https://registry.local:5000".formatted(text));
        return Optional.empty();
    }

    private void config(YamlField config) {
        Optional<Credentials> credentials = Optional.empty();
        Tls tls = Tls.NONE;
        for (YamlField field : fields(config)) {
            switch (field.name()) {
                case "auth" -> credentials = credentials(field);
                case "tls" -> tls = tls(field);
                default -> warn(field, "is unknown and is ignored");
            }
        }
        // Docker Hub has several names, and each may have a part of its settings.
        access.merge(
                Registries.ownName(hostIn(config.name()).orElse(config.name())),
                new Access(credentials, tls.authority(), tls.certificate(), tls.skipsVerification()),
                (earlier, later) -> new Access(
                        later.credentials().or(earlier::credentials),
                        later.authority().or(earlier::authority),
                        later.certificate().or(earlier::certificate),
                        later.skipsVerification() || earlier.skipsVerification()));
    }

    private Optional<Credentials> credentials(YamlField auth) {
        SortedMap<String, String> words = new TreeMap<>();
        for (YamlField field : fields(auth)) {
            switch (field.name()) {
                case "username", "password", "auth", "identity_token" -> words.put(field.name(), field.text());
                default -> warn(field, "is unknown and is ignored");
            }
        }
        return words.values().stream().allMatch(String::isEmpty)
                ? Optional.empty()
                : Optional.of(new Credentials(
                        words.getOrDefault("username", ""),
                        words.getOrDefault("password", ""),
                        words.getOrDefault("auth", ""),
                        words.getOrDefault("identity_token", "")));
    }

    private record Tls(Optional<Path> authority, Optional<ClientCertificate> certificate, boolean skipsVerification) {
        static final Tls NONE = new Tls(Optional.empty(), Optional.empty(), false);
    }

    private Tls tls(YamlField tls) {
        Optional<Path> authority = Optional.empty();
        Optional<Path> certificate = Optional.empty();
        Optional<Path> key = Optional.empty();
        boolean skipsVerification = false;
        for (YamlField field : fields(tls)) {
            switch (field.name()) {
                case "ca_file" -> authority = path(field);
                case "cert_file" -> certificate = path(field);
                case "key_file" -> key = path(field);
                case "insecure_skip_verify" -> skipsVerification = flag(field);
                default -> warn(field, "is unknown and is ignored");
            }
        }
        if (certificate.isPresent() != key.isPresent()) {
            warn(tls, "has only one of cert_file and key_file, which is ignored; set both");
        }
        Optional<Path> keyFile = key;
        return new Tls(
                authority,
                certificate.flatMap(one -> keyFile.map(other -> new ClientCertificate(one, other))),
                skipsVerification);
    }

    private Optional<Path> path(YamlField field) {
        try {
            return Optional.of(field.text()).filter(text -> !text.isEmpty()).map(Path::of);
        } catch (InvalidPathException malformed) {
            warn(field, "is ignored: it is not a valid path");
            return Optional.empty();
        }
    }

    private boolean flag(YamlField field) {
        String text = field.text().strip().toLowerCase(Locale.ROOT);
        if (!YES.contains(text) && !NO.contains(text)) {
            warn(field, "must be true or false, not \"%s\"; using false".formatted(field.text()));
        }
        return YES.contains(text);
    }
}
