package io.kvorum.kubelet.registry;

import static io.kvorum.model.GoTemplate.quoted;

import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.kubelet.registry.Registries.Access;
import io.kvorum.kubelet.registry.Registries.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes containerd's {@code hosts.toml} files, which containerd reads at each pull. Not thread-safe. */
public final class RegistryHosts {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryHosts.class);
    private static final String FIRST_LINE = "# Written at every start from registries.yaml.\n";
    /** containerd's configuration directory for registries that have no directory of their own. */
    private static final String DEFAULT = "_default";

    private static final String FILE = "hosts.toml";
    /** Without a server, containerd falls back to the registry in the image's name. This server allows no pulls. */
    private static final String NO_SERVER = "server = \"https://registry.invalid\"\ncapabilities = [\"push\"]\n";

    /** The table of the embedded mirror, or the empty table that a file has without any mirror. */
    private static final Pattern OWN_MIRROR =
            Pattern.compile("\n\\[host]\n|\n\\[host\\..*\n.*\n  ca = .*/mirror-ca\\.crt\"]\n.*\n");

    private final Registries registries;
    private final Optional<OwnMirror> ownMirror;
    private final boolean areMirrorsAlone;

    /**
     * This node's embedded registry mirror.
     *
     * @param authorities the CA file that verifies its certificate
     * @param certificate containerd's client certificate
     */
    public record OwnMirror(String url, Path authorities, Path certificate, Path key) {}

    public RegistryHosts(Registries registries) {
        this(registries, Optional.empty(), false);
    }

    private RegistryHosts(Registries registries, Optional<OwnMirror> ownMirror, boolean areMirrorsAlone) {
        this.registries = registries;
        this.ownMirror = ownMirror;
        this.areMirrorsAlone = areMirrorsAlone;
    }

    /** A copy with this mirror first for every shared registry. */
    public RegistryHosts withOwnMirror(OwnMirror mirror) {
        return new RegistryHosts(registries, Optional.of(mirror), areMirrorsAlone);
    }

    /** A copy that disables the default endpoint of every registry that an entry under {@code mirrors} covers, even without endpoints. */
    public RegistryHosts withMirrorsAlone() {
        return new RegistryHosts(registries, ownMirror, true);
    }

    /** Returns true if nodes share this registry's images: as in K3s, if it is listed under {@code mirrors}, even without endpoints. */
    public boolean isShared(String registry) {
        return registries.mirrorKey(registry).isPresent();
    }

    public Registries registries() {
        return registries;
    }

    /** Returns the endpoints that containerd tries for a registry; empty if the administrator's own files decide that. */
    public List<URI> endpointsOf(String registry, Path directory) {
        boolean hasOwnFile = Stream.of(registry, registry.replace(':', '_') + "_", DEFAULT)
                .map(directory::resolve)
                .filter(Files::isDirectory)
                .anyMatch(
                        each -> !FileDamage.text(each.resolve(FILE)).orElse("").startsWith(FIRST_LINE));
        List<URI> endpoints = new ArrayList<>(registries
                .mirrors()
                .getOrDefault(registry, registries.mirrors().getOrDefault(Registries.ALL_OTHERS, List.of())));
        if (!areMirrorsAlone || !isShared(registry)) {
            endpoints.add(URI.create(scheme(registry) + serverOf(registry)));
        }
        return hasOwnFile ? List.of() : endpoints;
    }

    public boolean sharesAny() {
        return !registries.mirrors().isEmpty();
    }

    /** Invalid entries are logged and ignored. A missing file is not an error. */
    public static RegistryHosts of(Path registriesFile) {
        RegistriesFile.Reading reading = RegistriesFile.read(registriesFile);
        reading.warnings()
                .forEach(each -> LOG.atWarn()
                        .addKeyValue("what", each)
                        .log("ignoring an invalid part of the registry configuration"));
        return new RegistryHosts(reading.registries());
    }

    /** Updates the generated files in the directory and keeps all other files. */
    public void writeInto(Path directory) throws IOException {
        SortedMap<String, String> wanted = files();
        Files.createDirectories(directory);
        try (Stream<Path> present = Files.list(directory)) {
            for (Path each : present.toList()) {
                Path file = each.resolve(FILE);
                boolean isOurs = Files.isRegularFile(file)
                        && Files.readString(file, StandardCharsets.ISO_8859_1).startsWith(FIRST_LINE);
                if (isOurs && !wanted.containsKey(each.getFileName().toString())) {
                    Files.delete(file);
                    dropIfEmpty(each);
                }
            }
        }
        for (Map.Entry<String, String> each : wanted.entrySet()) {
            Path file =
                    Files.createDirectories(directory.resolve(each.getKey())).resolve(FILE);
            write(file, each.getValue());
        }
    }

    /** Each start removes the embedded mirror and adds it again once it listens. A full disk must not make that fatal. */
    private static void write(Path file, String text) {
        try {
            AtomicFile.write(file, text, "rw-r--r--");
        } catch (UncheckedIOException e) {
            String present = FileDamage.text(file).orElse("");
            if (!OWN_MIRROR
                    .matcher(present)
                    .replaceAll("")
                    .equals(OWN_MIRROR.matcher(text).replaceAll(""))) {
                throw e;
            }
            LOG.atWarn().addKeyValue("file", file).setCause(e).log("failed to update the embedded mirror's entry");
        }
    }

    /**
     * Deletes the directory if it is empty. containerd would treat an empty directory as the registry's configuration and ignore the
     * defaults.
     */
    private static void dropIfEmpty(Path directory) throws IOException {
        try (Stream<Path> left = Files.list(directory)) {
            if (left.findAny().isPresent()) {
                return;
            }
        }
        Files.delete(directory);
    }

    /** The content of each hosts.toml, by directory. */
    SortedMap<String, String> files() {
        SortedMap<String, String> files = new TreeMap<>();
        for (String name : registries.names()) {
            files.put(name.equals(Registries.ALL_OTHERS) ? DEFAULT : name, hosts(name));
        }
        return files;
    }

    /** containerd ignores the default directory for a registry with a directory, so each file repeats the wildcards that apply. */
    private String hosts(String name) {
        StringBuilder toml = new StringBuilder(FIRST_LINE);
        Optional<String> mirrorKey = registries.mirrorKey(name);
        if (areMirrorsAlone && mirrorKey.isPresent()) {
            toml.append(NO_SERVER);
        } else {
            if (!name.equals(Registries.ALL_OTHERS)) {
                toml.append("server = ")
                        .append(quoted(scheme(name) + serverOf(name)))
                        .append('\n');
            }
            toml.append(entrance(name));
        }
        List<URI> mirrors = registries.endpointsOf(name);
        Optional<OwnMirror> own = ownMirror.filter(each -> isShared(name));
        own.ifPresent(mirror -> toml.append("\n[host.")
                .append(quoted(mirror.url()))
                .append("]\n  capabilities = [\"pull\", \"resolve\"]\n  ca = [")
                .append(quoted(mirror.authorities()))
                .append("]\n  client = [[")
                .append(quoted(mirror.certificate()))
                .append(", ")
                .append(quoted(mirror.key()))
                .append("]]\n"));
        if (mirrors.isEmpty() && own.isEmpty()) {
            // containerd 1.6 ignores a file without this table.
            toml.append("\n[host]\n");
        }
        for (URI mirror : mirrors) {
            URI url = mirrorKey
                    .filter(key -> registries.rewrites().containsKey(key))
                    .map(key -> RewriteRedirector.url(registries, key, mirror))
                    .orElse(mirror);
            toml.append("\n[host.").append(quoted(url)).append("]\n");
            toml.append("  capabilities = [\"pull\", \"resolve\"]\n");
            if (url.getPath() != null && url.getPath().length() > 1) {
                toml.append("  override_path = true\n");
            }
            toml.append(entrance(mirror.getAuthority()).indent(2));
        }
        return toml.toString();
    }

    public static String serverOf(String name) {
        return name.equals("docker.io") ? "registry-1.docker.io" : name;
    }

    /** Returns the URL scheme for a registry. As containerd does by default, uses plain HTTP only for localhost without TLS settings. */
    private String scheme(String name) {
        boolean isHere = name.startsWith("localhost") || name.startsWith("127.");
        boolean saysTls = Optional.ofNullable(registries.access().get(name))
                .filter(Access::saysTls)
                .isPresent();
        return isHere && !saysTls ? "http://" : "https://";
    }

    private String entrance(String host) {
        Optional<Access> found = registries.accessTo(host);
        if (found.isEmpty()) {
            return "";
        }
        Access access = found.get();
        StringBuilder toml = new StringBuilder();
        access.authority()
                .ifPresent(file -> toml.append("ca = [").append(quoted(file)).append("]\n"));
        access.certificate()
                .ifPresent(pair -> toml.append("client = [[")
                        .append(quoted(pair.certificate()))
                        .append(", ")
                        .append(quoted(pair.key()))
                        .append("]]\n"));
        if (access.skipsVerification()) {
            toml.append("skip_verify = true\n");
        }
        return toml.toString();
    }

    /** The credentials section of config.toml, because hosts.toml does not support credentials. */
    public String credentialsToml() {
        return credentialsToml("io.containerd.grpc.v1.cri");
    }

    /** @param plugin containerd's plugin that pulls images */
    public String credentialsToml(String plugin) {
        StringBuilder toml = new StringBuilder();
        for (String host : registries.hosts()) {
            registries.accessTo(host).flatMap(Access::credentials).ifPresent(credentials -> {
                toml.append("\n[plugins.\"" + plugin + "\".registry.configs.")
                        .append(quoted(serverOf(host)))
                        .append(".auth]\n");
                words(credentials)
                        .forEach((key, value) -> value.ifPresent(word -> toml.append("  ")
                                .append(key)
                                .append(" = ")
                                .append(quoted(word))
                                .append('\n')));
            });
        }
        return toml.toString();
    }

    /** The credentials of each endpoint of the registry. Each is sent only to its own endpoint. */
    public List<AuthConfig> credentialsFor(String registry) {
        List<URI> mirrors = registries.endpointsOf(registry);
        List<AuthConfig> found = new ArrayList<>();
        mirrors.forEach(mirror ->
                credentials(mirror.getAuthority(), mirror.getScheme() + "://").ifPresent(found::add));
        credentials(registry, scheme(registry)).ifPresent(found::add);
        return found;
    }

    private Optional<AuthConfig> credentials(String host, String scheme) {
        return registries
                .accessTo(host)
                .flatMap(Access::credentials)
                .map(each -> AuthConfig.newBuilder()
                        .setUsername(each.user())
                        .setPassword(each.password())
                        .setAuth(each.auth())
                        .setIdentityToken(each.identityToken())
                        .setServerAddress(scheme + serverOf(host))
                        .build());
    }

    private static SortedMap<String, Optional<String>> words(Credentials credentials) {
        return new TreeMap<>(Map.of(
                "username", given(credentials.user()),
                "password", given(credentials.password()),
                "auth", given(credentials.auth()),
                "identitytoken", given(credentials.identityToken())));
    }

    private static Optional<String> given(String word) {
        return Optional.of(word).filter(text -> !text.isEmpty());
    }
}
