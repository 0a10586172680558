package io.kvorum.server;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.DataMount;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.server.config.ServerConfig.AdminKubeconfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the admin kubeconfig at every start. The file keeps its permissions when the flags no longer set them, because administrators
 * often change a service without repeating every flag.
 */
final class AdminKubeconfigFile {
    private static final Logger LOG = LoggerFactory.getLogger(AdminKubeconfigFile.class);
    private static final String OWNER_ALONE = "rw-------";
    private static final int SET_GROUP_ID = 02000;

    private AdminKubeconfigFile() {}

    static void write(AdminKubeconfig place, String serverCaPem, Identity admin, String url) {
        if (Files.isDirectory(place.file())) {
            throw new OperatorError("cannot write the admin kubeconfig: %s is a directory".formatted(place.file()));
        }
        Optional<String> unmounted = DataMount.OF_HOST.check(DataMount.directoryOf(place.file()));
        if (unmounted.isPresent()) {
            LOG.atWarn()
                    .addKeyValue("reason", unmounted.get())
                    .log("the admin kubeconfig is not written in this start");
            return;
        }
        try {
            makeDirectory(place.file());
            String mode = place.mode() == null ? presentMode(place.file()) : place.mode();
            if (place.group() == null) {
                resetGroup(place.file());
            }
            AtomicFile.write(place.file(), text(serverCaPem, admin, url, place.name()), mode);
        } catch (UncheckedIOException e) {
            throw new OperatorError(
                    "cannot write the admin kubeconfig %s: %s".formatted(place.file(), e.getCause()), e);
        }
        giveTo(place, place.group());
    }

    /** Gives the file the group of a new file. An unchanged file is not replaced, and would keep a group that is no longer configured. */
    private static void resetGroup(Path file) {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            Path directory = file.resolveSibling(".");
            boolean isInherited = ((int) Files.getAttribute(directory, "unix:mode") & SET_GROUP_ID) != 0;
            Object group = Files.getAttribute(isInherited ? directory : Path.of("/proc/self"), "unix:gid");
            if (!group.equals(Files.getAttribute(file, "unix:gid"))) {
                Files.setAttribute(file, "unix:gid", group, LinkOption.NOFOLLOW_LINKS);
            }
        } catch (IOException notPermitted) {
            AtomicFile.delete(file);
        }
    }

    private static String presentMode(Path file) {
        try {
            return Files.exists(file)
                    ? PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                    : OWNER_ALONE;
        } catch (IOException e) {
            return OWNER_ALONE;
        }
    }

    /**
     * Creates the kubeconfig's directory. The directory is not secret, and users who may read the kubeconfig must be able to traverse
     * the directory.
     */
    private static void makeDirectory(Path file) {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || Files.isDirectory(directory)) {
            return;
        }
        try {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + directory, e);
        }
    }

    private static void giveTo(AdminKubeconfig place, @Nullable String group) {
        if (group == null) {
            return;
        }
        try {
            var lookup = place.file().getFileSystem().getUserPrincipalLookupService();
            Files.getFileAttributeView(place.file(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setGroup(lookup.lookupPrincipalByGroupName(group));
        } catch (UserPrincipalNotFoundException e) {
            throw new OperatorError("--write-kubeconfig-group: group \"%s\" does not exist".formatted(group), e);
        } catch (IOException e) {
            throw new OperatorError("cannot change the group of %s to %s".formatted(place.file(), group), e);
        }
    }

    private static String text(String serverCaPem, Identity admin, String url, String name) {
        String scalar = name.equals("default") ? name : JsonMapper.shared().writeValueAsString(name);
        return """
                apiVersion: v1
                clusters:
                - cluster:
                    certificate-authority-data: %1$s
                    server: %2$s
                  name: %5$s
                contexts:
                - context:
                    cluster: %5$s
                    user: %5$s
                  name: %5$s
                current-context: %5$s
                kind: Config
                users:
                - name: %5$s
                  user:
                    client-certificate-data: %3$s
                    client-key-data: %4$s
                """.formatted(
                base64(serverCaPem), url, base64(Pem.encode(admin.chain())), base64(Pem.encode(admin.key())), scalar);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
